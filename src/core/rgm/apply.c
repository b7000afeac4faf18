/* state x event -> state, the same on every member.  Nothing here depends on which node is president, or on a clock: the messages
 * carry the time and all else that is needed (message.h). */
#include "base/infrastructure.h"
#include "base/old_texts.h"
#include "base/plain.h"
#include "core/dev/message.h"
#include "core/rgm/boot.h"
#include "core/rgm/containers.h"
#include "core/rgm/decide.h"
#include "core/rgm/deps.h"
#include "core/rgm/election.h"
#include "core/rgm/holdings.h"
#include "core/rgm/last_wishes.h"
#include "core/rgm/load.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/placement.h"
#include "core/rgm/reach.h"
#include "core/rgm/retry.h"
#include "core/rgm/services.h"
#include "scha_err.h"
#include "core/ccr/ccr.h"

#include <inttypes.h>
#include <stdio.h>

/* ---- nodes ---- */

static void clear_node(struct rgm *rgm, uint32_t id)
{
	rgm->all_states_changed = true;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rgm_rg *rg = rgm->rgs[g];

		if (rg->all.on[id].state != RG_OFFLINE || nodeset_has(rg->all.intent_nodes, id))
			rg_raise_version(rg);
		election_forget_node(rg, id);
		rg->all.on[id] = (struct rg_node) { .state = RG_OFFLINE };
		rg->all.restart &= ~node_bit(id);
		rg->all.intent_nodes &= ~node_bit(id);
		if (!rg->all.intent_nodes)
			rg->all.intent = INTENT_NONE;
		for (size_t i = 0; i < rg->rs_count; i++) {
			struct rs_node *on = &rg->rs[i]->all.on[id];

			free(on->message);
			free(on->unreached);
			json_decref(on->values);
			*on = (struct rs_node) { .state = RS_OFFLINE, .status = STATUS_OFFLINE };
		}
	}
}

void container_clear(struct rgm *rgm, uint32_t id)
{
	clear_node(rgm, id);
	rgm->node[id].state = NODE_DOWN;
	rgm->node[id].draining = rgm->node[id].stopped = false;
	set_text(&rgm->node[id].end_why, NULL);
	hosted_done(&rgm->hosted[id]);
}

/* All containers of a lost machine are lost, also those that were down: the machine may have read more of the log. */
void containers_follow_machines(struct rgm *rgm)
{
	FOR_EACH_NODE(id, rgm->containers) {
		struct rgm_node *container = &rgm->node[id];
		const struct rgm_node *machine = &rgm->node[container->machine];

		container->cut_off = machine->cut_off;
		if (machine->state == NODE_LOST)
			container->state = NODE_LOST;
		else if (container->state == NODE_LOST || (container->state == NODE_UP && machine->state != NODE_UP))
			container_clear(rgm, id);
	}
}

/* A new cluster starts its groups when all members have joined and loaded the configuration. */
static void maybe_formed(struct rgm *rgm, struct core_update *u)
{
	for (uint32_t id = nodeset_next(rgm->configured, 0); id; id = nodeset_next(rgm->configured, id))
		if (rgm->node[id].state == NODE_JOINING)
			return;
	if (!rgm->forming)
		return;
	rgm->forming = false;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rgm_rg *rg = rgm->rgs[g];

		rg->all.admin_offline = !rg->managed || !rg_prop_bool(rg, "Auto_start_on_new_cluster");
		rg_raise_version(rg);
		if (!rg->all.admin_offline)
			rg_because(rg, REASON_STARTED, FIELDS(0));
		rg->all.fresh = !rg->all.admin_offline;
	}
	core_note(u, "notice", "the cluster has formed; resource groups start now");
}

static void rgm_membership(struct rgm *rgm, const struct cmm_membership *m, struct core_update *u)
{
	rgm->epoch = m->epoch;
	rgm->moves++;
	rgm->forming |= m->formed;
	for (size_t g = 0; g < rgm->rg_count; g++)
		rgm->rgs[g]->all.quiesced = rgm->rgs[g]->all.fewer = false;
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++) {
		enum node_state old = rgm->node[id].state, state;

		if (nodeset_has(rgm->containers, id))
			continue;
		state = nodeset_has(m->ready, id)   ? NODE_UP
			: nodeset_has(m->members, id) ? NODE_JOINING
			: nodeset_has(m->lost, id)    ? NODE_LOST
						      : NODE_DOWN;
		/* The node has rebooted, perhaps before the others noticed that it was gone. */
		if ((old == NODE_LOST && state == NODE_UP) || ((old == NODE_LOST || old == NODE_UP) && state == NODE_JOINING))
			clear_node(rgm, id);
		if (nodeset_has(m->members, id) && rgm->node[id].incarnation != m->member[id].incarnation)
			holdings_forget(rgm, id);
		if (state == NODE_LOST && m->formed)
			rgm->node[id].incarnation = 0;  /* no member knows what the node runs */
		else if (nodeset_has(m->members, id))
			rgm->node[id].incarnation = m->member[id].incarnation;
		rgm->node[id].state = state;
		rgm->node[id].draining &= state == NODE_UP;
		if (state != NODE_LOST && (state != NODE_UP || old != NODE_UP))
			set_text(&rgm->node[id].end_why, NULL);
	}
	containers_follow_machines(rgm);
	holdings_new_epoch(rgm);
	raise_all_versions(rgm);
	maybe_formed(rgm, u);
	rgm->all_states_changed = true;
	exec_wake_waiting(rgm, u);
}

