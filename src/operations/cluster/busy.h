/* The runs of jobs and the backups that a stop of a node would break off.  Pure. */
#pragma once
#include "observe/events/status.h"

/* {"job NAME": a text that differs from run to run, "the backup of NAME": ...}; caller decrefs. */
json_t *node_busy_with(const struct status_reply *status, const char *node);
