/* On a node whose system disk hangs, no method can be relied on to end.  So a group can leave it only
 * together with the incarnation of the node.  That is right only if no service there still answers. */
#include "core/health/health.h"
#include "core/rgm/containers.h"
#include "core/rgm/model.h"

static bool may_fail_over(const struct rgm_rs *rs)
{
	const char *mode = rs_prop(rs, "Failover_mode") ?: "";

	return !strieq(mode, "RESTART_ONLY") && !strieq(mode, "LOG_ONLY") &&
	       !strieq(rs_prop(rs, "Failover_enabled") ?: "", "FALSE");
}

static bool waits_for_disk(const struct rgm_rg *rg, uint32_t id)
{
	if (IN(rg->all.on[id].state) & RG_MASK_PENDING)
		return true;
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];

		if (rs->all.on[id].state == RS_ONLINE && may_fail_over(rs) &&
		    streq(ju_str(rs_values_on(rs, id), HEALTH_VALUE_FINDING, ""), HEALTH_DISK_BLOCKS))
			return true;
	}
	return false;
}

bool rgm_hung_disk_blocks_all(const struct rgm *rgm)
{
	nodeset here = rgm_with_containers(rgm, node_bit(rgm->self));
	nodeset sound = rgm_running_nodes(rgm) & ~rgm_impaired_nodes(rgm);
	bool one_can_move = false;

	if (!nodeset_has(rgm_hung_nodes(rgm), rgm->self))
		return false;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rg *rg = rgm->rgs[g];

		FOR_EACH_NODE(id, here & rg_nodes_in(rg, ~IN(RG_OFFLINE))) {
			if (!waits_for_disk(rg, id) || rg_prop_bool(rg, "Suspend_automatic_recovery"))
				return false;
			one_can_move |= (sound & rg_nodelist(rg) & rg_nodes_in(rg, IN(RG_OFFLINE))) != 0;
		}
	}
	return one_can_move;
}
