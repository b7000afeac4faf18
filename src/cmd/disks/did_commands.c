/* scdidadm, scgdevs, scdpm: the commands of release 3.0 for device ids and disk paths.  cldevice does the same. */
#include <errno.h>
#include <stdio.h>

#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/text.h"
#include "cmd/disks/disks.h"
#include "cmd/cmd.h"
#include "cmd/common/client.h"

#define FILE_MAX 65536

/* ---- scdidadm: listing ---- */

struct row { const struct disk_status *disk; const struct disk_path *path; };

static char *column_instance(const struct row *r)  { return xstrdup(disk_instance(r->disk)); }
static char *column_path(const struct row *r)      { return xstrdup(r->path->has.path ? r->path->path : r->disk->path); }
static char *column_fullpath(const struct row *r)  { return disk_path_text(r->disk, r->path); }
static char *column_host(const struct row *r)      { return xstrdup(r->path->node); }
static char *column_name(const struct row *r)      { return xstrdup(r->disk->name); }
static char *column_identity(const struct row *r)  { return xstrdup(r->disk->identity); }
static char *column_default(const struct row *r)   { return xstrdup(r->disk->default_fencing); }
static char *column_detected(const struct row *r)  { return xstrdup(r->disk->fencing); }
static char *column_none(const struct row *r)      { (void)r; return xstrdup("none"); }

static char *column_fullname(const struct row *r)
{
	return streq(r->disk->type, "tape") ? xasprintf(PATH_DID "/rmt/%s", disk_instance(r->disk)) : xasprintf(PATH_DID "/rdsk/%s", r->disk->name);
}

static const struct column { const char *name, *title; int width; char *(*text)(const struct row *row); } columns[] = {
	{ "instance",         "Instance",         8,  column_instance }, { "fullpath",        "Physical Path",    30, column_fullpath },
	{ "fullname",         "Pseudo Path",      20, column_fullname }, { "path",            "Path",             20, column_path },
	{ "host",             "Host",             15, column_host },     { "name",            "Name",             8,  column_name },
	{ "diskid",           "Disk ID",          40, column_identity }, { "asciidiskid",     "ASCII Disk ID",    40, column_identity },
	{ "replication",      "Replication",      12, column_none },     { "defaultfencing",  "Default Fencing",  16, column_default },
	{ "detectedfencing",  "Detected Fencing", 16, column_detected },
};

struct format { const struct column *v[ARRAY_SIZE(columns)]; size_t n; };

static const struct column *find_column(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(columns); i++)
		if (streq(columns[i].name, name))
			return &columns[i];
	return NULL;
}

static int read_format(const struct cmdline *line, struct format *ret)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	*ret = (struct format) { { &columns[0], &columns[1], &columns[2] }, 3 };
	if (!cmdline_has(line, 'o'))
		return EXIT_OK;
	ret->n = 0;
	for (size_t i = 0; i < line->values['o'].n; i++)
		strlist_split(&names, line->values['o'].v[i], ",");
	for (size_t i = 0; i < names.n; i++) {
		const struct column *c = find_column(names.v[i]);

		if (!c)
			return command_usage(line, "-o takes instance, path, fullpath, host, name, fullname, diskid, asciidiskid, replication, "
					     "defaultfencing or detectedfencing, not \"%s\"", names.v[i]);
		if (ret->n == ARRAY_SIZE(ret->v))
			return command_usage(line, "-o is given too often");
		ret->v[ret->n++] = c;
	}
	return EXIT_OK;
}

static void print_row(const struct format *format, const struct row *row)
{
	for (size_t i = 0; i < format->n; i++) {
		_cleanup_free_ char *text = row ? format->v[i]->text(row) : xstrdup(format->v[i]->title);

		if (i + 1 < format->n)
			(void)printf("%-*s ", format->v[i]->width, text);
		else
			(void)printf("%s\n", text);
	}
}

