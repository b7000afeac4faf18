/* clquorum: quorum devices and votes of nodes.  Each subcommand has its own table, at the end. */
#include <stdio.h>

#include "base/json.h"
#include "cmd/status/cl_blocks.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/cmd.h"
#include "cmd/disks/device_add.h"
#include "cmd/common/print.h"
#include "cmd/common/props.h"
#include "cmd/nodes/quorum_disk.h"
#include "cmd/nodes/quorum_type.h"
#include "cmd/config/xml.h"

/* ---- what is meant: nodes and devices are named alike ---- */

/* Nodes and devices selected by -t, -n and the operands. */
struct picked { struct node_status_list nodes; struct device_status_list devices; };

static void picked_done(struct picked *picked)
{
	free(picked->nodes.v);
	free(picked->devices.v);
}

/* The lists of -t and -n; empty: no limit. */
struct limits { struct strlist types, nodes; };

static bool type_wanted(const struct limits *limits, const char *type)
{
	return !limits->types.n || strlist_has(&limits->types, type);
}

static bool device_wanted(const struct limits *limits, const struct device_status *device)
{
	bool on_node = !limits->nodes.n;

	for (size_t i = 0; i < limits->nodes.n; i++)
		on_node |= strlist_has(&device->nodes, limits->nodes.v[i]);
	return on_node && (type_wanted(limits, device->type) || type_wanted(limits, quorum_type_documented(device->type)));
}

static bool node_wanted(const struct limits *limits, const struct node_status *node)
{
	return (!limits->nodes.n || strlist_has(&limits->nodes, node->name)) && type_wanted(limits, "node");
}

/* The operand as the name of a node or a device; prints an error if it is neither. */
static int pick_operand(const struct cmdline *line, const struct view *view, const char *name, struct picked *ret)
{
	const struct device_status *device = FIND(view->status->quorum.devices, name, name);
	const struct node_status *node = node_find(&view->status->nodes, name);
	_cleanup_free_ char *what = xasprintf("find %s", name);

	if (!device && !node)
		return command_failed(line, EXIT_NO_OBJECT, what, "there is no quorum device or node of this name");
	if (device)
		LIST_ADD(ret->devices, device);
	else
		LIST_ADD(ret->nodes, node);
	return EXIT_OK;
}

static void pick_all(const struct view *view, const struct limits *limits, struct picked *ret)
{
	FOR_ALL(v, view->status->nodes)
		if (node_wanted(limits, v))
			LIST_ADD(ret->nodes, v);
	FOR_ALL(v, view->status->quorum.devices)
		if (device_wanted(limits, v))
			LIST_ADD(ret->devices, v);
}

/* Returns the exit code; *ret holds the objects found in any case. */
static int pick(const struct cmdline *line, const struct view *view, struct picked *ret)
{
	struct limits limits = { 0 };
	int first = EXIT_OK;

	*ret = (struct picked) { 0 };
	if (cmdline_list(line, 't', &limits.types) < 0 || cmdline_list(line, 'n', &limits.nodes) < 0)
		first = EXIT_USAGE;
	else if (cmdline_all(line))
		pick_all(view, &limits, ret);
	for (size_t i = 0; first != EXIT_USAGE && !cmdline_all(line) && i < line->operands.n; i++) {
		int r = pick_operand(line, view, line->operands.v[i], ret);

		first = first ? first : r;
	}
	strlist_done(&limits.types);
	strlist_done(&limits.nodes);
	return first;
}

/* ---- listings ---- */

static void print_names(const struct picked *picked, bool verbose)
{
	static const struct cl_column columns[] = { { "Quorum", 20 }, { "Type", 0 } };
	struct cl_table table = { .columns = columns, .n = ARRAY_SIZE(columns) };

	FOR_ALL(v, picked->devices) {
		cl_cell(&table, v->name);
		cl_cell(&table, quorum_type_documented(v->type));
	}
	FOR_ALL(v, picked->nodes) {
		cl_cell(&table, v->name);
		cl_cell(&table, "node");
	}
	for (size_t i = 0; !verbose && i < table.cells.n; i += table.n)
		(void)printf("%s\n", table.cells.v[i]);
	if (verbose)
		cl_table_print(&table);
	strlist_done(&table.cells);
}

static void print_picked_json(const struct view *view, const struct picked *picked)
{
	json_t *copy = json_copy(view->status->quorum.json) ?: json_object();

	ju_set_new(copy, "devices", LIST_JSON(picked->devices));
	ju_set_new(copy, "nodes", LIST_JSON(picked->nodes));
	print_json(copy);
	json_decref(copy);
}

