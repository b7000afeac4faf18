/* A switch must not stop a group that works, if the new node is known to be unfit for it.  An old finding or
 * a failed start is only a suspicion: the group is checked again, and the new findings decide. */
#include <errno.h>

#include "core/ops/op.h"
#include "core/ops/survey.h"
#include "core/rgm/bindings.h"
#include "core/rgm/copies.h"
#include "core/rgm/election.h"
#include "core/rgm/files.h"
#include "core/rgm/moves.h"
#include "core/rgm/obstacles.h"
#include "core/rgm/placement.h"

/* The nodes where `group` would start, after it has stopped on a node where it works. */
static nodeset new_nodes(const struct rgm_rg *group, const struct rgm_rg *switched, nodeset nodes)
{
	const struct rgm *rgm = group->rgm;

	if (group != switched)
		FOR_EACH_NODE(id, nodes)
			nodes |= rgm_with_containers(rgm, node_bit(rgm_machine_of(rgm, id)));
	if (!(rg_nodes_in(group, IN(RG_ONLINE)) & rgm_up_nodes(rgm) & ~nodes))
		return 0;
	return nodes & rg_nodelist(group) & rg_nodes_in(group, IN(RG_OFFLINE)) & rgm_running_nodes(rgm);
}

static bool is_suspect(const struct rgm_rg *rg, nodeset nodes)
{
	FOR_EACH_NODE(id, nodes)
		if (nodeset_has(rg->all.unfit, id) || rg->all.on[id].failures[0])
			return true;
	return false;
}

/* The checks of a database are those of its instances.  If the primary fails them, too, as in an outage of
 * the repository, a switch makes nothing worse. */
static nodeset unfit_replicas(const struct rgm_rg *role, nodeset nodes)
{
	const struct rgm_rg *instances = rg_instances_group(role);

	return !instances || (instances->all.unfit & rg_nodes_in(role, IN(RG_ONLINE)))
		       ? 0
		       : instances->all.unfit & nodes;
}

static int refuse(struct op *op, const struct rgm_rg *rg, uint32_t id)
{
	_cleanup_shape_ const struct group_finding_list *findings = group_finding_list_read(rg->all.findings);
	const char *node = rgm_node_name(rg->rgm, id);

	FOR_ALL(finding, *findings)
		if (finding->unfit && streq(finding->node, node))
			return op_fail(op, SCHA_ERR_STATE,
				       "%s is not fit for resource group %s, so nothing was stopped: "
				       "resource %s fails "
				       "the check \"%s\" (%s); remove the cause, or switch with --force",
				       node, rg->name, finding->resource, finding->check, finding->text);
	return 0;
}

static int refuse_hung_disk(struct op *op, const struct rgm_rg *rg, uint32_t id)
{
	return op_fail(op, SCHA_ERR_STATE,
		       "the system disk of %s hangs, so resource group %s may not start there, and nothing "
		       "was stopped; "
		       "repair the disk, or switch with --force",
		       rgm_node_name(rg->rgm, id), rg->name);
}

static void warn_of_obstacle(struct op *op, const struct rgm_rg *rg, nodeset nodes)
{
	char why[WHY_NOT_SIZE];

	FOR_EACH_NODE(id, nodes)
		if (!op->text && (rg_obstacle(rg, id, 0, why) || node_is_impaired(rg->rgm, id, why)))
			op->text = xasprintf("Warning: resource group %s may not serve on %s: %s", rg->name,
					     rgm_node_name(rg->rgm, id), why);
}

/* A finding compares with the node that had the group then.  So it also counts if the group is there now. */
static void warn_of_files(struct op *op, const struct rgm_rg *rg, nodeset nodes)
{
	FOR_EACH_READ(group_finding, finding, nodes ? rg->all.findings : NULL)
		if (!op->text && streq(finding->check, FILES_CHECK) &&
		    nodeset_has(nodes | rg_nodes_in(rg, IN(RG_ONLINE)), rgm_node_id(rg->rgm, finding->node)))
			op->text = xasprintf("Warning: resource group %s may serve other files now: %s; see "
					     "cluster service sync --dry-run %s",
					     rg->name, finding->text, finding->resource);
}

/* No force overrides this.  A group that only moves along may be offline. */
static int need_data_there(struct op *op, const struct rgm_rg *group, const struct rgm_rg *switched,
			   nodeset nodes)
{
	_cleanup_free_ char *text = NULL;

	if (!group->bound.node ||
	    (group == switched ? nodes == node_bit(group->bound.node) : !new_nodes(group, switched, nodes)))
		return 0;
	text = binding_text(group);
	return op_fail(op, SCHA_ERR_STATE, "%s", text);
}

