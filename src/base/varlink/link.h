/* What connections of the server and clients share: a socket, an input buffer that is split at NUL bytes, and
 * an output buffer.  It uses uv_poll_t, not uv_pipe_t, because we need accept4(), send(MSG_NOSIGNAL) and a
 * limit for the output queue.  Private to this folder.
 *
 * Invariants
 *  1. No callback of the user runs inside a function that the user called, so a caller may reply while it
 *     iterates over its lists.  The loop handles failed or overlong writes, and the next request after a
 *     final reply (vl_link_soon()).
 *  2. The memory of a link is released in the close callback of its handles.  That never runs inside one of
 *     our functions, so after any callback it is enough to check link->closed.
 *  3. A link handles one message in each iteration of the loop, so a client with many requests does not
 *     block the others. */
#pragma once
#include "base/varlink.h"

/* While a call is open, the server buffers up to this many bytes of further requests; the rest stays in the
 * socket. */
#define PIPELINE_MAX (64u << 10)

struct link;
struct link_ops {
	void (*process)(struct link *link); /* a message may be complete; take it with vl_link_take() */
	void (*gone)(struct link *link);    /* after a disconnect or garbage; the socket is closed */
	void (*release)(struct link *link); /* called last: frees the memory */
	/* Called after any work for the link, even if that has closed it; may be NULL. */
	void (*spent)(struct link *link, uint64_t began_ns);
};

struct link {
	const struct link_ops *ops;
	uv_poll_t poll;
	uv_idle_t soon;
	int fd;
	int handles; /* open libuv handles */
	int events;  /* events that poll waits for now */
	struct buf in, out;
	size_t in_start;   /* the bytes before it are consumed */
	size_t in_scanned; /* there is no NUL between in_start and this */
	size_t out_start;
	size_t in_max; /* longest message that is accepted */
	bool paused;   /* input is not read */
	bool doomed;   /* the loop will close the link */
	bool closed;   /* the socket is closed */
	bool freeing;  /* handles are being closed, release() follows */
};

void vl_link_free(struct link *link);
void vl_link_lost(struct link *link);
void vl_link_soon(struct link *link);
void vl_link_doom(struct link *link);
void vl_link_update_events(struct link *link);
int vl_link_flush(struct link *link);
size_t vl_link_unsent(const struct link *link);
void vl_link_make_room(struct link *link);
/* Queues a message and sends as much as the socket takes.  Takes over object. */
void vl_link_send(struct link *link, json_t *object);
/* > 0: *ret is the next message; 0: none is complete; -EMSGSIZE: the message is longer than in_max; -EBADMSG:
 * it is not a JSON object. */
int vl_link_take(struct link *link, json_t **ret);
/* Takes over fd, which must be non-blocking. */
void vl_link_init(struct link *link, uv_loop_t *loop, int fd, const struct link_ops *ops);
