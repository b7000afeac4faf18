#include "base/control.h"

#include <linux/prctl.h>
#include <sys/prctl.h>

#include "base/line_stream.h"
#include "base/lines.h"
#include "base/log.h"

#define LINE_MAX_BYTES (1024u * 1024)

static struct {                 /* descriptor 0 exists once in a process, too */
	uv_pipe_t pipe;
	struct buf input;
	void (*request)(const json_t *request);
} control;

void control_say(json_t *event)
{
	line_stream_send((uv_stream_t *)&control.pipe, event);
	json_decref(event);
}

static void handle(void *ctx, const char *line, size_t length)
{
	json_error_t error;
	_cleanup_json_ json_t *request = json_loadb(line, length, 0, &error);

	(void)ctx;
	if (json_is_object(request)) {
		control.request(request);
		return;
	}
	log_err("clusterd has sent a line that is not a JSON object: %s", error.text);
	log_flush(100);
	_exit(2);
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
	struct buf *in = &control.input;

	if (n < 0 || in->len + (size_t)n > LINE_MAX_BYTES) {
		free(buf->base);
		log_flush(100);
		_exit(n == UV_EOF ? 0 : 2);             /* clusterd has ended */
	}
	buf_add(in, buf->base, (size_t)n);
	free(buf->base);
	lines_read(in, handle, NULL);
}

void control_start(uv_loop_t *loop, void (*request)(const json_t *request))
{
	int r = uv_pipe_init(loop, &control.pipe, 0);

	assert(r == 0);
	control.request = request;
	(void)log_start_thread();       /* else this process writes its lines itself */
	/* When the kernel needs memory, it must not wait until these daemons have written something: they would wait for the same memory.  Fails in a
	 * container without CAP_SYS_RESOURCE; then the risk stays. */
	(void)prctl(PR_SET_IO_FLUSHER, 1, 0, 0, 0);
	r = uv_pipe_open(&control.pipe, STDIN_FILENO);
	if (r == 0)
		r = uv_read_start((uv_stream_t *)&control.pipe, line_stream_alloc, on_read);
	if (r < 0) {
		log_err("descriptor 0 must be a socket to clusterd: %s", uv_strerror(r));
		_exit(2);
	}
}