/* No force overrides this, either. */
static int need_no_loss(struct op *op, const struct rgm_rg *group, const struct rgm_rg *switched,
			nodeset nodes)
{
	uint32_t primary = rg_last_primary(group);
	bool moves = group == switched ? primary && !nodeset_has(nodes, primary)
				       : new_nodes(group, switched, nodes) != 0;
	_cleanup_free_ char *why = moves ? rg_why_primary_stays(group) : NULL;

	return why ? op_fail(op, SCHA_ERR_STATE, "%s", why) : 0;
}

/* The role starts again only by an election, which its node would lose. */
int need_no_loss_by_stop(struct op *op, const struct rgm_rg *rg, const struct rgm_rs *rs, nodeset nodes)
{
	bool is_role = rs && rs == rg_elected_resource(rg) && (rg_nodes_in(rg, RG_MASK_ONLINE) & nodes);
	_cleanup_free_ char *why = is_role			? rg_why_primary_stays(rg)
				   : !rs || rs_prop(rs, "Role") ? rg_why_no_stop(rg, nodes)
								: NULL;

	return why ? op_fail(op, SCHA_ERR_STATE, "%s", why) : 0;
}

static int need_ready_replicas(struct op *op, const struct rgm_rg *group, nodeset nodes)
{
	FOR_EACH_NODE(id, nodes) {
		_cleanup_free_ char *obstacle = rg_replica_obstacle(group, id);

		if (obstacle)
			return op_fail(op, SCHA_ERR_STATE,
				       "the replica on %s is not ready (%s), so nothing was stopped; remove "
				       "the cause, or switch with --force",
				       rgm_node_name(group->rgm, id), obstacle);
	}
	return 0;
}

/* The node that serves gives its files to the others.  Its tool fails if a new node still has older ones. */
static void share_files(struct op *op, const struct rgm_rg *rg, nodeset nodes, struct core_update *u)
{
	struct rgm *rgm = rg->rgm;
	uint32_t from =
		nodeset_next(rg_nodes_in(rg, IN(RG_ONLINE)) & ~rgm->containers & ~rgm_impaired_nodes(rgm), 0);
	_cleanup_(buf_done) struct buf order = { 0 };
	struct run run;

	if (!from || !(nodes & ~rgm->containers) || rgm->is_forecast || !rg_shares_files(rg))
		return;
	buf_puts(&order, "share to");
	FOR_EACH_NODE(id, nodes & ~rgm->containers)
		buf_printf(&order, " %s", rgm_node_name(rgm, id));
	run = survey_files_run(rg);
	run.input = order.s;
	run.nodes = node_bit(from);
	op_run(rgm, op, &run, u);
}

void fitness_share_failed(struct op *op, const char *reason)
{
	op_fail(op, SCHA_ERR_STATE, "nothing was stopped, because %.900s, or switch with --force",
		*reason ? reason : "the files of the nodes could not be compared in time; try again");
}

int need_fit_nodes(struct op *op, const struct rgm_rg *rg, nodeset nodes, struct core_update *u)
{
	_cleanup_list_ struct rg_list groups = rg_switched_along(rg);

	FOR_ALL(group, groups)
		if (!op->moves_disks &&
		    (need_data_there(op, group, rg, nodes) < 0 || need_no_loss(op, group, rg, nodes) < 0))
			return -EINVAL;
	if (op->args.force || op->moves_disks)
		return 0;
	if (need_ready_replicas(op, rg, new_nodes(rg, rg, nodes)) < 0)
		return -EINVAL;
	FOR_ALL(group, groups)
		FOR_EACH_NODE(id, new_nodes(group, rg, nodes) & rgm_hung_nodes(rg->rgm))
			return refuse_hung_disk(op, group, id);
	for (; !op->waiting && op->shared < groups.n; op->shared++)
		share_files(op, groups.v[op->shared], new_nodes(groups.v[op->shared], rg, nodes), u);
	if (op->waiting)
		return OP_LATER;
	/* A simulated check would always pass. */
	if (!op->survey && !rg->rgm->is_forecast) {
		FOR_ALL(group, groups) {
			if (is_suspect(group, new_nodes(group, rg, nodes)))
				survey_add(op, group);
			if (unfit_replicas(group, new_nodes(group, rg, nodes)))
				survey_add(op, rg_instances_group(group));
		}
		if (op->survey)
			return OP_LATER;
	}
	FOR_ALL(group, groups) {
		FOR_EACH_NODE(id, new_nodes(group, rg, nodes) & group->all.unfit)
			if (refuse(op, group, id) < 0)
				return -EINVAL;
		FOR_EACH_NODE(id, unfit_replicas(group, new_nodes(group, rg, nodes)))
			if (refuse(op, rg_instances_group(group), id) < 0)
				return -EINVAL;
	}
	FOR_ALL(group, groups) {
		warn_of_obstacle(op, group, new_nodes(group, rg, nodes));
		warn_of_files(op, group, new_nodes(group, rg, nodes));
	}
	return 0;
}
