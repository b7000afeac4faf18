/* The server: its sockets, and the requests of each connection.
 *
 * A connection has at most one open call.  The next request is read after the final reply, so replies are in
 * the order of the requests without any numbering.
 *
 * Life of a request: link_on_poll reads -> conn_process cuts a message -> call_dispatch checks name and role
 * -> fn of the method -> vl_reply (now or later) -> vl_link_send -> vl_link_soon -> conn_process for the next
 * request. */
#include "base/varlink.h"

#include <errno.h>

#include "base/door.h"
#include "base/json.h"
#include "base/quota.h"
#include "base/varlink/server.h"

#define ACCEPTS_MAX 64 /* connections accepted in one iteration of the loop */

static void server_accept(uv_poll_t *handle, int status, int events);

void entrance_listen(struct entrance *e)
{
	int r;

	if (e->door.fd < 0 || e->server->draining)
		return;
	r = uv_poll_start(&e->poll, UV_READABLE, server_accept);
	assert(r == 0);
}

static void conn_refuse_long(struct conn *conn)
{
	_cleanup_free_ char *text = xasprintf(
		"the request is longer than %zu bytes, which is the limit for this user", conn->link.in_max);

	vl_link_send(&conn->link, ju_pack("{ss,s{ss}}", "error", VL_TOO_LONG, "parameters", "message", text));
	vl_link_doom(&conn->link);
}

/* Handles the next request; false: none is complete. */
static bool conn_take_request(struct conn *conn)
{
	struct vl_call *call;
	_cleanup_json_ json_t *json = NULL;
	const struct varlink_call *request;
	int r;

	conn_learn_role(conn);
	r = vl_link_take(&conn->link, &json);

	if (r == 0)
		return false;
	if (r == -EMSGSIZE) {
		conn_refuse_long(conn);
		return true;
	}
	request = varlink_call_read(json);
	if (r < 0 || !request->has.method) {
		shape_free(request);
		vl_link_lost(&conn->link);
		return true;
	}
	call = xcalloc(1, sizeof *call);
	call->conn = conn;
	call->peer = conn->peer;
	call->request = request;
	conn->call = call;
	call_dispatch(call, conn->server); /* after a final reply the loop handles the next request */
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
		else
			conn_send_piece(conn);
	}
	if (link->closed || link->doomed)
		return;
	link->paused = conn->rests || (!waits_for_input && link->in.len - link->in_start > PIPELINE_MAX);
	vl_link_update_events(link);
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
			vl_link_doom(&conn->link);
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
	vl_link_free(link);
	if (conn->list) {
		conn_end_list(conn);
		call_free(TAKE_PTR(call));
	}
	if (call)
		call->conn = NULL;
	if (call && call->on_close) { /* else the owner still replies later, and call_end() frees the call */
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
	_cleanup_free_ char *text = xasprintf(
		"{\"error\":\"" VL_TOO_MANY "\",\"parameters\":{\"message\":\"too many connections to this "
		"daemon: one user has at most %d, all users but root together %d\"}}",
		QUOTA_USER_CLIENTS, QUOTA_CLIENTS);

	(void)send(fd, text, strlen(text) + 1,
		   MSG_NOSIGNAL | MSG_DONTWAIT); /* may fail if the client has gone */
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
	conn->peer = (struct vl_peer){ cred.uid, cred.gid, cred.pid, VL_READ };
	conn->next = server->conns;
	if (conn->next)
		conn->next->prev = conn;
	server->conns = conn;
	server->conn_count++;
	vl_link_init(&conn->link, server->loop, TAKE_FD(fd), &conn_ops);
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
		(void)uv_poll_stop(&e->poll); /* cannot fail */
}

static int server_open(struct vl_server *server, struct err *err)
{
	const struct vl_server_config *config = &server->config;
	_cleanup_free_ char *root_path = xasprintf("%s" VL_ROOT_SUFFIX, config->path);
	/* Open the socket for root first: programs wait until the socket for all users exists, and may then
	 * use both. */
	int r = door_open(&server->entrances[VL_FOR_ROOT].door, root_path, 0600,
			  config->listen_fds[VL_FOR_ROOT], err);

	if (r == 0)
		r = door_open(&server->entrances[VL_FOR_ALL].door, config->path, config->mode,
			      config->listen_fds[VL_FOR_ALL], err);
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

int vl_server_new(uv_loop_t *loop, const struct vl_server_config *config, struct vl_server **ret,
		  struct err *err)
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
	if (config->names)
		roles_follow_groups(config->names);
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
		vl_link_lost(&server->conns->link);
	for (size_t i = 0; i < VL_ENTRANCES; i++)
		if (server->entrances[i].door.fd >= 0) {
			uv_close((uv_handle_t *)&server->entrances[i].poll, server_on_poll_closed);
			door_close(&server->entrances[i].door);
		}
	uv_close((uv_handle_t *)&server->rest, server_on_closed);
}
