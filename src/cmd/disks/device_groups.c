#include "cmd/disks/device_groups.h"

#include <errno.h>

#include "base/buf.h"
#include "base/json.h"
#include "cmd/disks/disk_pair.h"
#include "cmd/common/client.h"
#include "cmd/groups/rtr_file.h"

#define TYPE "DCS.devicegroup"

/* ---- reading ---- */

json_t *view_device_groups(const struct view *view) { return ju_arr(view->status, "device_groups"); }

const char *device_group_property(const json_t *group, const char *name) { return ju_str(ju_obj(group, "properties"), name, ""); }

bool device_group_is_preferenced(const json_t *group) { return !streq(device_group_property(group, "Preferenced"), "FALSE"); }

bool device_group_has(const json_t *group, const char *disk)
{
	_cleanup_(strlist_done) struct strlist disks = { 0 };

	strlist_split(&disks, device_group_property(group, "Devices"), ",");
	return strlist_has(&disks, disk);
}

static const json_t *resource_of(const json_t *group) { return json_array_get(ju_arr(group, "resources"), 0); }

static bool is_up(const struct view *view, const char *node)
{
	return streq(ju_str(view_find(view_nodes(view), node), "state", ""), "UP");
}

static bool has_failed_path(const struct view *view, const json_t *group, const char *node)
{
	const json_t *disk, *path;
	size_t i, k;

	json_array_foreach(view_disks(view), i, disk)
		json_array_foreach(ju_arr(disk, "paths"), k, path)
			if (streq(ju_str(path, "node", ""), node) && streq(ju_str(path, "status", ""), "Fail") &&
			    device_group_has(group, ju_str(disk, "name", "")))
				return true;
	return false;
}

/* The monitor of a DRBD primary says "... (this node/other node: UpToDate/Outdated)"; see types/devicegroup/drbd.c. */
static bool has_stale_peer(const json_t *group)
{
	const json_t *node;
	size_t i;

	json_array_foreach(ju_arr(resource_of(group), "nodes"), i, node) {
		const char *states = strstr(ju_str(node, "message", ""), "this node/other node: ");

		if (states && !strstr(states, "/UpToDate"))
			return true;
	}
	return false;
}

static char *role_text(struct strlist *nodes)
{
	char *text = nodes->n ? strlist_join(nodes, ", ") : xstrdup("--");

	strlist_done(nodes);
	return text;
}

struct device_group_roles device_group_roles(const struct view *view, const json_t *group)
{
	struct strlist primary = { 0 }, secondary = { 0 }, spare = { 0 }, inactive = { 0 }, moving = { 0 };
	size_t wanted = strtoul(device_group_property(group, "Numsecondaries"), NULL, 10);
	bool managed = ju_bool(group, "managed", false), failed = false, lacks;
	const json_t *node;
	const char *status;
	size_t i;

