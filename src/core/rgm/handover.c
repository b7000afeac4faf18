#include "core/rgm/handover.h"

#include <inttypes.h>

#include "core/ccr/ccr.h"
#include "core/rgm/deps.h"
#include "core/rgm/links.h"
#include "core/rgm/plumbing.h"
#include "core/rgm/standbys.h"

static const json_t *entry_of(const json_t *tables, const char *prefix, const char *name)
{
	_cleanup_free_ char *table = xasprintf("%s%s", prefix, name);

	return json_object_get(tables, table);
}

static const char *type_in(const json_t *group, const struct rgm_rs *rs)
{
	return ju_strf(group, NULL, "rs.%s.type", rs->name);
}

/* The methods of this type keep their record by the name of the resource, and it has no holdings.  No other
 * commit removes a resource that is enabled. */
const char *handover_heir(const struct rgm_rs *rs, const json_t *tables)
{
	const json_t *own = rs->rt->is_logical_hostname ? entry_of(tables, TABLE_RG, rs->rg->name) : NULL;
	const char *table;
	json_t *data;

	if (!own || type_in(own, rs) || !rs_is_shipped_address(rs) || !switch_nodes(rs, &rs->enabled))
		return NULL;
	json_object_foreach((json_t *)tables, table, data)
		if (text_after(table, TABLE_RG) && rt_name_matches(rs->rt->name, type_in(data, rs) ?: ""))
			return text_after(table, TABLE_RG);
	return NULL;
}

/* ---- what a plan may ask for ---- */

static void rg_freep(struct rgm_rg **rg)
{
	rg_free(*rg);
}

static struct rgm_rg *group_after(struct rgm *rgm, const char *name, const json_t *tables)
{
	const json_t *data = entry_of(tables, TABLE_RG, name);

	return json_is_object(data) ? rg_from_table(rgm, name, data) : NULL;
}

static bool is_unchanged(const struct rgm_rs *rs, const struct rgm_rs *after)
{
	return rs->rt == after->rt && json_equal(rs->props, after->props) &&
	       json_equal(rs->ext, after->ext) &&
	       switch_nodes(rs, &rs->enabled) == switch_nodes(after, &after->enabled);
}

/* It comes online without a decision, so it must need nothing but the instance beside it. */
static bool is_new_front(const struct rgm_rg *front, const struct rgm_rg *instances)
{
	for (size_t i = 0; i < front->rs_count; i++)
		if (!rg_rs_find(instances, front->rs[i]->name))
			return false;
	return !rg_find(front->rgm, front->name) && !front->factor_count && front->link_count == 1 &&
	       front->links[0].kind == LINK_POSITIVE && streq(front->links[0].name, instances->name);
}

bool handover_is_possible(const struct rgm_rs *rs, const json_t *tables)
{
	const char *name = handover_heir(rs, tables);
	struct rgm *rgm = rs->rg->rgm;
	_cleanup_(rg_freep) struct rgm_rg *heir = name ? group_after(rgm, name, tables) : NULL;
	_cleanup_(rg_freep) struct rgm_rg *rest = heir ? group_after(rgm, rs->rg->name, tables) : NULL;

	if (!heir || !heir->managed || !rs->rg->managed || (rg_nodelist(rs->rg) & ~rg_nodelist(heir)) ||
	    rs->dep_count || entry_of(tables, TABLE_RT, rs->rt->name) ||
	    !is_unchanged(rs, rg_rs_find(heir, rs->name)))
		return false;
	if (rest)
		return rest->has_standbys && rest->managed && is_new_front(heir, rs->rg);
	deps_index(rgm);
	return json_is_null(entry_of(tables, TABLE_RG, rs->rg->name)) && front_target(rs->rg) &&
	       streq(front_target(rs->rg)->name, name);
}

/* ---- the commit ---- */

static void direct_here(struct rgm_rg *rg, bool is_online)
{
	rg->here.directive = is_online ? DIRECTIVE_ONLINE : DIRECTIVE_OFFLINE;
	rg->here.told_state = rg->all.on[rg->rgm->self].state;
}

static void stop_on(struct rgm_rg *rg, uint32_t id)
{
	rg->all.on[id].state = RG_PENDING_OFFLINE;
	if (id == rg->rgm->self)
		direct_here(rg, false);
}

static void begin_like(struct rgm_rg *heir, const struct rgm_rg *old)
{
	heir->all.admin_offline = old->all.admin_offline;
	heir->all.ran_on = old->all.ran_on;
	heir->all.has_sessions = old->all.has_sessions;
	rg_set_why(heir, old->all.why, json_incref(old->all.reason));
	FOR_EACH_NODE(id, rg_nodes_in(old, ~(IN(RG_OFFLINE) | RG_MASK_HERE)))
		stop_on(heir, id);
	FOR_EACH_NODE(id, rg_nodes_in(old, RG_MASK_HERE)) {
		heir->all.on[id].state = old->all.on[id].state;
		if (id == heir->rgm->self)
			direct_here(heir, old->here.directive == DIRECTIVE_ONLINE);
	}
}

/* If the two groups are not on one node, the heir must not start the address where it is.  So it stops
 * everywhere, and the president starts it again. */
static void merge_into(struct rgm_rg *heir, struct rgm_rg *old)
{
	_cleanup_free_ char *table = xasprintf(TABLE_RG "%s", heir->name);
	nodeset nodes = rg_nodes_in(old, ~IN(RG_OFFLINE)), own = rg_nodes_in(heir, ~IN(RG_OFFLINE));

	FOR_EACH_NODE(id, nodes && nodes != own ? nodes | own : 0)
		stop_on(heir, id);
	FOR_EACH_NODE(id, nodes)
		heir->all.on[id].inherited = ccr_table_gen(heir->rgm->ccr, table);
	if (nodeset_has(nodes, heir->rgm->self) &&
	    (heir->here.directive == DIRECTIVE_NONE || old->here.abandoned))
		direct_here(heir, false);
	if (!heir->here.held)
		heir->here.held = TAKE_PTR(old->here.held);
}

static void hand_over(struct rgm_rs *rs, const char *name)
{
	struct rgm_rg *old = rs->rg;
	struct rgm *rgm = old->rgm;
	bool is_new = !rg_find(rgm, name);

	rs_change_group(rs, name);
	if (is_new)
		begin_like(rs->rg, old);
	else
		merge_into(rs->rg, old);
	/* The members ignore the reports that are on their way, because these name the old group. */
	rs->here.told_state = rs->all.on[rgm->self].state;
	rs->here.under_way = 0;
	if (rs->here.running != METHOD_COUNT)
		ju_set_strf(rgm->run_groups, name, "%" PRIu64, rs->here.run);
}

void handover_apply(struct rgm *rgm, const json_t *tables)
{
	const char *table;
	json_t *data;

	json_object_foreach((json_t *)tables, table, data) {
		const struct rgm_rg *rg = rg_find(rgm, text_after(table, TABLE_RG) ?: "");

		for (size_t i = rg ? rg->rs_count : 0; i-- > 0;) {
			const char *heir = handover_heir(rg->rs[i], tables);

			if (heir)
				hand_over(rg->rs[i], heir);
		}
	}
}

/* A report of OFFLINE always has the generation of the table that its node has carried out. */
bool handover_outdates(const struct rg_node *on, const struct rgm_report *report)
{
	return report->state == RG_OFFLINE && report->settled < on->inherited;
}
