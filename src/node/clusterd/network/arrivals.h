/* Begins the check for duplicates of an address that is about to come to this node (net/early_probe.h). */
#pragma once
#include <uv.h>

#include "base/buf.h"
#include "node/clusterd/engine/engine.h"

/* All zeros to begin with. */
struct arrivals {
	uv_work_t work;
	uint64_t began_ms;
	bool busy;	/* the rest belongs to the worker meanwhile */
	char *resource; /* of the last probe */
	struct strlist addresses;
};

void arrivals_look(struct arrivals *arrivals, uv_loop_t *loop, const struct rgm *rgm,
		   const struct engine_update *update);
