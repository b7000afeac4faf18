/* When a service gets or loses its hot standby, one commit gives its address to another group.  The address
 * keeps its state on each node, so no method takes it down.  Only its monitor knows the name of the group,
 * and must have stopped before.  Private to src/core/rgm and src/core/ops.
 *
 * The groups may be in any state when the commit arrives, because a node may have failed since the plan has
 * looked.  So the new group counts as running wherever the old one did, until that node reports otherwise.
 *
 * `tables` is {name: content, or null to remove it}. */
#pragma once
#include "core/rgm/model.h"

/* May a plan leave the resource running while it commits these tables? */
bool handover_is_possible(const struct rgm_rs *rs, const json_t *tables);
/* The name of the group that gets the resource with its state, borrowed from `tables`; NULL: none does. */
const char *handover_heir(const struct rgm_rs *rs, const json_t *tables);
/* Call it before the tables of a commit are loaded. */
void handover_apply(struct rgm *rgm, const json_t *tables);
/* True: the node has sent this OFFLINE before its group got an address there. */
bool handover_outdates(const struct rg_node *on, const struct rgm_report *report);
