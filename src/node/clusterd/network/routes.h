/* Chooses the link of the interconnect that carries the traffic of applications to each node: for the private
 * host names (network/net/private.h), and for scalable services. */
#pragma once
#include <uv.h>

#include "network/net/dispatch/kernel.h"
#include "node/clusterd/engine/netview.h"

struct link_states {
	uint32_t self;
	nodeset peers;
	size_t count;
	bool up[CMM_NODE_ID_MAX + 1][NET_LINKS_MAX];
};

struct routes;
struct routes *routes_new(uv_loop_t *loop); /* never freed */
/* Changes the private addresses and their routes, or repairs them, on a worker thread.  Call it each second.
 * table: the infrastructure. */
void routes_update(struct routes *routes, const json_t *table, const struct link_states *links);
/* Why they cannot be set, if that lasts; NULL: they are set. */
const char *routes_fault(const struct routes *routes);
/* Removes them.  Blocks; the loop must not run after it. */
void routes_end(struct routes *routes);
/* Removes those that an earlier clusterd has left.  Blocks. */
int routes_sweep(const json_t *table, uint32_t self, struct err *err);
/* Fills in all but the public adapters. */
void routes_for_dispatch(struct routes *routes, const json_t *table, const struct link_states *links,
			 struct dispatch_paths *ret);