static void rgm_node_ready(struct rgm *rgm, uint32_t id, struct core_update *u)
{
	rgm->node[id].state = NODE_UP;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rgm_rg *rg = rgm->rgs[g];

		rg_raise_version(rg);
		rg->data_left_on &= ~node_bit(id);
		election_forget_node(rg, id);
		if (nodeset_has(rgm->containers & ~rg_nodelist(rg), id))
			continue;
		if (rg->managed && !rgm->forming && rg_prop_bool(rg, "Failback"))
			rg->all.failback_due = true;
	}
	boot_joined(rgm, id, u);
	maybe_formed(rgm, u);
	rgm->all_states_changed = true;
	exec_wake_waiting(rgm, u);
}

static void rgm_node_dead(struct rgm *rgm, uint32_t id, const char *how, struct core_update *u)
{
	if (id < 1 || id > CMM_NODE_ID_MAX || rgm->node[id].state != NODE_LOST)
		return;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rgm_rg *rg = rgm->rgs[g];

		if (rg_nodes_in(rg, ~IN(RG_OFFLINE)) & rgm_with_containers(rgm, node_bit(id)))
			rg_because(rg, rgm->node[id].end_why ? REASON_NODE_ENDED : REASON_NODE_DIED,
				   FIELDS(.node = rgm_node_name(rgm, id), .detail = rgm->node[id].end_why ?: how));
	}
	clear_node(rgm, id);
	set_text(&rgm->node[id].end_why, NULL);
	rgm->node[id].state = NODE_DOWN;
	rgm->node[id].incarnation = 0;
	containers_follow_machines(rgm);
	raise_all_versions(rgm);
	exec_wake_waiting(rgm, u);
}

static void container_up(struct rgm *rgm, uint32_t id, struct core_update *u)
{
	uint32_t machine = rgm->node[id].machine;

	holdings_forget(rgm, id);
	if (machine == rgm->self)
		(void)guest_new(rgm, id);       /* it gets this message next */
	rgm->node[id].draining = rgm->node[machine].draining;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rg_node *on = rgm->rgs[g]->all.on;

		on[id].held_until = on[machine].held_until;
		on[id].held_strictly = on[machine].held_strictly;
	}
	core_note(u, "notice", "container %s has joined the cluster", rgm_node_name(rgm, id));
	rgm_node_ready(rgm, id, u);
}

static void container_stopped(struct rgm *rgm, uint32_t id, struct core_update *u)
{
	struct rgm_node *node = &rgm->node[id];
	enum reason_kind kind = node->end_why ? REASON_CONTAINER_ENDED : REASON_CONTAINER_STOPPED;
	const struct reason fields = { .node = node->name, .detail = node->end_why };
	_cleanup_free_ char *why = reason_sentence(kind, &fields);

	node->stopped = node->draining = true;
	core_note(u, "notice", "%s", why);
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (rgm->rgs[g]->all.on[id].state != RG_OFFLINE)
			rg_because(rgm->rgs[g], kind, &fields);
}

static void on_container(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_container *c = message_body(message);
	const struct rgm_node *node = &rgm->node[c->node];

	if (!nodeset_has(rgm->containers, c->node) || !streq(node->name, c->name) || rgm->node[node->machine].state != NODE_UP ||
	    node->state != (c->event == CONTAINER_UP ? NODE_DOWN : NODE_UP))
		return;
	if (c->event == CONTAINER_UP)
		container_up(rgm, c->node, u);
	else if (c->event == CONTAINER_STOPPED)
		container_stopped(rgm, c->node, u);
	else
		container_clear(rgm, c->node);
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (nodeset_has(rg_nodelist(rgm->rgs[g]), c->node))
			rgm->rgs[g]->all.quiesced = rgm->rgs[g]->all.fewer = false;
	raise_all_versions(rgm);
}

/* ---- decisions ---- */

static void push_time(int64_t *times, size_t n, int64_t at)
{
	memmove(times + 1, times, (n - 1) * sizeof *times);
	times[0] = at;
}

static void do_online(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	rg->all.on[d->node].state = RG_PENDING_ONLINE;
	rg->all.moved = ++rgm->moves;
	rg->all.moved_ms = d->at;
	rg->all.on[d->node].held_until = 0;    /* end a hold that was ignored: else the group would leave when another node joins */
	rg->all.fresh = false;
	election_close(rg, d->node);
	if (rg->all.intent == INTENT_SWITCH && !nodeset_has(rg->all.intent_nodes, d->node)) {
		rg->all.intent = INTENT_NONE;       /* the group could not go where it was switched to */
		rg->all.intent_nodes = 0;
	}
	if (d->node == rgm->self)
		exec_direct(rgm, rg, DIRECTIVE_ONLINE, u);
}

static void do_offline(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	rg->all.on[d->node].state = RG_PENDING_OFFLINE;
	rg->all.moved = ++rgm->moves;
	rg->all.moved_ms = d->at;
	if (d->node == rgm->self)
		exec_direct(rgm, rg, DIRECTIVE_OFFLINE, u);
}

