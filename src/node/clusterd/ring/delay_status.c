#include "node/clusterd/ring/delay_status.h"

#include "core/cmm/advice.h"
#include "observe/events/status.h"

static uint32_t ms_of(int64_t ms)
{
	return ms < 0 ? 0 : (uint32_t)MIN(ms, (int64_t)UINT32_MAX);
}

/* A slow network counts at once, and for as long as it is slow. */
static uint32_t counted_ms(const struct node_delays *report, enum delay_kind kind)
{
	const int64_t ms[DELAY_COUNT] = {
		[DELAY_ROUND_TRIP] = MAX(report->round_trip.recurring_ms, report->round_trip_now_ms),
		[DELAY_SCHEDULING] = report->scheduling.recurring_ms,
		[DELAY_RENEWAL] = report->renewal.recurring_ms,
	};

	return ms_of(ms[kind]);
}

/* A longer takeover_time would slow down every failover, and patience only those that are dear. */
static bool patience_covers(const struct status_reply *status, const struct node_delays *report,
			    enum delay_kind kind)
{
	return kind != DELAY_ROUND_TRIP && status->patience.machines_pause && status_nodes_park(status) &&
	       counted_ms(report, kind) < status->patience.max_ms;
}

/* The rotation is an estimate, and too long if only some nodes are far away.  So it needs a second sign.
 * A ring that is a minority is one, because the beats may still give the node a lease. */
static bool has_no_ring(const struct status_reply *status, const struct node_delays *own,
			struct advice_input input)
{
	input.delay_ms[DELAY_ROUND_TRIP] = ms_of(own->round_trip_now_ms);
	return advice_ring_is_too_slow(&input) && (own->no_ring || !status->ready || status->parked ||
						   status->quorum.present < status->quorum.needed);
}

/* Corosync can take these values while it runs, so that a ring forms. */
static struct ring_timers ring_timers(const struct advice_input *input, uint32_t takeover_ms)
{
	struct cmm_timers t = { 0 };

	(void)cmm_timers_derive(takeover_ms, input->with_device, &t, NULL); /* advice is always valid */
	return (struct ring_timers){ .token_ms = t.token_ms, .consensus_ms = t.consensus_ms };
}

static json_t *advice_json(const struct status_reply *status, const struct node_delays *own,
			   struct node_delays_list reports)
{
	struct advice_input input = { .takeover_ms = ms_of(status->takeover_time_ms),
				      .nodes = (uint32_t)status->nodes.n,
				      .with_device = status->device_race,
				      .parks = status_nodes_park(status) };
	const char *worst_node[DELAY_COUNT] = { 0 };
	struct advice advice;
	json_t *json;
	bool no_ring;

	FOR_ALL(report, reports)
		for (enum delay_kind kind = 0; kind < DELAY_COUNT; kind++)
			if (counted_ms(report, kind) > input.delay_ms[kind] &&
			    !patience_covers(status, report, kind)) {
				input.delay_ms[kind] = counted_ms(report, kind);
				worst_node[kind] = report->node;
			}
	advice = advice_for(&input);
	no_ring = has_no_ring(status, own, input);
	json = timer_advice_json(&(struct timer_advice){
		.enough = advice.enough,
		.takeover_time_ms = advice.takeover_ms,
		.cause = delay_names[advice.cause],
		.delay_ms = input.delay_ms[advice.cause],
		.node = worst_node[advice.cause],
		.no_ring = no_ring ? ring_timers(&input, advice.takeover_ms) : no_ring_timers,
		.has.no_ring = no_ring });
	/* A cluster that parks would stop doing so if takeover_time came close to heartbeat_timeout. */
	if (input.parks && !cmm_grace_ms(advice.takeover_ms, ms_of(status->heartbeat_timeout_ms)))
		ju_set_int(json, "heartbeat_timeout_ms",
			   MAX(2 * advice.takeover_ms, HEARTBEAT_TIMEOUT_DEFAULT_MS));
	return json;
}

void delay_status_add(json_t *json, json_t *own_json)
{
	_cleanup_shape_ const struct status_reply *status = status_reply_read(json);
	_cleanup_shape_ const struct node_delays *own = NULL;
	_cleanup_list_ struct node_delays_list reports = { 0 };

	ju_set_str(own_json, "node", status->self);
	own = node_delays_read(own_json);
	json_decref(own_json);
	FOR_ALL(node, status->nodes) {
		const struct node_delays *report =
			streq(node->name, status->self) ? own : FIND(status->delays, node, node->name);

		if (report)
			LIST_ADD(reports, report);
	}
	ju_set_new(json, "delays", LIST_JSON(reports)); /* status->delays is not valid any more */
	ju_set_new(json, "timer_advice", advice_json(status, own, reports));
}
