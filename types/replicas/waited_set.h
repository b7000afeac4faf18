/* Rules 1 and 2: how a primary changes the replicas that its commits wait for, so that its record stays true.
 * A set means "one of these"; the empty set means that commits do not wait.  Pure. */
#pragma once
#include "base/nodeset.h"

struct waited_set {
	nodeset database, record;
	bool unsure; /* a write of the record has failed, and may still take effect */
	bool marked; /* `mark` was read while the database already waited for its set */
	uint64_t mark;
};

enum waited_step { WAITED_NOTHING, WAITED_WRITE_RECORD, WAITED_TELL_DATABASE, WAITED_READ_MARK };

/* The next step towards `wanted`, and its set.  has: how much of the log each node has. */
enum waited_step waited_next(const struct waited_set *w, nodeset wanted, const uint64_t has[], nodeset *ret);
/* Whoever has waited for the set a, has also waited for the set b. */
bool waited_implies(nodeset a, nodeset b);
