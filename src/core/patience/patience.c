#include "core/patience/patience.h"

#include "core/ccr/ccr.h"
#include "core/rgm/containers.h"
#include "core/rgm/data.h"
#include "core/rgm/election.h"
#include "core/rgm/waits.h"

/* A primary is promoted, not started.  Its measured start may include the making of the database. */
static uint32_t start_ms_of(const struct rgm_rg *rg)
{
	uint32_t slowest_ms = 0;

	for (size_t i = 0; i < rg->rs_count; i++)
		if (switch_nodes(rg->rs[i], &rg->rs[i]->enabled))
			slowest_ms = MAX(slowest_ms, rg->rs[i]->all.start_ms);
	return rg_elected_resource(rg) ? 0 : slowest_ms;
}

/* data: of the group that its takeover waits for longest. */
static struct patience_group describe(const struct rgm_rg *rg, enum data_kind data)
{
	bool has_others = nodeset_count(rg_nodes_in(rg, RG_MASK_HERE)) > 1;

	return (struct patience_group){
		.name = rg->name,
		.role = !has_others    ? ROLE_MOVES
			: rg->balances ? ROLE_HOLDS_UP
				       : ROLE_SPARE,
		.start_ms = start_ms_of(rg),
		.limit_ms = (uint32_t)rg_prop_int(rg, "Max_patience"),
		.is_primary = rg_elected_resource(rg),
		.has_sessions = rg->all.has_sessions,
		.has_fenced_disk = data == DATA_FENCED_DISK,
		.has_unfenced_data = data > DATA_FENCED_DISK,
	};
}

/* ret: has room for all groups.  The server of a cluster file system waits for each silent node that has
 * cached a file. */
static size_t groups_on(const struct rgm *rgm, const struct rgm_rg **slowest, uint32_t machine,
			struct patience_group *ret)
{
	nodeset here = rgm_with_containers(rgm, node_bit(machine));
	size_t n = 0;

	for (size_t g = 0; g < rgm->rg_count; g++)
		if (rg_nodes_in(rgm->rgs[g], RG_MASK_HERE | RG_MASK_PENDING) & here)
			ret[n++] = describe(rgm->rgs[g], slowest[g]->data.kind);
	for (const struct rgm_rg *server = rgm->data.servers; server; server = server->next_server) {
		nodeset runs_on = rg_nodes_in(server, RG_MASK_HERE | RG_MASK_PENDING);

		if (runs_on && !(runs_on & here)) {
			ret[n] = describe(server, DATA_NONE);
			ret[n++].role = ROLE_HOLDS_UP;
		}
	}
	return n;
}

static void find_each(const struct cmm *cmm, const struct rgm *rgm, nodeset may_pause, struct patiences *all)
{
	_cleanup_free_ struct patience_group *groups = xcalloc(rgm->rg_count + 1, sizeof *groups);
	_cleanup_free_ const struct rgm_rg **slowest = NULL;
	const struct cmm_votes *votes = cmm_config_votes(cmm);
	bool parks = cmm_heartbeat_ms(cmm) > cmm_timers(cmm)->takeover_ms;

	data_index(rgm);
	slowest = rgm_slowest_groups(rgm);
	FOR_EACH_NODE(id, cmm_membership(cmm)->ready) {
		const struct patience_node node = { .max_ms = all->max_ms,
						    .heartbeat_ms = parks ? cmm_heartbeat_ms(cmm) : 0,
						    .machines_pause = nodeset_has(may_pause, id),
						    .has_fence_agent = nodeset_has(votes->fence, id),
						    .fencing_required = votes->fence_required };

		all->of[id] = patience_of(&node, groups, groups_on(rgm, slowest, id, groups));
	}
}

static void find(const struct core_context *c, const struct rgm *rgm, const struct pauses *pauses,
		 nodeset frozen, struct patiences *ret)
{
	const json_t *table = ccr_table(c->ccr, "infrastructure");
	const char *setting = infra_cluster(table, CLUSTER_MACHINES_PAUSE);

	*ret = (struct patiences){ 0 };
	ret->max_ms = MIN(infra_cluster_number(table, CLUSTER_MAX_PATIENCE_MS), MAX_PATIENCE_MAX_MS);
	ret->machines_pause =
		streq(setting, "yes") || (!streq(setting, "no") && pauses_are_recent(pauses, c->clock_ms));
	if (ret->max_ms)
		find_each(c->cmm, rgm,
			  ret->machines_pause	 ? ~(nodeset)0
			  : streq(setting, "no") ? 0
						 : frozen,
			  ret);
}

void patiences_find(const struct core_context *c, const struct rgm *rgm, const struct pauses *pauses,
		    struct patiences *ret)
{
	find(c, rgm, pauses, pauses_expected(pauses, c->now_ms), ret);
}

bool patience_needs_warning(const struct core_context *c, const struct rgm *rgm, const struct pauses *pauses)
{
	struct patiences steady, frozen;

	find(c, rgm, pauses, 0, &steady);
	find(c, rgm, pauses, node_bit(c->self), &frozen);
	return frozen.of[c->self].ms > steady.of[c->self].ms && frozen.of[c->self].cause != PATIENCE_IDLE;
}