static void clear_failures(struct rgm_rg *rg)
{
	for (size_t i = 0; i < ARRAY_SIZE(rg->all.on); i++)
		memset(rg->all.on[i].failures, 0, sizeof rg->all.on[i].failures);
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
	rg->all.quiesced = false;           /* lasts until the next request for the group */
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
	if (rg_nodes_in(rg, RG_MASK_ONLINE | RG_MASK_PENDING) == rg->all.intent_nodes && !rg_nodes_in(rg, RG_MASK_PENDING))
		rg->all.intent = INTENT_NONE;       /* the group is there already */
	rg->all.intent_nodes = rg->all.intent == INTENT_NONE ? 0 : rg->all.intent_nodes;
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
	rg->all.fresh |= !rg_nodes_in(rg, ~IN(RG_OFFLINE));     /* it waits for Init methods, else the fastest node would get it */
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

static void do_restart(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rg_rs_find(rg, d->rs) : NULL;

	(void)rgm;
	(void)u;
	asked_for(rg);
	rg->all.restart |= d->nodes & rg_nodes_in(rg, RG_MASK_ONLINE);
	if (rs)         /* the monitor of the resource asked for it: count the restart */
		FOR_EACH_NODE(id, d->nodes)
			push_time(rs->all.on[id].rg_restarts, RESTARTS_KEPT, d->at);
}

static void do_giveover(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rg_rs_find(rg, d->rs) : NULL;
	do_switch(rgm, rg, d, u);
	if (!rs || !rs_is_address(rs))          /* the Monitor_check of an address says when the network of a node is good again */
		rg->all.on[d->node].gave_over = d->at;
	if (rs)
		memset(rs->all.on[d->node].restarts, 0, sizeof rs->all.on[d->node].restarts);
}

static void do_rs_restart(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rg_rs_find(rg, d->rs) : NULL;
	if (!rs)
		return;
	push_time(rs->all.on[d->node].restarts, RESTARTS_KEPT, d->at);
	if (d->done) {
		exec_follow_restart(rgm, rs, d->node, u);
		return;
	}
	rs->all.on[d->node].state = RS_STOPPING;       /* else the restart would look done before it has begun */
	if (d->node == rgm->self)
		exec_restart(rgm, rs, u);
}

static void do_clear(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rg_rs_find(rg, d->rs) : NULL;

	rg->all.intent = INTENT_NONE;       /* a switch that was stopped by the failure does not continue */
	rg->all.intent_nodes = 0;
	if (rs && nodeset_has(d->nodes, rgm->self))
		exec_clear_failed_stop(rgm, rs, u);
}

static void do_ignore_start(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rg_rs_find(rg, d->rs) : NULL;

	if (rs && d->node == rgm->self)
		exec_ignore_failed_start(rs);
}

/* The proxy reports its own state, so its status follows. */
static void do_proxy_state(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	struct rgm_rs *rs = d->rs ? rg_rs_find(rg, d->rs) : NULL;

	if (rs && d->node == rgm->self)
		exec_set_proxy_state(rgm, rs, d->online, u);
}

static void do_no_failback(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	(void)rgm;
	(void)d;
	(void)u;
	rg->all.failback_due = false;
}

/* Running methods may end, or are killed.  Whatever their result, the group is neither restarted nor moved. */
static void do_quiesce(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	(void)rgm;
	if (d->kill)
		exec_kill(rg, u);
	rg->all.intent = INTENT_NONE;
	rg->all.intent_nodes = 0;
	rg->all.restart = 0;
	rg->all.failback_due = false;
	rg->all.quiesced = true;
}

/* The group makes room for one of higher Priority, so it stays off that node for a while. */
static void do_preempt(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	(void)u;
	rg->all.on[d->node].held_until = d->until;
	rg->all.on[d->node].held_strictly = true;      /* even if no other node is left: there is no room */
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

/* A versioned decision is dropped if the group has changed since it was made; the president then decides again. */
static const struct {
	bool        versioned, names_node;
	void      (*fn)(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u);
	bool        takes_room;
} decisions[DECISION_COUNT] = {
	[DECIDE_ONLINE]       = { true,  true,  do_online, .takes_room = true },
	[DECIDE_OFFLINE]      = { true,  true,  do_offline },
	[DECIDE_FAILBACK]     = { true,  false, do_switch },
	[DECIDE_NO_FAILBACK]  = { true,  false, do_no_failback },
	[DECIDE_REST]         = { true,  false, do_rest },
	[DECIDE_RETRY]        = { true,  false, do_retry },
	[DECIDE_PREEMPT]      = { true,  true,  do_preempt },
	[DECIDE_QUIESCE]      = { false, false, do_quiesce },
	[DECIDE_SWITCH]       = { false, false, do_switch },
	[DECIDE_AUTO]         = { false, false, do_auto },
	[DECIDE_OFF]          = { false, false, do_off },
	[DECIDE_RESTART]      = { false, false, do_restart },
	[DECIDE_GIVEOVER]     = { false, true,  do_giveover },
	[DECIDE_RS_RESTART]   = { false, true,  do_rs_restart },
	[DECIDE_CLEAR]        = { false, false, do_clear },
	[DECIDE_IGNORE_START] = { false, true,  do_ignore_start },
	[DECIDE_PROXY_STATE]  = { false, true,  do_proxy_state },
	[DECIDE_ASK]          = { true,  false, election_ask },
	[DECIDE_ACCEPT_LOSS]  = { false, false, election_force },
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

static void on_decision(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_decision *d = message_body(message);
	struct rgm_rg *rg = rg_find(rgm, d->rg);

	if (!rg || (decisions[d->what].versioned && d->ver != rg->all.ver))
		return;
	if ((decisions[d->what].versioned && others_moved(rgm, d)) || (decisions[d->what].takes_room && is_overtaken(rgm, rg, d->node))) {
		rg->president.decided_ver = 0;    /* the president decides again */
		rg_reconsider(rg);
		return;
	}
	if (decisions[d->what].names_node && (!d->node || rgm->node[d->node].state != NODE_UP))
		return;
	rg_raise_version(rg);
	rg_set_why(rg, d->why, reason_or_old(json_is_object(d->reason) ? d->reason : NULL, d->why));
	rg_states_changed(rg);
	decisions[d->what].fn(rgm, rg, d, u);
}

/* ---- reports ---- */

static void apply_resource(struct rgm *rgm, struct rgm_rs *rs, uint32_t from, const struct rgm_resource_report *report, struct core_update *u)
{
	struct rs_node *on = &rs->all.on[from];

	if (from == rgm->self && rs->here.under_way && --rs->here.under_way == 0)
		rg_states_changed(rs->rg);
	if (report->s != on->state) {
		on->state = report->s;
		reach_state_changed(on);
		if (on->state == RS_OFFLINE)
			json_decref(TAKE_PTR(on->values));
		rg_states_changed(rs->rg);
		core_note(u, "notice", "resource %s state on node %s change to R_%s", rs->name, rgm_node_name(rgm, from),
		       rs_state_names[report->s]);
	}
	if (report->m) {
		on->status = report->st;
		set_text(&on->message, report->m);
	}
}

/* A switch ends when the group is where it was switched to.  A restarted group must come back to its node. */
static void intent_progress(struct rgm_rg *rg, uint32_t from, bool failed)
{
	nodeset online = rg_nodes_in(rg, RG_MASK_ONLINE);

	if (nodeset_has(rg->all.restart, from) && rg->all.on[from].state == RG_OFFLINE) {
		nodeset nodes = online | node_bit(from) | (rg->all.intent == INTENT_SWITCH ? rg->all.intent_nodes : 0);

		rg->all.restart &= ~node_bit(from);
		/* A switch that is under way wins, if there is no room for both.  At level 1 the state must be that of release 0.1.0. */
		if (!failed &&
		    (rg->rgm->level < 2 || rg->all.intent != INTENT_SWITCH || nodeset_count(nodes) <= rg_prop_int(rg, "Maximum_primaries"))) {
			rg->all.intent_nodes = nodes;
			rg->all.intent = INTENT_SWITCH;
		}
	}
	if (rg->all.intent != INTENT_SWITCH)
		return;
	if (failed)
		rg->all.intent_nodes &= ~node_bit(from);
	if (online == rg->all.intent_nodes || !rg->all.intent_nodes) {
		rg->all.intent = INTENT_NONE;
		rg->all.intent_nodes = 0;
		rg_raise_version(rg);       /* Failback may have waited for the end of the switch */
	}
}

/* Why the node does not panic although a stop failed; NULL: it panics. */
static const char *is_spared(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t node, const struct rgm_report *report)
{
	FOR_EACH_NODE(id, rgm->configured)
		if (rgm_is_ending(rgm, id))
			return "another node is already about to panic";
	if (rg->all.ended_ms && report->at - rg->all.ended_ms < rg_prop_int(rg, "Pingpong_interval") * 1000)
		return "a node already panicked for this group within Pingpong_interval: its agent may be at fault";
	if (!report->spare && !nodeset_has(rgm->containers, node))
		return "the other nodes would have no quorum without it";
	return NULL;
}

/* The node whose end stops the resources that failed to stop on `from`.  For a resource with Global_zone that is the machine of a container. */
static uint32_t node_to_end(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t from)
{
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];
		const char *mode = rs_prop(rs, "Failover_mode");

		if (rs->all.on[from].state == RS_STOP_FAILED && runs_on_machine(rs->rt, rs) && mode && strieq(mode, "HARD"))
			return rgm_machine_of(rgm, from);
	}
	return from;
}

/* Failover_mode HARD.  Decided when the report has come back through the log: then all members know of it, and one bad agent cannot make a
 * second node panic. */
static void on_hard(struct rgm *rgm, struct rgm_rg *rg, uint32_t from, const struct rgm_report *report, struct core_update *u)
{
	const char *spared = is_spared(rgm, rg, from, report), *what = report->hard;

	if (rgm->node[from].stopped)
		return;
	if (!spared) {
		_cleanup_free_ char *end = xasprintf("%s failed, and Failover_mode is HARD", what);

		rg->all.ended_ms = report->at;
		set_text(&rgm->node[from].end_why, end);
	}
	if (from == rgm->self && spared)
		core_note(u, "error", "%s in group %s failed and Failover_mode is HARD; this node does not panic: %s", what, rg->name, spared);
	else if (from == rgm->self) {
		_cleanup_free_ char *why = xasprintf("RGM: %s in group %s failed and Failover_mode is HARD; aborting this node.", what, rg->name);

		wishes_begin(rgm, why, u);
	}
}

/* The reason why the group moves: the status message of the resource, or only that it failed to start. */
static void note_failed_start(struct rgm *rgm, struct rgm_rg *rg, uint32_t from, const struct rgm_report *report)
{
	const struct rgm_rs *rs = rg_rs_find(rg, report->failed);
	const char *text = rs && rs->all.on[from].status == STATUS_FAULTED && rs->all.on[from].message ? rs->all.on[from].message : "";
	const char *said = *text && !streq(text, RS_START_FAILED_TEXT) ? text : NULL;

	push_time(rg->all.on[from].failures, FAILURES_PER_NODE, report->at);
	rg_because(rg, REASON_START_FAILED, FIELDS(.resource = report->failed, .node = rgm_node_name(rgm, from), .detail = said));
	rg_raise_version(rg);
}

/* The server of a cluster file system fails to start where the path to its disk is broken.  Once it runs again, these failures say nothing about
 * the next fault, and programs on all nodes would wait if they ruled out the last node with a path. */
static bool forgets_failures(const struct rgm_rg *rg) { return rg->rs_count == 1 && rg->rs[0]->rt->is_filesystem; }

static void on_report(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_report *report = message_body(message);
	struct rgm_rg *rg = rg_find(rgm, report->rg);
	uint32_t from = message->from;
	const char *name;
	json_t *v;

	if (!rg)
		return;
	json_object_foreach((json_t *)report->rs, name, v) {
		struct rgm_rs *rs = rg_rs_find(rg, name);
		struct rgm_resource_report of_rs = { 0 };

		if (rs && record_read(rgm_resource_report_fields, MESSAGE_VERSION, v, &of_rs, NULL) == 0)
			apply_resource(rgm, rs, from, &of_rs, u);
	}
	if (report->hard)
		on_hard(rgm, rg, node_to_end(rgm, rg, from), report, u);
	if (report->settled)
		rg->all.on[from].settled = report->settled;
	if (report->failed)
		note_failed_start(rgm, rg, from, report);
	if (report->state != rg->all.on[from].state) {
		rg->all.on[from].state = report->state;
		if (report->state == RG_OFFLINE && rg->all.elected == from)
			rg->all.elected = 0;
		if (report->state == RG_ONLINE)
			election_target_online(rg, from);
		if (report->state == RG_ONLINE && (forgets_failures(rg) || rg->all.retries))
			clear_failures(rg);
		if (report->state == RG_ONLINE)
			retry_group_online(rg);
		rg_states_changed(rg);
		rg_raise_version(rg);
		core_note(u, "notice", "resource group %s state on node %s change to RG_%s", rg->name, rgm_node_name(rgm, from),
		       rg_state_names[report->state]);
	}
	intent_progress(rg, from, report->failed != NULL);
}

static void on_prepared(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_prepared *prepared = message_body(message);
	struct rgm_rg *rg = rg_find(rgm, prepared->rg);

	(void)u;
	if (!rg)
		return;
	rg->all.on[message->from].prepared = prepared->n;
	rg_raise_version(rg);
}

static int status_code(const struct rgm_rg *rg, const struct rgm_rs *rs, int status)
{
	return !rg ? SCHA_ERR_RG : !rs ? SCHA_ERR_RSRC : status < 0 ? SCHA_ERR_RSTATUS : SCHA_ERR_NOERR;
}

/* A resource may look something up when it starts, such as the address of a host name.  Warn if the result differs from the last start.
 * NULL: it does not. */
static char *other_than_before(const struct rgm *rgm, struct rgm_rs *rs, uint32_t from, const char *found)
{
	bool differs = *found && rs->all.found && !rs->rt->is_filesystem && !streq(rs->all.found, found);
	char *text = differs ? xasprintf("On %s %s; at its last start, on %s, %s. If that is wrong, compare the name service and "
					 "/etc/hosts of the nodes.", rgm_node_name(rgm, from), found, rgm_node_name(rgm, rs->all.found_on),
					 rs->all.found) : NULL;

	if (*found) {
		set_text(&rs->all.found, found);
		rs->all.found_on = from;
	}
	return text;
}

/* Release 0.1.0 sends only `found`; the values of an earlier start would contradict it. */
static void keep_values(struct rgm_rs *rs, uint32_t from, const struct rgm_status *said)
{
	if (!said->values && !said->found)
		return;
	if (rg_is_scalable(rs->rg)) {
		json_decref(rs->all.on[from].values);
		rs->all.on[from].values = json_object_size(said->values) ? json_deep_copy(said->values) : NULL;
	}
	json_decref(rs->all.values);
	rs->all.values = json_object_size(said->values) ? json_deep_copy(said->values) : NULL;
}

static void on_status(struct rgm *rgm, const struct message *m, struct core_update *u)
{
	const struct rgm_status *said = message_body(m);
	struct rgm_rg *rg = rg_find(rgm, said->rg);
	struct rgm_rs *rs = rg ? rg_rs_find(rg, said->rs) : NULL;
	int status = name_index(rs_status_names, STATUS_COUNT, said->status), code = status_code(rg, rs, status);
	const char *refusal = "the group, the resource in it or the status does not exist";

	if (code == SCHA_ERR_NOERR && nodeset_has(rgm->containers & ~rg_nodelist(rg), m->from)) {
		code = SCHA_ERR_NODE;
		refusal = "this container is not in the Nodelist of the group";
	}
	if (code == SCHA_ERR_NOERR) {
		_cleanup_free_ char *found = plain_text(said->found ? said->found : ""), *warning = other_than_before(rgm, rs, m->from, found);
		_cleanup_free_ char *message = plain_text(said->msg);   /* terminals show this text */
		const char *text = warning ? warning : message;

		status = warning ? STATUS_DEGRADED : status;
		if (!said->values || (int)rs->all.on[m->from].status != status || !streq(rs->all.on[m->from].message ?: "", text))
			core_note(u, "notice", "resource %s status on node %s change to R_FM_%s <%s>", rs->name, rgm_node_name(rgm, m->from),
				  rs_status_names[status], text);
		rs->all.on[m->from].status = (enum rs_status)status;
		set_text(&rs->all.on[m->from].message, text);
		keep_values(rs, m->from, said);
		if (m->from == rgm->self)
			rs->here.status_set = true;
	}
	if (rgm_machine_of(rgm, m->from) == rgm->self)
		core_push(&u->answer, ju_pack("{ss,si,ss}", "id", said->id, "code", code, "text", code ? refusal : ""));
}

int64_t next_hold_end(const struct rgm *rgm, int64_t after_ms)
{
	int64_t first = 0;

	for (size_t g = 0; g < rgm->rg_count; g++)
		for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++) {
			int64_t at = rgm->rgs[g]->all.on[id].held_until;

			if (at > after_ms && (!first || at < first))
				first = at;
		}
	return first;
}

