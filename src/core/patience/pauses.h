/* The core that remembers the pauses of the machines.  Its state is not in the digest: members may differ,
 * because each also knows the last pause that its own disk has. */
#pragma once
#include "base/core.h"

#define PATIENCE_LEVEL	  4u
#define PAUSE_MEMORY_DAYS 30

/* From a node that has heard the end of a pause. */
struct pause_message {
	uint32_t node;
	uint64_t ms;
};

struct node_pauses {
	uint32_t node;
	uint64_t count, total_ms, longest_ms; /* since the cluster has formed */
};

/* Starts as zeros. */
struct pauses {
	int64_t last_ms; /* of any node, by the clock of the cluster; 0: none */
	struct node_pauses of[NODE_ID_MAX + 1];
	uint64_t handled[NODE_ID_MAX + 1]; /* the id of the last cmm_pause that this node has looked at */
};

extern const struct core_ops pauses_core; /* its only message is a struct pause_message */

bool pauses_are_recent(const struct pauses *pauses, int64_t clock_ms);
