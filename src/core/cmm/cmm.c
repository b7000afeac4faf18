/* The life of a view:
 *
 *   VIEW ──> each node sends hello (incarnation, durable epoch, whether it is ready, how far it has read the log)
 *        ──> ready members that have read less of the log get the missing messages (meet.c)
 *        ──> the proposer asks for the quorum devices (device.take; quorum.c).  When the votes are a majority, it proposes the next
 *            epoch.  Before that it waits some time for members that the ring has lost (waiting.c)
 *        ──> each node makes the epoch durable and sends stored; a node whose disk is behind sends it at once (behind.c)
 *        ──> the last stored puts the epoch in force (activated), at the same place in the log for all nodes
 *        ──> the failfastd of each member stops confirming all other nodes, and the member sends stopped (lease.c).  When all have
 *            sent it, and their last promises are over, nodes outside the epoch are dead (dead_nodes.c)
 *
 * A new view restarts this at any point.  It panics no node: a member without a majority parks or panics when its lease is over, and ends
 * when it meets nodes that went on without it.  Which nodes may act, and why that is safe: src/core/lease/README.md. */
#include "core/cmm/state.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "base/buf.h"

/* ---- small helpers on the update ---- */

void cmm_note_as(struct cmm_update *u, const char *code, const char *fmt, ...)
{
	char text[512];

	TEXT_FORMAT(text, fmt);
	u->notes = u->notes ?: json_array();
	u->note_codes = u->note_codes ?: json_array();
	ju_push(u->notes, ju_string(text));
	ju_push(u->note_codes, ju_string(code));
}

void cmm_send(struct cmm_update *u, enum cmm_message_type type, const void *body)
{
	if (!u->send)
		u->send = json_array();
	ju_push(u->send, message_write(&cmm_messages[type], body));
}

/* Epoch and keys are in one record, which is on the disk before this node tells the others about either of them. */
void cmm_store(struct cmm *cmm, uint64_t epoch, struct cmm_update *u)
{
	cmm->storing_epoch = MAX(cmm->storing_epoch, epoch);
	u->store = true;
	u->store_epoch = cmm->storing_epoch;
	u->store_keys = cmm->keys;
	u->store_synced = cmm->synced_epoch;
	u->store_seen = cmm->seen_epoch;
	u->store_seen_stamp = cmm->seen_stamp;
	u->store_clean = cmm->clean;
	u->store_amnesia = cmm->amnesia;
}

static void cmm_fail_fast(struct cmm *cmm, struct cmm_update *u, const char *reason)
{
	if (cmm->panicked)
		return;
	cmm->panicked = true;
	(void)snprintf(u->panic, sizeof u->panic, "%s", reason);
}

static void expel(struct cmm *cmm, struct cmm_update *u, const char *cause)
{
	_cleanup_free_ char *reason = xasprintf("%s; aborting.", cause);

	if (!cmm->panicked)
		text_printf(u->expelled, sizeof u->expelled, "%s", cause);
	cmm_fail_fast(cmm, u, reason);
}

void cmm_update_done(struct cmm_update *update)
{
	json_decref(update->send);
	json_decref(update->notes);
	json_decref(update->note_codes);
	*update = (struct cmm_update) { 0 };
}

/* ---- votes ---- */

uint32_t cmm_node_votes(const struct cmm *cmm, nodeset set)
{
	uint32_t votes = 0;

	FOR_EACH_NODE(id, set & cmm->config.votes.configured)
		votes += cmm->config.votes.node[id];
	return votes;
}

uint32_t cmm_votes_possible(const struct cmm *cmm)
{
	uint32_t votes = cmm_node_votes(cmm, cmm->config.votes.configured);

	FOR_EACH_DEVICE(cmm, id)
		votes += cmm->config.votes.device[id].votes;
	return votes;
}

uint32_t cmm_votes_needed(const struct cmm *cmm)   { return cmm_votes_possible(cmm) / 2 + 1; }
uint32_t cmm_votes_present(const struct cmm *cmm)  { return cmm_node_votes(cmm, cmm->view) + quorum_votes(cmm); }

uint32_t cmm_votes(const struct cmm *cmm, uint32_t id)
{
	return nodeset_has(cmm->config.votes.configured, id) ? cmm->config.votes.node[id] : 0;
}

static bool is_majority(const struct cmm *cmm, uint32_t votes)
{
	return votes >= cmm_votes_needed(cmm);
}

bool cmm_is_quorate(const struct cmm *cmm, nodeset set)
{
	return is_majority(cmm, cmm_node_votes(cmm, set) + quorum_votes_within(cmm, set));
}

/* Assumes that the set wins every device that it can reach. */
bool cmm_may_be_quorate(const struct cmm *cmm, nodeset set)
{
	return is_majority(cmm, cmm_node_votes(cmm, set) + quorum_votes_reachable(cmm, set));
}

bool cmm_leaving_ends_quorum(const struct cmm *cmm, nodeset leaving)
{
	nodeset rest = cmm->view & cmm->membership.ready & ~leaving;

	return rest && cmm_side(cmm, rest, 0).fate == FATE_ENDS;
}

bool cmm_can_spare(const struct cmm *cmm, uint32_t id)
{
	return cmm_may_be_quorate(cmm, cmm->view & ~node_bit(id));
}

/* ---- reading ---- */

const struct cmm_membership *cmm_membership(const struct cmm *cmm) { return &cmm->membership; }
nodeset cmm_view(const struct cmm *cmm) { return cmm->view; }
bool cmm_in_force(const struct cmm *cmm) { return cmm->in_force; }

bool cmm_lease_is_over(const struct cmm *cmm, uint64_t now_ms)
{
	return cmm_is_ready(cmm) && !cmm->leaving && now_ms >= cmm->lease.until_ms;
}

