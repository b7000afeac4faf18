/* The back end for corosync's closed process groups (cpg).  cpg_mcast_joined() returns TRY_AGAIN while a ring forms or the queue of
 * corosync is full.  Then the frames wait here and are sent after the next dispatch, or a millisecond later (corosync has no event for
 * "room again").  The zero-copy calls are not used.
 *
 * Corosync sends all that it has, up to a megabyte, before it passes the token on.  That takes longer than the other nodes wait for the token.
 * So it gets further frames only when the earlier ones have come back.
 *
 * Corosync may hang without exiting.  If none of this node's messages has come back for STANDS_S seconds, a worker thread connects to
 * corosync.  If corosync answers, the ring only takes long to form, and nothing is wrong.  If it does not answer within another STANDS_S
 * seconds, the bus reports that the connection is lost. */
#include "node/bus/bus.h"

#include <corosync/cpg.h>
#include <errno.h>
#include <poll.h>
#include <qb/qbipcc.h>
#include <sys/socket.h>

#include "base/buf.h"
#include "base/nodeset.h"
#include "node/bus/frame.h"

#define RETRY_MS 1
#define WINDOW_BYTES (FRAME_HEADER + FRAME_PAYLOAD)     /* that corosync has of this node at a time */
#define STANDS_S 5      /* seconds */
#define QUESTION_BYTES 8192     /* of the buffers of a connection that is not used */

struct frame { struct frame *next; size_t len; unsigned char data[]; };

struct cpg {
	struct bus bus;
	struct bus_callbacks callbacks;
	void *ctx;
	cpg_handle_t handle;
	struct cpg_name group;
	int fd;                                         /* of the handle */
	uv_poll_t poll;
	uv_timer_t retry;
	unsigned users;                                 /* open handles, and the worker that tests corosync */
	struct frame *first, **last;
	size_t queued, in_ring;                         /* bytes that wait here; that corosync has, and have not come back */
	struct buf partial[CPG_MEMBERS_MAX + 1];        /* by node id; the configuration refuses higher ids */
	uint32_t self;
	uint32_t members[CPG_MEMBERS_MAX];
	size_t   member_count;
	uint64_t ring;
	bool     changed;                               /* report a new view before the next message */
	bool     ring_follows;                          /* nodes are down, and on_ring() has not been called since */
	size_t outstanding;                             /* frames of this node that have not come back */
	uv_timer_t watch;                               /* runs each second while frames are outstanding */
	unsigned quiet_s;                               /* time since the last frame came back */
	uv_work_t question;
	bool asking;                                    /* a worker waits for an answer of corosync */
	bool down;
};

static void go_down(struct cpg *c, const char *why)
{
	if (c->down)
		return;
	c->down = true;
	uv_poll_stop(&c->poll);
	uv_timer_stop(&c->retry);
	uv_timer_stop(&c->watch);
	c->callbacks.down(c->ctx, why);
}

/* ---- does corosync hang? ---- */

/* Only connects, and sends no request.  While rings keep breaking, corosync accepts connections but reads no request, and spins on one
 * that waits (clusterd/ring/corosync_stats.h).  cpg_finalize() is such a request. */
void bus_cpg_await_corosync(void)
{
	qb_ipcc_connection_t *connection = qb_ipcc_connect("cpg", QUESTION_BYTES);

	if (connection)
		qb_ipcc_disconnect(connection);
}

static void ask_corosync(uv_work_t *work)
{
	(void)work;
	bus_cpg_await_corosync();
}

static void release_group(struct cpg *c);
static void flush(struct cpg *c, size_t window);

static void on_asked(uv_work_t *work, int status)
{
	struct cpg *c = work->data;

	(void)status;
	c->asking = false;
	c->quiet_s = 0;
	c->in_ring = 0;         /* if corosync has dropped a frame, the others must not wait for ever */
	flush(c, WINDOW_BYTES);
	release_group(c);
}

/* Counts timer ticks, not the clock, so that a pause of the machine does not look like a hanging corosync. */
static void on_watch(uv_timer_t *timer)
{
	struct cpg *c = timer->data;

	if (++c->quiet_s < STANDS_S)
		return;
	if (!c->asking) {
		c->asking = true;
		c->quiet_s = 0;
		c->users++;
		(void)uv_queue_work(timer->loop, &c->question, ask_corosync, on_asked);
	} else {
		go_down(c, "corosync hangs");
	}
}

static bool cpg_hangs(const struct bus *bus)
{
	const struct cpg *c = (const struct cpg *)bus;

	return c->asking && c->quiet_s > STANDS_S / 2;
}

static void went_out(struct cpg *c)
{
	if (c->outstanding++ == 0) {
		c->quiet_s = 0;
		uv_timer_start(&c->watch, on_watch, 1000, 1000);
	}
}

