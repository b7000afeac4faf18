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

/* ---- the exception: a dead node leaves a Nodelist ---- */

#define DROPPED "dropped.%s.%s" /* a key of PLAN_TABLE, with the table and the name of the node */

bool plan_lets_pass(struct op *op, struct core_update *u)
{
	const struct rgm *rgm = op->ops->rgm;
	const struct rgm_rg *rg = rg_find(rgm, op->rg);
	_cleanup_(strlist_done) struct strlist kept = { 0 };
	_cleanup_json_ json_t *tables = NULL;

	if (!rgm->ccr || !json_object_get(plan_open(op), op->table) ||
	    op->kind->start != start_group_change || !op->args.force || !only_drops_dead_nodes(op, rg))
		return false;
	tables = ju_pack("{so,so}", op->table, json_deep_copy(op->data), PLAN_TABLE,
			 json_deep_copy(plan_open(op)));
	strlist_split(&kept, ju_str(op->data, "rg.prop.Nodelist", ""), ",");
	FOR_EACH_NODE(id, rg_nodelist(rg)) {
		_cleanup_free_ char *key = xasprintf(DROPPED, op->table, rgm_node_name(rgm, id));

		if (!strlist_has(&kept, rgm_node_name(rgm, id)))
			ju_set_str(ju_obj(tables, PLAN_TABLE), key, "TRUE");
	}
	op_commit_tables(op, op->id, tables, NULL, ccr_tables_gen(rgm->ccr, tables), 0, u);
	return true;
}

/* NULL: the list loses no node.  If it loses all, the group keeps its present ones. */
static char *without_dropped(const struct op *op, const char *table, const char *list)
{
	const struct rgm *rgm = op->ops->rgm;
	_cleanup_(strlist_done) struct strlist all = { 0 }, kept = { 0 };

	strlist_split(&all, list, ",");
	FOR_EACH_NODE(id, *list ? 0 : rgm->configured)
		strlist_add(&all, rgm_node_name(rgm, id));
	FOR_ALL(node, all)
		if (!ju_strf(plan_open(op), NULL, DROPPED, table, node))
			strlist_add(&kept, node);
	if (kept.n == all.n)
		return NULL;
	return kept.n ? strlist_join(&kept, ",")
		      : xstrdup(ju_str(ccr_table(rgm->ccr, table), "rg.prop.Nodelist", ""));
}

void plan_keep_drops(const struct op *op, json_t *tables)
{
	const char *table;
	json_t *data;

	json_object_foreach(tables, table, data) {
		_cleanup_free_ char *list = NULL;

		if (text_after(table, TABLE_RG) && json_is_object(data))
			list = without_dropped(op, table, ju_str(data, "rg.prop.Nodelist", ""));
		if (!list)
			continue;
		ju_set_new(tables, table, json_copy(data));
		ju_set_str(ju_obj(tables, table), "rg.prop.Nodelist", list);
	}
}
