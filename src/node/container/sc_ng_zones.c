/* sc_ng_zones: makes the container that it runs in a node of the cluster.  It starts pmfd and joins; on SIGTERM it leaves in order.  It can be the
 * first process of the container. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/service_clock.h"
#include "base/varlink.h"

#define MACHINE_SOCK PATH_CONTAINER_MACHINE "/clusterd.sock"
#define RETRY_MS     500        /* while the cluster software of the machine does not run */
#define CONNECT_MS   5000
#define CLOCK_RUNS_MS 1500      /* after each turn of the loop, which comes every RETRY_MS */

struct membership {
	struct vl_conn *conn;           /* with the open call of Join; NULL: none */
	bool joined;
	struct err told;                /* the last reason in the log */
};

/* Agents and commands find the socket of the machine at the usual place. */
static int link_sockets(struct err *err)
{
	static const char *const links[][2] = { { MACHINE_SOCK, PATH_CLUSTERD_SOCK },
						{ MACHINE_SOCK VL_ROOT_SUFFIX, PATH_CLUSTERD_SOCK VL_ROOT_SUFFIX } };
	struct vl_conn *other;

	if (access(PATH_CONTAINER_MACHINE, F_OK) < 0)
		return err_set(err, -ENOENT, "%s does not exist: run sc_ng_zones in a container, and mount %s/NAME of its machine there",
			       PATH_CONTAINER_MACHINE, PATH_CONTAINERS);
	if (access(PATH_CONTAINER_MACHINE, W_OK) == 0)
		return err_set(err, -EPERM, "%s is writable: mount it read-only", PATH_CONTAINER_MACHINE);
	if (vl_conn_open(PATH_PMFD_SOCK, CONNECT_MS, &other, NULL) == 0) {
		vl_conn_close(other);
		return err_set(err, -EEXIST, "a pmfd runs here already: start sc_ng_zones once, in a container with a /run of its own");
	}
	(void)path_mkdirs("/run/cluster", 0755);        /* if it fails, so does symlink() */
	for (size_t i = 0; i < ARRAY_SIZE(links); i++) {
		(void)unlink(links[i][1]);
		if (symlink(links[i][0], links[i][1]) < 0)
			return err_set(err, -errno, "cannot make %s: %s", links[i][1], strerror(errno));
	}
	return 0;
}

static int open_clock(struct service_clock **ret, struct err *err)
{
	*ret = service_clock_own();
	return *ret ? 0 : err_set(err, -EIO, "cannot map " SERVICE_CLOCK_FILE ": %s", strerror(errno));
}

/* Returns its pid when it is ready. */
static pid_t start_pmfd(struct err *err)
{
	int ready[2];
	pid_t pid;
	char byte;

	if (pipe(ready) < 0 || (pid = fork()) < 0)
		return err_set(err, -errno, "cannot start pmfd: %s", strerror(errno));
	if (pid == 0) {
		close(ready[0]);
		(void)setsid();                                 /* Ctrl-C must not end it before the services have stopped */
		(void)setenv("PARHELION_READY_FD", xasprintf("%d", ready[1]), 1);
		(void)setenv("PARHELION_NO_FAILFAST", "1", 1);  /* sc_zonesd watches it */
		(void)setenv("PMF_LISTEN", "none", 1);
		execl(PREFIX_SC "/pmfd", PREFIX_SC "/pmfd", (char *)NULL);
		log_err("cannot run " PREFIX_SC "/pmfd: %s", strerror(errno));
		_exit(127);
	}
	close(ready[1]);
	if (read(ready[0], &byte, 1) != 1)
		pid = err_set(err, -EIO, "pmfd did not start");
	close(ready[0]);
	return pid;
}

static void note_absence(struct membership *m, const struct err *why)
{
	if (m->conn)
		vl_conn_close(m->conn);
	if (!streq(m->told.text, why->text))
		log_warn("this container is no node now, and waits for its machine: %s", why->text);
	*m = (struct membership) { .told = *why };
}

static void ask_to_join(struct membership *m)
{
	struct err err = { 0 };

	if (vl_conn_open(MACHINE_SOCK, CONNECT_MS, &m->conn, &err) < 0 || vl_conn_send(m->conn, "org.parhelion.Container.Join", NULL, true, &err) < 0)
		note_absence(m, &err);
}

static void read_reply(struct membership *m)
{
	_cleanup_json_ json_t *reply = NULL;
	_cleanup_free_ char *error = NULL;
	struct err err = { 0 };
	bool continues;

	if (vl_conn_recv(m->conn, -1, &reply, &error, &continues, &err) < 0) {
		note_absence(m, &err);
		return;
	}
	*m = (struct membership) { .conn = m->conn, .joined = true };
	log_notice("this container has joined the cluster");
}

/* Returns the exit code. */
static int leave(const struct membership *m, pid_t pmfd)
{
	struct err err = { 0 };

	if (m->joined && vl_call_sync(MACHINE_SOCK, "org.parhelion.Container.Leave", NULL, -1, NULL, NULL, &err) < 0) {
		log_err("cannot leave the cluster in order, so the machine ends this container: %s", err.text);
		return 1;
	}
	(void)kill(pmfd, SIGTERM);
	(void)waitpid(pmfd, NULL, 0);
	return 0;
}

/* This process is frozen while the machine is parked.  So the clock of the services soon stands still then, and their time limits with it. */
static void wind_clock(struct service_clock *clock, bool for_ever)
{
	uint64_t now_ns = clock_ns(CLOCK_MONOTONIC);

	service_clock_run_until(clock, now_ns, for_ever ? 0 : now_ns + CLOCK_RUNS_MS * NS_PER_MS);
}

static int run(pid_t pmfd, int signals, struct service_clock *clock)
{
	struct membership m = { 0 };

	for (ask_to_join(&m); ; ) {
		struct pollfd fds[] = { { .fd = signals, .events = POLLIN }, { .fd = m.conn ? vl_conn_fd(m.conn) : -1, .events = POLLIN } };
		struct signalfd_siginfo info;

		wind_clock(clock, !m.joined);
		if (poll(fds, ARRAY_SIZE(fds), RETRY_MS) == 0 && !m.conn)
			ask_to_join(&m);
		if (fds[1].revents)
			read_reply(&m);
		if (fds[0].revents && read(signals, &info, sizeof info) == sizeof info && info.ssi_signo != SIGCHLD) {
			wind_clock(clock, true);
			return leave(&m, pmfd);
		}
		for (pid_t pid; (pid = waitpid(-1, NULL, WNOHANG)) > 0; )
			if (pid == pmfd) {
				log_err("pmfd has ended, so the machine ends this container");
				return 1;
			}
	}
}

int main(int argc, char **argv)
{
	struct err err = { 0 };
	struct service_clock *clock;
	sigset_t set;
	pid_t pmfd;

	log_open("Cluster.RGM.sc_ng_zones");
	if (argc > 1) {
		fprintf(stderr, "usage: sc_ng_zones: makes the container that it runs in a node of the cluster\n");
		return 2;
	}
	if (link_sockets(&err) < 0 || open_clock(&clock, &err) < 0 || (pmfd = start_pmfd(&err)) < 0) {
		fprintf(stderr, "sc_ng_zones: %s\n", err.text);
		return 1;
	}
	sigemptyset(&set);
	sigaddset(&set, SIGCHLD);
	sigaddset(&set, SIGINT);
	sigaddset(&set, SIGTERM);
	(void)sigprocmask(SIG_BLOCK, &set, NULL);
	return run(pmfd, signalfd(-1, &set, SFD_CLOEXEC), clock);
}
