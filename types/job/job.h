/* PARHELION.job.  Its scheduler runs under pmfd on the node of the group, and is the parent of each run. */
#pragma once
#include "api/lib/method.h"

#define SERVICE_EXEC (PARHELION_PREFIX "/lib/sc/service_exec")
#define GRACE_MS     5000 /* between SIGTERM and SIGKILL for a run that is stopped */

struct run_end {
	const char *outcome;
	char how[64];
};

/* Returns after SIGTERM or an error. */
int job_scheduler(struct method *m, struct err *err);

/* run.c.  Call this first; it blocks SIGTERM. */
void runs_prepare(void);
/* Waits at most this long for SIGTERM.  True: it has come, now or before. */
bool is_stopped(int64_t wait_ms);
/* Runs the command.  When that has ended, so have all processes that it has started. */
struct run_end run_command(const struct method *m);