/* Groups that stayed offline because of the hold are decided on again. */
static void hold_ended(struct rgm *rgm, uint32_t node, int64_t ended_ms)
{
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (rgm->rgs[g]->all.on[node].held_until <= ended_ms)
			rgm->rgs[g]->all.on[node].held_until = 0;
	raise_all_versions(rgm);
}

/* Is there another node for the group?  If an administrator evacuates the last one, the group goes down.  On standby it stays ("yields"). */
static bool has_other_node(const struct rgm_rg *rg, nodeset nodes)
{
	for (size_t i = 0; i < rg->node_count; i++) {
		uint32_t id = rg->nodelist[i];

		if (!nodeset_has(nodes, id) && rg->rgm->node[id].state == NODE_UP && !rg->rgm->node[id].draining &&
		    !(rg->all.on[id].held_until && rg->all.on[id].held_strictly) && rg->rgm->node[id].standby != STANDBY_STRICT &&
		    rg->all.on[id].state != RG_ERROR_STOP_FAILED)
			return true;
	}
	return false;
}

static void hold_group(struct rgm_rg *rg, nodeset nodes, const struct rgm_hold *hold)
{
	FOR_EACH_NODE(id, nodes) {
		struct rg_node *on = &rg->all.on[id];

		on->held_until = hold->until;
		on->held_strictly = hold->strict || (!hold->yields && !has_other_node(rg, nodes));
		if (RG_MASK_HERE & IN(on->state))
			rg_because(rg, REASON_EVACUATED, FIELDS(.node = rgm_node_name(rg->rgm, hold->node), .detail = hold->why));
	}
	rg->all.intent_nodes &= ~nodes;
	if (!rg->all.intent_nodes)
		rg->all.intent = INTENT_NONE;
}

