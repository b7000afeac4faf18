/* Why a group is where it is, why not elsewhere, what it waits for, and the cure.  The functions that decide (placement.c, decide.c) give
 * the answers, so the explanation always matches what the cluster does. */
#include "core/rgm/decide.h"
#include "core/rgm/deps.h"
#include "core/rgm/links.h"
#include "core/rgm/method_order.h"
#include "core/rgm/placement.h"
#include "core/rgm/services.h"

#include <stdio.h>

static json_t *verdict(const char *is, const char *why)
{
	return ju_pack("{ss,ss}", "verdict", is, "why", why);
}

/* A suspended group is also quiesced, so the callers check for suspension first. */
static bool is_suspended(const struct rgm_rg *rg)
{
	return rg_prop_bool(rg, "Suspend_automatic_recovery");
}

/* The node of the set that comes first in the Nodelist. */
static uint32_t first_of(const struct rgm_rg *rg, nodeset set)
{
	for (size_t i = 0; i < rg->node_count; i++)
		if (nodeset_has(set, rg->nodelist[i]))
			return rg->nodelist[i];
	return 0;
}

static json_t *here(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, nodeset want)
{
	char why[WHY_NOT_SIZE];
	_cleanup_free_ char *text = NULL;

	if (rg_must_leave(rgm, rg, id, why)) {
		text = xasprintf("the group must leave: %s", why);
		return verdict("here", text);
	}
	if (nodeset_has(rg->all.restart, id))
		return verdict("here", "a restart is pending");
	if (nodeset_has(want, id))
		return verdict("here", "no reason to move it");
	if (rg->all.admin_offline)
		return verdict("here", "the group must leave: it was switched off");
	text = xasprintf("it should run on %s", want ? rgm_node_name(rgm, first_of(rg, want)) : "no node");
	return verdict("here", text);
}

/* The node can run the group.  Why is the group not there? */
static json_t *could(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, nodeset want)
{
	uint32_t chosen = first_of(rg, want);
	_cleanup_free_ char *text = NULL;

	if (rg->all.admin_offline)
		return verdict("could", "but the group was switched off");
	if (rgm->node[id].cut_off && rg_needs_network(rg))
		return verdict("could", "but it has no public network, so clients would not reach the group");
	if (rg->all.intent == INTENT_SWITCH)
		text = xasprintf("but the group was switched to %s", rgm_node_name(rgm, chosen));
	else if (!rg_recovers(rg))
		return verdict("could", is_suspended(rg) ? "but automatic recovery is suspended: the group does not start by itself"
							 : "but the group was quiesced: it does not start by itself");
	else if (chosen)
		text = xasprintf("but %s is preferred: %s", rgm_node_name(rgm, chosen), rg_preferred_because(rgm, rg, chosen, id));
	else
		return verdict("could", "but Desired_primaries is 0");
	return verdict("could", text);
}

static json_t *about_node(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, nodeset want)
{
	bool is_here = (RG_MASK_HERE | IN(RG_PENDING_OFFLINE)) & IN(rg->all.on[id].state);
	char why[WHY_NOT_SIZE];
	enum reason_kind kind;
	json_t *o;

	if (!rg->managed)
		o = verdict("not", "the group is unmanaged");
	else if (RG_MASK_HERE & IN(rg->all.on[id].state))
		o = here(rgm, rg, id, want);
	else if (rg->all.on[id].state == RG_PENDING_OFFLINE)
		o = verdict("here", "the group is going offline");
	else if ((kind = rg_why_not(rgm, rg, id, why)))
		o = ju_pack("{ss,ss,ss}", "verdict", "not", "why", why, "code", reason_rows[kind].code);
	else if (nodeset_has(want, id))
		o = verdict("next", rg->all.intent == INTENT_SWITCH ? "the group was switched here" : "best node that can run the group");
	else
		o = could(rgm, rg, id, want);
	if (rg->managed && !is_here && (kind = rg_cannot_take_over(rgm, rg, id, why))) {
		ju_set_str(o, "no_takeover", why);
		ju_set_str(o, "no_takeover_code", reason_rows[kind].code);
	}
	ju_set_str(o, "node", rgm_node_name(rgm, id));
	ju_set_str(o, "state", rg_state_names[rg->managed ? rg->all.on[id].state : RG_UNMANAGED]);
	ju_set_int(o, "failed_starts", rg_recent_failures(rgm, rg, id));
	ju_set_bool(o, "gave_over", rg->all.on[id].gave_over && rg->all.on[id].gave_over + rg_prop_int(rg, "Pingpong_interval") * 1000 > rgm->now_ms);
	return o;
}

