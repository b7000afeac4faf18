/* cluster job list.  The last run comes from the record of the job, and the next one from its scheduler. */
#include <stdio.h>
#include <time.h>

#include "cmd/common/cl_print.h"
#include "cmd/common/client.h"
#include "cmd/jobs/job.h"
#include "core/ops/job_record.h"
#include "observe/events/status.h"

/* NULL: the job is offline. */
static const char *node_of(const struct resource_status *job)
{
	FOR_ALL(on, job->nodes)
		if (resource_runs_on(on))
			return on->node;
	return NULL;
}

/* Only the next scheduler records an interruption, and an offline job has none.  NULL: there was no run. */
static json_t *last_run_json(const struct resource_status *job, const struct job_record *r)
{
	const struct resource_on_node *there = FIND(job->nodes, node, r->node);
	bool is_gone = streq(r->outcome, JOB_RUNNING) && (!there || streq(there->state, "OFFLINE"));

	if (!*r->outcome)
		return NULL;
	return ju_pack("{sI,sI,so?,ss,ss,ss,sI}", "due", (json_int_t)r->due, "began", (json_int_t)r->began,
		       "ended", r->ended ? json_integer(r->ended) : NULL, "node", r->node, "outcome",
		       is_gone ? JOB_INTERRUPTED : r->outcome, "how", r->how, "tries", (json_int_t)r->tries);
}

static json_t *job_json(const struct objects *objects, const struct resource_config *job, const json_t *table)
{
	_cleanup_shape_ const struct job_record *record = job_record_get(table, job->name);
	const struct resource_status *status = resource_status(objects, job->name);
	const char *node = node_of(status), *with = job_partner(objects, job);
	int64_t next_ms = node ? strtoll(ju_str(status->values, "next", "0"), NULL, 10) : 0;

	return ju_pack("{ss,ss,ss,ss?,ss?,so?,so?,sI}", "name", job->name, "schedule",
		       resource_prop(job, "Schedule")->value, "command",
		       resource_prop(job, "Job_command")->value, "with", *with ? with : NULL, "node", node,
		       "last", last_run_json(status, record), "next", next_ms ? json_integer(next_ms) : NULL,
		       "interruptions", (json_int_t)record->interruptions);
}

static void add_time(struct cl_table *table, int64_t ms, const char *without)
{
	char text[32] = "";
	struct tm tm;

	(void)strftime(text, sizeof text, "%F %H:%M", localtime_r(&(time_t){ ms / 1000 }, &tm));
	cl_cell(table, ms ? text : without);
}

static void print_jobs(const json_t *jobs)
{
	static const struct cl_column columns[] = { { "Job", 8 },	{ "Schedule", 12 }, { "With", 6 },
						    { "Last Run", 18 }, { "On", 7 },	    { "Outcome", 9 },
						    { "Next Run", 18 } };
	struct cl_table table = { columns, ARRAY_SIZE(columns) };
	json_t *job;
	size_t i;

	json_array_foreach(jobs, i, job) {
		const json_t *last = ju_obj(job, "last");

		cl_cell(&table, ju_str(job, "name", ""));
		cl_cell(&table, ju_str(job, "schedule", ""));
		cl_cell(&table, ju_str(job, "with", "-"));
		add_time(&table, ju_int(last, "began", 0), "never");
		cl_cell(&table, ju_str(last, "node", "-"));
		cl_cell(&table, ju_str(last, "outcome", "-"));
		add_time(&table, ju_int(job, "next", 0), ju_str(job, "node", NULL) ? "-" : "offline");
	}
	cl_table_print(&table);
}

int cluster_job_list(const struct cmdline *line)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_shape_ const struct get_table_reply *table = NULL;
	_cleanup_json_ json_t *jobs = json_array();
	int r = objects_read(line, &objects) ?: job_records_read(line, &table);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(group, objects.config->groups)
		FOR_ALL(resource, group->resources)
			if (resource_is_job(resource))
				ju_push(jobs, job_json(&objects, resource, table ? table->data : NULL));
	if (cmdline_has(line, OPT_JSON))
		print_json(jobs);
	else if (json_array_size(jobs))
		print_jobs(jobs);
	else
		(void)puts("There are no jobs.  To make one: cluster job add");
	return EXIT_OK;
}
