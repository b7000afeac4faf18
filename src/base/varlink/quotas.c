/* All work for a connection is charged to its user (conn_spent).  While a user is over the quota,
 * conn_process does nothing, and the connection rests until server_wake. */
#include "base/quota.h"
#include "base/varlink/server.h"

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
		vl_link_soon(&conn->link);
	}
}

static void server_on_rest_over(uv_timer_t *timer)
{
	server_wake(timer->data);
}

void conn_set_held(struct conn *conn, size_t bytes)
{
	bool was_full = quota_is_full(conn->user);

	quota_hold(conn->user, (ssize_t)bytes - (ssize_t)conn->held);
	conn->held = bytes;
	if (was_full && !quota_is_full(conn->user))
		server_wake(conn->server);
}

bool server_must_rest(struct vl_server *server, const struct quota_user *user)
{
	uint64_t wait_ms = (quota_wait_ns(user, uv_hrtime()) + 999999) / 1000000;

	if (wait_ms == 0)
		return false;
	if (!uv_is_active((uv_handle_t *)&server->rest) || uv_timer_get_due_in(&server->rest) > wait_ms) {
		uv_update_time(server->loop);
		(void)uv_timer_start(&server->rest, server_on_rest_over, wait_ms, 0); /* cannot fail */
	}
	return true;
}

bool conn_must_rest(struct conn *conn)
{
	conn->rests =
		server_must_rest(conn->server, conn->user) || (!conn->call && quota_is_full(conn->user));
	return conn->rests;
}

void conn_spent(struct link *link, uint64_t began_ns)
{
	struct conn *conn = (struct conn *)link;
	uint64_t now_ns = uv_hrtime();

	quota_spend(conn->user, now_ns, now_ns - began_ns);
	if (conn->server)
		conn_set_held(conn, vl_link_unsent(link));
}
