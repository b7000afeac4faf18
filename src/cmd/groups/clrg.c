/* clresourcegroup: resource groups.  Each subcommand has its own table, at the end. */
#include "cmd/groups/clrg.h"

#include <stdio.h>

#include "base/json.h"
#include "cmd/status/cl_blocks.h"
#include "cmd/cmd.h"
#include "cmd/common/print.h"
#include "cmd/groups/rgm_blocks.h"
#include "cmd/config/xml.h"

struct group_config_list groups_picked(const struct cmdline *line, const struct objects *objects, int *ret_code)
{
	return VIEW_PICK(line, objects->config->groups, "resource group", ret_code);
}

/* ---- listings ---- */

typedef void print_fn(const struct cmdline *line, const struct objects *objects, const struct filter *filter, const struct group_config_list *groups);

static void print_list(const struct cmdline *line, const struct objects *objects, const struct filter *filter, const struct group_config_list *groups)
{
	(void)filter;
	if (cmdline_has(line, OPT_JSON))
		PRINT_LIST_JSON(*groups);
	else if (cmdline_has(line, 'v'))
		table_groups(objects, groups);
	else
		FOR_ALL(group, *groups)
			(void)printf("%s\n", group->name);
}

static void print_show(const struct cmdline *line, const struct objects *objects, const struct filter *filter, const struct group_config_list *groups)
{
	_cleanup_(strlist_done) struct strlist props = { 0 };

	(void)objects;
	(void)filter;
	if (cmdline_has(line, OPT_JSON))
		PRINT_LIST_JSON(*groups);
	else if (groups->n && cmdline_list(line, 'p', &props) == 0)
		block_groups(groups, &props, cmdline_has(line, 'v'));
}

static void print_status(const struct cmdline *line, const struct objects *objects, const struct filter *filter,
			 const struct group_config_list *groups)
{
	_cleanup_json_ json_t *json = json_array();
	_cleanup_shape_ const struct group_status_list *status = NULL;

	FOR_ALL(group, *groups)
		if (group_status(objects, group->name)->json)
			ju_push(json, on_nodes(group_status(objects, group->name)->json, &filter->nodes));
	if (cmdline_has(line, OPT_JSON)) {
		print_json(json);
		return;
	}
	status = group_status_list_read(json);
	if (status->n)
		block_group_status(status);
	for (size_t i = 0; cmdline_has(line, 'v') && i < status->n; i++)
		(void)printf("%s: %s%s", status->v[i]->name, *status->v[i]->why ? status->v[i]->why : "-", i + 1 < status->n ? "\n" : "\n\n");
	view_notes(line, &(struct view) { .status = objects->status });
}

static int listing(const struct cmdline *line, print_fn *print)
{
	struct objects objects = { 0 };
	struct filter filter = { 0 };
	_cleanup_list_ struct group_config_list groups = { 0 };
	int missing, r = objects_read(line, &objects);

	if (r != EXIT_OK)
		return r;
	groups = groups_picked(line, &objects, &missing);
	r = filter_read(line, &objects, &filter);
	LIST_DROP(group, groups, !filter_group(&filter, &objects, group));
	if (r == EXIT_OK)
		print(line, &objects, &filter, &groups);
	filter_done(&filter);
	objects_done(&objects);
	return r ? r : missing;
}

static int list_groups(const struct cmdline *line)      { return listing(line, print_list); }
static int show_groups(const struct cmdline *line)      { return listing(line, print_show); }
static int status_of_groups(const struct cmdline *line) { return listing(line, print_status); }

/* ---- the tables ---- */

#define VERBOSE   { 'v', "verbose", NULL, "print more details" }
#define JSON      { OPT_JSON, "json", NULL, "print as JSON" }
#define NODES     { 'n', "node", "NODE[,..]", "nodes" }
#define PROPERTY  { 'p', "property", "NAME=VALUE", "a property; += and -= change a list", true }
#define SCALABLE  { 'S', "scalable", NULL, "online on all its nodes (sets Maximum_primaries and Desired_primaries to their number)" }
#define SUSPENDED { 'u', "suspended", NULL, "with +: also groups whose recovery is suspended" }
#define KILL      { 'k', "kill", NULL, "kill running methods" }
#define READY \
	{ 'e', "enable", NULL, "enable the resources first" }, { 'm', "monitor", NULL, "enable the monitors first" }, \
	{ 'M', "manage", NULL, "manage the groups first" }
#define FILTERS \
	{ 'n', "node", "NODE[,..]", "only groups with one of these nodes in the Nodelist; status: only these nodes" }, \
	{ 'r', "resource", "R[,..]", "only groups with one of these resources" }, \
	{ 's', "state", "STATE[,..]", "only groups in one of these states" }, \
	{ 't', "type", "TYPE[,..]", "only groups with a resource of one of these types" }
