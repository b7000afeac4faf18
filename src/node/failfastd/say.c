#include "node/failfastd/say.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>

#include "base/log.h"
#include "node/failfastd/panic.h"

struct line { int level; char text[252]; };
static_assert(sizeof(struct line) <= PIPE_BUF, "a line must fit into one atomic write to a pipe");

static int pipe_fds[2] = { -1, -1 };    /* file scope like the log itself: there is one per process */

static void *say_thread(void *arg)
{
	struct line line;

	while (read(pipe_fds[0], &line, sizeof line) == sizeof line)
		log_tagged(NULL, line.level, "%s", line.text);
	return NULL;
}

int say_init(void)
{
	if (pipe2(pipe_fds, O_CLOEXEC) < 0)
		return -errno;
	if (fcntl(pipe_fds[1], F_SETFL, O_NONBLOCK) < 0)
		return -errno;
	return start_quiet_thread(say_thread);
}

void say(int level, const char *fmt, ...)
{
	struct line line = { .level = level };
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(line.text, sizeof line.text, fmt, ap);
	va_end(ap);
	(void)!write(pipe_fds[1], &line, sizeof line);  /* if the pipe is full, the line is dropped */
}
