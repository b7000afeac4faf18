/* Decides what each group does next.  Only the president decides, from the replicated state.  It sends one action per group at a
 * time; the next one follows when the new state has come back through the log.  The same functions answer "explain". */
#include "core/rgm/boot.h"
#include "core/rgm/data.h"
#include "core/rgm/decide.h"
#include "core/rgm/deps.h"
#include "core/rgm/drain.h"
#include "core/rgm/election.h"
#include "core/rgm/file_users.h"
#include "core/rgm/index.h"
#include "core/rgm/links.h"
#include "core/rgm/load.h"
#include "core/rgm/moves.h"
#include "core/rgm/nfs_servers.h"
#include "core/rgm/placement.h"
#include "core/rgm/responders.h"
#include "core/rgm/retry.h"
#include "core/rgm/standbys.h"

#include <stdio.h>

#define BESIDE_DEPTH 16         /* ends the search if a table has a circle */
#define DISPLACED_S 60          /* how long a displaced group stays off the node */

static void why(struct rg_action *a, const char *fmt, ...) _printf_(2, 3);
static void why(struct rg_action *a, const char *fmt, ...)
{
	TEXT_FORMAT(a->why, fmt);
}

static void because(struct rg_action *a, enum reason_kind kind, const struct reason *fields)
{
	_cleanup_free_ char *sentence = reason_sentence(kind, fields);

	why(a, "%s", sentence);
	a->kind = kind;
	a->fields = *fields;
}

static void act(struct rg_action *a, int what, uint32_t node)
{
	a->what = what;
	a->node = node;
}

/* A group that must go offline on this node first.  Before a start: one with a strong negative affinity to `rg`.  Before a stop: one
 * with a strong positive affinity to it, or a dependent that has to stop, too. */
static const struct rgm_rg *in_the_way(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, bool start)
{
	for (size_t i = 0; i < rg->linked_by_count; i++) {
		const struct rgm_rg *other = rg->linked_by[i];
		nodeset there = rg_nodes_in(other, RG_MASK_ONLINE | RG_MASK_PENDING) & link_sources(rg, id);

		if (!there)
			continue;
		if (start ? rg_has_link(other, rg, IN(LINK_NEGATIVE)) : rg_has_link(other, rg, IN(LINK_POSITIVE) | IN(LINK_DELEGATED)) ||
		    (rg_has_link(other, rg, IN(LINK_DEPENDENCY)) && (there & ~rg_goal(rgm, other))))
			return other;
	}
	return NULL;
}

/* A group that must be online on this node before `rg` starts, and is not yet.  It is enough that its start has begun, except for a device
 * group: if that start fails, nothing may use the disks. */
static const struct rgm_rg *not_yet_there(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id)
{
	for (size_t i = 0; i < rg->link_count; i++) {
		const struct rg_link *link = &rg->links[i];
		bool needed = IN(link->kind) & (IN(LINK_POSITIVE) | IN(LINK_DELEGATED));
		uint32_t there = link_node(link->target, id);
		unsigned ready = RG_MASK_ONLINE | (link->implicit ? 0 : IN(RG_PENDING_ONLINE));

		if (!link->target || (ready & IN(link->target->all.on[there].state)))
			continue;
		if (needed || (link->kind == LINK_DEPENDENCY && nodeset_has(rg_goal(rgm, link->target), there)))
			return link->target;
	}
	return NULL;
}

static void wait_for(const struct rgm *rgm, const struct rgm_rg *other, uint32_t id, const char *what, struct rg_action *a)
{
	act(a, ACTION_WAIT, 0);
	why(a, "waiting until resource group %s is %s on %s", other->name, what, rgm_node_name(rgm, id));
}

/* The reason of the group, without the choice of a node or the hindrances that earlier decisions have added. */
static const char *cause_of(const struct rgm_rg *rg) { return ju_str(rg->all.reason, "cause", rg->all.why ?: ""); }

static bool elects(const struct rgm_rg *rg)
{
	const struct rgm_rs *rs = rg_elected_resource(rg);

	return rs && switch_nodes(rs, &rs->enabled);
}

static void stays_offline(const struct rgm_rg *rg, const char *hindrances, const char *cure, struct rg_action *a)
{
	text_printf(a->cause, sizeof a->cause, "%s", cause_of(rg));
	text_printf(a->hindrances, sizeof a->hindrances, "%s", hindrances);
	why(a, "%s" STAYS_OFFLINE "%s%s", a->cause, hindrances, cure);
	if (!streq(ju_str(rg->all.reason, "offline", ""), reason_rows[a->offline].code) ||
	    !streq(ju_str(rg->all.reason, "hindrances", ""), a->hindrances))
		act(a, ACTION_REST, 0);
}

