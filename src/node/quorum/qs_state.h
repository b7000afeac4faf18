/* The quorum server's state of one cluster: the registered nodes, and the node that took the device last.  Pure. */
#pragma once
#include <jansson.h>

#include "base/err.h"
#include "node/quorum/device.h"

struct qs_state {
	char     cluster[QUORUM_NAME_MAX + 1];
	uint32_t id;
	nodeset  nodes;                         /* registered */
	uint64_t keys[CMM_NODE_ID_MAX + 1];     /* by node id; 0: not registered */
	uint32_t holder;                        /* the node that took the device last; 0: none */
};

/* A request of a node. */
struct qs_request {
	bool     hello;                         /* if not, op counts */
	enum quorum_op op;                      /* prepare does the same as check: a server needs no preparation */
	uint32_t node;
	uint64_t key;                           /* of that node */
	nodeset  keep;                          /* take; contains node */
};

/* Returns the result; err says why it is not ok.  *state changes only when the result is ok.  *ret_changed: *state has changed, and must be
 * on the disk before the answer is sent. */
enum quorum_result qs_apply(struct qs_state *state, const struct qs_request *request, bool *ret_changed, struct err *err);

json_t *qs_state_to_json(const struct qs_state *state);
/* -EINVAL: not a valid state; *ret is unchanged. */
int     qs_state_from_json(const json_t *o, struct qs_state *ret, struct err *err);
