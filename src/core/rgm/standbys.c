#include "core/rgm/standbys.h"

#include "base/shapes/effects.h"
#include "core/health/health.h"
#include "core/rgm/deps.h"
#include "core/rgm/links.h"
#include "core/rgm/placement.h"

#define BESIDE	 (IN(LINK_POSITIVE) | IN(LINK_DELEGATED))
#define RUNS	 (IN(RS_ONLINE) | IN(RS_ONLINE_NOT_MONITORED) | IN(RS_MONITOR_FAILED))
#define GRACE_MS 1000
#define HOLD_MS	 3500 /* the longest wait of the judge, and a move */

const struct rgm_rg *front_target(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->link_count; i++) {
		const struct rgm_rg *target = rg->links[i].target;

		if (target && target->has_standbys && (IN(rg->links[i].kind) & BESIDE) &&
		    rg_needs_network(rg))
			return target;
	}
	return NULL;
}

/* ---- how an instance is ---- */

static enum instance_grade resource_grade(const struct rgm_rs *rs, uint32_t id)
{
	const struct rs_node *on = &rs->all.on[id];
	enum rg_state group = rs->rg->all.on[id].state;

	if (rs->rg->rgm->node[id].state != NODE_UP || !rs_enabled(rs, id) || group == RG_PENDING_OFFLINE)
		return INSTANCE_DOWN;
	if (IN(on->state) & RUNS)
		return on->status == STATUS_FAULTED    ? INSTANCE_FAULTED
		       : on->status == STATUS_DEGRADED ? INSTANCE_DEGRADED
						       : INSTANCE_WELL;
	return on->state == RS_STARTING || (on->state == RS_OFFLINE && group == RG_PENDING_ONLINE)
		       ? INSTANCE_STARTS
		       : INSTANCE_DOWN;
}

static bool is_well_somewhere(const struct rgm_rs *rs)
{
	FOR_EACH_NODE(id, rg_nodelist(rs->rg))
		if (resource_grade(rs, id) == INSTANCE_WELL)
			return true;
	return false;
}

/* That of its worst resource.  One that is well nowhere is no reason to move, so it counts only if all are
 * like that. */
static enum instance_grade instance_grade(const struct rgm_rg *rg, uint32_t id)
{
	enum instance_grade of_all = INSTANCE_WELL, of_curable = INSTANCE_WELL;
	bool has_curable = false;

	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];
		enum instance_grade grade = resource_grade(rs, id);

		if (switch_nodes(rs, &rs->enabled))
			of_all = MIN(of_all, grade);
		if (is_well_somewhere(rs)) {
			of_curable = MIN(of_curable, grade);
			has_curable = true;
		}
	}
	return has_curable ? of_curable : of_all;
}

enum instance_grade front_grade(const struct rgm_rg *rg, uint32_t id)
{
	const struct rgm_rg *target = front_target(rg);

	return target ? instance_grade(target, link_node(target, id)) : INSTANCE_WELL;
}

static int64_t well_since_ms(const struct rgm_rg *rg, uint32_t id)
{
	int64_t since_ms = 0;

	for (size_t i = 0; i < rg->rs_count; i++)
		since_ms = MAX(since_ms, rg->rs[i]->all.on[id].since_ms);
	return since_ms;
}

/* When the first of the well instances will have been so for GRACE_MS; 0: none is well. */
static int64_t grace_ends_ms(const struct rgm_rg *rg)
{
	int64_t end_ms = 0;

	FOR_EACH_NODE(id, rg_nodelist(rg)) {
		int64_t since_ms = well_since_ms(rg, id);

		if (instance_grade(rg, id) != INSTANCE_WELL)
			continue;
		end_ms = end_ms ? MIN(end_ms, since_ms + GRACE_MS) : since_ms + GRACE_MS;
	}
	return end_ms;
}

int64_t front_rank_changes_ms(const struct rgm_rg *rg)
{
	const struct rgm_rg *target = front_target(rg);
	int64_t end_ms = target ? grace_ends_ms(target) : 0;

	return end_ms > rg->rgm->now_ms ? end_ms : 0;
}

/* An instance that starts counts as well until another one has been well for GRACE_MS, so that a race of
 * starts does not overrule the Nodelist. */
static enum instance_grade front_rank(const struct rgm_rg *rg, uint32_t id)
{
	enum instance_grade grade = front_grade(rg, id);