/* An election need not wait for lost nodes: it takes from them the replicas that they would need. */
static uint32_t elected_node(const struct rgm_rg *rg, struct rg_action *a)
{
	_cleanup_(buf_done) struct buf stuck = { 0 };
	uint32_t id = election_next(rg_elected_resource(rg), a, &stuck);

	if (stuck.len) {
		a->offline = REASON_ELECTION;
		stays_offline(rg, stuck.s, "", a);
	}
	return id;
}

static void explain_start(const struct rgm *rgm, const struct rgm_rg *rg, nodeset want, uint32_t id, struct rg_action *a)
{
	_cleanup_(buf_done) struct buf others = { 0 };

	if (!elects(rg) && rg->all.intent == INTENT_SWITCH && nodeset_has(rg->all.intent_nodes, id)) {
		why(a, "%s", rg->all.why ? rg->all.why : "switched");
		return;
	}
	text_printf(a->cause, sizeof a->cause, "%s", cause_of(rg));
	if (elects(rg)) {
		election_tell_result(rg_elected_resource(rg), &others);
		why(a, "%s%s%s", a->cause, *a->cause ? "; " : "", others.s);
		return;
	}
	rg_tell_others(rgm, rg, want, NULL, &others);
	why(a, "%s%s%s is the most preferred node that can run the group%s%s", a->cause, *a->cause ? "; " : "", rgm_node_name(rgm, id),
	    others.len ? "; " : "", others.len ? others.s : "");
}

/* The nodes that may still run the group, or hold its data. */
static nodeset unsure_nodes(const struct rgm_rg *rg) { return rg_might_run(rg) | rg_data_holders(rg); }

/* Does the group wait for a person, in an election or for a node to be confirmed off, also through the groups that it needs? */
static bool awaits_person(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id)
{
	_cleanup_(buf_done) struct buf stuck = { 0 };
	struct rg_action unused = { 0 };

	for (size_t depth = 0; rg && !elects(rg) && depth < rgm->rg_count; depth++, rg = not_yet_there(rgm, rg, id))
		if (rg_unconfirmed_holders(rg))
			return true;
	if (rg && elects(rg) && !rg_nodes_in(rg, RG_MASK_ONLINE | RG_MASK_PENDING))
		(void)election_next(rg_elected_resource(rg), &unused, &stuck);
	return stuck.len;
}

static bool rests_for_unconfirmed(const struct rgm_rg *rg, struct rg_action *a)
{
	uint32_t id = nodeset_next(rg_unconfirmed_holders(rg), 0);
	_cleanup_free_ char *text = id ? xasprintf("%s may still write its data, because nothing has fenced it", rgm_node_name(rg->rgm, id)) : NULL;

	if (!id)
		return false;
	a->offline = REASON_UNCONFIRMED;
	stays_offline(rg, text, "", a);
	return true;
}

static void next_start(const struct rgm *rgm, const struct rgm_rg *rg, nodeset want, nodeset online, struct rg_action *a)
{
	nodeset unsure = unsure_nodes(rg);
	uint32_t id = nodeset_next(want & ~online, 0);
	char limit[WHY_NOT_SIZE];
	const struct rgm_rg *other;

	if (id && nodeset_count(online) >= rg_prop_int(rg, "Maximum_primaries"))
		return;
	if (id && rg->has_standbys)     /* the first instance gets the clients */
		id = rg_best_node_among(rg, want & ~online) ?: id;
	if (id && elects(rg))
		id = elected_node(rg, a);
	if (!id)
		return;
	/* The lost nodes may still run the group.  With them, would a start here exceed Maximum_primaries? */
	if (unsure && nodeset_count(unsure | online | node_bit(id)) > rg_prop_int(rg, "Maximum_primaries")) {
		if (rests_for_unconfirmed(rg, a))
			return;
		act(a, ACTION_WAIT, 0);
		why(a, "waiting until %s is fenced or %s", rgm_node_name(rgm, nodeset_next(unsure, 0)),
		    nodeset_has(rg_data_holders(rg), nodeset_next(unsure, 0)) ? "heartbeat_timeout is over, because it may still write the data" :
										 "its lease has expired");
		return;
	}
	if (rg_unprepared(rg, id)) {
		act(a, ACTION_WAIT, 0);
		why(a, "waiting until Init or Boot methods have ended on %s", rgm_node_name(rgm, id));
		return;
	}
	other = in_the_way(rgm, rg, id, true);
	if (other) {
		wait_for(rgm, other, id, "offline", a);
		return;
	}
	other = not_yet_there(rgm, rg, id);
	if (other) {
		wait_for(rgm, other, id, "online", a);
		if (awaits_person(rgm, other, id))
			act(a, ACTION_NONE, 0);         /* so no request waits for it */
		return;
	}
	if (front_grade(rg, id) == INSTANCE_STARTS) {   /* it would refuse clients */
		wait_for(rgm, front_target(rg), id, "online", a);
		a->wake_ms = front_rank_changes_ms(rg);
		return;
	}
	if (load_exceeds(rgm, rg, id, false, limit)) {
		act(a, ACTION_WAIT, 0);
		why(a, "waiting for room on %s: %s", rgm_node_name(rgm, id), limit);
		return;
	}
	act(a, ACTION_ONLINE, id);
	explain_start(rgm, rg, want, id, a);
}

