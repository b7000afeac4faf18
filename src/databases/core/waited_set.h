/* Which replicas the commits of a primary wait for, and rules 1 and 2: how it changes them so that its record
 * stays true.  Pure. */
#pragma once
#include "base/nodeset.h"

/* A commit waits for `acks` of `members`.  Both 0: it does not wait. */
struct ack_set {
	nodeset members;
	int acks;
};

struct waited_set {
	struct ack_set database, record;
	bool unsure; /* a write of the record has failed, and may still take effect */
	bool marked; /* `mark` was read while the database already waited for its set */
	uint64_t mark;
};

enum waited_step { WAITED_NOTHING, WAITED_WRITE_RECORD, WAITED_TELL_DATABASE, WAITED_READ_MARK };

/* The next step towards `wanted`, and its set.  has: how much of the log each node has. */
enum waited_step waited_next(const struct waited_set *w, struct ack_set wanted, const uint64_t has[],
			     struct ack_set *ret);
/* Whoever has waited for the set a, has also waited for the set b. */
bool waited_implies(struct ack_set a, struct ack_set b);
bool ack_set_equal(struct ack_set a, struct ack_set b);
struct ack_set one_of(nodeset members);

/* The set with the shortest wait that needs no person when the primary fails with its site, or with fewer
 * than `acks` other nodes.  Or the best one that these replicas allow.  beside: the nodes of that site.
 * present: the members until now, who win a tie. */
struct ack_set waited_enough(nodeset replicas, nodeset beside, int acks, nodeset present);
bool waited_have(struct ack_set set, const uint64_t has[], uint64_t mark); /* `acks` of them have it */
