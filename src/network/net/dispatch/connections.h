/* Counts the established TCP connections that this node has with the clients of each scalable service. */
#pragma once
#include "network/net/dispatch/plan.h"

/* ret: one number for each group of the plan.  Returns 0, or a negative errno: the kernel does not list its
 * sockets.  The time depends on the number of all connections of the node, so call it on a worker. */
int connections_count(const struct dispatch_plan *plan, uint32_t ret[DISPATCH_GROUPS]);
