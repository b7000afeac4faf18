/* cldevice: disks, their device ids, paths and fencing.  Each subcommand has its own table, at the end. */
#include <errno.h>
#include <stdio.h>

#include "base/json.h"
#include "cmd/status/cl_blocks.h"
#include "cmd/disks/global_devices.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/cmd.h"
#include "cmd/disks/device_add.h"
#include "cmd/disks/device_groups.h"
#include "cmd/disks/disks.h"
#include "cmd/common/objects.h"
#include "cmd/common/props.h"
#include "cmd/config/xml.h"

/* ---- what is meant ---- */

static bool is_on(const struct disk_status *disk, const struct strlist *nodes)
{
	bool on = !nodes->n;

	for (size_t i = 0; i < nodes->n; i++)
		on |= strlist_has(&disk->nodes, nodes->v[i]);
	return on;
}

/* Returns the exit code.  *ret holds the disks that were found, also after an error; declare it with _cleanup_list_. */
static int pick(const struct cmdline *line, const struct view *view, struct disk_status_list *ret)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	int r;

	if (cmdline_list(line, 'n', &nodes) < 0)
		return EXIT_USAGE;
	*ret = disks_pick(line, view, &r);
	LIST_DROP(disk, *ret, !is_on(disk, &nodes));
	return r;
}

/* ---- listings ---- */

static void print_paths(const struct disk_status_list *disks)
{
	static const struct cl_column columns[] = { { "DID Device", 20 }, { "Full Device Path", 0 } };
	struct cl_table table = { .columns = columns, .n = ARRAY_SIZE(columns) };

	FOR_ALL(disk, *disks)
		FOR_ALL(path, disk->paths) {
			_cleanup_free_ char *text = disk_path_text(disk, path);

			cl_cell(&table, path != disk->paths.v[0] ? "" : disk->name);
			cl_cell(&table, text);
		}
	cl_table_print(&table);
}

static int print_list(const struct cmdline *line, const struct disk_status_list *disks)
{
	if (cmdline_has(line, 'v'))
		print_paths(disks);
	else
		FOR_ALL(disk, *disks)
			(void)printf("%s\n", disk->name);
	return EXIT_OK;
}

static int print_show(const struct cmdline *line, const struct disk_status_list *disks)
{
	block_disks(disks, cmdline_has(line, 'v'));
	return EXIT_OK;
}

static int read_states(const struct cmdline *line, struct strlist *ret)
{
	static const char *const states[] = { "Ok", "Fail", "Unmonitored", "Unknown" };

	if (cmdline_list(line, 's', ret) < 0)
		return EXIT_USAGE;
	for (size_t i = 0; i < ret->n; i++) {
		size_t k = 0;

		while (k < ARRAY_SIZE(states) && !strieq(states[k], ret->v[i]))
			k++;
		if (k == ARRAY_SIZE(states))
			return command_usage(line, "-s takes Ok, Fail, Unmonitored or Unknown, not \"%s\"", ret->v[i]);
		free(ret->v[i]);
		ret->v[i] = xstrdup(states[k]);
	}
	return EXIT_OK;
}

static int print_status(const struct cmdline *line, const struct disk_status_list *disks)
{
	_cleanup_(strlist_done) struct strlist states = { 0 };
	int r = read_states(line, &states);

	if (r == EXIT_OK)
		block_disk_status(disks, &states, cmdline_has(line, 'v'));
	return r;
}

static bool has_path_of(const struct disk_status *disk, const struct strlist *states)
{
	bool found = !states->n;

	FOR_ALL(path, disk->paths)
		found |= strlist_has(states, path->status);
	return found;
}

/* With -s: the disks that have a path in this state, unchanged. */
static int print_as_json(const struct cmdline *line, struct disk_status_list *disks)
{
	_cleanup_(strlist_done) struct strlist states = { 0 };
	int r = read_states(line, &states);

	LIST_DROP(disk, *disks, !has_path_of(disk, &states));
	if (r == EXIT_OK)
		PRINT_LIST_JSON(*disks);
	return r;
}

static int listing(const struct cmdline *line, int (*print)(const struct cmdline *line, const struct disk_status_list *disks))
{
	struct view view = { 0 };
	_cleanup_list_ struct disk_status_list disks = { 0 };
	int shown = EXIT_OK, r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	r = pick(line, &view, &disks);
	if (r != EXIT_USAGE && cmdline_has(line, OPT_JSON))
		shown = print_as_json(line, &disks);
	else if (r == EXIT_OK || disks.n)
		shown = print(line, &disks);
	if (r == EXIT_OK && shown == EXIT_OK && print == print_status)
		view_notes(line, &view);
	view_done(&view);
	return r ? r : shown;
}

static int list_disks(const struct cmdline *line)      { return listing(line, print_list); }
static int show_disks(const struct cmdline *line)      { return listing(line, print_show); }
static int status_of_disks(const struct cmdline *line) { return listing(line, print_status); }