/* -L: the paths of all nodes; -l: those of this node.  "all" as an operand is the same as none. */
static int list(const struct cmdline *line)
{
	_cleanup_list_ struct disk_status_list picked = { 0 };
	bool all = line->operands.n && streq(line->operands.v[0], "all");
	struct view view = { 0 };
	struct format format;
	int r = read_format(line, &format);

	if (r != EXIT_OK || (r = view_read(line, false, &view)) != EXIT_OK)
		return r;
	if (cmdline_has(line, 'h'))
		print_row(&format, NULL);
	if (!all)
		picked = disks_pick(line, &view, &r);
	FOR_ALL(disk, all ? view.status->disks : picked)
		FOR_ALL(path, disk->paths)
			if (cmdline_has(line, 'L') || streq(path->node, view.status->self))
				print_row(&format, &(struct row) { disk, path });
	view_done(&view);
	return r;
}

/* ---- scdidadm: changes ---- */

/* One request for each disk that the operands name; "all" is every disk.  only: those where it has something to do; NULL: all. */
static int each(const struct cmdline *line, const char *op, json_t *extra /* taken */, bool (*only)(const struct disk_status *disk),
		const char *what)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	struct view view = { 0 };
	int missing = EXIT_OK, r = view_read(line, false, &view);
	bool all = line->operands.n && streq(line->operands.v[0], "all");
	_cleanup_list_ struct disk_status_list picked = { 0 };

	if (r == EXIT_OK && !all)
		picked = disks_pick(line, &view, &missing);
	FOR_ALL(disk, r == EXIT_OK && all ? view.status->disks : picked)
		if (!all || (!disk->unclaimed && (!only || only(disk))))
			strlist_add(&names, disk->name);
	if (r == EXIT_OK)
		r = requests_each(line, &names, op, "name", extra, what);
	json_decref(extra);
	view_done(&view);
	return missing ? missing : r;
}

static int repair(const struct cmdline *line)
{
	return each(line, "disk_repair", NULL, disk_is_replaced, "accept the new disk of");
}

static int clear(const struct cmdline *line)
{
	_cleanup_(view_done) struct view view = { 0 };
	int r = view_read(line, false, &view) ?: disks_check_clear(line, &view, NULL);

	return r ?: request_run(line, ju_pack("{ss}", "op", "disk_clear"), "remove the paths that do not exist any more");
}

static int set_fencing(const struct cmdline *line)
{
	const char *given = cmdline_get(line, 'F'), *value = streq(given, "useglobal") ? "global" : given;

	return each(line, "disk_set", ju_pack("{s{ss}}", "props", "default_fencing", value), NULL, "change the fencing of disk");
}

static int global_fencing(const struct cmdline *line)
{
	_cleanup_shape_ const struct get_table_reply *reply = NULL;
	int r;

	if (line->operands.n)
		return request_run(line, ju_pack("{ss,s{ss}}", "op", "cluster_set", "props", "global_fencing", line->operands.v[0]),
				   "change the fencing of all disks");
	r = CLIENT_READ(line, "read the fencing of all disks", "GetTable", ju_pack("{ss}", "table", "infrastructure"), get_table_reply, &reply);
	if (r == EXIT_OK)
		(void)printf("%s\n", ju_str(reply->data, "cluster.properties.global_fencing", "prefer3"));
	return r;
}

#define NO_DRIVER "Linux needs no driver for device ids; the names in /dev/did are always up to date"
#define NO_COPIES "replicated disks are not built yet"
#define ANY { "path|instance|all", 0, OPERANDS_MANY }
#define SOME { "path|instance|all", 1, OPERANDS_MANY }

