#include "node/clusterd/jobs/fence.h"

#include <signal.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/json.h"
#include "base/line_stream.h"
#include "base/paths.h"
#include "node/clusterd/jobs/launch.h"

#define FENCER     PREFIX_SC "/fencer"
#define OUTPUT_MAX (64u << 10)

struct order {
	struct order *next;
	struct fence *fence;
	const struct fence_order *order;
	bool     void_;
	struct buf output;
	uv_process_t process;
	uv_pipe_t in, out;
	unsigned open_handles;
	char    *input;
	uv_write_t write;
	uv_shutdown_t shutdown;
};

struct fence {
	uv_loop_t *loop;
	fence_ended_fn *ended;
	void *ctx;
	struct order *orders;
};

static void order_done(struct order *o)
{
	_cleanup_json_ json_t *json = o->output.len ? json_loadb(o->output.s, o->output.len, 0, NULL) : NULL;
	struct order **at = &o->fence->orders;

	while (*at != o)
		at = &(*at)->next;
	*at = o->next;
	if (!json)
		json = ju_pack("{ss}", "error", FENCER " has ended without an answer; install the package parhelion again");
	_cleanup_shape_ const struct fencer_answer *answer = fencer_answer_read(json);

	if (!o->void_)
		o->fence->ended(o->fence->ctx, o->order, answer);
	shape_free(o->order);
	buf_done(&o->output);
	free(o->input);
	free(o);
}

static void on_closed(uv_handle_t *handle)
{
	struct order *o = handle->data;

	if (--o->open_handles == 0)
		order_done(o);
}

static void close_all(struct order *o)
{
	uv_close((uv_handle_t *)&o->process, on_closed);
	uv_close((uv_handle_t *)&o->in, on_closed);
	uv_close((uv_handle_t *)&o->out, on_closed);
}

/* Reads the output that libuv has not read yet. */
static void read_rest(struct order *o)
{
	char part[4096];
	uv_os_fd_t fd;
	ssize_t n;

	if (uv_fileno((uv_handle_t *)&o->out, &fd) < 0)
		return;
	while (o->output.len < OUTPUT_MAX && (n = read(fd, part, sizeof part)) > 0)     /* libuv's pipes do not block */
		buf_add(&o->output, part, (size_t)n);
}

static void on_exit_of_fencer(uv_process_t *process, int64_t status, int sig)
{
	(void)status;
	(void)sig;
	read_rest(process->data);
	close_all(process->data);
}

static void on_output(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
	struct order *o = stream->data;

	if (n > 0 && o->output.len < OUTPUT_MAX)
		buf_add(&o->output, buf->base, (size_t)n);
	free(buf->base);
}

/* Without its input, fencer gives no answer. */
static void on_input_written(uv_write_t *write, int status)
{
	(void)write;
	(void)status;
}

static void on_input_ended(uv_shutdown_t *shutdown, int status)
{
	(void)shutdown;
	(void)status;
}

static bool spawn(struct order *o)
{
	char *argv[] = { (char *)FENCER, NULL };
	uv_stdio_container_t stdio[] = {
		{ .flags = UV_CREATE_PIPE | UV_READABLE_PIPE, .data.stream = (uv_stream_t *)&o->in },
		{ .flags = UV_CREATE_PIPE | UV_WRITABLE_PIPE, .data.stream = (uv_stream_t *)&o->out },
		{ .flags = UV_IGNORE },         /* launch() redirects stderr to stdout */
	};
	const uv_process_options_t options = {
		.file = FENCER, .args = argv, .exit_cb = on_exit_of_fencer, .stdio = stdio, .stdio_count = ARRAY_SIZE(stdio),
	};

	return launch(o->fence->loop, &o->process, &options) == 0;
}

void fence_order(struct fence *f, const json_t *infrastructure, const json_t *order)
{
	_cleanup_json_ json_t *input = json_deep_copy(order);
	struct order *o = xcalloc(1, sizeof *o);
	uv_buf_t buf;

	(void)json_object_set(input, "table", (json_t *)infrastructure);
	*o = (struct order) { .next = f->orders, .fence = f, .order = fence_order_read(order), .input = ju_dump(input), .open_handles = 3 };
	f->orders = o;
	uv_pipe_init(f->loop, &o->in, 0);
	uv_pipe_init(f->loop, &o->out, 0);
	o->in.data = o->out.data = o->process.data = o;
	if (!spawn(o)) {
		buf_puts(&o->output, "{\"error\":\"cannot start a process\"}");
		close_all(o);
		return;
	}
	buf = uv_buf_init(o->input, (unsigned)strlen(o->input));
	(void)uv_write(&o->write, (uv_stream_t *)&o->in, &buf, 1, on_input_written);
	(void)uv_shutdown(&o->shutdown, (uv_stream_t *)&o->in, on_input_ended);
	uv_read_start((uv_stream_t *)&o->out, line_stream_alloc, on_output);
}

void fence_cancel(struct fence *f, bool (*is_wanted)(void *ctx, const struct fence_order *order), void *ctx)
{
	for (struct order *o = f->orders; o; o = o->next) {
		if (o->void_ || is_wanted(ctx, o->order))
			continue;
		o->void_ = true;
		if (uv_is_active((uv_handle_t *)&o->process))
			uv_process_kill(&o->process, SIGTERM);
	}
}

struct fence *fence_new(uv_loop_t *loop, fence_ended_fn *ended, void *ctx)
{
	struct fence *f = xcalloc(1, sizeof *f);

	f->loop = loop;
	f->ended = ended;
	f->ctx = ctx;
	return f;
}