/* ---- what it waits for ---- */

#define NO_ACTION "no action needed"
#define IF_ASKED  NO_ACTION ", unless cluster status asks for one"      /* for waits on a lost node, whose fencing may fail */

static void waits(json_t *list, const char *cure, const char *fmt, ...) _printf_(3, 4);
static void waits(json_t *list, const char *cure, const char *fmt, ...)
{
	_cleanup_free_ char *what = XFORMAT(fmt);

	ju_push(list, ju_pack("{ss,ss}", "what", what, "cure", cure));
}

/* The last step of the cure of this reason.  Caller frees. */
static char *cure_command(enum reason_kind kind, const struct rgm_rg *rg)
{
	return xasprintf("clresourcegroup %s %s", reason_rows[kind].subcommand, rg->name);
}

static bool is_on_lost_node(const struct rgm *rgm, nodeset nodes)
{
	FOR_EACH_NODE(id, nodes)
		if (rgm->node[id].state == NODE_LOST)
			return true;
	return false;
}

static char *cure_of_dependency(const struct rgm_rs *rs, const struct rs_dep *dep, uint32_t id)
{
	const struct rgm_rs *p = dep->target;

	if (!p)
		return xasprintf("resource %s does not exist: create it, or remove it from the list of dependencies", dep->name);
	if (!switch_nodes(p, &p->enabled))
		return xasprintf("clresource enable %s", p->name);
	if (!(switch_nodes(p, &p->enabled) & dep_scope(rs, dep, id)))
		return xasprintf("clresource enable -n %s %s", rgm_node_name(rs->rg->rgm, id), p->name);
	return xasprintf("clresourcegroup explain %s", p->rg->name);
}

static const struct { enum rs_state state; const char *what; } stages[] = {
	{ RS_STARTING, "is starting" }, { RS_STOPPING, "is stopping" },
};

/* True: the resource stops only after another one. */
static bool stop_waits(const struct rgm *rgm, const struct rgm_rs *rs, uint32_t id, json_t *list)
{
	uint32_t at;
	const struct rgm_rs *user = rs_stops_after(rs, id, false, &at);
	const char *node = rgm_node_name(rgm, id), *there = user ? rgm_node_name(rgm, at) : "";

	if (!user)
		return false;
	if (rgm->node[at].state == NODE_LOST)
		waits(list, IF_ASKED, "resource %s waits to stop on %s until %s, which may run %s, is fenced or its lease has expired", rs->name,
		      node, there, user->name);
	else
		waits(list, NO_ACTION, "resource %s waits to stop on %s until %s has stopped on %s", rs->name, node, user->name, there);
	return true;
}

