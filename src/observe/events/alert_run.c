#include "observe/events/alert_run.h"

#include <ctype.h>
#include <errno.h>
#include <libgen.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>

#include "base/buf.h"
#include "base/line_stream.h"
#include "base/paths.h"
#include "base/plain.h"
#include "observe/events/alert_queue.h"
#include "observe/events/status.h"

#define OUTPUT_MAX 400                  /* bytes of the output of a failed program that the log gets */

struct run {
	uv_process_t process;
	uv_pipe_t  pipe;
	uv_timer_t limit;
	unsigned   open_handles;
	struct buf output;
	struct err err;
	void (*done)(void *ctx, const char *failure);
	void *ctx;
};

/* ---- permissions ---- */

/* Checks the path and each directory above it.  Only the owner of a file can replace it in a sticky directory, but anybody can add one. */
static int check_upwards(const char *path, struct err *err)
{
	_cleanup_free_ char *copy = xstrdup(path);
	unsigned height = 0;
	struct stat st;

	for (char *at = copy; strlen(at) > 1; at = dirname(at), height++) {
		if (stat(at, &st) < 0)
			return err_set(err, -errno, "%s: %s", at, strerror(errno));
		if (st.st_uid != 0)
			return err_set(err, -EPERM, "%s does not belong to root; run chown root %s", at, at);
		if (st.st_mode & (S_IWGRP | S_IWOTH) && !(height > 1 && st.st_mode & S_ISVTX))
			return err_set(err, -EPERM, "other users may write to %s; run chmod go-w %s", at, at);
		if (height == 0 && (!S_ISREG(st.st_mode) || !(st.st_mode & S_IXUSR)))
			return err_set(err, -EACCES, "%s is not an executable file; run chmod +x %s, or remove it", at, at);
	}
	return 0;
}

int alert_check(const char *path, char **ret_real, struct err *err)
{
	_cleanup_free_ char *real = realpath(path, NULL);
	int r = real ? check_upwards(path, err) : err_set(err, -errno, "%s: %s", path, strerror(errno));

	if (r == 0)
		r = check_upwards(real, err);
	if (r == 0)
		*ret_real = TAKE_PTR(real);
	return r;
}

/* ---- the environment ---- */

static _printf_(2, 3) void set(struct strlist *env, const char *fmt, ...)
{
	_cleanup_free_ char *text = XFORMAT(fmt);

	strlist_take(env, plain_text(text));    /* one line, so that it cannot add a header to a mail */
}

/* The numbers are Pacemaker's: rc 0 is success and 1 an error; status 0 is "done" and 2 "timed out". */
static void set_operation(struct strlist *env, const struct event *event, const char *task)
{
	_cleanup_free_ char *lower = xstrdup(task);
	bool ok = streq(event->to, "OK"), timed_out = streq(event->to, "TIMED_OUT");

	lower[0] = (char)tolower((unsigned char)lower[0]);
	set(env, "CRM_alert_kind=resource");
	set(env, "CRM_alert_rsc=%s", event->resource);
	set(env, "CRM_alert_task=%s", lower);
	set(env, "CRM_alert_desc=%s", ok ? "ok" : timed_out ? "Timed Out" : "error");
	set(env, "CRM_alert_rc=%d", !ok);
	set(env, "CRM_alert_target_rc=0");
	set(env, "CRM_alert_status=%d", timed_out ? 2 : 0);
	set(env, "CRM_alert_interval=0");
	set(env, "CRM_alert_exec_time=%lld", (long long)event->ms);
}

static void set_kind(struct strlist *env, const struct event *event)
{
	bool important = !streq(event->severity, "info");

	if (streq(event->kind, "method")) {
		set_operation(env, event, event->name);
	} else if (streq(event->kind, "status") && important) {
		set_operation(env, event, "monitor");
	} else if (streq(event->kind, "node") && important) {
		set(env, "CRM_alert_kind=node");
		set(env, "CRM_alert_desc=%s", streq(event->to, "UP") ? "member" : "lost");
	} else if (streq(event->kind, "fencing")) {
		set(env, "CRM_alert_kind=fencing");
		set(env, "CRM_alert_desc=%s", event->text);
		set(env, "CRM_alert_task=st_notify_fence");
		set(env, "CRM_alert_rc=0");
	} else {
		set(env, "CRM_alert_kind=parhelion");
		set(env, "CRM_alert_desc=%s", event->text);
	}
}

