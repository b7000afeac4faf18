/* Tells cmm what the loss of members costs, how long to wait for them, and when this node cannot wait. */
#include "node/clusterd/engine/engine_state.h"

#include "base/shapes/cluster.h"
#include "core/ccr/message.h"
#include "core/dev/unclaimed.h"
#include "core/ops/message.h"
#include "core/ops/ops.h"
#include "core/patience/loss.h"
#include "core/patience/patience.h"
#include "core/rgm/message.h"

static uint64_t loss(const void *ctx, nodeset side, nodeset others)
{
	const struct engine *e = ctx;

	return loss_of_side(e->rgm, side, others);
}

struct cmm_stakes engine_stakes(const struct engine *e)
{
	return (struct cmm_stakes){ .unable = netview_without_network(e->net),
				    .serving = rgm_serving(e->rgm),
				    .loss = loss,
				    .ctx = e };
}

void engine_set_patience(struct engine *e)
{
	struct patiences all;

	patiences_find(&e->context, e->rgm, &e->pauses, &all);
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		cmm_set_patience(e->cmm, id, all.of[id].ms);
}

/* A fault monitor sets a bad status before it asks for a restart, and waits for the answer.  A status with
 * values is a routine report: a replica sends one because its primary is silent. */
static bool is_cry_for_help(const struct rgm_status *status)
{
	return !status->values && !streq(status->status, rs_status_names[STATUS_OK]);
}

/* Does a service or a person wait for this message? */
static bool is_urgent(const json_t *json)
{
	static const bool of_rgm[RGM_MESSAGE_COUNT] = {
		[RGM_DECISION] = true,	[RGM_REPORT] = true, [RGM_PREPARED] = true, [RGM_END] = true,
		[RGM_CONTAINER] = true, [RGM_HOLDS] = true,  [RGM_POSITION] = true, [RGM_NOTED] = true,
	};
	struct message m;

	if (message_read(rgm_messages, 0, json, &m, NULL) > 0)
		return m.kind == &rgm_messages[RGM_STATUS] ? is_cry_for_help(message_body(&m))
							   : of_rgm[m.kind - rgm_messages];
	if (message_read(ops_messages, 0, json, &m, NULL) > 0)
		return m.kind == &ops_messages[OPS_REQUEST] &&
		       !ops_is_routine(((const struct ops_request *)message_body(&m))->op);
	return message_read(ccr_messages, 0, json, &m, NULL) > 0 && m.kind == &ccr_messages[CCR_PREPARE] &&
	       !streq(((const struct ccr_prepare *)message_body(&m))->table, UNCLAIMED_TABLE);
}

void engine_hurry(struct engine *e, struct engine_time now, struct engine_update *u)
{
	uint64_t due_ms = u->timer_ms;

	for (size_t i = 0; i < json_array_size(e->outbox) && cmm_can_hurry(e->cmm); i++)
		if (is_urgent(json_array_get(e->outbox, i))) {
			engine_cmm_event(e, now, &(struct cmm_event){ .type = CMM_EV_HURRY }, u);
			engine_wake_at(u, due_ms);
		}
}

void engine_sessions_last(struct engine *e, struct engine_time now, struct engine_update *u)
{
	json_t *message;

	engine_begin_event(e, now, u);
	if (engine_is_ready(e) && (message = rgm_sessions_message(e->rgm)))
		engine_say_in_order(e, message);
	engine_finish_event(e, now, u);
}

bool engine_freeze_matters(const struct engine *e)
{
	return engine_is_ready(e) && patience_needs_warning(&e->context, e->rgm, &e->pauses);
}

void engine_frozen(struct engine *e, struct engine_time now, struct engine_update *u)
{
	engine_begin_event(e, now, u);
	if (engine_freeze_matters(e))
		engine_say_in_order(e, pauses_freeze_message());
	engine_finish_event(e, now, u);
}

int64_t engine_last_pause_ms(const struct engine *e)
{
	return e->pauses.last_ms;
}

void engine_load_last_pause(struct engine *e, int64_t at_ms)
{
	e->pauses.last_ms = at_ms;
}

void engine_patience_status(const struct engine *e, json_t *status)
{
	struct patiences all;

	if (!engine_is_ready(e))
		return;
	patiences_find(&e->context, e->rgm, &e->pauses, &all);
	ju_set_new(
		status, "patience",
		cluster_patience_json(&(struct cluster_patience){ .max_ms = all.max_ms,
								  .machines_pause = all.machines_pause,
								  .last_pause = e->pauses.last_ms,
								  .waits = cmm_patient_until_ms(e->cmm) }));
	FOR_EACH_READ(node_status, node, ju_arr(status, "nodes")) {
		const struct node_pauses *pauses = &e->pauses.of[node->id];
		const struct patience *patience = &all.of[node->id];

		ju_set_new(node->json, "pauses",
			   pause_counts_json(
				   &(struct pause_counts){ .count = (int64_t)pauses->count,
							   .total_ms = (int64_t)pauses->total_ms,
							   .longest_ms = (int64_t)pauses->longest_ms }));
		if (all.max_ms && nodeset_has(cmm_membership(e->cmm)->ready, (uint32_t)node->id))
			ju_set_new(node->json, "patience",
				   node_patience_json(&(struct node_patience){
					   .ms = patience->ms,
					   .cause = patience_cause_names[patience->cause],
					   .group = patience->group }));
	}
}
