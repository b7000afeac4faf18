/* The Varlink server and the asynchronous client, on libuv.
 *
 * Server connections and clients both contain a struct link: a socket, an input buffer that is split at NUL bytes, and an output buffer.
 * It uses uv_poll_t, not uv_pipe_t, because we need accept4(), send(MSG_NOSIGNAL) and a limit for the output queue.
 *
 * Invariants
 *  1. No callback of the user runs inside a function that the user called, so a caller may reply while it iterates over its lists.  The loop
 *     handles failed or overlong writes, and the next request after a final reply (link_soon()).
 *  2. A connection has at most one open call.  The next request is read after the final reply, so replies are in the order of the requests
 *     without any numbering.
 *  3. The memory of a link is released in the close callback of its handles.  That never runs inside one of our functions, so after any
 *     callback it is enough to check link->closed.
 *  4. A link handles one message in each iteration of the loop, so a client with many requests does not block the others.
 *
 * Life of a request: link_on_poll reads -> conn_process cuts a message -> dispatch checks name and role -> fn of the
 * method -> vl_reply (now or later) -> link_send -> link_soon -> conn_process for the next request.
 *
 * All work for a connection is charged to its user (conn_spent).  While a user is over the quota, conn_process does nothing, and the
 * connection rests until server_wake. */
#include "base/varlink.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/socket.h>

#include "base/buf.h"
#include "base/door.h"
#include "base/json.h"
#include "base/quota.h"
#include "base/varlink_wire.h"

/* While a call is open, the server buffers up to this many bytes of further requests; the rest stays in the socket. */
#define PIPELINE_MAX (64u << 10)
#define ACCEPTS_MAX 64                  /* connections accepted in one iteration of the loop */
#define LIST_PIECE_BYTES (32u << 10)    /* one iteration of the loop makes at most this much of a long answer, */
#define LIST_PIECE_NS 1000000u          /* and takes at most this long for it */

#define SERVICE "org.varlink.service"
static const char service_description[] =
	"# The Varlink service interface, offered by every service\n"
	"interface org.varlink.service\n\n"
	"method GetInfo() -> (vendor: string, product: string, version: string, url: string, interfaces: []string)\n\n"
	"method GetInterfaceDescription(interface: string) -> (description: string)\n\n"
	"error InterfaceNotFound (interface: string)\n\n"
	"error MethodNotFound (method: string)\n\n"
	"error MethodNotImplemented (method: string)\n\n"
	"error InvalidParameter (parameter: string)\n\n"
	"error PermissionDenied ()\n\n"
	"error ExpectedMore ()\n";

/* ---- a link: the part that server connections and the client share ---- */

struct link;
struct link_ops {
	void (*process)(struct link *link);     /* a message may be complete; take it with link_take() */
	void (*gone)(struct link *link);        /* the peer has disconnected or has sent garbage; the socket is closed */
	void (*release)(struct link *link);     /* called last: frees the memory */
	void (*spent)(struct link *link, uint64_t began_ns);    /* called after any work for the link, even if that has closed it; may be NULL */
};

struct link {
	const struct link_ops *ops;
	uv_poll_t  poll;
	uv_idle_t  soon;
	int        fd;
	int        handles;             /* open libuv handles */
	int        events;              /* events that poll waits for now */
	struct buf in, out;
	size_t     in_start, in_scanned;/* bytes before in_start are consumed; no NUL between in_start and in_scanned */
	size_t     out_start;
	size_t     in_max;              /* longest message that is accepted */
	bool       paused;              /* input is not read */
	bool       doomed;              /* the loop will close the link */
	bool       closed;              /* the socket is closed */
	bool       freeing;             /* handles are being closed, release() follows */
};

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
	uv_close((uv_handle_t *)&link->poll, link_on_handle_closed);    /* before close(), which makes the descriptor number free for reuse */
	close(link->fd);
	link->fd = -1;
}

static void link_free(struct link *link)
{
	if (link->freeing)
		return;
	link->freeing = true;
	link_close(link);
	uv_close((uv_handle_t *)&link->soon, link_on_handle_closed);
}

static void link_lost(struct link *link)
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
		link_lost(link);
	else
		link->ops->process(link);
	link_spent(link, began_ns);
}

static void link_soon(struct link *link)
{
	int r = uv_idle_start(&link->soon, link_on_soon);

	assert(r == 0);
}

static void link_doom(struct link *link)
{
	link->doomed = true;
	link_soon(link);
}

