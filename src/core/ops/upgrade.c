/* Requests of an upgrade: a higher level of the cluster, and the new declaration of a resource type. */
#include "base/feature.h"
#include "base/text.h"
#include "core/ops/change.h"

#include <errno.h>

#include "core/ccr/ccr.h"
#include "core/rgm/compatibility.h"

int ops_need_level(const char *op, uint32_t level, struct err *err)
{
	const struct op_kind *kind = op_kind_find(op);

	return kind ? level_require(level, kind->feature, "this", err) : 0;
}

int ops_require(enum feature feature, const char *what, const json_t *infrastructure, struct err *err)
{
	return level_require(infra_cluster_number(infrastructure, CLUSTER_LEVEL), feature, what, err);
}

int op_check_ascii(struct op *op, const char *what, const char *text)
{
	const struct ccr *ccr = op->ops->rgm->ccr;
	struct err err = { 0 };

	if (text_is_ascii(text) || !ccr ||
	    ops_require(FEATURE_UTF8, NULL, ccr_table(ccr, "infrastructure"), &err) == 0)
		return 0;
	return op_fail(op, SCHA_ERR_INVAL, "%s: %s", what, err.text);
}

int op_check_rtr_syntax(struct op *op, const struct rt *rt)
{
	const struct ccr *ccr = op->ops->rgm->ccr;
	struct err err = { 0 };

	if (!rt->has_wide_syntax || !ccr ||
	    ops_require(FEATURE_WIDE_RTR_SYNTAX, "the syntax of its RTR file",
			ccr_table(ccr, "infrastructure"), &err) == 0)
		return 0;
	return op_fail(op, SCHA_ERR_INVAL, "resource type %s: %s", rt->name, err.text);
}

void aim_level_commit(struct change *r, context *c, json_t *goal)
{
	uint32_t level = cmm_membership(c->cmm)->level;
	_cleanup_free_ char *text = xasprintf("%u", level);

	if (level <= cmm_config_votes(c->cmm)->level && r->progress != CHANGE_NEW)
		return;
	change_need_all_nodes(r, c, "an upgrade can be committed only");
	if (level_has(level, FEATURE_COMPATIBILITY))
		cluster_keep_compatibility(goal, ccr_history(c->ccr));
	if (level > cmm_config_votes(c->cmm)->level)
		infra_set_cluster(goal, CLUSTER_LEVEL, text);
}

/* Resources may use all that the old declaration has.  A new property needs a value for them. */
static int check_fits(struct op *op, const struct rt *old, const struct rt *new)
{
	for (int m = 0; m < METHOD_COUNT; m++)
		if (old->methods[m] && !new->methods[m])
			return op_fail(op, SCHA_ERR_INVAL, "resource type %s would lose its method %s",
				       old->name, rt_method_names[m]);
	for (size_t i = 0; i < old->param_count; i++) {
		const struct rt_param *p = rt_param_find(new, old->params[i].name);

		if (!p || p->type != old->params[i].type)
			return op_fail(op, SCHA_ERR_INVAL, "resource type %s would lose its property %s",
				       old->name, old->params[i].name);
	}
	for (size_t i = 0; i < new->param_count; i++)
		if (!new->params[i].has_default && !rt_param_find(old, new->params[i].name))
			return op_fail(op, SCHA_ERR_INVAL,
				       "the new property %s of resource type %s has no default",
				       new->params[i].name, old->name);
	return 0;
}

int start_type_refresh(struct rgm *rgm, struct op *op, struct core_update *u)
{
	_cleanup_(rt_freep) struct rt *rt = NULL;
	_cleanup_free_ char *text = NULL;
	const struct rt *old;
	struct err err = { 0 };

	(void)u;
	if (rtr_parse(op->args.rtr, strlen(op->args.rtr), "RTR file", &rt, NULL, &err) < 0)
		return op_fail(op, SCHA_ERR_INVAL, "%s", err.text);
	old = type_find(rgm, rt->name);
	if (!old || !streq(old->name, rt->name))
		return op_fail(op, SCHA_ERR_RT, "resource type %s is not registered", rt->name);
	if (check_fits(op, old, rt) < 0 || op_check_rtr_syntax(op, rt) < 0)
		return -EINVAL;
	if (rt->rt_system != old->rt_system) { /* the choice of the administrator stays */
		rt->rt_system = old->rt_system;
		text = rt_to_rtr(rt);
	}
	if (rt_same_declaration(old, rt))
		return 0;
	op->table = xasprintf("rgm_rt_%s", rt->name);
	op->data = json_deep_copy(ccr_table(rgm->ccr, op->table));
	ju_set_str(op->data, "rtr", text ? text : op->args.rtr);
	return 0;
}
