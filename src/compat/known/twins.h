/* Finds twins: two resources whose OCF agent takes the server of one for that of the other.  On one node, the
 * later one is "online" without a server, or its stop ends the other server. */
#pragma once
#include "compat/known/neighbours.h"

/* Whether it is known how the agent of this resource finds its server. */
bool twins_are_possible(const struct neighbour *server);
/* Cause and cure; caller frees.  NULL: they are not known to be twins. */
char *twins_describe(const struct neighbour *a, const struct neighbour *b);
