#include "api/dsdl/hung_node.h"

#include "api/lib/ask.h"
#include "base/disk_trial.h"
#include "base/impairment.h"
#include "base/shapes/cluster.h"

bool hung_node_has_relief(const struct method *m)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	const struct node_status *self;

	if (!disk_trial_ask().stalls ||
	    ASK_READ("Status", NULL, status_reply, &status, NULL) != SCHA_ERR_NOERR)
		return false;
	self = FIND(status->nodes, name, status->self);
	if (!self || !FIND(self->impairments, kind, impairment_codes[IMPAIRMENT_DISK_HUNG]))
		return false;
	FOR_ALL(on, m->resource->nodes) {
		const struct node_status *node = FIND(status->nodes, name, on->node);

		if (node && node->member && !node->impairments.n && streq(on->state, "OFFLINE"))
			return true;
	}
	return false;
}
