/* What the beats of other nodes show beside the lease: that a node was silent and is back, or that its life
 * has ended.  No safety rule depends on it.  Pure. */
#pragma once
#include "core/lease/lease.h"

/* A longer silence is a pause.  The ring loses a node after eight or nine beats. */
#define PAUSE_BEATS 7u

struct silence {
	struct lease_beat last;
	uint64_t life, number; /* the incarnation and the number of its last beat that was no farewell */
	uint64_t heard_ns;
	uint64_t pause_ns, back_ns; /* the length and the end of its last pause; 0: none */
};

/* Starts as zeros. */
struct silences {
	uint64_t lapsed_ns; /* when a beat last found this node without a lease */
	struct silence of[NODE_ID_MAX + 1];
};

/* Call it before lease_receive(). */
void silences_hear(struct silences *silences, const struct lease *lease, uint64_t now_ns,
		   const struct lease_beat *beat);
/* Members whose last beat is a farewell, or comes from another incarnation. */
nodeset silences_ended(const struct silences *silences, const struct lease *lease);
/* The beat that a node sends when it ends.  Its incarnation is 0, so it renews no lease. */
struct lease_beat silence_farewell(const struct lease *lease, uint32_t to);
