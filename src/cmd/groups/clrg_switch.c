/* clresourcegroup: moves groups.  A subcommand is a list of steps.  Each step runs for all groups at the same time; a group whose step fails is left
 * out of the later steps. */
#include "base/json.h"
#include "cmd/groups/clrg.h"
#include "cmd/common/client.h"
#include "cmd/common/props.h"
#include "cmd/common/view.h"
#include "cmd/forecast/foretell.h"
#include "base/reason.h"

#define HOLD_MOST_S 65535       /* documented */

struct plan {
	const struct cmdline *line;
	const struct objects *objects;
	struct strlist nodes;           /* -n */
	struct strlist masters;         /* the nodes where the group is online or coming online */
	const struct step *end;         /* behind the last step */
	bool is_quiet;                  /* it only looks ahead */
};

struct step {
	char letter;                    /* only if this option is given; 0: always */
	const char *op, *what;
	/* Further members of the request beside op and rg; without rg if it has "names", of resources.  NULL: nothing to do for this group. */
	json_t *(*members)(const struct plan *plan, const struct group_config *group);
};

static bool is_master(const struct plan *plan, const char *node)
{
	return strlist_has(&plan->masters, node);
}

static json_t *nothing_more(const struct plan *plan, const struct group_config *group)
{
	(void)plan;
	(void)group;
	return json_object();
}

static json_t *with_kill(const struct plan *plan, const struct group_config *group)
{
	(void)group;
	return cmdline_has(plan->line, 'k') ? ju_pack("{sb}", "kill", true) : json_object();
}

static json_t *switch_to(json_t *nodes /* taken */, bool preferred)
{
	return ju_pack("{ss, so, sb}", "op", "group_switch", "nodes", nodes, "preferred", preferred);
}

/* ---- what each step asks for ---- */

static json_t *resources_of(const struct plan *plan, const struct group_config *group, bool monitor)
{
	json_t *names = json_array();

	(void)plan;
	FOR_ALL(rs, group->resources)
		if (!resource_is_on_everywhere(rs, monitor))
			ju_push(names, ju_string(rs->name));
	if (json_array_size(names))
		return ju_pack("{so, sb}", "names", names, "monitor", monitor);
	json_decref(names);
	return NULL;
}

static json_t *disabled_ones(const struct plan *plan, const struct group_config *group)    { return resources_of(plan, group, false); }
static json_t *unmonitored_ones(const struct plan *plan, const struct group_config *group) { return resources_of(plan, group, true); }

/* The first members in the order of the Nodelist, up to the wanted number. */
static void add_preferred(const struct plan *plan, const struct group_config *group, size_t wanted, json_t *ret)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	strlist_split(&nodes, group_prop(group, "Nodelist"), ",");
	for (size_t i = 0; i < nodes.n && json_array_size(ret) < wanted; i++)
		if (status_find_node(plan->objects->status, nodes.v[i]).member && !is_master(plan, nodes.v[i]))
			ju_push(ret, ju_string(nodes.v[i]));
}

/* Its present nodes plus those of -n. */
static json_t *more_masters(const struct plan *plan, const struct group_config *group)
{
	size_t wanted = strtoul(group_prop(group, "Desired_primaries"), NULL, 10), now = plan->masters.n;
	json_t *nodes;

	if (!plan->nodes.n && !now)
		return switch_to(json_array(), true);
	if (!plan->nodes.n && now >= wanted)
		return NULL;
	nodes = strings_json(&plan->masters);
	for (size_t i = 0; i < plan->nodes.n; i++)
		if (!is_master(plan, plan->nodes.v[i]))
			ju_push(nodes, ju_string(plan->nodes.v[i]));
	if (!plan->nodes.n)
		add_preferred(plan, group, wanted, nodes);
	return switch_to(nodes, false);
}

static json_t *these_masters(const struct plan *plan, const struct group_config *group)
{
	const struct group_status *status = FIND(plan->objects->status->groups, name, group->name) ?: &no_group_status;
	json_t *request = switch_to(strings_json(&plan->nodes), false);

	if (plan->is_quiet)
		return with_force(plan->line, request);
	/* The cluster refuses the switch only if a new check finds the cause. */
	if (reason_kind(status->reason.code) == REASON_START_FAILED && strlist_has(&plan->nodes, status->reason.node) && plan->masters.n &&
	    !is_master(plan, status->reason.node))
		command_note(plan->line, "The last start of %s on %s has failed", group->name, status->reason.node);
	return with_force(plan->line, request);
}

