#include "node/clusterd/jobs/child.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>

#include "base/line_stream.h"
#include "base/lines.h"
#include "base/log.h"
#include "base/scan.h"
#include "base/shapes/effects.h"
#include "node/clusterd/jobs/launch.h"

#define LINE_MAX_BYTES  (1u << 20)
#define RESTART_MS      1000
#define PING_MS         1000

struct child {
	uv_loop_t *loop;
	const char *path, *name;        /* of the program */
	void (*ended)(void *ctx, const json_t *request, const json_t *result);
	void *ctx;

	json_t  *config;                /* the last one sent; NULL: the child is not needed yet */
	json_t  *asked;                 /* id -> request */
	int64_t  counter;
	uv_process_t process;
	uv_pipe_t pipe;
	uv_timer_t restart, ping;
	unsigned silent_s;              /* pings without an answer */
	bool     running, closing;      /* closing: waiting for libuv to close the handles of the last child */
	unsigned open_handles;
	struct buf in;
};

/* ---- answers ---- */

static void answer_request(struct child *c, const char *id, const json_t *result)
{
	json_t *request = json_incref(json_object_get(c->asked, id));

	if (!request)
		return;                 /* the answer to a "configure" */
	json_object_del(c->asked, id);
	c->ended(c->ctx, request, result);
	json_decref(request);
}

static void fail_all(struct child *c, const char *why)
{
	json_t *asked = c->asked, *request, *result = device_result_json(&(struct device_result) { .result = "error", .text = why });
	const char *id;

	c->asked = json_object();
	json_object_foreach(asked, id, request)
		c->ended(c->ctx, request, result);
	json_decref(asked);
	json_decref(result);
}

static void on_line(void *ctx, const char *line, size_t len)
{
	struct child *c = ctx;
	json_error_t error;
	_cleanup_json_ json_t *json = json_loadb(line, len, 0, &error);
	_cleanup_shape_ const struct device_result *m = device_result_read(json);
	char id[24];

	c->silent_s = 0;
	if (!m->json) {
		log_err("%s sent something that is not a JSON object: %s", c->name, error.text);
	} else {
		(void)snprintf(id, sizeof id, "%lld", (long long)m->id);
		if (!json_object_get(c->asked, id) && m->has.result && !streq(m->result, "ok"))
			log_err("%s: %s", c->name, m->text);
		answer_request(c, id, json);
	}
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
	struct child *c = stream->data;

	if (n > 0) {
		buf_add(&c->in, buf->base, (size_t)n);
		lines_read(&c->in, on_line, c);
	}
	free(buf->base);
	if (n < 0 || c->in.len > LINE_MAX_BYTES)
		uv_process_kill(&c->process, SIGKILL);  /* on_exit_of_child() does the rest */
}

/* ---- the child ---- */

static void start_child(struct child *c);

static void on_restart(uv_timer_t *timer)
{
	start_child(timer->data);
}

static void on_closed(uv_handle_t *handle)
{
	struct child *c = handle->data;

	if (--c->open_handles)
		return;
	c->closing = c->running = false;
	uv_timer_start(&c->restart, on_restart, RESTART_MS, 0);
}

static void on_exit_of_child(uv_process_t *process, int64_t status, int sig)
{
	_cleanup_free_ char *why = NULL;
	struct child *c = process->data;

	log_err("%s ended (status %lld, signal %d); restarting it", c->name, (long long)status, sig);
	why = xasprintf("%s ended", c->name);
	c->closing = true;
	buf_done(&c->in);
	c->in = (struct buf) { 0 };
	uv_close((uv_handle_t *)&c->process, on_closed);
	uv_close((uv_handle_t *)&c->pipe, on_closed);
	fail_all(c, why);
}

static void start_child(struct child *c)
{
	char *argv[] = { (char *)c->path, NULL };
	uv_stdio_container_t stdio[] = {
		{ .flags = UV_CREATE_PIPE | UV_READABLE_PIPE | UV_WRITABLE_PIPE, .data.stream = (uv_stream_t *)&c->pipe },
		{ .flags = UV_INHERIT_FD, .data.fd = 2 },
		{ .flags = UV_INHERIT_FD, .data.fd = 2 },
	};
	const uv_process_options_t options = {
		.file = c->path, .args = argv, .exit_cb = on_exit_of_child, .stdio = stdio, .stdio_count = ARRAY_SIZE(stdio),
	};
	int r;

	if (c->running || !c->config)
		return;
	c->running = true;
	c->silent_s = 0;
	c->open_handles = 2;
	uv_pipe_init(c->loop, &c->pipe, 0);
	c->pipe.data = c->process.data = c;
	r = launch(c->loop, &c->process, &options);
	if (r < 0) {
		log_err("cannot start %s: %s", c->path, uv_strerror(r));
		c->closing = true;
		uv_close((uv_handle_t *)&c->process, on_closed);
		uv_close((uv_handle_t *)&c->pipe, on_closed);
		fail_all(c, "it cannot be started");
		return;
	}
	uv_read_start((uv_stream_t *)&c->pipe, line_stream_alloc, on_read);
	line_stream_send((uv_stream_t *)&c->pipe, c->config);
}

static void on_ping(uv_timer_t *timer)
{
	struct child *c = timer->data;
	_cleanup_json_ json_t *ping = NULL;

	if (!c->running || c->closing)
		return;
	if (scan_hangs(c->process.pid, c->silent_s++)) {
		log_err("%s has not answered for %u s, and is killed", c->name, c->silent_s - 1);
		uv_process_kill(&c->process, SIGKILL);
		return;
	}
	ping = ju_pack("{si,ss}", "id", 0, "op", "ping");
	line_stream_send((uv_stream_t *)&c->pipe, ping);
}

/* ---- for the caller ---- */

void child_watch(struct child *c)
{
	uv_timer_init(c->loop, &c->ping);
	c->ping.data = c;
	uv_timer_start(&c->ping, on_ping, PING_MS, PING_MS);
}

void child_configure(struct child *c, json_t *config)
{
	if (c->config && json_equal(config, c->config)) {
		json_decref(config);
		return;
	}
	json_decref(c->config);
	c->config = config;
	if (c->running && !c->closing)
		line_stream_send((uv_stream_t *)&c->pipe, config);
	else if (!c->running)
		start_child(c);
}

void child_request(struct child *c, const json_t *request, json_t *message)
{
	char id[24];

	if (!c->running || c->closing) {
		_cleanup_free_ char *text = xasprintf("%s is not running", c->name);
		json_t *result = device_result_json(&(struct device_result) { .result = "error", .text = text });

		c->ended(c->ctx, request, result);
		json_decref(result);
	} else {
		(void)snprintf(id, sizeof id, "%lld", (long long)++c->counter);
		json_object_set(c->asked, id, (json_t *)request);
		ju_set_int(message, "id", c->counter);
		line_stream_send((uv_stream_t *)&c->pipe, message);
	}
	json_decref(message);
}

bool child_is_needed(const struct child *c) { return c->config; }

struct child *child_new(uv_loop_t *loop, const char *path, void (*ended)(void *ctx, const json_t *request, const json_t *result), void *ctx)
{
	struct child *c = xcalloc(1, sizeof *c);

	c->loop = loop;
	c->path = path;
	c->name = strrchr(path, '/') + 1;
	c->ended = ended;
	c->ctx = ctx;
	c->asked = json_object();
	uv_timer_init(loop, &c->restart);
	c->restart.data = c;
	return c;
}
