#include "cmd/disks/device_groups.h"

#include <errno.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/paths.h"
#include "cmd/disks/automatic_groups.h"
#include "cmd/disks/disk_pair.h"
#include "cmd/disks/disks.h"
#include "cmd/common/client.h"
#include "cmd/config/submit.h"
#include "cmd/groups/rtr_file.h"

#define TYPE "DCS.devicegroup"

/* ---- reading ---- */

const char *device_group_property(const struct group_status *group, const char *name) { return ju_str(group->properties, name, ""); }

bool device_group_is_preferenced(const struct group_status *group) { return !streq(device_group_property(group, "Preferenced"), "FALSE"); }

bool device_group_has(const struct group_status *group, const char *disk)
{
	return text_has_word(device_group_property(group, "Devices"), ",", disk);
}

const struct group_status *device_group_with_disk(const struct group_status_list *groups, const char *disk)
{
	FOR_ALL(group, *groups)
		if (device_group_has(group, disk))
			return group;
	return NULL;
}

static const struct resource_status *resource_of(const struct group_status *group)
{
	return group->resources.n ? group->resources.v[0] : &no_resource_status;
}

static bool is_up(const struct view *view, const char *node)
{
	return streq((node_find(&view->status->nodes, node) ?: &no_node_status)->state, "UP");
}

static bool has_failed_path(const struct view *view, const struct group_status *group, const char *node)
{
	FOR_ALL(disk, view->status->disks)
		FOR_ALL(path, disk->paths)
			if (streq(path->node, node) && streq(path->status, "Fail") && device_group_has(group, disk->name))
				return true;
	return false;
}

/* The monitor publishes these values (types/devicegroup/main.c).  They outlive it, so they count only while its node has the status that it set. */
static bool has_stale_peer(const struct group_status *group)
{
	const struct resource_status *rs = resource_of(group);
	const char *primary = ju_str(rs->values, "primary", NULL);
	bool stale = streq(ju_str(rs->values, "peer_stale", ""), "TRUE");

	FOR_ALL(node, rs->nodes)
		if (stale && primary && streq(node->node, primary) && streq(node->status, "DEGRADED"))
			return true;
	return false;
}

static char *role_text(struct strlist *nodes)
{
	char *text = nodes->n ? strlist_join(nodes, ", ") : xstrdup("--");

	strlist_done(nodes);
	return text;
}

struct device_group_roles device_group_roles(const struct view *view, const struct group_status *group)
{
	struct strlist primary = { 0 }, secondary = { 0 }, spare = { 0 }, inactive = { 0 }, moving = { 0 };
	size_t wanted = strtoul(device_group_property(group, "Numsecondaries"), NULL, 10);
	bool managed = group->managed, failed = false, lacks;
	const char *status;

	FOR_ALL(node, group->nodes) {
		const char *name = node->node, *state = node->state;

		failed |= streq(state, "ERROR_STOP_FAILED");
		if (streq(state, "ONLINE") || streq(state, "ONLINE_FAULTED") || streq(state, "ERROR_STOP_FAILED"))
			strlist_add(&primary, name);
		else if (strncmp(state, "PENDING", 7) == 0)
			strlist_add(&moving, name);
		else if (!is_up(view, name) || !managed || has_failed_path(view, group, name) || has_stale_peer(group))
			strlist_add(&inactive, name);
		else
			strlist_add(secondary.n < wanted ? &secondary : &spare, name);
	}
	lacks = secondary.n < MIN(wanted, group->nodes.n - 1);
	FOR_ALL(node, resource_of(group)->nodes)        /* the monitor misses a copy of the data */
		lacks |= strlist_has(&primary, node->node) && streq(node->status, "DEGRADED");
	status = !managed ? "Maintenance" : failed ? "Error" : moving.n ? "Wait" : !primary.n ? "Offline" :
		 lacks ? "Degraded" : "Online";
	return (struct device_group_roles) { role_text(&primary), role_text(&secondary), role_text(&spare), role_text(&inactive),
					     role_text(&moving), status };
}