/* Its present nodes without those of -n; without -n: none. */
static json_t *fewer_masters(const struct plan *plan, const struct group_config *group)
{
	json_t *left = json_array();

	(void)group;
	FOR_ALL(node, plan->masters)
		if (!strlist_has(&plan->nodes, node))
			ju_push(left, ju_string(node));
	if (!plan->nodes.n) {
		json_decref(left);
		return json_object();
	}
	if (json_array_size(left) < plan->masters.n)
		return switch_to(left, false);
	json_decref(left);
	return NULL;                    /* the group is not online on these nodes */
}

/* The nodes where it is online, or those of -n; with "+" only groups that are online. */
static json_t *masters_again(const struct plan *plan, const struct group_config *group)
{
	(void)group;
	if (plan->nodes.n)
		return ju_pack("{so}", "nodes", strings_json(&plan->nodes));
	if (!plan->masters.n && cmdline_all(plan->line))
		return NULL;
	return ju_pack("{so}", "nodes", strings_json(&plan->masters));
}

/* ---- carrying it out ---- */

/* NULL: the step has nothing to do for this group. */
static json_t *request_of(const struct step *step, struct plan *plan, const struct group_config *group)
{
	json_t *body, *members;

	if (step->letter && !cmdline_has(plan->line, step->letter))
		return NULL;
	group_masters(plan->objects, group->name, &plan->masters);
	members = step->members(plan, group);
	strlist_done(&plan->masters);
	if (!members)
		return NULL;
	body = ju_pack("{ss, ss*}", "op", step->op, "rg", json_object_get(members, "names") ? NULL : group->name);
	json_object_update(body, members);
	json_decref(members);
	return body;
}

static void add_request(const struct step *step, struct plan *plan, const struct group_config *group, struct requests *requests,
			struct group_config_list *asked)
{
	json_t *body = request_of(step, plan, group), *rest;

	if (!body)
		return;
	rest = json_array();
	plan->is_quiet = true;
	for (const struct step *later = step + 1; later < plan->end; later++)
		json_array_append_new(rest, request_of(later, plan, group));    /* ignores NULL */
	plan->is_quiet = false;
	requests_add(requests, with_sequel(body, group->name, rest), "%s %s", step->what, group->name);
	LIST_ADD(*asked, group);
}

/* A file server goes offline after the groups that use its files. */
static bool comes_last(const struct step *step, const struct group_config *group)
{
	FOR_ALL(rs, group->resources)
		if (streq(step->op, "group_offline") && text_after(rs->type, "DCS.filesystem"))
			return true;
	return false;
}

/* A group whose request failed is left out from now on. */
static int run_step(const struct step *step, struct plan *plan, struct group_config_list *groups, bool last)
{
	_cleanup_(requests_done) struct requests requests = { 0 };
	_cleanup_list_ struct group_config_list asked = { 0 };
	int r;

	FOR_ALL(group, *groups)
		if (comes_last(step, group) == last)
			add_request(step, plan, group, &requests, &asked);
	r = requests_run(plan->line, &requests);
	for (size_t i = 0; i < asked.n; i++)
		if (requests.v[i].code != EXIT_OK)
			LIST_DROP(group, *groups, group == asked.v[i]);
	return r;
}

static int run_steps(const struct cmdline *line, const struct step *steps, size_t n)
{
	struct objects objects = { 0 };
	struct plan plan = { .line = line, .objects = &objects, .end = steps + n };
	_cleanup_list_ struct group_config_list groups = { 0 };
	int missing, first = EXIT_OK, r = objects_read(line, &objects);

	if (r != EXIT_OK)
		return r;
	r = nodes_given(line, &objects, 'n', &plan.nodes);
	groups = groups_picked(line, &objects, &missing);
	if (cmdline_all(line) && !cmdline_has(line, 'u') && strchr(line->form->may, 'u'))       /* "+" skips suspended groups, unless -u is given */
		LIST_DROP(group, groups, group_is_suspended(group));
	for (size_t i = 0; r == EXIT_OK && i < n && !exit_is_hopeless(first); i++)
		if (!steps[i].letter || cmdline_has(line, steps[i].letter)) {
			int one = run_step(&steps[i], &plan, &groups, false), servers = run_step(&steps[i], &plan, &groups, true);

			first = first ?: one ?: servers;
		}
	strlist_done(&plan.nodes);
	objects_done(&objects);
	return r ? r : missing ? missing : first;
}

