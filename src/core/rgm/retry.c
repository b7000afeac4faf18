#include "core/rgm/retry.h"

#include "core/rgm/decide.h"
#include "core/rgm/index.h"
#include "core/rgm/placement.h"

void retry_nodes_changed(struct rgm *rgm, nodeset nodes)
{
	FOR_EACH_NODE(id, nodes)
		rgm->node[id].changed_ms = rgm->now_ms;
	if (rgm->retry_ms)
		rgm->retry_ms = rgm->now_ms;
}

void rgm_network_returned(struct rgm *rgm, uint32_t node, int64_t cluster_ms)
{
	rgm_set_time(rgm, cluster_ms);
	retry_nodes_changed(rgm, node_bit(node));
}

void retry_group_online(struct rgm_rg *rg)
{
	rg->online_ms = rg->rgm->now_ms;
	if (rg_is_linked(rg))
		retry_nodes_changed(rg->rgm, 0);
}

static int64_t online_since(const struct rgm_rg *rg)
{
	return rg && rg_nodes_in(rg, RG_MASK_ONLINE) ? rg->online_ms : 0;
}

/* When a group that `rg` needs last came online. */
static int64_t needs_met_ms(const struct rgm_rg *rg)
{
	int64_t last = 0;

	for (size_t i = 0; i < rg->link_count; i++)
		if (rg->links[i].kind == LINK_DEPENDENCY && !rg->links[i].implicit)
			last = MAX(last, online_since(rg->links[i].target));
	for (size_t i = 0; i < rg->rs_count; i++)
		for (size_t k = 0; k < rg->rs[i]->dep_count; k++) {
			const struct rgm_rs *target = rg->rs[i]->deps[k].target;

			if (target && target->rg != rg)
				last = MAX(last, online_since(target->rg));
		}
	return last;
}

static bool lacks_instances(const struct rgm_rg *rg)
{
	int64_t online = nodeset_count(rg_nodes_in(rg, RG_MASK_ONLINE));

	return rg->managed && !rg->all.admin_offline && rg_recovers(rg) && !(rg->all.fewer && online) &&
	       online < rg_prop_int(rg, "Desired_primaries") &&
	       !rg_nodes_in(rg, ~RG_MASK_ONLINE & ~IN(RG_OFFLINE));
}

/* The nodes that nothing but failed starts has ruled out.  Pingpong_interval may be over since. */
static nodeset failed_nodes(const struct rgm_rg *rg)
{
	char why[WHY_NOT_SIZE];
	nodeset nodes = 0;

	for (size_t i = 0; i < rg->node_count; i++) {
		uint32_t id = rg->nodelist[i];
		enum reason_kind kind;

		if (!rg->all.on[id].failures[FAILURES_PER_NODE - 1] || rg->all.on[id].state != RG_OFFLINE)
			continue;
		kind = rg_why_not(rg->rgm, rg, id, why);
		nodes |= kind == REASON_NONE || kind == REASON_FAILED_STARTS ? node_bit(id) : 0;
	}
	return nodes;
}

static int64_t due_ms(const struct rgm_rg *rg, nodeset nodes)
{
	int64_t pause_s = (int64_t)RETRY_FIRST_S << MIN(rg->all.retries, (int64_t)16), last = 0;
	int64_t met_ms = needs_met_ms(rg);

	FOR_EACH_NODE(id, nodes) {
		int64_t failed_ms = rg->all.on[id].failures[0];

		if (rg->rgm->node[rgm_machine_of(rg->rgm, id)].changed_ms > failed_ms || met_ms > failed_ms)
			return 0;
		last = MAX(last, failed_ms);
	}
	return last + MIN(pause_s, (int64_t)RETRY_MOST_S) * 1000;
}

bool retry_decide(struct rgm_rg *rg, struct rgm_decision *ret)
{
	struct rgm *rgm = rg->rgm;
	/* In a forecast the new attempt would always succeed. */
	nodeset nodes = rgm->is_forecast ? 0 : failed_nodes(rg);
	int64_t due;

	rg->president.awaits_retry = nodes && lacks_instances(rg);
	if (!rg->president.awaits_retry)
		return false;
	due = due_ms(rg, nodes);
	if (due > rgm->now_ms) {
		rgm->retry_ms = rgm->retry_ms ? MIN(rgm->retry_ms, due) : due;
		return false;
	}
	*ret = decision(rg, DECIDE_RETRY, REASON_RETRY, FIELDS(.count = rg->all.retries + 1));
	ret->nodes = nodes;
	return true;
}

void retry_wake(struct rgm *rgm)
{
	if (!rgm->retry_ms || rgm->retry_ms > rgm->now_ms)
		return;
	rgm->retry_ms = 0;
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (rgm->rgs[g]->president.awaits_retry)
			rg_enqueue(rgm->rgs[g], QUEUE_UNDECIDED);
}