static void link_on_poll(uv_poll_t *handle, int status, int events);

static void link_update_events(struct link *link)
{
	int events = UV_DISCONNECT | (link->paused ? 0 : UV_READABLE) | (link->out.len ? UV_WRITABLE : 0);
	int r;

	if (link->closed || events == link->events)
		return;
	link->events = events;
	r = uv_poll_start(&link->poll, events, link_on_poll);
	assert(r == 0);
}

static int link_flush(struct link *link)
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
			buf_done(&link->out);   /* do not keep the memory of one big reply */
		link->out.len = link->out_start = 0;
	}
	link_update_events(link);
	return 0;
}

static size_t link_unsent(const struct link *link)
{
	return link->out.len - link->out_start;
}

static void link_make_room(struct link *link)
{
	if (!link->out_start)
		return;
	link->out.len -= link->out_start;
	memmove(link->out.s, link->out.s + link->out_start, link->out.len);
	link->out_start = 0;
}

/* Queues a message and sends as much as the socket takes.  Takes over object. */
static void link_send(struct link *link, json_t *object)
{
	size_t len;
	_cleanup_free_ char *text = vl_wire_dump(object, &len);

	if (link->closed || link->doomed)
		return;
	if (link_unsent(link) + len > VL_MESSAGE_MAX) {
		link_doom(link);
		return;
	}
	link_make_room(link);
	buf_add(&link->out, text, len);
	if (link_flush(link) < 0)
		link_doom(link);
}

/* > 0: *ret is the next message; 0: none is complete; -EMSGSIZE: the message is longer than in_max; -EBADMSG: it is not a JSON object. */
static int link_take(struct link *link, json_t **ret)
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
		link_lost(link);
	}
}

static void link_handle_events(struct link *link, int status, int events)
{
	if (link->doomed)
		return;                 /* link_on_soon() closes the link */
	if (status < 0 || (events & UV_WRITABLE && link_flush(link) < 0)) {
		link_lost(link);
		return;
	}
	if (events & UV_WRITABLE && !link_unsent(link))
		link_soon(link);        /* continue a long answer, if there is one */
	if (events & UV_READABLE)
		link_read(link);        /* also detects the end of the stream, after it has read all data */
	else if (events & UV_DISCONNECT)
		link_lost(link);
}

static void link_on_poll(uv_poll_t *handle, int status, int events)
{
	struct link *link = handle->data;
	uint64_t began_ns = uv_hrtime();

	link_handle_events(link, status, events);
	link_spent(link, began_ns);
}

/* Takes over fd, which must be non-blocking. */
static void link_init(struct link *link, uv_loop_t *loop, int fd, const struct link_ops *ops)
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
	link_update_events(link);
}

/* ---- server ---- */

struct conn;

struct vl_call {
	struct conn   *conn;            /* NULL: the client has disconnected, and the call has no on_close */
	struct vl_peer peer;
	json_t        *request;         /* holds params */
	bool           more, oneway;
	void         (*on_close)(struct vl_call *call, void *ctx);
	void          *on_close_ctx;
};

struct conn {
	struct link       link;         /* must be first: a pointer to link is cast to its conn */
	struct vl_server *server;
	struct conn      *prev, *next;
	struct vl_peer    peer;
	struct vl_call   *call;         /* open, or NULL */
	const struct vl_list *list;     /* list that is being sent as the answer; else NULL */
	void             *list_ctx;
	bool              streams;      /* each item of the list is a reply, and the list has no end */
	bool              list_begun;   /* at least one item was written */
	struct quota_user *user;
	size_t            held;         /* unread bytes that are charged to the user */
	bool              rests;        /* paused, because the user is over the quota */
};

struct entrance {
	struct vl_server  *server;
	struct door        door;
	uv_poll_t          poll;
	struct quota_user *crowd;       /* the time for accepting connections is charged to it */
	bool               rests;       /* paused, because accepting connections has taken too much time */
};

struct vl_server {
	struct vl_server_config config;
	uv_loop_t   *loop;
	struct entrance entrances[VL_ENTRANCES];
	struct conn *conns;
	size_t       conn_count;
	struct quota *quota;
	bool         draining;          /* accepts no more connections */
	uv_timer_t   rest;              /* wakes up resting connections */
	unsigned     handles;           /* open libuv handles */
	void       (*drained)(void *ctx);       /* called when the last client has gone; may be NULL */
	void        *drained_ctx;
};