	json_array_foreach(ju_arr(group, "nodes"), i, node) {
		const char *name = ju_str(node, "node", ""), *state = ju_str(node, "state", "");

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
	lacks = secondary.n < MIN(wanted, json_array_size(ju_arr(group, "nodes")) - 1);
	json_array_foreach(ju_arr(resource_of(group), "nodes"), i, node)        /* the monitor misses a copy of the data */
		lacks |= strlist_has(&primary, ju_str(node, "node", "")) && streq(ju_str(node, "status", ""), "DEGRADED");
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

static bool uses(const json_t *rs, const char *name)
{
	const json_t *property;
	size_t i;

	json_array_foreach(ju_arr(rs, "properties"), i, property) {
		_cleanup_(strlist_done) struct strlist values = { 0 };

		strlist_split(&values, ju_str(property, "value", ""), ",");
		if ((strieq(ju_str(property, "name", ""), "GlobalDevicePaths") || strieq(ju_str(property, "name", ""), "ServicePaths")) &&
		    strlist_has(&values, name))
			return true;
	}
	return false;
}

/* EXIT_STATE after an error message, if a resource needs the device group. */
static int check_unused(const struct cmdline *line, struct view *view, const char *name, const char *what)
{
	const json_t *group, *rs;
	size_t i, k;
	int r = view_read_config(line, view);

	json_array_foreach(r == EXIT_OK ? ju_arr(view->config, "groups") : NULL, i, group)
		json_array_foreach(ju_arr(group, "resources"), k, rs)
			if (r == EXIT_OK && uses(rs, name)) {
				_cleanup_free_ char *why = xasprintf("resource %s of group %s uses it", ju_str(rs, "name", ""),
								     ju_str(group, "name", ""));

				r = command_failed(line, EXIT_STATE, what, why);
			}
	return r;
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
static const char *const of_resource[] = { "Kind", "Devices", "Preferenced", "Numsecondaries", "Minor", "MountPoint", "Format", NULL };

static int start_pair(const struct cmdline *line, const json_t *change, const char *what)
{
	_cleanup_json_ json_t *undo = ju_pack("{ss,ss}", "do", "delete", "name", ju_str(change, "name", ""));
	int r = disk_pair_start(line, change, what);

	if (r != EXIT_OK && device_group_change(line, undo) == EXIT_OK)
		command_note(line, "The creation was undone");
	return r;
}

static int create(const struct cmdline *line, struct view *view, const json_t *given, const char *name, const char *what)
{
	_cleanup_json_ json_t *change = json_deep_copy(given);
	_cleanup_free_ char *rs = xasprintf("%s-devices", name);
	const char *kind = ju_str(change, "Kind", "");
	bool pair = disk_pair_is(kind, ju_str(change, "Devices", ""));
	int r;

	if (streq(kind, "svm") || streq(kind, "vxvm") || streq(kind, "sds"))
		return command_failed(line, EXIT_TYPE, what, "there is no Solaris Volume Manager or VxVM on Linux; use the type lvm");
	if (!streq(kind, "rawdisk") && !streq(kind, "lvm") && !streq(kind, "md") && !streq(kind, "drbd"))
		return command_failed(line, EXIT_TYPE, what, "the types of device groups are rawdisk, lvm, md and drbd");
	if (!pair && json_object_get(change, "MountPoint"))
		return command_usage(line, "--mount needs two empty disks: -t drbd -d NODE:DISK,NODE:DISK");
	if (!pair && !json_object_get(change, "Nodelist"))
		return command_usage(line, "give the nodes of the device group with -n");
	r = pair ? disk_pair_plan(line, view, change, what) : EXIT_OK;
	if (r == EXIT_OK)
		r = rtr_register_once(line, TYPE);
	if (r != EXIT_OK)
		return r;
	client_finish_steps();
	r = ask(line, "group_add", "rg", name, ju_pack("{so}", "props", properties(change, of_group)), what);
	if (r != EXIT_OK)
		return r;
	r = ask(line, "resource_add", "rs", rs, ju_pack("{ss,ss,so,sb}", "rg", name, "type", TYPE, "ext", properties(change, of_resource), "enabled",
							true), what);
	if (r != EXIT_OK) {
		(void)ask(line, "group_remove", "rg", name, NULL, "undo the creation");
		return r;
	}
	return pair ? start_pair(line, change, what) : device_group_do(line, DG_ENABLE, name, NULL);
}

static int set(const struct cmdline *line, const json_t *change, const json_t *group, const char *what)
{
	json_t *props = properties(change, of_group), *ext = properties(change, of_resource);
	int r = EXIT_OK;

	if (json_object_size(props))
		r = ask(line, "group_change", "rg", ju_str(group, "name", ""), ju_pack("{sO}", "props", props), what);
	if (r == EXIT_OK && json_object_size(ext))
		r = ask(line, "resource_change", "rs", ju_str(resource_of(group), "name", ""), ju_pack("{sO}", "ext", ext), what);
	json_decref(props);
	json_decref(ext);
	return r;
}

/* Fini cleans up the nodes of a pair.  It runs only if the group is managed when its resource is removed. */
static int stop_pair(const struct cmdline *line, const struct view *view, const json_t *group, const char *what)
{
	const char *name = ju_str(group, "name", "");
	int r = ju_bool(group, "managed", false) ? device_group_do(line, DG_OFFLINE, name, NULL) : ask(line, "group_manage", "rg", name, NULL, what);
	const json_t *node;
	size_t i;

	if (r != EXIT_OK)
		return r;
	json_array_foreach(ju_arr(group, "nodes"), i, node)
		if (!is_up(view, ju_str(node, "node", "")))
			command_note(line, "%s is down.  When it is back, remove there /etc/drbd.d/%s.* and any line of %s in /etc/fstab",
				     ju_str(node, "node", ""), name, name);
	return request_run(line, ju_pack("{ss,s[s]}", "op", "resource_disable", "names", ju_str(resource_of(group), "name", "")), "%s", what);
}

static int delete(const struct cmdline *line, struct view *view, const json_t *group, const char *what)
{
	const char *name = ju_str(group, "name", ""), *rs = ju_str(resource_of(group), "name", "");
	int r = check_unused(line, view, name, what);

	if (r == EXIT_OK && disk_pair_is(device_group_property(group, "Kind"), device_group_property(group, "Devices")))
		r = stop_pair(line, view, group, what);
	else if (r == EXIT_OK && ju_bool(group, "managed", false))
		r = device_group_do(line, DG_DISABLE, name, NULL);
	if (r == EXIT_OK)
		r = ask(line, "resource_remove", "rs", rs, NULL, what);
	return r == EXIT_OK ? ask(line, "group_remove", "rg", name, NULL, what) : r;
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
static int set_lists(const struct cmdline *line, const json_t *change, const json_t *group, bool add, const char *what)
{
	static const char *const lists[] = { "Nodelist", "Devices" };
	json_t *whole = json_object();
	int r;

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		if (json_object_get(change, lists[i])) {
			_cleanup_free_ char *text = combined(device_group_property(group, lists[i]), ju_str(change, lists[i], ""), add);

			ju_set_str(whole, lists[i], text);
		}
	r = set(line, whole, group, what);
	json_decref(whole);
	return r;
}

/* Would the group fail back after this change, although it prefers no node?  group: NULL for a new one. */
static bool lacks_preference(const json_t *change, const json_t *group)
{
	return streq(ju_str(change, "Failback", device_group_property(group, "Failback")), "TRUE") &&
	       streq(ju_str(change, "Preferenced", device_group_property(group, "Preferenced")), "FALSE");
}

int device_group_change(const struct cmdline *line, const json_t *change)
{
	const char *name = ju_str(change, "name", ""), *verb = ju_str(change, "do", "");
	bool extends = streq(verb, "extend"), reduces = streq(verb, "reduce"), deletes = streq(verb, "delete");
	_cleanup_free_ char *what = xasprintf("%s device group %s", streq(verb, "create") || deletes ? verb : "change", name);
	struct view view = { 0 };
	const json_t *group;
	int r = view_read(line, false, &view);

	group = r == EXIT_OK ? view_find(view_device_groups(&view), name) : NULL;
	if (r == EXIT_OK && !deletes && lacks_preference(change, group))
		r = command_usage(line, "failback needs a preferred node: give preferenced=true or failback=false for device group %s", name);
	else if (r == EXIT_OK && streq(verb, "create"))
		r = group ? command_failed(line, EXIT_EXISTS, what, "there is a device group of this name already") :
		    create(line, &view, change, name, what);
	else if (r == EXIT_OK && !group)
		r = command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
	else if (r == EXIT_OK && (extends || reduces))
		r = set_lists(line, change, group, extends, what);
	else if (r == EXIT_OK)
		r = deletes ? delete(line, &view, group, what) : set(line, change, group, what);
	view_done(&view);
	return r;
}

/* ---- actions ---- */

/* A group whose disks were in use when it had to give them up is tried again. */
static int clear_failures(const struct cmdline *line, const json_t *group, const char *what)
{
	json_t *failed = json_array();
	const json_t *node;
	size_t i;
	int r;

	json_array_foreach(ju_arr(group, "nodes"), i, node)
		if (streq(ju_str(node, "state", ""), "ERROR_STOP_FAILED"))
			ju_push(failed, ju_string(ju_str(node, "node", "")));
	r = !json_array_size(failed) ? EXIT_OK : ask(line, "resource_clear", "rs", ju_str(resource_of(group), "name", ""), ju_pack("{sO}", "nodes",
													 failed), what);
	json_decref(failed);
	return r;
}

static int disable(const struct cmdline *line, const json_t *group, const char *what)
{
	const char *name = ju_str(group, "name", "");
	int r = ask(line, "group_offline", "rg", name, NULL, what);

	if (r == EXIT_OK)
		r = request_run(line, ju_pack("{ss,s[s]}", "op", "resource_disable", "names", ju_str(resource_of(group), "name", "")), "%s", what);
	return r == EXIT_OK ? ask(line, "group_unmanage", "rg", name, NULL, what) : r;
}

int device_group_do(const struct cmdline *line, enum device_group_action action, const char *name, const char *node)
{
	static const struct { const char *verb, *after; } words[] = {
		[DG_ONLINE] = { "bring", " online" }, [DG_SWITCH] = { "switch", "" }, [DG_OFFLINE] = { "take", " offline" },
		[DG_ENABLE] = { "enable", "" },       [DG_DISABLE] = { "disable", "" },
	};
	_cleanup_free_ char *what = xasprintf("%s device group %s%s", words[action].verb, name, words[action].after);
	struct view view = { 0 };
	const json_t *group;
	int r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	group = view_find(view_device_groups(&view), name);
	if (!group)
		r = command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
	else if (!ju_bool(group, "managed", false) && action != DG_ENABLE && action != DG_DISABLE)
		r = command_failed(line, EXIT_STATE, what, "it is in maintenance; cldevicegroup enable ends that");
	else if (!ju_bool(group, "managed", false) && action == DG_DISABLE)
		goto out;               /* it is done */
	if (r == EXIT_OK)
		r = clear_failures(line, group, what);
	if (r == EXIT_OK && (action == DG_OFFLINE || action == DG_DISABLE))
		r = action == DG_OFFLINE ? ask(line, "group_offline", "rg", name, NULL, what) : disable(line, group, what);
	else if (r == EXIT_OK && (!node || !ju_bool(group, "managed", false)))
		r = ask(line, "group_bring", "rg", name, NULL, what);
	if (r == EXIT_OK && node)
		r = ask(line, "group_switch", "rg", name, ju_pack("{s[s]}", "nodes", node), what);
out:
	view_done(&view);
	return r;
}
