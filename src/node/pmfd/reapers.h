/* The reapers of runs (base/reaper.h).  A reaper is a fork of pmfd that starts the program, and reports its
 * end.  If no process is left then, it can take the next program, which saves a fork and an exit. */
#pragma once
#include <uv.h>

#include "node/pmfd/spawn.h"

struct run_reaper {
	pid_t pid;
	int fd; /* does not block; has one struct run_end for each program */
};

struct run_end {
	pid_t program; /* or a negative errno */
	int status;
	bool is_idle; /* the reaper has no child; else it ends with the last one */
};

/* Of `spawn`, `caller` and `keep_groups` must be unset.  0, or a negative errno. */
int reapers_start(const struct spawn *spawn, struct run_reaper *ret);
/* Takes an idle reaper that no signal was sent to.  It ends if no program comes soon. */
void reapers_keep(uv_loop_t *loop, struct run_reaper reaper);
