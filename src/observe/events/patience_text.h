/* Sentences about the patience for silent nodes.  Pure.  The caller frees each. */
#pragma once
#include "base/shapes/cluster.h"

/* Does the patience for this node delay its takeover? */
bool patience_delays(const struct status_reply *status, const struct node_status *node);
/* "a takeover would break the sessions of db-rg, and these machines pause" */
char *patience_reason(const struct node_patience *patience);
/* For a cluster without patience; else NULL. */
char *patience_advice(const struct status_reply *status);
