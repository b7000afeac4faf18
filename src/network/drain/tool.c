#include "network/drain/tool.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/log.h"

static void run(const struct drain_tool *order, int input, int output)
{
	if (prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && dup2(input, STDIN_FILENO) >= 0 &&
	    dup2(output, STDOUT_FILENO) >= 0)
		execl(order->program, order->program, "-R", order->rs, "-T", order->type, "-G", order->rg,
		      NULL);
	_exit(127);
}

void tool_start(struct tool *tool, const struct drain_tool *order)
{
	int input[2], output[2];
	pid_t pid;

	*tool = (struct tool){ .order = order, .input = -1, .output = -1, .has_failed = true };
	if (access(order->program, X_OK) < 0 || pipe2(input, O_CLOEXEC) < 0 || pipe2(output, O_CLOEXEC) < 0)
		return;
	pid = fork();
	if (pid == 0)
		run(order, input[0], output[1]);
	(void)close(input[0]);
	(void)close(output[1]);
	*tool = (struct tool){ order, MAX(pid, 0), input[1], output[0], pid < 0 };
}

void tool_await_prepared(struct tool *tool, int64_t end_ms)
{
	struct pollfd output = { .fd = tool->output, .events = POLLIN };
	char unused[256];

	while (tool->pid && poll(&output, 1, (int)MAX(end_ms - monotonic_ms(), INT64_C(0))) > 0 &&
	       read(output.fd, unused, sizeof unused) > 0)
		;
}

void tool_begin(struct tool *tool)
{
	if (tool->input >= 0)
		(void)close(TAKE_FD(tool->input));
}

bool tool_runs(struct tool *tool)
{
	int status;

	if (!tool->pid || waitpid(tool->pid, &status, WNOHANG) != tool->pid)
		return tool->pid;
	tool->pid = 0;
	tool->has_failed = status != 0;
	if (tool->has_failed)
		log_warn("%s has failed, so only the TCP connections of %s show its requests",
			 tool->order->program, tool->order->rs);
	return false;
}

/* It is not awaited, because it may hang in the kernel. */
void tool_kill(struct tool *tool)
{
	if (tool->pid)
		(void)kill(tool->pid, SIGKILL);
	tool->pid = 0;
}
