/* A calm ring.  Its token is long, so it notices a loss in time only by a hint of a clusterd.  The rules for
 * that are the object code of the daemon; corosync is reduced to the count and the time of its gathers. */
#include "sim.h"

bool ring_is_calm(void)
{
	return !w.mixed_levels && w.seed % 3 != 0;
}

static const struct cmm_timers *timers_of(const struct sim_node *n)
{
	return cmm_timers(engine_cmm(n->engine));
}

void hints_begin(uint32_t id)
{
	w.node[id].hints = (struct sim_hints){ .count = 1, .blind_at = w.now };
	hints_wake(id);
}

void hints_wake(uint32_t id)
{
	if (ring_is_calm())
		schedule(w.now, EV_HINT, id, ++w.node[id].hints.timer, NULL);
}

void note_gather(nodeset nodes)
{
	FOR_EACH_NODE(id, nodes) {
		w.node[id].hints.count++;
		w.node[id].hints.gather_at = w.now;
		w.node[id].hints.consensus_ms = w.node[id].up ? timers_of(&w.node[id])->consensus_ms : 0;
		w.node[id].hints.gathers = true;
	}
}

static struct hint_order decide(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	struct hint_event event = {
		.now_ms = node_clock(n, w.now),
		.self = id,
		.timers = timers_of(n),
		.ring = n->shown_ring,
		.ring_nodes = n->ring ? n->ring->view : 0,
		.view = n->shown,
		.sent_ms = lease_sent_ns(&n->lease) / NS_PER_MS,
	};

	memcpy(event.heard_ms, n->hints.heard_ms, sizeof n->hints.heard_ms);
	return hint_step(&n->hints.rules, &event);
}

void hints_timer(uint32_t id, uint64_t timer)
{
	struct sim_node *n = &w.node[id];
	struct hint_order order;

	if (timer != n->hints.timer || n->hints.rules.looks)
		return;
	order = decide(id);
	if (n->stalled || !lease_sent_ns(&n->lease))
		n->hints.blind_at = w.now;
	if (!order.look) {
		schedule(MAX(from_node_clock(n, order.due_ms), w.now + 1), EV_HINT, id, timer, NULL);
		return;
	}
	n->hints.order = order;
	schedule(w.now + (chance(5) ? rnd_range(2, 60) : rnd_upto(1)), EV_LOOK, id, 0, NULL);
}

/* In the first half of a gather, corosync has not heard all living nodes yet, and would throw them out. */
static void give_hint(uint32_t id)
{
	const struct sim_node *n = &w.node[id];

	trace("node%u gives a hint: no beats from %#" PRIx64, id, n->hints.order.suspects);
	if (w.now < n->hints.gather_at + n->hints.consensus_ms / 2)
		fail("node%u gives a hint %" PRIu64 " ms after a gather has begun", id,
		     w.now - n->hints.gather_at);
	w.hints++;
	force_gather(id);
}

void hints_look(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	uint64_t count = n->hints.count;

	if (n->hints.order.suspects && count == n->hints.order.count)
		give_hint(id);
	if (count != n->hints.rules.count)
		n->hints.settled_at = w.now + timers_of(n)->consensus_ms + timers_of(n)->join_ms;
	hint_looked(&n->hints.rules, node_clock(n, w.now), timers_of(n), count);
	hints_wake(id);
}

/* Has this node had every chance to give a hint, for a node that has been silent since the ring broke? */
static bool was_able(uint32_t id, uint64_t broke_at)
{
	const struct sim_node *n = &w.node[id];
	const struct cmm_timers *t = timers_of(n);
	uint64_t broke_ms = node_clock(n, broke_at);

	if (n->hints.blind_at + t->takeover_ms >= broke_at || n->frozen || n->hung || n->stalled)
		return false;
	if (w.now <= n->hints.settled_at) /* a gather may still run, so no hint is allowed (hint.h) */
		return false;
	FOR_EACH_NODE(lost, n->shown & ~w.clique[id])
		if (n->hints.heard_ms[lost] + t->token_ms > broke_ms &&
		    n->hints.heard_ms[lost] < broke_ms + t->beat_ms)
			return true;
	return false;
}

void long_token_ends(uint32_t id, uint64_t broke_at)
{
	const struct sim_node *n = &w.node[id];

	if (!n->ring || !n->ring->dead || n->next || n->hints.gather_at >= broke_at)
		return;
	if (was_able(id, broke_at))
		fail("node%u has missed the beats of a lost node, but no node has given a hint", id);
	w.long_tokens++;
	force_gather(id);
}
