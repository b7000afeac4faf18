/* Run: runs one program once, with a time limit, and returns its output.
 *
 * Life of a run: pmf_call_run() starts the program in its own tree -> out_readable() collects output; on a timeout, run_took_too_long() records
 * what the processes do (stuck.c) and sends signals -> child_ended() replies.  Processes that the program left behind continue.  If they still
 * hold our pipe, we continue to read and discard their output (linger).  If we closed the pipe, a daemon would die of SIGPIPE at its next line.
 *
 * A reaper (reapers.h) stands between pmfd and the program, outside its cgroup.  It adopts the orphans, so that all processes can be found
 * below it, in whatever cgroup they are.  It passes the exit status on, and stays until the last of them has ended.
 *
 * Invariant: run->call is NULL after the reply, or after the client has disconnected, and never before. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/project.h"
#include "node/pmfd/guard.h"
#include "node/pmfd/parking.h"
#include "node/pmfd/pmf.h"
#include "node/pmfd/reapers.h"
#include "node/pmfd/stale_owner.h"
#include "node/pmfd/spawn.h"
#include "node/pmfd/stuck.h"
#include "node/pmfd/tree.h"

#define OUTPUT_MAX (64u << 10)
#define DRAIN_MAX  (1u << 20)           /* bytes read after the end of the program; a daemon that floods the pipe must not delay the reply */
#define KILL_AFTER_MS 5000
#define MOVE_AFTER_MS 200               /* see child_ended() */

struct run {
	struct pmf    *pmf;
	struct run    *next;            /* in pmf->runs */
	struct vl_call *call;
	char          *name, *id;       /* id: for KillRun and FreezeRun; NULL: none */
	char          *of;              /* resource that the method belongs to (stale_owner.h); NULL: none */
	struct tree    tree;
	struct run_reaper reaper;       /* pid 0: it has gone on to other runs */
	int            out_fd, report_fd;
	uv_poll_t      child, out;
	struct pmf_limit limit;
	int            handles;
	struct buf     output;
	uint64_t       truncated;
	uint64_t       begun_ns;
	int64_t        started_ms;
	bool           timed_out, aborted, killed, ended, lingers;
	struct stuck  *stuck;           /* not NULL: its processes are being examined */
	json_t        *seen;            /* what they were doing at the timeout; NULL: no timeout */
};

static void fd_done(int *fd)
{
	if (*fd >= 0)
		close(*fd);
	*fd = -1;
}

static void run_release(uv_handle_t *handle)
{
	struct run *run = handle->data;

	if (--run->handles > 0)
		return;
	fd_done(&run->out_fd);
	fd_done(&run->report_fd);
	fd_done(&run->reaper.fd);
	tree_free(&run->tree);
	buf_done(&run->output);
	json_decref(run->seen);
	free(run->name);
	free(run->id);
	free(run->of);
	if (run->lingers)
		run->pmf->linger_count--;
	free(run);
}

static void run_close_output(struct run *run)
{
	if (!uv_is_closing((uv_handle_t *)&run->out))
		uv_close((uv_handle_t *)&run->out, run_release);
}

/* Reads one piece of output.  False: end of the output, or no data now. */
static bool run_read(struct run *run, bool *ret_eof)
{
	char chunk[16384];
	ssize_t n = read(run->out_fd, chunk, sizeof chunk);
	size_t keep;

	*ret_eof = n == 0 || (n < 0 && errno != EAGAIN && errno != EINTR);
	if (n <= 0)
		return false;
	if (run->ended)
		return true;
	keep = MIN((size_t)n, OUTPUT_MAX - run->output.len);
	buf_add(&run->output, chunk, keep);
	run->truncated += (size_t)n - keep;
	return true;
}

static void out_readable(uv_poll_t *handle, int status, int events)
{
	struct run *run = handle->data;
	bool eof;

	if (run_read(run, &eof) || !eof)
		return;
	(void)uv_poll_stop(&run->out);          /* a closed pipe stays readable, so stop polling it */
	if (run->ended)
		run_close_output(run);
}

static void say_unstarted(struct vl_call *call, const struct run *run, int error)
{
	_cleanup_free_ char *text = xasprintf("cannot start %s: %s", run->name, strerror(error));
	bool shortage = error == EAGAIN || error == ENOMEM || error == EMFILE || error == ENFILE;

	vl_error(call, PMF_ERROR("Failed"), pmf_failed_error_json(&(struct pmf_failed_error) { .message = text, .shortage = shortage }));
}