	return grade == INSTANCE_STARTS && front_rank_changes_ms(rg) ? INSTANCE_WELL : grade;
}

int front_compare(const struct rgm_rg *rg, uint32_t a, uint32_t b)
{
	return (int)front_rank(rg, a) - (int)front_rank(rg, b);
}

/* A degraded instance keeps its clients: its monitor has not blamed it yet, or knows no better one. */
uint32_t front_refuge(const struct rgm_rg *rg, uint32_t here)
{
	const struct rgm_rg *target = front_target(rg);
	nodeset others = 0;

	if (!target || !rg_recovers(rg) || rg_prop_bool(target, "Suspend_automatic_recovery") ||
	    front_rank(rg, here) >= INSTANCE_DEGRADED)
		return 0;
	FOR_EACH_NODE(id, rg_nodelist(rg) & ~node_bit(here))
		if (front_grade(rg, id) == INSTANCE_WELL && !rg->rgm->node[id].cut_off &&
		    !rg_gave_over_lately(rg, id))
			others |= node_bit(id);
	return others ? rg_best_node_among(rg, others) : 0;
}

/* ---- where the clients are ---- */

struct rs_list standbys_addresses(const struct rgm_rg *rg)
{
	struct rs_list list = { 0 };

	if (rg->has_standbys)
		deps_index(rg->rgm);
	for (size_t g = 0; rg->has_standbys && g < rg->linked_by_count; g++) {
		const struct rgm_rg *front = rg->linked_by[g];

		for (size_t i = 0; front_target(front) == rg && i < front->rs_count; i++)
			if (front->rs[i]->rt->is_logical_hostname)
				LIST_ADD(list, front->rs[i]);
	}
	return list;
}

const struct rgm_rg *standbys_leader(const struct rgm_rg *follower, const struct rgm_rg *target)
{
	_cleanup_list_ struct rs_list addresses = standbys_addresses(target);

	return addresses.n && !front_target(follower) && !rg_is_scalable(follower) ? addresses.v[0]->rg
										   : target;
}

nodeset standbys_client_nodes(const struct rgm_rg *rg)
{
	_cleanup_list_ struct rs_list addresses = standbys_addresses(rg);
	nodeset nodes = 0;

	FOR_ALL(rs, addresses)
		nodes |= rg_nodes_in(rs->rg, ~IN(RG_OFFLINE));
	return nodes;
}

bool stands_by(const struct rgm_rg *rg, uint32_t id)
{
	return rg->has_standbys && !nodeset_has(standbys_client_nodes(rg), id);
}

nodeset standbys_restarting(const struct rgm_rg *rg)
{
	nodeset online, clients;

	if (!rg->has_standbys || !rg->all.restart)
		return rg->all.restart;
	online = rg_nodes_in(rg, RG_MASK_ONLINE);
	clients = standbys_client_nodes(rg) & online;
	if ((rg->all.restart & ~clients) ||
	    (rg->all.intent == INTENT_SWITCH && (rg->all.intent_nodes & ~online)))
		return rg->all.restart & ~clients;
	return rg->all.restart;
}

static bool asks_for_hold(const json_t *values)
{
	return json_object_get(values, HEALTH_VALUE_HOLDS);
}

void standbys_follow_hold(const struct rgm_rs *rs, uint32_t from, const json_t *values, struct core_update *u)
{
	_cleanup_list_ struct rs_list addresses = standbys_addresses(rs->rg);
	_cleanup_(strlist_done) struct strlist found = { 0 };

	if (!values || from != rs->rg->rgm->self ||
	    asks_for_hold(values) == asks_for_hold(rs->all.on[from].values))
		return;
	FOR_ALL(address, addresses)
		if (address->rg->all.on[from].state == RG_ONLINE)
			rs_found_addresses(address, &found);
	if (found.n)
		core_push(&u->release,
			  syn_release_json(&(struct syn_release){
				  .addresses = found, .hold_ms = asks_for_hold(values) ? HOLD_MS : 0 }));
}

/* A front that is switched off may return at once, and then its connections go on. */
bool front_resets_clients(const struct rgm_rs *rs)
{
	const struct rgm_rg *rg = rs->rg;

	return rs->rt->is_logical_hostname && rt_is_shipped(rs->rt) && front_target(rg) &&
	       rg->here.directive == DIRECTIVE_OFFLINE && !rg->all.admin_offline;
}