bool cmm_is_ready(const struct cmm *cmm)
{
	return nodeset_has(cmm->membership.ready, cmm->config.self);
}

bool cmm_is_president(const struct cmm *cmm)
{
	return cmm->membership.president == cmm->config.self;
}

const json_t *cmm_hello_tables(const struct cmm *cmm, uint32_t id)
{
	return cmm->hello[id] ? cmm->hello[id]->tables : NULL;
}

/* ---- president: the ready member with the longest membership ---- */

static uint32_t president_of(const struct cmm_membership *m)
{
	uint32_t best = 0;

	FOR_EACH_NODE(id, m->ready)
		if (!best || m->member[id].since < m->member[best].since)
			best = id;
	return best;
}

/* ---- hello and proposal ---- */

/* ---- epochs that were proposed when a ring broke ---- */

static void forget_offers(struct cmm *cmm)
{
	while (cmm->offered_count)
		free(cmm->offered[--cmm->offered_count]);
}

/* Keeps the proposal of the last view, because it may be in force on nodes that have read the last `stored`. */
static void keep_offer(struct cmm *cmm)
{
	if (!cmm->proposal)
		return;
	if (cmm->offered_count == CMM_OFFERS_MAX) {
		free(cmm->offered[0]);
		memmove(cmm->offered, cmm->offered + 1, --cmm->offered_count * sizeof cmm->offered[0]);
	}
	cmm->proposal->place = cmm->place.count;
	cmm->offered[cmm->offered_count++] = TAKE_PTR(cmm->proposal);
}

static void send_hello(struct cmm *cmm, nodeset view, struct cmm_update *u)
{
	const struct cmm_membership *m = &cmm->membership;
	struct cmm_hello hello = {
		.greeting = greeting_of_self(cmm), .incarnation = cmm->config.incarnation,
		.generation = cmm->config.votes.generation, .epoch = cmm->storing_epoch,
		.synced = cmm->synced_epoch, .amnesia = cmm->amnesia, .seen = cmm->seen_epoch, .stamp = cmm->seen_stamp,
		.longest_ms = cmm->longest_ms, .longest_grace_ms = cmm->longest_grace_ms, .place = cmm->place.count, .tables = cmm->tables,
		.offers_count = cmm->offered_count, .clean = cmm->clean, .behind = cmm->behind.wish, .round = cmm->behind.round,
	};

	hello.greeting.view = view;
	if (hello.greeting.ready) {
		hello.active = m->epoch;
		hello.since = m->member[cmm->config.self].since;
	}
	hello.hashes_count = (size_t)MIN(cmm->place.count + 1, (uint64_t)CMM_PLACE_KEPT);
	memcpy(hello.hashes, cmm->place.hash, hello.hashes_count * sizeof hello.hashes[0]);
	for (size_t i = 0; i < cmm->offered_count; i++)
		hello.offers[i] = (struct cmm_offer) { .epoch = cmm->offered[i]->epoch.epoch, .stamp = cmm->offered[i]->epoch.stamp,
						       .place = cmm->offered[i]->place };
	cmm_send(u, CMM_HELLO, &hello);
}

/* Configured nodes of the view.  Other nodes may send messages but do not count. */
static nodeset counted_view(const struct cmm *cmm)
{
	return cmm->view & cmm->config.votes.configured;
}

static bool all_hellos_in(const struct cmm *cmm)
{
	FOR_EACH_NODE(id, counted_view(cmm))
		if (!cmm->hello[id])
			return false;
	return true;
}

/* The newest epoch whose tables are on the disk of the node.  -1: the node has lost some of its tables. */
static int64_t synced_of(const struct cmm_hello *hello)
{
	return hello->amnesia ? -1 : (int64_t)hello->synced;
}

/* The proposer is the ready member with the longest membership.  When a new cluster forms, it is the node that is synced with the
 * newest epoch; then the one with the newest configuration, because its votes count; then the one with the newest epoch; then the
 * one with the lowest id.
 *
 * A change is acknowledged when all members of its epoch have it on the disk, after the record that they are synced with that
 * epoch.  These members are a majority, so one of them takes part in every formation.  Nodes that were synced later have the
 * change, too. */
static bool goes_before(const struct cmm_hello *a, const struct cmm_hello *b)
{
	int64_t synced_a = synced_of(a), synced_b = synced_of(b);

	if (a->greeting.ready != b->greeting.ready)
		return a->greeting.ready;
	if (a->greeting.ready)
		return a->since < b->since;
	if (synced_a != synced_b)
		return synced_a > synced_b;
	return a->generation != b->generation ? a->generation > b->generation : a->epoch > b->epoch;
}

static uint32_t proposer(const struct cmm *cmm)
{
	uint32_t best = 0;

	FOR_EACH_NODE(id, counted_view(cmm))
		if (!best || goes_before(cmm->hello[id], cmm->hello[best]))
			best = id;
	return best;
}

static bool anybody_ready(const struct cmm *cmm)
{
	FOR_EACH_NODE(id, counted_view(cmm))
		if (cmm->hello[id] && cmm->hello[id]->greeting.ready)
			return true;
	return false;
}

/* The highest level that all nodes of the view support; false: there is none. */
static bool common_level(const struct cmm *cmm, uint32_t *ret)
{
	uint32_t level = UINT32_MAX;

	FOR_EACH_NODE(id, counted_view(cmm))
		level = MIN(level, cmm->hello[id]->greeting.level_max);
	FOR_EACH_NODE(id, counted_view(cmm))
		if (cmm->hello[id]->greeting.level_min > level)
			return false;
	*ret = level;
	return true;
}

static bool leads(const struct cmm *cmm)
{
	return all_hellos_in(cmm) && !cmm->meeting.ending && (cmm->meeting.level || cmm->level) && proposer(cmm) == cmm->config.self;
}