static void failback(const struct rgm *rgm, const struct rgm_rg *rg, nodeset online, struct rg_action *a)
{
	nodeset ideal = rg_ideal(rgm, rg);

	act(a, ACTION_FAILBACK, 0);
	a->nodes = ideal == online ? 0 : ideal;
	if (a->nodes)
		because(a, REASON_FAILBACK, FIELDS(0));
	else
		why(a, "Failback: the group is already on the most preferred node");
}

/* A more preferred node has joined, but has no public network yet.  Failback waits for it. */
static bool awaits_network(const struct rgm *rgm, const struct rgm_rg *rg, nodeset online)
{
	for (size_t i = 0; i < rg->node_count && rg_needs_network(rg) && !nodeset_has(online, rg->nodelist[i]); i++)
		if (online && rgm->node[rg->nodelist[i]].cut_off && rgm->node[rg->nodelist[i]].state == NODE_UP)
			return true;
	return false;
}

/* The same for a node that is impaired, or whose hot standby is not well yet, unless the group can fail back to another node meanwhile. */
static bool awaits_recovery(const struct rgm *rgm, const struct rgm_rg *rg, nodeset online)
{
	for (size_t i = 0; i < rg->node_count && online && !nodeset_has(online, rg->nodelist[i]); i++)
		if ((node_impairment(rgm, rg->nodelist[i]) || front_grade(rg, rg->nodelist[i]) != INSTANCE_WELL) &&
		    rgm->node[rg->nodelist[i]].state == NODE_UP)
			return rg_ideal(rgm, rg) == online;
	return false;
}

/* Is `rg`, with the affinity +++target, unable to start beside the target?  It may not fail over alone, so the target has to move. */
static bool is_stuck_here(const struct rgm *rgm, const struct rgm_rg *rg, const struct rgm_rg *target, uint32_t here)
{
	return rg_has_link(rg, target, IN(LINK_DELEGATED)) && rg->managed && !rg->all.admin_offline && rg_recovers(rg) &&
	       !rg_nodes_in(rg, ~IN(RG_OFFLINE)) && (rg_is_device_group(target) || (rg_nodelist(rg) & link_sources(target, here))) &&
	       !rg_has_chance(rgm, rg, link_sources(target, here));
}

/* Disks also go back to a node that they were given over from: their user is down, and its failed starts limit the number of moves. */
static uint32_t next_node(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t here, nodeset refused)
{
	uint32_t id = rg_giveover_target(rgm, rg, here, &(struct giveover) { .refused = refused });
	char reason[WHY_NOT_SIZE];

	for (size_t i = 0; i < rg->node_count && !id && rg_is_device_group(rg); i++)
		if (nodeset_has(rg_nodes_in(rg, IN(RG_OFFLINE)) & ~refused, rg->nodelist[i]) && !rg_why_not(rgm, rg, rg->nodelist[i], reason))
			id = rg->nodelist[i];
	return id;
}

/* Disks move only if more of their users can run afterwards.  Otherwise two users could pull them back and forth for ever. */
static uint32_t node_for_both(const struct rgm *rgm, const struct rgm_rg *rg, const struct rgm_rg *source, uint32_t here)
{
	nodeset refused = 0;
	uint32_t id;

	while ((id = next_node(rgm, rg, here, refused))) {
		if (rg_has_chance(rgm, source, link_sources(rg, id)) &&
		    (!rg_is_device_group(rg) || rg_possible_users(rgm, rg, id) > rg_possible_users(rgm, rg, here)))
			return id;
		refused |= node_bit(id);
	}
	return 0;
}

static bool delegated_failover(const struct rgm *rgm, const struct rgm_rg *rg, nodeset online, struct rg_action *a)
{
	uint32_t here = nodeset_next(online, 0), id = 0;

	for (size_t i = 0; i < rg->linked_by_count && nodeset_count(online) == 1 && !id; i++) {
		if (!is_stuck_here(rgm, rg->linked_by[i], rg, here))
			continue;
		id = node_for_both(rgm, rg, rg->linked_by[i], here);
		act(a, ACTION_FAILBACK, 0);
		a->nodes = node_bit(id ? id : here);
		because(a, load_has_rival(rg->linked_by[i], here) ? REASON_FOLLOWER_UNABLE :
			nodeset_has(rg_nodelist(rg->linked_by[i]), here) ? REASON_FOLLOWER_FAILED :
			rg_nodelist(rg->linked_by[i]) & link_sources(rg, here) ? REASON_FOLLOWER_NO_CONTAINER : REASON_FOLLOWER_UNABLE,
			FIELDS(.group = rg->linked_by[i]->name, .detail = rg->name, .node = rgm_node_name(rgm, here)));
	}
	if (!id) {
		act(a, ACTION_NONE, 0);
		a->kind = REASON_NONE;
	}
	return id;
}

