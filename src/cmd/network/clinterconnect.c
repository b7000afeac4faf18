/* clinterconnect, clintr: the private networks between the nodes. */
#include <errno.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "cmd/network/cable.h"
#include "cmd/status/cl_blocks.h"
#include "cmd/cmd.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/config/xml.h"

/* ---- changes ---- */

/* Each operand is a cable.  It is looked up in the configuration after the changes of the operands before it. */
static int change(const struct cmdline *line, enum cable_change kind, const char *verb)
{
	int worst = EXIT_OK;

	for (size_t i = 0; i < line->operands.n; i++) {
		_cleanup_free_ char *what = xasprintf("%s %s", verb, line->operands.v[i]);
		_cleanup_(strlist_done) struct strlist ends = { 0 };
		_cleanup_json_ json_t *requests = NULL;
		struct view view = { 0 };
		struct err err = { 0 };
		json_t *v;
		size_t k;
		int r = view_read(line, true, &view);

		if (r != EXIT_OK)
			return r;
		strlist_split(&ends, line->operands.v[i], ",");
		r = cable_requests(&view, kind, &ends, &requests, &err);
		if (r < 0)
			r = command_failed(line, r == -ENOENT ? EXIT_NO_OBJECT : EXIT_REFUSED, what, err.text);
		view_done(&view);
		json_array_foreach(requests, k, v)
			r = r ? r : request_run(line, json_incref(v), "%s", what);
		worst = worst ? worst : r;
	}
	return worst;
}

static int add_cables(const struct cmdline *line)
{
	 return change(line, cmdline_has(line, 'd') ? CABLE_ADD_DISABLED : CABLE_ADD, "add cable");
}

static int remove_cables(const struct cmdline *line)  { return change(line, CABLE_REMOVE, "remove"); }
static int enable_cables(const struct cmdline *line)  { return change(line, CABLE_ENABLE, "enable"); }
static int disable_cables(const struct cmdline *line) { return change(line, CABLE_DISABLE, "disable"); }

/* ---- listings ---- */

static void suggest_public_link(const struct cmdline *line, const struct view *view)
{
	_cleanup_(buf_done) struct buf cables = { 0 };
	unsigned links = 0;

	for (size_t link = 0; link < LINKS_MAX; link++)
		links += infra_link_complete(view->table, link);
	if (links != 1 || view->status->nodes.n < 2)
		return;
	FOR_ALL(node, view->status->nodes) {
		const struct adapter_status *public = FIND(view->status->ipmp, node, node->name);

		if (!public)
			return;
		if (!*infra_link(view->table, (unsigned)node->id, PUBLIC_LINK, LINK_ADDRESS))
			buf_printf(&cables, " %s:%s,public", node->name, public->adapter);
	}
	if (cables.len)
		command_note(line, "The interconnect has only one link. To send the heartbeats over the public network, too: clinterconnect add%s",
			     cables.s);
}

static int listing(const struct cmdline *line, void (*print)(const struct view *view, const struct strlist *nodes))
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	struct view view = { 0 };
	int r = cmdline_list(line, 'n', &nodes) < 0 ? EXIT_USAGE : view_read(line, true, &view);

	for (size_t i = 0; r == EXIT_OK && i < nodes.n; i++)
		if (!infra_find_node(view.table, nodes.v[i]))
			r = command_failed(line, EXIT_NO_OBJECT, "show the interconnect", "there is no node of this name");
	if (r == EXIT_OK) {
		print(&view, &nodes);
		suggest_public_link(line, &view);
	}
	view_done(&view);
	return r;
}

static int show_cables(const struct cmdline *line)     { return listing(line, block_cables); }
static int status_of_paths(const struct cmdline *line) { return listing(line, block_path_status); }

/* ---- the tables ---- */

#define CABLES { "endpoint[,endpoint]", 1, OPERANDS_MANY }
#define ROW(name, run, help) static const struct form name##_forms[] = { { "", "", NULL, PRIVILEGE_CHANGE, help, run, .operands = CABLES } }
static const struct option_info add_options[] = { { 'd', "disable", NULL, "the private network stays out of use until you enable it" } };
static const struct form add_forms[] = {
	{ "", "d", NULL, PRIVILEGE_CHANGE, "connect an adapter to a private network", add_cables, .operands = CABLES },
};
ROW(remove, remove_cables, "take an adapter out of the interconnect");
ROW(enable, enable_cables, "bring a private network into use");
ROW(disable, disable_cables, "take a private network out of use, for example for a repair");
static const struct option_info list_options[] = { { 'n', "node", "NODE[,..]", "only adapters of these nodes" } };
static const struct form show_forms[] = { { "", "n", NULL, PRIVILEGE_NONE, "show the cables", show_cables } };
static const struct form status_forms[] = { { "", "n", NULL, PRIVILEGE_NONE, "show the state of the paths", status_of_paths } };
static const struct option_info export_options[] = {
	{ 'o', "output", "FILE", "output file (default and \"-\": standard output)" }, { 'n', "node", "NODE[,..]", "only adapters of these nodes" },
};
static const struct form export_forms[] = { { "", "on", NULL, PRIVILEGE_NONE, "write the configuration as XML", xml_export } };

#define FORMS(f) NULL, 0, f, ARRAY_SIZE(f)
static const struct command_info subcommands[] = {
	{ "clinterconnect add",     "connect an adapter to a private network",          add_options, 1, add_forms, 1 },
	{ "clinterconnect disable", "take a private network out of use",                FORMS(disable_forms) },
	{ "clinterconnect enable",  "bring a private network into use",                 FORMS(enable_forms) },
	{ "clinterconnect export",  "the configuration as XML",                         export_options, 2, export_forms, 1 },
	{ "clinterconnect remove",  "take an adapter out of the interconnect",          FORMS(remove_forms) },
	{ "clinterconnect show",    "show the cables",                                  list_options, 1, show_forms, 1 },
	{ "clinterconnect status",  "show the state of the paths between the nodes",    list_options, 1, status_forms, 1 },
};

const struct command_family clinterconnect_family = {
	"clinterconnect", "manage the private networks between the nodes", subcommands, ARRAY_SIZE(subcommands),
};
