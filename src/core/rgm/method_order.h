/* What the resources of a group do next on this node, and in which order.  Private to the resource group manager and src/core/ops. */
#pragma once
#include "core/rgm/model.h"

bool rs_declares(const struct rgm_rs *rs, enum rt_method method);
enum phase rs_goal_here(const struct rgm_rs *rs);
bool rs_may_start_here(const struct rgm_rs *rs);
bool rs_may_stop_here(const struct rgm_rs *rs);
bool rs_stops_here(const struct rgm_rs *rs);              /* the resource stops, not only its monitor */
bool rs_blocked_here(const struct rgm_rs *rs);            /* it waits for another group */
bool rs_held_here(const struct rgm_rs *rs);               /* dependents in other groups must stop first */
void rg_follow_restarts(struct rgm_rg *rg);
