/* Asks pmfd to put a cgroup outside its own behind the gate and the freezer.  For units and containers. */
#pragma once
#include "base/err.h"

struct cover_request {
	const char *name;    /* "unit nginx.service"; a later request with this name replaces this one */
	const char *cgroup;  /* as in /proc/PID/cgroup; NULL: why_not */
	const char *network; /* the file of a network namespace that may get guarded addresses; NULL: none */
	const char *why_not; /* it cannot park: a clause for the administrator */
};

/* Call it before anything starts in the cgroup.  If it cannot be covered, the node becomes unparkable, and
 * the result is still 0.  After an error nothing may start.  Does nothing on a node without a gate. */
int gate_cover(const struct cover_request *request, struct err *err);
/* Call it when nothing of the cluster runs there any more. */
void gate_uncover(const char *name);
