/* clresourcetype: resource types.  Each subcommand has its own table, at the end. */
#include <stdio.h>

#include "base/json.h"
#include "base/type_name.h"
#include "cmd/common/client.h"
#include "cmd/groups/clrt.h"
#include "cmd/cmd.h"
#include "cmd/common/edits.h"
#include "cmd/common/objects.h"
#include "cmd/common/print.h"
#include "cmd/groups/rgm_blocks.h"
#include "cmd/groups/rtr_file.h"
#include "cmd/common/view.h"
#include "cmd/config/xml.h"

/* ---- which types ---- */

static bool is_on(const struct type_config *type, const struct strlist *nodes)
{
	FOR_ALL(node, type->installed_nodes)
		if (strlist_has(nodes, node))
			return true;
	return !nodes->n || !type->installed_nodes.n;           /* none named: all nodes */
}

/* one: each operand must match exactly one type.  Returns the exit code; *ret gets the types found in any case. */
static int pick_types(const struct cmdline *line, const struct objects *objects, bool one, struct type_config_list *ret)
{
	int first = EXIT_OK;

	FOR_ALL(type, objects->config->types)
		if (cmdline_all(line))
			LIST_ADD(*ret, type);
	for (size_t i = 0; !cmdline_all(line) && i < line->operands.n; i++) {
		_cleanup_free_ char *what = xasprintf("find resource type %s", line->operands.v[i]);
		size_t n = types_fitting(objects, line->operands.v[i]);
		int r = EXIT_OK;

		if (!n)
			r = command_failed(line, EXIT_NO_OBJECT, what, "it is not registered");
		if (one && n > 1)
			r = command_failed(line, EXIT_INVALID, what, "several versions are registered: give the version, too");
		FOR_ALL(type, objects->config->types)
			if (r == EXIT_OK && type_fits(type->name, line->operands.v[i]))
				LIST_ADD(*ret, type);
		first = first ? first : r;
	}
	return first;
}

/* ---- listings ---- */

static void print_list(const struct cmdline *line, const struct type_config_list *types)
{
	if (cmdline_has(line, 'v'))
		table_types(types);
	else
		FOR_ALL(type, *types)
			(void)printf("%s\n", type->name);
}

static void print_show(const struct cmdline *line, const struct type_config_list *types)
{
	if (types->n)
		block_types(types, cmdline_has(line, 'v'));
}

/* The names of all properties; with -v the value of the last type. */
static void print_props(const struct cmdline *line, const struct type_config_list *types)
{
	json_t *props = json_object(), *value;
	const char *name;

	FOR_ALL(type, *types)
		json_object_foreach(type->properties, name, value)
			if (!cmdline_has(line, 'p') || strlist_has(&line->values['p'], name))
				json_object_set(props, name, value);
	table_props(props, "Values", cmdline_has(line, 'v'));
	json_decref(props);
}

static int listing(const struct cmdline *line, void (*print)(const struct cmdline *line, const struct type_config_list *types))
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	struct objects objects = { 0 };
	_cleanup_list_ struct type_config_list types = { 0 };
	int missing, r = objects_read(line, &objects);

	if (r != EXIT_OK)
		return r;
	missing = pick_types(line, &objects, false, &types);
	r = nodes_given(line, &objects, 'n', &nodes);
	LIST_DROP(type, types, !is_on(type, &nodes));
	if (r == EXIT_OK && cmdline_has(line, OPT_JSON))
		PRINT_LIST_JSON(types);
	else if (r == EXIT_OK)
		print(line, &types);
	objects_done(&objects);
	return r ? r : missing;
}

static int list_types(const struct cmdline *line)      { return listing(line, print_list); }
static int show_types(const struct cmdline *line)      { return listing(line, print_show); }
static int list_type_props(const struct cmdline *line) { return listing(line, print_props); }

/* ---- changes ---- */

/* All nodes except these, for a type that is installed on all nodes. */
static char *without_nodes(const struct objects *objects, const struct type_config *type, const struct strlist *nodes)
{
	_cleanup_free_ char *installed = strlist_join(&type->installed_nodes, ","), *all = NAMES_JOINED(objects->status->nodes, ",");

	return list_without(*installed ? installed : all, nodes);
}

static char *with_nodes(const struct objects *objects, const struct type_config *type, const struct strlist *nodes)
{
	_cleanup_free_ char *installed = strlist_join(&type->installed_nodes, ",");

	(void)objects;
	return *installed ? list_with(installed, nodes) : NULL;
}

static char *these_nodes(const struct objects *objects, const struct type_config *type, const struct strlist *nodes)
{
	(void)objects;
	(void)type;
	return strlist_join(nodes, ",");
}