static void resource_waits(const struct rgm *rgm, const struct rgm_rs *rs, uint32_t id, json_t *list)
{
	const struct rs_dep *dep = rs_enabled(rs, id) && (RG_MASK_HERE & IN(rs->rg->all.on[id].state)) && rs->all.on[id].state == RS_OFFLINE ?
					   rs_waits_for(rs, id) : NULL;
	const char *node = rgm_node_name(rgm, id);
	_cleanup_free_ char *cure = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(stages); i++)
		if (rs->all.on[id].state == stages[i].state && (rs->all.on[id].state != RS_STOPPING || !stop_waits(rgm, rs, id, list)))
			waits(list, NO_ACTION, "resource %s %s on %s", rs->name, stages[i].what, node);
	if (rs->all.on[id].state == RS_STOP_FAILED) {
		cure = xasprintf("kill leftover processes of %s on %s by hand, then clresource clear -n %s %s", rs->name, node, node, rs->name);
		waits(list, cure, "resource %s failed to stop on %s: the group cannot move until this is cleared", rs->name, node);
	} else if (rs->all.on[id].state == RS_START_FAILED) {
		cure = xasprintf("remove the cause, then clresourcegroup restart -n %s %s", node, rs->rg->name);
		waits(list, cure, "resource %s failed to start on %s", rs->name, node);
	} else if (rs->all.on[id].state == RS_MONITOR_FAILED) {
		cure = xasprintf("remove the cause, then clresource unmonitor %s, clresource monitor %s", rs->name, rs->name);
		waits(list, cure, "the monitor of resource %s failed to start on %s", rs->name, node);
	} else if (dep) {
		cure = cure_of_dependency(rs, dep, id);
		waits(list, cure, "resource %s waits on %s until %s is online%s (%s dependency)", rs->name, node, dep->name,
		      nodeset_count(dep_nodes(rs, dep, id)) == 1 ? " there" : "", dep_kind_names[dep->kind]);
	}
}

static bool failed_too_often(const struct rgm *rgm, const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->node_count; i++)
		if (rg_recent_failures(rgm, rg, rg->nodelist[i]) >= FAILURES_PER_NODE)
			return true;
	return false;
}

/* The target of a strong positive affinity that will not be online anywhere. */
static const struct rgm_rg *missing_target(const struct rgm *rgm, const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->link_count; i++)
		if (IN(rg->links[i].kind) & (IN(LINK_POSITIVE) | IN(LINK_DELEGATED)) && rg->links[i].target && !rg_goal(rgm, rg->links[i].target))
			return rg->links[i].target;
	return NULL;
}

static void nowhere(const struct rgm *rgm, const struct rgm_rg *rg, json_t *list)
{
	const struct rgm_rg *target = missing_target(rgm, rg);
	_cleanup_free_ char *elsewhere = target ? xasprintf("clresourcegroup explain %s", target->name) : NULL;
	_cleanup_free_ char *online = cure_command(REASON_QUIESCED, rg), *again = cure_command(REASON_GIVEN_UP, rg);
	_cleanup_free_ char *anew = xasprintf("remove the cause of the failed start, then %s", again);
	_cleanup_free_ char *resume = cure_command(REASON_SUSPENDED, rg);
	_cleanup_free_ char *desired = xasprintf("clresourcegroup set -p Desired_primaries=1 %s", rg->name);

	if (rg->all.admin_offline)
		waits(list, online, "the group was switched off, and stays offline until you bring it online");
	else if (is_suspended(rg))
		waits(list, resume, "automatic recovery is suspended: the group does not start by itself");
	else if (rg->all.quiesced)
		waits(list, online, "the group was quiesced: it does not start by itself until a node joins or leaves the cluster");
	else if (!rg_prop_int(rg, "Desired_primaries"))
		waits(list, desired, "Desired_primaries is 0");
	else if (target)
		waits(list, elsewhere, "the group must run on the same node as %s, which is not online", target->name);
	else
		waits(list, failed_too_often(rgm, rg) ? anew : "fix one of the problems above; the group then starts by itself",
		      "no node can run the group now");
}

