#include "core/rgm/obstacles.h"

#include "base/shapes/cluster.h"
#include "core/rgm/copies.h"
#include "core/rgm/deps.h"
#include "core/rgm/election.h"
#include "core/rgm/placement.h"
#include "core/rgm/standbys.h"

/* A group may have different resources on each node.  It needs its elected one, and more than addresses. */
static const char *disabled_service(const struct rgm_rg *rg, uint32_t id)
{
	const struct rgm_rs *elected = rg_elected_resource(rg);
	const char *disabled = NULL;

	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];

		if (elected ? rs != elected : rs_is_address(rs))
			continue;
		if (rs_enabled(rs, id))
			return NULL;
		if (switch_nodes(rs, &rs->enabled))
			disabled = rs->name;
	}
	return disabled;
}

/* A resource that `rs` needs for its start on this node, and that has no node left. */
static const struct rgm_rs *lacking_target(const struct rgm_rs *rs, uint32_t id, nodeset gone)
{
	for (size_t i = 0; i < rs->dep_count && rs_enabled(rs, id); i++) {
		const struct rs_dep *dep = &rs->deps[i];
		const struct rgm_rs *target = dep->target;

		if (target && dep->kind >= DEP_STRONG && dep_applies(rs->rg->rgm, dep, id) &&
		    !(dep_nodes(rs, dep, id) & ~gone & rg_nodelist(target->rg) &
		      switch_nodes(target, &target->enabled)))
			return target;
	}
	return NULL;
}

static enum reason_kind failed_check(const struct rgm_rg *rg, uint32_t id, char *why)
{
	_cleanup_shape_ const struct group_finding_list *findings = group_finding_list_read(rg->all.findings);
	const char *check = NULL;

	FOR_ALL(finding, *findings)
		if (finding->unfit && streq(finding->node, rgm_node_name(rg->rgm, id)))
			check = check ?: finding->check;
	return why_not(why, REASON_UNFIT, FIELDS(.detail = check ?: ""));
}

enum reason_kind node_is_impaired(const struct rgm *rgm, uint32_t id, char *why)
{
	enum impairment_kind kind = node_impairment(rgm, id);

	return kind ? why_not(why, REASON_IMPAIRED, FIELDS(.detail = impairment_words[kind].state))
		    : REASON_NONE;
}

enum reason_kind rg_obstacle(const struct rgm_rg *rg, uint32_t id, nodeset gone, char *why)
{
	const char *disabled = disabled_service(rg, id);
	const struct rgm_rs *rs;

	deps_index(rg->rgm);
	if (rg->rgm->node[id].cut_off && rg_needs_network(rg))
		return why_not(why, REASON_NO_NETWORK, NULL);
	if (nodeset_has(rg->all.unfit, id))
		return failed_check(rg, id, why);
	if (disabled)
		return why_not(why, REASON_DISABLED_THERE, FIELDS(.resource = disabled));
	for (size_t i = 0; i < rg->rs_count; i++)
		if ((rs = lacking_target(rg->rs[i], id, gone)))
			return why_not(why, REASON_LACKS_RESOURCE, FIELDS(.resource = rs->name));
	if (front_grade(rg, id) != INSTANCE_WELL)
		return why_not(why, REASON_STANDBY_ILL, FIELDS(.group = front_target(rg)->name));
	/* Without a primary all instances wait, and the election judges them. */
	if (rg_nodes_in(rg, RG_MASK_ONLINE) && rg_lacks_replica(rg, id))
		return why_not(why, REASON_NO_REPLICA, NULL);
	return REASON_NONE;
}