static void call_free(struct vl_call *call)
{
	json_decref(call->request);
	free(call);
}

const struct vl_peer *vl_call_peer(const struct vl_call *call)
{
	return &call->peer;
}

const char *vl_call_method(const struct vl_call *call)
{
	return ju_str(call->request, "method", "");
}

bool vl_call_more(const struct vl_call *call) { return call->more; }

void vl_call_on_close(struct vl_call *call, void (*fn)(struct vl_call *call, void *ctx), void *ctx)
{
	call->on_close = fn;
	call->on_close_ctx = ctx;
}

/* ---- the role of a caller ---- */

static const char *const role_groups[VL_ROLE_COUNT] = { [VL_OPERATE] = "cluster-operate", [VL_ADMIN] = "cluster-admin" };

/* Uses the group ids that the kernel has for the peer, so that this needs no query to a name service. */
static enum vl_role peer_role(const struct names *names, int fd, const struct vl_peer *peer)
{
	gid_t gids[1024];
	socklen_t len = sizeof gids;
	enum vl_role role = VL_READ;

	if (peer->uid == 0)
		return VL_ADMIN;
	if (!names)
		return VL_READ;
	if (getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, gids, &len) < 0)
		len = 0;                /* more than 1024 groups: only the primary one counts */
	for (enum vl_role r = VL_OPERATE; r < VL_ROLE_COUNT; r++) {
		gid_t want = names_group(names, role_groups[r]);

		if (want == (gid_t)-1)
			continue;
		if (peer->gid == want)
			role = r;
		for (size_t i = 0; i < len / sizeof *gids; i++)
			if (gids[i] == want)
				role = r;
	}
	return role;
}

/* Called for each request, because the groups may have changed or become known since the client has connected. */
static void conn_learn_role(struct conn *conn)
{
	conn->peer.role = peer_role(conn->server->config.names, conn->link.fd, &conn->peer);
	conn->link.in_max = conn->peer.role == VL_READ ? VL_REQUEST_MAX : VL_MESSAGE_MAX;
}

/* ---- quotas of users ---- */

static void server_accept(uv_poll_t *handle, int status, int events);

static void entrance_listen(struct entrance *e)
{
	int r;

	if (e->door.fd < 0 || e->server->draining)
		return;
	r = uv_poll_start(&e->poll, UV_READABLE, server_accept);
	assert(r == 0);
}

static void server_wake(struct vl_server *server)
{
	for (size_t i = 0; i < VL_ENTRANCES; i++)
		if (server->entrances[i].rests) {
			server->entrances[i].rests = false;
			entrance_listen(&server->entrances[i]);
		}
	for (struct conn *conn = server->conns; conn; conn = conn->next) {
		if (!conn->rests)
			continue;
		conn->rests = false;
		link_soon(&conn->link);
	}
}

static void server_on_rest_over(uv_timer_t *timer)
{
	server_wake(timer->data);
}

static void conn_set_held(struct conn *conn, size_t bytes)
{
	bool was_full = quota_is_full(conn->user);

	quota_hold(conn->user, (ssize_t)bytes - (ssize_t)conn->held);
	conn->held = bytes;
	if (was_full && !quota_is_full(conn->user))
		server_wake(conn->server);
}

/* True: the user has used up the share of time; a timer will call server_wake(). */
static bool server_must_rest(struct vl_server *server, const struct quota_user *user)
{
	uint64_t wait_ms = (quota_wait_ns(user, uv_hrtime()) + 999999) / 1000000;

	if (wait_ms == 0)
		return false;
	if (!uv_is_active((uv_handle_t *)&server->rest) || uv_timer_get_due_in(&server->rest) > wait_ms) {
		uv_update_time(server->loop);
		(void)uv_timer_start(&server->rest, server_on_rest_over, wait_ms, 0);   /* cannot fail */
	}
	return true;
}

/* An answer that has begun continues even if the user holds too much memory, because reading it frees memory. */
static bool conn_must_rest(struct conn *conn)
{
	conn->rests = server_must_rest(conn->server, conn->user) || (!conn->call && quota_is_full(conn->user));
	return conn->rests;
}

static void conn_spent(struct link *link, uint64_t began_ns)
{
	struct conn *conn = (struct conn *)link;
	uint64_t now_ns = uv_hrtime();

	quota_spend(conn->user, now_ns, now_ns - began_ns);
	if (conn->server)
		conn_set_held(conn, link_unsent(link));
}

/* ---- replies ---- */