/* The node is evacuated: for a while no group comes to it by itself. */
static void on_hold(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_hold *hold = message_body(message);

	(void)u;
	if (rgm->node[hold->node].state != NODE_UP)
		return;
	if (hold->ended) {
		hold_ended(rgm, hold->node, hold->ended);
		return;
	}
	if (!rgm->hold_ends_ms || hold->until < rgm->hold_ends_ms)
		rgm->hold_ends_ms = hold->until;
	for (size_t g = 0; g < rgm->rg_count; g++)
		hold_group(rgm->rgs[g], rgm_with_containers(rgm, node_bit(hold->node)) & rgm_up_nodes(rgm), hold);
	raise_all_versions(rgm);
}

/* Raises all versions, because decisions made before this message did not consider the draining.  They become stale. */
static void on_drain(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_drain *drain = message_body(message);

	(void)u;
	FOR_EACH_NODE(id, rgm_with_containers(rgm, drain->nodes))
		rgm->node[id].draining = (drain->on || rgm->node[id].stopped) && rgm->node[id].state == NODE_UP;
	raise_all_versions(rgm);
}

static void on_end(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_end *end = message_body(message);
	_cleanup_free_ char *why = xasprintf("RGM: This node must end: %.150s.", end->why);

	if (rgm->node[end->node].state != NODE_UP)
		return;
	set_text(&rgm->node[end->node].end_why, end->why);
	core_note(u, "warning", "node %s must end: %.150s", rgm_node_name(rgm, end->node), end->why);
	if (end->node == rgm->self)
		wishes_begin(rgm, why, u);
}

