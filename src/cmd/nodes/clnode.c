/* clnode: the nodes of the cluster.  Each subcommand has its own table, at the end. */
#include <stdio.h>
#include <strings.h>

#include "base/infrastructure.h"
#include "base/json.h"
#include "cmd/forecast/check_stop.h"
#include "cmd/status/cl_blocks.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/forecast/foretell.h"
#include "cmd/cmd.h"
#include "cmd/nodes/emergency.h"
#include "cmd/nodes/node_address.h"
#include "cmd/nodes/node_rename.h"
#include "cmd/nodes/fence_test.h"
#include "cmd/install/commands.h"
#include "cmd/install/join.h"
#include "cmd/common/objects.h"
#include "cmd/common/props.h"
#include "cmd/config/xml.h"

#define NODE_ID_MAX 64
#define HOLD_MOST_S 65535       /* documented */
#define OPT_STRICT  '8'

/* ---- listings ---- */

static int list_nodes(const struct cmdline *line)
{
	static const struct cl_column columns[] = { { "Node", 20 }, { "Type", 0 } };
	struct cl_table table = { .columns = columns, .n = ARRAY_SIZE(columns) };
	struct view view = { 0 };
	_cleanup_list_ struct node_status_list picked = { 0 };
	int code, r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	picked = VIEW_PICK(line, view.status->nodes, "node", &code);
	if (cmdline_has(line, OPT_JSON)) {
		PRINT_LIST_JSON(picked);
	} else {
		FOR_ALL(node, picked) {
			if (!cmdline_has(line, 'v'))
				(void)printf("%s\n", node->name);
			cl_cell(&table, node->name);
			cl_cell(&table, "cluster");
		}
		if (cmdline_has(line, 'v'))
			cl_table_print(&table);
		strlist_done(&table.cells);
	}
	view_done(&view);
	return code;
}

/* The reply of Status for each node, with its data of the infrastructure table. */
static void print_nodes_json(const struct view *view, const struct node_status_list *nodes)
{
	json_t *out = json_array();

	FOR_ALL(node, *nodes) {
		json_t *copy = json_is_object(node->json) ? json_copy(node->json) : json_object();

		ju_set_new(copy, "configuration", infra_below_node(view->table, (unsigned)node->id, ""));
		ju_push(out, copy);
	}
	print_json(out);
	json_decref(out);
}

static int show_nodes(const struct cmdline *line)
{
	struct view view = { 0 };
	_cleanup_list_ struct node_status_list picked = { 0 };
	int code, r = view_read(line, true, &view);

	if (r != EXIT_OK)
		return r;
	picked = VIEW_PICK(line, view.status->nodes, "node", &code);
	if (cmdline_has(line, OPT_JSON))
		print_nodes_json(&view, &picked);
	else if (picked.n)
		block_nodes(&view, &picked, cmdline_has(line, 'v'));
	view_done(&view);
	return code;
}

static int status_of_nodes(const struct cmdline *line)
{
	_cleanup_shape_ const struct node_status_list *all = NULL;
	struct view view = { 0 };
	_cleanup_list_ struct node_status_list picked = { 0 };
	int code, r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	all = status_all_nodes(view.status);
	picked = VIEW_PICK(line, *all, "node", &code);
	if (cmdline_has(line, OPT_JSON)) {
		PRINT_LIST_JSON(picked);
	} else if (picked.n) {
		block_node_status(&picked, cmdline_has(line, 'v'));
		if (cmdline_has(line, 'm'))
			block_ipmp_status(&view, &picked);
		view_notes(line, &view);
	}
	view_done(&view);
	return code;
}

static int show_release(const struct cmdline *line)
{
	(void)printf("%s%s\n", cmdline_has(line, 'v') ? "Parhelion " : "", PARHELION_VERSION);
	return EXIT_OK;
}

/* ---- changes ---- */

