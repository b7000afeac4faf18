#include "node/pmfd/guard.h"

#include <errno.h>
#include <linux/sockios.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/resource.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/paths.h"
#include "node/failfastd/failfast.h"
#include "node/failfastd/panic.h"

/* If pmfd hangs, no service on this node can be stopped, so none may start elsewhere.  The lease is long,
 * because pmfd has no real-time priority, and a node that is only busy must not panic. */
#define LEASE_MS 5000
#define LOOK_MS	 250
#define LATE_MS	 500
/* clusterd waits 0.5 s for a failfastd that hangs, and should come first.  Looks are counted, not the time,
 * so that a pause of the machine does not look like a hang. */
#define HANG_LOOKS 4

/* It exists from before clusterd starts anything until its orderly stop. */
#define INCARNATION_FILE "/run/cluster/incarnation"
#define DIED		 "Failfast: Aborting because \"failfastd\" died."
#define HANGS		 "Failfast: Aborting because \"failfastd\" hangs, and clusterd has not ended this node."

struct guard {
	struct pmf *pmf;
	const struct failfast_shown *shown;
	uv_poll_t connection;
	uv_timer_t look;
	uint64_t renewed_ns;
	unsigned unread_looks; /* in a row, at which failfastd had not read our last message */
};

static void panic_if_in_cluster(const char *reason)
{
	if (access(path_state(INCARNATION_FILE), F_OK) == 0)
		node_panic(reason);
}

/* Outside the cluster pmfd exits: a new failfastd would not know it. */
static void on_closed(uv_poll_t *handle, int status, int events)
{
	struct guard *g = handle->data;

	panic_if_in_cluster(DIED);
	log_err("failfastd has died; this node is not in the cluster, so it does not panic");
	(void)uv_poll_stop(handle);
	(void)uv_timer_stop(&g->look);
	uv_stop(handle->loop);
}

/* If this fails, failfastd is dead or hangs. */
static void renew(struct guard *g)
{
	g->renewed_ns = clock_ns(CLOCK_MONOTONIC);
	(void)failfast_alive(g->pmf->failfast_fd, g->renewed_ns + LEASE_MS * NS_PER_MS);
}

static void on_look(uv_timer_t *timer)
{
	struct guard *g = timer->data;
	int fd = g->pmf->failfast_fd, unread = 0;

	(void)ioctl(fd, SIOCOUTQ, &unread);
	g->unread_looks = unread ? g->unread_looks + 1 : 0;
	if (g->unread_looks >= HANG_LOOKS &&
	    atomic_load(&g->shown->until_ns) <= clock_ns(CLOCK_MONOTONIC_RAW))
		panic_if_in_cluster(HANGS);
	renew(g);
}

void guard_progress(struct pmf *pmf)
{
	if (pmf->guard && clock_ns(CLOCK_MONOTONIC) > pmf->guard->renewed_ns + LATE_MS * NS_PER_MS)
		renew(pmf->guard);
}

/* A test that runs the daemons on a host must not reset it. */
static const char *back_end(void)
{
	const char *name = getenv("PARHELION_PANIC");

	return (!name || !*name) && getenv("PARHELION_ROOT") ? "log" : name;
}

/* pmfd competes with all processes of the services.  With an equal share, a busy node would starve it past
 * its lease.  Its children get the usual priority.  A priority set by the administrator stays. */
static void raise_priority(void)
{
	if (getpriority(PRIO_PROCESS, 0) == 0 &&
	    (sched_getscheduler(0) & ~SCHED_RESET_ON_FORK) == SCHED_OTHER &&
	    sched_setscheduler(0, SCHED_OTHER | SCHED_RESET_ON_FORK, &(struct sched_param){ 0 }) == 0)
		(void)setpriority(PRIO_PROCESS, 0, PRIO_MIN); /* pmfd works without it */
}

int guard_begin(struct pmf *pmf, bool restarted, struct err *err)
{
	const struct failfast_shown *shown = NULL;
	struct guard *g;
	int r;

	pmf->failfast_fd = -1;
	if (getenv("PARHELION_NO_FAILFAST"))
		return 0;
	r = node_panic_init(back_end(), err);
	if (r < 0)
		return r;
	r = pmf->failfast_fd = failfast_register("pmfd", 0, err);
	if (r >= 0)
		r = failfast_show(pmf->failfast_fd, &shown, err);
	if (r < 0 && restarted)
		panic_if_in_cluster(r == -ETIMEDOUT || r == -EAGAIN ? HANGS : DIED);
	if (r < 0)
		return r;
	g = pmf->guard = xcalloc(1, sizeof *g);
	g->pmf = pmf;
	g->shown = shown;
	raise_priority();
	g->connection.data = g->look.data = g;
	r = uv_poll_init(pmf->loop, &g->connection, pmf->failfast_fd);
	assert(r == 0);
	(void)ioctl(pmf->failfast_fd, FIONBIO, &(int){ 0 });	       /* our calls wait for their answers */
	(void)uv_poll_start(&g->connection, UV_DISCONNECT, on_closed); /* cannot fail on fresh handles */
	(void)uv_timer_init(pmf->loop, &g->look);
	(void)uv_timer_start(&g->look, on_look, 0, LOOK_MS);
	return 0;
}

void guard_end(struct pmf *pmf)
{
	int r = pmf->guard ? failfast_goodbye(pmf->failfast_fd) : 0;

	if (r == 0)
		return;
	panic_if_in_cluster(r == -ETIMEDOUT ? HANGS : DIED);
	log_err("cannot unregister from failfastd: %s", strerror(-r));
}