static void on_cut_off(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_cut_off *cut_off = message_body(message);

	(void)u;
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		rgm->node[id].cut_off = nodeset_has(cut_off->nodes, id);
	retry_nodes_changed(rgm, ~cut_off->nodes);
	containers_follow_machines(rgm);
	raise_all_versions(rgm);
}

static void on_fitness(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_fitness *fitness = message_body(message);
	struct rgm_rg *rg = rg_find(rgm, fitness->rg);

	if (!rg)
		return;
	rg_set_findings(rg, fitness->findings);
	FOR_EACH_NODE(id, rg->all.unfit ^ fitness->unfit)
		core_note(u, nodeset_has(fitness->unfit, id) ? "warning" : "notice", "%s %s the checks for resource group %s", rgm_node_name(rgm, id),
			  nodeset_has(fitness->unfit, id) ? "fails" : "passes", rg->name);
	if (rg->all.unfit != fitness->unfit)
		rg_raise_version(rg);
	rg->all.unfit = fitness->unfit;
}

static void on_reconfigure(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	(void)message;
	rgm->moves++;
	rgm->reconfigured++;
	core_note(u, "notice", "the services of the 2.x API are told again which logical hosts each node masters");
}

static void rgm_apply(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	static void (*const handlers[RGM_MESSAGE_COUNT])(struct rgm *rgm, const struct message *message, struct core_update *u) = {
		[RGM_DECISION] = on_decision, [RGM_DRAIN] = on_drain,       [RGM_HOLD] = on_hold,         [RGM_REPORT] = on_report,
		[RGM_PREPARED] = on_prepared, [RGM_STATUS] = on_status,     [RGM_RUN] = exec_run_for_request, [RGM_RAN] = NULL,   /* is for ops */
		[RGM_END] = on_end,           [RGM_RECONFIGURE] = on_reconfigure,
		[RGM_CUT_OFF] = on_cut_off,   [RGM_CONTAINER] = on_container, [RGM_FITNESS] = on_fitness,
		[RGM_REACH] = reach_on_message, [RGM_POSITION] = election_on_position,
		[RGM_HOLDS] = holdings_on_holds, [RGM_NOTED] = holdings_on_noted,
	};

	if (handlers[message->kind - rgm_messages])
		handlers[message->kind - rgm_messages](rgm, message, u);
	exec_wake_waiting(rgm, u);
}

