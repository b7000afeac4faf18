/* PARHELION.job.  Its scheduler runs under pmfd on the node of the group, and is the parent of each run. */
#pragma once
#include "api/lib/method.h"

#define SERVICE_EXEC (PARHELION_PREFIX "/lib/sc/service_exec")
#define GRACE_MS     5000 /* between SIGTERM and SIGKILL for a run that is stopped */

struct run_end {
	const char *outcome;
	char how[64];
};

struct run {
	pid_t pid; /* 0: the command has ended */
	int status;
	int64_t began_ms, limit_s; /* monotonic; 0: no limit */
};

/* Returns after SIGTERM or an error. */
int job_scheduler(struct method *m, struct err *err);

/* run.c.  Call this first; it blocks SIGTERM. */
void runs_prepare(void);
/* Waits at most this long for SIGTERM.  True: it has come, now or before. */
bool is_stopped(int64_t wait_ms);
/* Starts the command.  False: that is impossible, and *ret says why. */
bool run_begin(const struct method *m, struct run *run, struct run_end *ret);
/* Waits at most this long for its end.  True: it has ended, and so have all processes that it has started. */
bool run_await(struct run *run, int64_t wait_ms, struct run_end *ret);
