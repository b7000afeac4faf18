/* Passes each message to its handler, and handles those about whole nodes: holds, draining, networks (apply.h). */
#include "core/rgm/apply.h"
#include "core/rgm/decide.h"
#include "core/rgm/costs.h"
#include "core/rgm/draft.h"
#include "core/rgm/election.h"
#include "core/rgm/holdings.h"
#include "core/rgm/last_wishes.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/reach.h"
#include "core/rgm/retry.h"

int64_t next_hold_end(const struct rgm *rgm, int64_t after_ms)
{
	int64_t first = 0;

	for (size_t g = 0; g < rgm->rg_count; g++)
		FOR_EACH_NODE(id, rgm->known) {
			int64_t at = rgm->rgs[g]->all.on[id].held_until;

			if (at > after_ms && (!first || at < first))
				first = at;
		}
	return first;
}

/* Groups that stayed offline because of the hold are decided on again. */
static void hold_ended(struct rgm *rgm, uint32_t node, int64_t ended_ms)
{
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (rgm->rgs[g]->all.on[node].held_until <= ended_ms)
			rgm->rgs[g]->all.on[node].held_until = 0;
	raise_all_versions(rgm);
}

/* Is there another node for the group?  Only a president of the last release sends a hold that does not yield, and so stops a group without one. */
static bool has_other_node(const struct rgm_rg *rg, nodeset nodes)
{
	for (size_t i = 0; i < rg->node_count; i++) {
		uint32_t id = rg->nodelist[i];

		if (!nodeset_has(nodes, id) && rg->rgm->node[id].state == NODE_UP && !rg->rgm->node[id].draining &&
		    !(rg->all.on[id].held_until && rg->all.on[id].held_strictly) && rg->rgm->node[id].standby != STANDBY_STRICT &&
		    rg->all.on[id].state != RG_ERROR_STOP_FAILED)
			return true;
	}
	return false;
}

static void hold_group(struct rgm_rg *rg, nodeset nodes, const struct rgm_hold *hold)
{
	FOR_EACH_NODE(id, nodes) {
		struct rg_node *on = &rg->all.on[id];

		on->held_until = hold->until;
		on->held_strictly = hold->strict || (!hold->yields && !has_other_node(rg, nodes));
		if (RG_MASK_HERE & IN(on->state))
			rg_because(rg, REASON_EVACUATED, FIELDS(.node = rgm_node_name(rg->rgm, hold->node), .detail = hold->why));
	}
	switch_without(rg, nodes);
}

/* The node is evacuated: for a while no group comes to it by itself. */
static void on_hold(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_hold *hold = message_body(message);

	(void)u;
	if (rgm->node[hold->node].state != NODE_UP)
		return;
	if (hold->ended) {
		hold_ended(rgm, hold->node, hold->ended);
		return;
	}
	if (!rgm->hold_ends_ms || hold->until < rgm->hold_ends_ms)
		rgm->hold_ends_ms = hold->until;
	for (size_t g = 0; g < rgm->rg_count; g++)
		hold_group(rgm->rgs[g], rgm_with_containers(rgm, node_bit(hold->node)) & rgm_up_nodes(rgm), hold);
	raise_all_versions(rgm);
}

/* Raises all versions, because decisions made before this message did not consider the draining.  They become stale. */
static void on_drain(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_drain *drain = message_body(message);

	(void)u;
	FOR_EACH_NODE(id, rgm_with_containers(rgm, drain->nodes))
		rgm->node[id].draining = (drain->on || rgm->node[id].stopped) && rgm->node[id].state == NODE_UP;
	raise_all_versions(rgm);
}

static void on_end(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_end *end = message_body(message);
	_cleanup_free_ char *why = xasprintf("RGM: This node must end: %.150s.", end->why);

	if (rgm->node[end->node].state != NODE_UP)
		return;
	set_text(&rgm->node[end->node].end_why, end->why);
	core_note(u, "warning", "node %s must end: %.150s", rgm_node_name(rgm, end->node), end->why);
	if (end->node == rgm->self)
		wishes_begin(rgm, why, u);
}

static void on_cut_off(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_cut_off *cut_off = message_body(message);

	(void)u;
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		rgm->node[id].cut_off = nodeset_has(cut_off->nodes, id);
	rgm->cut_off_told = cut_off->nodes;     /* it may be a late one of the last epoch, which the president must correct */
	retry_nodes_changed(rgm, ~cut_off->nodes);
	containers_follow_machines(rgm);
	raise_all_versions(rgm);
}

static void on_impaired(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_impaired *impaired = message_body(message);

	rgm->impairments_told[impaired->node] = impaired->kind;         /* as in on_cut_off() */
	if (rgm->node[impaired->node].impairment == impaired->kind)
		return;
	rgm_know(rgm, node_bit(impaired->node));
	rgm->node[impaired->node].impairment = impaired->kind;
	if (rgm->node[impaired->node].state == NODE_UP)
		core_note(u, impaired->kind ? "warning" : "notice", "%s %s", rgm_node_name(rgm, impaired->node),
			  impairment_words[impaired->kind].state);
	if (!impaired->kind)
		retry_nodes_changed(rgm, node_bit(impaired->node));
	raise_all_versions(rgm);
}

static void on_fitness(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_fitness *fitness = message_body(message);
	struct rgm_rg *rg = rg_find(rgm, fitness->rg);

	if (!rg)
		return;
	rg_set_findings(rg, fitness->findings);
	FOR_EACH_NODE(id, rg->all.unfit ^ fitness->unfit)
		core_note(u, nodeset_has(fitness->unfit, id) ? "warning" : "notice", "%s %s the checks for resource group %s", rgm_node_name(rgm, id),
			  nodeset_has(fitness->unfit, id) ? "fails" : "passes", rg->name);
	if (rg->all.unfit != fitness->unfit)
		rg_raise_version(rg);
	rg->all.unfit = fitness->unfit;
}

static void on_reconfigure(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	(void)message;
	rgm->moves++;
	rgm->reconfigured++;
	core_note(u, "notice", "the services of the 2.x API are told again which logical hosts each node masters");
}

void rgm_apply(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	static void (*const handlers[RGM_MESSAGE_COUNT])(struct rgm *rgm, const struct message *message, struct core_update *u) = {
		[RGM_DECISION] = on_decision, [RGM_DRAIN] = on_drain,       [RGM_HOLD] = on_hold,         [RGM_REPORT] = on_report,
		[RGM_PREPARED] = on_prepared, [RGM_STATUS] = on_status,     [RGM_RUN] = exec_run_for_request, [RGM_RAN] = NULL,   /* is for ops */
		[RGM_END] = on_end,           [RGM_RECONFIGURE] = on_reconfigure,
		[RGM_CUT_OFF] = on_cut_off,   [RGM_CONTAINER] = on_container, [RGM_FITNESS] = on_fitness,
		[RGM_REACH] = reach_on_message, [RGM_POSITION] = election_on_position,
		[RGM_HOLDS] = holdings_on_holds, [RGM_NOTED] = holdings_on_noted, [RGM_DRAFT] = draft_on_message,
		[RGM_SESSIONS] = costs_on_sessions, [RGM_IMPAIRED] = on_impaired,
	};

	rgm_know(rgm, node_bit(message->from));
	if (handlers[message->kind - rgm_messages])
		handlers[message->kind - rgm_messages](rgm, message, u);
	exec_wake_waiting(rgm, u);
}
