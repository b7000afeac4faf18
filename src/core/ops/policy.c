/* Requests about automatic recovery: suspend, resume, quiesce, remaster; and the protection of groups by RG_system. */
#include "core/ops/op.h"
#include "core/rgm/placement.h"

#include <errno.h>

/* RG_system protects a group until an administrator sets the property to FALSE. */
int need_not_system(struct op *op, const struct rgm_rg *rg)
{
	if (!rg_prop_bool(rg, "RG_system"))
		return 0;
	return op_fail(op, SCHA_ERR_ACCESS, "resource group %s is part of the system (RG_system is TRUE): set RG_system to FALSE first",
		       rg->name);
}

/* For the requests that Sun Cluster refuses for a group with RG_system, but our manual allows. */
void warn_if_system(struct op *op, const struct rgm_rg *rg)
{
	if (!op->text && rg_prop_bool(rg, "RG_system"))
		op->text = xasprintf("Warning: you have changed resource group %s, which is part of the system (RG_system is TRUE)", rg->name);
}

static int switch_recovery(struct rgm *rgm, struct op *op, const char *value)
{
	struct rgm_rg *rg = need_rg(rgm, op);

	if (!rg || need_steady(rgm, op, rg) < 0)
		return -EINVAL;
	change_group(op, rg);
	ju_set_str(op->data, "rg.prop.Suspend_automatic_recovery", value);
	return 0;
}

int start_group_suspend(struct rgm *rgm, struct op *op, struct core_update *u)
{
	(void)u;
	return switch_recovery(rgm, op, "TRUE");
}

int start_group_resume(struct rgm *rgm, struct op *op, struct core_update *u)
{
	(void)u;
	return switch_recovery(rgm, op, "FALSE");
}

static void quiesce(const struct rgm_rg *rg, struct op *op, const char *text, struct core_update *u)
{
	struct rgm_decision d = by_hand(rg, op, DECIDE_QUIESCE, text);

	d.kill = op->args.kill;
	op_decide(op, &d, u);
}

/* A suspended group is quiesced until it is resumed. */
void after_suspend(struct rgm_rg *rg, struct op *op, struct core_update *u)
{
	quiesce(rg, op, "suspended", u);
}

void after_resume(struct rgm_rg *rg, struct op *op, struct core_update *u)
{
	struct rgm_decision d;

	if (!rg->all.quiesced)
		return;
	d = by_hand(rg, op, rg->all.admin_offline ? DECIDE_OFF : DECIDE_AUTO, "resumed");
	op_decide(op, &d, u);
}

int start_group_quiesce(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rg *rg = need_rg(rgm, op);

	if (!rg)
		return -EINVAL;
	quiesce(rg, op, "quiesced", u);
	return 0;
}

/* Moves the group to its best nodes, as Failback would.  A group that was switched off stays off. */
int start_group_remaster(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rg *rg = need_rg(rgm, op);
	nodeset ideal;
	int r;

	if (!rg || need_steady(rgm, op, rg) < 0)
		return -EINVAL;
	ideal = rg_ideal(rgm, rg);
	if (!rg->managed || rg->all.admin_offline || !ideal)
		return 0;
	r = need_fit_nodes(op, rg, ideal, u);
	if (r == 0)
		decide_best_nodes(op, rg, ideal, "remastered", u);
	return r;
}
