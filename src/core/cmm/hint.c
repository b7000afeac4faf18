#include "core/cmm/hint.h"

#include "base/macros.h"

#define AWAKE_BEATS  2u	  /* after a pause, the beats of all living nodes arrive within this many */
#define STEP_MAX_MS  50u  /* with long beats, four stand-ins still come before the long token */
#define SLEEP_MAX_MS 250u /* the timers may become shorter meanwhile */

static uint64_t silent_from_ms(const struct hint_event *e, uint32_t id)
{
	return e->heard_ms[id] + e->timers->token_ms;
}

static uint64_t gather_end_ms(uint64_t from_ms, const struct cmm_timers *timers)
{
	return from_ms + timers->consensus_ms + timers->join_ms;
}

static nodeset silent_nodes(const struct hint_event *e)
{
	nodeset silent = 0;

	FOR_EACH_NODE(id, e->ring_nodes & ~node_bit(e->self))
		if (!e->heard_ms[id] || silent_from_ms(e, id) <= e->now_ms)
			silent |= node_bit(id);
	return silent;
}

/* The nodes that are suspects, or may become one. */
static nodeset watched_nodes(const struct hint *h, const struct hint_event *e)
{
	nodeset watched = 0;

	FOR_EACH_NODE(id, e->ring_nodes & ~node_bit(e->self)) {
		uint64_t dead_ms = e->heard_ms[id] + e->timers->takeover_ms + HINT_PANIC_MS;
		bool is_recent = e->now_ms < gather_end_ms(dead_ms, e->timers);

		if (e->heard_ms[id] && is_recent &&
		    (nodeset_has(e->view, id) || h->ring_since_ms < silent_from_ms(e, id)))
			watched |= node_bit(id);
	}
	return watched;
}

/* When it is the turn of this node to give a hint, or when the next node may become a suspect.  A pause ends
 * at the same time on all nodes, so the wait of a stand-in comes on top of it. */
static uint64_t turn_ms(const struct hint *h, const struct hint_event *e, nodeset watched, nodeset silent)
{
	uint64_t rank = (uint64_t)__builtin_popcountll(e->ring_nodes & ~silent & (node_bit(e->self) - 1));
	uint64_t step_ms = MIN(e->timers->beat_ms, STEP_MAX_MS);
	uint64_t first_ms = e->now_ms + MIN(e->timers->token_ms, SLEEP_MAX_MS);
	/* consensus_ms grows with takeover_time, which may have been raised since looked_ms. */
	uint64_t pause_ms = MAX(h->pause_until_ms, gather_end_ms(h->looked_ms, e->timers));

	FOR_EACH_NODE(id, watched) {
		uint64_t wait_ms = silent & node_bit(id) ? rank * rank * step_ms : 0;
		uint64_t from_ms = MAX(silent_from_ms(e, id), pause_ms);

		first_ms = MIN(first_ms, from_ms + wait_ms);
	}
	return first_ms;
}

static void note_ring_and_pauses(struct hint *h, const struct hint_event *e)
{
	uint64_t awake_ms = (uint64_t)AWAKE_BEATS * e->timers->beat_ms;
	bool is_late = h->due_ms && e->now_ms > h->due_ms + e->timers->beat_ms;

	if (e->ring != h->ring) {
		h->ring = e->ring;
		h->ring_since_ms = e->now_ms;
		h->has_count = false;
		h->retry_ms = 0;
	}
	if (is_late || e->now_ms > e->sent_ms + awake_ms)
		h->pause_until_ms = MAX(h->pause_until_ms, e->now_ms + awake_ms);
}

struct hint_order hint_step(struct hint *h, const struct hint_event *e)
{
	nodeset watched, silent = silent_nodes(e);

	if (h->looks)
		return (struct hint_order){ 0 };
	note_ring_and_pauses(h, e);
	watched = watched_nodes(h, e);
	h->due_ms = h->has_count ? turn_ms(h, e, watched, silent) : h->retry_ms;
	if (h->due_ms > e->now_ms)
		return (struct hint_order){ .due_ms = h->due_ms };
	h->looks = true;
	h->due_ms = 0;
	return (struct hint_order){ .look = true,
				    .suspects = h->has_count ? watched & silent : 0,
				    .count = h->count };
}

void hint_looked(struct hint *h, uint64_t now_ms, const struct cmm_timers *timers, uint64_t count)
{
	h->looks = false;
	h->has_count = count != 0;
	h->retry_ms = now_ms + timers->takeover_ms;
	h->count = count;
	h->looked_ms = now_ms;
	h->pause_until_ms = gather_end_ms(now_ms, timers);
}
