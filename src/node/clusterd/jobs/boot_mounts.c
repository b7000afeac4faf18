#include "node/clusterd/jobs/boot_mounts.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>

#include "base/line_stream.h"
#include "base/lines.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/scan.h"
#include "node/clusterd/jobs/launch.h"
#include "storage/mount/table.h"

#define PATH_DONE "/run/cluster/boot-mounts" /* outlives a rejoin */
#define LOOK_MS	  1000			     /* while there is a fault */

static struct {
	const char *done, *fstab, *vfstab, *fault; /* paths; NULL: not started */
	bool is_due;
	uv_work_t work;
	uv_process_t process;
	uv_pipe_t output;
	struct buf text;
	uv_timer_t timer;
	void (*on_fault)(void *ctx, const char *text);
	void *ctx;
} b;

static void look_at_fault(uv_timer_t *timer)
{
	char text[1024];

	(void)scan_text(text, sizeof text, "%s", b.fault); /* no file: no fault */
	b.on_fault(b.ctx, text);
	if (*text)
		(void)uv_timer_start(timer, look_at_fault, LOOK_MS, 0);
}

static void on_line(void *ctx, const char *line, size_t length)
{
	log_notice("mount at boot: %.*s", (int)length, line);
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
	if (n > 0) {
		buf_add(&b.text, buf->base, (size_t)n);
		lines_read(&b.text, on_line, NULL);
	}
	free(buf->base);
	if (n < 0) {
		buf_done(&b.text);
		uv_close((uv_handle_t *)stream, NULL);
	}
}

static void on_end(uv_process_t *process, int64_t status, int signal)
{
	if (status || signal)
		log_err("not all global lines of /etc/fstab and /etc/vfstab are mounted: remove the cause, "
			"then "
			"run cluster mount --all");
	uv_close((uv_handle_t *)process, NULL);
	look_at_fault(&b.timer);
}

static void look_at_files(uv_work_t *work)
{
	_cleanup_close_ int fd = open(b.done, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	bool is_first = fd >= 0 || errno != EEXIST;

	b.is_due = is_first && (access(b.fstab, F_OK) == 0 || access(b.vfstab, F_OK) == 0);
}

static void run_command(uv_work_t *work, int status)
{
	static char *argv[] = { (char *)"cluster", (char *)"mount", (char *)"--all", NULL };
	uv_stdio_container_t stdio[] = {
		{ .flags = UV_IGNORE },
		{ .flags = UV_CREATE_PIPE | UV_WRITABLE_PIPE, .data.stream = (uv_stream_t *)&b.output },
	};
	const uv_process_options_t options = { .file = PREFIX_BIN "/cluster",
					       .args = argv,
					       .exit_cb = on_end,
					       .stdio = stdio,
					       .stdio_count = ARRAY_SIZE(stdio) };

	if (!b.is_due) {
		look_at_fault(&b.timer);
		return;
	}
	(void)uv_pipe_init(work->loop, &b.output, 0); /* always succeeds */
	if (launch(work->loop, &b.process, &options) < 0) {
		on_end(&b.process, LAUNCH_FAILED, 0);
		return;
	}
	(void)sched_setscheduler(b.process.pid, SCHED_OTHER, &(struct sched_param){ 0 }); /* not real-time */
	(void)uv_read_start((uv_stream_t *)&b.output, line_stream_alloc, on_read);
}

void boot_mounts_start(uv_loop_t *loop, void (*on_fault)(void *ctx, const char *text), void *ctx)
{
	if (b.done)
		return;
	b.done = path_state(PATH_DONE);
	b.fstab = path_state("/etc/fstab");
	b.vfstab = path_state("/etc/vfstab");
	b.fault = path_state(PATH_MOUNT_FAULT);
	b.on_fault = on_fault;
	b.ctx = ctx;
	(void)uv_timer_init(loop, &b.timer);
	(void)uv_queue_work(loop, &b.work, look_at_files, run_command); /* always succeeds */
}