static const struct option_info scdidadm_options[] = {
	{ 'l', NULL, NULL, "list the paths of this node" }, { 'L', NULL, NULL, "list the paths of all nodes" },
	{ 'h', NULL, NULL, "with -l and -L: print a header" },
	{ 'o', NULL, "COLUMN", "with -l and -L: what to print, such as instance, fullpath, fullname", true },
	{ 'r', NULL, NULL, "give device ids to new disks" }, { 'C', NULL, NULL, "remove paths that do not exist any more" },
	{ 'R', NULL, NULL, "accept disks that have been replaced" }, { 'c', NULL, NULL, "compare the device ids with the disks" },
	{ 'F', NULL, "FENCING", "pathcount, scsi3 or useglobal" },
	{ 'G', NULL, NULL, "print or change the fencing of all disks: pathcount, prefer3" },
	{ 'i', NULL, NULL, "initialise the driver" }, { 'u', NULL, NULL, "load the device ids into the driver" },
	{ 'b', NULL, NULL, "undo -T" }, { 'T', NULL, "NODE", "replicated disks of a node" },
	{ 't', NULL, "SOURCE:DESTINATION", "a replicated disk" },
	{ 'e', NULL, "TYPE", "type of replication" }, { 'g', NULL, "GROUP", "group of replicated disks" },
};
static const struct form scdidadm_forms[] = {
	{ "l", "ho", NULL, PRIVILEGE_NONE, "list the paths of this node", list, .operands = ANY },
	{ "L", "ho", NULL, PRIVILEGE_NONE, "list the paths of all nodes", list, .operands = ANY },
	{ "r", "", NULL, PRIVILEGE_CHANGE, "give device ids to new disks, and add new paths of known ones", disks_populate },
	{ "C", "", NULL, PRIVILEGE_CHANGE, "remove paths that do not exist any more, and disks without a path", clear },
	{ "R", "", NULL, PRIVILEGE_CHANGE, "accept disks that have been replaced", repair, .operands = SOME },
	{ "c", "", NULL, PRIVILEGE_NONE, "compare the device ids with the disks that the nodes have", disks_check },
	{ "F", "", NULL, PRIVILEGE_CHANGE, "change how disks are fenced", set_fencing, .operands = SOME },
	{ "G", "", NULL, PRIVILEGE_CHANGE, "print or change how disks are fenced by default", global_fencing, .operands = { "FENCING", 0, 1 } },
	{ "u", "i", NULL, PRIVILEGE_CHANGE, "load the device ids into the driver", NULL, NO_DRIVER },
	{ "i", "", NULL, PRIVILEGE_CHANGE, "initialise the driver", NULL, NO_DRIVER },
	{ "t", "eg", NULL, PRIVILEGE_CHANGE, "combine replicated disks", NULL, NO_COPIES },
	{ "T", "e", NULL, PRIVILEGE_CHANGE, "combine all replicated disks of a node", NULL, NO_COPIES },
	{ "b", "", NULL, PRIVILEGE_CHANGE, "separate replicated disks", NULL, NO_COPIES, ANY },
};
const struct command_info scdidadm_command = {
	"scdidadm", "manage device ids", scdidadm_options, ARRAY_SIZE(scdidadm_options), scdidadm_forms, ARRAY_SIZE(scdidadm_forms),
};
const struct command_info didadm_command = {
	"didadm", "manage device ids", scdidadm_options, ARRAY_SIZE(scdidadm_options), scdidadm_forms, ARRAY_SIZE(scdidadm_forms),
};

/* ---- scgdevs ---- */

static int configure_devices(const struct cmdline *line)
{
	int r;

	(void)printf("Configuring DID devices\n");
	(void)fflush(stdout);
	r = disks_populate(line);
	if (r == EXIT_OK)       /* each node does both as soon as it learns the new ids */
		(void)printf("Configuring the /dev/global directory (global devices)\nobtaining access to all attached disks\n");
	return r;
}