/* One request for each node that the operands name. */
static int each_node(const struct cmdline *line, const char *op, const json_t *extra, const char *what)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_shape_ const struct node_status_list *all = NULL;
	struct view view = { 0 };
	int missing, r = view_read(line, false, &view);

	if (r != EXIT_OK)
		return r;
	all = status_all_nodes(view.status);
	missing = VIEW_PICK_NAMES(line, streq(op, "evacuate") && !strlist_has(&line->operands, "+") ? *all : view.status->nodes, "node", &names);
	r = requests_each(line, &names, op, "node", extra, what);
	view_done(&view);
	return missing ? missing : r;
}

static const char *const node_properties[] = {
	"privatehostname", "reboot_on_path_failure", "site", "globalzoneshares", "defaultpsetmin", "fence.*", NULL,
};

static int check_fence_settings(const struct cmdline *line, const json_t *props)
{
	struct view view = { 0 };
	int r = view_read(line, true, &view);

	for (size_t i = 0; r == EXIT_OK && i < (cmdline_all(line) ? view.status->nodes.n : line->operands.n); i++) {
		const struct node_status *node = cmdline_all(line) ? view.status->nodes.v[i] : node_find(&view.status->nodes, line->operands.v[i]);

		r = node ? fence_test_settings(line, &view, node->name, props) : EXIT_OK;
	}
	view_done(&view);
	return r;
}

static int fence_test_nodes(const struct cmdline *line)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	struct view view = { 0 };
	int first, r = view_read(line, true, &view);

	if (r != EXIT_OK)
		return r;
	first = VIEW_PICK_NAMES(line, view.status->nodes, "node", &names);
	for (size_t i = 0; i < names.n; i++) {
		r = fence_test(line, &view, names.v[i]);
		first = first ? first : r;
	}
	view_done(&view);
	return first;
}

/* True if the fence agents must be tested again.  Otherwise an error would appear only when a node has to be fenced. */
static bool changes_fencing(const json_t *props)
{
	const char *name;
	json_t *v;

	json_object_foreach((json_t *)props, name, v)
		if (strncmp(name, "fence.", 6) == 0 && *json_string_value(v))
			return true;
	return false;
}

static int set_nodes(const struct cmdline *line)
{
	json_t *props = json_object(), *extra = ju_pack("{so}", "props", props);
	int r = props_read(line, 'p', node_properties, props);

	if (r == EXIT_OK && changes_fencing(props))
		r = check_fence_settings(line, props);
	if (r == EXIT_OK)
		r = each_node(line, "node_set", extra, "set properties of node");
	if (r == EXIT_OK && changes_fencing(props) && fence_test_nodes(line) != EXIT_OK)
		command_note(line, "The properties are set, but fencing would fail now; test it again with clnode fence-test");
	json_decref(extra);
	return r;
}

static int remove_nodes(const struct cmdline *line)       { return each_node(line, "node_remove", NULL, "remove node"); }
static int confirm_nodes(const struct cmdline *line)      { return each_node(line, "node_confirm_off", NULL, "confirm the state of node"); }
static int unquarantine_nodes(const struct cmdline *line) { return each_node(line, "node_unquarantine", NULL, "unquarantine node"); }

/* extra: the other members of the requests "evacuate". */
static void foretell(const struct cmdline *line, const json_t *extra)
{
	_cleanup_(requests_done) struct requests requests = { 0 };
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_(view_done) struct view view = { 0 };
	struct cmdline quiet = *line;

	quiet.quiet = true;
	if (!cmdline_all(line))
		FOR_ALL(node, line->operands)
			strlist_add(&nodes, node);
	else if (view_read(&quiet, false, &view) == EXIT_OK)
		(void)VIEW_PICK_NAMES(&quiet, view.status->nodes, "node", &nodes);
	FOR_ALL(node, nodes) {
		json_t *request = ju_pack("{ss, ss}", "op", "evacuate", "node", node);

		json_object_update(request, (json_t *)extra);
		requests_add(&requests, request, "evacuate node %s", node);
	}
	foretell_evacuation(line, &requests);
}

