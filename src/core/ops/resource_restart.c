/* The request resource_restart: an administrator restarts one resource, and the others of its group go on. */
#include <errno.h>

#include "core/ops/op.h"
#include "core/rgm/decide.h"

int start_resource_restart(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rs *rs = need_rs(rgm, op);
	uint32_t id = rgm_node_id(rgm, op->args.node);
	struct rgm_decision d;

	if (!rs || need_steady(rgm, op, rs->rg) < 0)
		return -EINVAL;
	if (!id || !nodeset_has(rg_nodes_in(rs->rg, RG_MASK_ONLINE), id) || !rs_enabled(rs, id) ||
	    rs->all.on[id].state == RS_OFFLINE)
		return op_fail(op, SCHA_ERR_STATE, "resource %s does not run on %s", rs->name, op->args.node);
	if (need_no_loss_by_stop(op, rs->rg, rs, node_bit(id)) < 0)
		return -EINVAL;
	d = by_hand(rs->rg, op, DECIDE_RS_RESTART, "restarted");
	d.rs = rs->name;
	d.node = id;
	op_decide(op, &d, u);
	return 0;
}

bool resource_restart_is_settled(struct rgm *rgm, struct op *op)
{
	const struct rgm_rg *rg = rg_find(rgm, op->rg);
	uint32_t id = rgm_node_id(rgm, op->args.node);

	for (size_t i = 0; rg && i < rg->rs_count; i++)
		if (rg->rs[i]->all.on[id].state == RS_STARTING || rg->rs[i]->all.on[id].state == RS_STOPPING)
			return false;
	return true;
}

void outcome_resource_restart(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rs *rs = rs_find(rgm, op->args.rs);
	enum rs_state state = rs ? rs->all.on[rgm_node_id(rgm, op->args.node)].state : RS_OFFLINE;

	if (state == RS_OFFLINE || state == RS_START_FAILED || state == RS_STOP_FAILED)
		op_fail(op, SCHA_ERR_FAIL, "resource %s has failed to %s on %s", op->args.rs,
			state == RS_STOP_FAILED ? "stop" : "start", op->args.node);
}
