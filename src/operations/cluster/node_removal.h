/* The removal of nodes that are gone for good, an operation of the first of them.  Pure. */
#pragma once
#include "operations/operation.h"

extern const struct operation_kind operation_node_removal;

/* Why it would fail on its way; NULL: nothing is known.  Caller frees. */
char *node_removal_obstacle(const struct config_reply *config, const struct status_reply *status,
			    const struct node_removal_facts *facts);
