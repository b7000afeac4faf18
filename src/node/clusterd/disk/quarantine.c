/* The file has one line for each start: the wall clock in ms and the kind (a number).  The line "quarantined" is there while this node is
 * quarantined.  An orderly stop removes the file.  So if it lists a start, that start ended in a crash.
 *
 * The clock may be wrong at boot.  A start in the future is not counted: else a start with a clock that was ahead would count for a long time. */
#include "node/clusterd/disk/quarantine.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/infrastructure.h"
#include "base/json.h"

static unsigned number_of(const json_t *table, enum infra_cluster_field field, unsigned dflt, unsigned max)
{
	const char *text = infra_cluster(table, field);

	return *text ? (unsigned)MIN(strtoul(text, NULL, 10), (unsigned long)max) : dflt;
}

struct quarantine_rule quarantine_rule_of(const json_t *table)
{
	return (struct quarantine_rule) {
		.deaths = number_of(table, CLUSTER_QUARANTINE_DEATHS, QUARANTINE_DEATHS_DEFAULT, QUARANTINE_DEATHS_MAX),
		.minutes = number_of(table, CLUSTER_QUARANTINE_MINUTES, QUARANTINE_MINUTES_DEFAULT, QUARANTINE_MINUTES_MAX),
	};
}

static void add(struct quarantine *q, struct quarantine_start start)
{
	if (q->count == ARRAY_SIZE(q->start)) {         /* drop the oldest: the list is longer than any rule needs */
		memmove(q->start, q->start + 1, (q->count - 1) * sizeof q->start[0]);
		q->count--;
	}
	q->start[q->count++] = start;
}

bool quarantine_read(struct quarantine *q, const char *text)
{
	struct strlist lines = { 0 };
	bool whole = true;

	*q = (struct quarantine) { 0 };
	if (!text)
		return true;
	strlist_split(&lines, text, "\n");
	for (size_t i = 0; i < lines.n; i++) {
		int64_t wall_ms;
		unsigned kind;

		if (streq(lines.v[i], "quarantined"))
			q->on = true;
		else if (sscanf(lines.v[i], "%" SCNd64 " %u", &wall_ms, &kind) == 2 && kind < START_KIND_COUNT)
			add(q, (struct quarantine_start) { wall_ms, (enum quarantine_kind)kind });
		else if (*lines.v[i])
			whole = false;
	}
	strlist_done(&lines);
	return whole && *text;
}

char *quarantine_text(const struct quarantine *q)
{
	struct buf b = { 0 };

	for (unsigned i = 0; i < q->count; i++)
		buf_printf(&b, "%" PRId64 " %d\n", q->start[i].wall_ms, q->start[i].kind);
	if (q->on)
		buf_puts(&b, "quarantined\n");
	return buf_take(&b);
}

unsigned quarantine_deaths(const struct quarantine *q, struct quarantine_rule rule, int64_t wall_ms)
{
	int64_t since = wall_ms - (int64_t)rule.minutes * 60000;
	unsigned n = 0;

	for (unsigned i = 0; i < q->count; i++)
		n += q->start[i].kind == START_RETURNED && q->start[i].wall_ms >= since && q->start[i].wall_ms <= wall_ms;
	return n;
}

bool quarantine_started(struct quarantine *q, struct quarantine_rule rule, int64_t wall_ms)
{
	bool died = q->count > 0 && !q->on;

	add(q, (struct quarantine_start) { wall_ms, died ? START_AFTER_DEATH : START_IN_ORDER });
	if (rule.deaths == 0)
		q->on = false;          /* the rule is switched off, so an existing quarantine ends, too */
	else if (died && quarantine_deaths(q, rule, wall_ms) >= rule.deaths)
		q->on = true;
	return q->on;
}

bool quarantine_returned(struct quarantine *q)
{
	struct quarantine_start *last = q->count ? &q->start[q->count - 1] : NULL;

	if (!last || last->kind != START_AFTER_DEATH)
		return false;
	last->kind = START_RETURNED;
	return true;
}

void quarantine_lift(struct quarantine *q, int64_t wall_ms)
{
	*q = (struct quarantine) { 0 };
	add(q, (struct quarantine_start) { wall_ms, START_IN_ORDER });
}
