/* What the rules of README.md say about the state of one node.  The simulator checks the rest, which concerns
 * several nodes. */
#include "base/macros.h"
#include "core/lease/lease.h"

static void check_peer(const struct lease *l, const struct lease_peer *peer)
{
	/* 1: only a beat that was sent can be confirmed. */
	assert(peer->confirmed <= l->beat);
	/* 2: a confirmation has its promise. */
	assert(!peer->confirms || peer->promised_ns > peer->heard_ns + peer->lease_ms * NS_PER_MS);
	/* 3: only members are confirmed. */
	assert(!peer->confirms || peer->member);
	/* 13: the promise for the data does not end first. */
	assert(peer->held_ns >= peer->promised_ns);
}

void lease_check(const struct lease *l)
{
	/* 1: no lease without a beat, and no beat gives more than the next one. */
	assert(l->beat || !l->until_ns);
	assert(l->beat < 2 ||
	       l->end_ns[(l->beat - 1) % LEASE_BEATS_KEPT] <= l->end_ns[l->beat % LEASE_BEATS_KEPT]);
	/* 7: an older count never comes back. */
	assert(l->count.number <= l->next.number);
	/* 13: a shorter grace counts at once. */
	assert(l->grace_ms <= l->setting.grace_ms);
	FOR_EACH_NODE(id, l->setting.nodes)
		check_peer(l, &l->peer[id]);
}
