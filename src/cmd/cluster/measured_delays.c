#include "cmd/cluster/measured_delays.h"

#include <stdio.h>

#include "core/cmm/advice.h"
#include "observe/events/status.h"
#include "observe/events/timer_warning.h"

static json_t *slack_json(const json_t *renewal, const struct cmm_timers *timers)
{
	json_t *slack = json_object(), *ms;
	const char *key;

	json_object_foreach((json_t *)renewal, key, ms)
		ju_set_int(slack, key, advice_lease_slack_ms(timers, (uint32_t)json_integer_value(ms)));
	return slack;
}

/* A node that is down, or has an older release, has only its name. */
static json_t *node_json(const json_t *status, const char *name, const struct cmm_timers *timers)
{
	json_t *report = json_deep_copy(find_in(status, "delays", "node", name));

	if (!report)
		return ju_pack("{ss}", "node", name);
	ju_set_new(report, "lease_slack", slack_json(ju_obj(report, delay_names[DELAY_RENEWAL]), timers));
	return report;
}

void measured_delays_add(const json_t *status, const struct cmm_timers *timers, json_t *out)
{
	const json_t *node;

	if (!ju_obj(status, "timer_advice"))
		return;
	ju_set_new(out, "measured", json_array());
	FOR_EACH_IN(node, status, "nodes")
		ju_push(ju_arr(out, "measured"), node_json(status, name_of(node), timers));
	ju_set_new(out, "advice", json_incref(ju_obj(status, "timer_advice")));
}

static void print_pair(const json_t *pair)
{
	(void)printf("%10lld /%6lld", (long long)ju_int(pair, "worst_ms", 0),
		     (long long)ju_int(pair, "recurring_ms", 0));
}

static void print_node(const json_t *report)
{
	(void)printf("%-16s", node_of(report));
	if (!ju_obj(report, "lease_slack")) {
		(void)printf("  no report\n");
		return;
	}
	(void)printf("%16lld", (long long)ju_int(report, "round_trip_now_ms", 0));
	print_pair(ju_obj(report, delay_names[DELAY_ROUND_TRIP]));
	print_pair(ju_obj(report, delay_names[DELAY_SCHEDULING]));
	print_pair(ju_obj(report, "lease_slack"));
	(void)printf("\n");
}

void measured_delays_print(const json_t *status, const struct cmm_timers *timers)
{
	_cleanup_json_ json_t *all = json_object();
	_cleanup_free_ char *warning = timer_warning_text(status);
	const json_t *advice = ju_obj(status, "timer_advice"), *report;

	if (!advice)
		return;
	measured_delays_add(status, timers, all);
	(void)printf("\nMeasured in the last week, in ms: the worst / reached in three different hours, "
		     "without outages\n\n");
	(void)printf("%-16s%16s%18s%18s%18s\n", "node", "round trip now", "round trip", "scheduling delay",
		     "lease slack");
	FOR_EACH_IN(report, all, "measured")
		print_node(report);
	FOR_EACH_IN(report, all, "measured")
		if (ju_str(report, "damage", NULL))
			(void)printf("%s: %s.\n", node_of(report), ju_str(report, "damage", ""));
	if (warning)
		(void)printf("\n%s\n", warning);
	else if (ju_bool(advice, "enough", true) &&
		 ju_int(advice, "takeover_time_ms", 0) > timers->takeover_ms)
		(void)printf("\ntakeover_time %u ms is long enough, but %lld ms would leave more reserve.\n",
			     timers->takeover_ms, (long long)ju_int(advice, "takeover_time_ms", 0));
	else
		(void)printf("\ntakeover_time %u ms is %s. Advised for these delays: %lld ms.\n",
			     timers->takeover_ms,
			     ju_bool(advice, "enough", true) ? "long enough" : "too short",
			     (long long)ju_int(advice, "takeover_time_ms", 0));
}
