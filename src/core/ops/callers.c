/* The caller of a request: it may stop waiting, and it may be a method that the request would wait for. */
#include "core/ops/op.h"
#include "core/rgm/links.h"

#define CLOCK_SLACK_MS 1000 /* the cluster's clock may differ by so much between two members */

static bool has_begun(const struct op *op)
{
	return op->acted || op->committed || op->change || op->phase >= OP_COMMITTING;
}

void op_set_deadline(struct op *op, const struct core_context *c)
{
	int64_t late_ms = MAX(c->clock_ms - op->args.sent - CLOCK_SLACK_MS, (int64_t)0);

	if (op->args.wait_ms > 0)
		op->until_ms = c->now_ms + (uint64_t)MAX(op->args.wait_ms - late_ms, (int64_t)0);
}

void op_withdraw_if_due(struct op *op, const struct core_context *c, struct core_update *u)
{
	if (!op->until_ms || has_begun(op))
		return;
	if (c->now_ms < op->until_ms)
		core_wake(u, op->until_ms);
	else if (!op_has_committed(op->ops, op->id)) /* by the last president */
		op_fail(op, (scha_err_t)OPS_WITHDRAWN,
			"the cluster had not begun the request by its deadline, so it is withdrawn and "
			"changes nothing");
}

int op_refuse_method(struct op *op, const char *rg)
{
	if (!op->args.method_of || (rg && !streq(rg, op->args.method_of)))
		return 0;
	return op_fail(op, SCHA_ERR_RECONF,
		       "resource group %s is busy with the method that makes this call, so nothing was "
		       "changed: make the call after the method has ended",
		       op->args.method_of);
}

static bool is_starting(const struct rgm *rgm, const struct rgm_rg *rg)
{
	FOR_EACH_NODE(id, rg_nodes_in(rg, IN(RG_PENDING_ONLINE)) & rgm_up_nodes(rgm))
		for (size_t i = 0; i < rg->rs_count; i++)
			if (rg->rs[i]->all.on[id].state == RS_STARTING)
				return true;
	return false;
}

/* The call of a method does not wait: the start may be waiting for that method. */
bool op_awaits_start(const struct rgm *rgm, const struct op *op)
{
	bool is_edit = op->kind->start == start_group_change || op->kind->start == start_resource_change;
	const struct rgm_rg *rg = is_edit ? rg_find(rgm, op->rg) : NULL;

	return rg && !(op->whole ?: op)->args.method_of && !op_is_emergency(op) && is_starting(rgm, rg);
}

/* Does `first` have to be online before `then` starts, and stay until `then` has stopped? */
static bool needs(const struct rgm_rg *then, const struct rgm_rg *first)
{
	return rg_has_link(then, first, IN(LINK_DEPENDENCY) | IN(LINK_POSITIVE) | IN(LINK_DELEGATED));
}

bool op_waits_behind_method(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg)
{
	const struct rgm_rg *busy = op->args.method_of ? rg_find(rgm, op->args.method_of) : NULL;
	struct rg_action a;
	bool waits;

	if (!busy)
		return false;
	rg_next_action(rgm, rg, &a);
	if (!rg_nodes_in(rg, RG_MASK_PENDING))
		waits = a.what == ACTION_WAIT &&
			(needs(rg, busy) || needs(busy, rg) || rg_has_link(busy, rg, IN(LINK_NEGATIVE)));
	else if (rg_has_link(rg, busy, IN(LINK_DEPENDENCY)))
		waits = rg_nodes_in(rg, IN(RG_PENDING_ONLINE)) & rg_nodes_in(busy, IN(RG_PENDING_ONLINE));
	else
		waits = rg_has_link(busy, rg, IN(LINK_DEPENDENCY)) &&
			(rg_nodes_in(rg, IN(RG_PENDING_OFFLINE)) & rg_nodes_in(busy, IN(RG_PENDING_OFFLINE)));
	if (waits) {
		_cleanup_free_ char *note =
			xasprintf("The request is under way. Resource group %s waits for %s, whose method "
				  "makes this call.",
				  rg->name, busy->name);

		op_succeed(op, note);
	}
	return waits;
}
