/* cldevicegroup: device groups.  Each subcommand has its own table, at the end. */
#include <stdio.h>

#include "base/json.h"
#include "cmd/status/cl_blocks.h"
#include "cmd/config/xml.h"
#include "cmd/disks/automatic_groups.h"
#include "cmd/disks/device_groups.h"
#include "cmd/disks/disk_pair.h"
#include "cmd/cmd.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/common/objects.h"
#include "cmd/common/props.h"

#define OPT_MOUNT '3'
#define OPT_DATA  '4'
#define OPT_SIZE  'S'
#define OPT_OWNER '6'

/* ---- listings ---- */

static struct group_status_list pick(const struct cmdline *line, const struct view *view, int *ret_code)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 }, kinds = { 0 };
	_cleanup_list_ struct group_status_list all = VIEW_PICK(line, view->status->device_groups, "device group", ret_code);
	struct group_status_list ret = { 0 };

	if (cmdline_list(line, 'n', &nodes) < 0 || cmdline_list(line, 't', &kinds) < 0)
		*ret_code = EXIT_USAGE;
	FOR_ALL(group, all) {
		bool here = !nodes.n;

		FOR_ALL(node, group->nodes)
			here |= strlist_has(&nodes, node->node);
		if (here && (!kinds.n || strlist_has(&kinds, device_group_property(group, "Kind"))))
			LIST_ADD(ret, group);
	}
	return ret;
}

static void print_names(const struct view *view, const struct group_status_list *groups, bool verbose)
{
	static const struct cl_column columns[] = { { "Device group", 20 }, { "Type", 15 }, { "Node list", 0 } };
	struct cl_table table = { .columns = columns, .n = ARRAY_SIZE(columns) };

	(void)view;
	FOR_ALL(group, *groups) {
		if (!verbose)
			(void)printf("%s\n", group->name);
		cl_cell(&table, group->name);
		cl_cell(&table, device_group_property(group, "Kind"));
		cl_cell(&table, device_group_property(group, "Nodelist"));
	}
	if (verbose)
		cl_table_print(&table);
	strlist_done(&table.cells);
}

static void print_settings(const struct view *view, const struct group_status_list *groups, bool verbose)
{
	(void)view;
	block_devicegroups(groups, verbose);
}

static int listing(const struct cmdline *line, void (*print)(const struct view *view, const struct group_status_list *groups, bool verbose))
{
	struct view view = { 0 };
	_cleanup_list_ struct group_status_list groups = { 0 };
	int r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	automatic_groups_add(&view, &line->operands, cmdline_has(line, 'v') && !cmdline_has(line, OPT_JSON));
	groups = pick(line, &view, &r);
	if (r != EXIT_USAGE && cmdline_has(line, OPT_JSON))
		PRINT_LIST_JSON(groups);
	else if (r == EXIT_OK || groups.n)
		print(&view, &groups, cmdline_has(line, 'v'));
	view_done(&view);
	return r;
}

static int list_groups(const struct cmdline *line)      { return listing(line, print_names); }
static int show_groups(const struct cmdline *line)      { return listing(line, print_settings); }
static int status_of_groups(const struct cmdline *line) { return listing(line, block_devicegroup_status); }

/* ---- changes ---- */

/* Documented names and values -> ours.  localonly and autogen exist only for the raw disks of Solaris. */
static int read_props(const struct cmdline *line, json_t *change)
{
	static const char *const known[] = { "preferenced", "failback", "numsecondaries", "localonly", "autogen", "takeover_after", NULL };
	json_t *props = json_object(), *v;
	const char *key;
	int r = props_read(line, 'p', known, props);

	json_object_foreach(props, key, v) {
		const char *value = json_string_value(v);
		bool on = strieq(value, "true") || strieq(value, "enabled"), off = strieq(value, "false") || strieq(value, "disabled");

		if (r != EXIT_OK)
			break;
		if (streq(key, "numsecondaries"))
			ju_set_str(change, "Numsecondaries", streq(value, "0") || !*value ? "1" : value);
		else if (streq(key, "takeover_after"))
			ju_set_str(change, "Takeover_after", value);
		else if (!on && !off)
			r = command_usage(line, "%s takes true or false, not \"%s\"", key, value);
		else if (streq(key, "failback"))
			ju_set_str(change, "Failback", on ? "TRUE" : "FALSE");
		else if (streq(key, "preferenced"))
			ju_set_str(change, "Preferenced", on ? "TRUE" : "FALSE");
		else if (on)
			r = command_usage(line, "%s=%s is not built yet; it is for device groups that Solaris makes itself", key, value);
	}
	json_decref(props);
	return r;
}

