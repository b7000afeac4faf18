/* The core that remembers the pauses of the machines.  Its state is not in the digest: each member also knows
 * the last pause that its own disk has, and tells the others if they do not. */
#pragma once
#include "base/core.h"

#define PAUSE_MEMORY_DAYS 30
#define FREEZE_HOLDS_MS	  10000 /* so long after the report of a freeze, a pause of its node is expected */

/* From a node that has heard the end of a pause. */
struct pause_message {
	uint32_t node;
	uint64_t ms;
};

struct node_pauses {
	uint32_t node;
	uint64_t count, total_ms, longest_ms; /* since the cluster has formed */
};

/* The last pause of another node that this node has heard. */
struct witnessed {
	uint64_t id;		/* of the cmm_pause */
	uint64_t unreported_ms; /* its length, until a witness reports it */
	unsigned turn;		/* the number of witnesses that come before this one */
	uint64_t due_ms;	/* when this node reports it; 0: not set */
	uint64_t reported_ms;	/* when the last report has arrived */
	uint32_t reporter;	/* and from whom */
};

/* Starts as zeros. */
struct pauses {
	int64_t last_ms;   /* of any node, by the clock of the cluster; 0: none */
	int64_t shared_ms; /* the last one that the other members know, too */
	struct node_pauses of[NODE_ID_MAX + 1];
	struct witnessed seen[NODE_ID_MAX + 1];
	uint64_t expected_until_ms[NODE_ID_MAX + 1];
};

extern const struct core_ops pauses_core; /* its first message is a struct pause_message */

bool pauses_are_recent(const struct pauses *pauses, int64_t clock_ms);
/* The nodes that have announced a pause. */
nodeset pauses_expected(const struct pauses *pauses, uint64_t now_ms);
/* From a node whose file system is frozen. */
json_t *pauses_freeze_message(void);