/* ---- changes ---- */

typedef int check_fn(const struct cmdline *line, const struct view *view, const struct strlist *disks);

/* EXIT_STATE after an error message, if a device group has one of the disks. */
static int check_device_groups(const struct cmdline *line, const struct view *view, const struct strlist *disks)
{
	FOR_ALL(group, view->status->device_groups)
		for (size_t k = 0; k < disks->n; k++)
			if (device_group_has(group, disks->v[k])) {
				_cleanup_free_ char *what = xasprintf("remove disk %s", disks->v[k]);
				_cleanup_free_ char *why = xasprintf("device group %s has it; remove it there first: cldevicegroup remove-device",
								     group->name);

				return command_failed(line, EXIT_STATE, what, why);
			}
	return EXIT_OK;
}

/* Sends the request for each disk that the operands name.  extra: further members, borrowed, may be NULL.  check: before all of them; may be NULL. */
static int each(const struct cmdline *line, const char *op, const json_t *extra, const char *what, check_fn *check)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	struct view view = { 0 };
	_cleanup_list_ struct disk_status_list disks = { 0 };
	int missing, r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	disks = disks_pick(line, &view, &missing);
	FOR_ALL(disk, disks)
		if (!disk->unclaimed || !cmdline_all(line))
			strlist_add(&names, disk->name);
	r = check ? check(line, &view, &names) : EXIT_OK;
	if (r == EXIT_OK)
		r = requests_each(line, &names, op, "name", extra, what);
	view_done(&view);
	return missing ? missing : r;
}

static int remove_disks(const struct cmdline *line)
{
	return each(line, "disk_remove", NULL, "remove disk", check_device_groups);
}

/* The setting is stored all the same, so that scripts and exports that have it work. */
static int warn_of_nvme(const struct cmdline *line, const struct view *view, const struct strlist *disks)
{
	FOR_ALL(disk, view->status->disks)
		if (streq(disk->type, "nvme") && strlist_has(disks, disk->name))
			command_note(line, "%s stays unfenced: NVMe reservations are not built yet; give the nodes fence agents (clnode set)",
				     disk->name);
	return EXIT_OK;
}

static int set_disks(const struct cmdline *line)
{
	static const char *const known[] = { "default_fencing", NULL };
	json_t *props = json_object(), *extra = ju_pack("{so}", "props", props);
	int r = props_read(line, 'p', known, props);

	if (r == EXIT_OK)
		r = each(line, "disk_set", extra, "set properties of disk",
			 text_has_word("scsi3 prefer3 pathcount", " ", ju_str(props, "default_fencing", "")) ? warn_of_nvme : NULL);
	json_decref(extra);
	return r;
}

/* With the nodes of -n. */
static int each_on_nodes(const struct cmdline *line, const char *op, json_t *extra /* taken */, const char *what, check_fn *check)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	int r = cmdline_list(line, 'n', &nodes) < 0 ? EXIT_USAGE : EXIT_OK;

	if (nodes.n)
		ju_set_new(extra, "nodes", strings_json(&nodes));
	if (r == EXIT_OK)
		r = each(line, op, extra, what, check);
	json_decref(extra);
	return r;
}

static int clear_disks(const struct cmdline *line)
{
	return each_on_nodes(line, "disk_clear", json_object(), "remove the old paths of disk", disks_check_clear);
}

static int monitor_disks(const struct cmdline *line)
{
	return each_on_nodes(line, "disk_monitor", ju_pack("{sb}", "enabled", true), "monitor disk", NULL);
}

static int unmonitor_disks(const struct cmdline *line)
{
	return each_on_nodes(line, "disk_monitor", ju_pack("{sb}", "enabled", false), "end the monitoring of disk", NULL);
}

static int repair_replaced(const struct cmdline *line, const json_t *extra)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_(view_done) struct view view = { 0 };
	int r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(disk, view.status->disks)
		if (disk_is_replaced(disk))
			strlist_add(&names, disk->name);
	return requests_each(line, &names, "disk_repair", "name", extra, "accept the new disk of");
}

static int repair_disks(const struct cmdline *line)
{
	json_t *extra = json_object();
	int r;

	if (cmdline_has(line, 'n'))
		ju_set_str(extra, "node", cmdline_get(line, 'n'));
	r = line->operands.n ? each(line, "disk_repair", extra, "accept the new disk of", NULL) : repair_replaced(line, extra);
	json_decref(extra);
	return r;
}

static int with_destination(const struct cmdline *line, const char *op, const char *what)
{
	json_t *extra = ju_pack("{ss}", "other", cmdline_get(line, 'd'));
	int r = each(line, op, extra, what, NULL);

	json_decref(extra);
	return r;
}