static void call_send(struct vl_call *call, const char *error, json_t *params, bool continues)
{
	struct conn *conn = call->conn;
	json_t *message;

	if (call->oneway || !conn) {
		json_decref(params);
		return;
	}
	message = json_object();
	if (error)
		ju_set_str(message, "error", error);
	ju_set_new(message, "parameters", params ? params : json_object());
	if (continues)
		ju_set_bool(message, "continues", true);
	if (continues && link_unsent(&conn->link) > 0 && quota_is_full(conn->user)) {
		json_decref(message);
		link_doom(&conn->link);         /* the client has asked for updates, but does not read them */
		return;
	}
	link_send(&conn->link, message);
	conn_set_held(conn, link_unsent(&conn->link));
}

/* Called after the final reply is sent. */
static void call_end(struct vl_call *call)
{
	struct conn *conn = call->conn;

	if (conn) {
		conn->call = NULL;
		if (!conn->link.closed)
			link_soon(&conn->link);         /* invariant 1: the next request is not handled inside this call */
	}
	call_free(call);
}

static void call_finish(struct vl_call *call, const char *error, json_t *params)
{
	call_send(call, error, params, false);
	call_end(call);
}

void vl_reply(struct vl_call *call, json_t *params)
{
	call_finish(call, NULL, params);
}

void vl_reply_continues(struct vl_call *call, json_t *params)
{
	assert(call->more);
	call_send(call, NULL, params, true);
}

void vl_error(struct vl_call *call, const char *error, json_t *params)
{
	call_finish(call, error, params);
}

void vl_error_text(struct vl_call *call, const char *error, const char *fmt, ...)
{
	char text[1024];
	va_list ap;

	va_start(ap, fmt);
	text_vprintf(text, sizeof text, fmt, ap);    /* a longer text is truncated */
	va_end(ap);
	vl_error(call, error, ju_pack("{ss}", "message", text));
}

/* ---- long replies ---- */

/* False: no client will read the list, and the call has ended. */
static bool call_begin_list(struct vl_call *call, const struct vl_list *list, void *ctx)
{
	struct conn *conn = call->conn;

	if (call->oneway || !conn || conn->link.closed || conn->link.doomed) {
		list->done(ctx);
		call_end(call);
		return false;
	}
	conn->list = list;
	conn->list_ctx = ctx;
	conn->list_begun = false;
	link_soon(&conn->link);
	return true;
}

void vl_reply_list(struct vl_call *call, json_t *params, const char *key, const struct vl_list *list, void *ctx)
{
	_cleanup_free_ char *others = params ? json_dumps(params, JSON_COMPACT) : xstrdup("{}");
	struct conn *conn = call->conn;

	assert(others);
	json_decref(params);
	if (!call_begin_list(call, list, ctx))
		return;
	others[strlen(others) - 1] = '\0';      /* remove the last brace: the list comes before it */
	link_make_room(&conn->link);
	buf_printf(&conn->link.out, "{\"parameters\":%s%s\"%s\":[", others, others[1] ? "," : "", key);
}

static void conn_end_list(struct conn *conn)
{
	const struct vl_list *list = TAKE_PTR(conn->list);

	if (list)
		list->done(conn->list_ctx);
}

/* False: that was the last item. */
static bool conn_add_item(struct conn *conn)
{
	struct buf *out = &conn->link.out;
	size_t before = out->len;
	bool more;

	if (conn->list_begun)
		buf_puts(out, ",");
	more = conn->list->next(conn->list_ctx, out);
	if (out->len > before + conn->list_begun)
		conn->list_begun = true;
	else
		out->len = before;              /* no item, no comma */
	return more;
}

static void conn_send_piece(struct conn *conn)
{
	struct link *link = &conn->link;
	uint64_t end_ns = uv_hrtime() + LIST_PIECE_NS;
	bool more = true;

	link_make_room(link);
	while (more && link_unsent(link) < LIST_PIECE_BYTES && uv_hrtime() < end_ns)
		more = conn_add_item(conn);
	if (!more) {
		buf_add(&link->out, "]}}", 4);  /* with its NUL */
		conn_end_list(conn);
	}
	if (link_flush(link) < 0)
		link_doom(link);
	if (!more)
		call_end(conn->call);
	else if (!link_unsent(link))
		link_soon(link);
}

void vl_reply_stream(struct vl_call *call, const struct vl_list *list, void *ctx)
{
	assert(call->more);
	if (call_begin_list(call, list, ctx))
		call->conn->streams = true;
}

