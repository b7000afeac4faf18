/* The client library with time limits. */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "replicas/mariadb/maria.h"

/* The keeper's statements are not replicated, and may have a password. */
#define SESSION	    "set sql_log_bin = 0, autocommit = 1, sql_mode = '', max_statement_time = 0"
#define OWN_SESSION SESSION ", sql_log_off = 1, slow_query_log = 0"

struct call {
	MYSQL *conn;
	int64_t end_ms;
	int interrupt_fd;
	int code; /* why it was cut short */
};

void maria_close(MYSQL **conn)
{
	if (*conn)
		mysql_close(TAKE_PTR(*conn));
}

/* The library cannot give up a call.  It ends it by itself when the socket is shut down. */
static int await(struct call *call, int status)
{
	struct pollfd fds[] = {
		{ .fd = mysql_get_socket(call->conn),
		  .events = status & MYSQL_WAIT_WRITE ? POLLOUT : POLLIN },
		{ .fd = call->interrupt_fd, .events = POLLIN },
	};
	int64_t left_ms = MIN(call->end_ms - monotonic_ms(), (int64_t)INT32_MAX);

	if (!call->code && poll(fds, ARRAY_SIZE(fds), (int)MAX(left_ms, INT64_C(0))) <= 0)
		call->code = -ETIMEDOUT;
	else if (!call->code && !fds[0].revents)
		call->code = -EINTR;
	if (call->code)
		(void)shutdown(fds[0].fd, SHUT_RDWR);
	return status & (MYSQL_WAIT_READ | MYSQL_WAIT_WRITE);
}

static int fail(const struct call *call, MYSQL **conn, struct err *err)
{
	int r = err_set(err, call->code ?: -EIO, "%s",
			call->code ? "the server does not answer" : mysql_error(*conn));

	maria_close(conn);
	return r;
}

static int run(MYSQL **conn, const char *sql, int64_t timeout_ms, int interrupt_fd, MYSQL_RES **ret,
	       struct err *err)
{
	struct call call = { *conn, monotonic_ms() + timeout_ms, interrupt_fd, 0 };
	_cleanup_rows_ MYSQL_RES *last = NULL;
	int failed = 0;

	for (int s = mysql_real_query_start(&failed, *conn, sql, strlen(sql)); s;)
		s = mysql_real_query_cont(&failed, *conn, await(&call, s));
	while (!failed) {
		mysql_free_result(TAKE_PTR(last));
		for (int s = mysql_store_result_start(&last, *conn); s;)
			s = mysql_store_result_cont(&last, *conn, await(&call, s));
		failed = !last && mysql_field_count(*conn);
		if (failed || !mysql_more_results(*conn))
			break;
		for (int s = mysql_next_result_start(&failed, *conn); s;)
			s = mysql_next_result_cont(&failed, *conn, await(&call, s));
	}
	if (failed || call.code)
		return fail(&call, conn, err);
	if (ret)
		*ret = TAKE_PTR(last);
	return 0;
}

/* Node 0 is this server.  It asks the kernel who has connected, so the keeper needs no password. */
int maria_connect(struct instance *in, MYSQL **conn, uint32_t node, const char *user, struct err *err)
{
	_cleanup_free_ char *host = node ? instance_host(in, node) : NULL, *socket = maria_socket(in);
	_cleanup_free_ char *password = node ? xstrndup(in->secret, MARIA_PASSWORD) : NULL;
	struct call call = { mysql_init(NULL), monotonic_ms() + MARIA_ANSWER_MS, in->interrupt_fd, 0 };
	unsigned protocol = node ? MYSQL_PROTOCOL_TCP : MYSQL_PROTOCOL_SOCKET, no = 0;
	MYSQL *connected = NULL;
	int status;

	*conn = call.conn;
	if (!*conn || mysql_options(*conn, MYSQL_OPT_NONBLOCK, NULL))
		abort();
	(void)mysql_options(*conn, MYSQL_OPT_PROTOCOL, &protocol);
	(void)mysql_options(*conn, MYSQL_OPT_LOCAL_INFILE, &no);
	{
		AS_USER(in);

		status = mysql_real_connect_start(&connected, *conn, host, user, password, NULL,
						  (unsigned)in->port, socket, CLIENT_MULTI_STATEMENTS);
	}
	while (status)
		status = mysql_real_connect_cont(&connected, *conn, await(&call, status));
	if (!connected || call.code)
		return fail(&call, conn, err);
	return 0;
}

static int connect_own(struct instance *in, struct err *err)
{
	if (!in->server)
		return err_set(err, -EAGAIN, "the server does not run");
	if (maria.own)
		return 0;
	return maria_connect(in, &maria.own, 0, in->user, err)
		       ?: maria_query(in, &maria.own, OWN_SESSION, NULL, err);
}

int maria_connect_remote(struct instance *in, uint32_t node, struct err *err)
{
	int r;

	if (maria.remote && maria.remote_node == node)
		return 0;
	maria_close(&maria.remote);
	maria.remote_node = node;
	r = maria_connect(in, &maria.remote, node, REPLICATION_USER, err);
	r = r ?: maria_query(in, &maria.remote, SESSION, NULL, err);
	return r < 0 ? err_prefix(err, r, "cannot reach the primary %s", in->names[node]) : 0;
}

int maria_query(struct instance *in, MYSQL **conn, const char *sql, MYSQL_RES **ret, struct err *err)
{
	return run(conn, sql, MARIA_ANSWER_MS, in->interrupt_fd, ret, err);
}

int maria_ask(struct instance *in, const char *sql, MYSQL_RES **ret, struct err *err)
{
	return connect_own(in, err) ?: maria_query(in, &maria.own, sql, ret, err);
}

int maria_change(struct instance *in, const char *sql, int64_t timeout_ms, struct err *err)
{
	int r = connect_own(in, err);

	if (r < 0)
		return r;
	r = run(&maria.own, sql, timeout_ms, -1, NULL, err);
	if (r == -ETIMEDOUT)
		(void)kill(in->server, SIGKILL);
	return r;
}

const char *maria_text(MYSQL_RES *rows, const char *column)
{
	MYSQL_ROW row;

	mysql_data_seek(rows, 0);
	row = mysql_fetch_row(rows);
	for (unsigned i = 0; row && i < mysql_num_fields(rows); i++)
		if (streq(mysql_fetch_field_direct(rows, i)->name, column))
			return row[i] ?: "";
	return "";
}

uint64_t maria_number(MYSQL_RES *rows, const char *column)
{
	return strtoull(maria_text(rows, column), NULL, 10);
}