void device_group_roles_done(struct device_group_roles *roles)
{
	free(roles->primary);
	free(roles->secondary);
	free(roles->spare);
	free(roles->inactive);
	free(roles->moving);
}

/* ---- who uses it? ---- */

static bool uses(const struct resource_config *rs, const char *name)
{
	FOR_ALL(property, rs->properties) {
		_cleanup_(strlist_done) struct strlist values = { 0 };

		strlist_split(&values, property->value, ",");
		if ((strieq(property->name, "GlobalDevicePaths") || strieq(property->name, "ServicePaths") ||
		     strieq(property->name, "Disk_groups")) && strlist_has(&values, name))
			return true;
	}
	return false;
}

/* EXIT_STATE after an error message, if a resource needs the device group. */
static int check_unused(const struct cmdline *line, struct view *view, const char *name, const char *what)
{
	int r = view_read_config(line, view);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(group, view->config->groups)
		FOR_ALL(rs, group->resources)
			if (uses(rs, name)) {
				_cleanup_free_ char *why = xasprintf("resource %s of group %s uses it", rs->name, group->name);

				return command_failed(line, EXIT_STATE, what, why);
			}
	return EXIT_OK;
}

/* ---- requests ---- */

static int ask(const struct cmdline *line, const char *op, const char *member, const char *object, json_t *more /* taken */, const char *what)
{
	json_t *body = more ? more : json_object();

	ju_set_str(body, "op", op);
	ju_set_str(body, member, object);
	return request_run(line, body, "%s", what);
}

/* Copies these members of the change, as properties. */
static json_t *properties(const json_t *change, const char *const *names)
{
	json_t *props = json_object();

	for (; *names; names++)
		if (json_object_get(change, *names))
			json_object_set(props, *names, json_object_get(change, *names));
	return props;
}

static const char *const of_group[] = { "Nodelist", "Failback", "Takeover_after", NULL };
static const char *const of_resource[] = { "Kind", "Devices", "Preferenced", "Numsecondaries", "Minor", "MountPoint", "Format", "Copy_from", "Owner",
					   "Size", NULL };

/* An administrator who names a disk for a device group gives it to the cluster. */
static int claim_disks(const struct cmdline *line, const struct view *view, const char *kind, const char *devices)
{
	int r = EXIT_OK;

	FOR_ALL(disk, view->status->disks) {
		if (r == EXIT_OK && (streq(kind, "rawdisk") || streq(kind, "md")) && text_has_word(devices, ",", disk->name))
			r = disk_claim(line, disk);
		if (streq(kind, "lvm") && disk->unclaimed && disk->nodes.n > 1)
			command_note(line, "Disk %s is not claimed, so it is not fenced.  If the volume group has it, run cldevice populate %s",
				     disk->name, disk->name);
	}
	return r;
}

/* code: of the change that has created the group. */
static int start_formatted(const struct cmdline *line, const struct device_group_change *change, int code, const char *what)
{
	_cleanup_json_ json_t *undo = ju_pack("{ss,ss}", "do", "delete", "name", change->name);
	int r = code ?: disk_pair_start(line, change, what);

	if (r != EXIT_OK && device_group_change(line, undo) == EXIT_OK)
		command_note(line, "The creation was undone");
	return r;
}