static void group_waits(const struct rgm *rgm, const struct rgm_rg *rg, json_t *list)
{
	_cleanup_free_ char *manage = xasprintf("clresourcegroup online -eM %s", rg->name);
	_cleanup_free_ char *resume = cure_command(REASON_SUSPENDED, rg);
	nodeset busy = rg_nodes_in(rg, RG_MASK_PENDING | RG_MASK_ONLINE | IN(RG_ERROR_STOP_FAILED));
	struct rg_action a;

	if (!rg->managed) {
		waits(list, manage, "the group is unmanaged");
		return;
	}
	if (!rgm_up_nodes(rgm)) {
		waits(list, "run clnode status to see what the node waits for", "this node is not a member of the cluster, so it cannot say more");
		return;
	}
	rg_next_action(rgm, rg, &a);
	if (a.what == ACTION_WAIT && !(busy & rg_nodes_in(rg, RG_MASK_PENDING)))
		waits(list, is_on_lost_node(rgm, busy) ? IF_ASKED : NO_ACTION, "%s", a.why);
	if (rg_stuck_user(rg))
		waits(list, "clear the error of that group", "resource group %s failed to stop, so its disks do not move", rg_stuck_user(rg)->name);
	for (uint32_t id = nodeset_next(busy, 0); id; id = nodeset_next(busy, id))
		for (size_t i = 0; i < rg->rs_count; i++)
			resource_waits(rgm, rg->rs[i], id, list);
	if (!busy && a.what != ACTION_WAIT && a.what != ACTION_ONLINE)
		nowhere(rgm, rg, list);
	else if (is_suspended(rg))
		waits(list, resume, "automatic recovery is suspended: the group does not move by itself");
	else if (rg->all.quiesced)
		waits(list, "ends with the next request for the group, or when a node joins or leaves the cluster",
		      "the group was quiesced: it does not move by itself");
}

/* Resource -> the resources that it depends on -> the kind of the dependency. */
static json_t *dependencies(const struct rgm_rg *rg)
{
	json_t *all = json_object();

	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];
		json_t *targets = json_object();

		for (size_t k = 0; k < rg->rs_count; k++)
			if (rs_depends_on_address(rs, rg->rs[k]))
				ju_set_str(targets, rg->rs[k]->name, "implicit");
		for (size_t k = 0; k < rs->dep_count; k++)
			ju_set_str(targets, rs->deps[k].name, dep_kind_names[rs->deps[k].kind]);
		ju_set_new(all, rs->name, targets);
	}
	return all;
}

/* The cluster or hareg sets the switches of these resources, not clresource. */
static bool is_switched_by_system(const struct rgm_rs *rs)
{
	return rs->rt->is_device_group || rs->rt->is_filesystem || rt_is_service(rs->rt) || rg_prop_bool(rs->rg, "RG_system");
}

/* The resources and monitors that run nowhere because of their switches, although the group is online. */
static json_t *switched_off(const struct rgm_rg *rg)
{
	json_t *disabled = json_array(), *unmonitored = json_array();
	nodeset online = rg_nodes_in(rg, RG_MASK_ONLINE);

	for (size_t i = 0; i < rg->rs_count && online; i++) {
		const struct rgm_rs *rs = rg->rs[i];
		nodeset enabled = online & switch_nodes(rs, &rs->enabled);

		if (is_switched_by_system(rs))
			continue;
		if (!enabled)
			ju_push(disabled, ju_string(rs->name));
		else if (rs_declares(rs, METHOD_MONITOR_START) && !(enabled & switch_nodes(rs, &rs->monitored)))
			ju_push(unmonitored, ju_string(rs->name));
	}
	return ju_pack("{so,so}", "resources", disabled, "monitors", unmonitored);
}

json_t *rgm_explain(const struct rgm *rgm, const char *name)
{
	const struct rgm_rg *rg = rg_find(rgm, name);
	json_t *nodes, *list;
	nodeset listed = 0, want;

	if (!rg)
		return NULL;
	deps_index((struct rgm *)rgm);  /* a cache, no state */
	want = rg->managed ? rg_want(rgm, rg) : 0;
	nodes = json_array();
	list = json_array();
	for (size_t i = 0; i < rg->node_count; i++) {
		ju_push(nodes, about_node(rgm, rg, rg->nodelist[i], want));
		listed |= node_bit(rg->nodelist[i]);
	}
	group_waits(rgm, rg, list);
	return ju_pack("{ss,sb,so,ss,sO*,so,so,so,so,so}", "group", rg->name, "managed", rg->managed, "online",
		       rgm_node_names(rgm, rg_nodes_in(rg, RG_MASK_ONLINE)), "why", rg->all.why ? rg->all.why : "", "reason", rg->all.reason,
		       "nodes", nodes, "outside", rgm_node_names(rgm, rgm->configured & ~listed), "waits", list, "dependencies", dependencies(rg),
		       "switched_off", switched_off(rg));
}