/* When a new cluster may form.  It waits some time for absent nodes, so that it forms once with all nodes, and not node by node. */
static uint64_t formation_due_ms(const struct cmm *cmm)
{
	if (anybody_ready(cmm) || counted_view(cmm) == cmm->config.votes.configured)
		return 0;
	return cmm->possible_since_ms + cmm->config.timers.formation_ms;
}

/* When to ask for the devices: at once, unless the other side of a split has the head start. */
static uint64_t ask_due_ms(const struct cmm *cmm)
{
	if (cmm->asked)
		return cmm->ask_again_ms;
	if (!anybody_ready(cmm))
		return MAX(formation_due_ms(cmm), 1u);
	if (cmm_is_quorate(cmm, cmm->view))
		return 1;
	return MAX(cmm->favoured ? 1 : cmm->view_ms + cmm->config.timers.head_ms, race_last_turn_ms(cmm, cmm->view, cmm->favoured));
}

/* A take removes the keys of silent members.  So it waits for them, unless the view has no majority without it. */
static bool wants_to_ask(const struct cmm *cmm)
{
	return cmm->view && !cmm->leaving && (quorum_wanted(cmm) || behind_takers(cmm)) && cmm_may_be_quorate(cmm, cmm->view) && leads(cmm) &&
	       !(cmm_is_quorate(cmm, cmm->view) ? waiting_due_ms(cmm) : waiting_for_living_ms(cmm));
}

static void maybe_ask(struct cmm *cmm, uint64_t now_ms, struct cmm_update *u)
{
	if (wants_to_ask(cmm) && now_ms >= ask_due_ms(cmm))
		behind_ask(cmm, u);
}

nodeset cmm_newest(const struct cmm *cmm)
{
	int64_t newest = -1;
	nodeset set = 0;

	FOR_EACH_NODE(id, counted_view(cmm))
		newest = MAX(newest, cmm->hello[id] ? synced_of(cmm->hello[id]) : -1);
	FOR_EACH_NODE(id, counted_view(cmm))
		if (cmm->hello[id] && synced_of(cmm->hello[id]) == newest)
			set |= node_bit(id);
	return set;
}

/* Nodes whose configuration may be complete.  Other nodes may join, but they do not count when a cluster forms: they have lost a part of
 * the configuration, or have never been members although others have.  Exception: if all nodes are in the view, no absent node can have a
 * newer configuration, so nodes that have never been members count.  Otherwise a cluster that lost a node during its first formation
 * could never form again. */
static nodeset nodes_that_know(const struct cmm *cmm)
{
	bool somebody_was = false, all = counted_view(cmm) == cmm->config.votes.configured;
	nodeset set = 0;

	FOR_EACH_NODE(id, counted_view(cmm))
		somebody_was |= cmm->hello[id] && cmm->hello[id]->synced > 0;
	FOR_EACH_NODE(id, counted_view(cmm))
		if (cmm->hello[id] && synced_of(cmm->hello[id]) >= (somebody_was && !all ? 1 : 0))
			set |= node_bit(id);
	return set;
}

static bool knows_enough(const struct cmm *cmm)
{
	return anybody_ready(cmm) || is_majority(cmm, cmm_node_votes(cmm, nodes_that_know(cmm)) + quorum_votes(cmm));
}

static bool wants_to_propose(const struct cmm *cmm, uint32_t *ret_level)
{
	return !cmm->proposed && !cmm->proposal && !cmm->in_force && cmm_is_quorate(cmm, cmm->view) && leads(cmm) && knows_enough(cmm) &&
	       common_level(cmm, ret_level);
}

/* When this node may propose; 0: now. */
static uint64_t propose_due_ms(const struct cmm *cmm)
{
	uint64_t due = MAX(formation_due_ms(cmm), waiting_due_ms(cmm));

	due = MAX(due, behind_due_ms(cmm));
	return due > cmm->now_ms ? due : 0;
}

/* Unique for each proposal of each incarnation of each node. */
static uint64_t new_stamp(struct cmm *cmm)
{
	static const uint64_t prime = 0x9e3779b97f4a7c15u;

	return ((cmm->config.incarnation * prime ^ cmm->config.self) * prime ^ ++cmm->proposals) * prime;
}

static void maybe_propose(struct cmm *cmm, struct cmm_update *u)
{
	struct cmm_epoch next = { .view = cmm->view };

	if (!wants_to_propose(cmm, &next.level) || propose_due_ms(cmm))
		return;
	FOR_EACH_NODE(id, counted_view(cmm)) {
		const struct cmm_hello *hello = cmm->hello[id];

		next.epoch = MAX(next.epoch, hello->epoch);
		next.members[next.members_count++] = (struct cmm_epoch_member) { .node = id, .incarnation = hello->incarnation,
										   .since = hello->since, .ready = hello->greeting.ready };
	}
	next.epoch++;
	next.stamp = new_stamp(cmm);
	next.formed = !anybody_ready(cmm);
	next.clean = clean_agreed(cmm);
	next.behind = behind_proposed(cmm);
	next.devices_count = quorum_states(cmm, next.devices);
	cmm->proposed = true;
	cmm_send(u, CMM_EPOCH, &next);
}

/* A node sends a second hello in one view when it had used the number of the new proposal for an earlier one, which may still be on the
 * way to its disk.  All nodes drop the proposal at this place in the log; the proposer makes a higher one. */
static void withdraw_proposal(struct cmm *cmm, uint64_t used)
{
	if (cmm->in_force)
		return;
	if (cmm->proposal && cmm->proposal->epoch.epoch > used)
		return;
	free(TAKE_PTR(cmm->proposal));
	cmm->proposed = false;
}