/* props and nodes may be NULL: then they do not change. */
static int change_type(const struct cmdline *line, const char *type, const char *nodes, const json_t *props)
{
	json_t *request = ju_pack("{ss, ss}", "op", "type_change", "type", type);

	if (nodes)
		ju_set_str(request, "installed_nodes", nodes);
	if (json_object_size(props))
		json_object_set(request, "props", (json_t *)props);
	return request_run(line, request, "change resource type %s", type);
}

/* The new list of nodes of a type; NULL: no change. */
typedef char *nodes_fn(const struct objects *objects, const struct type_config *type, const struct strlist *nodes);

static int change_nodes(const struct cmdline *line, const struct objects *objects, const struct type_config *type, const struct strlist *nodes,
			nodes_fn *change, const json_t *props)
{
	_cleanup_free_ char *list = cmdline_has(line, 'n') ? change(objects, type, nodes) : NULL;
	_cleanup_free_ char *what = xasprintf("change resource type %s", type->name);
	bool all = cmdline_has(line, 'N');

	if (list && !*list)
		return command_failed(line, EXIT_INVALID, what, "no node would be left");
	if (!list && !all && !json_object_size(props))
		return EXIT_OK;         /* already installed on all nodes */
	return change_type(line, type->name, all ? "" : list, props);
}

static int each_type(const struct cmdline *line, nodes_fn *change)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_list_ struct type_config_list types = { 0 };
	json_t *props = json_object();
	struct objects objects = { 0 };
	int first = EXIT_OK, missing = EXIT_OK, r = objects_read(line, &objects);

	if (r == EXIT_OK)
		r = nodes_given(line, &objects, 'n', &nodes);
	if (r == EXIT_OK)
		r = edits_read(line, 'p', NULL, NULL, props);
	if (r == EXIT_OK)
		missing = pick_types(line, &objects, true, &types);
	FOR_ALL(type, types) {
		int one = change_nodes(line, &objects, type, &nodes, change, props);

		first = first ? first : one;
		if (exit_is_hopeless(one))
			break;
	}
	json_decref(props);
	objects_done(&objects);
	return r ? r : missing ? missing : first;
}

static int set_types(const struct cmdline *line)    { return each_type(line, these_nodes); }
static int add_nodes(const struct cmdline *line)    { return each_type(line, with_nodes); }
static int remove_nodes(const struct cmdline *line) { return each_type(line, without_nodes); }

static int unregister_types(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	struct objects objects = { 0 };
	_cleanup_list_ struct type_config_list types = { 0 };
	int missing, r = objects_read(line, &objects);

	if (r != EXIT_OK)
		return r;
	missing = pick_types(line, &objects, true, &types);
	FOR_ALL(type, types)
		strlist_add(&names, type->name);
	r = requests_each(line, &names, "type_remove", "type", NULL, "unregister resource type");
	objects_done(&objects);
	return missing ? missing : r;
}

/* The types to register; with "+" those that are not registered yet. */
static void names_to_register(const struct cmdline *line, const struct objects *objects, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist files = { 0 };

	if (!cmdline_all(line)) {
		for (size_t i = 0; i < line->operands.n; i++)
			strlist_add(ret, line->operands.v[i]);
		return;
	}
	rtr_names(&files);
	for (size_t i = 0; i < files.n; i++)
		if (!types_fitting(objects, files.v[i]))
			strlist_add(ret, files.v[i]);
}

static int register_one(const struct cmdline *line, const struct objects *objects, const char *type, const char *nodes,
			const json_t *props)
{
	_cleanup_free_ char *what = xasprintf("register resource type %s", type), *name = type_name_canonical(type);
	int r;

	if (FIND(objects->config->types, name, name))
		return command_failed(line, EXIT_EXISTS, what, "it is already registered");
	r = rtr_register(line, type, cmdline_get(line, 'f'), nodes);
	return r == EXIT_OK && json_object_size(props) ? change_type(line, type, NULL, props) : r;
}

int clrt_register(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 }, names = { 0 };
	struct objects objects = { 0 };
	json_t *props = json_object();
	int first = EXIT_OK, r = objects_read(line, &objects);

	if (r == EXIT_OK)
		r = nodes_given(line, &objects, 'n', &nodes);
	if (r == EXIT_OK)
		r = edits_read(line, 'p', NULL, NULL, props);
	if (r == EXIT_OK && cmdline_has(line, 'f') && (line->operands.n > 1 || cmdline_all(line)))
		r = command_usage(line, "-f works with one type only");
	if (r == EXIT_OK)
		names_to_register(line, &objects, &names);
	_cleanup_free_ char *joined = strlist_join(&nodes, ",");

	for (size_t i = 0; i < names.n; i++) {
		int one = register_one(line, &objects, names.v[i], joined, props);

		first = first ? first : one;
		if (exit_is_hopeless(one))
			break;
	}
	json_decref(props);
	objects_done(&objects);
	return r ? r : first;
}