/* -T: seconds during which no group returns automatically. */
static int evacuate_nodes(const struct cmdline *line)
{
	json_t *extra = json_object();
	int seconds, r;

	if (cmdline_has(line, 'T') && number_parse(cmdline_get(line, 'T'), 0, HOLD_MOST_S, &seconds) < 0)
		r = command_usage(line, "-T takes a number of seconds from 0 to %d, not \"%s\"", HOLD_MOST_S, cmdline_get(line, 'T'));
	else {
		if (cmdline_has(line, 'T'))
			ju_set_int(extra, "seconds", seconds);
		if (cmdline_has(line, OPT_STRICT))
			ju_set_bool(extra, "strict", true);
		foretell(line, extra);
		r = each_node(line, "evacuate", extra, "evacuate node");
	}
	json_decref(extra);
	return r;
}

/* First stops new groups from starting there, then moves the groups away.  The second answer comes when they have left.  A dry run cannot change
 * the node, so its groups are only held off. */
static int standby_nodes(const struct cmdline *line)
{
	bool strict = cmdline_has(line, OPT_STRICT), dry_run = cmdline_has(line, OPT_DRY_RUN);
	json_t *set = ju_pack("{s{ss}}", "props", "standby", strict ? "strict" : "yes");
	json_t *leave = ju_pack("{si,sb,sb}", "seconds", HOLD_MOST_S, "strict", strict, "yields", !strict);
	int r = EXIT_OK;

	foretell(line, leave);
	if (!dry_run) {
		ju_set_int(leave, "seconds", 1);
		r = each_node(line, "node_set", set, "put on standby node");
	}
	if (r == EXIT_OK)
		r = each_node(line, "evacuate", leave, "move the groups away from node");
	json_decref(set);
	json_decref(leave);
	return r;
}

static int unstandby_nodes(const struct cmdline *line)
{
	json_t *set = ju_pack("{s{ss}}", "props", "standby", "");
	int r = each_node(line, "node_set", set, "end the standby of node");

	json_decref(set);
	return r;
}

static int add_node(const struct cmdline *line)
{
	const char *name = line->operands.v[0], *id_text = cmdline_get(line, '4'), *cluster = cmdline_get(line, 'c');
	struct view view = { 0 };
	json_t *body, *links;
	int id = 0, r;

	if (id_text && number_parse(id_text, 1, NODE_ID_MAX, &id) < 0)
		return command_usage(line, "--id takes a number from 1 to %d, not \"%s\"", NODE_ID_MAX, id_text);
	links = links_json(line, 'e');
	if (!links)
		return EXIT_USAGE;
	_cleanup_free_ char *what = xasprintf("add node %s", name);

	r = view_read(line, false, &view);
	if (r == EXIT_OK && cluster && !streq(cluster, view.status->cluster))
		r = command_failed(line, EXIT_INVALID, what, "-c is not the name of this cluster");
	if (r == EXIT_OK && node_find(&view.status->nodes, name))
		r = command_failed(line, EXIT_EXISTS, what, "there is a node of this name already");
	if (r == EXIT_OK) {
		body = ju_pack("{ss, ss, sO}", "op", "node_add", "name", name, "links", links);
		if (id)
			ju_set_int(body, "node_id", id);
		r = request_run(line, body, "%s", what);
	}
	if (r == EXIT_OK)
		r = join_describe(line, name) ?: join_tell_groups(line, name);
	if (r == EXIT_OK && view.status->nodes.n == 1)
		command_note(line, "This cluster had one node and used no interconnect: restart the cluster software on this node once");
	json_decref(links);
	view_done(&view);
	return r;
}

/* ---- containers ---- */

