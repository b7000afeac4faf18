/* When does this node tell corosync that the ring has lost a node?  Pure.
 *
 * A calm ring has a long token, and would notice a loss late.  The beats notice it after the time `token`,
 * and a *hint* then makes corosync gather a new ring, as its own timer would.  No safety rule depends on it.
 *
 * 1. A node of the ring is a suspect when its beats have been missing for the time `token`.
 * 2. The lowest node that is no suspect gives the hint.  The next ones stand in for it after 1, 4, 9 ...
 *    beats, so that few requests meet a corosync that synchronizes, and make it spin.
 * 3. A hint during a gather ends the wait for the consensus, and so throws out living nodes.  So a hint is
 *    given only if corosync has begun and completed no ring for longer than the consensus.
 * 4. A suspect that is in the next ring has a living corosync.  While its clusterd is in the view, that
 *    clusterd is about to panic the node; so hints go on, for takeover_time and HINT_PANIC_MS, and
 *    for one more pause of rule 3, so that the last hint comes after the panic.
 * 5. A node that has stood still, or whose own failfastd does, knows nothing of the others. */
#pragma once
#include "base/nodeset.h"
#include "core/cmm/timers.h"

#define HINT_PANIC_MS 800u /* clusterd ends a node 700 ms after its lease, if failfastd hangs */

struct hint_event {
	uint64_t now_ms;
	uint32_t self;
	const struct cmm_timers *timers;
	uint64_t ring;
	nodeset ring_nodes;		    /* whose corosync is in that ring */
	nodeset view;			    /* whose clusterd is */
	uint64_t sent_ms;		    /* the last beat of this node; 0: none */
	uint64_t heard_ms[NODE_ID_MAX + 1]; /* the last beat of each node, member or not; 0: none */
};

/* To look: read corosync's count of begun and completed rings, and call hint_looked(). */
struct hint_order {
	bool look;
	nodeset suspects; /* not 0: give the hint, too, if the count is still this one: */
	uint64_t count;
	uint64_t due_ms; /* of the next hint_step(); 0: after hint_looked() */
};

/* Starts as zeros. */
struct hint {
	uint64_t ring, ring_since_ms;
	uint64_t count;
	bool has_count; /* of this ring */
	bool looks;
	uint64_t looked_ms, pause_until_ms, retry_ms, due_ms;
};

/* Call it at due_ms, and for each new ring. */
struct hint_order hint_step(struct hint *hint, const struct hint_event *event);
/* count 0: corosync has not answered. */
void hint_looked(struct hint *hint, uint64_t now_ms, const struct cmm_timers *timers, uint64_t count);
