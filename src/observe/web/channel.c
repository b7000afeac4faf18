#include "observe/web/channel.h"

#include "base/line_stream.h"
#include "base/lines.h"

struct channel {
	uv_pipe_t pipe;
	struct channel_config config;
	struct buf input;
	bool ended;
};

static void channel_end(struct channel *channel)
{
	if (channel->ended)
		return;
	channel->ended = true;
	uv_read_stop((uv_stream_t *)&channel->pipe);
	channel->config.on_end(channel->config.ctx);
}

static void on_line(void *ctx, const char *line, size_t length)
{
	_cleanup_json_ json_t *message = json_loadb(line, length, 0, NULL);
	struct channel *channel = ctx;

	if (!json_is_object(message))
		channel_end(channel);
	else if (!channel->ended)
		channel->config.on_message(channel->config.ctx, message);
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *part)
{
	_cleanup_free_ char *data = part->base;
	struct channel *channel = stream->data;

	if (n < 0 || channel->input.len > channel->config.limit_bytes) {
		channel_end(channel);
		return;
	}
	buf_add(&channel->input, data, (size_t)n);
	if (memchr(data, '\n', (size_t)n))
		lines_read(&channel->input, on_line, channel);
}

struct channel *channel_new(uv_loop_t *loop, int fd, const struct channel_config *config)
{
	struct channel *channel = xcalloc(1, sizeof *channel);

	channel->config = *config;
	uv_pipe_init(loop, &channel->pipe, 0);
	channel->pipe.data = channel;
	if (uv_guess_handle(fd) != UV_NAMED_PIPE || uv_pipe_open(&channel->pipe, fd) < 0 ||
	    uv_read_start((uv_stream_t *)&channel->pipe, line_stream_alloc, on_read) < 0)
		return channel_free(channel);
	return channel;
}

static void on_closed(uv_handle_t *handle)
{
	struct channel *channel = handle->data;

	buf_done(&channel->input);
	free(channel);
}

struct channel *channel_free(struct channel *channel)
{
	if (channel) {
		channel->ended = true;
		uv_close((uv_handle_t *)&channel->pipe, on_closed);
	}
	return NULL;
}

void channel_send(struct channel *channel, json_t *message)
{
	if (channel)
		line_stream_send((uv_stream_t *)&channel->pipe, message);
	json_decref(message);
}
