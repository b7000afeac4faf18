/* Order and answer are files in memory, so neither side ever waits for the other. */
#include "observe/web/root/jobs.h"

#include <errno.h>
#include <sys/mman.h>

#include "base/file.h"
#include "base/paths.h"
#include "observe/web/web.h"

struct job {
	uv_process_t process;
	uv_timer_t   limit;
	int          output;
	job_done_fn  done;
	void        *ctx;
};

char **job_environment(void)
{
	static const char *variables[] = { "PATH=" PREFIX_BIN ":/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8", NULL };

	return (char **)variables;
}

static void on_timer_closed(uv_handle_t *handle) { free(handle->data); }

static void on_process_closed(uv_handle_t *handle)
{
	struct job *job = handle->data;

	close(job->output);
	uv_close((uv_handle_t *)&job->limit, on_timer_closed);
}

static void on_limit(uv_timer_t *timer)
{
	struct job *job = timer->data;

	(void)kill(-job->process.pid, SIGKILL);         /* with its children; it may have ended just now */
}

static void on_job_exit(uv_process_t *process, int64_t code, int signal)
{
	struct job *job = process->data;
	_cleanup_free_ char *path = xasprintf("/proc/self/fd/%d", job->output), *text = NULL;
	unsigned long status = 0;
	char *rest = NULL;
	size_t length;

	uv_timer_stop(&job->limit);
	if (!code && !signal && file_read(path, WEB_ANSWER_MAX, &text, &length, NULL) == 0)
		status = strtoul(text, &rest, 10);
	if (status >= 200 && status < 600 && *rest == ' ')
		job->done(job->ctx, (unsigned)status, rest + 1);
	else
		job->done(job->ctx, 0, "");
	uv_close((uv_handle_t *)process, on_process_closed);
}

int job_start(uv_loop_t *loop, const json_t *order, unsigned limit_s, job_done_fn done, void *ctx)
{
	_cleanup_close_ int input = memfd_create("order", MFD_CLOEXEC), output = memfd_create("answer", MFD_CLOEXEC);
	const char *argv[] = { PREFIX_SC "/webd-job", NULL };
	uv_stdio_container_t stdio[] = {
		{ UV_INHERIT_FD, { .fd = input } }, { UV_INHERIT_FD, { .fd = output } }, { UV_INHERIT_FD, { .fd = STDERR_FILENO } },
	};
	const uv_process_options_t options = {
		.file = argv[0], .args = (char **)argv, .env = job_environment(), .cwd = "/", .flags = UV_PROCESS_DETACHED,
		.stdio = stdio, .stdio_count = ARRAY_SIZE(stdio), .exit_cb = on_job_exit,
	};
	struct job *job;
	int r;

	if (input < 0 || output < 0 || json_dumpfd(order, input, JSON_COMPACT) < 0 || lseek(input, 0, SEEK_SET) < 0)
		return -errno;
	job = xcalloc(1, sizeof *job);
	*job = (struct job) { .process.data = job, .limit.data = job, .output = TAKE_FD(output), .done = done, .ctx = ctx };
	uv_timer_init(loop, &job->limit);
	r = uv_spawn(loop, &job->process, &options);
	if (r < 0)
		uv_close((uv_handle_t *)&job->process, on_process_closed);
	else
		uv_timer_start(&job->limit, on_limit, limit_s * 1000ull, 0);
	return r;
}
