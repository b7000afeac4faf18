/* What each decision of the president changes (apply.h). */
#include "core/rgm/apply.h"
#include "core/rgm/deps.h"
#include "core/rgm/drain.h"
#include "core/rgm/election.h"
#include "core/rgm/load.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/placement.h"

#define RESTARTS_KEPT	32 /* restart times remembered per resource and node, beyond Retry_count */
#define RETRY_COUNT_MAX 1000

static size_t restarts_kept(const struct rgm_rs *rs)
{
	int64_t retries = strtoll(rs_prop(rs, "Retry_count") ?: "", NULL, 10);

	return RESTARTS_KEPT + (retries < 0 ? 0 : MIN((size_t)retries, (size_t)RETRY_COUNT_MAX));
}

/* Returns how many of the oldest times were dropped. */
static uint32_t add_restart(const struct rgm_rs *rs, json_t **times, int64_t at)
{
	size_t had = json_array_size(*times), kept = MIN(had, restarts_kept(rs) - 1);
	json_t *newer = ju_pack("[I]", (json_int_t)at);

	for (size_t i = 0; i < kept; i++)
		json_array_append(newer, json_array_get(*times, i));
	json_decref(*times);
	*times = newer;
	return (uint32_t)(had - kept);
}

static void do_online(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	rg->all.on[d->node].state = RG_PENDING_ONLINE;
	rg->all.moved = ++rgm->moves;
	rg->all.moved_ms = d->at;
	rg->all.on[d->node].held_until =
		0; /* end a hold that was ignored: else the group would leave when another node joins */
	rg->all.fresh = false;
	election_close(rg, d->node);
	if (rg->all.intent == INTENT_SWITCH && !nodeset_has(rg->all.intent_nodes, d->node)) {
		rg->all.intent = INTENT_NONE; /* the group could not go where it was switched to */
		rg->all.intent_nodes = 0;
	}
	if (d->node == rgm->self)
		exec_direct(rgm, rg, DIRECTIVE_ONLINE, u);
}

static void do_offline(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d,
		       struct core_update *u)
{
	if (d->node == rgm->self && drain_is_wanted(rg))
		rg->here.drain = DRAIN_DUE;
	rg->all.on[d->node].state = RG_PENDING_OFFLINE;
	rg->all.moved = ++rgm->moves;
	rg->all.moved_ms = d->at;
	if (d->node == rgm->self)
		exec_direct(rgm, rg, DIRECTIVE_OFFLINE, u);
}

void clear_failures(struct rgm_rg *rg)
{
	FOR_EACH_NODE(id, rg->rgm->known)
		memset(rg->all.on[id].failures, 0, sizeof rg->all.on[id].failures);
	rg->all.retries = 0;
}

static void do_retry(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	FOR_EACH_NODE(id, d->nodes)
		memset(rg->all.on[id].failures, 0, sizeof rg->all.on[id].failures);
	rg->all.retries++;
}

static void asked_for(struct rgm_rg *rg)
{
	rg->all.quiesced = false; /* lasts until the next request for the group */
}

static void do_switch(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	(void)rgm;
	(void)u;
	asked_for(rg);
	rg->all.intent = INTENT_SWITCH;
	rg->all.intent_nodes = d->nodes;
	rg->all.admin_offline = false;
	rg->all.failback_due = false;
	rg->all.restart = 0;
	if (d->by_hand) {
		clear_failures(rg);
		rg->all.fewer = nodeset_count(rg->all.intent_nodes) < rg_prop_int(rg, "Desired_primaries");
	}
	FOR_EACH_NODE(id, rg->all.intent_nodes)
		rg->all.on[id].held_until = 0;
	if (rg_nodes_in(rg, RG_MASK_ONLINE | RG_MASK_PENDING) == rg->all.intent_nodes &&
	    !rg_nodes_in(rg, RG_MASK_PENDING))
		rg->all.intent = INTENT_NONE; /* the group is there already */
	rg->all.intent_nodes = rg->all.intent == INTENT_NONE ? 0 : rg->all.intent_nodes;
}

/* If the group is on the remaining nodes already, no report would end the switch. */
void switch_without(struct rgm_rg *rg, nodeset nodes)
{
	rg->all.intent_nodes &= ~nodes;
	if (rg->all.intent_nodes && !rg_nodes_in(rg, RG_MASK_PENDING) &&
	    rg_nodes_in(rg, RG_MASK_ONLINE) == rg->all.intent_nodes) {
		rg->all.intent_nodes = 0;
		rg_raise_version(rg);
	}
	if (!rg->all.intent_nodes)
		rg->all.intent = INTENT_NONE;
}

