/* Runs the command of a job, and ends all processes that it leaves. */
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/scan.h"
#include "core/ops/job_record.h"
#include "job/job.h"

#define LOOK_MS 100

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

static _Noreturn void become_command(const struct method *m)
{
	const sigset_t set = signals(true);

	(void)sigprocmask(SIG_UNBLOCK, &set, NULL);
	execl(SERVICE_EXEC, SERVICE_EXEC, "run", method_str(m, "User", ""),
	      method_str(m, "Working_directory", ""), method_str(m, "Environment_file", ""),
	      method_str(m, "Job_command", ""), (char *)NULL);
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

/* Stop sends SIGTERM to all processes of the run.  A shell ends at once then, so its children get the grace
 * period, too. */
static int await_end(pid_t pid)
{
	const sigset_t both = signals(true);
	int status = 0;

	while (reap(&pid, &status) && pid && !got_term)
		got_term = sigwaitinfo(&both, NULL) == SIGTERM;
	for (int64_t end_ms = monotonic_ms() + GRACE_MS;
	     is_stopped(0) && reap(&pid, &status) && monotonic_ms() < end_ms;)
		(void)sigtimedwait(&both, NULL, &(struct timespec){ .tv_nsec = LOOK_MS * NS_PER_MS });
	do
		kill_children();
	while (wait(NULL) > 0);
	return status;
}

struct run_end run_command(const struct method *m)
{
	struct run_end end = { JOB_INTERRUPTED, "the job was stopped or moved" };
	pid_t pid;
	int status;

	if (is_stopped(0))
		return end;
	pid = fork();
	if (pid == 0)
		become_command(m);
	if (pid < 0)
		return (struct run_end){ JOB_FAILED, "the node cannot start a process" };
	status = await_end(pid);
	if (is_stopped(0))
		return end;
	end.outcome = status ? JOB_FAILED : JOB_OK;
	text_printf(end.how, sizeof end.how, WIFEXITED(status) ? "exit status %d" : "signal %d",
		    WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status));
	return end;
}
