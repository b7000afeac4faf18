/* pmfd: connects the method runner and the tags to the socket, and registers with failfastd. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/resident.h"
#include "base/shapes/daemons.h"
#include "node/failfastd/failfast.h"
#include "node/pmfd/guard.h"
#include "node/pmfd/keep.h"
#include "node/pmfd/parking.h"
#include "node/pmfd/pmf.h"
#include "node/pmfd/pmf_varlink.h"
#include "node/pmfd/projects.h"
#include "node/pmfd/remote.h"
#include "node/pmfd/spawn.h"
#include "node/pmfd/tree.h"

static void call_end_all(struct vl_call *call, json_t *params, void *ctx);

/* The calls for methods and for parking need VL_ADMIN.  The others are open to all users, because a command runs with the rights of its caller, and
 * tag_calls.c allows only root and the owner to change a tag. */
static const struct vl_method methods[] = {
	{ PMF_ERROR("Run"),    VL_ADMIN, pmf_call_run },
	{ PMF_ERROR("KillRun"), VL_ADMIN, pmf_call_kill_run },
	{ PMF_ERROR("FreezeRun"), VL_ADMIN, pmf_call_freeze_run },
	{ PMF_ERROR("ExtendRun"), VL_ADMIN, pmf_call_extend_run },
	{ PMF_ERROR("SetProjects"), VL_ADMIN, projects_call_set },
	{ PMF_ERROR("Remains"), VL_ADMIN, pmf_call_remains },
	{ PMF_ERROR("LastOutput"), VL_ADMIN, pmf_call_last_output },
	{ PMF_ERROR("EndAll"), VL_ADMIN, call_end_all },
	{ PMF_ERROR("Cover"), VL_ADMIN, parking_call_cover },
	{ PMF_ERROR("Uncover"), VL_ADMIN, parking_call_uncover },
	{ PMF_ERROR("Start"),  VL_READ,  pmf_call_start },
	{ PMF_ERROR("Modify"), VL_READ,  pmf_call_modify },
	{ PMF_ERROR("Stop"),   VL_READ,  pmf_call_stop },
	{ PMF_ERROR("Kill"),   VL_READ,  pmf_call_kill },
	{ PMF_ERROR("Status"), VL_READ,  pmf_call_status },
	{ PMF_ERROR("Query"),  VL_READ,  pmf_call_query },
	{ PMF_ERROR("Watch"),  VL_READ,  pmf_call_watch },
};

struct signals { uv_signal_t term, intr, hup; struct pmf *pmf; bool renew; };

static void on_stop_signal(uv_signal_t *handle, int signum)
{
	uv_stop(handle->loop);
}

/* On HUP pmfd restarts by exec, and the new pmfd takes over the tags.  Not while methods run, because their callers would lose them. */
static void renew(void *ctx)
{
	struct signals *s = ctx;

	s->renew = true;
	uv_stop(s->pmf->loop);
}

static void on_hup(uv_signal_t *handle, int signum)
{
	struct signals *s = handle->data;

	if (s->pmf->run_count > 0)
		log_notice("pmfd restarts when its %zu running methods are done", s->pmf->run_count);
	pmf_when_no_runs(s->pmf, renew, s);
}

static int signals_init(uv_loop_t *loop, struct signals *s, struct pmf *pmf)
{
	sigset_t usr1;
	int r;

	*s = (struct signals) { .pmf = pmf };
	s->hup.data = s;
	(void)signal(SIGPIPE, SIG_IGN);
	sigemptyset(&usr1);
	sigaddset(&usr1, REAPER_KILL);  /* run.c: the signal must not kill a reaper that is not ready yet */
	(void)sigprocmask(SIG_BLOCK, &usr1, NULL);
	r = uv_signal_init(loop, &s->term);
	if (r == 0)
		r = uv_signal_start(&s->term, on_stop_signal, SIGTERM);
	if (r == 0)
		r = uv_signal_init(loop, &s->hup);
	if (r == 0)
		r = uv_signal_start(&s->hup, on_hup, SIGHUP);
	if (r == 0)
		r = uv_signal_init(loop, &s->intr);
	if (r == 0)
		r = uv_signal_start(&s->intr, on_stop_signal, SIGINT);
	return r;
}

