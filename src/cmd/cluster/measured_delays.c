#include "cmd/cluster/measured_delays.h"

#include <stdio.h>

#include "core/cmm/advice.h"
#include "observe/events/status.h"
#include "observe/events/timer_warning.h"

static struct worst_delay lease_slack(const struct node_delays *report, const struct cmm_timers *timers)
{
	return (struct worst_delay){
		.worst_ms = advice_lease_slack_ms(timers, (uint32_t)report->renewal.worst_ms),
		.recurring_ms = advice_lease_slack_ms(timers, (uint32_t)report->renewal.recurring_ms),
	};
}

/* A node that is down has only its name. */
static json_t *node_json(const struct status_reply *status, const char *name, const struct cmm_timers *timers)
{
	const struct node_delays *report = FIND(status->delays, node, name);
	struct worst_delay slack;
	json_t *json;

	if (!report)
		return ju_pack("{ss}", "node", name);
	slack = lease_slack(report, timers);
	json = json_copy(report->json);
	ju_set_new(json, "lease_slack", worst_delay_json(&slack));
	return json;
}

void measured_delays_add(const struct status_reply *status, const struct cmm_timers *timers, json_t *out)
{
	json_t *measured;

	if (!status->has.timer_advice)
		return;
	measured = json_array();
	FOR_ALL(node, status->nodes)
		ju_push(measured, node_json(status, node->name, timers));
	ju_set_new(out, "measured", measured);
	ju_set_new(out, "advice", json_incref(status->timer_advice.json));
}

static void print_pair(struct worst_delay pair)
{
	(void)printf("%10lld /%6lld", (long long)pair.worst_ms, (long long)pair.recurring_ms);
}

static void print_node(const struct status_reply *status, const char *name, const struct cmm_timers *timers)
{
	const struct node_delays *report = FIND(status->delays, node, name);

	(void)printf("%-16s", name);
	if (!report) {
		(void)printf("  no report\n");
		return;
	}
	(void)printf("%16lld", (long long)report->round_trip_now_ms);
	print_pair(report->round_trip);
	print_pair(report->scheduling);
	print_pair(lease_slack(report, timers));
	(void)printf("\n");
}

void measured_delays_print(const struct status_reply *status, const struct cmm_timers *timers)
{
	_cleanup_free_ char *warning = timer_warning_text(status);
	const struct timer_advice *advice = &status->timer_advice;
	bool enough = advice->enough || !advice->has.enough;

	if (!status->has.timer_advice)
		return;
	(void)printf("\nMeasured in the last week, in ms: the worst / reached in three different hours, "
		     "without outages\n\n");
	(void)printf("%-16s%16s%18s%18s%18s\n", "node", "round trip now", "round trip", "scheduling delay",
		     "lease slack");
	FOR_ALL(node, status->nodes)
		print_node(status, node->name, timers);
	FOR_ALL(node, status->nodes) {
		const struct node_delays *report = FIND(status->delays, node, node->name);

		if (report && report->has.damage)
			(void)printf("%s: %s.\n", node->name, report->damage);
	}
	if (warning)
		(void)printf("\n%s\n", warning);
	else if (enough && advice->takeover_time_ms > timers->takeover_ms)
		(void)printf("\ntakeover_time %u ms is long enough, but %lld ms would leave more reserve.\n",
			     timers->takeover_ms, (long long)advice->takeover_time_ms);
	else
		(void)printf("\ntakeover_time %u ms is %s. Advised for these delays: %lld ms.\n",
			     timers->takeover_ms, enough ? "long enough" : "too short",
			     (long long)advice->takeover_time_ms);
	if (status->patience.max_ms && status->patience.machines_pause && status_nodes_park(status))
		(void)printf("That leaves out pauses below max_patience.\n");
}
