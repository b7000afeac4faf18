/* Why a group is where it is, why not elsewhere, what it waits for, and the cure.  The functions that decide (placement.c, decide.c) give
 * the answers, so the explanation always matches what the cluster does. */
#include "core/health/health.h"
#include "core/rgm/data.h"
#include "core/rgm/decide.h"
#include "core/rgm/deps.h"
#include "core/rgm/election.h"
#include "core/rgm/file_users.h"
#include "core/rgm/links.h"
#include "core/rgm/method_order.h"
#include "core/rgm/moves.h"
#include "core/rgm/placement.h"
#include "core/rgm/services.h"
#include "core/rgm/vital_nodes.h"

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
	if (nodeset_has(want, id) && rg_stays_all_the_same(rgm, rg, id))
		return verdict("here", "it should leave, but no other node can take it, or a group that runs beside it");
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
	if (nodeset_has(rg->all.unfit, id))
		return verdict("could", "but it is not fit, so it comes last; cluster check says why");
	if (node_impairment(rgm, id))
		text = xasprintf("but it %s, so it comes last", impairment_words[node_impairment(rgm, id)].state);
	else if (rg->all.intent == INTENT_SWITCH)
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
	else if (rg->all.term && rg_elected_resource(rg))
		o = verdict("could", "if it wins the election");
	else if (nodeset_has(want, id))
		o = verdict("next", rg->all.intent == INTENT_SWITCH ? "the group was switched here" : "best node that can run the group");
	else
		o = could(rgm, rg, id, want);
	if (rg->managed && !is_here && (kind = rg_cannot_take_over(rgm, rg, id, why))) {
		ju_set_str(o, "no_takeover", why);
		ju_set_str(o, "no_takeover_code", reason_rows[kind].code);
	}
	if (rg->all.on[id].said)
		ju_set_str(o, rg->all.on[id].answer == ANSWER_GIVEN ? "position" : "no_position", rg->all.on[id].said);
	ju_set_str(o, "node", rgm_node_name(rgm, id));
	ju_set_str(o, "state", rg_state_names[rg->managed ? rg->all.on[id].state : RG_UNMANAGED]);
	ju_set_int(o, "failed_starts", rg_recent_failures(rgm, rg, id));
	ju_set_bool(o, "gave_over", rg->all.on[id].gave_over && rg->all.on[id].gave_over + rg_prop_int(rg, "Pingpong_interval") * 1000 > rgm->now_ms);
	return o;
}

/* ---- what it waits for ---- */

#define WAITS(list, kind, ...) ju_push(list, reason_wait(kind, FIELDS(__VA_ARGS__)))

static void last_wait_ends_with(json_t *list, const struct rgm_rg *rg)
{
	ju_set_str(json_array_get(list, json_array_size(list) - 1), "ends_with", rg->name);
}

static bool is_on_lost_node(const struct rgm *rgm, nodeset nodes)
{
	FOR_EACH_NODE(id, nodes)
		if (rgm->node[id].state == NODE_LOST)
			return true;
	return false;
}

static void dependency_waits(const struct rgm_rs *rs, const struct rs_dep *dep, uint32_t id, json_t *list)
{
	const struct rgm_rs *p = dep->target;
	nodeset enabled = p ? switch_nodes(p, &p->enabled) : 0;
	enum reason_kind kind = !p                                  ? REASON_DEPENDENCY_MISSING
				: !enabled                          ? REASON_DEPENDENCY_DISABLED
				: !(enabled & dep_scope(rs, dep, id)) ? REASON_DEPENDENCY_DISABLED_HERE
								    : REASON_DEPENDENCY_OFFLINE;
	_cleanup_free_ char *how = xasprintf("online%s (%s dependency)", nodeset_count(dep_nodes(rs, dep, id)) == 1 ? " there" : "",
					     dep_kind_names[dep->kind]);

	WAITS(list, kind, .resource = rs->name, .node = rgm_node_name(rs->rg->rgm, id), .other = dep->name, .group = p ? p->rg->name : "",
	      .detail = how);
	if (kind == REASON_DEPENDENCY_OFFLINE)
		last_wait_ends_with(list, p->rg);
}

static void health_waits(const struct rgm_rs *rs, uint32_t id, json_t *list)
{
	const struct rs_node *on = &rs->all.on[id];
	const char *until = ju_str(rs_values_on(rs, id), HEALTH_VALUE_UNTIL, NULL);
	json_t *wait = reason_wait(REASON_WAITS_HEALTH,
				   FIELDS(.resource = rs->name, .node = rgm_node_name(rs->rg->rgm, id), .detail = on->message ?: ""));

	if (until)
		ju_set_int(wait, "until", strtoll(until, NULL, 10));
	ju_push(list, wait);
}