#define ANY       .operands = { "group", 0, OPERANDS_MANY, .all = true }
#define SOME      .operands = { "group", 1, OPERANDS_MANY, .all = true }
#define NEW       .operands = { "group", 1, OPERANDS_MANY }

static const struct option_info nodes_options[] = { NODES, SCALABLE, VERBOSE };
static const struct form add_node_forms[] = {
	{ "n", "Sv", NULL, PRIVILEGE_CHANGE, "append nodes to the Nodelist of groups", clrg_add_nodes, SOME, .as_one = true },
};
static const struct form remove_node_forms[] = {
	{ "n", "Sv", NULL, PRIVILEGE_CHANGE, "remove nodes from the Nodelist of groups", clrg_remove_nodes, SOME, .as_one = true },
};
static const struct option_info create_options[] = {
	{ 'n', "node", "NODE[,..]", "nodes in order of preference (default: all)" }, PROPERTY, SCALABLE,
	{ 'i', "input", "FILE", "configuration as XML" }, VERBOSE,
};
static const struct form create_forms[] = {
	{ "", "npSv", NULL, PRIVILEGE_CHANGE, "create groups, unmanaged and empty", clrg_create, NEW, .as_one = true },
	{ "i", "npSv", NULL, PRIVILEGE_CHANGE, "create groups from a file", xml_input, ANY, .as_one = true },
};
static const struct option_info delete_options[] = {
	{ 'F', "force", NULL, "also delete their resources, and references to them" }, VERBOSE, DRY_RUN,
};
static const struct form delete_forms[] = {
	{ "", "v72", NULL, PRIVILEGE_CHANGE, "delete groups that are offline and empty", clrg_delete, SOME, .as_one = true },
	{ "F", "v72", NULL, PRIVILEGE_CHANGE, "delete groups with their resources", clrg_delete_forced, SOME },
};
static const struct option_info evacuate_options[] = {
	NODES, { 'T', "time", "SECONDS", "seconds during which no group returns automatically (default 60)" }, VERBOSE, DRY_RUN,
};
static const struct form evacuate_forms[] = {
	{ "n", "Tv72", NULL, PRIVILEGE_CHANGE, "move all groups away from nodes", clrg_evacuate, .operands = { OPERAND_ALL, 0, 1 } },
};
static const struct option_info explain_options[] = { JSON };
static const struct form explain_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "explain the place of groups: why here, why not elsewhere, what they wait for", clrg_explain, SOME },
};
static const struct option_info list_options[] = { FILTERS, VERBOSE, JSON };
static const struct form list_forms[] = {
	{ "", "nrstv2", NULL, PRIVILEGE_NONE, "the names of groups", list_groups, ANY },
};
static const struct form status_forms[] = {
	{ "", "nrstv2", NULL, PRIVILEGE_NONE, "show the state of groups", status_of_groups, ANY },
};
static const struct option_info show_options[] = { FILTERS, { 'p', "property", "NAME[,..]", "only these properties" }, VERBOSE, JSON };
static const struct form show_forms[] = {
	{ "", "nrstpv2", NULL, PRIVILEGE_NONE, "show the configuration of groups", show_groups, ANY },
};
static const struct option_info verbose_options[] = { VERBOSE };
static const struct option_info dry_run_options[] = { VERBOSE, DRY_RUN };
static const struct form manage_forms[] = {
	{ "", "v72", NULL, PRIVILEGE_CHANGE, "manage groups", clrg_manage, SOME },
};
static const struct form unmanage_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "unmanage groups that are offline, with all resources disabled", clrg_unmanage, SOME },
};
static const struct option_info offline_options[] = { NODES, SUSPENDED, VERBOSE, DRY_RUN };
static const struct form offline_forms[] = {
	{ "", "nuv72", NULL, PRIVILEGE_CHANGE, "take groups offline, on these nodes or on all", clrg_offline, SOME },
};
static const struct option_info online_options[] = { READY, NODES, SUSPENDED, VERBOSE, DRY_RUN };
static const struct form online_forms[] = {
	{ "", "emMnuv72", NULL, PRIVILEGE_CHANGE, "bring groups online, on these nodes or on those they prefer", clrg_online, SOME },
};
static const struct option_info switch_options[] = { READY, NODES, SUSPENDED, FORCE_SWITCH, VERBOSE, DRY_RUN };
static const struct form switch_forms[] = {
	{ "n", "emMu8v72", NULL, PRIVILEGE_CHANGE, "bring groups online on exactly these nodes", clrg_switch, SOME },
};
static const struct form restart_forms[] = {
	{ "", "nuv72", NULL, PRIVILEGE_CHANGE, "stop and start groups where they are online", clrg_restart, SOME },
};
static const struct option_info remaster_options[] = { SUSPENDED, VERBOSE, DRY_RUN };
static const struct form remaster_forms[] = {
	{ "", "uv72", NULL, PRIVILEGE_CHANGE, "move groups to their preferred nodes", clrg_remaster, SOME },
};
static const struct option_info kill_options[] = { KILL, VERBOSE };
static const struct form quiesce_forms[] = {
	{ "", "v", NULL, PRIVILEGE_CHANGE, "wait for running methods and start no new ones", clrg_quiesce, SOME },
	{ "k", "v", NULL, PRIVILEGE_CHANGE, "quiesce groups, and kill their methods", clrg_quiesce, SOME },
};
static const struct option_info suspend_options[] = { KILL, VERBOSE, DRY_RUN };
static const struct form suspend_forms[] = {
	{ "", "v72", NULL, PRIVILEGE_CHANGE, "suspend automatic recovery", clrg_suspend, SOME },
	{ "k", "v", NULL, PRIVILEGE_CHANGE, "suspend automatic recovery, and kill the methods", clrg_suspend, SOME },
};
static const struct form resume_forms[] = {
	{ "", "v72", NULL, PRIVILEGE_CHANGE, "resume automatic recovery", clrg_resume, SOME },
};
static const struct option_info set_options[] = { { 'n', "node", "NODE[,..]", "the Nodelist" }, PROPERTY, VERBOSE };
static const struct form set_forms[] = {
	{ "", "npv", "np", PRIVILEGE_CHANGE, "change the properties of groups", clrg_set, SOME, .as_one = true },
};

