/* The options and forms of "cluster job", for the table in cluster.c. */
#pragma once
#include "cmd/jobs/job.h"
#include "cmd/services/service.h"

/* clang-format off */
static const struct option_info job_add_options[] = {
	{ OPT_SCHEDULE, "schedule", "SCHEDULE", "when it runs, as in crontab: \"30 2 * * *\", or a word such as @daily" },
	{ OPT_RUN, "run", "COMMAND", "shell command of a run" },
	{ OPT_WITH, "with", "SERVICE|DATABASE", "run it only on the node of this service, or of the primary of this database" },
	{ OPT_USER, "user", "USER", "the user who runs it (default: root)" },
	{ OPT_DIR, "dir", "DIRECTORY", "its working directory" },
	{ OPT_ENV_FILE, "env-file", "FILE", "a file on each node, with its variables as NAME=VALUE" },
	{ OPT_REPEAT, "repeat-interrupted", NULL, "start a run again if a move or a failure has interrupted it" },
	{ OPT_TIME_LIMIT, "time-limit", "TIME", "stop a run after this time, such as 90s, 30m or 2h; 0: never (the default)" },
	{ 'n', "node", "NODE[,..]", "nodes in order of preference (default: all nodes)" },
	{ 'p', "property", "NAME=VALUE", "another property of PARHELION.job(5)", true },
	{ '5', "dry-run", NULL, "only print and check the commands" },
	{ OPT_JSON, "json", NULL, "with --dry-run: print the changes as JSON" },
};
static const struct form job_add_forms[] = {
	{ "s6", "wudeRTnp52", NULL, PRIVILEGE_CHANGE, "run a command on a schedule, once in the cluster; prints the commands it runs",
	  cluster_job_add, NULL, { "JOB", 1, 1 }, .plans = true },
};
static const struct form job_set_forms[] = {
	{ "", "s6udeRTp52", NULL, PRIVILEGE_CHANGE, "change a job, from its next run on", cluster_job_set, NULL, { "JOB", 1, 1 }, .plans = true },
};
static const struct form job_run_forms[] = {
	{ "", "", NULL, PRIVILEGE_CHANGE, "run a job now, and wait for the end of that run", cluster_job_run, NULL, { "JOB", 1, 1 } },
};
static const struct option_info job_remove_options[] = {
	{ '5', "dry-run", NULL, "only print and check the commands" },
	{ OPT_JSON, "json", NULL, "with --dry-run: print the changes as JSON" },
};
static const struct form job_remove_forms[] = {
	{ "", "52", NULL, PRIVILEGE_CHANGE, "remove a job; a run that is under way is stopped", cluster_job_remove, NULL,
	  { "JOB", 1, 1 }, .plans = true },
};
static const struct form job_list_forms[] = {
	{ "", "2", NULL, PRIVILEGE_NONE, "list the jobs, with their last and next runs", cluster_job_list },
};
static const struct form job_log_forms[] = {
	{ "", "nl", NULL, PRIVILEGE_CHANGE, "show the last runs of a job with their output, from all its nodes", cluster_job_log,
	  NULL, { "JOB", 1, 1 } },
};
/* clang-format on */
