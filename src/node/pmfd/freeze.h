/* Freezes a cgroup while its processes get a signal.  No handler runs before the thaw, so the processes
 * that a handler starts do not get the signal. */
#pragma once

struct freeze {
	int cgroup_fd; /* -1: nothing is frozen */
	bool has_raised_priority;
};

/* Does nothing if cgroup_fd is -1, or for KILL, STOP and CONT.  The caller has real-time priority until
 * freeze_end(), so it must not fork. */
struct freeze freeze_begin(int cgroup_fd, int sig);
void freeze_end(const struct freeze *freeze);
