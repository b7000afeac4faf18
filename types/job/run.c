/* Runs the command of a job, and ends all processes that it leaves. */
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/hidden_line.h"
#include "base/scan.h"
#include "core/ops/job_record.h"
#include "job/job.h"

#define LOOK_MS 100

static const struct run_end stopped = { JOB_INTERRUPTED, "the job was stopped or moved" };

static bool got_term; /* file scope: a signal is for the whole process */

static sigset_t signals(bool with_children)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGTERM);
	if (with_children)
		sigaddset(&set, SIGCHLD);
	return set;
}

void runs_prepare(void)
{
	const sigset_t set = signals(true);

	(void)sigprocmask(SIG_BLOCK, &set, NULL);
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
}

bool is_stopped(int64_t wait_ms)
{
	const struct timespec limit = { wait_ms / 1000, wait_ms % 1000 * NS_PER_MS };
	const sigset_t set = signals(false);

	got_term = got_term || sigtimedwait(&set, NULL, &limit) == SIGTERM;
	return got_term;
}

[[noreturn]] static void become_command(const struct method *m)
{
	const sigset_t set = signals(true);

	(void)sigprocmask(SIG_UNBLOCK, &set, NULL);
	(void)setpgid(0, 0);
	(void)setenv(LINE_VARIABLE, method_str(m, "Job_command", ""), true);
	execl(SERVICE_EXEC, SERVICE_EXEC, "run", method_str(m, "User", ""),
	      method_str(m, "Working_directory", ""), method_str(m, "Environment_file", ""), "-",
	      (char *)NULL);
	perror(SERVICE_EXEC);
	_exit(127);
}

/* Reaps the processes that have ended.  *pid becomes 0 if it is one of them.  False: none is left. */
static bool reap(pid_t *pid, int *ret_status)
{
	pid_t ended;
	int status;

	while ((ended = waitpid(-1, &status, WNOHANG)) > 0)
		if (ended == *pid) {
			*pid = 0;
			*ret_status = status;
		}
	return ended == 0;
}

/* A shell ends at once with SIGTERM, so its children get the grace period, too. */
static void await_grace(struct run *run)
{
	const sigset_t both = signals(true);

	for (int64_t end_ms = monotonic_ms() + GRACE_MS;
	     reap(&run->pid, &run->status) && monotonic_ms() < end_ms;)
		got_term |= sigtimedwait(&both, NULL, &(struct timespec){ .tv_nsec = LOOK_MS * NS_PER_MS }) ==
			    SIGTERM;
}

bool run_begin(const struct method *m, struct run *run, struct run_end *ret)
{
	*ret = stopped;
	if (is_stopped(0))
		return false;
	*run = (struct run){ .pid = fork(),
			     .began_ms = monotonic_ms(),
			     .limit_s = method_int(m, "Time_limit", 0) };
	if (run->pid == 0)
		become_command(m);
	if (run->pid > 0)
		(void)setpgid(run->pid, run->pid); /* the child does the same; either may be first */
	*ret = (struct run_end){ JOB_FAILED, "the node cannot start a process" };
	return run->pid > 0;
}

/* Stop sends SIGTERM to all processes of the run. */
bool run_await(struct run *run, int64_t wait_ms, struct run_end *ret)
{
	const sigset_t both = signals(true);
	int64_t limit_ms = run->limit_s ? run->began_ms + run->limit_s * 1000 : INT64_MAX;
	int64_t until_ms = MIN(monotonic_ms() + wait_ms, limit_ms);
	bool is_over_limit;

	for (int64_t ms;
	     reap(&run->pid, &run->status) && run->pid && !got_term && (ms = until_ms - monotonic_ms()) > 0;)
		got_term = sigtimedwait(&both, NULL,
					&(struct timespec){ ms / 1000, ms % 1000 * NS_PER_MS }) == SIGTERM;
	is_over_limit = run->pid && !got_term && until_ms == limit_ms;
	if (run->pid && !got_term && !is_over_limit)
		return false;
	if (is_over_limit)
		(void)kill(-run->pid, SIGTERM);
	if (is_over_limit || is_stopped(0))
		await_grace(run);
	do
		kill_children();
	while (wait(NULL) > 0);
	*ret = (struct run_end){ run->status || is_over_limit ? JOB_FAILED : JOB_OK };
	if (is_over_limit)
		text_printf(ret->how, sizeof ret->how, "stopped at its time limit of %" PRId64 " s",
			    run->limit_s);
	else if (is_stopped(0))
		*ret = stopped;
	else
		text_printf(ret->how, sizeof ret->how,
			    WIFEXITED(run->status) ? "exit status %d" : "signal %d",
			    WIFEXITED(run->status) ? WEXITSTATUS(run->status) : WTERMSIG(run->status));
	return true;
}