/* What the monitor of that instance has found; NULL: nothing. */
static const char *complaint_of(const struct rgm_rg *rg, uint32_t id)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->all.on[id].status == STATUS_FAULTED && *(rg->rs[i]->all.on[id].message ?: ""))
			return rg->rs[i]->all.on[id].message;
	return NULL;
}

static bool leaves_ill_instance(const struct rgm *rgm, const struct rgm_rg *rg, nodeset online, struct rg_action *a)
{
	uint32_t here = nodeset_next(online, 0), id = here && front_target(rg) ? front_refuge(rg, here) : 0;

	if (here && front_grade(rg, here) == INSTANCE_STARTS)
		a->wake_ms = front_rank_changes_ms(rg);
	if (!id)
		return false;
	act(a, ACTION_FAILBACK, 0);
	a->nodes = node_bit(id);
	because(a, REASON_INSTANCE_ILL,
		FIELDS(.group = front_target(rg)->name, .node = rgm_node_name(rgm, here), .detail = complaint_of(front_target(rg), here)));
	return true;
}

/* The group leaves as soon as the table has the standby.  The hold, which would give it that reason, comes later. */
static bool leaves_for_standby(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id)
{
	return rgm->node[id].standby && !rg->all.on[id].held_until && !rg->all.admin_offline && rg->all.intent == INTENT_NONE &&
	       !nodeset_has(rg->all.restart, id);
}

static void because_of_standby(const char *node, struct rg_action *a)
{
	text_printf(a->cause, sizeof a->cause, "%s was put on standby", node);
	because(a, REASON_EVACUATED, FIELDS(.node = node, .detail = a->cause));
}

/* Then the affinity of a front is not the reason that people look for. */
static bool leaves_with_its_instance(const struct rgm_rg *rg, uint32_t id)
{
	return front_target(rg) && (rg->rgm->node[id].draining || rg->rgm->node[id].standby || rg->all.on[id].held_until || rg->all.admin_offline);
}

static void stop(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, const char *reason, struct rg_action *a)
{
	const struct rgm_rg *other = in_the_way(rgm, rg, id, false);
	char excluded[WHY_NOT_SIZE];
	uint32_t there = id, absent = rg_stop_awaits(rg, id);

	if (absent) {
		act(a, ACTION_WAIT, 0);
		why(a, "keeps running on %s until %s is fenced or known to have ended: it could not start elsewhere before that",
		    rgm_node_name(rgm, id), rgm_node_name(rgm, absent));
		return;
	}
	other = other ?: responder_awaits(rg, id) ?: rg_stops_before_server(rg, &there);
	if (other) {
		wait_for(rgm, other, there, "offline", a);
		return;
	}
	act(a, ACTION_OFFLINE, id);
	if (!leaves_with_its_instance(rg, id) && (a->kind = rg_excluded(rgm, rg, id, excluded)))
		why(a, "%s", excluded);
	else if (rgm->node[id].draining && !rgm->node[id].stopped)
		because(a, REASON_NODE_LEAVES, FIELDS(.node = rgm_node_name(rgm, id)));
	else if (leaves_for_standby(rgm, rg, id))
		because_of_standby(rgm_node_name(rgm, id), a);
	else
		why(a, "%s", rg->all.why ? rg->all.why : reason);
}

/* The group should be online, but no node can run it.  It stays offline, and its reason says why and what to do. */
static void rest(const struct rgm *rgm, const struct rgm_rg *rg, struct rg_action *a)
{
	_cleanup_(buf_done) struct buf others = { 0 };
	_cleanup_free_ char *cure = xasprintf("; remove the cause, then %s %s", rg_is_device_group(rg) ? "cldevicegroup online" : "scswitch -Z -g",
					      rg->name);
	bool failed = false;

	for (size_t i = 0; i < rg->node_count; i++)
		failed |= rg_recent_failures(rgm, rg, rg->nodelist[i]) >= FAILURES_PER_NODE;
	if (rg_recovers(rg))
		rg_tell_others(rgm, rg, 0, NULL, &others);
	a->offline = others.len ? REASON_NO_NODE : rg_recovers(rg) ? REASON_NOT_DESIRED : rg->all.quiesced ? REASON_QUIESCED : REASON_SUSPENDED;
	if (!others.len)
		buf_puts(&others, reason_rows[a->offline].sentence);
	if (failed && a->offline != REASON_NOT_DESIRED)
		a->offline = REASON_GIVEN_UP;
	stays_offline(rg, others.s, failed ? cure : "", a);
}