void vl_stream_wake(struct vl_call *call)
{
	if (!call->conn->rests && !link_unsent(&call->conn->link))      /* else a timer or the socket resumes the stream */
		link_soon(&call->conn->link);
}

static void conn_send_replies(struct conn *conn)
{
	struct link *link = &conn->link;
	bool more = true;

	link_make_room(link);
	while (more && link_unsent(link) < LIST_PIECE_BYTES) {
		size_t before = link->out.len;

		buf_puts(&link->out, "{\"continues\":true,\"parameters\":");
		more = conn->list->next(conn->list_ctx, &link->out);
		if (more)
			buf_add(&link->out, "}", 2);    /* with its NUL */
		else
			link->out.len = before;
	}
	if (link_flush(link) < 0)
		link_doom(link);
	else if (more && !link_unsent(link))
		link_soon(link);
}

static void call_get_info(struct vl_call *call, struct vl_server *server)
{
	vl_reply(call, ju_pack("{s:s, s:s, s:s, s:s, s:[s, s]}", "vendor", "Parhelion", "product",
			       server->config.product, "version", PARHELION_VERSION, "url",
			       "https://parhelion.example.org/", "interfaces", SERVICE, server->config.interface));
}

static void call_get_description(struct vl_call *call, struct vl_server *server, json_t *params)
{
	const char *name = ju_str(params, "interface", NULL);

	if (!name)
		vl_error(call, SERVICE ".InvalidParameter", ju_pack("{s:s}", "parameter", "interface"));
	else if (streq(name, SERVICE))
		vl_reply(call, ju_pack("{s:s}", "description", service_description));
	else if (streq(name, server->config.interface))
		vl_reply(call, ju_pack("{s:s}", "description", server->config.description));
	else
		vl_error(call, SERVICE ".InterfaceNotFound", ju_pack("{s:s}", "interface", name));
}

static void call_unknown(struct vl_call *call, struct vl_server *server, const char *method)
{
	const char *dot = strrchr(method, '.');
	size_t len = dot ? (size_t)(dot - method) : 0;
	const char *known = server->config.interface;

	if ((len == strlen(known) && memcmp(method, known, len) == 0) ||
	    (len == strlen(SERVICE) && memcmp(method, SERVICE, len) == 0))
		vl_error(call, SERVICE ".MethodNotFound", ju_pack("{s:s}", "method", method));
	else
		vl_error(call, SERVICE ".InterfaceNotFound", ju_pack("{s:s%}", "interface", method, len));
}

static void call_dispatch(struct vl_call *call, struct vl_server *server)
{
	static json_t *no_params;       /* never changes: handlers borrow it */
	const char *method = ju_str(call->request, "method", NULL);
	json_t *params = json_object_get(call->request, "parameters");

	assert(method);
	if (json_is_null(params) || !params) {
		if (!no_params)
			no_params = json_object();
		params = no_params;
	}
	if (!json_is_object(params) || ju_bool(call->request, "upgrade", false)) {
		vl_error(call, SERVICE ".InvalidParameter",
			 ju_pack("{s:s}", "parameter", json_is_object(params) ? "upgrade" : "parameters"));
		return;
	}
	if (streq(method, SERVICE ".GetInfo")) {
		call_get_info(call, server);
		return;
	}
	if (streq(method, SERVICE ".GetInterfaceDescription")) {
		call_get_description(call, server, params);
		return;
	}
	for (size_t i = 0; i < server->config.method_count; i++) {
		const struct vl_method *m = &server->config.methods[i];

		if (!streq(m->name, method))
			continue;
		if (call->peer.role < m->role)
			vl_error_text(call, SERVICE ".PermissionDenied", "permission denied");
		else
			m->fn(call, params, server->config.ctx);
		return;
	}
	call_unknown(call, server, method);
}

static void conn_refuse_long(struct conn *conn)
{
	_cleanup_free_ char *text = xasprintf("the request is longer than %zu bytes, which is the limit for this user", conn->link.in_max);

	link_send(&conn->link, ju_pack("{ss,s{ss}}", "error", VL_TOO_LONG, "parameters", "message", text));
	link_doom(&conn->link);
}

