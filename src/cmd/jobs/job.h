/* cluster job: commands that run on a schedule, once in the cluster.  A job is a resource of JOB_TYPE. */
#pragma once
#include "cmd/common/objects.h"

#define OPT_SCHEDULE   's'
#define OPT_REPEAT     'R'
#define OPT_TIME_LIMIT 'T'

int cluster_job_add(const struct cmdline *line);
int cluster_job_list(const struct cmdline *line);
int cluster_job_log(const struct cmdline *line);
int cluster_job_remove(const struct cmdline *line);
int cluster_job_run(const struct cmdline *line);
int cluster_job_set(const struct cmdline *line);

/* Reads the objects, and checks that the operand is a job.  EXIT_OK, or the exit code after an error message.
 */
int job_read(const struct cmdline *line, const char *what, struct objects *objects);
bool resource_is_job(const struct resource_config *resource);
/* The service or database with which the job runs; "": none. */
const char *job_partner(const struct objects *objects, const struct resource_config *job);
/* Refuses to remove a group with which a job runs, because that job would then run on any node. */
int job_check_removal(const struct cmdline *line, const struct objects *objects, const char *group,
		      const char *what);
/* Reads SERVICE_TABLE.  *ret stays NULL if the cluster has none yet. */
int job_records_read(const struct cmdline *line, const struct get_table_reply **ret);
