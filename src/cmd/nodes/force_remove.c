/* clnode remove -F, clnode clear -F: declares a node off, takes it out of all that names it, and removes it.
 * Each step is a request of its own, so the command can be repeated after a failure. */
#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/disks/device_groups.h"
#include "cmd/nodes/emergency.h"

struct removal {
	const struct cmdline *line;
	const struct view *view;
	const json_t *node;
	const char *name;
	char *what;
	bool checks; /* the first round changes nothing */
};

/* Also a container of the node, or its id. */
static bool means_node(const struct removal *r, const char *entry)
{
	_cleanup_free_ char *machine = xstrndup(entry, strcspn(entry, ":"));

	return view_find(view_nodes(r->view), machine) == r->node;
}

/* The entries of a list that mean the node, or the others.  Caller frees. */
static char *entries(const struct removal *r, const char *list, bool of_node)
{
	_cleanup_(strlist_done) struct strlist all = { 0 }, chosen = { 0 };

	strlist_split(&all, list, ",");
	for (size_t i = 0; i < all.n; i++)
		if (means_node(r, all.v[i]) == of_node)
			strlist_add(&chosen, all.v[i]);
	return strlist_join(&chosen, ",");
}

static int refuse(const struct removal *r, const char *kind, const json_t *object, const char *why)
{
	_cleanup_free_ char *text =
		xasprintf("%s %s %s; delete it first", kind, ju_str(object, "name", ""), why);

	return command_failed(r->line, EXIT_STATE, r->what, text);
}

static int step(const struct removal *r, json_t *request /* taken */)
{
	if (!r->checks)
		return request_run(r->line, request, "%s", r->what);
	json_decref(request);
	return EXIT_OK;
}

static int leave_group(const struct removal *r, const json_t *group)
{
	const char *list = ju_str(ju_obj(group, "properties"), "Nodelist", "");
	_cleanup_free_ char *rest = entries(r, list, false);

	if (streq(rest, list))
		return EXIT_OK;
	if (!*rest)
		return refuse(r, "resource group", group, "has no other node");
	return step(r, ju_pack("{ss, ss, s{ss}}", "op", "group_change", "rg", ju_str(group, "name", ""),
			       "props", "Nodelist", rest));
}

static int leave_device_group(const struct removal *r, const json_t *group)
{
	const char *list = device_group_property(group, "Nodelist");
	_cleanup_free_ char *own = entries(r, list, true);
	_cleanup_json_ json_t *change =
		ju_pack("{ss, ss, ss}", "do", "reduce", "name", ju_str(group, "name", ""), "Nodelist", own);

	if (!*own)
		return EXIT_OK;
	if (streq(own, list) || streq(device_group_property(group, "Kind"), "drbd"))
		return refuse(r, "device group", group, "needs that node");
	return r->checks ? EXIT_OK : device_group_change(r->line, change);
}

/* A type that is installed everywhere has the entry "*" or none. */
static int leave_type(const struct removal *r, const json_t *type)
{
	_cleanup_free_ char *list = names_joined(ju_arr(type, "installed_nodes"), ",");
	_cleanup_free_ char *rest = entries(r, list, false);

	if (streq(rest, list))
		return EXIT_OK;
	if (!*rest)
		return refuse(r, "resource type", type, "is installed on no other node");
	return step(r, ju_pack("{ss, ss, ss}", "op", "type_change", "type", ju_str(type, "name", ""),
			       "installed_nodes", rest));
}

static int remove_container(const struct removal *r, const json_t *container)
{
	const char *name = ju_str(container, "name", "");

	return means_node(r, name) ? step(r, ju_pack("{ss, ss}", "op", "container_remove", "name", name))
				   : EXIT_OK;
}

static bool keeps_one_node(const struct removal *r, const json_t *device)
{
	return names_have(ju_arr(device, "nodes"), r->name) && json_array_size(ju_arr(device, "nodes")) <= 2;
}

static int check_disk(const struct removal *r, const json_t *disk)
{
	return keeps_one_node(r, disk) && !*ju_str(disk, "identity", "")
		       ? refuse(r, "disk", disk, "would be connected to one node only")
		       : EXIT_OK;
}

static int remove_quorum_device(const struct removal *r, const json_t *device)
{
	if (!keeps_one_node(r, device))
		return EXIT_OK;
	return step(r, ju_pack("{ss, ss}", "op", "quorum_remove", "name", ju_str(device, "name", "")));
}

static int for_each(const struct removal *r, const json_t *objects,
		    int (*fn)(const struct removal *r, const json_t *object))
{
	int code = EXIT_OK;

	for (size_t i = 0; i < json_array_size(objects) && code == EXIT_OK; i++)
		code = fn(r, json_array_get(objects, i));
	return code;
}

static int node_step(const struct removal *r, const char *op)
{
	return step(r, ju_pack("{ss, ss}", "op", op, "node", r->name));
}

static int all_steps(const struct removal *r)
{
	const struct view *view = r->view;
	int code = for_each(r, view_disks(view), check_disk);

	code = code ? code : node_step(r, "node_confirm_off");
	code = code ? code : node_step(r, "node_maintain");
	code = code ? code : for_each(r, ju_arr(view->config, "groups"), leave_group);
	code = code ? code : for_each(r, view_device_groups(view), leave_device_group);
	code = code ? code : for_each(r, ju_arr(view->config, "types"), leave_type);
	code = code ? code : for_each(r, ju_arr(view->status, "containers"), remove_container);
	code = code ? code : for_each(r, view_devices(view), remove_quorum_device);
	return code ? code : node_step(r, "node_remove");
}

static int remove_node(const struct cmdline *line, const char *name)
{
	_cleanup_free_ char *what = xasprintf("remove node %s", name);
	_cleanup_(view_done) struct view view = { 0 };
	struct removal r = { .line = line, .view = &view, .what = what, .checks = true };
	int code = view_read(line, false, &view);

	code = code ? code : view_read_config(line, &view);
	if (code != EXIT_OK)
		return code;
	r.node = view_find(view_nodes(&view), name);
	if (!r.node)
		return command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
	r.name = ju_str(r.node, "name", "");
	code = all_steps(&r);
	r.checks = false;
	return code ? code : all_steps(&r);
}

int clnode_remove_by_force(const struct cmdline *line)
{
	int code = EXIT_OK;

	client_finish_steps();
	for (size_t i = 0; i < line->operands.n && code == EXIT_OK; i++)
		code = remove_node(line, line->operands.v[i]);
	return code;
}
