#include "observe/availability/totals.h"

#include "base/shapes/cluster.h"

struct totals {
	const struct totals_query *query;
	int64_t ms[STATE_COUNT];
	int64_t interruptions;
	enum availability_state last;
	json_t *spans; /* NULL: not wanted */
};

static void add_span(struct totals *totals, enum availability_state state, const char *detail,
		     int64_t from_ms, int64_t to_ms)
{
	const struct totals_query *q = totals->query;
	struct availability_span span = { .at = MAX(from_ms, q->since_ms),
					  .state = availability_states[state].name,
					  .detail =
						  q->hides_details && state != STATE_SERVING ? "" : detail };

	span.ms = MIN(to_ms, q->until_ms) - span.at;
	if (span.ms <= 0)
		return;
	totals->ms[state] += span.ms;
	totals->interruptions += state_is_interruption(state) && !state_is_interruption(totals->last);
	totals->last = state;
	if (totals->spans && state != STATE_REMOVED)
		ju_push(totals->spans, availability_span_json(&span));
}

static bool begins_with_silence(enum availability_state state)
{
	return state == CAUSE_NODE_FAILURE || state == CAUSE_NODE_PAUSE || state == CAUSE_CLUSTER_DOWN;
}

/* An interruption that is dated back to before a sign of service is written 1 ms after it.  So that sign was
 * false, and the interruption before it has gone on. */
static bool is_taken_back(const struct transition *before, const struct transition *t,
			  const struct transition *next)
{
	return state_is_interruption(before->state) && t->state == STATE_SERVING &&
	       state_is_interruption(next->state) && next->at == t->at + 1;
}

static void add_spans(struct totals *totals, const struct service_record *record)
{
	const struct totals_query *q = totals->query;
	char nothing[] = "";
	struct transition open = { 0, STATE_REMOVED, nothing }, before = open;
	int64_t known_ms;

	for (const struct transition *t = record->v; t < record->v + record->n; t++) {
		if (t + 1 < record->v + record->n && is_taken_back(&open, t, t + 1))
			continue;
		if (t->state != STATE_PARKED) {
			add_span(totals, open.state, open.detail, open.at, t->at);
			before = open;
			open = *t;
		} else if (before.state == STATE_SERVING && begins_with_silence(open.state)) {
			add_span(totals, before.state, before.detail, open.at, t->at);
			before = open;
			open.at = t->at;
		}
	}
	known_ms = open.state == STATE_REMOVED ? q->until_ms : MAX(q->known_ms, open.at);
	add_span(totals, open.state, open.detail, open.at, known_ms);
	add_span(totals, STATE_UNKNOWN, "", known_ms, q->until_ms);
}

json_t *totals_of(const struct service_record *record, const struct totals_query *q)
{
	struct totals totals = { q, .spans = q->wants_spans ? json_array() : NULL };
	_cleanup_json_ json_t *lost = json_object();
	json_t *json;

	add_spans(&totals, record);
	for (enum availability_state cause = CAUSE_FIRST; cause < STATE_COUNT; cause++)
		if (totals.ms[cause])
			ju_set_int(lost, availability_states[cause].name, totals.ms[cause]);
	json = service_availability_json(
		&(struct service_availability){ .name = record->name,
						.group = record->group,
						.since = MAX(record->v[0].at, q->since_ms),
						.served_ms = totals.ms[STATE_SERVING],
						.unknown_ms = totals.ms[STATE_UNKNOWN],
						.lost_ms = lost,
						.interruptions = totals.interruptions });
	if (totals.spans)
		ju_set_new(json, "spans", totals.spans);
	return json;
}