/* No node has room for the group, but others could be displaced. */
static bool preempt(const struct rgm *rgm, const struct rgm_rg *rg, struct rg_action *a)
{
	struct room room;

	if (!rg_recovers(rg) || rg_prop_int(rg, "Desired_primaries") < 1 || !load_make_best_room(rgm, rg, &room))
		return false;
	assert(room.count);
	act(a, ACTION_PREEMPT, room.node);
	why(a, "waiting until resource group %s makes room on %s", room.victims[0]->name, rgm_node_name(rgm, room.node));
	return true;
}

static bool has_pre_evict(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count && !rg_is_scalable(rg); i++)
		if (strieq(rs_prop(rg->rs[i], "Pre_evict") ?: "", "TRUE"))
			return true;
	return false;
}

/* Will the group leave the node without help from a group that waits for it?  Else Pre_evict could wait in a circle. */
static bool leaves_unaided(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id)
{
	uint32_t there = id;

	for (unsigned depth = 0; rg && depth < BESIDE_DEPTH; depth++, rg = in_the_way(rgm, rg, id, false)) {
		if (rg->all.on[id].state == RG_PENDING_OFFLINE)
			return true;
		if (!(RG_MASK_ONLINE & IN(rg->all.on[id].state)) || nodeset_has(rg_goal(rgm, rg), id) || has_pre_evict(rg) ||
		    rg_stop_awaits(rg, id) || rg_stops_before_server(rg, &there))
			return false;
	}
	return !rg;
}

/* A group on this node that has to leave before `rg` can start there, and is about to. */
static const struct rgm_rg *being_evicted(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id)
{
	char limit[WHY_NOT_SIZE];

	for (size_t i = 0; i < rg->linked_by_count; i++)
		if (rg_has_link(rg->linked_by[i], rg, IN(LINK_NEGATIVE)) && leaves_unaided(rgm, rg->linked_by[i], id))
			return rg->linked_by[i];
	if (!load_exceeds(rgm, rg, id, false, limit))
		return NULL;
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (rgm->rgs[g]->competes && leaves_unaided(rgm, rgm->rgs[g], id))
			return rgm->rgs[g];
	return NULL;
}

/* Pre_evict: the group keeps running until those that it displaces have left its next node. */
static bool evicts_first(const struct rgm *rgm, const struct rgm_rg *rg, nodeset want, struct rg_action *a)
{
	uint32_t id = nodeset_next(want, 0);
	const struct rgm_rg *other;

	if (rg->all.admin_offline || rg->all.restart || !has_pre_evict(rg))
		return false;
	if (!id)
		return preempt(rgm, rg, a);
	other = being_evicted(rgm, rg, id);
	if (other)
		wait_for(rgm, other, id, "offline", a);
	return other != NULL;
}

/* The instances of a group that drains restart one at a time, so that clients have another one. */
static bool starts_before_next_restart(const struct rgm *rgm, const struct rgm_rg *rg, nodeset want, nodeset online, struct rg_action *a)
{
	if (!rg_has_drain_timeout(rg) || (online & ~want))
		return false;
	next_start(rgm, rg, want, online, a);
	if (a->what != ACTION_ONLINE)
		*a = (struct rg_action) { .what = ACTION_NONE };
	return a->what == ACTION_ONLINE;
}