static void set_environment(struct strlist *env, const struct event *event, const struct status_reply *status)
{
	time_t seconds = (time_t)(event->at / 1000);
	int microseconds = (int)(event->at % 1000) * 1000;
	struct tm tm = { 0 };

	(void)localtime_r(&seconds, &tm);
	set(env, "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:" PREFIX_BIN);
	set(env, "ALERT_CLUSTER=%s", status->cluster);
	set(env, "ALERT_KIND=%s", event->kind);
	set(env, "ALERT_SEVERITY=%s", event->severity);
	set(env, "ALERT_TEXT=%s", event->text);
	set(env, "ALERT_WHY=%.4000s", event->why);
	set(env, "CRM_alert_version=" PARHELION_VERSION);
	set(env, "CRM_alert_node=%s", event->node);
	set(env, "CRM_alert_nodeid=%d", (int)status_machine(status, event->node)->id);
	set(env, "CRM_alert_node_sequence=%lld", (long long)event->n);
	set(env, "CRM_alert_timestamp=%02d:%02d:%02d.%06d", tm.tm_hour, tm.tm_min, tm.tm_sec, microseconds);
	set(env, "CRM_alert_timestamp_epoch=%lld", (long long)seconds);
	set(env, "CRM_alert_timestamp_usec=%d", microseconds);
	set_kind(env, event);
}

/* ---- the process ---- */

static void on_closed(uv_handle_t *handle)
{
	struct run *run = handle->data;
	_cleanup_free_ char *failure = NULL;

	if (--run->open_handles)
		return;
	if (run->err.code)
		failure = xasprintf("%s%s%s", run->err.text, run->output.len ? "; it wrote: " : "", run->output.len ? run->output.s : "");
	run->done(run->ctx, failure);
	buf_done(&run->output);
	free(run);
}

static void finish(struct run *run)
{
	uv_close((uv_handle_t *)&run->pipe, on_closed);
	uv_close((uv_handle_t *)&run->limit, on_closed);
	if (run->process.data)
		uv_close((uv_handle_t *)&run->process, on_closed);
}

static void on_output(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
	struct run *run = stream->data;

	if (n > 0)
		buf_add(&run->output, buf->base, MIN((size_t)n, OUTPUT_MAX - run->output.len));
	free(buf->base);
}

static void on_limit(uv_timer_t *timer)
{
	struct run *run = timer->data;

	(void)err_set(&run->err, -ETIMEDOUT, "it was killed after %d s", ALERT_LIMIT_MS / 1000);
	(void)kill(-run->process.pid, SIGKILL);
}

static void on_program_exit(uv_process_t *process, int64_t status, int sig)
{
	struct run *run = process->data;

	if (!run->err.code && (status || sig))
		(void)err_set(&run->err, -EIO, "it ended with %s %d", sig ? "signal" : "exit code", sig ? sig : (int)status);
	finish(run);
}

/* The input is a file in memory, so the program need not read it. */
static int spawn(uv_loop_t *loop, struct run *run, char *path, const struct event *event, char **env)
{
	_cleanup_free_ char *json = ju_dump(event->json);
	_cleanup_close_ int input = memfd_create("event", MFD_CLOEXEC), output = -1;
	int ends[2], r;

	if (input < 0 || dprintf(input, "%s\n", json) < 0 || lseek(input, 0, SEEK_SET) < 0 || pipe2(ends, O_CLOEXEC) < 0)
		return err_set(&run->err, -errno, "cannot prepare its input and output: %s", strerror(errno));
	output = ends[1];
	uv_pipe_open(&run->pipe, ends[0]);

	uv_stdio_container_t stdio[] = {
		{ UV_INHERIT_FD, .data.fd = input }, { UV_INHERIT_FD, .data.fd = output }, { UV_INHERIT_FD, .data.fd = output },
	};
	const uv_process_options_t options = { .exit_cb = on_program_exit, .file = path, .args = (char *[]) { path, NULL }, .env = env, .cwd = "/",
					       .flags = UV_PROCESS_DETACHED, .stdio = stdio, .stdio_count = ARRAY_SIZE(stdio) };

	run->process.data = run;
	run->open_handles++;
	r = uv_spawn(loop, &run->process, &options);
	return r < 0 ? err_set(&run->err, r, "cannot run it or its interpreter: %s", uv_strerror(r)) : 0;
}

void alert_run(uv_loop_t *loop, const char *path, const struct event *event, const struct status_reply *status,
	       void (*done)(void *ctx, const char *failure), void *ctx)
{
	_cleanup_(strlist_done) struct strlist env = { 0 };
	_cleanup_free_ char *real = NULL;
	struct run *run = xcalloc(1, sizeof *run);

	*run = (struct run) { .pipe.data = run, .limit.data = run, .open_handles = 2, .done = done, .ctx = ctx };
	uv_pipe_init(loop, &run->pipe, 0);
	uv_timer_init(loop, &run->limit);
	set_environment(&env, event, status);
	if (alert_check(path, &real, &run->err) < 0 || spawn(loop, run, real, event, env.v) < 0) {
		finish(run);
		return;
	}
	uv_read_start((uv_stream_t *)&run->pipe, line_stream_alloc, on_output);
	uv_timer_start(&run->limit, on_limit, ALERT_LIMIT_MS, 0);
}
