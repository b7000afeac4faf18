/* Which nodes stay out of the ring?  Follows the choice (choice.h), but only after it has lasted.  Pure. */
#pragma once
#include "core/mesh/choice.h"

#define MESH_TICK_MS 100u /* between two calls of mesh_step() */

struct mesh_event {
	uint64_t now_ms;
	uint32_t self, beat_ms;
	nodeset members; /* of the last epoch of this node; 0: this node is not a member */
	struct mesh_graph graph;
};

struct mesh_update {
	nodeset out;  /* these nodes step out now */
	nodeset back; /* these nodes may return now */
};

/* Starts as zeros.  If this node is out of the ring already, set its bit in `outside`. */
struct mesh {
	nodeset outside;
	nodeset unreachable[NODE_ID_MAX + 1]; /* of a node outside: the nodes that it cannot reach */
	uint32_t differs_ms[NODE_ID_MAX + 1]; /* for this time the choice has differed from `outside` */
	uint64_t now_ms;
};

struct mesh_update mesh_step(struct mesh *mesh, const struct mesh_event *event);
