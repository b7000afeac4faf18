/* The client library with time limits. */
#include <errmsg.h>
#include <errno.h>
#include <mysqld_error.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "base/disk_trial.h"
#include "databases/engines/mariadb/maria.h"

/* The keeper's statements are not replicated, and may have a password. */
#define SESSION	       MARIA_SESSION ", sql_log_bin = 0, innodb_lock_wait_timeout = 1"
#define REMOTE_SESSION SESSION ", lock_wait_timeout = 0"
#define OWN_SESSION                                                                                     \
	SESSION ", lock_wait_timeout = 1, sql_log_off = 1, slow_query_log = 0, group_concat_max_len = " \
		"1000000"

#define OWN_GRACE_MS 100 /* an interrupt costs the connection, and a full server may not give another one */
#define BLOCKED_MS   30
#define GIVE_WAY_MS  1000
#define DISK_LOOK_MS INT64_C(1000)
#define STACK_BYTES  (256 << 10) /* of a call of the library; the default is small for OpenSSL */

struct call {
	MYSQL *conn;
	int64_t began_ms, end_ms;
	int interrupt_fd;
	int grace_ms;		  /* before an interrupt counts */
	struct instance *insists; /* NULL: the sessions of users are left alone */
	bool is_change;
	int code; /* why it was cut short */
};

static struct call call_for(MYSQL *conn, int64_t timeout_ms, int interrupt_fd)
{
	int64_t now_ms = monotonic_ms();

	return (struct call){
		.conn = conn, .began_ms = now_ms, .end_ms = now_ms + timeout_ms, .interrupt_fd = interrupt_fd
	};
}

void maria_close(MYSQL **conn)
{
	if (*conn)
		mysql_close(TAKE_PTR(*conn));
}

/* A change that times out costs the server its life.  So a stall of the system disk does not count. */
static void await_change(struct call *call, struct pollfd *answer)
{
	for (int64_t left_ms; (left_ms = call->end_ms - monotonic_ms()) > 0;) {
		int64_t pause_ms = MIN(left_ms, call->insists ? BLOCKED_MS : DISK_LOOK_MS);
		int64_t began_ms = monotonic_ms();

		if (poll(answer, 1, (int)pause_ms) != 0)
			return;
		if (call->insists)
			maria_end_blockers(call->insists, monotonic_ms() - call->began_ms);
		if (began_ms + pause_ms >= call->began_ms + DISK_LOOK_MS && disk_trial_ask().stalls)
			call->end_ms += monotonic_ms() - began_ms;
	}
}

/* The library cannot give up a call.  It ends it by itself when the socket is shut down. */
static int await(struct call *call, int status)
{
	struct pollfd fds[] = {
		{ .fd = mysql_get_socket(call->conn),
		  .events = status & MYSQL_WAIT_WRITE ? POLLOUT : POLLIN },
		{ .fd = call->interrupt_fd, .events = POLLIN },
	};
	int64_t left_ms;

	if (call->grace_ms)
		(void)poll(fds, 1, call->grace_ms);
	if (call->is_change && !call->code)
		await_change(call, fds);
	left_ms = MIN(call->end_ms - monotonic_ms(), (int64_t)INT32_MAX);
	if (!call->code && poll(fds, ARRAY_SIZE(fds), (int)MAX(left_ms, INT64_C(0))) <= 0)
		call->code = -ETIMEDOUT;
	else if (!call->code && !fds[0].revents)
		call->code = -EINTR;
	if (call->code)
		(void)shutdown(fds[0].fd, SHUT_RDWR);
	return status & (MYSQL_WAIT_READ | MYSQL_WAIT_WRITE);
}

static struct call *running; /* NULL: none, so the library must not wait */

/* With TLS the library does not always return to its caller to wait. */
static int await_tls(my_socket socket, my_bool reads, int timeout)
{
	if (running)
		(void)await(running, reads ? MYSQL_WAIT_READ : MYSQL_WAIT_WRITE);
	return running && !running->code;
}

/* The library makes its socket blocking again after connect().  Without a time limit, OpenSSL would wait in
 * read() for a dead primary. */