/* ---- as a core of the engine ---- */

static struct rgm *at(void *core, const struct core_context *c)
{
	struct rgm *rgm = core;

	rgm_set_ccr(rgm, c->ccr);
	rgm_set_time(rgm, c->clock_ms);
	uint32_t level = c->cmm ? cmm_level(c->cmm) : (uint32_t)infra_cluster_number(ccr_table(c->ccr, "infrastructure"), CLUSTER_LEVEL);

	if (level != rgm->level) {
		rgm->level = level;
		rgm->data.indexed = 0;
	}
	if (c->cmm) {
		rgm_set_spare(rgm, cmm_can_spare(c->cmm, c->self));
		rgm_set_parked(rgm, cmm_membership(c->cmm)->parked, cmm_membership(c->cmm)->exposed);
	}
	return rgm;
}

/* only: the name of a group; NULL if the event may change any group. */
static void count_change(struct rgm *rgm, const char *only)
{
	rgm->changes++;
	set_text(&rgm->changed_group, only);
}

/* Gives the event that the machine has just handled to the guests of its containers. */
#define TELL_GUESTS(core, u, event, ...) \
	FOR_EACH_GUEST(guest, (struct rgm *)(core)) { \
		struct core_update of_guest = { 0 }; \
		event(guest, __VA_ARGS__, &of_guest); \
		guest_take(core, guest, &of_guest, u); \
	}

/* A machine has sent the message for a container.  If that is down by now, only a caller that waits gets an answer. */
static void apply_of_container(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	struct message own = *message;

	own.from = message_sender(rgm, message);
	if (rgm->node[own.from].state == NODE_UP)
		rgm_apply(rgm, &own, u);
	else if (message->kind == &rgm_messages[RGM_STATUS] && message->from == rgm->self)
		core_push(&u->answer, ju_pack("{ss,si,ss}", "id", ju_str(message->json, "id", ""), "code", SCHA_ERR_NODE, "text",
					      "the container has stopped"));
}

static void on_message(void *core, const struct core_context *c, const struct message *message, struct core_update *u)
{
	const struct rgm_rg *rg = rg_find(core, ju_str(message->json, "rg", ""));

	if (message->kind == &inventory_messages[DISK_REPORT])
		retry_nodes_changed(at(core, c), node_bit(message->from));
	if (!message_is_of(message, rgm_messages))
		return;
	if (message->kind != &rgm_messages[RGM_RAN] && message->kind != &rgm_messages[RGM_HOLDS] && message->kind != &rgm_messages[RGM_NOTED])
		count_change(core, rg ? rg->name : NULL);
	if (message_sender(core, message) == message->from)
		rgm_apply(at(core, c), message, u);
	else
		apply_of_container(at(core, c), message, u);
	TELL_GUESTS(core, u, on_message, c, message);
}

static void on_members(void *core, const struct core_context *c, const struct cmm_membership *members, struct core_update *u)
{
	count_change(core, NULL);
	rgm_membership(at(core, c), members, u);
	TELL_GUESTS(core, u, on_members, c, members);
}

static void on_ready(void *core, const struct core_context *c, uint32_t node, nodeset members, nodeset ready, struct core_update *u)
{
	count_change(core, NULL);
	rgm_node_ready(at(core, c), node, u);
	TELL_GUESTS(core, u, on_ready, c, node, members, ready);
}