static const struct form scgdevs_forms[] = {
	{ "", "", NULL, PRIVILEGE_CHANGE, "give device ids to new disks of all nodes", configure_devices },
};
const struct command_info scgdevs_command = {
	"scgdevs", "configure the disks of all nodes", NULL, 0, scgdevs_forms, ARRAY_SIZE(scgdevs_forms),
};

/* ---- scdpm ---- */

/* "alpha:d4", "alpha:all", "all:all", "d4".  The texts are taken from the argument, which is changed. */
static void split_path(char *given, const char **ret_node, const char **ret_disk)
{
	char *colon = strchr(given, ':');

	*ret_node = colon ? given : "all";
	*ret_disk = colon ? colon + 1 : given;
	if (colon)
		*colon = '\0';
}

static bool is_meant(const struct disk_status *disk, const struct disk_path *path, const char *node, const struct disk_status *only)
{
	return (!only || only == disk) && (streq(node, "all") || !*node || streq(node, path->node));
}

static int print_path(const struct cmdline *line, const struct view *view, const char *given)
{
	_cleanup_free_ char *copy = xstrdup(given), *what = xasprintf("find disk path %s", given);
	const struct disk_status *only = NULL;
	const char *node, *name;
	size_t found = 0;

	split_path(copy, &node, &name);
	if (!streq(name, "all") && !(only = disk_find(&view->status->disks, name)))
		return command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
	FOR_ALL(disk, view->status->disks)
		FOR_ALL(path, disk->paths) {
			if (!is_meant(disk, path, node, only))
				continue;
			found++;
			if (!cmdline_has(line, 'F') || streq(path->status, "Fail"))
				(void)printf("%s:" PATH_DID "/rdsk/%s %s\n", path->node, disk->name, path->status);
		}
	return found ? EXIT_OK : command_failed(line, EXIT_NO_OBJECT, what, "no node has it");
}

static int print_paths(const struct cmdline *line)
{
	struct view view = { 0 };
	int first = EXIT_OK, r = view_read(line, false, &view);

	for (size_t i = 0; r == EXIT_OK && i < line->operands.n; i++) {
		int one = print_path(line, &view, line->operands.v[i]);

		first = first ? first : one;
	}
	view_done(&view);
	return r ? r : first;
}

static int monitor_path(const struct cmdline *line, const struct view *view, const char *given, bool on)
{
	_cleanup_free_ char *copy = xstrdup(given), *what = xasprintf("find disk path %s", given);
	_cleanup_(strlist_done) struct strlist names = { 0 };
	const struct disk_status *only = NULL;
	const char *node, *name;
	json_t *extra;
	int r;

	split_path(copy, &node, &name);
	if (!streq(name, "all") && !(only = disk_find(&view->status->disks, name)))
		return command_failed(line, EXIT_NO_OBJECT, what, "there is no object of this name");
	FOR_ALL(disk, view->status->disks)
		FOR_ALL(path, disk->paths)
			if (is_meant(disk, path, node, only) && (only || !disk->unclaimed) && !strlist_has(&names, disk->name))
				strlist_add(&names, disk->name);
	if (!names.n)
		return command_failed(line, EXIT_NO_OBJECT, what, "no node has it");
	extra = ju_pack("{sb}", "enabled", on);
	if (*node && !streq(node, "all"))
		ju_set_new(extra, "nodes", ju_pack("[s]", node));
	r = requests_each(line, &names, "disk_monitor", "name", extra, on ? "monitor disk" : "end the monitoring of disk");
	json_decref(extra);
	return r;
}

static int monitor_all(const struct cmdline *line, bool on)
{
	struct view view = { 0 };
	int first = EXIT_OK, r = view_read(line, false, &view);

	for (size_t i = 0; r == EXIT_OK && i < line->operands.n; i++) {
		int one = monitor_path(line, &view, line->operands.v[i], on);

		first = first ? first : one;
	}
	view_done(&view);
	return r ? r : first;
}

static int monitor(const struct cmdline *line)   { return monitor_all(line, true); }
static int unmonitor(const struct cmdline *line) { return monitor_all(line, false); }