static void limit_blocking(MYSQL *conn)
{
	const struct timeval shortest = { .tv_usec = 1 };

	(void)setsockopt(mysql_get_socket(conn), SOL_SOCKET, SO_RCVTIMEO, &shortest, sizeof shortest);
	(void)setsockopt(mysql_get_socket(conn), SOL_SOCKET, SO_SNDTIMEO, &shortest, sizeof shortest);
}

static int code_of(unsigned error)
{
	if (error == ER_LOCK_WAIT_TIMEOUT || error == ER_LOCK_DEADLOCK || error == ER_STATEMENT_TIMEOUT ||
	    error == ER_CON_COUNT_ERROR || error == ER_TOO_MANY_USER_CONNECTIONS ||
	    error == ER_USER_LIMIT_REACHED)
		return -EBUSY;
	if (error == ER_NO_SUCH_TABLE)
		return -ENOENT;
	if (!error || error == ER_CONNECTION_KILLED || error == ER_SERVER_SHUTDOWN ||
	    (error >= CR_MIN_ERROR && error <= CR_MAX_ERROR) || error >= CER_MIN_ERROR)
		return -EIO;
	return -EREMOTEIO;
}

static bool is_answer(int code)
{
	return code == -EBUSY || code == -ENOENT || code == -EREMOTEIO;
}

static int fail(const struct call *call, MYSQL **conn, struct err *err)
{
	int r = err_set(err, call->code ?: code_of(mysql_errno(*conn)), "%s",
			call->code ? "the server does not answer" : mysql_error(*conn));

	if (!is_answer(r))
		maria_close(conn);
	return r;
}

static int run(MYSQL **conn, const char *sql, struct call call, MYSQL_RES **ret, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *last = NULL;
	int failed = 0;

	if (!*conn)
		return err_set(err, -ENOTCONN, "the connection to the server was lost");
	assert(call.conn == *conn);
	running = &call;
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
	running = NULL;
	if (failed || call.code)
		return fail(&call, conn, err);
	if (ret)
		*ret = TAKE_PTR(last);
	return 0;
}

/* Node 0 is this server.  It asks the kernel who has connected, so the keeper needs no password. */
static int log_in(struct instance *in, MYSQL **conn, uint32_t node, const char *user,
		  enum transport transport, int64_t timeout_ms, struct err *err)
{
	_cleanup_free_ char *host = node ? maria_host(in, node, transport) : NULL, *socket = maria_socket(in);
	_cleanup_free_ char *password = node ? xstrndup(in->secret, MARIA_PASSWORD) : NULL;
	struct call call = call_for(mysql_init(NULL), timeout_ms, in->interrupt_fd);
	unsigned protocol = node ? MYSQL_PROTOCOL_TCP : MYSQL_PROTOCOL_SOCKET, no = 0;
	MYSQL *connected = NULL;
	int status;

	assert(!*conn);
	*conn = call.conn;
	if (!*conn || mysql_options(*conn, MYSQL_OPT_NONBLOCK, &(size_t){ STACK_BYTES }))
		abort();
	(void)mysql_options(*conn, MYSQL_OPT_PROTOCOL, &protocol);
	(void)mysql_options(*conn, MYSQL_OPT_LOCAL_INFILE, &no);
	if (transport != TRANSPORT_PLAIN)
		(void)mysql_optionsv(*conn, MARIADB_OPT_IO_WAIT, await_tls);
	status = maria_set_transport(in, *conn, transport, err);
	if (status < 0) {
		maria_close(conn);
		return status;
	}
	running = &call;
	{
		AS_USER(in);

		status = mysql_real_connect_start(&connected, *conn, host, user, password, NULL,
						  (unsigned)in->port, socket, CLIENT_MULTI_STATEMENTS);
	}
	for (;; status = mysql_real_connect_cont(&connected, *conn, await(&call, status))) {
		if (transport != TRANSPORT_PLAIN)
			limit_blocking(*conn); /* also at the end: the login may have reset the limit */
		if (!status)
			break;
	}
	running = NULL;
	status = !connected || call.code ? fail(&call, conn, err) : 0;
	if (status < 0)
		maria_close(conn);
	return status;
}

