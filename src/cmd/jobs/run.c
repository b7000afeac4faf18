/* cluster job run: asks for a run, and watches it. */
#include <poll.h>
#include <stdio.h>

#include "base/clock.h"
#include "cmd/common/client.h"
#include "cmd/databases/operation.h"
#include "cmd/jobs/job.h"
#include "core/ops/job_record.h"

#define LOOK_MS 250

/* False: the run has not ended. */
static bool tell_end(const struct cmdline *line, const char *what, const struct job_record *r, int64_t due_ms,
		     int *ret)
{
	_cleanup_free_ char *why = NULL;

	if (r->requested == due_ms || (r->due == due_ms && streq(r->outcome, JOB_RUNNING)))
		return false;
	if (r->due != due_ms) {
		why = xstrdup(
			"another run has begun, so the end of this one is not known; see cluster job log");
	} else if (!streq(r->outcome, JOB_OK)) {
		why = xasprintf("the run on %s has not succeeded (%s); see cluster job log %s", r->node,
				r->how, line->operands.v[0]);
	} else {
		(void)printf("The run on %s has succeeded.\n", r->node);
	}
	*ret = why ? command_failed(line, EXIT_STATE, what, why) : EXIT_OK;
	return true;
}

static int await_end(const struct cmdline *line, const char *what, int64_t due_ms)
{
	_cleanup_free_ char *key = xasprintf(JOB_KEY "%s", line->operands.v[0]);

	for (;;) {
		_cleanup_shape_ const struct get_table_reply *table = NULL;
		int r = CLIENT_READ(line, "watch the run", "GetTable",
				    ju_pack("{ss,ss}", "table", SERVICE_TABLE, "key", key), get_table_reply,
				    &table);
		_cleanup_shape_ const struct job_record *record =
			job_record_get(table ? table->data : NULL, line->operands.v[0]);
		bool is_gone = false;

		if (r != EXIT_OK || tell_end(line, what, record, due_ms, &r))
			return r;
		(void)client_probe(line, "org.parhelion.Cluster.GetResource",
				   ju_pack("{ss}", "resource", line->operands.v[0]),
				   &is_gone); /* the next look reports errors */
		if (is_gone)
			return command_failed(line, EXIT_NO_OBJECT, what, "the job was removed");
		if (client_time_left(line) <= 2 * LOOK_MS)
			return command_undecided(line, EXIT_TIMEOUT, what,
						 "the run goes on; see cluster job list");
		(void)poll(NULL, 0, LOOK_MS);
	}
}

int cluster_job_run(const struct cmdline *given)
{
	const struct cmdline patient = cmdline_without_deadline(given), *line = &patient;
	const char *name = line->operands.v[0];
	_cleanup_free_ char *what = xasprintf("run job %s", name);
	_cleanup_(objects_done) struct objects objects = { 0 };
	json_int_t due_ms = realtime_ms() | 1; /* never a whole minute */
	int r = job_read(line, what, &objects);

	if (r != EXIT_OK)
		return r;
	r = request_run(line, ju_pack("{ss,ss,sI}", "op", "job_run", "rs", name, "due", due_ms), "%s", what);
	return r ?: await_end(line, what, due_ms);
}