static void end_when_left_behind(struct cmm *cmm, struct cmm_update *u)
{
	const struct cmm_meeting *m = &cmm->meeting;
	char reason[256];

	if (!cmm_is_ready(cmm) || cmm->leaving || !nodeset_has(m->ending, cmm->config.self))
		return;
	if (m->went_on)
		(void)snprintf(reason, sizeof reason, "CMM: The cluster went on without this node, whose epoch is %" PRIu64 " (node %u has epoch %"
			       PRIu64 ")", cmm->membership.epoch, m->other, m->went_on);
	else
		(void)snprintf(reason, sizeof reason, "CMM: Node %u and this node have received different messages", m->other);
	expel(cmm, u, reason);
}

/* The member that has read the most sends the missing messages to the others, once in a view. */
static void maybe_send_tail(struct cmm *cmm, struct cmm_update *u)
{
	const struct cmm_meeting *m = &cmm->meeting;

	if (cmm->tail_asked || !cmm->view || !all_hellos_in(cmm) || m->ending || m->level || cmm->level || m->leader != cmm->config.self)
		return;
	cmm->tail_asked = true;
	u->tail = true;
	u->tail_from = m->from;
}

static void take_over(struct cmm *cmm, uint64_t now_ms, struct cmm_update *u);

static void forget_hello(struct cmm *cmm, uint32_t id)
{
	if (cmm->hello[id])
		json_decref((json_t *)cmm->hello[id]->tables);
	free(TAKE_PTR(cmm->hello[id]));
}

static void keep_hello(struct cmm *cmm, uint32_t from, const struct cmm_hello *hello)
{
	forget_hello(cmm, from);
	cmm->hello[from] = xcalloc(1, sizeof *hello);
	*cmm->hello[from] = *hello;
	(void)json_incref((json_t *)hello->tables);
}

static void on_hello(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_hello *hello = message_body(event->message);
	uint32_t from = event->message->from;

	if (!nodeset_has(cmm->view, from) || hello->greeting.view != cmm->view || hello->greeting.ring != cmm->ring ||
	    hello->round != cmm->behind.round)
		return;         /* a hello of an earlier view; the sender sends another one for this view */
	if (!nodeset_has(cmm->config.votes.configured, from)) {
		cmm_note(u, "CMM: Node %u is not in the configuration; it cannot join.", from);
		return;
	}
	if (cmm->hello[from])
		withdraw_proposal(cmm, hello->epoch);
	keep_hello(cmm, from, hello);
	if (!greeting_take(cmm, from, &hello->greeting, u))
		return;
	cmm->longest_ms = MAX(cmm->longest_ms, hello->longest_ms);
	cmm->longest_grace_ms = MAX(cmm->longest_grace_ms, hello->longest_grace_ms);
	if (cmm->in_force || !all_hellos_in(cmm))
		return;
	cmm->meeting = meet(cmm);
	end_when_left_behind(cmm, u);
	if (nodeset_has(cmm->meeting.take_over, cmm->config.self) && !cmm->meeting.ending && cmm->membership.epoch < cmm->meeting.epoch)
		take_over(cmm, event->now_ms, u);
}

/* A proposer may send the same number again, before it has read its first proposal.  Then the first one counts, on all nodes alike.  Whether this
 * node has stored it must not matter for that, because disks differ. */
static bool comes_too_late(const struct cmm *cmm, const struct cmm_epoch *epoch)
{
	return epoch->view == cmm->view && (cmm->in_force || (cmm->proposal && epoch->epoch <= cmm->proposal->epoch.epoch));
}

static bool proposal_fits(const struct cmm *cmm, const struct cmm_epoch *epoch)
{
	if (epoch->view != cmm->view || epoch->epoch <= cmm->storing_epoch)
		return false;
	for (size_t i = 0; i < epoch->members_count; i++) {
		const struct cmm_hello *hello = cmm->hello[epoch->members[i].node];

		if (!hello || hello->incarnation != epoch->members[i].incarnation)
			return false;
	}
	return true;
}

static void on_epoch(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_epoch *epoch = message_body(event->message);

	if (comes_too_late(cmm, epoch))
		return;
	if (!proposal_fits(cmm, epoch)) {
		if (epoch->view == cmm->view && epoch->epoch <= cmm->storing_epoch)
			send_hello(cmm, cmm->view, u);  /* this node has used the number for another epoch, see withdraw_proposal() */
		return;
	}
	free(cmm->proposal);
	cmm->proposal = xcalloc(1, sizeof *cmm->proposal);
	*cmm->proposal = (struct cmm_proposal) { .epoch = *epoch, .from = event->message->from };
	cmm->stored = 0;
	cmm->clean = epoch->clean;
	quorum_learn(cmm, epoch);
	cmm_store(cmm, epoch->epoch, u);
	if (nodeset_has(epoch->behind, cmm->config.self))
		cmm_send(u, CMM_STORED, &(struct cmm_stored) { .epoch = epoch->epoch });
}

static void on_stored_here(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	if (event->error) {
		char reason[256];

		(void)snprintf(reason, sizeof reason, "CMM: Cannot make epoch %" PRIu64 " durable: %.150s; aborting.",
			       event->epoch, event->error);
		cmm_fail_fast(cmm, u, reason);
		return;
	}
	cmm->config.epoch = MAX(cmm->config.epoch, event->epoch);
	quorum_stored(cmm, event->keys);
	cmm->seen_stored = MAX(cmm->seen_stored, event->seen);
	lease_say_stopped(cmm, u);
	if (cmm->proposal && cmm->proposal->epoch.epoch == event->epoch)
		cmm_send(u, CMM_STORED, &(struct cmm_stored) { .epoch = event->epoch });
}

/* ---- a new epoch comes into force ---- */

