#include "node/clusterd/rejoin.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <time.h>

#include "base/log.h"
#include "base/paths.h"
#include "node/clusterd/leftovers.h"
#include "node/clusterd/mounts.h"
#include "node/clusterd/quarantine_file.h"
#include "node/failfastd/failfast.h"
#include "node/failfastd/panic.h"

#define FD_VARIABLE	"PARHELION_REJOIN_FD"
#define REASON_VARIABLE "PARHELION_REJOIN_REASON"
#define LAST_WRITES_MS	10 /* for the journal, and for answers to clients */
#define LOG_FLUSH_MS	200

static _Noreturn void give_up(struct node *node, const char *why)
{
	_cleanup_free_ char *reason = xasprintf("Cannot rejoin: %s", why);

	node_panic_now(node, reason);
}

static void mask_stop_signals(int how)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGTERM);
	sigaddset(&set, SIGINT);
	(void)pthread_sigmask(how, &set, NULL);
}

void rejoin_allow_signals(void)
{
	mask_stop_signals(SIG_UNBLOCK);
}

void rejoin_prepare(struct node *node, char **argv)
{
	node->argv = argv;
	if (getenv(FD_VARIABLE))
		(void)prctl(PR_SET_NAME, "clusterd"); /* the kernel has named it "exe" */
	(void)mounts_read(&node->mounts);	      /* if this fails, each mount counts as new */
}

/* ---- the old process ---- */

/* The program that runs, not the one that is installed: failfastd stays the same, too. */
static void replace_process(uv_timer_t *timer)
{
	struct node *node = timer->data;
	_cleanup_free_ char *fd = xasprintf("%d", node->failfast_fd);

	bus_free(TAKE_PTR(node->bus), true);
	if (node->net)
		netstate_end(node->net);
	log_flush(LOG_FLUSH_MS);
	mask_stop_signals(SIG_BLOCK);
	if (node->stopping)
		(void)raise(SIGTERM);		/* for the next process */
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1); /* so that it finds the orphans of the children */
	(void)close_range(3, ~0U, CLOSE_RANGE_CLOEXEC);
	if (setenv(FD_VARIABLE, fd, 1) == 0 && fcntl(node->failfast_fd, F_SETFD, 0) == 0)
		execv("/proc/self/exe", node->argv);
	give_up(node, strerror(errno));
}

void rejoin_begin(struct node *node, const char *reason)
{
	_cleanup_free_ char *new_mount = NULL;
	int r;

	if (node->failfast_fd < 0)
		node_panic_now(node, reason);
	if (bus_hangs(node->bus))
		node_panic_now(node, "The interconnect is lost on this node (corosync hangs); aborting.");
	node->off = true;
	leaselink_stop(node->lease);
	log_tagged("Cluster.CMM", LOG_WARNING, "This node ends its services and joins again: %s", reason);
	r = failfast_begin_rejoin(node->failfast_fd);
	if (r < 0)
		give_up(node, r == -EBUSY ? "this node cannot be parked" : "failfastd does not answer");
	(void)setenv(REASON_VARIABLE, reason, 1);
	new_mount = mounts_find_new(&node->mounts);
	if (new_mount)
		give_up(node, new_mount);
	node->log_state = LOG_LEAVING;
	uv_timer_stop(&node->connect);
	uv_update_time(node->loop);
	uv_timer_init(node->loop, &node->rejoin);
	node->rejoin.data = node;
	uv_timer_start(&node->rejoin, replace_process, LAST_WRITES_MS, 0);
}

/* ---- the new process ---- */

/* A line is "2026-03-01T10:15:00Z REASON".  The system log has the reason, too, so errors do not matter. */
static void note_reason(const char *reason)
{
	_cleanup_close_ int fd =
		open(path_state(PATH_REJOIN_LOG), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
	time_t now = time(NULL);
	char when[32] = "";
	struct tm tm;

	if (gmtime_r(&now, &tm))
		(void)strftime(when, sizeof when, "%Y-%m-%dT%H:%M:%SZ", &tm);
	(void)dprintf(fd, "%s %s\n", when, reason);
}

void rejoin_finish(struct node *node)
{
	const char *fd = getenv(FD_VARIABLE), *reason = getenv(REASON_VARIABLE);
	struct err err = { 0 };
	int r;

	if (!fd)
		return;
	node->failfast_fd = (int)strtol(fd, NULL, 10);
	(void)fcntl(node->failfast_fd, F_SETFD, FD_CLOEXEC);
	if (node_panic_init(getenv("PARHELION_PANIC"), &err) < 0 || leftovers_remove(&err) < 0)
		give_up(node, err.text);
	(void)prctl(PR_SET_CHILD_SUBREAPER, 0);
	note_reason(reason ? reason : "");
	quarantine_file_end(node); /* this was no crash */
	/* The helper that looks up names is started next, and must not inherit real-time priority. */
	(void)sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){ 0 });
	(void)unsetenv(FD_VARIABLE);
	(void)unsetenv(REASON_VARIABLE);
	r = failfast_end_rejoin(node->failfast_fd);
	if (r < 0)
		give_up(node, "failfastd does not answer");
	log_notice("the services of this node are ended, and its addresses are removed");
}