/* -n, -d and -p, and -t of "create". */
static json_t *read_change(const struct cmdline *line, const char *verb, int *ret_code)
{
	json_t *change = ju_pack("{ss}", "do", verb);
	static const struct { char letter; const char *property; } lists[] = { { 'n', "Nodelist" }, { 'd', "Devices" } };

	*ret_code = read_props(line, change);
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
		_cleanup_(strlist_done) struct strlist values = { 0 };

		if (cmdline_list(line, lists[i].letter, &values) < 0)
			*ret_code = EXIT_USAGE;
		if (values.n) {
			_cleanup_free_ char *text = strlist_join(&values, ",");

			ju_set_str(change, lists[i].property, text);
		}
	}
	if (cmdline_has(line, 't'))
		ju_set_str(change, "Kind", cmdline_get(line, 't'));
	return change;
}

static int read_size(const struct cmdline *line, json_t *change)
{
	_cleanup_free_ char *mib = NULL, *devices = NULL;

	if (cmdline_has(line, 'd') == cmdline_has(line, OPT_SIZE))
		return command_usage(line, "--data needs either -d or --size");
	if (!cmdline_has(line, OPT_SIZE))
		return EXIT_OK;
	if (!streq(cmdline_get(line, 't'), "drbd"))
		return command_usage(line, "--size needs -t drbd");
	if (disk_size_read(line, cmdline_get(line, OPT_SIZE), &mib) || disk_pair_of_size(line, line->operands.v[0], cmdline_get(line, 'n'), &devices))
		return EXIT_USAGE;
	ju_set_str(change, "Size", mib);
	ju_set_str(change, "Devices", devices);
	return EXIT_OK;
}

static int create_group(const struct cmdline *line)
{
	int r;
	json_t *change = read_change(line, "create", &r);

	ju_set_str(change, "name", line->operands.v[0]);
	if (cmdline_has(line, OPT_MOUNT))
		ju_set_str(change, "MountPoint", cmdline_get(line, OPT_MOUNT));
	if (cmdline_has(line, OPT_DATA)) {
		ju_set_str(change, "MountPoint", cmdline_get(line, OPT_DATA));
		ju_set_str(change, "Copy_from", "");    /* the plan chooses the node */
		ju_set_str(change, "Owner", cmdline_get(line, OPT_OWNER) ?: "");
		r = r ?: read_size(line, change);
	}
	if (r == EXIT_OK)
		r = device_group_change(line, change);
	json_decref(change);
	return r;
}

static int act_on_each(const struct cmdline *line, enum device_group_action action)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	struct view view = { 0 };
	int first, r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	automatic_groups_add(&view, &line->operands, false);
	first = VIEW_PICK_NAMES(line, view.status->device_groups, "device group", &names);
	view_done(&view);
	for (size_t i = 0; i < names.n && !exit_is_hopeless(r); i++) {
		r = device_group_do(line, action, names.v[i], cmdline_get(line, 'n'));
		first = first ? first : r;
	}
	return first;
}

static int online_groups(const struct cmdline *line)  { return act_on_each(line, cmdline_has(line, 'e') ? DG_ENABLE : DG_ONLINE); }
static int offline_groups(const struct cmdline *line) { return act_on_each(line, DG_OFFLINE); }
static int switch_groups(const struct cmdline *line)  { return act_on_each(line, DG_SWITCH); }
static int enable_groups(const struct cmdline *line)  { return act_on_each(line, DG_ENABLE); }
static int disable_groups(const struct cmdline *line) { return act_on_each(line, DG_DISABLE); }

/* The same change of each group that the operands name.  "+" means all. */
static int change_named(const struct cmdline *line, const char *verb)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	struct view view = { 0 };
	int first = EXIT_OK, r;
	json_t *change = read_change(line, verb, &r);

	if (r == EXIT_OK)
		r = view_read(line, false, &view);
	if (r == EXIT_OK) {
		automatic_groups_add(&view, &line->operands, false);
		first = VIEW_PICK_NAMES(line, view.status->device_groups, "device group", &names);
	}
	view_done(&view);
	for (size_t i = 0; r == EXIT_OK && i < names.n; i++) {
		int one;

		ju_set_str(change, "name", names.v[i]);
		one = device_group_change(line, change);
		first = first ? first : one;
		if (exit_is_hopeless(one))
			break;
	}
	json_decref(change);
	return r ? r : first;
}

