/* Each turn reads the record of the job, and takes one step.  The cluster refuses a step that is based on an
 * old record, so the scheduler keeps no state of its own. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/crontab.h"
#include "core/ops/job_record.h"
#include "job/job.h"

#define TURN_MS	   5000 /* the longest wait before new properties or a clock step are seen */
#define AGAIN_MS   1000
#define OVERDUE_MS 600000 /* a shorter run is never overdue */

struct when {
	char text[48];
};

static struct when when(int64_t ms)
{
	struct when w = { "" };
	struct tm tm;

	(void)strftime(w.text, sizeof w.text, "%F %H:%M %Z", localtime_r(&(time_t){ ms / 1000 }, &tm));
	return w;
}

static scha_err_t ask_for(const struct method *m, const char *op, int64_t due_ms, json_t *request /* taken */)
{
	ju_set_str(request, "op", op);
	ju_set_str(request, "rs", m->rs);
	ju_set_int(request, "due", due_ms);
	return ask_cluster(ASK_CLUSTER("Request"), ju_pack("{so}", "request", request), ASK_TIMEOUT_MS, NULL,
			   NULL);
}

/* NULL: the cluster does not answer.  Before the first job the table is missing, and the record is empty. */
static const struct job_record *read_record(const struct method *m)
{
	_cleanup_shape_ const struct get_table_reply *table = NULL;
	_cleanup_free_ char *key = xasprintf(JOB_KEY "%s", m->rs);
	scha_err_t e = ASK_READ("GetTable", ju_pack("{ss,ss}", "table", SERVICE_TABLE, "key", key),
				get_table_reply, &table, NULL);

	return e == SCHA_ERR_NOERR || e == SCHA_ERR_INVAL ? job_record_get(table ? table->data : NULL, m->rs)
							  : NULL;
}

static int64_t next_due(const struct crontab *schedule, const struct job_record *record, int64_t now_ms)
{
	int64_t next_ms = crontab_next(schedule, MAX(job_runs_after(record, now_ms), now_ms) / 1000) * 1000;

	return job_may_begin(record, next_ms) ? next_ms : crontab_next(schedule, record->after / 1000) * 1000;
}

/* ---- what people see ---- */

static char *last_run_text(const struct job_record *r)
{
	if (!*r->outcome)
		return xstrdup("It has not run yet");
	if (streq(r->outcome, JOB_RUNNING))
		return xasprintf("It runs on %s since %s", r->node, when(r->began).text);
	if (streq(r->outcome, JOB_OK))
		return xasprintf("Last run: %s on %s, succeeded after %" PRId64 " s", when(r->began).text,
				 r->node, (r->ended - r->began + 500) / 1000);
	return xasprintf("Last run: %s on %s, %s (%s)", when(r->began).text, r->node, r->outcome, r->how);
}

static void set_number(json_t *values, const char *name, int64_t n)
{
	_cleanup_free_ char *text = xasprintf("%" PRId64, n);

	ju_set_str(values, name, text);
}

static bool is_bad(const struct job_record *r)
{
	return streq(r->outcome, JOB_FAILED) || streq(r->outcome, JOB_INTERRUPTED);
}

/* It keeps a later run from beginning. */
static bool is_overdue(const struct crontab *schedule, const struct job_record *r)
{
	return streq(r->outcome, JOB_RUNNING) &&
	       realtime_ms() > MAX(crontab_next(schedule, r->began / 1000) * 1000, r->began + OVERDUE_MS);
}

static bool is_published(const struct method *m, const char *text)
{
	const struct resource_instance *here = FIND(m->resource->nodes, node, m->resource->self);

	return here && streq(here->message, text);
}

/* Only a change is published, because each is a message to all nodes.  was_bad: of the run before one that is
 * under way; the problem lasts until a run has succeeded. */
static void publish(const struct method *m, const struct crontab *schedule, const struct job_record *r,
		    bool was_bad)
{
	static char *told;
	int64_t next_ms = next_due(schedule, r, realtime_ms());
	bool overdue = is_overdue(schedule, r);
	_cleanup_free_ char *last = last_run_text(r),
			    *text = overdue ? xasprintf("%s, and holds up the next run.", last)
					    : xasprintf("%s. Next run: %s.", last, when(next_ms).text);
	_cleanup_json_ json_t *values =
		ju_pack("{ss,ss,ss}", "outcome", r->outcome, "how", r->how, "node", r->node);
	bool is_new = !told || !streq(told, text);

	if (!is_new && is_published(m, text))
		return;
	set_number(values, "due", r->due);
	set_number(values, "began", r->began);
	set_number(values, "ended", r->ended);
	set_number(values, "next", next_ms);
	set_number(values, "interruptions", r->interruptions);
	if (overdue)
		ju_set_str(values, "overdue", "yes");
	method_publish(m, is_bad(r) || was_bad || overdue ? SCHA_RSSTATUS_DEGRADED : SCHA_RSSTATUS_OK, text,
		       NULL, values);
	if (is_new)
		(void)dprintf(STDOUT_FILENO, "-- %s\n", text);
	free(told);
	told = TAKE_PTR(text);
}