/* Checks a creation, completes plan, a copy of its JSON, and claims the disks. */
static int plan_creation(const struct cmdline *line, struct view *view, const struct device_group_change *change, json_t *plan, const char *what)
{
	const char *kind = change->Kind;
	bool pair = disk_pair_is(kind, change->Devices);
	int r;

	if (FIND(view->status->device_groups, name, change->name))
		return command_failed(line, EXIT_EXISTS, what, "there is a device group of this name already");
	if (streq(kind, "svm") || streq(kind, "vxvm") || streq(kind, "sds"))
		return command_failed(line, EXIT_TYPE, what, "there is no Solaris Volume Manager or VxVM on Linux; use the type lvm");
	if (!streq(kind, "rawdisk") && !streq(kind, "lvm") && !streq(kind, "md") && !streq(kind, "drbd"))
		return command_failed(line, EXIT_TYPE, what, "the types of device groups are rawdisk, lvm, md and drbd");
	if (!pair && change->has.MountPoint && !change->has.Copy_from)
		return command_usage(line, "--mount needs two empty disks: -t drbd -d NODE:DISK,NODE:DISK");
	if (!pair && !change->has.Nodelist)
		return command_usage(line, "give the nodes of the device group with -n");
	r = pair ? disk_pair_plan(line, view, change, plan, what) : EXIT_OK;
	if (r == EXIT_OK && change->has.Copy_from)
		r = disk_copy_plan(line, view, change, plan, what);
	return r != EXIT_OK || pair || cmdline_has(line, OPT_SHOW_ONLY) ? r : claim_disks(line, view, kind, change->Devices);
}

/* Collects the steps that create and manage the group.  The batch of the line is open. */
static int collect_creation(const struct cmdline *line, const json_t *plan, const char *name, const char *what)
{
	_cleanup_free_ char *rs = xasprintf("%s-devices", name);

	return rtr_register_once(line, TYPE) ?: ask(line, "group_add", "rg", name, ju_pack("{so}", "props", properties(plan, of_group)), what) ?:
	       ask(line, "resource_add", "rs", rs,
		   ju_pack("{ss,ss,so,sb}", "rg", name, "type", TYPE, "ext", properties(plan, of_resource), "enabled", true), what) ?:
	       ask(line, "group_manage", "rg", name, NULL, what);
}

/* Without Format, Validate accepts that a service still writes to the directory. */
static int try_creation(const struct cmdline *line, const json_t *plan, const char *name, const char *what)
{
	_cleanup_(batch_done) struct batch batch = { .is_open = true };
	_cleanup_json_ json_t *without = json_deep_copy(plan);
	struct cmdline trial = *line;

	trial.batch = &batch;
	trial.count[OPT_SHOW_ONLY] = 1;
	trial.count[OPT_JSON] = trial.count['v'] = 0;
	ju_set_str(without, "Format", "FALSE");
	return change_end(&trial, collect_creation(&trial, without, name, what));
}

int device_group_copy_requests(const struct cmdline *line, const struct device_group_change *wish, json_t **ret)
{
	_cleanup_json_ json_t *given = device_group_change_json(wish), *plan = NULL;
	_cleanup_shape_ const struct device_group_change *change = NULL, *planned = NULL;
	_cleanup_free_ char *what = xasprintf("create device group %s", wish->name);
	_cleanup_(batch_done) struct batch batch = { .is_open = true };
	_cleanup_(view_done) struct view view = { 0 };
	struct cmdline collecting = *line;
	int r;

	collecting.batch = &batch;
	ju_set_str(given, "Copy_from", "");     /* the plan chooses the node */
	plan = json_deep_copy(given);
	change = device_group_change_read(given);
	r = view_read(line, false, &view) ?: plan_creation(line, &view, change, plan, what) ?:
	    collect_creation(&collecting, plan, wish->name, what) ?: wish->Size ? try_creation(line, plan, wish->name, what) : EXIT_OK;
	if (r != EXIT_OK)
		return r;
	planned = device_group_change_read(plan);
	*ret = ju_pack("[o,{ss,ss,s[s]},{ss,so,s{ss}}]", batch_request(&batch.steps), "op", "group_switch", "rg", wish->name, "nodes",
		       planned->Copy_from, "op", "resource_change", "rs", json_sprintf("%s-devices", wish->name), "ext", "Format", "FALSE");
	return EXIT_OK;
}

