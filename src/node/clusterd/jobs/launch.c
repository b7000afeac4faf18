#include "node/clusterd/jobs/launch.h"

#include <errno.h>
#include <sched.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#include "base/macros.h"

static _Thread_local bool launches;

int launch(uv_loop_t *loop, uv_process_t *process, const uv_process_options_t *options)
{
	int r;

	launches = true;
	r = uv_spawn(loop, process, options);
	launches = false;
	return r;
}

void launch_with_output(uv_loop_t *loop, uv_process_t *process, uv_pipe_t *output, char **argv, uv_exit_cb on_end)
{
	uv_stdio_container_t stdio[] = {
		{ .flags = UV_IGNORE },
		{ .flags = UV_CREATE_PIPE | UV_WRITABLE_PIPE, .data.stream = (uv_stream_t *)output },
	};
	const uv_process_options_t options = { .file = argv[0], .args = argv, .exit_cb = on_end, .stdio = stdio,
					       .stdio_count = ARRAY_SIZE(stdio) };

	(void)uv_pipe_init(loop, output, 0);    /* cannot fail */
	if (launch(loop, process, &options) < 0)
		on_end(process, LAUNCH_FAILED, 0);
	else
		(void)sched_setscheduler(process->pid, SCHED_OTHER, &(struct sched_param) { 0 });
}

static struct iovec words(const char *text) { return (struct iovec) { (void *)(uintptr_t)text, strlen(text) }; }

[[noreturn]] static void fail(const char *file, int error)
{
	const struct iovec line[] = { words("cannot run "), words(file), words(": "), words(strerrordesc_np(error)), words("\n") };

	(void)!writev(STDERR_FILENO, line, ARRAY_SIZE(line));
	_exit(LAUNCH_FAILED);
}

/* Replaces that of the C library: libuv calls it in the child, and waits in the parent until a pipe is closed. */
__attribute__((visibility("default"))) int execvp(const char *file, char *const argv[])
{
	if (!launches)
		return execvpe(file, argv, environ);
	(void)close_range(STDERR_FILENO + 1, ~0U, 0);
	(void)dup2(STDOUT_FILENO, STDERR_FILENO);       /* fails only if the program has no output at all */
	(void)execv(file, argv);
	fail(file, errno);
}