/* ---- the subcommands ---- */

#define MAKE_READY \
	{ 'M', "group_manage",    "manage resource group",                 nothing_more }, \
	{ 'e', "resource_enable", "enable the resources of group",         disabled_ones }, \
	{ 'm', "resource_enable", "enable the monitors of resource group", unmonitored_ones }

static const struct step online_steps[]   = { MAKE_READY, { 0, "group_switch", "bring online resource group", more_masters } };
static const struct step switch_steps[]   = { MAKE_READY, { 0, "group_switch", "switch resource group", these_masters } };
static const struct step offline_steps[]  = { { 0, "group_offline", "take offline resource group", fewer_masters } };
static const struct step restart_steps[]  = { { 0, "group_restart", "restart resource group", masters_again } };
static const struct step manage_steps[]   = { { 0, "group_manage", "manage resource group", nothing_more } };
static const struct step unmanage_steps[] = { { 0, "group_unmanage", "unmanage resource group", nothing_more } };
static const struct step remaster_steps[] = { { 0, "group_remaster", "remaster resource group", nothing_more } };
static const struct step suspend_steps[]  = { { 0, "group_suspend", "suspend resource group", with_kill } };
static const struct step resume_steps[]   = { { 0, "group_resume", "resume resource group", nothing_more } };
static const struct step quiesce_steps[]  = { { 0, "group_quiesce", "quiesce resource group", with_kill } };

int clrg_online(const struct cmdline *line)   { return run_steps(line, online_steps, ARRAY_SIZE(online_steps)); }
int clrg_switch(const struct cmdline *line)   { return run_steps(line, switch_steps, ARRAY_SIZE(switch_steps)); }
int clrg_offline(const struct cmdline *line)  { return run_steps(line, offline_steps, ARRAY_SIZE(offline_steps)); }
int clrg_restart(const struct cmdline *line)  { return run_steps(line, restart_steps, ARRAY_SIZE(restart_steps)); }
int clrg_manage(const struct cmdline *line)   { return run_steps(line, manage_steps, ARRAY_SIZE(manage_steps)); }
int clrg_unmanage(const struct cmdline *line) { return run_steps(line, unmanage_steps, ARRAY_SIZE(unmanage_steps)); }
int clrg_remaster(const struct cmdline *line) { return run_steps(line, remaster_steps, ARRAY_SIZE(remaster_steps)); }
int clrg_suspend(const struct cmdline *line)  { return run_steps(line, suspend_steps, ARRAY_SIZE(suspend_steps)); }
int clrg_resume(const struct cmdline *line)   { return run_steps(line, resume_steps, ARRAY_SIZE(resume_steps)); }
int clrg_quiesce(const struct cmdline *line)  { return run_steps(line, quiesce_steps, ARRAY_SIZE(quiesce_steps)); }

/* All groups. */
int clrg_evacuate(const struct cmdline *line)
{
	_cleanup_(requests_done) struct requests requests = { 0 };
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	struct objects objects = { 0 };
	int seconds = 60, r = objects_read(line, &objects);

	if (cmdline_has(line, 'T') && number_parse(cmdline_get(line, 'T'), 0, HOLD_MOST_S, &seconds) < 0)
		r = command_usage(line, "-T takes a number of seconds from 0 to %d, not \"%s\"", HOLD_MOST_S, cmdline_get(line, 'T'));
	if (r == EXIT_OK && line->operands.n && !cmdline_all(line))
		r = command_usage(line, "evacuate moves all groups: give \"+\" or no group");
	if (r == EXIT_OK)
		r = nodes_given(line, &objects, 'n', &nodes);
	for (size_t i = 0; r == EXIT_OK && i < nodes.n; i++)
		requests_add(&requests, ju_pack("{ss, ss, si}", "op", "evacuate", "node", nodes.v[i], "seconds", seconds),
			     "evacuate node %s", nodes.v[i]);
	objects_done(&objects);
	return r ? r : evacuation_run(line, &requests);
}
