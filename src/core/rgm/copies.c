#include "core/rgm/copies.h"

#include "core/rgm/deps.h"
#include "core/rgm/election.h"
#include "databases/core/report.h"

#define COPIES_NEEDED 2 /* the primary and one replica */

bool instance_is_ready(const json_t *values)
{
	const struct instance_report report = report_read(values);

	return report.ready != SAID_NO &&
	       (report.role == INSTANCE_REPLICA || report.role == INSTANCE_PRIMARY ||
		report.role == INSTANCE_STANDBY_LEADER);
}

static bool is_elected_by(const struct rgm_rs *instances, const struct rgm_rs *role)
{
	FOR_EACH_NODE(id, rg_nodelist(instances->rg))
		if (streq(report_elected_by(instances->all.on[id].values) ?: "", role->name))
			return true;
	return false;
}

/* NULL: the group is not the primary role of a database. */
static const struct rgm_rs *instances_of(const struct rgm_rg *rg)
{
	const struct rgm_rs *role = rg_elected_resource(rg);

	for (size_t i = 0; role && i < rg->link_count; i++) {
		const struct rgm_rg *target = rg->links[i].target;

		for (size_t k = 0; target && k < target->rs_count; k++)
			if (is_elected_by(target->rs[k], role))
				return target->rs[k];
	}
	return NULL;
}

const struct rgm_rg *rg_instances_group(const struct rgm_rg *rg)
{
	const struct rgm_rs *instances = instances_of(rg);

	return instances ? instances->rg : NULL;
}

bool rg_lacks_replica(const struct rgm_rg *rg, uint32_t id)
{
	const struct rgm_rs *instances = instances_of(rg);

	return instances && !instance_is_ready(instances->all.on[id].values);
}

char *rg_replica_obstacle(const struct rgm_rg *rg, uint32_t id)
{
	const struct rgm_rs *instances = instances_of(rg);
	const struct instance_report report = report_read(instances ? instances->all.on[id].values : NULL);

	return report.ready == SAID_NO ? xstrdup(report.obstacle) : NULL;
}

uint32_t rg_last_primary(const struct rgm_rg *rg)
{
	const struct rgm_rs *role = rg_elected_resource(rg);
	uint32_t holder = role ? record_of(role).holder : 0;

	return holder && nodeset_has(rgm_up_nodes(rg->rgm), holder) ? holder : 0;
}

char *rg_why_primary_stays(const struct rgm_rg *rg)
{
	const struct rgm_rs *instances = instances_of(rg);
	uint32_t primary = instances ? rg_last_primary(rg) : 0;
	struct instance_report report;

	if (!primary)
		return NULL;
	report = report_read(instances->all.on[primary].values);
	return why_stays(report.stays, report.left_behind, instances->name);
}

char *rgm_why_primary_stays(const struct rgm *rgm, nodeset nodes)
{
	char *why = NULL;

	deps_index(rgm);
	for (size_t g = 0; g < rgm->rg_count && !why; g++)
		if (rg_nodes_in(rgm->rgs[g], RG_MASK_ONLINE) & nodes)
			why = rg_why_primary_stays(rgm->rgs[g]);
	return why;
}

char *rg_why_no_stop(const struct rgm_rg *rg, nodeset nodes)
{
	char *why = NULL;

	deps_index(rg->rgm);
	for (size_t i = 0; i < rg->linked_by_count && !why; i++)
		if (rg_instances_group(rg->linked_by[i]) == rg &&
		    (rg_nodes_in(rg->linked_by[i], RG_MASK_ONLINE) & nodes))
			why = rg_why_primary_stays(rg->linked_by[i]);
	return why;
}

/* A database that follows another cluster has no commits of its own. */
static bool always_waits(const struct rgm_rg *role, const struct rgm_rs *instances)
{
	return instances &&
	       strieq(durability_in_force(rs_prop(instances, "Durability") ?: "", role->node_count),
		      "ALWAYS") &&
	       !strieq(rs_prop(instances, "Follows") ?: "", "TRUE");
}

/* Commits wait only for the nodes of the role. */
static nodeset running_copies(const struct rgm_rg *rg, const struct rgm_rs *instances)
{
	return rg_nodelist(rg) & rg_nodes_in(instances->rg, RG_MASK_ONLINE) &
	       switch_nodes(instances, &instances->enabled) & rgm_up_nodes(rg->rgm) &
	       ~rgm_draining_nodes(rg->rgm);
}

nodeset rg_awaited_copies(const struct rgm_rg *rg)
{
	const struct rgm_rs *instances = instances_of(rg);
	nodeset ready = 0;

	if (!always_waits(rg, instances))
		return 0;
	FOR_EACH_NODE(id, running_copies(rg, instances))
		ready |= instance_is_ready(instances->all.on[id].values) ? node_bit(id) : 0;
	return ready;
}

bool rg_loses_last_replica(const struct rgm_rg *rg, nodeset copies, nodeset gone)
{
	const struct rgm_rs *instances;

	deps_index(rg->rgm);
	instances = instances_of(rg);
	return always_waits(rg, instances) && nodeset_count(copies) >= COPIES_NEEDED &&
	       nodeset_count(copies & running_copies(rg, instances) & ~gone) < COPIES_NEEDED;
}

/* The instance itself need not be ready: during a switchover none is. */
bool rg_runs_needed_copy(const struct rgm_rg *rg, uint32_t id)
{
	for (size_t i = 0; i < rg->linked_by_count; i++) {
		const struct rgm_rg *role = rg->linked_by[i];
		const struct rgm_rs *instances =
			role->managed && !role->all.admin_offline ? instances_of(role) : NULL;

		if (always_waits(role, instances) && instances->rg == rg &&
		    nodeset_has(running_copies(role, instances), id) &&
		    nodeset_count(rg_awaited_copies(role) & ~node_bit(id)) < COPIES_NEEDED)
			return true;
	}
	return false;
}