static int rename_disk(const struct cmdline *line)  { return with_destination(line, "disk_rename", "rename disk"); }
static int combine_disks(const struct cmdline *line) { return with_destination(line, "disk_combine", "combine disk"); }

static int read_disk_type(const char *given, const char **ret, struct err *err)
{
	if (!streq(given, "scsi3") && !streq(given, "iscsi"))
		return err_set(err, -EINVAL, "\"%s\" is not a disk type; use scsi3 or iscsi", given);
	*ret = given;
	return 0;
}

/* "/dev/disk/by-id/x" means disk x with that path. */
static void complete_disk(const char *given, const char *type, json_t *props)
{
	if (*given == '/' && streq(type, "scsi3") && !json_object_get(props, "path"))
		ju_set_str(props, "path", given);
}

static const char *disk_taken(const struct view *view, const char *name)
{
	const struct disk_status *disk = FIND(view->status->disks, name, name);

	if (disk && !disk->unclaimed)
		return "there is a disk of this name already";
	return FIND(view->status->quorum.devices, name, name) ? "there is a quorum device of this name" : NULL;
}

static int add_disks(const struct cmdline *line)
{
	static const struct device_kind disk = { "disk", "disk_add", "scsi3", read_disk_type, complete_disk, disk_taken };

	return device_add(line, &disk);
}

/* ---- the tables ---- */

#define VERBOSE { 'v', "verbose", NULL, "print more details" }
#define JSON    { OPT_JSON, "json", NULL, "print as JSON" }
#define ON      { 'n', "node", "NODE[,..]", "only objects connected to these nodes" }
#define ON_NODE { 'n', "node", "NODE[,..]", "only paths of these nodes" }
#define TO      { 'd', "device", "DEVICE", "the other disk, or the new name" }
#define ONE     { "device", 1, 1 }
#define NEW     { "device", 1, OPERANDS_MANY }
#define DISKS   { "device", 1, OPERANDS_MANY, .all = true }
#define ANY     { "device", 0, OPERANDS_MANY, .all = true }
#define ALL     { OPERAND_ALL, 0, 1 }

static const struct option_info list_options[] = { ON, VERBOSE, JSON };
static const struct form list_forms[] = {
	{ "", "nv2", NULL, PRIVILEGE_NONE, "list the disks; with -v their paths", list_disks, .operands = ANY },
};
static const struct form show_forms[] = {
	{ "", "nv2", NULL, PRIVILEGE_NONE, "show the configuration of the disks", show_disks, .operands = ANY },
};
static const struct option_info status_options[] = {
	ON, { 's', "state", "STATE[,..]", "only paths of these states: Ok, Fail, Unmonitored, Unknown" }, VERBOSE, JSON,
};
static const struct form status_forms[] = {
	{ "", "nsv2", NULL, PRIVILEGE_NONE, "show the state of the disks and the keys on them", status_of_disks, .operands = ANY },
};
static const struct option_info add_options[] = {
	{ 't', "type", "TYPE", "scsi3 (the default) or iscsi" },
	{ 'p', "property", "NAME=VALUE", "path, or portal, target, lun and so on; default_fencing", true },
	{ 'n', "node", "NODE[,..]", "nodes connected to it (default: all)" },
	{ 'F', "force", NULL, "add it even if it holds keys of another cluster" }, VERBOSE,
};
static const struct form add_forms[] = {
	{ "", "tpnFv", NULL, PRIVILEGE_CHANGE, "add disks", add_disks, .operands = NEW },
};
static const struct option_info remove_options[] = { VERBOSE };
static const struct form remove_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "remove disks", remove_disks, .operands = DISKS },
};
static const struct option_info set_options[] = {
	{ 'p', "property", "NAME=VALUE", "default_fencing", true }, VERBOSE,
};
static const struct form set_forms[] = {
	{ "p", "v", NULL, PRIVILEGE_CHANGE, "change how disks are fenced", set_disks, .operands = DISKS },
};

