#include "core/patience/loss.h"

#include "core/rgm/data.h"
#include "core/rgm/election.h"
#include "core/rgm/sites.h"
#include "core/rgm/waits.h"

/* Start times and sessions would be more exact, but the members may know different ones. */
#define COST_MOVE      1ull
#define COST_SLOW_MOVE 4ull	    /* a primary, or a group that waits for heartbeat_timeout */
#define COST_OUTAGE    (1ull << 24) /* more than all moves: it lasts until the repair */

static nodeset runs_on(const struct rgm_rg *rg)
{
	return rg_nodes_in(rg, RG_MASK_HERE | RG_MASK_PENDING);
}

static bool can_go_to(const struct rgm_rg *rg, nodeset nodes)
{
	/* A primary needs a replica that runs. */
	for (size_t i = 0; rg_elected_resource(rg) && i < rg->link_count; i++)
		if (rg->links[i].target && rg->links[i].kind == LINK_POSITIVE)
			nodes &= runs_on(rg->links[i].target);
	FOR_EACH_NODE(id, nodes & rg_nodelist(rg))
		if (!rg_is_kept_off(rg, id) && rg->rgm->node[id].standby != STANDBY_STRICT &&
		    rg->all.on[id].state != RG_ERROR_STOP_FAILED)
			return true;
	return false;
}

uint64_t loss_of_side(const struct rgm *rgm, nodeset side, nodeset others)
{
	nodeset here = rgm_with_containers(rgm, side), there = rgm_with_containers(rgm, others);
	_cleanup_free_ const struct rgm_rg **slowest = NULL;
	uint64_t cost = 0;

	data_index(rgm);
	slowest = rgm_slowest_groups(rgm);
	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rg *rg = rgm->rgs[g];

		if (!(runs_on(rg) & here) || (runs_on(rg) & there))
			continue;
		if (!can_go_to(rg, there))
			cost += COST_OUTAGE;
		else if (rg_elected_resource(rg) || slowest[g]->data.kind > DATA_FENCED_DISK)
			cost += COST_SLOW_MOVE;
		else
			cost += COST_MOVE;
	}
	return cost;
}
