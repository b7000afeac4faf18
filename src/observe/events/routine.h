/* Is a resource degraded only by work that ends by itself, such as the copy of a database?  Pure. */
#pragma once
#include "base/shapes/cluster.h"
#include "databases/core/report.h"

static inline bool resource_does_routine_work(const struct resource_on_node *on)
{
	return streq(on->status, "DEGRADED") && report_elected_by(on->values) &&
	       report_read(on->values).routine;
}
