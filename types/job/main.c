/* The methods. */
#include <rgm/libdsdev.h>
#include <signal.h>
#include <stdio.h>

#include "api/dsdl/pmf_client.h"
#include "base/crontab.h"
#include "base/program.h"
#include "job/job.h"

#define RECORD_MS   2000 /* for the scheduler to record an interruption; else the next one does */
#define HALF_YEAR_S (183 * 86400L)

static int start(struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = pmf_tag_of(m->rg, m->rs, 0, "svc");

	return pmf_start_program(m, tag, "scheduler", err);
}

static int stop(struct method *m, struct err *err)
{
	_cleanup_free_ char *tag = pmf_tag_of(m->rg, m->rs, 0, "svc");

	return pmf_stop(tag, SIGTERM, GRACE_MS + RECORD_MS, NULL) == 0 ? 0 : pmf_stop(tag, SIGKILL, -1, err);
}

/* Nodes in different zones would each have their own time for a daily run.  The date is fixed, so that nodes
 * that look in different seconds agree. */
static void print_zone(void)
{
	const time_t january = 1767225600;
	char winter[8], summer[8];
	struct tm tm;

	(void)strftime(winter, sizeof winter, "%z", localtime_r(&january, &tm));
	(void)strftime(summer, sizeof summer, "%z", localtime_r(&(time_t){ january + HALF_YEAR_S }, &tm));
	(void)printf("same: the time zone is %s in January and %s in July\n", winter, summer);
}

static bool is_found_by_usual_path(const struct method *m)
{
	char program[SCDS_CMD_SIZE] = "";

	(void)scds_check_command(method_str(m, "Job_command", ""), program,
				 sizeof program); /* only for the name */
	return !*method_str(m, "Environment_file", "") && !strchr(program, '/');
}

/* The program, directory and variables of a job that runs with a service may be on the storage of that
 * service. */
static int validate(struct method *m, struct err *err)
{
	int r = method_load(m, err);
	bool is_alone = !*method_str(m, "Resource_dependencies_offline_restart", "");
	const char *const check[] = { SERVICE_EXEC,
				      is_alone || is_found_by_usual_path(m) ? "check" : "check-user",
				      method_str(m, "User", ""),
				      is_alone ? method_str(m, "Working_directory", "") : "",
				      method_str(m, "Environment_file", ""),
				      method_str(m, "Job_command", ""),
				      NULL };
	struct crontab schedule;
	int status = 0;

	r = r ?: crontab_parse(method_str(m, "Schedule", ""), &schedule, err);
	r = r ?: program_run(check, NULL, &status, err);
	if (r < 0)
		return r;
	if (status)
		exit(1); /* it has said why */
	print_zone();
	return 0;
}

int main(int argc, char **argv)
{
	static const struct method_row methods[] = {
		{ "job_start", start },
		{ "job_stop", stop },
		{ "job_validate", validate },
		{ "job_scheduler", job_scheduler },
	};

	return method_main(argc, argv, methods, ARRAY_SIZE(methods));
}
