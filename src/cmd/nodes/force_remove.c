/* clnode remove -F, clnode clear -F: declares a node off, takes it out of all that names it, and removes it.
 * It checks all nodes before the first change, and asks no agent.  Each step is a request of its own, so the
 * command can be repeated after a failure. */
#include "base/feature.h"
#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/config/tables.h"
#include "cmd/disks/device_groups.h"
#include "cmd/nodes/emergency.h"
#include "core/ccr/ccr.h"

struct removal {
	const struct cmdline *line;
	const struct view *view;
	json_t *tables;
	struct node_status_list nodes;
	char *what;
	bool checks; /* the first round changes nothing */
};

/* One of the nodes; also a container of it, or its id. */
static bool means_node(const struct removal *r, const char *entry)
{
	_cleanup_free_ char *machine = xstrndup(entry, strcspn(entry, ":"));

	return node_find(&r->nodes, machine) != NULL;
}

/* The entries of a list that stay.  Caller frees. */
static char *others(const struct removal *r, const char *list)
{
	_cleanup_(strlist_done) struct strlist all = { 0 }, chosen = { 0 };

	strlist_split(&all, list, ",");
	for (size_t i = 0; i < all.n; i++)
		if (!means_node(r, all.v[i]))
			strlist_add(&chosen, all.v[i]);
	return strlist_join(&chosen, ",");
}

static int refuse(const struct removal *r, const char *kind, const char *name, const char *why)
{
	_cleanup_free_ char *text = xasprintf("%s %s %s; delete it first", kind, name, why);

	return command_failed(r->line, EXIT_STATE, r->what, text);
}

static int step(const struct removal *r, json_t *request /* taken */)
{
	if (!r->checks)
		return request_run(r->line, request, "%s", r->what);
	json_decref(request);
	return EXIT_OK;
}

static int set_nodelist(const struct removal *r, const char *group, const char *nodes)
{
	const struct open_change *change = &r->view->status->open_change;
	_cleanup_free_ char *why =
		xasprintf("%s is changing resource group %s; try again when that has ended, "
			  "and see cluster status",
			  change->by, group);

	if (!level_has(r->view->status->level, FEATURE_PLAN_DROPS) && strlist_has(&change->groups, group))
		return command_failed(r->line, EXIT_STATE, r->what, why);
	return step(r, as_emergency(r->view->status, ju_pack("{ss, ss, s{ss}}", "op", "group_change", "rg",
							     group, "props", "Nodelist", nodes)));
}

/* Config lists all nodes for a group without a Nodelist.  Such a group must not get one: it is to have the
 * machine that replaces this one, too.  So this reads the table. */
static int leave_group(const struct removal *r, const struct group_config *group)
{
	_cleanup_free_ char *table = xasprintf(GROUP_TABLE "%s", group->name);
	const char *list = group_setting(ju_obj(r->tables, table), "Nodelist");
	_cleanup_free_ char *rest = others(r, list);

	if (streq(rest, list))
		return EXIT_OK;
	if (!*rest)
		return refuse(r, "resource group", group->name, "has no other node");
	return set_nodelist(r, group->name, rest);
}

static int leave_device_group(const struct removal *r, const struct group_status *group)
{
	const char *list = device_group_property(group, "Nodelist");
	_cleanup_free_ char *rest = others(r, list);

	if (streq(rest, list))
		return EXIT_OK;
	if (!*rest || streq(device_group_property(group, "Kind"), "drbd"))
		return refuse(r, "device group", group->name, "needs that node");
	return set_nodelist(r, group->name, rest);
}

/* A type that is installed everywhere has the entry "*" or none. */
static int leave_type(const struct removal *r, const struct type_config *type)
{
	_cleanup_free_ char *list = strlist_join(&type->installed_nodes, ",");
	_cleanup_free_ char *rest = others(r, list);

	if (streq(rest, list))
		return EXIT_OK;
	if (!*rest)
		return refuse(r, "resource type", type->name, "is installed on no other node");
	return step(
		r, ju_pack("{ss, ss, ss}", "op", "type_change", "type", type->name, "installed_nodes", rest));
}