static void do_auto(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	(void)rgm;
	(void)d;
	(void)u;
	asked_for(rg);
	rg->all.intent = INTENT_NONE;
	rg->all.admin_offline = false;
	rg->all.fewer = false;
	rg->all.fresh |= !rg_nodes_in(
		rg, ~IN(RG_OFFLINE)); /* it waits for Init methods, else the fastest node would get it */
	clear_failures(rg);
}

static void do_off(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	(void)rgm;
	(void)d;
	(void)u;
	asked_for(rg);
	rg->all.intent = INTENT_NONE;
	rg->all.restart = 0;
	rg->all.admin_offline = true;
	if (rg->all.term)
		election_forget(rg);
}

static void do_restart(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d,
		       struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rg_rs_find(rg, d->rs) : NULL;

	(void)rgm;
	(void)u;
	asked_for(rg);
	rg->all.restart |= d->nodes & rg_nodes_in(rg, RG_MASK_ONLINE);
	if (rs) /* the monitor of the resource asked for it: count the restart */
		FOR_EACH_NODE(id, d->nodes)
			(void)add_restart(rs, &rs->all.on[id].rg_restarts, d->at);
}

/* The Monitor_check of an address says when the network of a node is good again.  It cannot test a route, for
 * whose loss the address is only DEGRADED. */
static bool knows_when_to_return(const struct rgm_rs *rs, uint32_t node)
{
	return rs_is_address(rs) && rs->all.on[node].status != STATUS_DEGRADED;
}

/* With the affinity +++, the resource that has asked is in another group. */
static void do_giveover(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d,
			struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rs_find(rgm, d->rs) : NULL;

	rg->all.fewer |= d->fewer;
	do_switch(rgm, rg, d, u);
	if (!rs || !knows_when_to_return(rs, d->node))
		rg->all.on[d->node].gave_over = d->at;
	if (!rs)
		return;
	rs->all.gave_over = d->at;
	json_decref(TAKE_PTR(rs->all.on[d->node].restarts));
	rs->all.on[d->node].forgiven = 0;
}

static void do_forgive(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d,
		       struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rg_rs_find(rg, d->rs) : NULL;

	if (rs)
		rs->all.on[d->node].forgiven = (uint32_t)json_array_size(rs->all.on[d->node].restarts);
}

static void do_rs_restart(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d,
			  struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rg_rs_find(rg, d->rs) : NULL;
	uint32_t dropped;

	if (!rs)
		return;
	dropped = d->by_hand ? 0 : add_restart(rs, &rs->all.on[d->node].restarts, d->at);
	rs->all.on[d->node].forgiven -= MIN(dropped, rs->all.on[d->node].forgiven);
	if (d->done) {
		exec_follow_restart(rgm, rs, d->node, u);
		return;
	}
	rs->all.on[d->node].state = RS_STOPPING; /* else the restart would look done before it has begun */
	rs->all.on[d->node].since_ms = d->at;
	if (d->node == rgm->self && d->by_hand)
		exec_prepare_restart(rs);
	if (d->node == rgm->self)
		exec_restart(rgm, rs, d->fail_over, u);
}

static void do_clear(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rg_rs_find(rg, d->rs) : NULL;

	rg->all.intent = INTENT_NONE; /* a switch that was stopped by the failure does not continue */
	rg->all.intent_nodes = 0;
	if (rs && nodeset_has(d->nodes, rgm->self))
		exec_clear_failed_stop(rgm, rs, u);
}

static void do_ignore_start(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d,
			    struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rg_rs_find(rg, d->rs) : NULL;

	if (rs && d->node == rgm->self)
		exec_ignore_failed_start(rs);
}

/* The proxy reports its own state, so its status follows. */
static void do_proxy_state(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d,
			   struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rg_rs_find(rg, d->rs) : NULL;

	if (rs && d->node == rgm->self)
		exec_set_proxy_state(rgm, rs, d->online, u);
}

static void do_no_failback(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d,
			   struct core_update *u)
{
	(void)rgm;
	(void)d;
	(void)u;
	rg->all.failback_due = false;
}

static bool is_steady_online(const struct rgm_rg *rg)
{
	nodeset online = rg_nodes_in(rg, IN(RG_ONLINE));

	for (size_t i = 0; i < rg->rs_count; i++)
		FOR_EACH_NODE(id, online)
			if (IN(rg->rs[i]->all.on[id].state) & (IN(RS_STARTING) | IN(RS_STOPPING)))
				return false;
	return online && online == rg_nodes_in(rg, ~IN(RG_OFFLINE)) &&
	       (rg->all.fewer || nodeset_count(online) >= rg_prop_int(rg, "Desired_primaries"));
}

void end_quiesce_if_online(struct rgm_rg *rg)
{
	if (!rg->all.quiesced || rg_prop_bool(rg, "Suspend_automatic_recovery") || !is_steady_online(rg))
		return;
	rg->all.quiesced = false;
	rg_raise_version(rg);
}