void rg_next_action(const struct rgm *rgm, const struct rgm_rg *rg, struct rg_action *ret)
{
	nodeset up = rgm_up_nodes(rgm), online = rg_nodes_in(rg, RG_MASK_ONLINE) & up, want;
	uint32_t id;

	*ret = (struct rg_action) { .what = ACTION_NONE };
	if (!rg->managed || rg_nodes_in(rg, IN(RG_ERROR_STOP_FAILED)) || rg_stuck_user(rg))
		return;
	if (rgm->forming || (rg_nodes_in(rg, RG_MASK_PENDING) & up)) {
		act(ret, ACTION_WAIT, 0);
		why(ret, rgm->forming ? "waiting until all members have joined" : "methods are running");
		return;
	}
	if (rg->all.fresh && rg->all.intent == INTENT_NONE && !rg->all.admin_offline && rg_unprepared_nodes(rg)) {
		act(ret, ACTION_WAIT, 0);
		why(ret, "waiting until Init or Boot methods have ended on %s", rgm_node_name(rgm, nodeset_next(rg_unprepared_nodes(rg), 0)));
		return;
	}
	want = rg_want(rgm, rg);
	id = nodeset_next(online & (standbys_restarting(rg) | ~want), 0);
	if (id) {
		if (!starts_before_next_restart(rgm, rg, want, online, ret) && !evicts_first(rgm, rg, want, ret))
			stop(rgm, rg, id, nodeset_has(rg->all.restart, id) ? "restart" : "it should run on another node", ret);
		return;
	}
	if (rg_recovers(rg) && rg->all.intent == INTENT_NONE && !rg->all.admin_offline && !unsure_nodes(rg) &&
	    (delegated_failover(rgm, rg, online, ret) || leaves_ill_instance(rgm, rg, online, ret)))
		return;
	if (rg->all.failback_due && rg_recovers(rg) && rg->all.intent == INTENT_NONE && !rg->all.admin_offline && !unsure_nodes(rg) &&
	    !rg_unprepared_nodes(rg) && !awaits_network(rgm, rg, online) && !awaits_recovery(rgm, rg, online)) {
		failback(rgm, rg, online, ret);
		return;
	}
	if (want || online || rg->all.admin_offline || unsure_nodes(rg))
		next_start(rgm, rg, want, online, ret);
	else if (!preempt(rgm, rg, ret))
		rest(rgm, rg, ret);
}

struct rgm_decision decision(const struct rgm_rg *rg, enum decision_kind what, enum reason_kind kind, const struct reason *fields)
{
	struct rgm_decision d = { .rg = rg->name, .ver = rg->all.ver, .what = what, .at = rg->rgm->now_ms };
	_cleanup_free_ char *sentence = kind ? reason_sentence(kind, fields) : xstrdup(rg->all.why ?: "");

	text_printf(d.why, sizeof d.why, "%s", sentence);
	d.reason = kind ? reason_new(kind, fields) : json_copy(rg->all.reason) ?: reason_new(REASON_NONE, FIELDS(0));
	return d;
}

void decision_done(struct rgm_decision *d) { json_decref(TAKE_PTR(d->reason)); }

/* The action has the sentence.  A group that starts or stops does not stay offline any more. */
static struct rgm_decision decision_of(const struct rgm_rg *rg, enum decision_kind what, const struct rg_action *a)
{
	struct rgm_decision d = decision(rg, what, a->kind, &a->fields);

	text_printf(d.why, sizeof d.why, "%s", a->why);
	json_object_del(d.reason, "offline");
	json_object_del(d.reason, "hindrances");
	if (a->what == ACTION_REST || *a->cause)
		ju_set_str(d.reason, "cause", a->cause);
	if (a->what == ACTION_REST) {
		ju_set_str(d.reason, "offline", reason_rows[a->offline].code);
		ju_set_str(d.reason, "hindrances", a->hindrances);
	}
	return d;
}

/* Notes the versions of the groups that the goal of `rg` depends on. */
static void add_seen(const struct rgm_rg *rg, json_t *seen, json_t *visited)
{
	if (json_object_get(visited, rg->name))
		return;
	ju_set_bool(visited, rg->name, true);
	ju_set_int(seen, rg->name, (int64_t)rg->all.ver);
	for (size_t i = 0; i < rg->link_count; i++) {
		const struct rgm_rg *target = rg->links[i].target;

		if (target && (IN(rg->links[i].kind) & LINK_STRONG))
			add_seen(target, seen, visited);
		else if (target && rg->links[i].kind != LINK_DEPENDENCY)
			ju_set_int(seen, target->name, (int64_t)target->all.ver);
	}
}

/* The versions of the other groups that a decision on `rg` depends on. */
static json_t *seen_by(const struct rgm_rg *rg, const struct rg_action *a)
{
	_cleanup_json_ json_t *visited = json_object();
	json_t *seen = json_object();

	add_seen(rg, seen, visited);
	for (size_t i = 0; i < rg->link_count; i++)
		if (rg->links[i].target && rg->links[i].kind == LINK_DEPENDENCY)
			add_seen(rg->links[i].target, seen, visited);
	for (size_t i = 0; i < rg->linked_by_count; i++)
		if (rg_has_link(rg->linked_by[i], rg, LINK_STRONG | (a->what == ACTION_OFFLINE ? IN(LINK_DEPENDENCY) : 0)))
			add_seen(rg->linked_by[i], seen, visited);
	json_object_del(seen, rg->name);
	return seen;
}

/* Is a decision for a target on its way?  Then this group waits for the result. */
static bool target_moves(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->link_count; i++)
		if (rg->links[i].target && rg->links[i].target != rg && rg->links[i].target->president.decided_ver == rg->links[i].target->all.ver)
			return true;
	return false;
}

