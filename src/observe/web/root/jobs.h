/* Runs webd-job for one request.  It gets its order on standard input, and prints an HTTP status, a blank and the body of the answer. */
#pragma once
#include <uv.h>

#include "base/json.h"

/* Runs once.  status 0: the job has crashed, has timed out, or its answer is too large.  body: borrowed. */
typedef void (*job_done_fn)(void *ctx, unsigned status, const char *body);

/* Negative errno: the job has not started, and done does not run. */
int job_start(uv_loop_t *loop, const json_t *order, unsigned limit_s, job_done_fn done, void *ctx);
/* The environment for all programs that webd starts. */
char **job_environment(void);
