#include "node/fence/process.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/portable.h"

#define OUTPUT_MAX  ((size_t)256 << 10) /* bytes; the rest is dropped */
#define NOT_STARTED 127

enum { FD_OUT, FD_ERR, FD_END, FD_COUNT };

static volatile sig_atomic_t running; /* process group */

void process_abort(void)
{
	if (running)
		(void)kill(-running, SIGKILL);
}

[[noreturn]] static void become_agent(const char *path, int in, int out, int err, pid_t parent)
{
	(void)setpgid(0, 0);
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	(void)signal(SIGPIPE, SIG_DFL);
	if (getppid() == parent && dup2(in, STDIN_FILENO) >= 0 && dup2(out, STDOUT_FILENO) >= 0 &&
	    dup2(err, STDERR_FILENO) >= 0)
		(void)execl(path, path, (char *)NULL);
	(void)dprintf(err, "cannot run %s: %s\n", path, strerror(errno));
	_exit(NOT_STARTED);
}

/* The input is a file in memory, so that an agent that does not read it cannot block this process. */
static pid_t start(const char *path, const char *input, struct pollfd fds[static FD_COUNT])
{
	_cleanup_close_ int in = memfd_create("input", MFD_CLOEXEC);
	int out[2] = { -1, -1 }, err[2] = { -1, -1 };
	pid_t parent = getpid(), pid = -1;

	if (in >= 0 && pwrite(in, input, strlen(input), 0) == (ssize_t)strlen(input) &&
	    pipe2(out, O_CLOEXEC) == 0 && pipe2(err, O_CLOEXEC) == 0)
		pid = fork();
	if (pid == 0)
		become_agent(path, in, out[1], err[1], parent);
	pid = pid < 0 ? -errno : pid;
	closep(&out[1]);
	closep(&err[1]);
	fds[FD_OUT] = (struct pollfd){ .fd = out[0], .events = POLLIN };
	fds[FD_ERR] = (struct pollfd){ .fd = err[0], .events = POLLIN };
	fds[FD_END] = (struct pollfd){ .fd = pid < 0 ? -1 : pidfd_open(pid, 0), .events = POLLIN };
	return pid;
}

/* False: there was nothing to read. */
static bool read_some(struct pollfd fds[static FD_COUNT], size_t which, struct process_result *r)
{
	char part[4096];
	ssize_t n = fds[which].revents ? read(fds[which].fd, part, sizeof part) : 0;

	if (n <= 0 && fds[which].revents)
		(void)close(TAKE_FD(fds[which].fd));
	if (n <= 0 || r->all.len >= OUTPUT_MAX)
		return false;
	buf_add(&r->all, part, (size_t)n);
	if (which == FD_OUT)
		buf_add(&r->out, part, (size_t)n);
	return true;
}

/* Does not wait for the end of the pipes: a child of the agent may keep them open.  False: time-out. */
static bool wait_for_end(struct pollfd fds[static FD_COUNT], int64_t end_ms, struct process_result *r)
{
	for (int64_t left_ms; (left_ms = end_ms - monotonic_ms()) > 0;) {
		bool more;

		if (poll(fds, FD_COUNT, (int)MIN(left_ms, (int64_t)INT32_MAX)) <= 0)
			continue;
		more = read_some(fds, FD_OUT, r);
		more |= read_some(fds, FD_ERR, r);
		if (fds[FD_END].revents && !more)
			return true;
	}
	return false;
}

struct process_result process_run(const char *path, const char *input, unsigned timeout_s)
{
	struct process_result r = { .code = -1 };
	struct pollfd fds[FD_COUNT];
	pid_t pid = start(path, input, fds);
	int status = 0;

	if (fds[FD_END].fd < 0)
		buf_printf(&r.all, "cannot start a process: %s", strerror(pid < 0 ? -pid : errno));
	if (pid > 0) {
		(void)setpgid(pid, pid); /* as the child does; one of the two is first */
		running = pid;
		r.timed_out =
			fds[FD_END].fd >= 0 && !wait_for_end(fds, monotonic_ms() + timeout_s * 1000ll, &r);
		if (r.timed_out || fds[FD_END].fd < 0)
			process_abort();
		running = 0;
		/* A killed agent that waits for a device in the kernel must not hold up the next level. */
		if (waitpid(pid, &status, WNOHANG) == pid && WIFEXITED(status) && !r.timed_out)
			r.code = WEXITSTATUS(status);
	}
	for (size_t i = 0; i < FD_COUNT; i++)
		closep(&fds[i].fd);
	return r;
}

void process_result_done(struct process_result *result)
{
	buf_done(&result->out);
	buf_done(&result->all);
}
