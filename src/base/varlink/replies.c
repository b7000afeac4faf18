/* An open call and its replies: single ones, long lists and streams. */
#include "base/varlink.h"

#include "base/buf.h"
#include "base/json.h"
#include "base/quota.h"
#include "base/varlink/server.h"

/* One iteration of the loop makes at most this much of a long answer, and takes at most this long for it. */
#define LIST_PIECE_BYTES (32u << 10)
#define LIST_PIECE_NS	 1000000u

void call_free(struct vl_call *call)
{
	shape_free(call->request);
	free(call);
}

const struct vl_peer *vl_call_peer(const struct vl_call *call)
{
	return &call->peer;
}

const char *vl_call_method(const struct vl_call *call)
{
	return call->request->method;
}

bool vl_call_oneway(const struct vl_call *call)
{
	return call->request->oneway;
}

bool vl_call_more(const struct vl_call *call)
{
	return call->request->more;
}

void vl_call_on_close(struct vl_call *call, void (*fn)(struct vl_call *call, void *ctx), void *ctx)
{
	call->on_close = fn;
	call->on_close_ctx = ctx;
}

/* ---- replies ---- */

static void call_send(struct vl_call *call, const char *error, json_t *params, bool continues)
{
	struct conn *conn = call->conn;
	json_t *message;

	if (call->request->oneway || !conn) {
		json_decref(params);
		return;
	}
	message = json_object();
	if (error)
		ju_set_str(message, "error", error);
	ju_set_new(message, "parameters", params ? params : json_object());
	if (continues)
		ju_set_bool(message, "continues", true);
	if (continues && vl_link_unsent(&conn->link) > 0 && quota_is_full(conn->user)) {
		json_decref(message);
		vl_link_doom(&conn->link); /* the client has asked for updates, but does not read them */
		return;
	}
	vl_link_send(&conn->link, message);
	conn_set_held(conn, vl_link_unsent(&conn->link));
}

/* Called after the final reply is sent. */
static void call_end(struct vl_call *call)
{
	struct conn *conn = call->conn;

	if (conn) {
		conn->call = NULL;
		if (!conn->link.closed)
			vl_link_soon(&conn->link); /* invariant 1 of link.h */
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
	assert(call->request->more);
	call_send(call, NULL, params, true);
}

void vl_error(struct vl_call *call, const char *error, json_t *params)
{
	call_finish(call, error, params);
}

void vl_error_text(struct vl_call *call, const char *error, const char *fmt, ...)
{
	char text[1024];

	TEXT_FORMAT(text, fmt); /* a longer text is truncated */
	vl_error(call, error, ju_pack("{ss}", "message", text));
}

/* ---- long replies ---- */

/* False: no client will read the list, and the call has ended. */
static bool call_begin_list(struct vl_call *call, const struct vl_list *list, void *ctx)
{
	struct conn *conn = call->conn;

	if (call->request->oneway || !conn || conn->link.closed || conn->link.doomed) {
		list->done(ctx);
		call_end(call);
		return false;
	}
	conn->list = list;
	conn->list_ctx = ctx;
	conn->list_begun = false;
	vl_link_soon(&conn->link);
	return true;
}

void vl_reply_list(struct vl_call *call, json_t *params, const char *key, const struct vl_list *list,
		   void *ctx)
{
	_cleanup_free_ char *others = params ? json_dumps(params, JSON_COMPACT) : xstrdup("{}");
	struct conn *conn = call->conn;

	assert(others);
	json_decref(params);
	if (!call_begin_list(call, list, ctx))
		return;
	others[strlen(others) - 1] = '\0'; /* remove the last brace: the list comes before it */
	vl_link_make_room(&conn->link);
	buf_printf(&conn->link.out, "{\"parameters\":%s%s\"%s\":[", others, others[1] ? "," : "", key);
}

void conn_end_list(struct conn *conn)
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
		out->len = before; /* no item, no comma */
	return more;
}

void conn_send_piece(struct conn *conn)
{
	struct link *link = &conn->link;
	uint64_t end_ns = uv_hrtime() + LIST_PIECE_NS;
	bool more = true;

	if (vl_link_unsent(link) >= LIST_PIECE_BYTES)
		return;
	vl_link_make_room(link);
	while (more && vl_link_unsent(link) < LIST_PIECE_BYTES && uv_hrtime() < end_ns)
		more = conn_add_item(conn);
	if (!more) {
		buf_add(&link->out, "]}}", 4); /* with its NUL */
		conn_end_list(conn);
	}
	if (vl_link_flush(link) < 0)
		vl_link_doom(link);
	if (!more)
		call_end(conn->call);
	else if (!vl_link_unsent(link))
		vl_link_soon(link);
}

void vl_reply_stream(struct vl_call *call, const struct vl_list *list, void *ctx)
{
	assert(call->request->more);
	if (call_begin_list(call, list, ctx))
		call->conn->streams = true;
}

void vl_stream_wake(struct vl_call *call)
{
	if (!call->conn->rests &&
	    !vl_link_unsent(&call->conn->link)) /* else a timer or the socket resumes the stream */
		vl_link_soon(&call->conn->link);
}

void conn_send_replies(struct conn *conn)
{
	struct link *link = &conn->link;
	bool more = true;

	vl_link_make_room(link);
	while (more && vl_link_unsent(link) < LIST_PIECE_BYTES) {
		size_t before = link->out.len;

		buf_puts(&link->out, "{\"continues\":true,\"parameters\":");
		more = conn->list->next(conn->list_ctx, &link->out);
		if (more)
			buf_add(&link->out, "}", 2); /* with its NUL */
		else
			link->out.len = before;
	}
	if (vl_link_flush(link) < 0)
		vl_link_doom(link);
	else if (more && !vl_link_unsent(link))
		vl_link_soon(link);
}
