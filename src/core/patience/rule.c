#include "core/patience/rule.h"

#include "base/macros.h"

const char *const patience_cause_names[PATIENCE_CAUSE_COUNT] = {
	[PATIENCE_IDLE] = "idle",	  [PATIENCE_HOLDS_UP] = "holds_up", [PATIENCE_START] = "start",
	[PATIENCE_SESSIONS] = "sessions", [PATIENCE_REBOOT] = "reboot",	    [PATIENCE_DEADLINE] = "deadline",
	[PATIENCE_LIMIT] = "limit",
};

/* After three quarters of heartbeat_timeout a parked node gives up its data, so waiting longer is useless. */
static uint32_t longest_wait_ms(const struct patience_node *node)
{
	return node->heartbeat_ms / 4 * 3;
}

static uint32_t free_wait_ms(const struct patience_node *node, const struct patience_group *g)
{
	bool waits_anyway = g->role == ROLE_MOVES && g->has_unfenced_data && !node->has_fence_agent &&
			    !node->fencing_required;

	return waits_anyway ? longest_wait_ms(node) : 0;
}

/* A machine that was fenced cannot show that it has only paused.  So that cost counts on all machines. */
static bool costs_reboot(const struct patience_node *node, const struct patience_group *g)
{
	if (node->has_fence_agent && (node->fencing_required || !node->heartbeat_ms || g->has_unfenced_data))
		return true;
	return node->machines_pause && (!node->heartbeat_ms || g->has_fenced_disk);
}

/* Other connections than those of a database are often only kept alive, and cheaper to break. */
static uint32_t sessions_ms(const struct patience_node *node, const struct patience_group *g)
{
	return g->is_primary ? node->max_ms : g->has_sessions ? node->max_ms / 5 * 4 : 0;
}

static void raise_to(struct patience *cost, uint32_t ms, enum patience_cause cause)
{
	if (ms > cost->ms)
		*cost = (struct patience){ ms, cause, cost->group };
}

static struct patience cost_of(const struct patience_node *node, const struct patience_group *g)
{
	struct patience cost = { g->start_ms, PATIENCE_START, g->name };

	if (g->role == ROLE_HOLDS_UP)
		return (struct patience){ 0, PATIENCE_HOLDS_UP, g->name };
	raise_to(&cost, node->machines_pause ? sessions_ms(node, g) : 0, PATIENCE_SESSIONS);
	raise_to(&cost, costs_reboot(node, g) ? node->max_ms : 0, PATIENCE_REBOOT);
	raise_to(&cost, free_wait_ms(node, g), PATIENCE_DEADLINE);
	return cost;
}

/* No client waits for such a node, and its return would restart its replicas. */
static struct patience of_idle_node(const struct patience_node *node)
{
	if (costs_reboot(node, &(struct patience_group){ 0 }))
		return (struct patience){ node->max_ms, PATIENCE_REBOOT };
	return (struct patience){ node->machines_pause ? node->max_ms : 0, PATIENCE_IDLE };
}

static struct patience mean_cost(const struct patience_node *node, const struct patience_group *groups,
				 size_t n)
{
	uint64_t sum_ms = 0, count = 0;
	uint32_t free_ms = UINT32_MAX;
	struct patience result = { 0 };

	for (size_t i = 0; i < n; i++) {
		struct patience cost = cost_of(node, &groups[i]);

		if (groups[i].role == ROLE_SPARE)
			continue;
		if (!count++ || cost.ms > result.ms)
			result = cost;
		sum_ms += cost.ms;
		free_ms = MIN(free_ms, free_wait_ms(node, &groups[i]));
	}
	if (!count)
		return of_idle_node(node);
	result.ms = (uint32_t)MIN(sum_ms / count, (uint64_t)node->max_ms);
	raise_to(&result, free_ms, PATIENCE_DEADLINE);
	return result;
}

struct patience patience_of(const struct patience_node *node, const struct patience_group *groups, size_t n)
{
	struct patience result = node->max_ms ? mean_cost(node, groups, n) : (struct patience){ 0 };

	if (node->heartbeat_ms)
		result.ms = MIN(result.ms, longest_wait_ms(node));
	for (size_t i = 0; i < n; i++)
		if (groups[i].limit_ms < result.ms)
			result = (struct patience){ groups[i].limit_ms, PATIENCE_LIMIT, groups[i].name };
	return result;
}