static void came_back(struct cpg *c, size_t len)
{
	c->in_ring -= MIN(len, c->in_ring);
	c->quiet_s = 0;
	if (c->outstanding && --c->outstanding == 0)
		uv_timer_stop(&c->watch);
}

/* ---- sending ---- */

static void on_retry(uv_timer_t *timer);

/* libqb announces each frame with a byte on this socket, and spins while the socket is full: for ever, if corosync hangs. */
static bool has_room(const struct cpg *c)
{
	struct pollfd p = { .fd = c->fd, .events = POLLOUT };

	return poll(&p, 1, 0) != 0;
}

static void flush(struct cpg *c, size_t window)
{
	while (c->first && !c->down && c->in_ring + c->first->len <= window) {
		struct frame *f = c->first;
		struct iovec iov = { .iov_base = f->data, .iov_len = f->len };
		cs_error_t r = has_room(c) ? cpg_mcast_joined(c->handle, CPG_TYPE_AGREED, &iov, 1) : CS_ERR_TRY_AGAIN;

		if (r == CS_ERR_TRY_AGAIN) {
			if (!uv_is_active((uv_handle_t *)&c->retry))
				uv_timer_start(&c->retry, on_retry, RETRY_MS, 0);
			return;
		}
		if (r != CS_OK) {
			go_down(c, cs_strerror(r));
			return;
		}
		c->first = f->next;
		if (!c->first)
			c->last = &c->first;
		c->queued -= f->len;
		c->in_ring += f->len;
		free(f);
	}
}

static void on_retry(uv_timer_t *timer)
{
	flush(timer->data, WINDOW_BYTES);
}

static int cpg_send(struct bus *bus, const void *data, size_t len)
{
	struct cpg *c = (struct cpg *)bus;
	size_t offset = 0;

	if (c->down)
		return -ENOTCONN;
	if (c->queued + len > BUS_QUEUE_MAX) {
		go_down(c, "the queue of messages to the ring is full");
		return -ENOBUFS;
	}
	do {
		struct frame *f = xcalloc(1, sizeof *f + FRAME_HEADER + MIN(len - offset, (size_t)FRAME_PAYLOAD));

		f->len = frame_make(data, len, offset, f->data);
		offset += f->len - FRAME_HEADER;
		c->queued += f->len;
		*c->last = f;
		c->last = &f->next;
		went_out(c);
	} while (offset < len);
	flush(c, WINDOW_BYTES);
	return 0;
}

/* ---- receiving ---- */

static struct cpg *context(cpg_handle_t handle)
{
	void *c = NULL;

	if (cpg_context_get(handle, &c) != CS_OK)
		return NULL;
	return c;
}

/* The process group may have a node that is not in the ring.  When a ring breaks while it forms, corosync can keep the list of processes
 * that a node has sent, and apply it to the next ring. */
static void tell_view(struct cpg *c)
{
	uint32_t view[CPG_MEMBERS_MAX];
	size_t n = 0;

	if (!c->changed || c->down || !c->member_count)
		return;
	c->changed = false;
	for (size_t i = 0; i < c->member_count; i++)
		if (!c->bus.ring_nodes || nodeset_has(c->bus.ring_nodes, c->members[i]))
			view[n++] = c->members[i];
	c->callbacks.view(c->ctx, view, n, c->ring);
}

static void on_deliver(cpg_handle_t handle, const struct cpg_name *group, uint32_t node, uint32_t pid, void *data, size_t len)
{
	struct cpg *c = context(handle);
	struct buf *partial;

	(void)group;
	(void)pid;
	if (!c || c->down || node > CPG_MEMBERS_MAX)
		return;
	tell_view(c);
	if (node == c->self)
		came_back(c, len);
	partial = &c->partial[node];
	if (frame_take(partial, data, len, BUS_MESSAGE_MAX) != 1)
		return;
	c->callbacks.deliver(c->ctx, node, partial->s, partial->len);
	partial->len = 0;
}

static void on_change(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members, size_t member_count,
		      const struct cpg_address *left, size_t left_count, const struct cpg_address *joined, size_t joined_count)
{
	struct cpg *c = context(handle);

	(void)group;
	(void)joined;
	(void)joined_count;
	if (!c || c->down)
		return;
	for (size_t i = 0; i < left_count; i++) {
		if (left[i].nodeid <= CPG_MEMBERS_MAX)
			c->partial[left[i].nodeid].len = 0;
		c->ring_follows |= left[i].reason == CPG_REASON_NODEDOWN;
	}
	c->member_count = MIN(member_count, (size_t)CPG_MEMBERS_MAX);
	for (size_t i = 0; i < c->member_count; i++)
		c->members[i] = members[i].nodeid;
	c->changed = true;
}

/* Called for every new ring.  on_change() is only called when corosync has noticed that members left or joined.  It does not notice members
 * that were split in a ring that broke again while it formed, and these may have read different messages. */