int maria_connect(struct instance *in, MYSQL **conn, uint32_t node, const char *user, struct err *err)
{
	return log_in(in, conn, node, user, maria_transport_to(in, node), MARIA_ANSWER_MS, err);
}

int maria_try_login(struct instance *in, enum transport transport, struct err *err)
{
	_cleanup_(maria_close) MYSQL *conn = NULL;

	return log_in(in, &conn, in->self, REPLICATION_USER, transport, MARIA_ANSWER_MS, err);
}

int maria_connect_own(struct instance *in, MYSQL **conn, int64_t timeout_ms, struct err *err)
{
	int r;

	if (!in->server)
		return err_set(err, -EAGAIN, "the server does not run");
	if (*conn)
		return 0;
	r = log_in(in, conn, 0, in->user, TRANSPORT_PLAIN, timeout_ms, err);
	r = r ?: maria_query_until(conn, OWN_SESSION, monotonic_ms() + timeout_ms, NULL, err);
	if (r < 0)
		maria_close(conn);
	return r;
}

int maria_connect_remote(struct instance *in, uint32_t node, struct err *err)
{
	int r;

	if (maria.remote && maria.remote_node == node)
		return 0;
	maria_close(&maria.remote);
	maria.remote_node = node;
	r = maria_connect(in, &maria.remote, node, REPLICATION_USER, err);
	r = r ?: maria_query(in, &maria.remote, REMOTE_SESSION, NULL, err);
	if (r < 0)
		maria_close(&maria.remote);
	return r < 0 ? err_prefix(err, r, "cannot reach the primary %s", in->names[node]) : 0;
}

int maria_query(struct instance *in, MYSQL **conn, const char *sql, MYSQL_RES **ret, struct err *err)
{
	struct call call = call_for(*conn, MARIA_ANSWER_MS, in->interrupt_fd);

	call.grace_ms = conn == &maria.own || conn == &maria.side ? OWN_GRACE_MS : 0;
	return run(conn, sql, call, ret, err);
}

int maria_query_until(MYSQL **conn, const char *sql, int64_t end_ms, MYSQL_RES **ret, struct err *err)
{
	return run(conn, sql, call_for(*conn, end_ms - monotonic_ms(), -1), ret, err);
}

int maria_ask(struct instance *in, const char *sql, MYSQL_RES **ret, struct err *err)
{
	return maria_connect_own(in, &maria.own, MARIA_ANSWER_MS, err)
		       ?: maria_query(in, &maria.own, sql, ret, err);
}

/* lock_wait_timeout does not count for the tables of accounts and events, but max_statement_time does. */
static int change(struct instance *in, const char *sql, int64_t patience_ms, struct call call,
		  struct err *err)
{
	_cleanup_free_ char *all = xasprintf("set lock_wait_timeout = 3600, max_statement_time = %de-3; %s%s"
					     "set lock_wait_timeout = 1, max_statement_time = 0",
					     (int)patience_ms, sql, text_ends_with(sql, ";") ? "" : ";");
	int r = maria_connect_own(in, &maria.own, MARIA_ANSWER_MS, err);

	if (r < 0)
		return r;
	call.conn = maria.own;
	call.is_change = true;
	r = run(&maria.own, all, call, NULL, err);
	if (r == -ETIMEDOUT)
		(void)kill(in->server, SIGKILL);
	if (is_answer(r) && maria_query_until(&maria.own, "rollback;" OWN_SESSION,
					      monotonic_ms() + MARIA_ANSWER_MS, NULL, NULL) < 0)
		maria_close(&maria.own);
	return r;
}

int maria_change(struct instance *in, const char *sql, struct err *err)
{
	return sql ? change(in, sql, GIVE_WAY_MS, call_for(NULL, MARIA_CHANGE_MS, -1), err) : 0;
}

/* A killed session keeps its locks until it is rolled back.  That must not cost the server its life. */
int maria_insist(struct instance *in, const char *sql, int64_t timeout_ms, struct err *err)
{
	struct call call = call_for(NULL, timeout_ms, -1);

	call.insists = in;
	return sql ? change(in, sql, MAX(timeout_ms * 2 / 3, (int64_t)GIVE_WAY_MS), call, err) : 0;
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