static void run_reply(struct run *run, pid_t program, int status)
{
	double ms = (double)(clock_ns(CLOCK_MONOTONIC) - run->begun_ns) / 1e6;
	struct vl_call *call = TAKE_PTR(run->call);
	struct spawn_failure failure;

	if (!call)
		return;
	if (program < 0) {
		say_unstarted(call, run, -program);
		return;
	}
	if (read(run->report_fd, &failure, sizeof failure) == sizeof failure) {
		vl_error_text(call, PMF_ERROR("Failed"), "%s: %s: %s", run->name, spawn_step_text(failure.step),
			      strerror(failure.error));
		return;
	}
	vl_reply(call, ju_pack("{s:i, s:i, s:b, s:b, s:o, s:I, s:i, s:f, s:I, s:O*}",
			       "exit", WIFEXITED(status) ? WEXITSTATUS(status) : -1,
			       "signal", WIFSIGNALED(status) ? WTERMSIG(status) : 0,
			       "timed_out", run->timed_out, "killed", run->killed, "output", ju_text(run->output.s, run->output.len),
			       "truncated", (json_int_t)run->truncated, "pid", (int)program, "ms", ms,
			       "started", (json_int_t)run->started_ms, "stuck", run->seen));
}

static void run_kill(struct run *run)
{
	run->killed = true;
	(void)kill(run->reaper.pid, REAPER_KILL);
	tree_signal(&run->tree, run->reaper.pid, SIGKILL);
}

/* For the log: the oldest child of the reaper. */
static int program_of(const struct run *run)
{
	pid_t program = run->reaper.pid;

	(void)descendants_list(run->reaper.pid, &program, 1);
	return program;
}

static void tell_if_none(struct pmf *pmf)
{
	void (*fn)(void *ctx) = pmf->run_count ? NULL : TAKE_PTR(pmf->no_runs);

	if (fn)
		fn(pmf->no_runs_ctx);
}

void pmf_when_no_runs(struct pmf *pmf, void (*fn)(void *ctx), void *ctx)
{
	pmf_retire_runs(pmf, NULL);
	pmf->no_runs = fn;
	pmf->no_runs_ctx = ctx;
	tell_if_none(pmf);
}

void pmf_hold(struct pmf *pmf) { pmf->run_count++; }

void pmf_release(struct pmf *pmf)
{
	pmf->run_count--;
	tell_if_none(pmf);
}

static void forget_run(struct run *run)
{
	struct run **link = &run->pmf->runs;

	while (*link != run)
		link = &(*link)->next;
	*link = run->next;
	run->pmf->run_count--;
}

static bool is_reaper_of_run(const struct pmf *pmf, pid_t pid)
{
	for (const struct run *run = pmf->runs; run; run = run->next)
		if (run->reaper.pid == pid)
			return true;
	return false;
}

/* Stops at the reaper of a run, because its pid must stay valid until the run has ended. */
static void reap_children(const struct pmf *pmf)
{
	for (;;) {
		siginfo_t info = { 0 };

		if (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) < 0 || !info.si_pid || is_reaper_of_run(pmf, info.si_pid))
			return;
		(void)waitpid(info.si_pid, NULL, WNOHANG);
	}
}

static void on_child(uv_signal_t *handle, int signum) { reap_children(handle->data); }

void pmf_reap_children(struct pmf *pmf)
{
	pmf->child.data = pmf;
	(void)uv_signal_init(pmf->loop, &pmf->child);   /* these cannot fail on a fresh handle */
	(void)uv_signal_start(&pmf->child, on_child, SIGCHLD);
	reap_children(pmf);
}

/* Gives the processes that the program has left to its owner. */
static void retire(struct run *run)
{
	forget_run(run);
	uv_close((uv_handle_t *)&run->limit, run_release);
	guard_progress(run->pmf);
	tree_leave(&run->tree, run->reaper.pid, run->of);
	reap_children(run->pmf);
	tell_if_none(run->pmf);
}

static void on_move_due(uv_timer_t *timer) { retire(timer->data); }

void pmf_retire_runs(struct pmf *pmf, const char *of)
{
	for (struct run *run = pmf->runs, *next; run; run = next) {
		next = run->next;
		if (run->ended && (!of || streq(run->of, of)))
			retire(run);
	}
}

/* To move a process into another cgroup, the kernel waits for a grace period: 10 ms in which pmfd could not start the next method.  So a run
 * that has left processes to its owner stays in the list for a moment. */
