#include "node/clusterd/delay_status.h"

#include "core/cmm/advice.h"
#include "observe/events/status.h"

static uint32_t ms_of(const json_t *object, const char *key)
{
	int64_t ms = ju_int(object, key, 0);

	return ms < 0 ? 0 : (uint32_t)MIN(ms, (int64_t)UINT32_MAX);
}

/* A slow network counts at once, and for as long as it is slow. */
static uint32_t counted_ms(const json_t *report, enum delay_kind kind)
{
	uint32_t ms = ms_of(ju_obj(report, delay_names[kind]), "recurring_ms");

	return kind == DELAY_ROUND_TRIP ? MAX(ms, ms_of(report, "round_trip_now_ms")) : ms;
}

static void replace_own(json_t *status, json_t *own)
{
	json_t *all = json_array();
	const json_t *node;

	ju_set_str(own, "node", ju_str(status, "self", ""));
	FOR_EACH_IN(node, status, "nodes") {
		const json_t *report = field_is(own, "node", name_of(node))
					       ? own
					       : find_in(status, "delays", "node", name_of(node));

		if (report)
			ju_push(all, json_incref((json_t *)report));
	}
	ju_set_new(status, "delays", all);
}

/* The beats may still give the node a lease. */
static bool ring_is_a_minority(const json_t *status)
{
	const json_t *quorum = ju_obj(status, "quorum");

	return ju_int(quorum, "present", 0) < ju_int(quorum, "needed", 0);
}

/* The rotation is an estimate, and too long if only some nodes are far away.  So it needs a second sign. */
static bool has_no_ring(const json_t *status, const json_t *own, struct advice_input input)
{
	input.delay_ms[DELAY_ROUND_TRIP] = ms_of(own, "round_trip_now_ms");
	return advice_ring_is_too_slow(&input) &&
	       (ju_bool(own, "no_ring", false) || !ju_bool(status, "ready", false) ||
		ju_bool(status, "parked", false) || ring_is_a_minority(status));
}

/* Corosync can take these values while it runs, so that a ring forms. */
static json_t *ring_timers(const struct advice_input *input, uint32_t takeover_ms)
{
	struct cmm_timers t = { 0 };

	(void)cmm_timers_derive(takeover_ms, input->with_device, &t, NULL); /* advice is always valid */
	return ju_pack("{sI, sI}", "token_ms", (json_int_t)t.token_ms, "consensus_ms",
		       (json_int_t)t.consensus_ms);
}

/* A cluster that parks would stop doing so if takeover_time came close to heartbeat_timeout. */
static void keep_parking(json_t *status, uint32_t advised_ms)
{
	if (status_nodes_park(status) && !cmm_grace_ms(advised_ms, ms_of(status, "heartbeat_timeout_ms")))
		ju_set_int(ju_obj(status, "timer_advice"), "heartbeat_timeout_ms",
			   MAX(2 * advised_ms, HEARTBEAT_TIMEOUT_DEFAULT_MS));
}

void delay_status_add(json_t *status, json_t *own)
{
	struct advice_input input = { .takeover_ms = ms_of(status, "takeover_time_ms"),
				      .nodes = (uint32_t)json_array_size(ju_arr(status, "nodes")),
				      .with_device = ju_bool(status, "device_race", false),
				      .parks = status_nodes_park(status) };
	const char *worst_node[DELAY_COUNT] = { 0 };
	const json_t *report;
	struct advice advice;

	replace_own(status, own);
	FOR_EACH_IN(report, status, "delays")
		for (enum delay_kind kind = 0; kind < DELAY_COUNT; kind++)
			if (counted_ms(report, kind) > input.delay_ms[kind]) {
				input.delay_ms[kind] = counted_ms(report, kind);
				worst_node[kind] = node_of(report);
			}
	advice = advice_for(&input);
	ju_set_new(status, "timer_advice",
		   ju_pack("{sb, sI, ss, sI, ss, so*}", "enough", advice.enough, "takeover_time_ms",
			   (json_int_t)advice.takeover_ms, "cause", delay_names[advice.cause], "delay_ms",
			   (json_int_t)input.delay_ms[advice.cause], "node",
			   worst_node[advice.cause] ? worst_node[advice.cause] : "", "no_ring",
			   has_no_ring(status, own, input) ? ring_timers(&input, advice.takeover_ms) : NULL));
	keep_parking(status, advice.takeover_ms);
	json_decref(own);
}
