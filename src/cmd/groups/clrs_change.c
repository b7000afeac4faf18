/* clresource, clreslogicalhostname, clressharedaddress: changes. */
#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/common/edits.h"
#include "cmd/common/props.h"
#include "cmd/databases/database.h"
#include "cmd/disks/automatic_groups.h"
#include "cmd/groups/clrs.h"
#include "cmd/groups/removal.h"
#include "cmd/groups/rtr_file.h"
#include "cmd/services/service.h"

/* ---- creating ---- */

/* Adds -p, -x and -y to a request.  The cluster decides whether a property of -p is a standard or an extension property. */
static int add_props(const struct cmdline *line, edit_current_fn *current, const void *object, json_t *body)
{
	static const struct { char letter; const char *member; } kinds[] = { { 'p', "any" }, { 'x', "ext" }, { 'y', "props" } };
	int r = EXIT_OK;

	for (size_t i = 0; r == EXIT_OK && i < ARRAY_SIZE(kinds); i++) {
		json_t *props = ju_obj(body, kinds[i].member);

		if (!props)
			ju_set_new(body, kinds[i].member, props = json_object());
		r = edits_read(line, kinds[i].letter, current, object, props);
		if (!json_object_size(props))
			json_object_del(body, kinds[i].member);
	}
	return r;
}

static int resolve_device_groups(const struct cmdline *line, json_t *body)
{
	bool collects = batch_set_open(line, false);
	int r = automatic_groups_resolve(line, ju_obj(body, "any")) ?: automatic_groups_resolve(line, ju_obj(body, "ext"));

	(void)batch_set_open(line, collects);
	return r;
}

static int create(const struct cmdline *line, const char *type, json_t *ext /* taken */)
{
	const char *name = line->operands.v[0], *group = cmdline_get(line, 'g');
	_cleanup_free_ char *what = xasprintf("create resource %s", name);
	json_t *body = ju_pack("{ss, ss, ss, ss, so, sb}", "op", "resource_add", "rs", name, "type", type, "rg", group, "ext", ext,
			       "enabled", !cmdline_has(line, 'd'));
	struct objects objects = { 0 };
	int r = add_props(line, NULL, NULL, body);

	if (r == EXIT_OK)
		r = objects_read(line, &objects);
	if (r == EXIT_OK && resource_config(&objects, name)->json)
		r = command_failed(line, EXIT_EXISTS, what, "there is a resource of this name already");
	if (r == EXIT_OK)
		r = resolve_device_groups(line, body);
	if (r == EXIT_OK && (family_type(line) || rtr_is_preregistered(type)))
		r = rtr_register_once(line, type);
	if (r == EXIT_OK)
		r = request_run(line, json_incref(body), "%s", what);
	json_decref(body);
	objects_done(&objects);
	return r;
}

int clrs_create(const struct cmdline *line)
{
	return create(line, cmdline_get(line, 't'), json_object());
}

static int add_list(const struct cmdline *line, char letter, const char *name, json_t *ext)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };

	if (!cmdline_has(line, letter))
		return EXIT_OK;
	if (cmdline_list(line, letter, &list) < 0)
		return EXIT_USAGE;
	if (!list.n)
		return command_usage(line, "-%c is empty", letter);
	_cleanup_free_ char *joined = strlist_join(&list, ",");

	ju_set_str(ext, name, joined);
	return EXIT_OK;
}

/* Without -h the name of the resource is the host name. */
int clrs_create_address(const struct cmdline *line)
{
	json_t *ext = ju_pack("{ss}", "HostnameList", line->operands.v[0]);
	int r = add_list(line, 'h', "HostnameList", ext);
	const char *name = line->operands.v[0];

	if (r == EXIT_OK && !cmdline_has(line, 'h') && strpbrk(name, ".:") && !strchr(name, ' '))
		r = command_usage(line, "%s cannot be the name of a resource; write -h %.*s NAME", name, (int)strcspn(name, "/"), name);

	if (r == EXIT_OK)
		r = add_list(line, 'N', "NetIfList", ext);
	if (r == EXIT_OK)
		r = add_list(line, 'X', "AuxNodeList", ext);    /* of a shared address */
	if (r == EXIT_OK)
		return create(line, family_type(line), ext);
	json_decref(ext);
	return r;
}

/* ---- changing ---- */

static int set_one(const struct cmdline *line, const struct resource_config *resource)
{
	json_t *body = ju_pack("{ss, ss}", "op", "resource_change", "rs", resource->name);
	int r = add_props(line, resource_value, resource, body);

	if (cmdline_has(line, '6'))
		ju_set_new(body, "running", json_true());
	if (r == EXIT_OK)
		r = resolve_device_groups(line, body);
	if (r == EXIT_OK)
		return request_run(line, body, "change resource %s", resource->name);
	json_decref(body);
	return r;
}