/* If the batch is open, the creation is a part of the caller's change. */
static int create(const struct cmdline *line, struct view *view, const struct device_group_change *change, const char *what)
{
	_cleanup_json_ json_t *plan = json_deep_copy(change->json);
	bool formats = disk_pair_is(change->Kind, change->Devices) || change->has.Copy_from;
	int r = plan_creation(line, view, change, plan, what);
	bool is_part = batch_set_open(line, true);
	_cleanup_shape_ const struct device_group_change *planned = device_group_change_read(plan);

	if (r == EXIT_OK && formats && !is_part)
		r = disk_pair_register(line, planned);
	r = r ?: collect_creation(line, plan, change->name, what);
	if (r == EXIT_OK && formats && !is_part)
		line->batch->steps.v[line->batch->steps.n - 1].sequels = disk_pair_sequels(planned, 0);
	if (r == EXIT_OK && !formats)
		strlist_add(&line->batch->start, change->name);
	if (is_part)
		return r;
	if (formats)
		client_finish_steps();
	r = change_end(line, r);
	return formats && line->batch->changed ? start_formatted(line, planned, r, what) : r;
}

static int set(const struct cmdline *line, const json_t *change, const struct group_status *group, const char *what)
{
	_cleanup_json_ json_t *props = properties(change, of_group), *ext = properties(change, of_resource);
	bool joins = json_object_size(props) && json_object_size(ext) && !batch_set_open(line, true);
	int r = EXIT_OK;

	if (json_object_size(props))
		r = ask(line, "group_change", "rg", group->name, ju_pack("{sO}", "props", props), what);
	if (r == EXIT_OK && json_object_size(ext))
		r = ask(line, "resource_change", "rs", resource_of(group)->name, ju_pack("{sO}", "ext", ext), what);
	return joins ? change_end(line, r) : r;
}

static bool is_pair(const struct group_status *group)
{
	return disk_pair_is(device_group_property(group, "Kind"), device_group_property(group, "Devices"));
}

/* A group whose disks were in use when it had to give them up is tried again. */
static int clear_failures(const struct cmdline *line, const struct group_status *group, const char *what)
{
	json_t *failed = json_array();
	int r;

	FOR_ALL(node, group->nodes)
		if (streq(node->state, "ERROR_STOP_FAILED"))
			ju_push(failed, ju_string(node->node));
	r = !json_array_size(failed) ? EXIT_OK : ask(line, "resource_clear", "rs", resource_of(group)->name, ju_pack("{sO}", "nodes", failed), what);
	json_decref(failed);
	return r;
}

/* Fini cleans up the nodes of a pair, and /etc/fstab, but only where it runs. */
static void tell_leftovers(const struct cmdline *line, const struct view *view, const struct group_status *group)
{
	FOR_ALL(node, group->nodes)
		if (!is_up(view, node->node) && is_pair(group))
			command_note(line, "%s is down.  When it is back, remove there /etc/drbd.d/%s.* and any line of %s in /etc/fstab",
				     node->node, group->name, group->name);
		else if (!is_up(view, node->node))
			command_note(line, "%s is down.  When it is back, remove there the line of %s in /etc/fstab", node->node,
				     device_group_property(group, "MountPoint"));
}

static int delete(const struct cmdline *line, struct view *view, const struct group_status *group, const char *what)
{
	bool is_formatted = is_pair(group) || *device_group_property(group, "MountPoint");
	int r = check_unused(line, view, group->name, what) ?: clear_failures(line, group, what);

	if (r == EXIT_OK && is_formatted && !group->managed)    /* Fini runs only for a managed group */
		r = ask(line, "group_manage", "rg", group->name, NULL, what);
	if (r != EXIT_OK)
		return r;
	if (is_formatted)
		tell_leftovers(line, view, group);
	if (disk_pair_has_size(group->name, device_group_property(group, "Devices")))
		command_note(line, "Its data stay on each node, in the logical volume cluster-%s or in " PATH_SPACE "/%s.img", group->name,
			     group->name);
	(void)batch_set_open(line, true);
	line->batch->may_stop = true;
	/* After a failed creation, this takes the place of the undo that the cluster has ready. */
	return change_end(line, ask(line, "resource_remove", "rs", resource_of(group)->name, NULL, what) ?:
				ask(line, "group_remove", "rg", group->name, with_sequel(json_object(), group->name, NULL), what));
}