/* False: there is nothing to send. */
static bool send_action(struct rgm_rg *rg, const struct rg_action *a, struct core_update *u)
{
	static const int kinds[] = { [ACTION_ONLINE] = DECIDE_ONLINE, [ACTION_OFFLINE] = DECIDE_OFFLINE, [ACTION_FAILBACK] = DECIDE_FAILBACK,
				     [ACTION_REST] = DECIDE_REST, [ACTION_ASK] = DECIDE_ASK };
	bool stays = a->what == ACTION_FAILBACK && !a->nodes;
	struct rgm_decision d;
	json_t *seen;

	if (a->what != ACTION_ONLINE && a->what != ACTION_OFFLINE && a->what != ACTION_FAILBACK && a->what != ACTION_REST && a->what != ACTION_ASK)
		return false;
	if (stays || a->what == ACTION_ASK)
		d = decision(rg, stays ? DECIDE_NO_FAILBACK : DECIDE_ASK, REASON_NONE, NULL);
	else
		d = decision_of(rg, (enum decision_kind)kinds[a->what], a);
	d.node = a->node;
	d.nodes = a->nodes;
	seen = seen_by(rg, a);
	d.seen = json_object_size(seen) ? seen : NULL;
	u_send(u, RGM_DECISION, &d);
	decision_done(&d);
	json_decref(seen);
	return true;
}

static bool send_retry(struct rgm_rg *rg, struct core_update *u)
{
	struct rgm_decision d;

	if (!retry_decide(rg, &d))
		return false;
	u_send(u, RGM_DECISION, &d);
	decision_done(&d);
	return true;
}

/* Moves the groups that must make room away from the node.  Their new nodes are chosen as usual.  `rg` waits meanwhile. */
static void displace(struct rgm *rgm, struct rgm_rg *rg, uint32_t node, struct core_update *u)
{
	struct room room;

	if (!load_make_room(rgm, rg, node, &room))
		return;
	for (size_t i = 0; i < room.count; i++) {
		struct rgm_rg *victim = room.victims[i];
		struct rgm_decision d;

		if (victim->president.decided_ver == victim->all.ver)
			continue;
		victim->president.decided_ver = victim->all.ver;
		d = decision(victim, DECIDE_PREEMPT, REASON_DISPLACED,
			     FIELDS(.node = rgm_node_name(rgm, node), .group = rg->name, .count = rg->priority));
		d.node = node;
		d.until = rgm->now_ms + DISPLACED_S * 1000;
		u_send(u, RGM_DECISION, &d);
		decision_done(&d);
	}
}

/* A target looks at the groups with a strong affinity to it, at their followers, and while it waits to stop also at its dependents. */
static void reconsider_targets(const struct rgm_rg *rg, unsigned depth)
{
	for (size_t i = 0; i < rg->link_count && depth; i++) {
		struct rgm_rg *target = rg->links[i].target;
		unsigned kind = IN(rg->links[i].kind);

		if (target && ((kind & LINK_STRONG) || (kind == IN(LINK_DEPENDENCY) && target->president.waits)))
			rg_enqueue(target, QUEUE_UNDECIDED);
		if (target && (kind & LINK_STRONG & LINK_POSITIVES))
			reconsider_targets(target, depth - 1);
	}
}

static void reconsider_neighbours(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->linked_by_count; i++)
		rg_enqueue(rg->linked_by[i], QUEUE_UNDECIDED);
	for (size_t i = 0; front_target(rg) && i < front_target(rg)->linked_by_count; i++)      /* standbys_leader() */
		rg_enqueue(front_target(rg)->linked_by[i], QUEUE_UNDECIDED);
	reconsider_targets(rg, BESIDE_DEPTH);
}

void rg_reconsider(struct rgm_rg *rg)
{
	if (!rg->rgm->presiding)
		return;
	rg_enqueue(rg, QUEUE_UNDECIDED);
	reconsider_neighbours(rg);
	rg->rgm->undecided.loads |= rg->competes;
}

/* The targets of links are decided first: this group follows them.  A change travels further than one link only as a new goal. */
static void decide_group(struct rgm *rgm, struct rgm_rg *rg, struct core_update *u)
{
	struct rg_action a;
	nodeset goal;

	if (!rg_dequeue(rg, QUEUE_UNDECIDED))
		return;
	for (size_t i = 0; i < rg->link_count; i++)
		if (rg->links[i].target)
			decide_group(rgm, rg->links[i].target, u);
	goal = rg->link_count || rg->linked_by_count ? rg_goal(rgm, rg) : 0;
	if (goal != rg->president.goal)
		reconsider_neighbours(rg);
	rg->president.goal = goal;
	if (!rg_is_responder(rg))
		responders_reconsider(rg);
	if (rg->president.decided_ver == rg->all.ver || target_moves(rg))
		return;
	rg_next_action(rgm, rg, &a);
	rg->president.waits = a.what == ACTION_WAIT;
	if (a.what == ACTION_PREEMPT)
		displace(rgm, rg, a.node, u);
	if (a.what == ACTION_CHOOSE)
		election_commit(rg, a.node, u);
	if (send_action(rg, &a, u) || (a.what == ACTION_NONE && send_retry(rg, u)))
		rg->president.decided_ver = rg->all.ver;
	if (a.wake_ms) {
		rg->president.awaits_retry = true;
		rgm->retry_ms = rgm->retry_ms ? MIN(rgm->retry_ms, a.wake_ms) : a.wake_ms;
	}
}