/* Lines such as "m alpha:d4" and "u all:d5". */
static int monitor_file(const struct cmdline *line)
{
	_cleanup_free_ char *text = NULL;
	struct view view = { 0 };
	struct err err = { 0 };
	int first = EXIT_OK, r;

	if (file_read_text(cmdline_get(line, 'f'), FILE_MAX, &text, &err) < 0)
		return command_failed(line, EXIT_NO_OBJECT, "read the list of disk paths", err.text);
	r = view_read(line, false, &view);
	FOR_TEXT_LINES(row, r == EXIT_OK ? text : "") {
		text_cut_comment(row.text);
		const char *l = row.text, *path = l + 1 + strspn(l + 1, TEXT_BLANKS);
		int one = strchr("mMuU", *l) && path > l + 1 ? monitor_path(line, &view, path, *l == 'm' || *l == 'M')
			  : command_usage(line, "Line %u is neither \"m NODE:DISK\" nor \"u NODE:DISK\"", row.number);

		first = first ? first : one;
	}
	view_done(&view);
	return r ? r : first;
}

static int reboot_nodes(const struct cmdline *line, const char *value)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	json_t *extra = ju_pack("{s{ss}}", "props", "reboot_on_path_failure", value);
	struct view view = { 0 };
	int r = view_read(line, false, &view);

	FOR_ALL(node, (view.status ?: &no_status_reply)->nodes)
		if (streq(line->operands.v[0], "all"))
			strlist_add(&names, node->name);
	if (!names.n)
		strlist_add(&names, line->operands.v[0]);
	if (r == EXIT_OK)
		r = requests_each(line, &names, "node_set", "node", extra, "set reboot_on_path_failure of node");
	json_decref(extra);
	view_done(&view);
	return r;
}

static int reboot_on(const struct cmdline *line)  { return reboot_nodes(line, "enabled"); }
static int reboot_off(const struct cmdline *line) { return reboot_nodes(line, "disabled"); }

#define PATHS { "[node:]disk", 1, OPERANDS_MANY }
#define NODE  { "node", 1, 1 }

static const struct option_info scdpm_options[] = {
	{ 'm', NULL, NULL, "monitor disk paths" }, { 'u', NULL, NULL, "do not monitor disk paths" },
	{ 'p', NULL, NULL, "print the state of disk paths" },
	{ 'F', NULL, NULL, "with -p: only those that have failed" }, { 'f', NULL, "FILE", "a list of paths to monitor (m) or not (u)" },
	{ 'a', NULL, NULL, "reboot the node when all its monitored disk paths have failed" }, { 'n', NULL, NULL, "do not reboot the node then" },
};
static const struct form scdpm_forms[] = {
	{ "m", "", NULL, PRIVILEGE_CHANGE, "monitor disk paths", monitor, .operands = PATHS },
	{ "u", "", NULL, PRIVILEGE_CHANGE, "do not monitor disk paths", unmonitor, .operands = PATHS },
	{ "p", "F", NULL, PRIVILEGE_NONE, "print the state of disk paths; \"all:all\" are all of them", print_paths, .operands = PATHS },
	{ "f", "", NULL, PRIVILEGE_CHANGE, "carry out a list: lines with \"m NODE:DISK\" or \"u NODE:DISK\"", monitor_file },
	{ "a", "", NULL, PRIVILEGE_CHANGE, "reboot the node when all its monitored disk paths have failed, and another node has one", reboot_on,
	  .operands = NODE },
	{ "n", "", NULL, PRIVILEGE_CHANGE, "do not reboot the node then", reboot_off, .operands = NODE },
};
const struct command_info scdpm_command = {
	"scdpm", "monitor disk paths", scdpm_options, ARRAY_SIZE(scdpm_options), scdpm_forms, ARRAY_SIZE(scdpm_forms),
};
