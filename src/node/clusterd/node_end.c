/* How a node ends: by a panic, an orderly stop or a shutdown.  And how it makes sure that it lives once in
 * each boot. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>

#include "base/breaks.h"
#include "base/log.h"
#include "base/paths.h"
#include "node/clusterd/disk/quarantine_file.h"
#include "node/clusterd/node.h"
#include "node/failfastd/failfast.h"
#include "node/failfastd/panic.h"

#define INCARNATION_FILE "/run/cluster/incarnation"

#define HALT_HOOK	   PREFIX_SC "/node-halt"
#define LAST_ANSWERS_MS	   1000 /* for clients to read their answers before the machine is switched off */
#define FAILFASTD_PANIC_MS 200	/* time for failfastd to panic this node; after that, clusterd does it */

void node_panic_now(struct node *node, const char *reason)
{
	breaks_end();
	log_tagged(NULL, LOG_CRIT, "%s", reason);
	if (node->failfast_fd < 0) {
		log_flush(20);
		_exit(1);
	}
	if (failfast_panic(node->failfast_fd, reason) == 0)
		(void)poll(NULL, 0, FAILFASTD_PANIC_MS); /* failfastd panics this node within this time */
	node_panic(reason);				 /* failfastd is dead, or hangs */
}

void node_release_incarnation(void)
{
	(void)unlink(path_state(INCARNATION_FILE));
}

void node_let_go(struct node *node)
{
	/* A corosync without a ring may never answer a request to leave.  It notices our exit instead. */
	bool is_outside =
		node->bus && !engine_is_ready(node->engine) && !cmm_in_force(engine_cmm(node->engine));

	if (!is_outside)
		bus_free(TAKE_PTR(node->bus), true);
	if (node->lease)
		leaselink_stop(node->lease);
	if (node->failfast_fd >= 0)
		(void)failfast_goodbye(node->failfast_fd);
	node_release_incarnation();
}

void node_exit(struct node *node, int code)
{
	node_let_go(node); /* first: writing the disk may take longer than the lease lasts */
	if (code == 0)
		quarantine_file_end(node);
	if (node->scaler)
		scaler_end(node->scaler);
	log_flush(1000);
	exit(code);
}

/* Replaces this process by the halt hook.  In tests it only exits, so that a developer's machine stays on. */
static void halt_machine(struct node *node)
{
	struct sched_param param = { 0 };

	log_flush(1000);
	if (node->failfast_fd < 0 || getenv("PARHELION_ROOT"))
		exit(0);
	(void)sched_setscheduler(0, SCHED_OTHER, &param); /* the hook must not inherit real-time priority */
	execl(HALT_HOOK, HALT_HOOK, (char *)NULL);
	log_err("this machine stays on: cannot run %s: %s", HALT_HOOK, strerror(errno));
	log_flush(1000);
	exit(1);
}

static void on_drained(void *ctx)
{
	halt_machine(ctx);
}
static void on_drain_time_out(uv_timer_t *timer)
{
	halt_machine(timer->data);
}

void node_switch_off(struct node *node)
{
	log_notice("the cluster is shut down; switching this machine off");
	node->off = true;
	node_let_go(node); /* first: writing the disk may take longer than the lease lasts */
	quarantine_file_end(node);
	uv_timer_stop(&node->connect);
	uv_timer_start(&node->timer, on_drain_time_out, LAST_ANSWERS_MS, 0);
	vl_server_drain(node->server, on_drained, node);
}

static void refuse_second_life(int error)
{
	log_err("cannot start: %s: %s. Another clusterd has run since this machine was booted and was not "
		"stopped cleanly; reboot the machine, "
		"because services that it started may still run",
		path_state(INCARNATION_FILE), strerror(error));
	exit(1);
}

void node_check_incarnation(void)
{
	if (access(path_state(INCARNATION_FILE), F_OK) == 0)
		refuse_second_life(EEXIST);
}

/* INCARNATION_FILE exists from the registration with failfastd until an orderly stop or the next boot.
 * A clusterd that dies before the registration has started nothing, and may be started again.  If clusterd
 * dies later, failfastd panics the node. */
void node_claim_incarnation(struct node *node)
{
	int fd;

	(void)path_mkdirs(path_state("/run/cluster"), 0755);
	fd = open(path_state(INCARNATION_FILE), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	if (fd < 0) {
		int error = errno;

		if (node->failfast_fd >= 0)
			(void)failfast_goodbye(node->failfast_fd);
		refuse_second_life(error);
	}
	dprintf(fd, "%" PRIu64 "\n", node->incarnation);
	close(fd);
}
