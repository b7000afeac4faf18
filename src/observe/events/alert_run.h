/* Runs one alert program for one event; docs/events.md says what the program gets. */
#pragma once
#include <uv.h>

#include "base/shapes/cluster.h"

#include "base/err.h"

/* Programs run as root, so no other user may be able to change them: not the file, not a link to it, not a directory above them.
 * *ret_real: the path without links; caller frees.  Negative errno: err says what is wrong, and the cure. */
int alert_check(const char *path, char **ret_real, struct err *err);

/* event, status (the reply of Status): borrowed.  done runs once, later, in the loop; failure NULL: the program has exited with 0.
 * Its process group is killed after ALERT_LIMIT_MS. */
void alert_run(uv_loop_t *loop, const char *path, const struct event *event, const struct status_reply *status,
	       void (*done)(void *ctx, const char *failure), void *ctx);
