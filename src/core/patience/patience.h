/* The patience for each node, by the present state of the cluster.  The membership, the status and the
 * forecasts all use this. */
#pragma once
#include "core/patience/pauses.h"
#include "core/patience/rule.h"

struct rgm;

struct patiences {
	uint32_t max_ms;
	bool machines_pause;
	struct patience of[NODE_ID_MAX + 1]; /* the names of groups are valid until the next event */
};

void patiences_find(const struct core_context *c, const struct rgm *rgm, const struct pauses *pauses,
		    struct patiences *ret);
/* Has this node groups to lose, and would the others wait longer for it if it announced a pause? */
bool patience_needs_warning(const struct core_context *c, const struct rgm *rgm, const struct pauses *pauses);