static void decide_all(struct rgm *rgm, struct core_update *u)
{
	FOR_EACH_SPECIAL(rg, rgm)       /* a server waits for groups that have no link to it */
		if (rg->president.waits && rg_file_server(rg))
			rg_enqueue(rg, QUEUE_UNDECIDED);
	for (size_t g = 0; (rgm->undecided.any || rgm->undecided.loads) && g < rgm->rg_count; g++) {
		if (rgm->undecided.any || rgm->rgs[g]->competes)
			rg_enqueue(rgm->rgs[g], QUEUE_UNDECIDED);
		if (!rgm->undecided.any && rgm->rgs[g]->competes && rg_has_nfs_server(rgm->rgs[g]))
			reconsider_neighbours(rgm->rgs[g]);     /* its disks may move to a node that a rival has left */
	}
	rgm->undecided.any = rgm->undecided.loads = false;
	while (rgm->queues[QUEUE_UNDECIDED].n) {
		_cleanup_list_ struct rg_array undecided = rgm_take_queue(rgm, QUEUE_UNDECIDED);

		FOR_ALL(rg, undecided)
			decide_group(rgm, rg, u);
	}
}

static nodeset holds_due(const struct rgm *rgm)
{
	nodeset due = 0;

	for (size_t g = 0; g < rgm->rg_count; g++)
		FOR_EACH_NODE(id, rgm->known)
			if (rgm->rgs[g]->all.on[id].held_until && rgm->rgs[g]->all.on[id].held_until <= rgm->now_ms)
				due |= node_bit(id);
	return due;
}

/* Is a group that must leave the node still on it, or not yet given to another node?  The last groups leave last. */
static bool is_being_left(const struct rgm *rgm, uint32_t id)
{
	for (size_t g = rgm->rg_count; g-- > 0;) {
		const struct rgm_rg *rg = rgm->rgs[g];
		const struct rg_node *on = &rg->all.on[id];

		if (on->held_until && (on->state == RG_PENDING_OFFLINE || rg->president.decided_ver == rg->all.ver || rg_stop_awaits(rg, id) ||
				       (on->state == RG_PENDING_ONLINE && !nodeset_has(rg_goal(rgm, rg), id))))
			return true;
	}
	return false;
}

/* The end of a hold moves no group back, but a group that has no other node may be waiting for it. */
static void end_holds(struct rgm *rgm, struct core_update *u)
{
	FOR_EACH_NODE(id, rgm->holds_overdue)
		if (!is_being_left(rgm, id)) {
			u_send(u, RGM_HOLD, &(struct rgm_hold) { .node = id, .ended = rgm->now_ms });
			rgm->holds_overdue &= ~node_bit(id);
		}
}

void rgm_preside(struct rgm *rgm, bool is_president, struct core_update *u)
{
	if (is_president != rgm->presiding) {
		rgm->presiding = is_president;
		rgm->holds_overdue = 0;
		rgm->hold_ends_ms = next_hold_end(rgm, 0);
		rgm->undecided.any = true;
		rgm->node_drain_orphaned = !rgm->is_forecast;   /* a real node that still wants to leave repeats its request */
		rgm->records.pruned = false;
		rgm->records.tx[0] = '\0';
		for (size_t g = 0; g < rgm->rg_count; g++)
			rgm->rgs[g]->president = (struct rg_presided) { 0 };
	}
	if (!is_president)
		return;
	if (rgm->node_drain_orphaned) {
		rgm->node_drain_orphaned = false;
		if (rgm_draining_nodes(rgm))
			u_send(u, RGM_DRAIN, &(struct rgm_drain) { .nodes = rgm_draining_nodes(rgm) });
	}
	if (rgm->hold_ends_ms && rgm->hold_ends_ms <= rgm->now_ms) {
		rgm->holds_overdue = holds_due(rgm);
		rgm->hold_ends_ms = next_hold_end(rgm, rgm->now_ms);
	}
	retry_wake(rgm);
	records_prune(rgm, u);
	deps_index(rgm);
	decide_all(rgm, u);
	end_holds(rgm, u);
}