static void on_dead(void *core, const struct core_context *c, uint32_t node, const char *how, struct core_update *u)
{
	count_change(core, NULL);
	rgm_node_dead(at(core, c), node, how, u);
	TELL_GUESTS(core, u, on_dead, c, node, how);
}

static void on_ended(void *core, const struct core_context *c, uint32_t node, struct core_update *u)
{
	count_change(core, NULL);
	raise_all_versions(at(core, c));
	TELL_GUESTS(core, u, on_ended, c, node);
}

static void on_table(void *core, const struct core_context *c, const char *table, const char *tx, struct core_update *u)
{
	struct err err = { 0 };

	if (rgm_load_table(at(core, c), table, ccr_table_gen(c->ccr, table), ccr_table(c->ccr, table), u, &err) < 0)
		core_note(u, "error", "%s", err.text);
	count_change(core, text_after(table, "rgm_rg_"));
	TELL_GUESTS(core, u, on_table, c, table, tx);
}

static void on_committed(void *core, const struct core_context *c, const struct core_commit *commit)
{
	election_committed(at(core, c), commit);
	records_committed(at(core, c), commit);
}

static void on_ran(void *core, const struct core_context *c, uint64_t run, const json_t *result, struct core_update *u)
{
	rgm_ran(at(core, c), run, result, u);
	TELL_GUESTS(core, u, on_ran, c, run, result);
}

static void on_worked(void *core, const struct core_context *c, const struct core_worked *worked, struct core_update *u)
{
	containers_worked(at(core, c), c, worked, u);
}

/* All members must place groups by the same knowledge, so the president tells them which nodes have no public network. */
static void tell_cut_off(struct rgm *rgm, nodeset cut_off, struct core_update *u)
{
	if (rgm->cut_off_epoch != rgm->epoch) {         /* what was sent in the last epoch may be lost */
		rgm->cut_off_epoch = rgm->epoch;
		rgm->cut_off_told = rgm_cut_off(rgm);
	}
	if (rgm->cut_off_told == cut_off)
		return;
	rgm->cut_off_told = cut_off;
	u_send(u, RGM_CUT_OFF, &(struct rgm_cut_off) { .nodes = cut_off });
}

static void on_preside(void *core, const struct core_context *c, bool president, struct core_update *u)
{
	struct rgm *rgm = at(core, c);
	uint64_t left_ms;

	rgm_preside(rgm, president, u);
	if (president)
		tell_cut_off(rgm, c->cut_off, u);
	left_ms = president ? wishes_end_cut_off(rgm, c->cmm, c->cut_off, u) : 0;
	if (president && rgm->retry_ms)
		core_wake(u, c->now_ms + (uint64_t)MAX(rgm->retry_ms - rgm->now_ms, (int64_t)1));
	core_wake(u, left_ms ? c->now_ms + left_ms : 0);
}

static void on_work(void *core, const struct core_context *c, struct core_update *u)
{
	struct rgm *rgm = at(core, c);
	uint64_t left_ms;

	deps_index(rgm);
	if (rgm->self == c->self)
		services_tell(rgm, u);
	TELL_GUESTS(rgm, u, on_work, c);
	containers_work(rgm, c, u);
	holdings_work(rgm, !c->cmm || cmm_is_settled(c->cmm), u);       /* after the guests: a machine is known only with its containers */
	left_ms = wishes_left_ms(rgm, u);
	core_wake(u, left_ms ? c->now_ms + left_ms : 0);
}

/* ---- the whole ---- */

struct loading { struct rgm *rgm; const struct ccr *ccr; const char *prefix; struct core_update *u; };

static void load_kind(const char *table, const json_t *data, void *ctx)
{
	struct loading *l = ctx;
	struct err err = { 0 };

	if (strncmp(table, l->prefix, strlen(l->prefix)) == 0 &&
	    rgm_load_table(l->rgm, table, ccr_table_gen(l->ccr, table), data, NULL, &err) < 0)
		core_note(l->u, "error", "%s", err.text);
}

static int restore(void *core, const struct core_context *c, const json_t *snapshot, struct core_update *u, struct err *err)
{
	static const char *const prefixes[] = { "infrastructure", "rgm_rt_", "rgm_rg_", RECORD_TABLE }; /* types before the groups that use them */
	struct rgm *rgm = at(core, c);

	rgm_reset(rgm);
	for (size_t i = 0; i < ARRAY_SIZE(prefixes); i++)
		ccr_each(c->ccr, load_kind, &(struct loading) { rgm, c->ccr, prefixes[i], u });
	return snapshot ? rgm_restore(rgm, snapshot, err) : 0;
}

static json_t *snapshot_of(const void *core) { return rgm_snapshot(core); }
static uint64_t digest_of(const void *core)  { return rgm_digest(core); }

static void check(const void *core, bool all) { rgm_check(core, all); }

const struct core_ops rgm_core = {
	.check = check, .name = "rgm", .tag = "Cluster.RGM.rgmd", .messages = rgm_messages, .message = on_message, .members = on_members,
	.ready = on_ready, .worked = on_worked, .committed = on_committed,
	.dead = on_dead, .ended = on_ended, .table = on_table, .ran = on_ran, .work = on_work, .preside = on_preside,
	.snapshot = snapshot_of, .restore = restore, .digest = digest_of,
};
