/* Keeps other requests away from the tables of an open plan, so that it can always be undone. */
#include "base/dependency.h"
#include "core/ccr/ccr.h"
#include "core/ops/plan.h"

const json_t *plan_open(const struct op *op)
{
	return ccr_table(op->ops->rgm->ccr, PLAN_TABLE);
}

/* A group of the plan that this value of a key names, by itself or by one of its resources. */
static const struct rgm_rg *named_in(const struct op *op, const char *key, const char *value)
{
	_cleanup_(strlist_done) struct strlist items = { 0 }, names = { 0 };
	bool of_groups = streq(key, "rg.prop.RG_dependencies") || streq(key, "rg.prop.RG_affinities");

	if (of_groups || strstr(key, ".prop.Resource_dependencies") ||
	    strstr(key, ".prop.Network_resources_used"))
		strlist_split(&items, value, ",");
	FOR_ALL(item, items)
		dependency_names(item + strspn(item, "+-"), &names);
	FOR_ALL(name, names) {
		const struct rgm_rs *rs = of_groups ? NULL : rs_find(op->ops->rgm, name);
		const struct rgm_rg *rg = of_groups ? rg_find(op->ops->rgm, name) : rs ? rs->rg : NULL;

		if (rg && group_in(plan_open(op), rg->name))
			return rg;
	}
	return NULL;
}

int need_no_plan(struct op *op, const char *changed, const json_t *data)
{
	const json_t *plan = op->ops->rgm->ccr ? plan_open(op) : NULL;
	_cleanup_free_ char *table = json_object_get(plan, changed) ? xstrdup(changed) : NULL;
	const char *key;
	json_t *v;

	json_object_foreach(plan ? (json_t *)data : NULL, key, v) {
		bool is_new =
			!table && !json_equal(v, json_object_get(ccr_table(op->ops->rgm->ccr, changed), key));
		const struct rgm_rg *rg = is_new ? named_in(op, key, json_string_value(v)) : NULL;

		if (rg)
			table = xasprintf(TABLE_RG "%s", rg->name);
		else if (is_new && text_after(key, "rs.") && text_ends_with(key, ".type"))
			table = xasprintf(TABLE_RT "%s", json_string_value(v));
		if (!json_object_get(plan, table ?: ""))
			free(TAKE_PTR(table));
	}
	if (!table)
		return 0;
	return op_fail(op, SCHA_ERR_STATE,
		       "%s is changing table %s with \"%.300s\"; try again when that has ended",
		       ju_str(plan, "by", ""), table, ju_str(plan, "cmd", ""));
}
