#include "node/pmfd/freeze.h"

#include <sched.h>
#include <signal.h>

#include "node/pmfd/cgroup.h"

#define PRIORITY 1 /* below clusterd, corosync and failfastd */

static bool set_policy(int policy, int priority)
{
	policy |= sched_getscheduler(0) & SCHED_RESET_ON_FORK; /* see guard.c */
	return sched_setscheduler(0, policy, &(struct sched_param){ .sched_priority = priority }) == 0;
}

/* A server that exits on the signal loses the requests that arrive while it is frozen.  Real-time priority
 * keeps that time short on a busy machine.
 * There is no need to wait for the frozen state: a process enters the freezer before it takes a signal. */
struct freeze freeze_begin(int cgroup_fd, int sig)
{
	struct freeze freeze = { .cgroup_fd = -1 };

	if (cgroup_fd < 0 || sig == SIGKILL || sig == SIGSTOP || sig == SIGCONT)
		return freeze;
	freeze.has_raised_priority = (sched_getscheduler(0) & ~SCHED_RESET_ON_FORK) == SCHED_OTHER &&
				     set_policy(SCHED_RR, PRIORITY);
	if (cgroup_freeze(cgroup_fd, true))
		freeze.cgroup_fd = cgroup_fd;
	return freeze;
}

void freeze_end(const struct freeze *freeze)
{
	if (freeze->cgroup_fd >= 0)
		(void)cgroup_freeze(freeze->cgroup_fd, false); /* fails if the cgroup is gone */
	if (freeze->has_raised_priority)
		(void)set_policy(SCHED_OTHER, 0); /* lowering the priority cannot fail */
}