static const struct option_info path_options[] = { ON_NODE, VERBOSE };
static const struct form check_forms[] = {
	{ "", "nv", NULL, PRIVILEGE_NONE, "compare the device ids with the disks that the nodes have", disks_check, .operands = ALL },
};
static const struct form populate_forms[] = {
	{ "", "nv", NULL, PRIVILEGE_CHANGE, "claim disks for the cluster, and add new paths of known ones", disks_populate, .operands = ANY },
};
static const struct form clear_forms[] = {
	{ "", "nv", NULL, PRIVILEGE_CHANGE, "remove paths that do not exist any more, and disks without a path", clear_disks, .operands = ANY },
};
static const struct form monitor_forms[] = {
	{ "", "nv", NULL, PRIVILEGE_CHANGE, "read from the disks regularly, to notice when a path fails", monitor_disks, .operands = DISKS },
};
static const struct form unmonitor_forms[] = {
	{ "", "nv", NULL, PRIVILEGE_CHANGE, "do not read from the disks any more", unmonitor_disks, .operands = DISKS },
};
static const struct option_info repair_options[] = { { 'n', "node", "NODE", "read the new disk on this node" }, VERBOSE };
static const struct form repair_forms[] = {
	{ "", "nv", NULL, PRIVILEGE_CHANGE, "accept disks that have been replaced (default: all of them)", repair_disks,
	  .operands = { "device", 0, OPERANDS_MANY, .all = true } },
};
static const struct option_info rename_options[] = { TO, VERBOSE };
static const struct form rename_forms[] = {
	{ "d", "v", NULL, PRIVILEGE_CHANGE, "change the name of a disk", rename_disk, .operands = ONE },
};
static const struct option_info combine_options[] = {
	TO, { 't', "type", "TYPE", "type of replication" }, { 'g', "group", "GROUP", "group of replicated disks" }, VERBOSE,
};
static const struct form combine_forms[] = {
	{ "d", "v", NULL, PRIVILEGE_CHANGE, "declare that two device ids are one disk, seen by different nodes", combine_disks, .operands = ONE },
	{ "tgd", "v", NULL, PRIVILEGE_CHANGE, "combine replicated disks", NULL, "replicated disks are not built yet", ONE },
};

static const struct option_info share_options[] = { { '5', "dry-run", NULL, "only print the commands" } };
static const struct form share_forms[] = {
	{ "", "5", NULL, PRIVILEGE_CHANGE, "let all members use a device; prints the commands it runs", global_device_share, .operands = ONE },
};
static const struct form unshare_forms[] = {
	{ "", "5", NULL, PRIVILEGE_CHANGE, "end the sharing of a disk", global_device_unshare, .operands = ONE },
};
static const struct form attach_forms[] = {
	{ "", "", NULL, PRIVILEGE_CHANGE, "make a loop device for a shared disk or partition, and print it", global_device_attach, .operands = ONE },
};
static const struct form detach_forms[] = {
	{ "", "", NULL, PRIVILEGE_CHANGE, "remove the loop device of a shared disk or partition", global_device_detach, .operands = ONE },
};

#define ROWS(o, f) o, ARRAY_SIZE(o), f, ARRAY_SIZE(f)
static const struct command_info subcommands[] = {
	{ "cldevice add",       "add disks",                                            ROWS(add_options, add_forms) },
	{ "cldevice attach", "make a loop device for a shared disk", NULL, 0, attach_forms, ARRAY_SIZE(attach_forms), .manager = MANAGER_NEVER },
	{ "cldevice check",     "compare the device ids with the disks",                ROWS(path_options, check_forms) },
	{ "cldevice clear",     "remove paths that do not exist any more",              ROWS(path_options, clear_forms) },
	{ "cldevice combine",   "declare that two device ids are one disk",             ROWS(combine_options, combine_forms) },
	{ "cldevice detach", "remove the loop device of a shared disk", NULL, 0, detach_forms, ARRAY_SIZE(detach_forms), .manager = MANAGER_NEVER },
	XML_EXPORT("cldevice", "device"),
	{ "cldevice list",      "list the disks",                                       ROWS(list_options, list_forms) },
	{ "cldevice monitor",   "monitor paths",                                        ROWS(path_options, monitor_forms) },
	{ "cldevice populate",  "claim disks: fence and monitor them",                  ROWS(path_options, populate_forms) },
	{ "cldevice refresh",   "the same as populate",                                 ROWS(path_options, populate_forms) },
	{ "cldevice remove",    "remove disks",                                         ROWS(remove_options, remove_forms) },
	{ "cldevice rename",    "change the name of a disk",                            ROWS(rename_options, rename_forms) },
	{ "cldevice repair",    "accept disks that have been replaced",                 ROWS(repair_options, repair_forms) },
	{ "cldevice set",       "change how disks are fenced",                          ROWS(set_options, set_forms) },
	{ "cldevice share",     "let all members use a disk, also without a path",      ROWS(share_options, share_forms) },
	{ "cldevice show",      "show the configuration of the disks",                  ROWS(list_options, show_forms) },
	{ "cldevice status",    "show the state of the disks and the keys on them",     ROWS(status_options, status_forms) },
	{ "cldevice unmonitor", "end the monitoring of paths",                          ROWS(path_options, unmonitor_forms) },
	{ "cldevice unshare",   "end the sharing of a disk",                            ROWS(share_options, unshare_forms) },
};

static const struct unbuilt unbuilt[] = {
	{ "replicate", "replicated disks are not built yet" },
};

const struct command_family cldevice_family = {
	"cldevice", "manage disks: device ids, paths, fencing", subcommands, ARRAY_SIZE(subcommands), unbuilt, ARRAY_SIZE(unbuilt),
};