/* From here on the configuration on this disk belongs to the epoch in force. */
static void now_synced(struct cmm *cmm, struct cmm_update *u)
{
	cmm->synced_epoch = cmm->membership.epoch;
	cmm->amnesia = false;
	cmm_store(cmm, cmm->membership.epoch, u);
}

/* Replaces the membership by that of the proposed epoch. */
static void take_on(struct cmm *cmm, const struct cmm_proposal *proposal, uint64_t now_ms, struct cmm_update *u)
{
	const struct cmm_epoch *epoch = &proposal->epoch;
	struct cmm_membership old = cmm->membership, *m = &cmm->membership;

	*m = (struct cmm_membership) { .epoch = epoch->epoch, .stamp = epoch->stamp, .lost = old.lost, .sponsor = proposal->from,
				       .formed = epoch->formed, .level = epoch->level, .behind = epoch->behind };
	for (size_t i = 0; i < epoch->members_count; i++) {
		const struct cmm_epoch_member *v = &epoch->members[i];

		if (v->incarnation != old.member[v->node].incarnation)
			cmm->left &= ~node_bit(v->node);        /* it left before it rebooted */
		m->members |= node_bit(v->node);
		m->member[v->node] = (struct cmm_member) { .incarnation = v->incarnation, .ready = v->ready,
							   .since = v->ready ? v->since : m->epoch };
		if (v->ready)
			m->ready |= node_bit(v->node);
		/* A lost node that is back has rebooted (a new incarnation), or ran no services (not ready). */
		m->lost &= ~node_bit(v->node);
	}
	if (m->formed) {
		/* The members cannot know what the absent nodes run, so these nodes are lost. */
		FOR_EACH_NODE(id, cmm->config.votes.configured & ~m->members)
			lost_add(cmm, id, 0);
	} else if (nodeset_has(m->ready, cmm->config.self)) {
		/* Includes members that were not ready: such a node may have read its own "ready" when no other node did. */
		FOR_EACH_NODE(id, old.members & ~m->members)
			lost_add(cmm, id, old.member[id].incarnation);
	} else {
		m->lost = 0;    /* the snapshot says which nodes are lost; this node's own list is out of date */
	}
	/* A parked node that is back has ended its incarnation.  A joining node learns these nodes from the snapshot. */
	m->parked = nodeset_has(m->ready, cmm->config.self) ? old.parked & ~m->members : 0;
	m->exposed = old.exposed & m->parked;
	m->president = president_of(m);
	for (size_t i = 0; i < epoch->devices_count; i++)
		if (epoch->devices[i].held && quorum_has(cmm, epoch->devices[i].device))
			m->held |= device_bit(epoch->devices[i].device);
	forget_offers(cmm);
	cmm->seen_epoch = m->epoch;
	cmm->seen_stamp = m->stamp;
	if (nodeset_has(m->ready, cmm->config.self))
		now_synced(cmm, u);
	else
		cmm_store(cmm, m->epoch, u);
	quorum_look_soon(cmm, now_ms);
	cmm->dead_sent = cmm->declared = cmm->ended = cmm->ended_sent = cmm->fencing = cmm->fence_said = 0;
	cmm->unfence = UNFENCE_DUE;
	if (!cmm->joined_ms)
		cmm->joined_ms = now_ms;
	cmm->restored = false;
	cmm->place = (struct cmm_place) { 0 };
	u->activated = true;
	behind_note(cmm, old.behind, u);
}

/* This node joins an epoch that came into force without it; see meet.c.  After that, no epoch is in force until the view has agreed on a
 * new one. */
static void take_over(struct cmm *cmm, uint64_t now_ms, struct cmm_update *u)
{
	struct cmm_proposal offer;
	size_t i = 0;

	while (i < cmm->offered_count && (cmm->offered[i]->epoch.epoch != cmm->meeting.epoch || cmm->offered[i]->epoch.stamp != cmm->meeting.stamp))
		i++;
	assert(i < cmm->offered_count);
	offer = *cmm->offered[i];
	take_on(cmm, &offer, now_ms, u);
	cmm_note(u, "CMM: The ring broke while epoch %" PRIu64 " came into force; this node accepts the epoch.", cmm->meeting.epoch);
}

static void activate(struct cmm *cmm, uint64_t now_ms, struct cmm_update *u)
{
	_cleanup_free_ struct cmm_proposal *proposal = TAKE_PTR(cmm->proposal);

	take_on(cmm, proposal, now_ms, u);
	cmm->in_force = true;
	cmm->synced = cmm->report_waits = false;
	cmm->stopped = cmm->counted = 0;
	memset(cmm->promised_ms, 0, sizeof cmm->promised_ms);
	memset(cmm->held_ms, 0, sizeof cmm->held_ms);
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++)
		cmm->device[id].counted = 0;
	u->tell_members = true;
	cmm_note_as(u, "membership", "CMM: node reconfiguration #%" PRIu64 " completed.", cmm->membership.epoch);
}

static void on_stored(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_stored *stored = message_body(event->message);

	if (!cmm->proposal || stored->epoch != cmm->proposal->epoch.epoch)
		return;
	cmm->stored |= node_bit(event->message->from);
	if ((counted_view(cmm) & ~cmm->stored) == 0)
		activate(cmm, event->now_ms, u);
}

static void on_ready(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	const struct cmm_ready *ready = message_body(event->message);
	struct cmm_membership *m = &cmm->membership;
	uint32_t from = event->message->from;

	/* Ignore a "ready" from an earlier view: in its hello for this view the sender is not ready, and all nodes use that. */
	if (!cmm->in_force && !event->missed)
		return;
	if (!nodeset_has(m->members, from) || ready->epoch != m->epoch || nodeset_has(m->ready, from))
		return;
	m->ready |= node_bit(from);
	m->member[from].ready = true;
	m->president = president_of(m);
	u->became_ready = from;
	cmm_note_as(u, "membership", "CMM: Node %u: joined cluster.", from);
}