/* Handles the next request; false: none is complete. */
static bool conn_take_request(struct conn *conn)
{
	struct vl_call *call;
	json_t *request;
	int r;

	conn_learn_role(conn);
	r = link_take(&conn->link, &request);

	if (r == 0)
		return false;
	if (r == -EMSGSIZE) {
		conn_refuse_long(conn);
		return true;
	}
	if (r > 0 && !ju_str(request, "method", NULL)) {
		json_decref(request);
		r = -EBADMSG;
	}
	if (r < 0) {
		link_lost(&conn->link);
		return true;
	}
	call = xcalloc(1, sizeof *call);
	call->conn = conn;
	call->peer = conn->peer;
	call->request = request;
	call->more = ju_bool(request, "more", false);
	call->oneway = ju_bool(request, "oneway", false);
	conn->call = call;
	call_dispatch(call, conn->server);      /* after a final reply the loop handles the next request */
	return true;
}

static void conn_process(struct link *link)
{
	struct conn *conn = (struct conn *)link;
	bool waits_for_input = false;

	if (link->closed || link->doomed)
		return;
	if ((!conn->call || conn->list) && !conn_must_rest(conn)) {
		if (!conn->list)
			waits_for_input = !conn_take_request(conn);
		else if (conn->streams)
			conn_send_replies(conn);
		else if (link_unsent(link) < LIST_PIECE_BYTES)
			conn_send_piece(conn);
	}
	if (link->closed || link->doomed)
		return;
	link->paused = conn->rests || (!waits_for_input && link->in.len - link->in_start > PIPELINE_MAX);
	link_update_events(link);
}

static void check_drained(struct vl_server *server)
{
	void (*fn)(void *ctx) = server->drained;

	if (!fn || server->conn_count)
		return;
	server->drained = NULL;
	fn(server->drained_ctx);
}

static void server_close_entrances(struct vl_server *server)
{
	server->draining = true;
	for (size_t i = 0; i < VL_ENTRANCES; i++)
		if (server->entrances[i].door.fd >= 0)
			(void)uv_poll_stop(&server->entrances[i].poll); /* cannot fail */
}

void vl_server_drain(struct vl_server *server, void (*fn)(void *ctx), void *ctx)
{
	server_close_entrances(server);
	for (struct conn *conn = server->conns; conn; conn = conn->next)
		if (conn->streams)
			link_doom(&conn->link);
	server->drained = fn;
	server->drained_ctx = ctx;
	check_drained(server);
}

static void conn_gone(struct link *link)
{
	struct conn *conn = (struct conn *)link;
	struct vl_call *call = TAKE_PTR(conn->call);
	struct vl_server *server = conn->server;

	if (conn->prev)
		conn->prev->next = conn->next;
	else
		server->conns = conn->next;
	if (conn->next)
		conn->next->prev = conn->prev;
	server->conn_count--;
	conn_set_held(conn, 0);
	quota_leave(conn->user);
	conn->server = NULL;
	link_free(link);
	if (conn->list) {
		conn_end_list(conn);
		call_free(TAKE_PTR(call));
	}
	if (call)
		call->conn = NULL;
	if (call && call->on_close) {           /* else the owner still replies later, and call_end() frees the call */
		call->on_close(call, call->on_close_ctx);
		call_free(call);
	}
	check_drained(server);
}

static void conn_release(struct link *link)
{
	free(link);
}

static const struct link_ops conn_ops = { conn_process, conn_gone, conn_release, conn_spent };

/* The client reads this as the answer to its first call. */
static void refuse_connection(int fd)
{
	_cleanup_free_ char *text = xasprintf("{\"error\":\"" VL_TOO_MANY "\",\"parameters\":{\"message\":\"too many connections to this "
					      "daemon: one user has at most %d, all users but root together %d\"}}",
					      QUOTA_USER_CLIENTS, QUOTA_CLIENTS);

	(void)send(fd, text, strlen(text) + 1, MSG_NOSIGNAL | MSG_DONTWAIT);    /* may fail if the client has gone */
}

/* False: no connection is waiting, or no descriptor is left. */
static bool server_accept_one(struct vl_server *server, const struct door *door)
{
	_cleanup_close_ int fd = accept4(door->fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	struct ucred cred = { .uid = (uid_t)-1, .gid = (gid_t)-1 };
	socklen_t len = sizeof cred;
	struct quota_user *user;
	struct conn *conn;

	if (fd < 0)
		return false;
	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &cred, &len) < 0)
		return true;
	user = quota_enter(server->quota, cred.uid, uv_hrtime());
	if (!user) {
		refuse_connection(fd);
		return true;
	}
	conn = xcalloc(1, sizeof *conn);
	conn->server = server;
	conn->user = user;
	conn->peer = (struct vl_peer) { cred.uid, cred.gid, cred.pid, VL_READ };
	conn->next = server->conns;
	if (conn->next)
		conn->next->prev = conn;
	server->conns = conn;
	server->conn_count++;
	link_init(&conn->link, server->loop, TAKE_FD(fd), &conn_ops);
	return true;
}

