#include "node/clusterd/rejoin.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/paths.h"
#include "node/clusterd/disk/quarantine_file.h"
#include "node/clusterd/leftovers.h"
#include "node/clusterd/waiting_room.h"
#include "node/failfastd/failfast.h"
#include "node/failfastd/panic.h"
#include "node/footprint/undo.h"

#define FD_VARIABLE	"PARHELION_REJOIN_FD"
#define REASON_VARIABLE "PARHELION_REJOIN_REASON"
#define UNDO_VARIABLE	"PARHELION_REJOIN_UNDO" /* a descriptor; the file has what must be undone, as JSON */
#define SPACE_VARIABLE	"PARHELION_AWAITS_SPACE"
#define COROSYNC_WAIT_S 30
#define LAST_WRITES_MS	15 /* for the journal, and for answers to clients */
#define LOG_FLUSH_MS	200

[[noreturn]] static void give_up(struct node *node, const char *why)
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
	if (getenv(FD_VARIABLE) || getenv(SPACE_VARIABLE))
		(void)prctl(PR_SET_NAME, "clusterd"); /* the kernel has named it "exe" */
}

/* ---- the old process ---- */

static bool pass_on(const char *variable, int fd)
{
	_cleanup_free_ char *text = xasprintf("%d", fd);

	return setenv(variable, text, 1) == 0 && fcntl(fd, F_SETFD, 0) == 0;
}

/* The program that runs, not the one that is installed: failfastd stays the same, too.  The exec waits for
 * each thread that waits for the disk.  A node with data cannot wait, because of its second deadline. */
static void replace_process(uv_timer_t *timer)
{
	struct node *node = timer->data;
	int undo_fd = memfd_create("undo", MFD_CLOEXEC);

	bus_abandon(node->bus); /* a request to corosync could wait beyond the second deadline */
	json_object_set(node->undo, "blame", (json_t *)footprint_blame(node->footprint));
	if (undo_fd < 0 || json_dumpfd(node->undo, undo_fd, 0) < 0 || lseek(undo_fd, 0, SEEK_SET) < 0)
		give_up(node, "no memory to note what must be undone");
	if (node->net)
		netstate_end(node->net);
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1); /* so that it finds the orphans of the children */
	if (!leaselink_holds_data(node->lease) && !node->stopping)
		waiting_room_await_disk(node);
	log_flush(LOG_FLUSH_MS);
	mask_stop_signals(SIG_BLOCK);
	if (node->stopping)
		(void)raise(SIGTERM); /* for the next process */
	(void)close_range(3, ~0U, CLOSE_RANGE_CLOEXEC);
	if (pass_on(FD_VARIABLE, node->failfast_fd) && pass_on(UNDO_VARIABLE, undo_fd))
		execv("/proc/self/exe", node->argv);
	give_up(node, strerror(errno));
}

void rejoin_begin(struct node *node, const char *reason, const json_t *plan)
{
	int r;

	if (node->failfast_fd < 0)
		node_panic_now(node, reason);
	if (!node->footprint)
		give_up(node, "what the services have done to the kernel is not known");
	node->off = true;
	leaselink_stop(node->lease);
	log_tagged("Cluster.CMM", LOG_WARNING, "This node ends its services and joins again: %s", reason);
	r = failfast_begin_rejoin(node->failfast_fd);
	if (r < 0)
		give_up(node, r == -EBUSY ? "this node cannot be parked" : "failfastd does not answer");
	(void)setenv(REASON_VARIABLE, reason, 1);
	node->undo = ju_pack("{sO,sI}", "plan", plan, "private_network",
			     (json_int_t)footprints_private_network(node));
	node->log_state = LOG_LEAVING;
	uv_timer_stop(&node->connect);
	uv_update_time(node->loop);
	uv_timer_init(node->loop, &node->rejoin);
	node->rejoin.data = node;
	uv_timer_start(&node->rejoin, replace_process, LAST_WRITES_MS, 0);
}

