#include "base/reaper.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "base/macros.h"
#include "base/scan.h"

static bool is_killing; /* file scope: a reaper is a whole process */

/* From all threads of the process. */
static size_t list_children(pid_t pid, pid_t *pids, size_t max)
{
	size_t n = 0;

	FOR_NAMES(task, "/proc/%d/task", (int)pid)
		FOR_WORDS(child, "/proc/%d/task/%s/children", (int)pid, task)
			n += n < max && number_parse(child, 1, INT32_MAX, &pids[n]) == 0;
	return n;
}

size_t descendants_list(pid_t root, pid_t *pids, size_t max)
{
	size_t n = list_children(root, pids, max);

	for (size_t i = 0; i < n && n < max; i++) /* breadth first: pids is also the queue */
		n += list_children(pids[i], pids + n, max - n);
	return n;
}

/* ---- the reaper ---- */

void reaper_begin(const char *name, sigset_t *ret_mask)
{
	sigset_t all;

	sigfillset(&all);
	(void)sigprocmask(SIG_SETMASK, &all, ret_mask);
	(void)signal(SIGCHLD, SIG_DFL); /* if it is ignored, waitpid() finds no child */
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	(void)prctl(PR_SET_NAME, name);
}

static void take_signal(const struct timespec *limit)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, REAPER_KILL);
	if (!limit)
		sigaddset(&set, SIGCHLD);
	is_killing |= sigtimedwait(&set, NULL, limit) == REAPER_KILL;
}

/* The children of a killed child become ours.  So this also ends processes that keep forking. */
int reaper_await(pid_t program)
{
	for (;;) {
		int status = 0;
		pid_t ended = waitpid(-1, &status, WNOHANG);

		if (ended < 0 || (ended && ended == program))
			return status;
		if (ended)
			continue;
		if (is_killing)
			kill_children();
		take_signal(NULL);
	}
}

void reaper_await_all(void)
{
	(void)reaper_await(0);
}

[[noreturn]] static void end_like(int status)
{
	sigset_t set;

	if (WIFSIGNALED(status)) {
		(void)prctl(PR_SET_DUMPABLE, 0); /* no second core file */
		(void)signal(WTERMSIG(status), SIG_DFL);
		sigemptyset(&set);
		sigaddset(&set, WTERMSIG(status));
		(void)sigprocmask(SIG_UNBLOCK, &set, NULL);
		(void)kill(getpid(), WTERMSIG(status));
	}
	_exit(WEXITSTATUS(status));
}

/* Returns only in the process of the program.  That process writes its pid to report_fd. */
static void run_reaper(int report_fd, bool tied)
{
	sigset_t mask;
	pid_t program;
	int status;

	reaper_begin("timerun", &mask);
	if (tied)
		(void)prctl(PR_SET_PDEATHSIG, REAPER_KILL);
	program = fork();
	if (program == 0) {
		program = getpid();
		(void)setpgid(0, 0); /* cannot fail in a new child */
		if (tied)
			(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void)!write(report_fd, &program, sizeof program);
		(void)sigprocmask(SIG_SETMASK, &mask, NULL);
		return;
	}
	closefrom(0); /* the caller may wait for the end of a pipe */
	status = reaper_await(program);
	take_signal(&(struct timespec){ 0 });
	if (is_killing)
		reaper_await_all();
	end_like(status);
}

/* ---- the caller ---- */

int reaper_fork(struct reaper *ret, bool tied)
{
	_cleanup_close_ int in = -1, out = -1;
	struct reaper reaper = { 0 };
	int fds[2];
	ssize_t n;

	if (pipe2(fds, O_CLOEXEC) < 0)
		return -errno;
	in = fds[0];
	out = fds[1];
	reaper.pid = fork();
	if (reaper.pid < 0)
		return -errno;
	if (reaper.pid == 0) {
		run_reaper(out, tied);
		return 0;
	}
	close(TAKE_FD(out));
	do
		n = read(in, &reaper.program, sizeof reaper.program);
	while (n < 0 && errno == EINTR);
	if (n != sizeof reaper.program) {
		(void)waitpid(reaper.pid, NULL, 0);
		return -EAGAIN;
	}
	*ret = reaper;
	return 1;
}

/* Lists the processes first: when the program ends, so does the reaper, and the orphans move on. */
void reaper_signal(const struct reaper *reaper, int sig)
{
	_cleanup_free_ pid_t *pids = xcalloc(DESCENDANTS_MAX, sizeof *pids);
	size_t n = descendants_list(reaper->pid, pids, DESCENDANTS_MAX);

	if (sig == SIGKILL)
		(void)kill(reaper->pid, REAPER_KILL);
	(void)kill(-reaper->program, sig); /* each process may have ended already */
	for (size_t i = 0; i < n; i++)
		if (getpgid(pids[i]) != reaper->program)
			(void)kill(pids[i], sig);
}
