/* Completes the incidents of a journal from the record of availability.  The journal of a node lacks what
 * happened while the node was away, what is old, and the time before a monitor found a fault. */
#include "cmd/timeline/availability_figures.h"
#include "cmd/timeline/timeline_story.h"
#include "observe/availability/states.h"

static bool overlaps(const struct recorded_interruption *recorded, int64_t at, int64_t ms)
{
	return at <= TIMELINE_END(recorded) + TIMELINE_SLACK_MS &&
	       recorded->at <= at + ms + TIMELINE_SLACK_MS;
}

/* The monitor has told how long the service was silent before it acted. */
static void add_detection(const json_t *json, int64_t began)
{
	_cleanup_shape_ const struct interruption *gap = interruption_read(json);
	struct interruption_phase detection = { .name = "detection", .at = began, .ms = gap->at - began };

	if (!streq(gap->bound, "at least") || gap->has.noticed_at || detection.ms < TIMELINE_SLACK_MS)
		return;
	(void)json_array_insert_new(json_object_get(gap->json, "phases"), 0,
				    interruption_phase_json(&detection));
	ju_set_int(gap->json, "at", began);
	ju_set_int(gap->json, "ms", gap->ms + detection.ms);
	(void)json_object_del(gap->json, "bound");
}

/* NULL: the journal does not have it. */
static const struct interruption *find_in_journal(const struct timeline *timeline, const char *group,
						  const struct recorded_interruption *recorded)
{
	bool is_total = availability_state_find(recorded->cause) == CAUSE_CLUSTER_DOWN;

	FOR_ALL(incident, timeline->incidents)
		FOR_ALL(gap, incident->interruptions)
			if ((streq(gap->group, group) || (is_total && !*gap->group)) &&
			    overlaps(recorded, gap->at, gap->ms))
				return gap;
	return NULL;
}

static json_t *to_interruption(const char *group, const struct recorded_interruption *recorded)
{
	const char *words = availability_states[availability_state_find(recorded->cause)].words;

	return interruption_json(
		&(struct interruption){ .group = group,
					.cause = *recorded->detail ? recorded->detail : words,
					.to = recorded->has.to ? recorded->to : NULL,
					.at = recorded->at,
					.ms = recorded->ms,
					.decided_at = recorded->at,
					.recorded = true });
}

/* An interruption that the journal lacks. */
struct missing {
	int64_t at, ms;
	const char *group;
	json_t *json;
};
struct missing_list {
	struct missing *v;
	size_t n;
};

/* The programs of one group are often interrupted together. */
static bool is_listed(const struct missing_list *list, const char *group,
		      const struct recorded_interruption *recorded)
{
	for (size_t i = 0; i < list->n; i++)
		if (llabs(list->v[i].at - recorded->at) <= TIMELINE_SLACK_MS &&
		    llabs(list->v[i].ms - recorded->ms) <= TIMELINE_SLACK_MS &&
		    streq(list->v[i].group, group))
			return true;
	return false;
}

static void compare_service(const struct timeline *timeline, const struct service_availability *service,
			    int64_t until_ms, struct missing_list *list)
{
	_cleanup_json_ json_t *all = availability_interruptions(service, until_ms);
	size_t of_others = list->n;

	FOR_EACH_READ(recorded_interruption, recorded, all) {
		const struct interruption *gap = find_in_journal(timeline, service->group, recorded);

		if (gap)
			add_detection(gap->json, recorded->at);
		if (gap || is_listed(&(struct missing_list){ list->v, of_others }, service->group, recorded))
			continue;
		list->v = xrealloc(list->v, (list->n + 1) * sizeof *list->v);
		list->v[list->n++] = (struct missing){ recorded->at, recorded->ms, service->group,
						       to_interruption(service->group, recorded) };
	}
}

static int by_time(const void *a, const void *b)
{
	int64_t x = ((const struct missing *)a)->at, y = ((const struct missing *)b)->at;

	return (x > y) - (x < y);
}

static json_t *new_incident(const struct missing *first)
{
	_cleanup_shape_ const struct interruption *gap = interruption_read(first->json);

	return incident_json(&(struct incident){
		.at = gap->at, .ms = gap->ms, .title = gap->cause, .has.interruptions = true });
}

/* Each goes to the incident in which it begins, or which reports its end, as for a pause.  Else it begins a
 * new one. */
static void add_missing(json_t *story, const struct missing_list *list)
{
	_cleanup_shape_ const struct timeline *timeline = timeline_read(story);
	const struct incident **next = timeline->incidents.v;
	json_t *merged = json_array(), *own = NULL;
	int64_t own_at = 0;

	for (const struct missing *m = list->v; m < list->v + list->n; m++) {
		for (; next && *next && TIMELINE_END(*next) + TIMELINE_SLACK_MS < m->at; next++)
			ju_push(merged, json_incref((*next)->json));
		if (next && *next &&
		    (*next)->at <= m->at + MIN(m->ms, INT64_C(5) * TIMELINE_GAP_MS) + TIMELINE_SLACK_MS &&
		    ((*next)->at <= m->at || TIMELINE_END(m) <= TIMELINE_END(*next) + TIMELINE_SLACK_MS)) {
			ju_push(json_object_get((*next)->json, "interruptions"), m->json);
			continue;
		}
		if (!own || m->at > own_at + TIMELINE_GAP_MS) {
			ju_push(merged, own = new_incident(m));
			own_at = m->at;
		}
		ju_push(json_object_get(own, "interruptions"), m->json);
	}
	for (; next && *next; next++)
		ju_push(merged, json_incref((*next)->json));
	ju_set_new(story, "incidents", merged);
}

void timeline_add_record(json_t *story, const struct availability_reply *record)
{
	_cleanup_shape_ const struct timeline *timeline = timeline_read(story);
	struct missing_list list = { 0 };

	FOR_ALL(service, record->services)
		compare_service(timeline, service, record->until, &list);
	if (!list.n)
		return;
	qsort(list.v, list.n, sizeof *list.v, by_time);
	add_missing(story, &list);
	free(list.v);
}
