/* Knocks at the failover services of another node, one after the other, as their clients would.  The rules
 * are in core/rgm/reach.h. */
#pragma once
#include "node/clusterd/network/scaler.h"

struct node;
/* probed() gets the node as its context. */
void knocker_start(struct node *node, scaler_probed_fn *probed);