/* ---- the tables ---- */

#define VERBOSE  { 'v', "verbose", NULL, "print more details" }
#define JSON     { OPT_JSON, "json", NULL, "print as JSON" }
#define NODES    { 'n', "node", "NODE[,..]", "nodes" }
#define ALL      { 'N', "allnodes", NULL, "on all nodes, also on future ones" }
#define PROPERTY { 'p', "property", "NAME=VALUE", "RT_system", true }
#define INPUT    { 'i', "input", "FILE", "configuration as XML" }
#define ANY      .operands = { "type", 0, OPERANDS_MANY, .all = true }
#define SOME     .operands = { "type", 1, OPERANDS_MANY, .all = true }

static const struct option_info nodes_options[] = { NODES, VERBOSE };
static const struct form add_node_forms[] = {
	{ "n", "v", NULL, PRIVILEGE_CHANGE, "add nodes to those where types are installed", add_nodes, SOME, .as_one = true },
};
static const struct form remove_node_forms[] = {
	{ "n", "v", NULL, PRIVILEGE_CHANGE, "remove nodes from those where types are installed", remove_nodes, SOME, .as_one = true },
};
static const struct option_info list_options[] = { { 'n', "node", "NODE[,..]", "only types installed on these nodes" }, VERBOSE, JSON };
static const struct form list_forms[] = {
	{ "", "nv2", NULL, PRIVILEGE_NONE, "list the registered types", list_types, ANY },
};
static const struct option_info props_options[] = {
	{ 'p', "property", "NAME", "only this property", true }, { 'v', "verbose", NULL, "the values, too" }, JSON,
};
static const struct form props_forms[] = {
	{ "", "pv2", NULL, PRIVILEGE_NONE, "list the properties of types", list_type_props, ANY },
};
static const struct option_info show_options[] = { { 'v', "verbose", NULL, "the methods, too" }, JSON };
static const struct form show_forms[] = {
	{ "", "v2", NULL, PRIVILEGE_NONE, "show the configuration of types", show_types, ANY },
};
static const struct option_info register_options[] = {
	{ 'f', "rtrfile", "FILE", "registration file (default: the file with the name of the type)" },
	NODES, ALL, PROPERTY, INPUT, VERBOSE,
};
static const struct form register_forms[] = {
	{ "", "fnpv", NULL, PRIVILEGE_CHANGE, "register types", clrt_register, SOME, .as_one = true },
	{ "N", "fpv", NULL, PRIVILEGE_CHANGE, "register types, on all nodes (the default)", clrt_register, SOME, .as_one = true },
	{ "i", "fnNpv", NULL, PRIVILEGE_CHANGE, "register types from a file", xml_input, ANY, .as_one = true },
};
static const struct option_info set_options[] = { NODES, ALL, PROPERTY, VERBOSE };
static const struct form set_forms[] = {
	{ "", "npv", "np", PRIVILEGE_CHANGE, "change the nodes of types, or RT_system", set_types, SOME, .as_one = true },
	{ "N", "pv", NULL, PRIVILEGE_CHANGE, "types are installed on all nodes", set_types, SOME, .as_one = true },
};
static const struct option_info verbose_options[] = { VERBOSE };
static const struct form unregister_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "unregister types that no resource uses", unregister_types, SOME, .as_one = true },
};

#define ROWS(o, f) o, ARRAY_SIZE(o), f, ARRAY_SIZE(f)
static const struct command_info subcommands[] = {
	{ "clresourcetype add-node",    "add nodes to those where types are installed",          ROWS(nodes_options, add_node_forms) },
	XML_EXPORT("clresourcetype", "type"),
	{ "clresourcetype list",        "list the registered types",    ROWS(list_options, list_forms) },
	{ "clresourcetype list-props",  "list the properties of types",              ROWS(props_options, props_forms) },
	{ "clresourcetype register",    "register types",                       ROWS(register_options, register_forms) },
	{ "clresourcetype remove-node", "remove nodes from those where types are installed",           ROWS(nodes_options, remove_node_forms) },
	{ "clresourcetype set",         "change types",                         ROWS(set_options, set_forms) },
	{ "clresourcetype show",        "show the configuration of types",           ROWS(show_options, show_forms) },
	{ "clresourcetype unregister",  "unregister types",                     ROWS(verbose_options, unregister_forms) },
};

const struct command_family clresourcetype_family = {
	"clresourcetype", "manage resource types", subcommands, ARRAY_SIZE(subcommands), NULL, 0,
};
