#include "core/rgm/costs.h"

#include "core/rgm/containers.h"

/* start_ms is a moving average, in which the newest start has half of the weight. */
void costs_state_changes(struct rgm_rs *rs, uint32_t node, enum rs_state to, int64_t at_ms)
{
	struct rs_node *on = &rs->all.on[node];
	bool has_started = on->state == RS_STARTING && (to == RS_ONLINE || to == RS_ONLINE_NOT_MONITORED);

	if (has_started && on->since_ms && at_ms >= on->since_ms) {
		uint32_t ms = (uint32_t)MIN(at_ms - on->since_ms, (int64_t)INT32_MAX);

		rs->all.start_ms = rs->all.start_ms ? (rs->all.start_ms + ms) / 2 : ms;
	}
	on->since_ms = at_ms;
}

/* The address of a session may be in another group than its server, so all groups of the machine count. */
static bool may_have_the_sessions(const struct rgm_rg *rg, uint32_t machine)
{
	return rg_nodes_in(rg, RG_MASK_ONLINE) & rgm_with_containers(rg->rgm, node_bit(machine));
}

void costs_on_sessions(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	for (size_t g = 0; g < rgm->rg_count; g++)
		rgm->rgs[g]->all.has_sessions |= may_have_the_sessions(rgm->rgs[g], message->from);
}

json_t *rgm_sessions_message(const struct rgm *rgm)
{
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (!rgm->rgs[g]->all.has_sessions && may_have_the_sessions(rgm->rgs[g], rgm->self))
			return message_write(&rgm_messages[RGM_SESSIONS], &(struct rgm_sessions){ 0 });
	return NULL;
}