#define ROWS(o, f) o, ARRAY_SIZE(o), f, ARRAY_SIZE(f)
static const struct command_info subcommands[] = {
	{ "clresourcegroup add-node",    "append nodes to the Nodelist of groups",         ROWS(nodes_options, add_node_forms) },
	{ "clresourcegroup create",      "make groups",                         ROWS(create_options, create_forms) },
	{ "clresourcegroup delete",      "delete groups",                       ROWS(delete_options, delete_forms) },
	{ "clresourcegroup evacuate",    "move all groups away from nodes",     ROWS(evacuate_options, evacuate_forms), .manager = MANAGER_ANY },
	XML_EXPORT("clresourcegroup", "group"),
	{ "clresourcegroup explain",     "explain the place of groups",       ROWS(explain_options, explain_forms) },
	{ "clresourcegroup list",        "the names of groups",                 ROWS(list_options, list_forms) },
	{ "clresourcegroup manage",      "manage groups",                       ROWS(dry_run_options, manage_forms), .manager = MANAGER_ANY },
	{ "clresourcegroup offline",     "take groups offline",                 ROWS(offline_options, offline_forms), .manager = MANAGER_ANY },
	{ "clresourcegroup online",      "bring groups online",                 ROWS(online_options, online_forms), .manager = MANAGER_ANY },
	{ "clresourcegroup quiesce", "wait for running methods and start no new ones", ROWS(kill_options, quiesce_forms), .manager = MANAGER_ANY },
	{ "clresourcegroup remaster",    "move groups to their preferred nodes",    ROWS(remaster_options, remaster_forms), .manager = MANAGER_ANY },
	{ "clresourcegroup remove-node", "remove nodes from the Nodelist of groups",         ROWS(nodes_options, remove_node_forms) },
	{ "clresourcegroup restart",     "stop and start groups",               ROWS(offline_options, restart_forms), .manager = MANAGER_ANY },
	{ "clresourcegroup resume",      "resume automatic recovery",           ROWS(dry_run_options, resume_forms), .manager = MANAGER_ANY },
	{ "clresourcegroup set",         "change the properties of groups",     ROWS(set_options, set_forms) },
	{ "clresourcegroup show",        "show the configuration of groups",         ROWS(show_options, show_forms) },
	{ "clresourcegroup status",      "show the state of groups",             ROWS(list_options, status_forms) },
	{ "clresourcegroup suspend",     "suspend automatic recovery",          ROWS(suspend_options, suspend_forms), .manager = MANAGER_ANY },
	{ "clresourcegroup switch",      "switch groups to nodes",              ROWS(switch_options, switch_forms), .manager = MANAGER_ANY },
	{ "clresourcegroup unmanage",    "unmanage groups",                     ROWS(verbose_options, unmanage_forms), .manager = MANAGER_ANY },
};

const struct command_family clresourcegroup_family = {
	"clresourcegroup", "resource groups", subcommands, ARRAY_SIZE(subcommands), NULL, 0,
};