/* ---- views ---- */

static void note_view_change(const struct cmm *cmm, nodeset old, struct cmm_update *u)
{
	FOR_EACH_NODE(id, cmm->view & ~old)
		if (id != cmm->config.self)
			cmm_note_as(u, "membership", "CMM: Node %u has become reachable.", id);
	FOR_EACH_NODE(id, old & ~cmm->heard)
		cmm_note_as(u, "membership", "CMM: Node %u is down.", id);
}

static bool is_favoured(const struct cmm *cmm)
{
	return cmm_favours(cmm, &cmm->stakes, cmm->membership.ready & cmm->view, cmm->membership.ready & ~cmm->view & ~cmm->left);
}

void cmm_begin_view(struct cmm *cmm, nodeset view, struct cmm_update *u)
{
	uint64_t now_ms = cmm->now_ms;
	nodeset old = cmm->view;
	bool was_whole = cmm->membership.ready && !(cmm->membership.ready & ~old);

	u->view_changed = true;
	cmm->view = view;
	cmm->greeted = 0;
	cmm->views++;
	cmm->view_ms = now_ms;
	if (cmm->in_force || was_whole)
		cmm->apart_ms = now_ms;
	if (!was_whole)
		cmm->lacked_ms = now_ms;
	cmm->favoured = is_favoured(cmm);
	cmm->proposed = cmm->in_force = cmm->synced = cmm->level = cmm->tail_asked = cmm->behind.asked = false;
	cmm->meeting = (struct cmm_meeting) { 0 };
	keep_offer(cmm);
	FOR_EACH_NODE(id, old)
		forget_hello(cmm, id);
	quorum_view(cmm);
	waiting_view(cmm, old);
	note_view_change(cmm, old, u);
	if (!cmm_may_be_quorate(cmm, cmm->view))
		cmm->possible_since_ms = 0;
	else if (cmm->possible_since_ms == 0)
		cmm->possible_since_ms = now_ms;
	if (view)
		send_hello(cmm, view, u);
}

static void on_view(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	cmm->heard = event->view;
	cmm->ring = event->ring;
	cmm->behind.round = 0;
	cmm_begin_view(cmm, event->view, u);
}

static void on_leave(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	cmm->left |= node_bit(event->message->from);
	clean_add(cmm, node_bit(event->message->from), u);
}

/* A node becomes ready when it has the state of the cluster and a lease, and is not fenced any more. */
static void say_ready(struct cmm *cmm, uint64_t now_ms, struct cmm_update *u)
{
	if (cmm->leaving)               /* this node has sent `leave`: the other nodes count it as dead */
		return;
	if (!cmm->synced || !lease_is_fresh(cmm, now_ms))
		return;
	if (!unfence_is_done(cmm, u))
		return;
	cmm->synced = false;
	cmm_send(u, CMM_READY, &(struct cmm_ready) { .epoch = cmm->membership.epoch });
}

static void on_message(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u)
{
	static void (*const handlers[CMM_MESSAGE_COUNT])(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *u) = {
		[CMM_HELLO] = on_hello,         [CMM_EPOCH] = on_epoch,         [CMM_STORED] = on_stored,
		[CMM_STOPPED] = lease_on_stopped, [CMM_READY] = on_ready,       [CMM_DEAD] = lost_on_dead,
		[CMM_LEAVE] = on_leave,         [CMM_TAKE] = quorum_on_take,    [CMM_TAKEN] = quorum_on_taken,
		[CMM_KEY] = quorum_on_key,      [CMM_RACE] = race_on_race,      [CMM_WON] = race_on_won,
		[CMM_FENCED] = fence_orders_on_fenced, [CMM_ENDED] = parking_on_ended, [CMM_STRANGER] = greeting_on_stranger,
		[CMM_HURRY] = waiting_on_hurry, [CMM_AGAIN] = behind_on_again, [CMM_DEAF] = deaf_on_deaf, [CMM_LEASED] = deaf_on_leased,
	};

	if (nodeset_has(cmm->view, event->message->from) || event->missed)
		handlers[event->message->kind - cmm_messages](cmm, event, u);
}

static uint64_t next_timer_ms(const struct cmm *cmm)
{
	uint64_t due = quorum_due_ms(cmm);
	uint32_t level;

	if (wants_to_ask(cmm))
		sooner(&due, ask_due_ms(cmm));
	if (wants_to_propose(cmm, &level))
		sooner(&due, propose_due_ms(cmm));
	sooner(&due, waiting_due_ms(cmm));
	if (cmm->synced && !cmm->leaving)       /* say_ready() waits for a fresh lease */
		sooner(&due, cmm->now_ms + cmm->config.timers.beat_ms);
	sooner(&due, lost_due_ms(cmm));
	sooner(&due, fence_orders_due_ms(cmm));
	sooner(&due, parking_due_ms(cmm));
	return due;
}

/* Takes the next steps, if the event has made them possible. */
static void go_on(struct cmm *cmm, uint64_t now_ms, struct cmm_update *u)
{
	if (cmm_is_quorate(cmm, cmm->view) != cmm->quorate) {
		cmm->quorate = !cmm->quorate;
		if (cmm->quorate)
			cmm_note(u, "CMM: Cluster has reached quorum.");
		else if (cmm_is_ready(cmm) && !cmm->leaving)
			cmm_note_as(u, "no_quorum",
				    "CMM: Cluster lost operational quorum; this node %s when its lease is over, unless a majority comes back.",
				    cmm->lease.parks ? "parks" : "panics");
	}
	quorum_work(cmm, now_ms, u);
	waiting_work(cmm, u);
	maybe_ask(cmm, now_ms, u);
	maybe_propose(cmm, u);
	maybe_send_tail(cmm, u);
}

