/* clresourcegroup: the configuration of groups. */
#include "base/json.h"
#include "cmd/common/client.h"
#include "cmd/groups/clrg.h"
#include "cmd/common/edits.h"
#include "cmd/groups/removal.h"
#include "cmd/common/view.h"
#include "cmd/groups/node_list.h"

/* Sets a property that -p has not set. */
static void set_default(json_t *props, const char *name, const char *value)
{
	if (!ju_get_nocase(props, name))
		ju_set_str(props, name, value);
}

/* -S: online on all its nodes. */
static void set_primaries(json_t *props, size_t n)
{
	_cleanup_free_ char *text = xasprintf("%zu", n);

	set_default(props, "Maximum_primaries", text);
	set_default(props, "Desired_primaries", text);
}

/* ---- creating ---- */

static int create_one(const struct cmdline *line, const struct objects *objects, const char *name, const json_t *props)
{
	_cleanup_free_ char *what = xasprintf("create resource group %s", name);

	if (group_config(objects, name)->json)
		return command_failed(line, EXIT_EXISTS, what, "there is a resource group of this name already");
	return group_request_run(line, ju_pack("{ss, ss, sO}", "op", "group_add", "rg", name, "props", (json_t *)props), "create");
}

int clrg_create(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	struct objects objects = { 0 };
	json_t *props = json_object();
	int first = EXIT_OK, r = objects_read(line, &objects);

	if (r == EXIT_OK)
		r = node_list_given(line, &objects, &nodes);
	if (r == EXIT_OK)
		r = edits_read(line, 'p', NULL, NULL, props);
	_cleanup_free_ char *joined = strlist_join(&nodes, ",");

	if (nodes.n)
		set_default(props, "Nodelist", joined);
	if (r == EXIT_OK && cmdline_has(line, 'S'))
		set_primaries(props, nodes.n ? nodes.n : objects.status->nodes.n);
	for (size_t i = 0; r == EXIT_OK && i < line->operands.n; i++) {
		int one = create_one(line, &objects, line->operands.v[i], props);

		first = first ? first : one;
		if (exit_is_hopeless(one))
			break;
	}
	json_decref(props);
	objects_done(&objects);
	return r ? r : first;
}

/* ---- changing ---- */

/* For each subcommand: computes the new properties of one group.  EXIT_OK or the exit code after an error message. */
typedef int change_fn(const struct cmdline *line, const struct group_config *group, const struct strlist *nodes, json_t *props);

static int change_one(const struct cmdline *line, const struct group_config *group, const struct strlist *nodes, change_fn *change)
{
	json_t *props = json_object();
	int r = change(line, group, nodes, props);

	if (r == EXIT_OK && json_object_size(props))
		r = group_request_run(line, ju_pack("{ss, ss, sO}", "op", "group_change", "rg", group->name, "props", props), "change");
	json_decref(props);
	return r;
}

static change_fn fewer_nodes;

static int each_group(const struct cmdline *line, change_fn *change)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	struct objects objects = { 0 };
	_cleanup_list_ struct group_config_list groups = { 0 };
	int missing = EXIT_OK, first = EXIT_OK, r = objects_read(line, &objects);

	if (r == EXIT_OK)
		r = change == fewer_nodes ? nodes_given(line, &objects, 'n', &nodes) : node_list_given(line, &objects, &nodes);
	if (r == EXIT_OK)
		groups = groups_picked(line, &objects, &missing);
	FOR_ALL(group, groups) {
		int one = change_one(line, group, &nodes, change);

		first = first ? first : one;
		if (exit_is_hopeless(one) || one == EXIT_USAGE)
			break;
	}
	objects_done(&objects);
	return r ? r : missing ? missing : first;
}

static int as_given(const struct cmdline *line, const struct group_config *group, const struct strlist *nodes, json_t *props)
{
	_cleanup_free_ char *joined = strlist_join(nodes, ",");
	int r = edits_read(line, 'p', group_value, group, props);

	if (nodes->n)
		set_default(props, "Nodelist", joined);
	return r;
}

static void set_nodelist(const struct cmdline *line, const struct group_config *group, const char *list, json_t *props)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	if (streq(list, group_prop(group, "Nodelist")))
		return;
	ju_set_str(props, "Nodelist", list);
	strlist_split(&nodes, list, ",");
	if (cmdline_has(line, 'S'))
		set_primaries(props, nodes.n);
}

static int more_nodes(const struct cmdline *line, const struct group_config *group, const struct strlist *nodes, json_t *props)
{
	_cleanup_free_ char *list = list_with(group_prop(group, "Nodelist"), nodes);

	set_nodelist(line, group, list, props);
	return EXIT_OK;
}

static int fewer_nodes(const struct cmdline *line, const struct group_config *group, const struct strlist *nodes, json_t *props)
{
	_cleanup_free_ char *list = list_without(group_prop(group, "Nodelist"), nodes);
	_cleanup_free_ char *what = xasprintf("change resource group %s", group->name);

	if (!*list)
		return command_failed(line, EXIT_INVALID, what, "no node would be left");
	set_nodelist(line, group, list, props);
	return EXIT_OK;
}

int clrg_set(const struct cmdline *line)          { return each_group(line, as_given); }
int clrg_add_nodes(const struct cmdline *line)    { return each_group(line, more_nodes); }
int clrg_remove_nodes(const struct cmdline *line) { return each_group(line, fewer_nodes); }

/* ---- deleting ---- */

/* An empty group that is offline is unmanaged automatically. */
static int delete_one(const struct cmdline *line, const struct group_config *group)
{
	const char *name = group->name;
	int r = EXIT_OK;

	if (group->managed && !group->resources.n)
		r = request_run(line, ju_pack("{ss, ss}", "op", "group_unmanage", "rg", name), "unmanage resource group %s", name);
	return r ? r : request_run(line, ju_pack("{ss, ss}", "op", "group_remove", "rg", name), "delete resource group %s", name);
}

static int delete_each(const struct cmdline *line, const struct objects *objects, const struct group_config_list *groups)
{
	int first = EXIT_OK, r = EXIT_OK;

	for (size_t i = 0; i < groups->n && !exit_is_hopeless(r); i++) {
		r = delete_one(line, groups->v[i]);
		first = first ? first : r;
	}
	return first;
}

static int delete_picked(const struct cmdline *line,
			 int (*delete)(const struct cmdline *line, const struct objects *objects, const struct group_config_list *groups))
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_list_ struct group_config_list groups = { 0 };
	_cleanup_json_ json_t *seen = json_object();
	int missing, r = objects_read(line, &objects);

	if (r != EXIT_OK)
		return r;
	groups = groups_picked(line, &objects, &missing);
	/* An operand may be given twice. */
	LIST_DROP(group, groups, json_object_get(seen, group->name) || json_object_set_new(seen, group->name, json_true()) < 0);
	r = delete(line, &objects, &groups);
	return missing ? missing : r;
}

int clrg_delete(const struct cmdline *line)        { return delete_picked(line, delete_each); }
int clrg_delete_forced(const struct cmdline *line) { return delete_picked(line, groups_remove_forced); }
