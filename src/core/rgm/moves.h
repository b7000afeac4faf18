/* The groups that move together, and whether they may stop yet.  Private to the resource group manager and
 * src/core/ops. */
#pragma once
#include "core/rgm/model.h"

struct rg_list {
	const struct rgm_rg **v; /* ends with NULL, for FOR_ALL; _cleanup_list_ frees it */
	size_t n;
};
void rg_list_add_once(struct rg_list *list, const struct rgm_rg *rg);

/* A switch of `rg` moves these: itself, its device groups, and all groups that must run beside them. */
struct rg_list rg_switched_along(const struct rgm_rg *rg);
/* An administrator moves the group away from the node, but its start elsewhere would have to wait, because an
 * absent node may still run it or a group that moves with it.  So it keeps running.  Returns that absent
 * node; 0: the group may stop. */
uint32_t rg_stop_awaits(const struct rgm_rg *rg, uint32_t id);