static bool is_at_its_end(struct cmm *cmm, uint64_t now_ms, struct cmm_update *u)
{
	char reason[256];

	if (!cmm->panicked && cmm_lease_is_over(cmm, now_ms) && !cmm->lease.parks)
		cmm_fail_fast(cmm, u, CMM_LEASE_OVER);
	if (!cmm->panicked && parking_is_over(cmm, reason, sizeof reason))
		expel(cmm, u, reason);
	return cmm->panicked;
}

void cmm_step(struct cmm *cmm, const struct cmm_event *event, struct cmm_update *ret_update)
{
	struct cmm_update *u = ret_update;

	*u = (struct cmm_update) { 0 };
	assert(event->type < CMM_EV_COUNT);
	cmm->now_ms = event->now_ms;
	if (is_at_its_end(cmm, event->now_ms, u))
		return;
	switch (event->type) {
	case CMM_EV_VIEW:    on_view(cmm, event, u); break;
	case CMM_EV_MESSAGE: on_message(cmm, event, u); break;
	case CMM_EV_STORED:  on_stored_here(cmm, event, u); break;
	case CMM_EV_REPORT:  lease_on_report(cmm, event->report, u); break;
	case CMM_EV_LEVEL:   cmm->level = !cmm->in_force; break;
	case CMM_EV_HURRY:   waiting_urge(cmm, u); break;
	case CMM_EV_BEHIND:  behind_wish(cmm, event->behind, u); break;
	case CMM_EV_TIMER:   break;
	case CMM_EV_DEVICE:  quorum_ended(cmm, event, u); break;
	case CMM_EV_ISOLATED: lost_on_isolated(cmm, event, u); break;
	case CMM_EV_FENCED:  fence_orders_ended(cmm, event, u); break;
	case CMM_EV_UNFENCED: unfence_ended(cmm, event, u); break;
	case CMM_EV_CONFIRMED: fence_orders_confirmed(cmm, event->node, u); break;
	case CMM_EV_RESTORED:
		if (cmm->in_force)
			now_synced(cmm, u);
		break;
	case CMM_EV_SYNCED:  cmm->synced = cmm->in_force; break;
	case CMM_EV_LEAVE:
		cmm->leaving = true;
		clean_add(cmm, event->view, u);
		cmm_send(u, CMM_LEAVE, &(struct cmm_leave) { 0 });
		break;
	case CMM_EV_COUNT:
		break;
	}
	/* This node becomes ready when it reads its own "ready".  Its lease may be over by then. */
	if (is_at_its_end(cmm, event->now_ms, u))
		return;
	go_on(cmm, event->now_ms, u);
	lost_announce(cmm, event->now_ms, u);
	parking_announce(cmm, u);
	fence_orders_give(cmm, u);
	say_ready(cmm, event->now_ms, u);
	deaf_ask(cmm, u);
	lease_tell(cmm, u);
	u->timer_ms = next_timer_ms(cmm);
}

/* ---- life ---- */

struct cmm *cmm_new(const struct cmm_config *config)
{
	struct cmm *cmm = xcalloc(1, sizeof *cmm);

	assert(config->self >= 1 && config->self <= CMM_NODE_ID_MAX);
	cmm->config = *config;
	(void)cmm_timers_derive(config->votes.takeover_ms, cmm_has_race(&config->votes), &cmm->config.timers, NULL);
	cmm->longest_ms = cmm_longest_promise_ms(config->votes.takeover_ms, config->votes.takeover_highest_ms);
	cmm->longest_grace_ms = cmm_grace_ms(TAKEOVER_TIME_MIN_MS, config->votes.heartbeat_highest_ms);
	cmm->votes_since = config->votes.generation;
	if (!cmm->config.level_max) {
		cmm->config.level_min = CMM_LEVEL_MIN;
		cmm->config.level_max = CMM_LEVEL;
	}
	cmm->storing_epoch = config->epoch;
	cmm->synced_epoch = config->synced;
	cmm->seen_epoch = cmm->seen_stored = config->seen;
	cmm->seen_stamp = config->seen_stamp;
	cmm->clean = config->clean;
	cmm->amnesia = config->amnesia;
	quorum_start(cmm);
	return cmm;
}

struct cmm *cmm_free(struct cmm *cmm)
{
	if (!cmm)
		return NULL;
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		forget_hello(cmm, id);
	free(cmm->proposal);
	forget_offers(cmm);
	json_decref(cmm->tables);
	free(cmm);
	return NULL;
}

void cmm_configure(struct cmm *cmm, const struct cmm_votes *votes)
{
	struct cmm_votes old = cmm->config.votes;

	cmm->config.votes = *votes;
	/* Invalid values were refused before; if the derivation fails all the same, the old timers stay. */
	(void)cmm_timers_derive(votes->takeover_ms, cmm_has_race(votes), &cmm->config.timers, NULL);
	cmm->longest_ms = MAX(cmm->longest_ms, cmm_longest_promise_ms(votes->takeover_ms, votes->takeover_highest_ms));
	cmm->longest_grace_ms = MAX(cmm->longest_grace_ms, cmm_grace_ms(TAKEOVER_TIME_MIN_MS, votes->heartbeat_highest_ms));
	if (cmm_votes_distance(&old, votes) > 0) {
		cmm->votes_since = votes->generation;
		cmm->counted = 0;
	}
	/* Also if the votes are the same: a node that has booted with this table waits until all members use its votes for their leases. */
	cmm->recount |= votes->generation != old.generation;
	quorum_configure(cmm, &old);
}

