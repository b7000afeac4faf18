/* After the last commit of a plan: waits for the groups that it starts. */
#include "core/ops/plan.h"
#include "core/rgm/deps.h"

/* True if a node still reports the group as blocked, although the group's dependencies are online. */
static bool is_released(const struct rgm_rg *rg)
{
	bool released = false;

	deps_index(rg->rgm);
	FOR_EACH_NODE(id, rg_nodes_in(rg, IN(RG_PENDING_ONLINE_BLOCKED)) & rgm_up_nodes(rg->rgm)) {
		bool waits = false, has_more = false;

		for (size_t i = 0; i < rg->rs_count; i++)
			if (rs_enabled(rg->rs[i], id) && rg->rs[i]->all.on[id].state == RS_OFFLINE) {
				has_more = true;
				waits |= rs_waits_for(rg->rs[i], id) != NULL;
			}
		released |= has_more && !waits;
	}
	return released;
}

bool parts_are_at_rest(struct rgm *rgm, struct op *const *parts, size_t count, size_t *at)
{
	for (size_t i = 0; i < count; i++, (*at)++) {
		const struct op *part = parts[ *at %= count];
		const struct rgm_rg *rg = rg_find(rgm, part->rg);

		if (rg && !op_is_emergency(part) &&
		    (part->in_flight || !is_settled(rgm, part, rg) || is_released(rg)))
			return false;
	}
	return true;
}

/* An administrator has ended its start since the commit. */
static bool was_switched_off(const struct rgm_rg *rg)
{
	return rg->all.admin_offline && !rg_prop_bool(rg, "Suspend_automatic_recovery");
}

bool parts_start_suspended(struct rgm *rgm, struct op *const *parts, size_t count, size_t *offline,
			   struct core_update *u)
{
	_cleanup_free_ struct op **left = xcalloc(count + 1, sizeof(struct op *));
	size_t n = 0;

	for (size_t i = 0; i < count; i++) {
		struct op *part = parts[i];
		const struct rgm_rg *rg =
			part->kind->after_commit == after_bring ? rg_find(rgm, part->rg) : NULL;

		if (rg && !rg_recovers(rg) && !rg_nodes_in(rg, RG_MASK_ONLINE) && !was_switched_off(rg))
			left[n++] = part;
	}
	if (!n || n == *offline)
		return false;
	*offline = n;
	while (n--)
		after_bring(rg_find(rgm, left[n]->rg), left[n], u);
	return true;
}
