/* Probes the way to an instance on another node.  A probe takes the way of a client: over the public network
 * to the node with the address, over the interconnect to the instance, and back over the public network.
 * The node with the address begins at the interconnect.  A RST follows each SYN, so the application sees no
 * connection.  The kernel program notes the answer, so nothing waits here. */
#pragma once
#include "network/net/addr.h"
#include "network/net/dispatch/plan.h"

struct probe_maps {
	int hops, probes; /* descriptors */
};

/* Reads the answers to the last probes of plan->groups[group], and sends the next ones.  Call it each second.
 * Returns why clients do not reach the instance; the caller frees it.  NULL: no fault is known. */
char *probe_service(const struct probe_maps *maps, const struct net *net, const struct dispatch_plan *plan,
		    size_t group);