/* Running methods may end, or are killed.  Whatever their result, the group is neither restarted nor moved.
 */
static void do_quiesce(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d,
		       struct core_update *u)
{
	(void)rgm;
	if (d->kill)
		exec_kill(rg, u);
	rg->all.intent = INTENT_NONE;
	rg->all.intent_nodes = 0;
	rg->all.restart = 0;
	rg->all.failback_due = false;
	rg->all.quiesced = true;
	end_quiesce_if_online(rg);
}

/* The group makes room for one of higher Priority, so it stays off that node for a while. */
static void do_preempt(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d,
		       struct core_update *u)
{
	(void)u;
	rg->all.on[d->node].held_until = d->until;
	rg->all.on[d->node].held_strictly = true; /* even if no other node is left: there is no room */
	rg->all.intent = INTENT_NONE;
	rg->all.intent_nodes = 0;
	if (!rgm->hold_ends_ms || rg->all.on[d->node].held_until < rgm->hold_ends_ms)
		rgm->hold_ends_ms = rg->all.on[d->node].held_until;
}

/* Only logs the reason; on_decision() has stored it. */
static void do_rest(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	(void)rgm;
	(void)d;
	core_note(u, "warning", "resource group %s: %s", rg->name, rg->all.why ? rg->all.why : "");
}

/* A versioned decision is dropped if the group has changed since it was made; the president then decides
 * again. */
static const struct {
	void (*fn)(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u);
	bool versioned, names_node, takes_room;
} decisions[DECISION_COUNT] = {
	[DECIDE_ONLINE] = { do_online, true, true, .takes_room = true },
	[DECIDE_OFFLINE] = { do_offline, true, true },
	[DECIDE_FAILBACK] = { do_switch, true, false },
	[DECIDE_NO_FAILBACK] = { do_no_failback, true, false },
	[DECIDE_REST] = { do_rest, true, false },
	[DECIDE_RETRY] = { do_retry, true, false },
	[DECIDE_PREEMPT] = { do_preempt, true, true },
	[DECIDE_QUIESCE] = { do_quiesce, false, false },
	[DECIDE_SWITCH] = { do_switch, false, false },
	[DECIDE_AUTO] = { do_auto, false, false },
	[DECIDE_OFF] = { do_off, false, false },
	[DECIDE_RESTART] = { do_restart, false, false },
	[DECIDE_GIVEOVER] = { do_giveover, false, true },
	[DECIDE_RS_RESTART] = { do_rs_restart, false, true },
	[DECIDE_FORGIVE] = { do_forgive, false, true },
	[DECIDE_CLEAR] = { do_clear, false, false },
	[DECIDE_IGNORE_START] = { do_ignore_start, false, true },
	[DECIDE_PROXY_STATE] = { do_proxy_state, false, true },
	[DECIDE_ASK] = { election_ask, true, false },
	[DECIDE_ACCEPT_LOSS] = { election_force, false, false },
};

/* Has another group changed that the decision depends on? */
static bool others_moved(const struct rgm *rgm, const struct rgm_decision *d)
{
	const char *name;
	json_t *v;

	json_object_foreach((json_t *)d->seen, name, v) {
		const struct rgm_rg *other = rg_find(rgm, name);

		if (!other || other->all.ver != (uint64_t)json_integer_value(v))
			return true;
	}
	return false;
}

/* Has another group taken the room on the node meanwhile? */
static bool is_overtaken(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t node)
{
	char why[WHY_NOT_SIZE];

	return node && load_exceeds(rgm, rg, node, false, why);
}

void on_decision(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_decision *d = message_body(message);
	struct rgm_rg *rg = rg_find(rgm, d->rg);

	if (!rg || (decisions[d->what].versioned && d->ver != rg->all.ver))
		return;
	if ((decisions[d->what].versioned && others_moved(rgm, d)) ||
	    (decisions[d->what].takes_room && is_overtaken(rgm, rg, d->node))) {
		rg->president.decided_ver = 0; /* the president decides again */
		rg_reconsider(rg);
		return;
	}
	if (decisions[d->what].names_node && (!d->node || rgm->node[d->node].state != NODE_UP))
		return;
	rgm_know(rgm, d->nodes);
	rg_raise_version(rg);
	rg_set_why(rg, d->why, json_is_object(d->reason) ? json_incref(d->reason) : NULL);
	rg_states_changed(rg);
	decisions[d->what].fn(rgm, rg, d, u);
}

void rg_switch_with_commit(struct rgm_rg *rg, bool online, const char *by)
{
	if (!rg->managed)
		return;
	(online ? do_auto : do_off)(rg->rgm, rg, NULL, NULL);
	rg_because(rg, REASON_BY_HAND,
		   FIELDS(.detail = online ? "brought online" : "switched off", .by = by));
	rg_raise_version(rg);
}