static int set_groups(const struct cmdline *line)    { return change_named(line, "set"); }
static int extend_groups(const struct cmdline *line) { return change_named(line, "extend"); }
static int reduce_groups(const struct cmdline *line) { return change_named(line, "reduce"); }
static int delete_groups(const struct cmdline *line) { return change_named(line, "delete"); }

/* ---- the tables ---- */

#define VERBOSE { 'v', "verbose", NULL, "print more details" }
#define JSON    { OPT_JSON, "json", NULL, "print as JSON" }
#define NODES   { 'n', "node", "NODE[,..]", "nodes, in the order of preference" }
#define NODE    { 'n', "node", "NODE", "the node that gets the group" }
#define DEVICES { 'd', "device", "DEVICE[,..]", "device ids (rawdisk, md); two empty NODE:DISK (drbd); or the volume group or DRBD resource" }
#define PROPS   { 'p', "property", "NAME=VALUE", "failback, numsecondaries, preferenced", true }
#define GROUP   { "devicegroup", 1, 1 }
#define GROUPS  { "devicegroup", 1, OPERANDS_MANY, .all = true }
#define ANY     { "devicegroup", 0, OPERANDS_MANY, .all = true }

static const struct option_info list_options[] = {
	{ 'n', "node", "NODE[,..]", "only groups of these nodes" }, { 't', "type", "TYPE[,..]", "only these types: rawdisk, lvm, md, drbd" },
	VERBOSE, JSON,
};
static const struct form list_forms[] = {
	{ "", "ntv2", NULL, PRIVILEGE_NONE, "list the device groups", list_groups, .operands = ANY },
};
static const struct form show_forms[] = {
	{ "", "ntv2", NULL, PRIVILEGE_NONE, "show the configuration of the device groups", show_groups, .operands = ANY },
};
static const struct form status_forms[] = {
	{ "", "ntv2", NULL, PRIVILEGE_NONE, "show which node has the device groups", status_of_groups, .operands = ANY },
};
static const struct option_info create_options[] = {
	{ 't', "type", "TYPE", "rawdisk, lvm, md or drbd" }, NODES, DEVICES, PROPS, VERBOSE,
	{ 'i', "input", "FILE", "configuration as XML" },
	{ OPT_MOUNT, "mount", "DIRECTORY", "with -t drbd -d NODE:DISK,NODE:DISK: make a file system, and a resource group that mounts it there" },
	{ OPT_DATA, "data", "DIRECTORY", "on an empty disk, or two of DRBD: make a file system with a copy of it, and a line in fstab" },
	{ OPT_OWNER, "owner", "USER", "with --data: the user who owns that directory" },
	{ OPT_SIZE, "size", "SIZE", "with -t drbd and --data, in place of -d: make the disks from free space, such as 20G" },
};
static const struct form create_forms[] = {
	{ "t", "ndpv3", NULL, PRIVILEGE_CHANGE, "create a device group, and bring it online", create_group, .operands = GROUP },
	{ "t4", "dnpv6S", NULL, PRIVILEGE_CHANGE, "the same, with a copy of a directory", create_group, .operands = GROUP },
	{ "i", "tndpv", NULL, PRIVILEGE_CHANGE, "create device groups from a file", xml_input, .operands = ANY },
};
static const struct option_info set_options[] = { NODES, DEVICES, PROPS, VERBOSE };
static const struct form set_forms[] = {
	{ "", "ndpv", "ndp", PRIVILEGE_CHANGE, "change a device group", set_groups, .operands = { "devicegroup", 1, OPERANDS_MANY } },
};
static const struct option_info online_options[] = { { 'e', "enable", NULL, "also end the maintenance" }, NODE, VERBOSE, DRY_RUN };
static const struct form online_forms[] = {
	{ "", "nv72", NULL, PRIVILEGE_CHANGE, "bring device groups online", online_groups, .operands = GROUPS },
	{ "e", "nv", NULL, PRIVILEGE_CHANGE, "end their maintenance, and bring them online", online_groups, .operands = GROUPS },
};
static const struct option_info switch_options[] = { NODE, FORCE_SWITCH, VERBOSE, DRY_RUN };
static const struct form switch_forms[] = {
	{ "n", "8v72", NULL, PRIVILEGE_CHANGE, "switch device groups to another node", switch_groups, .operands = GROUPS },
};
static const struct option_info plain_options[] = { VERBOSE };
static const struct option_info offline_options[] = { VERBOSE, DRY_RUN };
static const struct form offline_forms[] = {
	{ "", "v72", NULL, PRIVILEGE_CHANGE, "take device groups offline", offline_groups, .operands = GROUPS },
};
static const struct form enable_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "end the maintenance of device groups, and bring them online", enable_groups, .operands = GROUPS },
};
static const struct form disable_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "take device groups offline for maintenance, until they are enabled again", disable_groups,
	  .operands = GROUPS },
};
static const struct form delete_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "delete device groups; the data stay", delete_groups, .operands = GROUPS },
};
static const struct option_info node_options[] = { { 'n', "node", "NODE[,..]", "nodes" }, VERBOSE };
static const struct form add_node_forms[] = {
	{ "n", "v", NULL, PRIVILEGE_CHANGE, "add nodes to device groups", extend_groups, .operands = GROUPS },
};
static const struct form remove_node_forms[] = {
	{ "n", "v", NULL, PRIVILEGE_CHANGE, "remove nodes from device groups", reduce_groups, .operands = GROUPS },
};
static const struct option_info device_options[] = { { 'd', "device", "DEVICE[,..]", "device ids" }, VERBOSE };
static const struct form add_device_forms[] = {
	{ "d", "v", NULL, PRIVILEGE_CHANGE, "add disks to a device group of the type rawdisk or md", extend_groups, .operands = GROUP },
};
static const struct form remove_device_forms[] = {
	{ "d", "v", NULL, PRIVILEGE_CHANGE, "remove disks from a device group of the type rawdisk or md", reduce_groups, .operands = GROUPS },
};

