#include "core/ops/job_record.h"

#define STEP_MS	    INT64_C(3600000)   /* a clock that is less behind is waited for */
#define GAP_KEPT_MS INT64_C(604800000) /* after a week, a shorter gap replaces a longer one */

const struct job_record *job_record_get(const json_t *table, const char *job)
{
	_cleanup_json_ json_t *json = json_loads(ju_strf(table, "", JOB_KEY "%s", job), 0, NULL);

	return job_record_read(json);
}

void job_record_put(json_t *table, const char *job, const struct job_record *record)
{
	_cleanup_json_ json_t *json = job_record_json(record);
	_cleanup_free_ char *text = ju_dump(json);

	ju_set_strf(table, text, JOB_KEY "%s", job);
}

static bool is_in_gap(const struct job_record *record, int64_t ms)
{
	return record->gap_from < ms && ms < record->gap_to;
}

int64_t job_runs_after(const struct job_record *record, int64_t now_ms)
{
	return now_ms < record->after - STEP_MS && record->gap_from <= now_ms && now_ms < record->gap_to
		       ? record->gap_from
		       : record->after;
}

bool job_may_begin(const struct job_record *record, int64_t due_ms)
{
	return due_ms > record->after || is_in_gap(record, due_ms);
}

bool job_may_repeat(const struct job_record *record)
{
	return streq(record->outcome, JOB_INTERRUPTED) && record->tries < JOB_TRIES;
}

void job_pass(struct job_record *record, int64_t due_ms)
{
	if (is_in_gap(record, due_ms))
		record->gap_from = due_ms;
	if (due_ms <= record->after)
		return;
	if (record->after && (due_ms - record->after > record->gap_to - record->gap_from ||
			      due_ms - record->gap_to > GAP_KEPT_MS)) {
		record->gap_from = record->after;
		record->gap_to = due_ms;
	}
	record->after = due_ms;
}