static void child_ended(uv_poll_t *handle, int poll_status, int events)
{
	struct run *run = handle->data;
	struct run_end end = { .program = run->reaper.pid, .status = SIGKILL };       /* stays if the reaper was killed */
	size_t drained = 0;
	bool eof = false;
	ssize_t n = read(run->reaper.fd, &end, sizeof end);

	if (n < 0)
		return;
	if (run->timed_out || run->killed || n == 0)
		run_kill(run);                  /* after a timeout or kill no process may stay */
	while (drained < DRAIN_MAX && run_read(run, &eof))
		drained += 16384;
	guard_progress(run->pmf);
	run->ended = true;
	run->stuck = stuck_forget(run->stuck);
	run_reply(run, end.program, end.status);
	parking_look_soon(run->pmf);
	buf_done(&run->output);
	uv_close((uv_handle_t *)&run->child, run_release);
	if (end.is_idle && !run->killed) {
		reapers_keep(run->pmf->loop, run->reaper);
		run->reaper = (struct run_reaper) { .fd = -1 };
	}
	if (run->of && !run->killed && !run->pmf->no_runs && !end.is_idle)
		(void)uv_timer_start(&run->limit.timer, on_move_due, MOVE_AFTER_MS, 0);
	else
		retire(run);
	if (eof || run->pmf->linger_count >= PMF_LINGER_MAX) {
		run_close_output(run);
		return;
	}
	run->lingers = true;
	run->pmf->linger_count++;
}

static void run_abort(struct run *run)
{
	run->aborted = true;
	tree_signal(&run->tree, run->reaper.pid, SIGABRT);
}

static void run_took_too_long(uv_timer_t *timer);

static void was_seen(void *ctx, json_t *seen)
{
	_cleanup_shape_ const struct pmf_hang *hang = pmf_hang_read(seen);
	struct run *run = ctx;

	run->stuck = NULL;
	run->seen = seen;
	log_notice("%s[%d] exceeds its time limit and is aborted: %s", run->name, program_of(run), hang->line);
	run_abort(run);
	pmf_limit_start(&run->limit, run_took_too_long, KILL_AFTER_MS);
}

/* First examines the processes, which takes at most STUCK_WAIT_MS, then sends ABRT, and KILL_AFTER_MS later KILL. */
static void run_took_too_long(uv_timer_t *timer)
{
	struct run *run = timer->data;

	if (run->aborted) {
		run_kill(run);
		return;
	}
	run->timed_out = true;
	pmf_limit_freeze(&run->limit, false);
	run->stuck = stuck_look(run->pmf->loop, &run->tree, run->reaper.pid, was_seen, run);
}

static void client_gone(struct vl_call *call, void *ctx)
{
	struct run *run = ctx;

	run->call = NULL;
	log_notice("%s[%d] is killed, because its caller has disconnected", run->name, program_of(run));
	run_kill(run);
}

static void run_watch(struct run *run, int64_t timeout_ms)
{
	uv_loop_t *loop = run->pmf->loop;
	int r;

	run->handles = 3;
	run->child.data = run->out.data = run->limit.timer.data = run;
	r = uv_poll_init(loop, &run->child, run->reaper.fd);
	assert(r == 0);
	r = uv_poll_init(loop, &run->out, run->out_fd);
	assert(r == 0);
	r = uv_timer_init(loop, &run->limit.timer);
	assert(r == 0);
	(void)uv_poll_start(&run->child, UV_READABLE, child_ended);     /* these cannot fail on fresh handles */
	(void)uv_poll_start(&run->out, UV_READABLE, out_readable);
	if (timeout_ms > 0)
		pmf_limit_start(&run->limit, run_took_too_long, (uint64_t)timeout_ms);
}

static int run_start(struct run *run, struct spawn *spawn, int64_t timeout_ms, const char *project)
{
	int out[2] = { -1, -1 }, report[2] = { -1, -1 }, r;

	if (pipe2(out, O_CLOEXEC) < 0)
		return -errno;
	if (pipe2(report, O_CLOEXEC | O_NONBLOCK) < 0) {
		r = -errno;
		close(out[0]);
		close(out[1]);
		return r;
	}
	(void)fcntl(out[0], F_SETFL, O_NONBLOCK);       /* only our end: programs expect a blocking stdout */
	spawn->out_fd = out[1];
	spawn->report_fd = report[1];
	run->out_fd = out[0];
	run->report_fd = report[0];
	tree_new(&run->tree, project, run->of);
	spawn->cgroup_fd = run->tree.fd;
	run->started_ms = (int64_t)(clock_ns(CLOCK_REALTIME) / 1000000);
	run->begun_ns = clock_ns(CLOCK_MONOTONIC);
	guard_progress(run->pmf);
	r = reapers_start(spawn, &run->reaper);
	close(out[1]);
	close(report[1]);
	if (r == 0) {
		run_watch(run, timeout_ms);
		return 0;
	}
	fd_done(&run->out_fd);
	fd_done(&run->report_fd);
	fd_done(&run->reaper.fd);
	tree_free(&run->tree);
	return r;
}