static bool output_is_journal(void)
{
	const char *where = getenv("PMF_OUTPUT");

	return where && streq(where, "journal");
}

static int open_output(void)
{
	const char *path = output_is_journal() ? NULL : getenv("PMF_OUTPUT");
	int fd = path && *path ? open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0640) : -1;

	if (path && *path && fd < 0)
		log_warn("cannot open %s for the output of monitored processes: %s", path, strerror(errno));
	return fd;
}

#define KEPT_PLACE "place"              /* name of the file, in the directory of the tags */

static void place_setup(void)
{
	struct err err = { 0 };
	_cleanup_json_ json_t *json = NULL;
	_cleanup_shape_ const struct kept_place *before = NULL;

	if (keep_read(KEPT_PLACE, &json, &err) < 0 && err.code != -ENOENT)
		log_err("%s; pmfd chooses its cgroup again", err.text);
	before = kept_place_read(json);
	if (tree_setup(before->has.cgroup ? before->cgroup : NULL))
		keep_write(KEPT_PLACE, ju_pack("{s:s}", "cgroup", tree_place()));
	else
		log_info("there is no usable cgroup2; pmfd finds the processes of its tags through /proc");
}

/* NULL: not wanted, or an error.  pmfd also works without it, so an error is only logged. */
static struct remote *serve_remote(struct pmf *pmf)
{
	const char *address = getenv("PMF_LISTEN");
	struct remote *remote = NULL;
	struct err err = { 0 };
	int r;

	if (address && streq(address, "none"))
		return NULL;
	r = remote_new(pmf, address && *address ? address : NULL, &remote, &err);
	if (r < 0 && r != -ENOENT)
		log_err("%s", err.text);
	return remote;
}

/* Environment variables with the listening sockets of the previous pmfd, in the order of enum vl_entrance. */
static const char *const listen_fd_variables[VL_ENTRANCES] = { "PMF_LISTEN_FD", "PMF_LISTEN_ROOT_FD" };

/* 0: the variable is not set, so this is not a restart by HUP. */
static int inherited_listen_fd(enum vl_entrance entrance)
{
	const char *name = listen_fd_variables[entrance], *text = getenv(name);
	long fd = text ? strtol(text, NULL, 10) : 0;

	(void)unsetenv(name);
	return fd > 2 && fd < INT32_MAX ? (int)fd : 0;
}

#define IDLE_MAX_MS 1000                /* how long a reload waits for calls of connected clients, and for new tags to start */

/* New clients wait for the new pmfd from here on.  But an accepted client may be about to send a call, so this waits for the current ones.  The
 * timer of guard.c keeps the loop running. */
static int leave(struct pmf *pmf, struct vl_server *server, int ret_fds[VL_ENTRANCES])
{
	uint64_t end = clock_ms(CLOCK_MONOTONIC) + IDLE_MAX_MS;
	int r = vl_server_leave(server, ret_fds);

	while (pmf->run_count > 0 || ((vl_server_idle(server) > 0 || pmf_has_start_call(pmf)) && clock_ms(CLOCK_MONOTONIC) < end))
		(void)uv_run(pmf->loop, UV_RUN_ONCE);
	return r;
}

/* Executes the program that is installed now.  argv[0] comes from our parent; it has no slash only in tests. */
static void start_anew(char **argv, const int listen_fds[VL_ENTRANCES])
{
	sigset_t none;

	log_flush(1000);
	spawn_seal_fds(false);
	for (size_t i = 0; i < VL_ENTRANCES; i++) {
		_cleanup_free_ char *number = xasprintf("%d", listen_fds[i]);

		(void)fcntl(listen_fds[i], F_SETFD, 0);
		(void)setenv(listen_fd_variables[i], number, 1);
	}
	sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
	execvp(argv[0], argv);
	log_err("cannot execute %s: %s", argv[0], strerror(errno));
}