static void server_accept(uv_poll_t *handle, int status, int events)
{
	struct entrance *e = handle->data;
	uint64_t began_ns = uv_hrtime(), now_ns;

	for (unsigned i = 0; i < ACCEPTS_MAX && server_accept_one(e->server, &e->door); i++)
		;
	now_ns = uv_hrtime();
	quota_spend(e->crowd, now_ns, now_ns - began_ns);
	e->rests = server_must_rest(e->server, e->crowd);
	if (e->rests)
		(void)uv_poll_stop(&e->poll);   /* cannot fail */
}

static int server_open(struct vl_server *server, struct err *err)
{
	const struct vl_server_config *config = &server->config;
	_cleanup_free_ char *root_path = xasprintf("%s" VL_ROOT_SUFFIX, config->path);
	/* Open the socket for root first: programs wait until the socket for all users exists, and may then use both. */
	int r = door_open(&server->entrances[VL_FOR_ROOT].door, root_path, 0600, config->listen_fds[VL_FOR_ROOT], err);

	if (r == 0)
		r = door_open(&server->entrances[VL_FOR_ALL].door, config->path, config->mode, config->listen_fds[VL_FOR_ALL], err);
	return r;
}

static void server_release(struct vl_server *server)
{
	for (size_t i = 0; i < VL_ENTRANCES; i++) {
		if (server->entrances[i].crowd)
			quota_leave(server->entrances[i].crowd);
		door_close(&server->entrances[i].door);
	}
	quota_free(server->quota);
	free(server);
}

static void server_on_closed(uv_handle_t *handle)
{
	struct vl_server *server = handle->data;

	if (--server->handles == 0)
		server_release(server);
}

static void server_on_poll_closed(uv_handle_t *handle)
{
	struct entrance *e = handle->data;

	if (--e->server->handles == 0)
		server_release(e->server);
}

static void entrance_init(struct entrance *e, uid_t payer)
{
	int r;

	if (e->door.fd < 0)
		return;
	e->crowd = quota_enter(e->server->quota, payer, uv_hrtime());
	e->poll.data = e;
	r = uv_poll_init(e->server->loop, &e->poll, e->door.fd);
	assert(r == 0);
	e->server->handles++;
	entrance_listen(e);
}

int vl_server_new(uv_loop_t *loop, const struct vl_server_config *config, struct vl_server **ret, struct err *err)
{
	struct vl_server *server = xcalloc(1, sizeof *server);
	int r;

	server->loop = loop;
	server->quota = quota_new();
	server->config = *config;
	for (size_t i = 0; i < VL_ENTRANCES; i++) {
		server->entrances[i].server = server;
		server->entrances[i].door.fd = -1;
	}
	r = server_open(server, err);
	if (r < 0) {
		server_release(server);
		return r;
	}
	for (enum vl_role role = VL_OPERATE; config->names && role < VL_ROLE_COUNT; role++)
		names_follow_group(config->names, role_groups[role]);
	server->rest.data = server;
	r = uv_timer_init(loop, &server->rest);
	assert(r == 0);
	server->handles = 1;
	entrance_init(&server->entrances[VL_FOR_ALL], QUOTA_CROWD);
	entrance_init(&server->entrances[VL_FOR_ROOT], 0);
	*ret = server;
	return 0;
}

int vl_server_leave(struct vl_server *server, int ret_fds[VL_ENTRANCES])
{
	int fds[VL_ENTRANCES] = { 0 };

	for (size_t i = 0; i < VL_ENTRANCES; i++) {
		struct door *door = &server->entrances[i].door;

		fds[i] = door->fd < 0 ? 0 : door_leave(door);
		if (fds[i] < 0)
			return fds[i];
	}
	server_close_entrances(server);
	memcpy(ret_fds, fds, sizeof fds);
	return 0;
}

size_t vl_server_idle(const struct vl_server *server)
{
	size_t n = 0;

	for (const struct conn *conn = server->conns; conn; conn = conn->next)
		n += !conn->call;
	return n;
}

