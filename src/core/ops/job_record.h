/* Which runs of a job may still begin.  Pure.
 *
 * A run is named by the time at which it is due.  The record has `after`, the highest such time so far, and
 * only a later run may begin.  So none begins twice, whatever the clocks and the nodes do.
 *
 * A clock that was years ahead would thus end the job for years.  So the record also has the longest recent
 * gap between two runs.  No run of that gap has begun, so they may when a clock has gone back into it. */
#pragma once
#include "core/ops/service_state.h"

#define JOB_RUNNING	"running"
#define JOB_OK		"ok"
#define JOB_FAILED	"failed"
#define JOB_INTERRUPTED "interrupted"
#define JOB_TRIES	3 /* of a run that is repeated after interruptions: it may be their cause */

/* An empty record if there is none.  The caller calls shape_free(). */
const struct job_record *job_record_get(const json_t *table, const char *job);
void job_record_put(json_t *table, const char *job, const struct job_record *record);

/* At this time of a clock, runs may begin that are due after the result. */
int64_t job_runs_after(const struct job_record *record, int64_t now_ms);
bool job_may_begin(const struct job_record *record, int64_t due_ms);
bool job_may_repeat(const struct job_record *record);
/* No run that is due up to this time may begin any more. */
void job_pass(struct job_record *record, int64_t due_ms);
