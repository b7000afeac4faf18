#include "cmd/timeline/availability_figures.h"

#include <time.h>

#include "cmd/timeline/timeline_story.h"
#include "observe/availability/states.h"

static enum availability_state state_of(const struct availability_span *span)
{
	enum availability_state state = availability_state_find(span->state);

	return state == STATE_COUNT ? STATE_UNKNOWN : state;
}

/* Its cause is the first one that was not planned. */
static void add_span(struct recorded_interruption *to, const struct availability_span *span)
{
	bool is_planned = state_is_planned(state_of(span));

	if (!to->ms || (to->planned && !is_planned)) {
		to->cause = span->state;
		to->detail = span->detail;
		to->planned = is_planned;
	}
	to->ms += span->ms;
}

json_t *availability_interruptions(const struct service_availability *service, int64_t until_ms)
{
	struct recorded_interruption open = { 0 };
	json_t *found = json_array();

	FOR_ALL(span, service->spans) {
		const struct availability_span *next = span_at[1];
		enum availability_state then =
			next && next->at == TIMELINE_END(span) ? state_of(next) : STATE_REMOVED;

		if (!state_is_interruption(state_of(span)))
			continue;
		open.at = open.ms ? open.at : span->at;
		add_span(&open, span);
		if (state_is_interruption(then))
			continue;
		open.ongoing = TIMELINE_END(span) == until_ms;
		open.to = next && then == STATE_SERVING ? next->detail : NULL;
		ju_push(found, recorded_interruption_json(&open));
		open = (struct recorded_interruption){ 0 };
	}
	return found;
}

/* ---- days ---- */

struct day {
	int64_t at, ms;
	char date[16];
};

static struct day day_of(int64_t ms)
{
	time_t t = (time_t)(ms / 1000);
	struct day day = { 0 };
	struct tm tm = { 0 }, next;

	(void)localtime_r(&t, &tm);
	(void)strftime(day.date, sizeof day.date, "%F", &tm);
	tm = (struct tm){ .tm_year = tm.tm_year, .tm_mon = tm.tm_mon, .tm_mday = tm.tm_mday, .tm_isdst = -1 };
	next = tm;
	next.tm_mday++;
	day.at = (int64_t)mktime(&tm) * 1000;
	day.ms = MAX((int64_t)mktime(&next) * 1000, ms + 1) - day.at;
	return day;
}

static int64_t overlap_ms(const struct day *day, int64_t at, int64_t ms)
{
	int64_t from = MAX(at, day->at), to = MIN(at + ms, TIMELINE_END(day));

	return to > from ? to - from : 0;
}

static json_t *day_json(const struct day *day, const struct service_availability *service,
			const struct recorded_interruption_list *interruptions)
{
	struct availability_day sums = { .date = day->date };
	int64_t longest_ms = 0;

	FOR_ALL(span, service->spans) {
		int64_t ms = overlap_ms(day, span->at, span->ms);
		enum availability_state state = ms ? state_of(span) : STATE_UNKNOWN;

		sums.served_ms += state == STATE_SERVING ? ms : 0;
		sums.unknown_ms += state == STATE_UNKNOWN ? ms : 0;
		sums.lost_ms += state_is_interruption(state) ? ms : 0;
		sums.planned_ms += state_is_planned(state) ? ms : 0;
	}
	FOR_ALL(one, *interruptions) {
		int64_t ms = overlap_ms(day, one->at, one->ms);

		sums.interruptions += ms > 0;
		sums.longest_at = ms > longest_ms ? one->at : sums.longest_at;
		longest_ms = MAX(longest_ms, ms);
	}
	return availability_day_json(&sums);
}

json_t *availability_figures(const struct service_availability *service, int64_t until_ms)
{
	struct availability_figures figures = { .name = service->name,
						.group = service->group,
						.since = service->since,
						.served_ms = service->served_ms,
						.unknown_ms = service->unknown_ms,
						.causes = service->lost_ms };
	json_t *found = availability_interruptions(service, until_ms), *days = json_array(), *json, *ms;
	_cleanup_shape_ const struct recorded_interruption_list *interruptions =
		recorded_interruption_list_read(found);
	const char *cause;

	json_object_foreach(service->lost_ms, cause, ms) {
		figures.lost_ms += json_integer_value(ms);
		figures.planned_ms +=
			state_is_planned(availability_state_find(cause)) ? json_integer_value(ms) : 0;
	}
	figures.has.percent = figures.served_ms + figures.lost_ms > 0;
	if (figures.has.percent)
		figures.percent =
			100.0 * (double)figures.served_ms / (double)(figures.served_ms + figures.lost_ms);
	for (int64_t at = service->since; at < until_ms;) {
		struct day day = day_of(at);

		ju_push(days, day_json(&day, service, interruptions));
		at = TIMELINE_END(&day);
	}
	json = availability_figures_json(&figures);
	ju_set_new(json, "interruptions", found);
	ju_set_new(json, "days", days);
	return json;
}