static int each_container(const struct cmdline *line, const char *op, const char *what)
{
	for (size_t i = 0; i < line->operands.n; i++)
		if (!strchr(line->operands.v[i], ':'))
			return command_usage(line, "\"%s\" names no container: write NODE:NAME, such as node1:web", line->operands.v[i]);
	return requests_each(line, &line->operands, op, "name", NULL, what);
}

static int add_containers(const struct cmdline *line)    { return each_container(line, "container_add", "add container"); }
static int remove_containers(const struct cmdline *line) { return each_container(line, "container_remove", "remove container"); }

/* ---- load limits ---- */

static bool has_limit(const struct view *view, const char *node, const char *name)
{
	json_t *limits = infra_below_node(view->table, (unsigned)node_find(&view->status->nodes, node)->id, "loadlimits"), *v;
	size_t n = strlen(name);
	bool found = false;
	const char *key;

	json_object_foreach(limits, key, v)
		found |= strncasecmp(key, name, n) == 0 && key[n] == '.';
	json_decref(limits);
	return found;
}

struct limit_change { const char *op, *verb; bool exists, needs_values; const char *const *properties; };

/* One request for each node: a failure does not affect the others. */
static int change_limit(const struct cmdline *line, const struct limit_change *change, const json_t *props)
{
	const char *name = ju_str_nocase(props, "limitname"), *soft = ju_str_nocase(props, "softlimit"), *hard = ju_str_nocase(props, "hardlimit");
	_cleanup_free_ char *what = xasprintf("%s load limit %s of node", change->verb, name);
	json_t *extra = ju_pack("{ss, ss*, ss*}", "limit", name, "soft", soft, "hard", hard);
	_cleanup_(strlist_done) struct strlist names = { 0 }, fit = { 0 };
	struct view view = { 0 };
	int first, r = view_read(line, true, &view);

	if (r != EXIT_OK) {
		json_decref(extra);
		return r;
	}
	first = VIEW_PICK_NAMES(line, view.status->nodes, "node", &names);
	for (size_t i = 0; i < names.n; i++) {
		_cleanup_free_ char *doing = xasprintf("%s %s", what, names.v[i]);

		if (has_limit(&view, names.v[i], name) == change->exists)
			strlist_add(&fit, names.v[i]);
		else if (change->exists)
			r = command_failed(line, EXIT_NO_OBJECT, doing, "the node has no such load limit");
		else
			r = command_failed(line, EXIT_EXISTS, doing, "the node has a load limit of this name already");
		first = first ? first : r;
	}
	r = requests_each(line, &fit, change->op, "node", extra, what);
	json_decref(extra);
	view_done(&view);
	return first ? first : r;
}

static int limits(const struct cmdline *line, const struct limit_change *change)
{
	json_t *props = json_object();
	int r = props_read(line, 'p', change->properties, props);
	const char *name = ju_str_nocase(props, "limitname");

	if (r == EXIT_OK && (!name || !*name))
		r = command_usage(line, "-p limitname=NAME is missing");
	else if (r == EXIT_OK && change->needs_values && !ju_str_nocase(props, "softlimit") && !ju_str_nocase(props, "hardlimit"))
		r = command_usage(line, "There is nothing to set: -p softlimit= and -p hardlimit= are missing");
	else if (r == EXIT_OK)
		r = change_limit(line, change, props);
	json_decref(props);
	return r;
}

static const char *const limit_properties[] = { "limitname", "softlimit", "hardlimit", NULL };
static const char *const limit_names[] = { "limitname", NULL };

static int create_limits(const struct cmdline *line)
{
	static const struct limit_change create = { "loadlimit_create", "create", false, false, limit_properties };

	return limits(line, &create);
}

static int set_limits(const struct cmdline *line)
{
	static const struct limit_change set = { "loadlimit_set", "set", true, true, limit_properties };

	return limits(line, &set);
}

static int delete_limits(const struct cmdline *line)
{
	static const struct limit_change delete = { "loadlimit_delete", "delete", true, false, limit_names };

	return limits(line, &delete);
}

/* ---- the tables ---- */