static void on_ring(cpg_handle_t handle, struct cpg_ring_id ring, uint32_t member_count, const uint32_t *members)
{
	struct cpg *c = context(handle);

	if (!c)
		return;
	c->bus.ring_nodes = 0;
	for (size_t i = 0; i < member_count; i++)
		c->bus.ring_nodes |= members[i] >= 1 && members[i] <= NODE_ID_MAX ? node_bit(members[i]) : 0;
	c->ring = ring.seq << 8 | (ring.nodeid & 0xff);
	c->ring_follows = false;
	c->changed = true;
}

static void on_readable(uv_poll_t *poll, int status, int events)
{
	struct cpg *c = poll->data;
	cs_error_t r;

	(void)events;
	if (status < 0) {
		go_down(c, uv_strerror(status));
		return;
	}
	r = cpg_dispatch(c->handle, CS_DISPATCH_ALL);
	if (r != CS_OK && r != CS_ERR_TRY_AGAIN) {
		go_down(c, r == CS_ERR_LIBRARY || r == CS_ERR_BAD_HANDLE ? "corosync has ended" : cs_strerror(r));
		return;
	}
	if (!c->ring_follows)   /* otherwise one loss would be two views, and each node would send its hello twice */
		tell_view(c);
	flush(c, WINDOW_BYTES);
}

/* ---- life ---- */

static void release_group(struct cpg *c)
{
	if (--c->users)
		return;
	while (c->first) {
		struct frame *f = c->first;

		c->first = f->next;
		free(f);
	}
	for (size_t i = 0; i < ARRAY_SIZE(c->partial); i++)
		buf_done(&c->partial[i]);
	free(c);
}

static void on_closed(uv_handle_t *handle) { release_group(handle->data); }

static void cpg_free(struct bus *bus, bool leave)
{
	struct cpg *c = (struct cpg *)bus;

	if (leave && !c->down) {
		flush(c, SIZE_MAX);
		(void)cpg_leave(c->handle, &c->group);
	}
	c->down = true;
	(void)cpg_finalize(c->handle);
	uv_close((uv_handle_t *)&c->poll, on_closed);
	uv_close((uv_handle_t *)&c->retry, on_closed);
	uv_close((uv_handle_t *)&c->watch, on_closed);
}

/* For corosync this looks like the end of the process. */
static void cpg_abandon(struct bus *bus)
{
	struct cpg *c = (struct cpg *)bus;

	c->down = true;
	uv_poll_stop(&c->poll);
	(void)shutdown(c->fd, SHUT_RDWR);
}

int bus_cpg_new(uv_loop_t *loop, uint32_t self, const char *group_name, const struct bus_callbacks *callbacks, void *ctx, struct bus **ret,
		struct err *err)
{
	static const struct bus_ops ops = { cpg_send, cpg_free, cpg_hangs, cpg_abandon };
	cpg_model_v1_data_t model = { .model = CPG_MODEL_V1, .cpg_deliver_fn = on_deliver, .cpg_confchg_fn = on_change,
				      .cpg_totem_confchg_fn = on_ring, .flags = CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF };
	struct cpg *c = xcalloc(1, sizeof *c);
	unsigned local_id = 0;
	cs_error_t r;
	int fd;

	r = cpg_model_initialize(&c->handle, CPG_MODEL_V1, (cpg_model_data_t *)&model, c);
	if (r != CS_OK) {
		free(c);
		return err_set(err, r == CS_ERR_TRY_AGAIN || r == CS_ERR_LIBRARY ? -EAGAIN : -ECONNREFUSED,
			       "corosync does not answer: %s", cs_strerror(r));
	}
	if (cpg_local_get(c->handle, &local_id) != CS_OK || local_id != self) {
		(void)cpg_finalize(c->handle);
		free(c);
		return err_set(err, -EINVAL, "corosync has node id %u, this node is %u: regenerate corosync.conf (cluster "
			       "corosync-conf -w) and restart corosync", local_id, self);
	}
	text_printf(c->group.value, sizeof c->group.value, "%s", group_name);
	c->group.length = (uint32_t)strlen(c->group.value);
	r = cpg_join(c->handle, &c->group);
	if (r != CS_OK || cpg_fd_get(c->handle, &fd) != CS_OK) {
		(void)cpg_finalize(c->handle);
		free(c);
		return err_set(err, r == CS_ERR_TRY_AGAIN ? -EAGAIN : -ECONNREFUSED, "cannot join the process group: %s",
			       cs_strerror(r));
	}
	c->bus.ops = &ops;
	c->callbacks = *callbacks;
	c->ctx = ctx;
	c->last = &c->first;
	c->self = self;
	c->fd = fd;
	c->poll.data = c->retry.data = c->watch.data = c->question.data = c;
	c->users = 3;
	uv_poll_init(loop, &c->poll, fd);
	uv_timer_init(loop, &c->retry);
	uv_timer_init(loop, &c->watch);
	uv_poll_start(&c->poll, UV_READABLE, on_readable);
	*ret = &c->bus;
	return 0;
}
