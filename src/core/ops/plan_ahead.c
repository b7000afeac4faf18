/* A plan stops all that it changes, and then starts it again.  So that one slow stop does not keep the other
 * groups down, a group that has nothing to do with the rest of the plan gets its new table ahead of it. */
#include "core/ccr/ccr.h"
#include "core/ccr/history.h"
#include "core/ops/plan.h"
#include "core/rgm/links.h"
#include "core/rgm/things.h"

/* The keys in which the goal differs from the table of the group. */
static json_t *difference(const struct rgm_rg *rg, const json_t *goal)
{
	_cleanup_free_ char *table = xasprintf(TABLE_RG "%s", rg->name);

	return history_difference(ccr_table(rg->rgm->ccr, table), ju_obj(goal, table));
}

/* True if the key can name an object that another group of the plan has yet to create or release. */
static bool concerns_others(const struct rgm_rg *rg, const char *key)
{
	static const char *const parts[] = { "rg.managed",
					     ".prop.Nodelist",
					     ".prop.RG_mode",
					     ".prop.Hot_standby",
					     ".prop.RG_dependencies",
					     ".prop.RG_affinities",
					     ".prop.Resource_dependencies",
					     ".prop.Network_resources_used",
					     ".prop.Port_list" };
	const char *name = text_after(key, "rs.") ?: "";
	_cleanup_free_ char *resource = xstrndup(name, strcspn(name, "."));
	const struct rgm_rs *rs = rg_rs_find(rg, resource);

	for (size_t i = 0; i < ARRAY_SIZE(parts); i++)
		if (strstr(key, parts[i]))
			return true;
	if (!*name)
		return false;
	if (!rs || text_ends_with(key, ".type"))
		return true;
	return strstr(key, ".ext.") && rs_names_things(rs);
}

static bool is_stopped(const struct rgm_rs *rs)
{
	FOR_EACH_NODE(id, rs->rg->rgm->known)
		if (rs->all.on[id].state != RS_OFFLINE)
			return false;
	return !switch_nodes(rs, &rs->enabled);
}

static bool is_kept_down(const struct rgm_rs *rs, const json_t *goal)
{
	FOR_EACH_NODE(id, is_stopped(rs) ? rg_nodes_in(rs->rg, RG_MASK_ONLINE) : 0)
		if (switch_in_table(group_in(goal, rs->rg->name), rs->name, "enabled", id))
			return true;
	return false;
}

static bool needs_changing_group(const struct rgm_rs *rs, const json_t *goal)
{
	for (size_t i = 0; i < rs->dep_count; i++) {
		const struct rgm_rs *target = rs->deps[i].target;

		if (target && target->rg != rs->rg && group_in(goal, target->rg->name))
			return true;
	}
	return false;
}

static bool can_go_ahead(const struct rgm_rg *rg, const json_t *goal, const json_t *leaving)
{
	_cleanup_json_ json_t *changed = difference(rg, goal);
	bool gains = false;
	const char *key;
	json_t *v;

	json_object_foreach(changed, key, v)
		if (concerns_others(rg, key))
			return false;
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];

		if (json_object_get(leaving, rs->name) || needs_changing_group(rs, goal) ||
		    (plan_changes(rs, goal, TUNE_WHEN_DISABLED) && !is_stopped(rs)))
			return false;
		gains |= is_kept_down(rs, goal);
	}
	return gains && !rg_might_run(rg) && !rg_nodes_in(rg, IN(RG_ERROR_STOP_FAILED));
}

json_t *plan_ahead(struct rgm *rgm, const json_t *goal)
{
	_cleanup_json_ json_t *leaving = plan_leaving(rgm, goal);
	json_t *tables = json_object(), *data;
	const char *table;

	json_object_foreach((json_t *)goal, table, data) {
		const struct rgm_rg *rg = rg_find(rgm, text_after(table, TABLE_RG) ?: "");

		if (rg && json_is_object(data) && is_settled_now(rgm, rg) && can_go_ahead(rg, goal, leaving))
			json_object_set(tables, table, data);
	}
	return tables;
}
