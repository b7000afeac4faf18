/* Rule 12: from time to time the primary tells the cluster a position that each winner of an election must
 * have.  A machine that reverts to a snapshot cannot know what it has lost, but the cluster then does. */
#include "databases/core/private.h"

constexpr int64_t FIRST_FLOOR_MS = 5000; /* after the promotion */
constexpr int64_t FLOOR_MS = 60000;	 /* each one is a commit on all members */

/* The record promises the log up to there as it does an acknowledged commit. */
static bool is_promised(const struct keeper *k, uint64_t minor)
{
	const struct holder *h = &k->holder;

	if (h->waited.unsure || h->look.flushed < minor || !ack_set_equal(h->wanted, h->waited.record))
		return false;
	return k->view.durability == DURABILITY_ASYNC ||
	       (ack_set_equal(h->waited.database, h->waited.record) &&
		waited_have(h->waited.record, h->look.has, minor));
}

/* With ASYNC a winner may lack Max_loss, and what was written since the last look. */
static uint64_t floor_at(const struct keeper *k, uint64_t minor)
{
	return k->view.durability == DURABILITY_ASYNC ? minor - MIN(minor, 2 * k->view.max_loss) : minor;
}

void floor_raise(struct keeper *k)
{
	struct holder *h = &k->holder;

	if (k->state != KEEPER_PRIMARY || k->now_ms < MAX(h->floor_after_ms, h->began_ms + FIRST_FLOOR_MS))
		return;
	if (h->refusals != k->facts.refusals) /* the floor may not have arrived */
		h->floor = 0;
	if (!h->next_floor) {
		h->next_floor = floor_at(k, h->look.boundary) > h->floor ? h->look.boundary : 0;
	} else if (is_promised(k, h->next_floor) && !k->facts.is_telling) {
		h->floor = floor_at(k, h->next_floor);
		h->next_floor = 0;
		h->refusals = k->facts.refusals;
		h->floor_after_ms = k->now_ms + FLOOR_MS;
		ORDER(k, NULL, DO_RECORD_FLOOR, .term = h->term, .from = { h->major, h->floor });
	}
}
