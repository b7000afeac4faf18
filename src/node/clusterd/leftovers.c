#include "node/clusterd/leftovers.h"

#include <errno.h>
#include <ftw.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>

#include "base/disk_trial.h"
#include "base/paths.h"
#include "base/scan.h"
#include "base/varlink.h"
#include "network/net/dispatch/kernel.h"
#include "network/net/guard.h"
#include "network/net/plumb.h"
#include "network/net/syn_hold.h"

#define CHILDREN_END_MS 2000
#define PMFD_ANSWER_MS	INT32_MAX /* failfastd has the deadline, which allows for a stalled disk */
#define OPEN_DIRS_MAX	8

/* Files and directories in which clusterd and the agents note what runs on this node. */
static const char *const run_state[] = {
	"/run/cluster/logical-hostname",
	"/run/cluster/hastorageplus",
	"/run/cluster/mariadb-starting",
	"/run/cluster/nfs",
	"/run/cluster/ocf",
	"/run/cluster/samba",
	"/run/resource-agents",
};

/* This process adopts their orphans, so it ends these, too. */
static int end_children(struct err *err)
{
	for (unsigned waited_ms = 0; waited_ms < CHILDREN_END_MS;
	     waited_ms += waited_ms < DISK_STALL_MS || !disk_trial_ask().stalls) {
		pid_t reaped;

		kill_children();
		do
			reaped = waitpid(-1, NULL, WNOHANG);
		while (reaped > 0);
		if (reaped < 0 && errno == ECHILD)
			return 0;
		(void)poll(NULL, 0, 1);
	}
	return err_set(err, -ETIMEDOUT, "a child of clusterd does not end");
}

/* pmfd starts again after the first call.  The answer to the second shows that it is back. */
static int end_services(struct err *err)
{
	const char *socket = path_state(PATH_PMFD_SOCK);
	int r = vl_call_sync(socket, "org.parhelion.Pmf.EndAll", NULL, PMFD_ANSWER_MS, NULL, NULL, err);

	return r < 0 ? r
		     : vl_call_sync(socket, "org.parhelion.Pmf.Query", NULL, PMFD_ANSWER_MS, NULL, NULL, err);
}

/* The directory at the top stays, with its owner and mode. */
static int remove_entry(const char *path, const struct stat *st, int type, struct FTW *at)
{
	return (at->level == 0 && type == FTW_DP) || remove(path) == 0 ? 0 : -1;
}

static int remove_state(const char *path, struct err *err)
{
	if (nftw(path, remove_entry, OPEN_DIRS_MAX, FTW_DEPTH | FTW_PHYS | FTW_MOUNT) == 0 || errno == ENOENT)
		return 0;
	return err_set(err, -errno, "cannot empty %s: %s", path, strerror(errno));
}

int leftovers_remove(struct err *err)
{
	_cleanup_free_ char *alertd_mark = xasprintf("/run/cluster/alertd.%d", (int)getpid());
	_cleanup_close_ int holds = syn_holds_open();
	int r = end_children(err);

	if (r == 0)
		r = end_services(err);
	if (r == 0)
		r = net_guarded_remove(err);
	syn_holds_end_all(holds);
	(void)net_unplumb(NULL, NULL); /* no packet depends on it */
	if (r == 0)
		r = dispatch_kernel_detach_all(err);
	for (size_t i = 0; r == 0 && i < ARRAY_SIZE(run_state); i++)
		r = remove_state(run_state[i], err);
	return r < 0 ? r : remove_state(alertd_mark, err);
}
