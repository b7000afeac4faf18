/* On which links does a beat go?  Pure; no allocation.
 *
 * The cost of the beats grows with nodes x links.  So while nothing is lost between two nodes, their links
 * take turns.  At the first sign of a loss the beats go on all links again.  A link that fails thus costs
 * single beats, and several links at once two in a row; the lease allows for three.
 *
 * Times are nanoseconds of CLOCK_MONOTONIC_RAW.  A set of links has bit N for link N. */
#pragma once
#include "core/lease/lease.h"

#define TURNS_LINKS_MAX	  8
#define TURNS_DOUBT_BEATS 64u /* after a sign of loss, so many beats go on all links */

/* Starts as zeros. */
struct turns {
	struct turns_peer {
		uint64_t number; /* of its last beat */
		uint64_t heard_ns[TURNS_LINKS_MAX];
		uint8_t unconfirmed[TURNS_LINKS_MAX]; /* beats in a row that went only on that link */
		unsigned links;
		unsigned doubt; /* beats that still go on all links */
	} peer[NODE_ID_MAX + 1];
};

void turns_heard(struct turns *turns, uint64_t now_ns, size_t link, const struct lease_beat *beat);
/* Those of these links that carry the new beat to that node.  Call it once for each beat and node. */
unsigned turns_links(struct turns *turns, const struct lease *lease, uint32_t to, unsigned links);