#define VERBOSE { 'v', "verbose", NULL, "print more details" }
#define JSON    { OPT_JSON, "json", NULL, "print as JSON" }
#define FORCE   { 'F', "force", NULL, "even if it is not safe" }
#define NODES   .operands = { "node", 0, OPERANDS_MANY, .all = true }
#define SOME    .operands = { "node", 1, OPERANDS_MANY, .all = true }

static const struct option_info list_options[] = { VERBOSE, JSON };
static const struct form list_forms[] = {
	{ "", "v2", NULL, PRIVILEGE_NONE, "list the nodes", list_nodes, NODES },
};
static const struct form show_forms[] = {
	{ "", "v2", NULL, PRIVILEGE_NONE, "show the configuration of the nodes", show_nodes, NODES },
};
static const struct option_info status_options[] = { { 'm', NULL, NULL, "with public network groups" }, VERBOSE, JSON };
static const struct form status_forms[] = {
	{ "", "mv2", NULL, PRIVILEGE_NONE, "show the state of the nodes", status_of_nodes, NODES },
};
static const struct option_info rev_options[] = { { 'v', "verbose", NULL, "with the name of the product" } };
static const struct form rev_forms[] = {
	{ "", "v", NULL, PRIVILEGE_NONE, "print the release on this node", show_release },
};
static const struct option_info set_options[] = {
	{ 'p', "property", "NAME=VALUE", "privatehostname, reboot_on_path_failure, site, globalzoneshares, defaultpsetmin, fence.LEVEL.NAME", true },
	VERBOSE,
};
static const struct form set_forms[] = {
	{ "p", "v", NULL, PRIVILEGE_CHANGE, "set properties of nodes", set_nodes, SOME },
};
static const struct option_info limit_options[] = {
	{ 'p', "property", "NAME=VALUE", "limitname, softlimit, hardlimit; an empty value removes a limit", true }, VERBOSE,
};
static const struct form create_limit_forms[] = {
	{ "p", "v", NULL, PRIVILEGE_CHANGE, "create a load limit of nodes", create_limits, SOME },
};
static const struct form set_limit_forms[] = {
	{ "p", "v", NULL, PRIVILEGE_CHANGE, "change a load limit of nodes", set_limits, SOME },
};
static const struct option_info delete_limit_options[] = { { 'p', "property", "limitname=NAME", "which limit", true }, VERBOSE };
static const struct form delete_limit_forms[] = {
	{ "p", "v", NULL, PRIVILEGE_CHANGE, "delete a load limit of nodes", delete_limits, SOME },
};
static const struct option_info add_options[] = {
	{ 'e', "endpoint", "LINK[,..]", "addresses on the interconnect, each ADDRESS or ADAPTER=ADDRESS" },
	{ '4', "id", "ID", "id of the node (default: the lowest free one)" },
	{ 'c', "clustername", "CLUSTER", "refuse if the cluster has another name" },
	{ 'n', "sponsornode", "NODE", "member through which a new node joins" },
	{ 'i', "input", "FILE", "configuration as XML" },
	{ 'G', "globaldevfs", "FS", "file system of the global devices" },
	DISABLE_OPTION,
	{ OPT_PLAN, "dry-run", NULL, "only check, and show the plan" },
	VERBOSE,
};
static const struct form add_forms[] = {
	{ "", "4c65v", NULL, PRIVILEGE_CHANGE, "check a machine over ssh, make it a node, and start it", clnode_add_machine,
	  .operands = { "node", 1, 1 } },
	{ "e", "4cv", NULL, PRIVILEGE_CHANGE, "add a node to the configuration", add_node, .operands = { "node", 1, 1 } },
	{ "n", "e4civG", NULL, PRIVILEGE_CHANGE, "add this machine with the help of a member", NULL,
	  "joining with -n is not built yet: run the command without -n on a member", .operands = { "node", 0, 1 } },
	{ "i", "e4cvG", NULL, PRIVILEGE_CHANGE, "add a node from a file", xml_input, .operands = { "node", 0, 1 } },
	{ "G", "e4cv", NULL, PRIVILEGE_CHANGE, "add a node with global devices", NULL, "/dev/global needs no file system here",
	  .operands = { "node", 0, 1 } },
};
static const struct option_info remove_options[] = {
	{ 'n', "sponsornode", "NODE", "member through which this machine leaves" },
	{ 'G', "globaldevfs", "FS", "file system of the global devices" },
	FORCE, VERBOSE,
};
static const struct form remove_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "remove nodes from the configuration; they must be down", remove_nodes,
	  .operands = { "node", 1, OPERANDS_MANY } },
	{ "n", "GFv", NULL, PRIVILEGE_CHANGE, "remove this machine through a member", NULL,
	  "leaving with -n is not built yet: run the command without -n on another member", .operands = { "node", 0, 1 } },
	{ "G", "Fv", NULL, PRIVILEGE_CHANGE, "remove a node with global devices", NULL, "/dev/global needs no file system here", SOME },
	{ "F", "v", NULL, PRIVILEGE_CHANGE, "declare nodes off, take them out of all node lists, and remove them",
	  clnode_remove_by_force, .operands = { "node", 1, OPERANDS_MANY } },
};
static const struct option_info rename_options[] = { { 'n', "newnodename", "NAME", "the new name" }, VERBOSE };
static const struct form rename_forms[] = {
	{ "n", "v", NULL, PRIVILEGE_CHANGE, "change the name of a node (default: this one) while the cluster is down", clnode_rename,
	  .operands = { "node", 0, 1 } },
};
static const struct option_info address_options[] = {
	{ 'e', "endpoint", "LINK[,..]", "the new addresses, one for each link: ADDRESS or ADAPTER=ADDRESS" },
};
static const struct form address_forms[] = {
	{ "e", "", NULL, PRIVILEGE_CHANGE, "change the addresses of a stopped node on the interconnect", clnode_set_address,
	  .operands = { "node", 1, 1 } },
};
static const struct option_info copy_key_options[] = { { 'F', "force", NULL, "although this node is not a member" } };
static const struct form copy_key_forms[] = {
	{ "", "F", NULL, PRIVILEGE_CHANGE, "give the key of the cluster to nodes that have missed a rotation", clnode_copy_key,
	  .operands = { "node", 1, OPERANDS_MANY } },
};
static const struct option_info clear_options[] = { FORCE, VERBOSE };
static const struct form clear_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "remove all traces of nodes that are gone for good", remove_nodes, SOME },
	{ "F", "v", NULL, PRIVILEGE_CHANGE, "the same as remove -F", clnode_remove_by_force, .operands = { "node", 1, OPERANDS_MANY } },
};
static const struct option_info evacuate_options[] = { { 'T', "time", "SECONDS", "seconds during which no group returns automatically (default 60)" },
						       VERBOSE,
	{ OPT_STRICT, "strict", NULL, "no group returns in this time, even if no other node is left" },
	DRY_RUN };
