#include "api/dsdl/command.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>

#include "base/hidden_line.h"
#include "base/portable.h"
#include "base/reaper.h"
#include "base/service_clock.h"

#define KILLED_WITHIN_MS 1000           /* a process that waits for a dead disk does not end */

int64_t clock_ms(void) { return service_clock_ms(); }

static void child(const struct command *command)
{
	int null = open("/dev/null", O_RDONLY | O_CLOEXEC);

	(void)dup2(null, STDIN_FILENO);
	if (command->output > 0)
		(void)dup2(command->output, STDOUT_FILENO);
	line_exec(command->line);
	_exit(127);
}

/* 0: the process ended, -ETIMEDOUT. */
static int wait_end(int pidfd, int64_t end)
{
	struct pollfd p = { .fd = pidfd, .events = POLLIN };

	for (;;) {
		int r = service_clock_poll(&p, 1, end);

		if (r == 0)
			return -ETIMEDOUT;
		if (r < 0 && errno != EINTR)
			return -errno;
		if (r > 0)
			return 0;
	}
}

/* Waits until the shell runs: exec closes the pipe. */
static void wait_for_exec(int fd)
{
	char c;

	while (read(fd, &c, 1) < 0 && errno == EINTR)
		;
}

int command_run(const struct command *command, int *ret_status)
{
	_cleanup_close_ int pidfd = -1, exec_fd = -1;
	int64_t began = clock_ms();
	int status = 0, r, fds[2];
	struct reaper reaper;

	if (pipe2(fds, O_CLOEXEC) < 0)
		return -errno;
	exec_fd = fds[0];
	/* Nobody would enforce the time limit after the death of the caller.  But a command may survive another signal than KILL. */
	r = reaper_fork(&reaper, command->signal == SIGKILL);
	if (r == 0)
		child(command);
	close(fds[1]);
	if (r < 0)
		return r;
	if (command->from_exec) {
		wait_for_exec(exec_fd);
		began = clock_ms();
	}
	pidfd = pidfd_open(reaper.pid, 0);
	r = pidfd < 0 ? -errno : wait_end(pidfd, began + command->timeout_ms);
	if (command->ret_took_ms)
		*command->ret_took_ms = clock_ms() - began;
	if (r == -ETIMEDOUT && command->signal != SIGKILL) {
		reaper_signal(&reaper, command->signal);        /* as hatimerun: a process that ignores the signal continues */
		(void)kill(reaper.pid, SIGKILL);
	} else if (r < 0) {
		reaper_signal(&reaper, SIGKILL);
		if (wait_end(pidfd, clock_ms() + KILLED_WITHIN_MS) < 0)
			(void)kill(reaper.pid, SIGKILL);
	}
	while (waitpid(reaper.pid, &status, 0) < 0 && errno == EINTR)
		;
	if (r == 0)
		*ret_status = status;
	return r;
}