static void print_list(const struct cmdline *line, const struct view *view, const struct picked *picked)
{
	(void)view;
	print_names(picked, cmdline_has(line, 'v'));
}

static void print_show(const struct cmdline *line, const struct view *view, const struct picked *picked)
{
	if (picked->nodes.n)
		block_quorum_nodes(view, &picked->nodes);
	if (picked->devices.n)
		block_quorum_devices(&picked->devices, cmdline_has(line, 'v'));
}

static void print_status(const struct cmdline *line, const struct view *view, const struct picked *picked)
{
	bool all = cmdline_all(line) && !cmdline_has(line, 't') && !cmdline_has(line, 'n');

	block_quorum_status(view, all || picked->nodes.n ? &picked->nodes : NULL,
			    all || picked->devices.n ? &picked->devices : NULL, cmdline_has(line, 'v'));
	view_notes(line, view);
}

static int listing(const struct cmdline *line, bool with_table,
		   void (*print)(const struct cmdline *line, const struct view *view, const struct picked *picked))
{
	struct picked picked;
	struct view view = { 0 };
	int r = view_read(line, with_table, &view);

	if (r != EXIT_OK)
		return r;
	r = pick(line, &view, &picked);
	if (r != EXIT_USAGE && cmdline_has(line, OPT_JSON))
		print_picked_json(&view, &picked);
	else if (r == EXIT_OK || picked.nodes.n || picked.devices.n)
		print(line, &view, &picked);
	picked_done(&picked);
	view_done(&view);
	return r;
}

static int list_quorum(const struct cmdline *line)      { return listing(line, false, print_list); }
static int show_quorum(const struct cmdline *line)      { return listing(line, true, print_show); }
static int status_of_quorum(const struct cmdline *line) { return listing(line, false, print_status); }

/* ---- changes ---- */

/* Sends device_op for each device and node_op for each named node; "+" means the devices only. */
static int each(const struct cmdline *line, const char *device_op, const char *node_op, const char *device_what, const char *node_what)
{
	_cleanup_(strlist_done) struct strlist devices = { 0 }, nodes = { 0 };
	struct picked picked;
	struct view view = { 0 };
	int missing, r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	missing = pick(line, &view, &picked);
	FOR_ALL(device, picked.devices)
		strlist_add(&devices, device->name);
	FOR_ALL(node, picked.nodes)
		if (!cmdline_all(line))
			strlist_add(&nodes, node->name);
	if (nodes.n && !node_op)
		missing = command_usage(line, "%s is a node; a quorum device is needed", nodes.v[0]);
	if (missing != EXIT_USAGE)
		r = requests_each(line, &devices, device_op, "name", NULL, device_what);
	if (missing != EXIT_USAGE && !exit_is_hopeless(r) && node_op) {
		int more = requests_each(line, &nodes, node_op, "node", NULL, node_what);

		r = r ? r : more;
	}
	picked_done(&picked);
	view_done(&view);
	return missing ? missing : r;
}

static int enable_quorum(const struct cmdline *line)
{
	return each(line, "quorum_enable", "node_reset", "enable quorum device", "reset the votes of node");
}

static int disable_quorum(const struct cmdline *line)
{
	return each(line, "quorum_disable", "node_maintain", "disable quorum device", "put into maintenance node");
}

static int remove_quorum(const struct cmdline *line)
{
	return each(line, "quorum_remove", NULL, "remove quorum device", NULL);
}

static int set_quorum(const struct cmdline *line)
{
	static const char *const properties[] = { "site", NULL };
	_cleanup_json_ json_t *props = json_object(), *extra = ju_pack("{sO}", "props", props);

	return props_read(line, 'p', properties, props) ?:
	       requests_each(line, &line->operands, "quorum_set", "name", extra, "set properties of quorum device");
}

static int reset_quorum(const struct cmdline *line)
{
	return request_run(line, ju_pack("{ss}", "op", "quorum_reset"), "reset the quorum configuration");
}

static const char *device_taken(const struct view *view, const char *name)
{
	return FIND(view->status->quorum.devices, name, name) ? "there is a quorum device of this name already" : NULL;
}

static int add_quorum(const struct cmdline *line)
{
	static const struct device_kind device = {
		"quorum device", "quorum_add", "shared_disk", quorum_type_read, quorum_device_props, device_taken,
	};

	return device_add(line, &device);
}

static int choose_quorum(const struct cmdline *line) { return quorum_disk_autoconfig(line, false); }

/* ---- the tables ---- */