void pmf_call_run(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_run_params *params = pmf_run_params_read(json);
	struct pmf *pmf = ctx;
	_cleanup_(strlist_done) struct strlist argv = { 0 }, env = { 0 };
	int64_t uid = params->has.uid ? params->uid : -1, gid = params->has.gid ? params->gid : -1;
	struct spawn spawn = { .umask = 022 };
	struct run *run;
	int r;

	if (!pmf_strings(json, "argv", &argv) || !pmf_strings(json, "env", &env) || argv.n == 0) {
		vl_error_text(call, PMF_ERROR("BadArgument"), "argv and env must be lists of strings, argv not empty");
		return;
	}
	if (params->has.of && !stale_owner_of_ok(params->of)) {
		vl_error_text(call, PMF_ERROR("BadArgument"), "of must be the name of an owner");
		return;
	}
	if (params->has.project && !project_name_ok(params->project)) {
		vl_error_text(call, PMF_ERROR("BadArgument"), "project must be the name of a project");
		return;
	}
	if (pmf->run_count >= PMF_RUNS_MAX) {
		vl_error_text(call, PMF_ERROR("Failed"), "%d programs are running already", PMF_RUNS_MAX);
		return;
	}
	char *const empty[] = { NULL };

	spawn.argv = argv.v;
	spawn.envp = env.n ? env.v : empty;
	spawn.cwd = params->has.cwd ? params->cwd : NULL;
	spawn.set_ids = uid >= 0 || gid >= 0;
	spawn.uid = uid >= 0 ? (uid_t)uid : geteuid();
	spawn.gid = gid >= 0 ? (gid_t)gid : getegid();
	run = xcalloc(1, sizeof *run);
	run->pmf = pmf;
	run->name = xstrdup(params->has.name ? params->name : argv.v[0]);
	run->id = params->has.id ? xstrdup(params->id) : NULL;
	run->of = params->has.of ? xstrdup(params->of) : NULL;
	r = run_start(run, &spawn, params->timeout_ms, params->project);
	if (r < 0) {
		say_unstarted(call, run, -r);
		free(run->name);
		free(run->id);
		free(run->of);
		free(run);
		return;
	}
	run->next = pmf->runs;
	pmf->runs = run;
	pmf->run_count++;
	run->call = call;
	vl_call_on_close(call, client_gone, run);
}

const char *pmf_run_owner(const struct pmf *pmf, const char *tree)
{
	for (const struct run *run = pmf->runs; run; run = run->next)
		if (run->tree.fd >= 0 && streq(run->tree.name, tree))
			return run->of;
	return NULL;
}

const char *pmf_reaper_owner(const struct pmf *pmf, pid_t reaper)
{
	for (const struct run *run = pmf->runs; run; run = run->next)
		if (run->reaper.pid == reaper)
			return run->of;
	return NULL;
}

void pmf_call_kill_run(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_kill_run_params *params = pmf_kill_run_params_read(json);
	struct pmf *pmf = ctx;
	int n = 0;

	if (!params->has.id) {
		vl_error_text(call, PMF_ERROR("BadArgument"), "id must be a string");
		return;
	}
	for (struct run *run = pmf->runs; run; run = run->next) {
		if (!run->id || !streq(run->id, params->id) || run->ended)
			continue;
		log_notice("%s[%d] is killed on request", run->name, program_of(run));
		run_kill(run);
		n++;
	}
	vl_reply(call, ju_pack("{si}", "killed", n));
}

void pmf_call_freeze_run(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_freeze_run_params *params = pmf_freeze_run_params_read(json);
	struct pmf *pmf = ctx;
	int n = 0;

	if (!params->has.id || !params->has.frozen) {
		vl_error_text(call, PMF_ERROR("BadArgument"), "id must be a string, and frozen true or false");
		return;
	}
	for (struct run *run = pmf->runs; run; run = run->next) {
		if (!run->id || !streq(run->id, params->id) || run->ended)
			continue;
		pmf_limit_freeze(&run->limit, params->frozen && !run->timed_out);
		n++;
	}
	vl_reply(call, ju_pack("{si}", "found", n));
}

void pmf_call_extend_run(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_extend_run_params *params = pmf_extend_run_params_read(json);
	struct pmf *pmf = ctx;
	bool found = false;

	for (struct run *run = pmf->runs; run; run = run->next) {
		if (!run->of || !streq(run->of, params->of) || run->timed_out || run->ended)
			continue;
		found = true;
		if (run->limit.reached && params->timeout_ms > pmf_limit_left_ms(&run->limit))
			pmf_limit_start(&run->limit, run_took_too_long, (uint64_t)params->timeout_ms);
	}
	if (found)
		vl_reply(call, NULL);
	else
		vl_error_text(call, PMF_ERROR("Failed"), "no method of this owner runs within its time limit");
}
