/* On a node whose system disk hangs, no method can be relied on to end.  So a group can leave it only
 * together with the incarnation of the node.  That is right only if no service there still answers. */
#include "base/type_name.h"
#include "core/health/health.h"
#include "core/rgm/containers.h"
#include "core/rgm/links.h"
#include "core/rgm/model.h"
#include "core/rgm/standbys.h"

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

/* The address of a hot standby is as blocked as the instance behind it. */
static bool is_blocked(const struct rgm_rg *rg, uint32_t id)
{
	const struct rgm_rg *target = front_target(rg);

	return waits_for_disk(rg, id) || (target && waits_for_disk(target, link_node(target, id)));
}

/* A standby, a job and a health check have none. */
static bool has_clients(const struct rgm_rg *rg, uint32_t id)
{
	if (stands_by(rg, id))
		return false;
	for (size_t i = 0; i < rg->rs_count; i++)
		if (!rt_name_matches(rg->rs[i]->rt->name, JOB_TYPE) &&
		    !rt_name_matches(rg->rs[i]->rt->name, HEALTH_CHECK_TYPE))
			return true;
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
			if (rg_prop_bool(rg, "Suspend_automatic_recovery") ||
			    (!is_blocked(rg, id) && has_clients(rg, id)))
				return false;
			one_can_move |= is_blocked(rg, id) &&
					(sound & rg_nodelist(rg) & rg_nodes_in(rg, IN(RG_OFFLINE))) != 0;
		}
	}
	return one_can_move;
}