/* "a,b" and "b,c" -> "a,b,c" or "a"; caller frees. */
static char *combined(const char *now, const char *given, bool add)
{
	_cleanup_(strlist_done) struct strlist old = { 0 }, more = { 0 }, new = { 0 };

	strlist_split(&old, now, ",");
	strlist_split(&more, given, ",");
	for (size_t i = 0; i < old.n; i++)
		if (add || !strlist_has(&more, old.v[i]))
			strlist_add(&new, old.v[i]);
	for (size_t i = 0; add && i < more.n; i++)
		if (!strlist_has(&old, more.v[i]))
			strlist_add(&new, more.v[i]);
	return new.n ? strlist_join(&new, ",") : xstrdup("");
}

/* Adds to the lists of the group, or removes from them. */
static int set_lists(const struct cmdline *line, const struct device_group_change *change, const struct group_status *group, bool add,
		     const char *what)
{
	_cleanup_free_ char *nodes = change->has.Nodelist ? combined(device_group_property(group, "Nodelist"), change->Nodelist, add) : NULL;
	_cleanup_free_ char *devices = change->has.Devices ? combined(device_group_property(group, "Devices"), change->Devices, add) : NULL;
	_cleanup_json_ json_t *whole = ju_pack("{ss*,ss*}", "Nodelist", nodes, "Devices", devices);

	return set(line, whole, group, what);
}

/* Would the group fail back after this change, although it prefers no node?  group: empty for a new one. */
static bool lacks_preference(const struct device_group_change *change, const struct group_status *group)
{
	return streq(change->has.Failback ? change->Failback : device_group_property(group, "Failback"), "TRUE") &&
	       streq(change->has.Preferenced ? change->Preferenced : device_group_property(group, "Preferenced"), "FALSE");
}

static int change_stored(const struct cmdline *line, const json_t *json)
{
	_cleanup_shape_ const struct device_group_change *change = device_group_change_read(json);
	const char *name = change->name, *verb = change->do_;
	bool extends = streq(verb, "extend"), reduces = streq(verb, "reduce"), deletes = streq(verb, "delete");
	_cleanup_free_ char *what = xasprintf("%s device group %s", streq(verb, "create") || deletes ? verb : "change", name);
	struct view view = { 0 };
	const struct group_status *group;
	int r = view_read(line, false, &view);

	group = r == EXIT_OK ? FIND(view.status->device_groups, name, name) : NULL;
	if (group && (extends || streq(verb, "set")) && change->has.Devices)
		r = claim_disks(line, &view, device_group_property(group, "Kind"), change->Devices);
	if (r == EXIT_OK && !deletes && lacks_preference(change, group ?: &no_group_status))
		r = command_usage(line, "failback needs a preferred node: give preferenced=true or failback=false for device group %s", name);
	else if (r == EXIT_OK && streq(verb, "create"))
		r = create(line, &view, change, what);
	else if (r == EXIT_OK && !group)
		r = command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
	else if (r == EXIT_OK && (extends || reduces))
		r = set_lists(line, change, group, extends, what);
	else if (r == EXIT_OK)
		r = deletes ? delete(line, &view, group, what) : set(line, json, group, what);
	view_done(&view);
	return r;
}

int device_group_change(const struct cmdline *given, const json_t *json)
{
	_cleanup_(batch_done) struct batch own = { 0 };
	struct cmdline copy = *given, *line = &copy;
	_cleanup_shape_ const struct device_group_change *change = device_group_change_read(json);
	_cleanup_json_ json_t *renamed = NULL;
	_cleanup_free_ char *stored = NULL;
	int r;

	if (!given->batch->is_open)     /* it may have steps that are sent later */
		copy.batch = &own;
	if (!automatic_group_is_name(change->name))
		return change_stored(line, json);
	if (streq(change->do_, "create"))
		return command_usage(line, "each disk has its group dsk/dN by itself; choose another name than %s", change->name);
	r = automatic_group_stored(line, change->name, !streq(change->do_, "delete"), &stored);
	if (!stored)
		return r;
	renamed = json_deep_copy(json);
	ju_set_str(renamed, "name", stored);
	return change_stored(line, renamed);
}