static void publish_anew(const struct method *m, const struct crontab *schedule, bool was_bad)
{
	_cleanup_shape_ const struct job_record *record = read_record(m);

	if (record)
		publish(m, schedule, record, was_bad);
}

/* ---- the steps ---- */

/* If the scheduler is stopped meanwhile, the next one records an interruption. */
static void end_run(const struct method *m, const struct crontab *schedule, int64_t due_ms,
		    struct run_end end)
{
	json_int_t now_ms = realtime_ms();
	scha_err_t e;

	do
		e = ask_for(m, "job_end", due_ms,
			    ju_pack("{ss,ss,sI}", "kind", end.outcome, "text", end.how, "at", now_ms));
	while (e != SCHA_ERR_NOERR && e != SCHA_ERR_SEQID && !is_stopped(AGAIN_MS));
	publish_anew(m, schedule, false);
}

static bool run(const struct method *m, const struct crontab *schedule, const struct job_record *last,
		int64_t due_ms, bool again)
{
	const struct job_record begun = { .outcome = JOB_RUNNING, .began = realtime_ms() };
	bool was_overdue = false;
	struct run_end end;
	struct run command;

	if (ask_for(m, "job_begin", due_ms,
		    ju_pack("{sb,sI}", "again", again, "at", (json_int_t)realtime_ms())) != SCHA_ERR_NOERR)
		return false;
	publish_anew(m, schedule, is_bad(last));
	for (bool runs = run_begin(m, &command, &end); runs && !run_await(&command, TURN_MS, &end);)
		if (!was_overdue && is_overdue(schedule, &begun)) {
			was_overdue = true;
			publish_anew(m, schedule, true);
		}
	end_run(m, schedule, due_ms, end);
	return true;
}

/* Returns the pause before the next turn.  However many runs were missed, only the last one is due. */
static int64_t take_step(const struct method *m, const struct crontab *schedule, const struct job_record *r)
{
	const char *text = method_str(m, "Schedule", "");
	int64_t now_ms = realtime_ms(),
		due_ms = crontab_latest(schedule, job_runs_after(r, now_ms) / 1000, now_ms / 1000) * 1000;

	if (streq(r->outcome, JOB_RUNNING)) {
		end_run(m, schedule, r->due,
			(struct run_end){ JOB_INTERRUPTED, "its node or its scheduler has ended" });
		return 0;
	}
	if (!streq(r->schedule, text))
		return ask_for(m, "job_schedule", now_ms, ju_pack("{ss}", "text", text)) ? AGAIN_MS : 0;
	if (due_ms)
		return run(m, schedule, r, due_ms, false) ? 0 : AGAIN_MS;
	if (r->requested)
		return run(m, schedule, r, r->requested, false) ? 0 : AGAIN_MS;
	if (job_may_repeat(r) && method_bool(m, "Repeat_interrupted", false))
		return run(m, schedule, r, r->due, true) ? 0 : AGAIN_MS;
	publish(m, schedule, r, false);
	return MIN(next_due(schedule, r, now_ms) - now_ms, (int64_t)TURN_MS);
}

/* A run may need its service, so none begins before the cluster has the resource online. */
int job_scheduler(struct method *m, struct err *err)
{
	runs_prepare();
	for (int64_t pause_ms = 0; !is_stopped(pause_ms);) {
		_cleanup_shape_ const struct job_record *record =
			method_load(m, NULL) == 0 && method_is_online(m) ? read_record(m) : NULL;
		struct crontab schedule;

		tzset();
		if (record && crontab_parse(method_str(m, "Schedule", ""), &schedule, err) < 0) {
			method_status(m, SCHA_RSSTATUS_FAULTED, err->text);
			return -EINVAL;
		}
		pause_ms = record ? take_step(m, &schedule, record) : AGAIN_MS / 10;
	}
	return 0;
}