static void resource_waits(const struct rgm *rgm, const struct rgm_rs *rs, uint32_t id, json_t *list)
{
	static const enum reason_kind of_state[RS_STATE_COUNT] = {
		[RS_STARTING] = REASON_IN_PROGRESS, [RS_STOPPING] = REASON_IN_PROGRESS, [RS_STOP_FAILED] = REASON_WAITS_CLEAR,
		[RS_START_FAILED] = REASON_WAITS_RESTART, [RS_MONITOR_FAILED] = REASON_MONITOR_FAILED,
	};
	enum rs_state state = rs->all.on[id].state;
	bool is_due = state == RS_OFFLINE && rs_enabled(rs, id) && (RG_MASK_HERE & IN(rs->rg->all.on[id].state));
	const struct rs_dep *dep = is_due ? rs_waits_for(rs, id) : NULL;
	const char *node = rgm_node_name(rgm, id);
	uint32_t at;
	const struct rgm_rs *user = state == RS_STOPPING ? rs_stops_after(rs, id, false, &at) : NULL;

	if (user)
		WAITS(list, rgm->node[at].state == NODE_LOST ? REASON_WAITS_FENCE : REASON_WAITS_STOP, .resource = rs->name, .node = node,
		      .other = user->name, .other_node = rgm_node_name(rgm, at));
	else if (of_state[state])
		WAITS(list, of_state[state], .resource = rs->name, .node = node, .group = rs->rg->name,
		      .detail = state == RS_STARTING ? "starting" : "stopping");
	else if (dep)
		dependency_waits(rs, dep, id, list);
	else if (state == RS_ONLINE && rs->all.on[id].status != STATUS_OK && json_object_get(rs_values_on(rs, id), HEALTH_VALUE_FINDING))
		health_waits(rs, id, list);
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

	if (rg->all.admin_offline)
		WAITS(list, REASON_SWITCHED_OFF, .group = rg->name);
	else if (is_suspended(rg))
		WAITS(list, REASON_WAITS_SUSPENDED, .group = rg->name, .detail = "start");
	else if (rg->all.quiesced)
		WAITS(list, REASON_WAITS_QUIESCED, .group = rg->name);
	else if (!rg_prop_int(rg, "Desired_primaries"))
		WAITS(list, REASON_WAITS_DESIRED, .group = rg->name);
	else if (target) {
		WAITS(list, REASON_WAITS_TARGET, .other = target->name);
		last_wait_ends_with(list, target);
	} else
		WAITS(list, failed_too_often(rgm, rg) ? REASON_WAITS_GIVEN_UP : REASON_WAITS_NODE, .group = rg->name);
}

static void group_waits(const struct rgm *rgm, const struct rgm_rg *rg, json_t *list)
{
	nodeset busy = rg_nodes_in(rg, RG_MASK_PENDING | RG_MASK_ONLINE | IN(RG_ERROR_STOP_FAILED));
	struct rg_action a;

	if (!rg->managed || !rgm_up_nodes(rgm)) {
		WAITS(list, rg->managed ? REASON_NOT_MEMBER : REASON_UNMANAGED, .group = rg->name);
		return;
	}
	rg_next_action(rgm, rg, &a);
	if (a.what == ACTION_WAIT && !(busy & rg_nodes_in(rg, RG_MASK_PENDING)))
		WAITS(list, is_on_lost_node(rgm, busy) || (busy && rg_stop_awaits(rg, nodeset_next(busy, 0))) ?
		      REASON_WAITS_LOST_NODE : REASON_WAITS_TURN, .detail = a.why);
	if (rg_stuck_user(rg))
		WAITS(list, REASON_USER_STUCK, .other = rg_stuck_user(rg)->name);
	for (uint32_t id = nodeset_next(busy, 0); id; id = nodeset_next(busy, id))
		for (size_t i = 0; i < rg->rs_count; i++)
			resource_waits(rgm, rg->rs[i], id, list);
	if (a.offline == REASON_ELECTION)
		WAITS(list, REASON_WAITS_ELECTION, .detail = a.hindrances, .resource = rg_elected_resource(rg)->name);
	else if (a.offline == REASON_UNCONFIRMED)
		WAITS(list, REASON_WAITS_CONFIRMATION, .detail = a.hindrances,
		      .node = rgm_node_name(rgm, nodeset_next(rg_unconfirmed_holders(rg), 0)));
	else if (!busy && (a.what == ACTION_NONE || a.what == ACTION_REST || a.what == ACTION_PREEMPT || a.what == ACTION_FAILBACK))
		nowhere(rgm, rg, list);
	else if (is_suspended(rg))
		WAITS(list, REASON_WAITS_SUSPENDED, .group = rg->name, .detail = "move");
	else if (rg->all.quiesced)
		WAITS(list, REASON_STAYS_QUIESCED, .group = rg->name);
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
	const struct rgm_rs *server = rg ? rg_file_server(rg) : NULL;
	json_t *nodes, *list;
	nodeset listed = 0, want;

	if (!rg)
		return NULL;
	deps_index(rgm);
	want = rg->managed ? rg_want(rgm, rg) : 0;
	nodes = json_array();
	list = json_array();
	for (size_t i = 0; i < rg->node_count; i++) {
		ju_push(nodes, about_node(rgm, rg, rg->nodelist[i], want));
		listed |= node_bit(rg->nodelist[i]);
	}
	group_waits(rgm, rg, list);
	return ju_pack("{ss,sb,so,ss,sO*,so,so,so,so,so,so,ss*}", "group", rg->name, "managed", rg->managed, "online",
		       rgm_node_names(rgm, rg_nodes_in(rg, RG_MASK_ONLINE)), "why", rg->all.why ? rg->all.why : "", "reason", rg->all.reason,
		       "nodes", nodes, "outside", rgm_node_names(rgm, rgm->configured & ~listed), "waits", list, "dependencies", dependencies(rg),
		       "switched_off", switched_off(rg), "vital_nodes", rg_vital_nodes(rg), "serves",
		       server && switch_nodes(server, &server->enabled) ? rs_prop(server, "MountPoint") : NULL);
}