void vl_server_free(struct vl_server *server)
{
	if (!server)
		return;
	server->drained = NULL;
	while (server->conns)
		link_lost(&server->conns->link);
	for (size_t i = 0; i < VL_ENTRANCES; i++)
		if (server->entrances[i].door.fd >= 0) {
			uv_close((uv_handle_t *)&server->entrances[i].poll, server_on_poll_closed);
			door_close(&server->entrances[i].door);
		}
	uv_close((uv_handle_t *)&server->rest, server_on_closed);
}

/* ---- asynchronous client ---- */

struct pending {
	struct pending *next;           /* must be first: client_fail_open() casts tail to the last pending call */
	vl_reply_fn     fn;
	void           *ctx;
};

struct vl_client {
	struct link      link;          /* must be first: a pointer to link is cast to its client */
	struct pending  *head, **tail;  /* open calls, oldest first */
	void           (*on_disconnect)(void *ctx);
	void            *on_disconnect_ctx;
};

static void client_deliver(struct vl_client *client, const char *error, json_t *params, bool continues)
{
	struct pending *p = client->head;
	json_t *none = params ? NULL : json_object();

	if (!continues) {
		client->head = p->next;
		if (!client->head)
			client->tail = &client->head;
	}
	if (p->fn)
		p->fn(p->ctx, error, params ? params : none, continues);
	if (!continues)
		free(p);
	json_decref(none);
}

static void client_fail_open(struct vl_client *client)
{
	for (struct pending *last = (struct pending *)client->tail; client->head && !client->link.freeing;) {
		bool end = client->head == last;        /* calls that a callback adds are handled from the loop */

		client_deliver(client, "org.parhelion.Disconnected", NULL, false);
		if (end)
			break;
	}
}

static void client_process(struct link *link)
{
	struct vl_client *client = (struct vl_client *)link;
	json_t *message;
	int r = 0;

	if (link->closed) {
		client_fail_open(client);       /* the calls that were made after the disconnect */
		return;
	}
	while (!link->closed && !link->doomed && (r = link_take(link, &message)) > 0) {
		if (!client->head) {
			json_decref(message);
			r = -EBADMSG;           /* a reply without a call */
			break;
		}
		const char *error = ju_str(message, "error", NULL);

		client_deliver(client, error, ju_obj(message, "parameters"),
			       !error && ju_bool(message, "continues", false));
		json_decref(message);
	}
	if (r < 0)
		link_lost(link);
}

static void client_gone(struct link *link)
{
	struct vl_client *client = (struct vl_client *)link;

	client_fail_open(client);
	if (!link->freeing && client->on_disconnect)
		client->on_disconnect(client->on_disconnect_ctx);
}

static void client_release(struct link *link)
{
	struct vl_client *client = (struct vl_client *)link;

	for (struct pending *p = client->head, *next; p; p = next) {
		next = p->next;
		free(p);
	}
	free(client);
}

static const struct link_ops client_ops = { client_process, client_gone, client_release, NULL };

int vl_client_new(uv_loop_t *loop, const char *path, struct vl_client **ret, struct err *err)
{
	_cleanup_close_ int fd = -1;
	struct vl_client *client;
	int r;

	fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return err_set(err, -errno, "cannot make a socket: %s", strerror(errno));
	/* EAGAIN: the server is alive but its backlog is full; the caller's retry policy decides. */
	r = vl_wire_connect(fd, path, err);
	if (r < 0)
		return r;
	client = xcalloc(1, sizeof *client);
	client->tail = &client->head;
	link_init(&client->link, loop, TAKE_FD(fd), &client_ops);
	*ret = client;
	return 0;
}

void vl_client_call(struct vl_client *client, const char *method, json_t *params, bool more, vl_reply_fn fn, void *ctx)
{
	struct pending *p = xcalloc(1, sizeof *p);
	json_t *request = json_object();

	ju_set_str(request, "method", method);
	ju_set_new(request, "parameters", params ? params : json_object());
	if (more)
		ju_set_bool(request, "more", true);
	p->fn = fn;
	p->ctx = ctx;
	*client->tail = p;
	client->tail = &p->next;
	if (client->link.closed)
		link_soon(&client->link);       /* the loop reports the error, as for a lost reply */
	link_send(&client->link, request);
}

void vl_client_on_disconnect(struct vl_client *client, void (*fn)(void *ctx), void *ctx)
{
	client->on_disconnect = fn;
	client->on_disconnect_ctx = ctx;
}

void vl_client_free(struct vl_client *client)
{
	if (client)
		link_free(&client->link);
}