int clrs_set(const struct cmdline *line)
{
	struct objects objects = { 0 };
	_cleanup_list_ struct resource_config_list resources = { 0 };
	int missing, first = EXIT_OK, r = objects_read(line, &objects);

	if (r != EXIT_OK)
		return r;
	resources = resources_picked(line, &objects, &missing);
	FOR_ALL(rs, resources) {
		int one = service_sets_property(line, "Outage_limit") ? service_refresh_type(line, &objects, rs->type) : EXIT_OK;

		one = one ?: set_one(line, rs);
		first = first ? first : one;
		if (exit_is_hopeless(one) || one == EXIT_USAGE)
			break;
	}
	objects_done(&objects);
	return missing ? missing : first;
}

/* ---- switching on and off ---- */

struct switching { const char *op, *verb; bool monitor, users_first; };

/* The nodes of -n.  For several resources: those in the Nodelist of the group.  Empty: there is none. */
static void nodes_for_group(const struct cmdline *line, const struct objects *objects, const char *group, const struct strlist *given,
			    struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist nodelist = { 0 };
	bool many = cmdline_all(line) || cmdline_has(line, 'r') || cmdline_has(line, 'R');

	strlist_split(&nodelist, group_prop(group_config(objects, group), "Nodelist"), ",");
	for (size_t i = 0; i < given->n; i++)
		if (!many || strlist_has(&nodelist, given->v[i]))
			strlist_add(ret, given->v[i]);
}

static int switch_group(const struct cmdline *line, const struct switching *how, const struct strlist *names, const struct strlist *nodes)
{
	_cleanup_free_ char *joined = strlist_join(names, ", "), *on = strlist_join(nodes, ", ");

	return request_run(line, ju_pack("{ss, so, sb, so*}", "op", how->op, "names", strings_json(names), "monitor", how->monitor, "nodes",
					 nodes->n ? strings_json(nodes) : NULL), "%s %sresource%s %s%s%s", how->verb,
			   how->monitor ? "the monitor of " : "", names->n > 1 ? "s" : "", joined, nodes->n ? " on " : "", on);
}

/* A monitor that failed to start is still switched on.  It starts again only if it is switched off first.  nodes empty: all. */
static int reset_failed_monitors(const struct cmdline *line, const struct objects *objects, const struct strlist *names,
				 const struct strlist *nodes)
{
	static const struct switching off = { "resource_disable", "disable", true, true };
	bool collects = batch_set_open(line, false);
	int r = EXIT_OK;

	for (size_t i = 0; i < names->n && r == EXIT_OK; i++) {
		_cleanup_(strlist_done) struct strlist failed = { 0 };

		FOR_ALL(on, resource_status(objects, names->v[i])->nodes)
			if (streq(on->state, "MONITOR_FAILED") && (!nodes->n || strlist_has(nodes, on->node)))
				strlist_add(&failed, on->node);
		if (failed.n)
			r = switch_group(line, &off, &(struct strlist) { .v = names->v + i, .n = 1 }, &failed);
	}
	(void)batch_set_open(line, collects);
	return r;
}

/* Consecutive resources of one group go into one request. */
static int switch_sorted(const struct cmdline *line, const struct switching *how, const struct objects *objects, const struct strlist *names,
			 const struct strlist *given)
{
	int first = EXIT_OK;

	for (size_t i = 0, end; i < names->n && !exit_is_hopeless(first); i = end) {
		const char *group = resource_config(objects, names->v[i])->group;
		_cleanup_(strlist_done) struct strlist nodes = { 0 };
		int r = EXIT_OK;

		for (end = i; end < names->n && streq(resource_config(objects, names->v[end])->group, group);)
			end++;
		struct strlist part = { .v = names->v + i, .n = end - i };

		nodes_for_group(line, objects, group, given, &nodes);
		if (!nodes.n && given->n)
			continue;
		if (how->monitor && streq(how->op, "resource_enable"))
			r = reset_failed_monitors(line, objects, &part, &nodes);
		r = r ?: switch_group(line, how, &part, &nodes);
		first = first ? first : r;
	}
	return first;
}

/* The resources that -g, -t and -u select. */
static bool is_wanted(const struct cmdline *line, const struct objects *objects, const struct filter *filter, const struct resource_config *rs)
{
	bool asleep = cmdline_all(line) && !cmdline_has(line, 'u') && group_is_suspended(group_config(objects, rs->group));

	return filter_resource(filter, objects, rs) && !(asleep && strchr(line->form->may, 'u'));
}