static int remove_container(const struct removal *r, const struct container *container)
{
	const char *name = container->name;

	return means_node(r, name) ? step(r, ju_pack("{ss, ss}", "op", "container_remove", "name", name))
				   : EXIT_OK;
}

static bool keeps_one_node(const struct removal *r, const struct strlist *nodes)
{
	size_t left = 0;

	FOR_ALL(node, *nodes)
		left += !means_node(r, node);
	return left < nodes->n && left <= 1;
}

static int check_disk(const struct removal *r, const struct disk_status *disk)
{
	return keeps_one_node(r, &disk->nodes) && !*disk->identity
		       ? refuse(r, "disk", disk->name, "would be connected to one node only")
		       : EXIT_OK;
}

static int remove_quorum_device(const struct removal *r, const struct device_status *device)
{
	if (!keeps_one_node(r, &device->nodes))
		return EXIT_OK;
	return step(r, ju_pack("{ss, ss}", "op", "quorum_remove", "name", device->name));
}

/* Calls fn for the records of a list, until one fails. */
#define FOR_EACH(r, list, fn)                         \
	({                                            \
		int code_ = EXIT_OK;                  \
		FOR_ALL(item, list)                   \
			code_ = code_ ?: fn(r, item); \
		code_;                                \
	})

static int node_step(const struct removal *r, const char *op)
{
	int code = EXIT_OK;

	FOR_ALL(node, r->nodes)
		code = code ? code : step(r, ju_pack("{ss, ss}", "op", op, "node", node->name));
	return code;
}

static int check_node(const struct removal *r, const struct node_status *node)
{
	_cleanup_free_ char *why = xasprintf("node %s is up; switch it off first", node->name);

	return node->reachable ? command_failed(r->line, EXIT_STATE, r->what, why) : EXIT_OK;
}

static int all_steps(const struct removal *r)
{
	const struct view *view = r->view;
	int code = FOR_EACH(r, r->nodes, check_node);

	code = code ? code : FOR_EACH(r, view->status->disks, check_disk);
	code = code ? code : node_step(r, "node_confirm_off");
	code = code ? code : node_step(r, "node_maintain");
	code = code ? code : FOR_EACH(r, view->config->groups, leave_group);
	code = code ? code : FOR_EACH(r, view->status->device_groups, leave_device_group);
	code = code ? code : FOR_EACH(r, view->config->types, leave_type);
	code = code ? code : FOR_EACH(r, view->status->containers, remove_container);
	code = code ? code : FOR_EACH(r, view->status->quorum.devices, remove_quorum_device);
	return code ? code : node_step(r, "node_remove");
}

static int find_nodes(struct removal *r)
{
	FOR_ALL(name, r->line->operands) {
		const struct node_status *node = node_find(&r->view->status->nodes, name);
		_cleanup_free_ char *what = xasprintf("remove node %s", name);

		if (!node)
			return command_failed(r->line, EXIT_NO_OBJECT, what,
					      "there is no object of this name");
		if (!means_node(r, name))
			LIST_ADD(r->nodes, node);
	}
	return EXIT_OK;
}

int clnode_remove_by_force(const struct cmdline *line)
{
	_cleanup_free_ char *names = strlist_join(&line->operands, ", ");
	_cleanup_free_ char *what = xasprintf("remove node %s", names);
	_cleanup_(view_done) struct view view = { 0 };
	_cleanup_json_ json_t *generations = NULL;
	struct removal r = { .line = line, .view = &view, .what = what, .checks = true };
	int code = view_read(line, false, &view);

	code = code ? code : client_need_current(line, what, view.status);
	code = code ? code : view_read_config(line, &view);
	code = code ? code : find_nodes(&r);
	code = code ? code : tables_read(line, &r.tables, &generations);
	code = code ? code : all_steps(&r);
	r.checks = false;
	client_finish_steps();
	code = code ? code : all_steps(&r);
	free(r.nodes.v);
	json_decref(r.tables);
	return code;
}