#define VERBOSE { 'v', "verbose", NULL, "print more details" }
#define JSON    { OPT_JSON, "json", NULL, "print as JSON" }
#define TYPES   { 't', "type", "TYPE[,..]", "only of these types: node, shared_disk, quorum_server, ..." }
#define ON      { 'n', "node", "NODE[,..]", "only objects connected to these nodes" }
#define INPUT   { 'i', "input", "FILE", "configuration as XML" }
#define NEW     { "device", 1, OPERANDS_MANY }
#define DEVICES { "device", 1, OPERANDS_MANY, .all = true }
#define EITHER  { "device|node", 1, OPERANDS_MANY, .all = true }
#define ANY     { "device|node", 0, OPERANDS_MANY, .all = true }

static const struct option_info list_options[] = { TYPES, ON, VERBOSE, JSON };
static const struct form list_forms[] = {
	{ "", "tnv2", NULL, PRIVILEGE_NONE, "list quorum devices and nodes", list_quorum, .operands = ANY },
};
static const struct form show_forms[] = {
	{ "", "tnv2", NULL, PRIVILEGE_NONE, "show the configuration of quorum devices and votes", show_quorum, .operands = ANY },
};
static const struct form status_forms[] = {
	{ "", "tnv2", NULL, PRIVILEGE_NONE, "show the votes needed, present and possible", status_of_quorum, .operands = ANY },
};
static const struct option_info add_options[] = {
	{ 't', "type", "TYPE", "shared_disk (the default), scsi3, iscsi or quorum_server" },
	{ 'p', "property", "NAME=VALUE", "path, or of a quorum server qshost and port; site", true },
	{ 'n', "node", "NODE[,..]", "nodes connected to it (default: all)" },
	{ 'F', "force", NULL, "add it even if it holds keys of another cluster" },
	{ 'a', "autoconfig", NULL, "choose a shared disk" },
	INPUT, VERBOSE,
};
static const struct form add_forms[] = {
	{ "", "tpnFv", NULL, PRIVILEGE_CHANGE, "add quorum devices", add_quorum, .operands = NEW },
	{ "a", "v", NULL, PRIVILEGE_CHANGE, "choose a shared disk, and add it", choose_quorum },
	{ "i", "tpnFv", NULL, PRIVILEGE_CHANGE, "add quorum devices from a file", xml_input, .operands = ANY },
};
static const struct option_info change_options[] = { { 't', "type", "TYPE[,..]", "if the operand is +: only devices of these types" }, VERBOSE };
static const struct form enable_forms[] = {
	{ "", "tv", NULL, PRIVILEGE_CHANGE, "enable quorum devices, or end the maintenance of nodes", enable_quorum, .operands = EITHER },
};
static const struct form disable_forms[] = {
	{ "", "tv", NULL, PRIVILEGE_CHANGE, "disable quorum devices, or put nodes that are down into maintenance", disable_quorum,
	  .operands = EITHER },
};
static const struct form remove_forms[] = {
	{ "", "tv", NULL, PRIVILEGE_CHANGE, "remove quorum devices", remove_quorum, .operands = DEVICES },
};
static const struct option_info set_options[] = { { 'p', "property", "site=NAME", "the site of the device; empty: none", true }, VERBOSE };
static const struct form set_forms[] = {
	{ "p", "v", NULL, PRIVILEGE_CHANGE, "set the site of quorum devices", set_quorum, .operands = NEW },
};
static const struct option_info reset_options[] = { VERBOSE };
static const struct form reset_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "reset all votes of nodes and devices to their defaults", reset_quorum },
};

#define ROWS(o, f) o, ARRAY_SIZE(o), f, ARRAY_SIZE(f)
static const struct command_info subcommands[] = {
	{ "clquorum add",     "add quorum devices",                            ROWS(add_options, add_forms) },
	{ "clquorum disable", "disable quorum devices; maintenance of nodes",               ROWS(change_options, disable_forms) },
	{ "clquorum enable",  "give votes back",                               ROWS(change_options, enable_forms) },
	XML_EXPORT("clquorum", "device"),
	{ "clquorum list",    "list quorum devices and nodes",         ROWS(list_options, list_forms) },
	{ "clquorum remove",  "remove quorum devices",                         ROWS(change_options, remove_forms) },
	{ "clquorum reset",   "reset all votes to their defaults",              ROWS(reset_options, reset_forms) },
	{ "clquorum set",     "set the site of quorum devices",                ROWS(set_options, set_forms) },
	{ "clquorum show",    "show the configuration of quorum devices and votes",        ROWS(list_options, show_forms) },
	{ "clquorum status",  "show the votes needed, present and possible",   ROWS(list_options, status_forms) },
};

const struct command_family clquorum_family = {
	"clquorum", "manage quorum devices and votes", subcommands, ARRAY_SIZE(subcommands), NULL, 0,
};
