/* Chooses the nodes that stay in the ring when some nodes cannot reach each other.  Pure; no allocation. */
#pragma once
#include "base/nodeset.h"

/* Limit of one search.  A complete search of 12 nodes needs fewer steps.  At the limit the best set so far
 * counts.  It is fully connected, no node can be added to it, and all nodes find the same one. */
#define MESH_STEPS_MAX 4096u

struct mesh_graph {
	nodeset known;	/* nodes with a fresh report; all others take no part in the choice */
	nodeset leased; /* nodes that hold a lease: the members */
	nodeset voters; /* nodes that have a vote */
	nodeset hears[NODE_ID_MAX + 1];
};

/* The nodes of `among` that are not connected with this node.  Connected nodes both hear each other. */
nodeset mesh_unreachable(const struct mesh_graph *graph, nodeset among, uint32_t id);
/* This node, and the known nodes that it reaches directly or through other known nodes. */
nodeset mesh_component(const struct mesh_graph *graph, uint32_t id);
/* The best fully connected set of these nodes: most votes, then most nodes, then the lowest node ids.  The
 * members are chosen first.  Other nodes can only be added, so they never displace a member. */
nodeset mesh_choose(const struct mesh_graph *graph, nodeset nodes);