static const struct form evacuate_forms[] = {
	{ "", "T8v72", NULL, PRIVILEGE_CHANGE, "move all groups away from nodes", evacuate_nodes, SOME },
};
static const struct option_info standby_options[] = {
	VERBOSE, { OPT_STRICT, "strict", NULL, "keep them free even if no other node is left" }, DRY_RUN,
};
static const struct form standby_forms[] = {
	{ "", "8v72", NULL, PRIVILEGE_CHANGE, "move all groups away, and start none on these nodes until unstandby", standby_nodes, SOME },
};
static const struct option_info verbose_options[] = { VERBOSE };
static const struct form fence_test_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "test the fence agents of nodes; no node is switched off", fence_test_nodes, SOME },
};
static const struct option_info check_stop_options[] = { { OPT_JSON, "json", NULL, "print as JSON" } };
static const struct form check_stop_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "say whether nodes may be stopped now (default: this node)", check_stop_nodes,
	  .operands = { "node", 0, OPERANDS_MANY } },
};
static const struct form confirm_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "confirm that absent nodes are off, so that others take over; if one still runs, data may be destroyed",
	  confirm_nodes, .operands = { "node", 1, OPERANDS_MANY } },
};
static const struct form unstandby_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "allow groups on nodes again", unstandby_nodes, SOME },
};
static const struct form unquarantine_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "let quarantined nodes join again", unquarantine_nodes, SOME },
};
static const struct form add_container_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "let containers be nodes", add_containers, .operands = { "node:name", 1, OPERANDS_MANY } },
};
static const struct form remove_container_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "remove containers that are in no Nodelist", remove_containers,
	  .operands = { "node:name", 1, OPERANDS_MANY } },
};