void rejoin_with_space(struct node *node)
{
	node_let_go(node);
	if (node->scaler)
		scaler_end(node->scaler);
	log_flush(LOG_FLUSH_MS);
	mask_stop_signals(SIG_BLOCK);
	if (node->stopping)
		(void)raise(SIGTERM); /* for the next process */
	(void)close_range(3, ~0U, CLOSE_RANGE_CLOEXEC);
	if (setenv(SPACE_VARIABLE, "", 1) == 0)
		execv("/proc/self/exe", node->argv);
	exit(1);
}

/* ---- the new process ---- */

static void await_space(struct node *node)
{
	(void)unsetenv(SPACE_VARIABLE);
	(void)sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){ 0 });
	waiting_room_await_space(node);
	quarantine_file_end(node); /* this was no crash */
	if (node->stopping)
		exit(0);
}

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

/* Checks first, because the end of a process can write to a disk, too. */
static int undo_all(struct err *err)
{
	_cleanup_close_ int fd = (int)strtol(getenv(UNDO_VARIABLE) ?: "-1", NULL, 10);
	_cleanup_json_ json_t *undo = json_loadfd(fd, 0, NULL), *disks = json_object();
	_cleanup_shape_ const struct undo_plan *plan = undo_plan_read(ju_obj(undo, "plan"));
	const struct look_settings settings = { (uint32_t)ju_int(undo, "private_network", 0), disks };
	json_t *blame = ju_obj(undo, "blame");
	int r = blame ? footprint_check_undo(blame, &settings, plan, err)
		      : err_set(err, -EBADMSG, "the list of what must be undone is lost");

	if (r == 0)
		r = leftovers_remove(err);
	return r < 0 ? r : footprint_undo(blame, &settings, plan, err);
}

static void *ask_corosync(void *unused)
{
	bus_cpg_await_corosync();
	return NULL;
}

/* The node holds nothing now, so it can wait.  Only a reboot starts another corosync. */
static void await_corosync(struct node *node)
{
	bool is_first = true;
	pthread_t thread;

	if (pthread_create(&thread, NULL, ask_corosync, NULL) != 0)
		return;
	for (int64_t end_ms = monotonic_ms() + COROSYNC_WAIT_S * 1000L; monotonic_ms() < end_ms;
	     is_first = false) {
		const struct timespec until = { .tv_sec = (time_t)(clock_ms(CLOCK_MONOTONIC) / 1000 + 2) };

		if (pthread_clockjoin_np(thread, NULL, CLOCK_MONOTONIC, &until) == 0)
			return;
		if (is_first)
			log_warn("corosync does not answer; this node waits up to %d s for it",
				 COROSYNC_WAIT_S);
		(void)failfast_alive(node->failfast_fd,
				     clock_ns(CLOCK_MONOTONIC) + FAILFAST_REJOIN_MS * 1000000ull);
	}
	node_panic_now(node, "The interconnect is lost on this node (corosync hangs); aborting.");
}

void rejoin_finish(struct node *node)
{
	_cleanup_free_ char *reason = xstrdup(getenv(REASON_VARIABLE) ?: "");
	const char *fd = getenv(FD_VARIABLE);
	struct err err = { 0 };
	int r;

	if (getenv(SPACE_VARIABLE))
		await_space(node);
	if (!fd)
		return;
	node->failfast_fd = (int)strtol(fd, NULL, 10);
	(void)fcntl(node->failfast_fd, F_SETFD, FD_CLOEXEC);
	if (node_panic_init(getenv("PARHELION_PANIC"), &err) < 0 || undo_all(&err) < 0)
		give_up(node, err.text);
	node_release_incarnation(); /* only now: until then pmfd guards failfastd */
	(void)prctl(PR_SET_CHILD_SUBREAPER, 0);
	/* The helper that looks up names is started next, and must not inherit real-time priority. */
	(void)sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){ 0 });
	(void)unsetenv(FD_VARIABLE);
	(void)unsetenv(UNDO_VARIABLE);
	(void)unsetenv(REASON_VARIABLE);
	r = failfast_end_rejoin(node->failfast_fd);
	if (r < 0)
		give_up(node, "failfastd does not answer");
	waiting_room_await_disk(node); /* only now: the second deadline is over */
	if (node->stopping)
		node_exit(node, 0);
	note_reason(reason);
	quarantine_file_end(node); /* this was no crash */
	log_notice("the services of this node are ended, and its addresses are removed");
	await_corosync(node);
}
