#include "base/varlink.h"

#include <errno.h>

#include "base/buf.h"
#include "base/varlink/link.h"
#include "base/varlink_wire.h"

static void link_on_handle_closed(uv_handle_t *handle)
{
	struct link *link = handle->data;

	if (--link->handles > 0)
		return;
	buf_done(&link->in);
	buf_done(&link->out);
	link->ops->release(link);
}

static void link_close(struct link *link)
{
	if (link->closed)
		return;
	link->closed = true;
	/* Before close(), which makes the descriptor number free for reuse. */
	uv_close((uv_handle_t *)&link->poll, link_on_handle_closed);
	close(link->fd);
	link->fd = -1;
}

void vl_link_free(struct link *link)
{
	if (link->freeing)
		return;
	link->freeing = true;
	link_close(link);
	uv_close((uv_handle_t *)&link->soon, link_on_handle_closed);
}

void vl_link_lost(struct link *link)
{
	if (link->closed)
		return;
	link_close(link);
	link->ops->gone(link);
}

static void link_spent(struct link *link, uint64_t began_ns)
{
	if (link->ops->spent)
		link->ops->spent(link, began_ns);
}

static void link_on_soon(uv_idle_t *handle)
{
	struct link *link = handle->data;
	uint64_t began_ns = uv_hrtime();

	uv_idle_stop(handle);
	if (link->doomed && !link->closed)
		vl_link_lost(link);
	else
		link->ops->process(link);
	link_spent(link, began_ns);
}

void vl_link_soon(struct link *link)
{
	int r = uv_idle_start(&link->soon, link_on_soon);

	assert(r == 0);
}

void vl_link_doom(struct link *link)
{
	link->doomed = true;
	vl_link_soon(link);
}

static void link_on_poll(uv_poll_t *handle, int status, int events);

void vl_link_update_events(struct link *link)
{
	int events = UV_DISCONNECT | (link->paused ? 0 : UV_READABLE) | (link->out.len ? UV_WRITABLE : 0);
	int r;

	if (link->closed || events == link->events)
		return;
	link->events = events;
	r = uv_poll_start(&link->poll, events, link_on_poll);
	assert(r == 0);
}

int vl_link_flush(struct link *link)
{
	while (link->out_start < link->out.len) {
		ssize_t n = send(link->fd, link->out.s + link->out_start, link->out.len - link->out_start,
				 MSG_NOSIGNAL | MSG_DONTWAIT);

		if (n >= 0)
			link->out_start += (size_t)n;
		else if (errno == EAGAIN)
			break;
		else if (errno != EINTR)
			return -errno;
	}
	if (link->out_start == link->out.len) {
		if (link->out.cap > PIPELINE_MAX)
			buf_done(&link->out); /* do not keep the memory of one big reply */
		link->out.len = link->out_start = 0;
	}
	vl_link_update_events(link);
	return 0;
}

size_t vl_link_unsent(const struct link *link)
{
	return link->out.len - link->out_start;
}

void vl_link_make_room(struct link *link)
{
	if (!link->out_start)
		return;
	link->out.len -= link->out_start;
	memmove(link->out.s, link->out.s + link->out_start, link->out.len);
	link->out_start = 0;
}

void vl_link_send(struct link *link, json_t *object)
{
	size_t len;
	_cleanup_free_ char *text = vl_wire_dump(object, &len);

	if (link->closed || link->doomed)
		return;
	if (vl_link_unsent(link) + len > VL_MESSAGE_MAX) {
		vl_link_doom(link);
		return;
	}
	vl_link_make_room(link);
	buf_add(&link->out, text, len);
	if (vl_link_flush(link) < 0)
		vl_link_doom(link);
}

int vl_link_take(struct link *link, json_t **ret)
{
	char *start = link->in.s + link->in_start, *end = NULL;

	if (link->in_scanned < link->in.len)
		end = memchr(link->in.s + link->in_scanned, 0, link->in.len - link->in_scanned);
	if (!end) {
		link->in_scanned = link->in.len;
		return link->in.len - link->in_start > link->in_max ? -EMSGSIZE : 0;
	}
	if ((size_t)(end - start) > link->in_max)
		return -EMSGSIZE;
	*ret = vl_wire_parse(start, (size_t)(end - start));
	link->in_start = link->in_scanned = (size_t)(end - link->in.s) + 1;
	if (link->in_start == link->in.len) {
		if (link->in.cap > PIPELINE_MAX)
			buf_done(&link->in);
		link->in.len = link->in_start = link->in_scanned = 0;
	}
	return *ret ? 1 : -EBADMSG;
}

static void link_compact(struct link *link)
{
	if (link->in_start == 0)
		return;
	link->in.len -= link->in_start;
	memmove(link->in.s, link->in.s + link->in_start, link->in.len);
	link->in_scanned -= link->in_start;
	link->in_start = 0;
}

static void link_read(struct link *link)
{
	char chunk[32768];
	ssize_t n;

	n = recv(link->fd, chunk, sizeof chunk, MSG_DONTWAIT);
	if (n > 0) {
		link_compact(link);
		buf_add(&link->in, chunk, (size_t)n);
		link->ops->process(link);
	} else if (n == 0 || (errno != EAGAIN && errno != EINTR)) {
		vl_link_lost(link);
	}
}

static void link_handle_events(struct link *link, int status, int events)
{
	if (link->doomed)
		return; /* link_on_soon() closes the link */
	if (status < 0 || (events & UV_WRITABLE && vl_link_flush(link) < 0)) {
		vl_link_lost(link);
		return;
	}
	if (events & UV_WRITABLE && !vl_link_unsent(link))
		vl_link_soon(link); /* continue a long answer, if there is one */
	if (events & UV_READABLE)
		link_read(link); /* also detects the end of the stream, after it has read all data */
	else if (events & UV_DISCONNECT)
		vl_link_lost(link);
}

static void link_on_poll(uv_poll_t *handle, int status, int events)
{
	struct link *link = handle->data;
	uint64_t began_ns = uv_hrtime();

	link_handle_events(link, status, events);
	link_spent(link, began_ns);
}

void vl_link_init(struct link *link, uv_loop_t *loop, int fd, const struct link_ops *ops)
{
	int r;

	link->ops = ops;
	link->fd = fd;
	link->in_max = VL_MESSAGE_MAX;
	link->handles = 2;
	r = uv_poll_init(loop, &link->poll, fd);
	assert(r == 0);
	r = uv_idle_init(loop, &link->soon);
	assert(r == 0);
	link->poll.data = link->soon.data = link;
	vl_link_update_events(link);
}
