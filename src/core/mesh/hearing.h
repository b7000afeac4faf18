/* The reports of the nodes: which beats does each one hear?  Pure; no allocation.
 *
 * A node sends its own report and all fresh reports of other nodes.  So a report also arrives at nodes that
 * cannot hear its author.  The datagram goes to the port of the beats.  Big-endian:
 *
 *      offset 0   uint32 magic         0x50484801, the last byte is the version
 *             4   for each report, 16 bytes:
 *                 uint8  node
 *                 uint8  flags         1: it holds a lease; 2: it has a vote; 4: it misses beats
 *                 uint16 age_ms
 *                 uint16 watchdog_s
 *                 uint16 beat          the low bits of the number of its last beat
 *                 uint64 hears         bit 0 is node 1
 *           end   HMAC-SHA256 over all bytes before it, with the key of the beats
 *
 * Times are nanoseconds of CLOCK_MONOTONIC_RAW. */
#pragma once
#include "core/lease/datagram.h"

#define HEARING_BYTES_MAX    (4 + 16 * NODE_ID_MAX + SHA256_DIGEST_SIZE)
#define HEARING_SILENT_BEATS 6u /* a node is heard until so many of its beats are missing */
#define HEARING_LATE_BEATS   2u /* with more missing beats, the reports are sent with each beat */
#define HEARING_LIFE_PERIODS 6u /* a report is fresh for so many periods */

struct hearing_report {
	nodeset hears;
	bool has_lease, has_vote;
	uint16_t watchdog_s; /* time-out of its watchdog; 0: none */
	uint16_t beat;
	bool misses_beats; /* of a node with a fresh report: all nodes then send reports with each beat */
};

/* Starts as zeros. */
struct hearing {
	struct hearing_report report[NODE_ID_MAX + 1];
	int64_t made_ns[NODE_ID_MAX + 1]; /* negative: before this machine has booted */
	nodeset present;
};

/* The time between two reports of a node: a whole number of beats, and at least 100 ms. */
uint32_t hearing_period_ms(uint32_t beat_ms);
void hearing_set_own(struct hearing *hearing, uint64_t now_ns, uint32_t self,
		     const struct hearing_report *report);
nodeset hearing_fresh(const struct hearing *hearing, uint64_t now_ns, uint32_t beat_ms);
/* True: the report is clearly newer than this beat, the last one that has arrived from its author.  So that
 * node lives, although its beats are lost on their way to this node. */
bool hearing_is_ahead(const struct hearing_report *report, uint64_t beat);

/* Returns the length of the datagram with the reports of these nodes. */
size_t hearing_encode(const struct hearing *hearing, struct lease_key *key, uint64_t now_ns, nodeset nodes,
		      uint8_t ret[HEARING_BYTES_MAX]);
/* Keeps the reports that are newer than the known ones.  False: not such a datagram of this cluster. */
bool hearing_receive(struct hearing *hearing, struct lease_key *key, uint64_t now_ns, const uint8_t *data,
		     size_t bytes);