#define ROWS(o, f) o, ARRAY_SIZE(o), f, ARRAY_SIZE(f)
static const struct command_info subcommands[] = {
	{ "clnode add",          "add a node to the cluster",                     ROWS(add_options, add_forms), .manager = MANAGER_NEVER },
	{ "clnode add-container", "let containers be nodes",                     ROWS(verbose_options, add_container_forms) },
	{ "clnode check-stop",   "say whether nodes may be stopped now",          ROWS(check_stop_options, check_stop_forms) },
	{ "clnode clear",        "remove all traces of a node that is gone",    ROWS(clear_options, clear_forms) },
	{ "clnode confirm-off",  "confirm that absent nodes are off",             ROWS(verbose_options, confirm_forms) },
	{ "clnode copy-key",     "give the key of the cluster to nodes",          ROWS(copy_key_options, copy_key_forms), .manager = MANAGER_NEVER },
	{ "clnode create-loadlimit", "create a load limit of nodes",               ROWS(limit_options, create_limit_forms) },
	{ "clnode delete-loadlimit", "delete a load limit of nodes",     ROWS(delete_limit_options, delete_limit_forms) },
	{ "clnode evacuate",     "move all groups away from nodes",               ROWS(evacuate_options, evacuate_forms), .manager = MANAGER_ANY },
	XML_EXPORT("clnode", "node"),
	{ "clnode fence-test",   "test the fence agents of nodes",          ROWS(verbose_options, fence_test_forms) },
	{ "clnode list",         "list the nodes",                        ROWS(list_options, list_forms) },
	{ "clnode remove",       "remove nodes from the configuration",           ROWS(remove_options, remove_forms) },
	{ "clnode remove-container", "remove containers from the configuration",  ROWS(verbose_options, remove_container_forms) },
	{ "clnode rename",       "change the name of a node",                     ROWS(rename_options, rename_forms), .manager = MANAGER_NEVER },
	{ "clnode set",          "set properties of nodes",                       ROWS(set_options, set_forms) },
	{ "clnode set-address",  "change the addresses of a node",                ROWS(address_options, address_forms), .manager = MANAGER_NEVER },
	{ "clnode set-loadlimit", "change a load limit of nodes",             ROWS(limit_options, set_limit_forms) },
	{ "clnode show",         "show the configuration of the nodes",                ROWS(list_options, show_forms) },
	{ "clnode show-rev",     "print the release on this node",               ROWS(rev_options, rev_forms) },
	{ "clnode standby",     "keep groups off nodes until unstandby",      ROWS(standby_options, standby_forms) },
	{ "clnode status",       "show the state of the nodes",                        ROWS(status_options, status_forms) },
	{ "clnode unquarantine", "let quarantined nodes join again",    ROWS(verbose_options, unquarantine_forms), .manager = MANAGER_ANY },
	{ "clnode unstandby",    "allow groups on nodes again",                ROWS(verbose_options, unstandby_forms) },
};

const struct command_family clnode_family = {
	"clnode", "manage the nodes of the cluster", subcommands, ARRAY_SIZE(subcommands),
};