#define ROWS(o, f) o, ARRAY_SIZE(o), f, ARRAY_SIZE(f)
static const struct command_info subcommands[] = {
	{ "cldevicegroup add-device",    "add disks to a device group",           ROWS(device_options, add_device_forms) },
	{ "cldevicegroup add-node",      "add nodes to device groups",            ROWS(node_options, add_node_forms) },
	{ "cldevicegroup create",        "create a device group",                 ROWS(create_options, create_forms) },
	{ "cldevicegroup delete",        "delete device groups",                  ROWS(plain_options, delete_forms) },
	{ "cldevicegroup disable",       "take device groups into maintenance",   ROWS(plain_options, disable_forms) },
	{ "cldevicegroup enable",        "end the maintenance of device groups",  ROWS(plain_options, enable_forms) },
	XML_EXPORT("cldevicegroup", "devicegroup"),
	{ "cldevicegroup list",          "list the device groups",                ROWS(list_options, list_forms) },
	{ "cldevicegroup offline",       "take device groups offline",            ROWS(offline_options, offline_forms), .manager = MANAGER_ANY },
	{ "cldevicegroup online",        "bring device groups online",            ROWS(online_options, online_forms), .manager = MANAGER_ANY },
	{ "cldevicegroup remove-device", "remove disks from device groups",       ROWS(device_options, remove_device_forms) },
	{ "cldevicegroup remove-node",   "remove nodes from device groups",       ROWS(node_options, remove_node_forms) },
	{ "cldevicegroup set",           "change device groups",                  ROWS(set_options, set_forms) },
	{ "cldevicegroup show",          "show the configuration",                ROWS(list_options, show_forms) },
	{ "cldevicegroup status",        "show which node has the device groups", ROWS(list_options, status_forms) },
	{ "cldevicegroup switch",        "switch device groups to another node",  ROWS(switch_options, switch_forms), .manager = MANAGER_ANY },
};

static const struct unbuilt unbuilt[] = {
	{ "sync", "the cluster reads the volume groups itself, so there is nothing to synchronise" },
};

const struct command_family cldevicegroup_family = {
	"cldevicegroup", "manage device groups: disks that one node at a time uses", subcommands, ARRAY_SIZE(subcommands), unbuilt,
	ARRAY_SIZE(unbuilt),
};