/* The next pmfd starts without tags, in a new cgroup.  This one does not return to its loop, which would restart the tags. */
static void call_end_all(struct vl_call *call, json_t *params, void *ctx)
{
	struct pmf *pmf = ctx;
	struct err err = { 0 };
	int listen_fds[VL_ENTRANCES], r = parking_end_all(pmf, &err);

	if (r == -EBUSY) {
		vl_error_text(call, PMF_ERROR("Failed"), "%s", err.text);
		return;
	}
	if (r < 0) {
		(void)failfast_panic(pmf->failfast_fd, err.text);       /* if this fails, the exit panics the node */
		_exit(1);
	}
	log_notice("pmfd has killed all its processes, and restarts without its %zu tags", pmf->tag_count);
	vl_reply(call, NULL);
	if (vl_server_leave(pmf->server, listen_fds) == 0) {
		guard_end(pmf);
		start_anew(pmf->argv, listen_fds);
	}
	_exit(1);                       /* clusterd gets no answer to its next call, and panics the node */
}

int main(int argc, char **argv)
{
	struct pmf pmf = { .loop = uv_default_loop(), .argv = argv, .out_fd = -1, .set_ids = geteuid() == 0 };
	struct signals signals;
	struct vl_server *server;
	struct remote *remote;
	struct names *names;
	struct err err = { 0 };
	int listen_fds[VL_ENTRANCES], r;
	bool anew = false, restarted = getenv(listen_fd_variables[VL_FOR_ALL]);

	log_open("Cluster.PMF.pmfd");
	if (argc > 1 && !(argc == 2 && streq(argv[1], "-f"))) {
		log_err("usage: pmfd [-f]");
		return 2;
	}
	if (names_new(pmf.loop, &names, &err) < 0) {
		log_err("%s", err.text);
		return 1;
	}
	r = signals_init(pmf.loop, &signals, &pmf);
	assert(r == 0);
	spawn_protect_from_oom();
	if (stay_resident() < 0)
		log_info("cannot lock memory: %s", strerror(errno));
	r = keep_setup(&err);
	if (r < 0) {
		log_err("%s", err.text);
		return 1;
	}
	place_setup();
	pmf.out_fd = open_output();
	pmf.journal = output_is_journal();
	r = pmf_adopt(&pmf, &err);
	if (r < 0) {
		log_err("%s", err.text);
		return 1;
	}
	if (r > 0)
		log_notice("took over %zu tags of the previous pmfd", pmf.tag_count);
	r = vl_server_new(pmf.loop,
			  &(struct vl_server_config) {
				  .path = path_state(PATH_PMFD_SOCK), .mode = 0666,
				  .listen_fds = { inherited_listen_fd(VL_FOR_ALL), inherited_listen_fd(VL_FOR_ROOT) },
				  .product = "Parhelion pmfd",
				  .interface = "org.parhelion.Pmf", .description = pmf_varlink,
				  .methods = methods, .method_count = ARRAY_SIZE(methods), .ctx = &pmf, .names = names,
			  },
			  &server, &err);
	if (r < 0) {
		log_err("%s", err.text);
		return 1;
	}
	remote = serve_remote(&pmf);
	if (guard_begin(&pmf, restarted, &err) < 0) {
		log_err("%s", err.text);
		vl_server_free(server);
		return 1;
	}
	pmf.server = server;
	pmf_reap_children(&pmf);
	parking_begin(&pmf, pmf.failfast_fd);
	if (log_start_thread() < 0)
		log_warn("cannot start the log thread");
	log_info("ready");
	daemon_ready();
	uv_run(pmf.loop, UV_RUN_DEFAULT);
	if (signals.renew)
		anew = leave(&pmf, server, listen_fds) == 0;
	pmf_retire_runs(&pmf, NULL);
	log_notice(signals.renew ? "pmfd restarts; it has %zu tags" : "pmfd stops; %zu tags wait for the next pmfd",
		   pmf.tag_count);
	vl_server_free(server);
	remote_close(remote);
	guard_end(&pmf);
	tree_cleanup();
	if (anew)
		start_anew(argv, listen_fds);
	log_flush(1000);
	return 0;
}
