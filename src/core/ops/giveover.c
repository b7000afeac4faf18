/* GIVEOVER and CHECK_GIVEOVER of scha_control(): finds a node that can take the group. */
#include "core/ops/op.h"
#include "core/rgm/decide.h"
#include "core/rgm/links.h"
#include "core/rgm/placement.h"

static bool only_checks(const struct op *op)
{
	return strieq(op->args.tag, "CHECK_GIVEOVER");
}

/* The count of restarts begins anew even if no node is found, so that the monitor restarts its service here.
 */
void begin_giveover(struct op *op, const struct rgm_rs *rs, struct core_update *u)
{
	const struct rs_node *on = &rs->all.on[op->from];
	struct rgm_decision d;

	op->phase = OP_CHECKING;
	if (only_checks(op) || json_array_size(on->restarts) == on->forgiven)
		return;
	d = decision(rs->rg, DECIDE_FORGIVE, REASON_NONE, NULL);
	d.rs = rs->name;
	d.node = op->from;
	op_decide(op, &d, u);
}

static struct rgm_rg *delegate_of(const struct rgm_rg *rg, uint32_t node)
{
	for (size_t i = 0; i < rg->link_count; i++)
		if (rg->links[i].kind == LINK_DELEGATED && rg->links[i].target &&
		    (RG_MASK_ONLINE &
		     IN(rg->links[i].target->all.on[link_node(rg->links[i].target, node)].state)))
			return rg->links[i].target;
	return NULL;
}

/* Returns the group that must move when `rg` requests a giveover.  If `rg` has the affinity +++ to a group on
 * the same node, that group moves, and `rg` follows. */
static struct rgm_rg *who_moves(struct rgm_rg *rg, uint32_t node)
{
	struct rgm_rg *next;

	for (size_t i = 0; i < rg->rgm->rg_count && (next = delegate_of(rg, node)); i++)
		rg = next;
	return rg;
}

/* With the status message that the fault monitor has set before its request. */
static struct reason why_given_over(const struct rgm *rgm, const struct op *op)
{
	const struct rgm_rs *rs = rs_find(rgm, op->args.rs);
	const char *text =
		rs && rs->all.on[op->from].status == STATUS_FAULTED ? rs->all.on[op->from].message : NULL;

	return (struct reason){ .resource = op->args.rs,
				.node = rgm_node_name(rgm, op->from),
				.detail = text && *text ? text : NULL };
}

/* The resources to check on a candidate; NULL after the last.  With the affinity +++ two groups move, so both
 * count. */
static struct rgm_rs *resource_to_check(const struct rgm_rg *moves, const struct rgm_rg *asks,
					uint32_t candidate, size_t i)
{
	if (i < moves->rs_count)
		return moves->rs[i];
	if (asks == moves || !nodeset_has(rg_nodelist(asks), candidate))
		return NULL;
	return i - moves->rs_count < asks->rs_count ? asks->rs[i - moves->rs_count] : NULL;
}

/* Without a spare node, the failed instance of a scalable group just ends, if another one is healthy. Shipped
 * types restart it instead, because an ended instance returns only when a node joins or leaves. */
static bool may_end_instance(const struct rgm_rg *rg, uint32_t from, const struct giveover *giveover)
{
	const struct rgm_rs *rs = giveover->by;

	if (giveover->refused || !rs || rs->rg != rg || rt_is_shipped(rs->rt))
		return false;
	FOR_EACH_NODE(id, rg_nodes_in(rg, RG_MASK_ONLINE) & rg_goal(rg->rgm, rg) & rgm_running_nodes(rg->rgm))
		if (id != from && rs->all.on[id].status == STATUS_OK)
			return true;
	return false;
}

static void give_over(struct op *op, const struct rgm_rg *rg, uint32_t from, struct core_update *u)
{
	const struct reason why = why_given_over(rg->rgm, op);
	struct rgm_decision d;

	op->phase = OP_SETTLING;
	if (only_checks(op))
		return;
	d = decision(rg, DECIDE_GIVEOVER, REASON_GAVE_OVER, &why);
	d.node = from;
	d.rs = op->args.rs;
	d.fewer = !op->target;
	d.nodes =
		(rg_nodes_in(rg, RG_MASK_ONLINE) & ~node_bit(from)) | (op->target ? node_bit(op->target) : 0);
	op_decide(op, &d, u);
}

/* Monitor_check of every enabled resource on the candidate, one after the other; a refusal leads to the next
 * candidate. */
void check_candidates(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rg *asks = need_rg(rgm, op), *rg;
	nodeset up = rgm_running_nodes(rgm);
	struct giveover giveover;
	uint32_t from;

	if (!asks || op->waiting)
		return;
	rg = who_moves(asks, op->from);
	from = link_node(rg, op->from);
	if (op->target && !nodeset_has(up, op->target)) {
		op->target = 0;
		op->check_at = 0;
	}
	giveover = (struct giveover){ .refused = op->refused, .by = rg_rs_find(asks, op->args.rs) };
	op->target = op->target ?: rg_giveover_target(rgm, rg, from, &giveover);
	if (!op->target && !may_end_instance(rg, from, &giveover)) {
		_cleanup_(buf_done) struct buf others = { 0 };

		rg_tell_others(rgm, rg, node_bit(from), &giveover, &others);
		op_fail(op, SCHA_ERR_CHECKS, "no other node can take resource group %s%s%s", rg->name,
			others.len ? ": " : "", others.len ? others.s : "");
		return;
	}
	for (struct rgm_rs *rs; op->target && (rs = resource_to_check(rg, asks, op->target, op->check_at));
	     op->check_at++) {
		if (!rs_enabled(rs, op->target) || !rs->rt->methods[METHOD_MONITOR_CHECK])
			continue;
		op_run(rgm, op,
		       &(struct run){ .method = METHOD_MONITOR_CHECK,
				      .rs = rs->name,
				      .type = rs->rt->name,
				      .rg = rs->rg->name,
				      .timeout = rs_method_timeout(rs, METHOD_MONITOR_CHECK),
				      .nodes = node_bit(op->target) },
		       u);
		op->check_at++;
		return;
	}
	give_over(op, rg, from, u);
}