static int switch_resources(const struct cmdline *line, const struct switching *how)
{
	_cleanup_(strlist_done) struct strlist names = { 0 }, nodes = { 0 };
	struct objects objects = { 0 };
	struct filter filter = { 0 };
	_cleanup_list_ struct resource_config_list resources = { 0 }, all = { 0 };
	int missing, r = objects_read(line, &objects);

	if (r != EXIT_OK)
		return r;
	resources = resources_picked(line, &objects, &missing);
	r = filter_read(line, &objects, &filter);
	nodes = filter.nodes;           /* -n says where to switch, it does not select resources */
	filter.nodes = (struct strlist) { 0 };
	FOR_ALL(rs, resources)
		if (is_wanted(line, &objects, &filter, rs))
			strlist_add(&names, rs->name);
	all = objects_resources(&objects);
	if (cmdline_has(line, 'r') || cmdline_has(line, 'R'))
		resources_add_related(&all, how->users_first, &names);
	resources_sort(&all, how->users_first, &names);
	if (r == EXIT_OK)
		r = switch_sorted(line, how, &objects, &names, &nodes);
	filter_done(&filter);
	objects_done(&objects);
	return missing ? missing : r;
}

int clrs_enable(const struct cmdline *line)
{
	return switch_resources(line, &(struct switching) { "resource_enable", "enable", false, false });
}

int clrs_disable(const struct cmdline *line)
{
	return switch_resources(line, &(struct switching) { "resource_disable", "disable", false, true });
}

int clrs_monitor(const struct cmdline *line)
{
	return switch_resources(line, &(struct switching) { "resource_enable", "enable", true, false });
}

int clrs_unmonitor(const struct cmdline *line)
{
	return switch_resources(line, &(struct switching) { "resource_disable", "disable", true, true });
}

/* ---- clearing ---- */

/* The nodes where the resource has this state. */
static json_t *nodes_in(const struct objects *objects, const char *resource, const char *state)
{
	json_t *ret = json_array();

	FOR_ALL(node, resource_status(objects, resource)->nodes)
		if (streq(node->state, state))
			ju_push(ret, ju_string(node->node));
	return ret;
}

static int clear_one(const struct cmdline *line, const struct objects *objects, const struct strlist *nodes, const char *resource)
{
	_cleanup_free_ char *what = xasprintf("clear STOP_FAILED of resource %s", resource);
	json_t *where = nodes->n ? strings_json(nodes) : nodes_in(objects, resource, "STOP_FAILED");

	if (json_array_size(where))
		return request_run(line, ju_pack("{ss, ss, so}", "op", "resource_clear", "rs", resource, "nodes", where), "%s", what);
	json_decref(where);
	return cmdline_all(line) ? EXIT_OK : command_failed(line, EXIT_STATE, what, "it is not in this state on any node");
}

int clrs_clear(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	const char *flag = cmdline_get(line, 'f');
	struct objects objects = { 0 };
	_cleanup_list_ struct resource_config_list resources = { 0 };
	int missing, first = EXIT_OK, r;

	if (flag && !strieq(flag, "STOP_FAILED"))
		return command_usage(line, "-f \"%s\": only STOP_FAILED can be cleared", flag);
	r = objects_read(line, &objects);
	if (r != EXIT_OK)
		return r;
	r = nodes_given(line, &objects, 'n', &nodes);
	resources = resources_picked(line, &objects, &missing);
	for (size_t i = 0; r == EXIT_OK && i < resources.n && !exit_is_hopeless(first); i++) {
		int one = clear_one(line, &objects, &nodes, resources.v[i]->name);

		first = first ? first : one;
	}
	objects_done(&objects);
	return r ? r : missing ? missing : first;
}

/* ---- deleting ---- */

static int delete_resources(const struct cmdline *line,
			    int (*delete)(const struct cmdline *line, const struct objects *objects, struct strlist *names))
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	struct objects objects = { 0 };
	_cleanup_list_ struct resource_config_list resources = { 0 };
	int missing, r = objects_read(line, &objects);

	if (r != EXIT_OK)
		return r;
	resources = resources_picked(line, &objects, &missing);
	FOR_ALL(rs, resources)
		strlist_add(&names, rs->name);
	r = delete(line, &objects, &names);
	objects_done(&objects);
	return missing ? missing : r;
}

static int remove_each(const struct cmdline *line, const struct objects *objects, struct strlist *names)
{
	_cleanup_list_ struct resource_config_list all = objects_resources(objects);

	resources_sort(&all, true, names);
	return database_check_resource_removal(line, objects, names) ?: requests_each(line, names, "resource_remove", "rs", NULL, "delete resource");
}

static int remove_forced(const struct cmdline *line, const struct objects *objects, struct strlist *names)
{
	return database_check_resource_removal(line, objects, names) ?: resources_remove_forced(line, objects, names);
}

int clrs_delete(const struct cmdline *line)        { return delete_resources(line, remove_each); }
int clrs_delete_forced(const struct cmdline *line) { return delete_resources(line, remove_forced); }