int device_group_collect(const struct cmdline *line, const json_t *json)
{
	assert(line->batch->is_open);
	return change_stored(line, json);
}

/* ---- actions ---- */

/* Caller frees. */
static char *purpose_of(enum device_group_action action, const char *name)
{
	static const struct { const char *verb, *after; } words[] = {
		[DG_ONLINE] = { "bring", " online" }, [DG_SWITCH] = { "switch", "" }, [DG_OFFLINE] = { "take", " offline" },
		[DG_ENABLE] = { "enable", "" },       [DG_DISABLE] = { "disable", "" },
	};

	return xasprintf("%s device group %s%s", words[action].verb, name, words[action].after);
}

int device_group_plan(const struct cmdline *line, enum device_group_action action, const struct group_status *group, const char *node,
		      struct requests *ret)
{
	const char *name = group->name;
	_cleanup_free_ char *what = purpose_of(action, name), *usual = xasprintf("%s-devices", name);

	if (!group->managed && action == DG_DISABLE)
		return EXIT_OK;         /* it is done */
	if (!group->managed && action != DG_ENABLE)
		return command_failed(line, EXIT_STATE, what, "it is in maintenance; cldevicegroup enable ends that");
	if (action == DG_OFFLINE || action == DG_DISABLE)
		requests_add(ret, ju_pack("{ss,ss}", "op", "group_offline", "rg", name), "%s", what);
	else if (!node || !group->managed)
		requests_add(ret, ju_pack("{ss,ss}", "op", "group_bring", "rg", name), "%s", what);
	if (action == DG_DISABLE) {
		requests_add(ret, ju_pack("{ss,s[s]}", "op", "resource_disable", "names", group->resources.n ? resource_of(group)->name : usual),
			     "%s", what);
		requests_add(ret, ju_pack("{ss,ss}", "op", "group_unmanage", "rg", name), "%s", what);
	}
	if (node)
		requests_add(ret, with_force(line, ju_pack("{ss,ss,s[s]}", "op", "group_switch", "rg", name, "nodes", node)), "%s", what);
	return clear_failures(line, group, what);
}

static int plan_for_stored(const struct cmdline *line, enum device_group_action action, const char *name, const char *node, struct requests *ret)
{
	_cleanup_free_ char *what = purpose_of(action, name);
	_cleanup_(view_done) struct view view = { 0 };
	const struct group_status *group;
	int r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	group = FIND(view.status->device_groups, name, name);
	return group ? device_group_plan(line, action, group, node, ret) :
		       command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
}

/* At the first use of dsk/dN, the action is the sequel of its creation. */
static int plan_for_automatic(const struct cmdline *line, enum device_group_action action, const char *name, const char *node,
			      struct requests *ret)
{
	_cleanup_free_ char *stored = NULL, *future = automatic_group_stored_name(name);
	int r = automatic_group_stored(line, name, false, &stored);

	if (stored)
		return plan_for_stored(line, action, stored, node, ret);
	if (r != EXIT_OK || action == DG_OFFLINE)
		return r;
	return device_group_plan(line, action, &(struct group_status) { .name = future, .managed = true }, node, ret) ?:
	       automatic_group_create(line, name, ret);
}

int device_group_do(const struct cmdline *line, enum device_group_action action, const char *name, const char *node)
{
	_cleanup_(requests_done) struct requests requests = { 0 };

	return (automatic_group_is_name(name) ? plan_for_automatic : plan_for_stored)(line, action, name, node, &requests) ?:
	       requests_run_in_turn(line, name, &requests);
}