void cmm_set_place(struct cmm *cmm, const struct cmm_place *place) { cmm->place = *place; }
void cmm_show_lease(struct cmm *cmm, const struct cmm_lease *lease)  { cmm->lease = *lease; }
const struct cmm_lease *cmm_shown_lease(const struct cmm *cmm) { return &cmm->lease; }
void cmm_set_stakes(struct cmm *cmm, struct cmm_stakes stakes) { cmm->stakes = stakes; }
const struct cmm_votes *cmm_config_votes(const struct cmm *cmm) { return &cmm->config.votes; }
const struct cmm_timers *cmm_timers(const struct cmm *cmm) { return &cmm->config.timers; }

void cmm_set_hello_tables(struct cmm *cmm, const json_t *tables)
{
	json_decref(cmm->tables);
	cmm->tables = json_deep_copy(tables);
}

/* ---- snapshot ---- */

struct lost_node { uint32_t node; uint64_t incarnation; };
struct snapshot {
	struct lost_node lost[CMM_NODE_ID_MAX];
	size_t lost_count;
	struct cmm_device_state devices[CMM_DEVICE_ID_MAX];
	size_t devices_count;
	nodeset parked, exposed;
};
static const struct record_field lost_node[] = { NODE_FIELD(struct lost_node, node), FIELD(struct lost_node, incarnation), { 0 } };
static const struct record_field snapshot_fields[] = {
	LIST_FIELD(struct snapshot, lost, lost_node), LIST_FIELD(struct snapshot, devices, cmm_device_state_fields),
	FIELD(struct snapshot, parked, .optional = true), FIELD(struct snapshot, exposed, .optional = true), { 0 }
};

json_t *cmm_snapshot(const struct cmm *cmm)
{
	json_t *o = json_object();
	struct snapshot s = { .parked = cmm->membership.parked, .exposed = cmm->membership.exposed };

	FOR_EACH_NODE(id, cmm->membership.lost)
		s.lost[s.lost_count++] = (struct lost_node) { id, cmm->lost_incarnation[id] };
	s.devices_count = quorum_states(cmm, s.devices);
	record_write(snapshot_fields, &s, o);
	return o;
}

int cmm_restore(struct cmm *cmm, const json_t *snapshot, struct err *err)
{
	struct snapshot s = { 0 };
	int r = record_read(snapshot_fields, MESSAGE_VERSION, snapshot, &s, err);

	if (r < 0)
		return r;
	quorum_restore(cmm, s.devices, s.devices_count);
	cmm->restored = true;
	cmm->membership.parked |= s.parked & ~cmm->membership.members & ~cmm->ended;
	cmm->membership.exposed |= s.exposed & cmm->membership.parked;
	for (size_t i = 0; i < s.lost_count; i++)
		if (!nodeset_has(cmm->membership.members | cmm->declared, s.lost[i].node))
			lost_add(cmm, s.lost[i].node, s.lost[i].incarnation);
	return 0;
}

static char *waiting_for_quorum(const struct cmm *cmm)
{
	struct buf b = { 0 };

	buf_printf(&b, "Cluster doesn't have operational quorum yet; waiting for quorum (%u of %u votes present, %u needed)",
		   cmm_votes_present(cmm), cmm_votes_possible(cmm), cmm_votes_needed(cmm));
	FOR_EACH_DEVICE(cmm, id)
		if (!cmm->device[id].held && cmm->device[id].why[0])
			buf_printf(&b, "; quorum device %s: %s", cmm->config.votes.device[id].name, cmm->device[id].why);
	if (cmm_excluded(cmm)) {
		_cleanup_free_ char *why = cmm_why_excluded(cmm, nodeset_next(cmm_excluded(cmm), 0));

		/* Older nodes that boot one by one each lose a tie with this node and withdraw, so they never meet. */
		buf_printf(&b, "; %s; or stop this node, so that the others can form the cluster", why);
	}
	return buf_take(&b);
}

static char *waiting_for_knowledge(const struct cmm *cmm)
{
	nodeset know = nodes_that_know(cmm), not = counted_view(cmm) & ~know, absent = cmm->config.votes.configured & ~cmm->view;
	struct buf b = { 0 };

	buf_puts(&b, "waiting for a node that knows the configuration: node");
	FOR_EACH_NODE(id, not)
		buf_printf(&b, " %u", id);
	buf_puts(&b, " lost a part of it or was never a member; ");
	buf_puts(&b, absent ? "boot one of the other nodes: node" : "all nodes are up, so see DAMAGED FILES in clusterd(1m)");
	FOR_EACH_NODE(id, absent)
		buf_printf(&b, " %u", id);
	return buf_take(&b);
}

char *cmm_waiting_for(const struct cmm *cmm)
{
	char *unfencing;

	if (cmm_is_ready(cmm))
		return NULL;
	if (nodeset_has(cmm->excluded, cmm->config.self))
		return cmm_why_excluded(cmm, cmm->config.self);
	if (!cmm->view)
		return xstrdup("waiting for the interconnect");
	if (!all_hellos_in(cmm))
		return xstrdup("waiting for the hello messages of the other nodes");
	if (!cmm_is_quorate(cmm, cmm->view))
		return waiting_for_quorum(cmm);
	if (!knows_enough(cmm))
		return waiting_for_knowledge(cmm);
	if (cmm->membership.epoch == 0 || !nodeset_has(cmm->membership.members, cmm->config.self))
		return xstrdup("waiting for the membership to be agreed");
	if (cmm->synced && lease_is_fresh(cmm, cmm->now_ms) && (unfencing = unfence_waiting_for(cmm)))
		return unfencing;
	if (cmm->synced)
		return xasprintf("waiting for a majority to confirm the beats of this node (UDP packets to port %u)", LEASE_PORT);
	return xstrdup("waiting for the configuration from a member");
}
