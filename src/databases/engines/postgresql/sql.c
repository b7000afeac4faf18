/* libpq with time limits. */
#include <errno.h>
#include <poll.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/scan.h"
#include "databases/engines/postgresql/peer.h"

#define CLIENT_OPTIONS "-c lock_timeout=1s -c search_path=pg_catalog"
/* The keeper's own commits must not wait for a replica, and its statements may have a password. */
#define KEEPER_OPTIONS                                                                                       \
	CLIENT_OPTIONS " -c synchronous_commit=local -c log_statement=none -c log_min_error_statement=panic" \
		       " -c log_min_duration_statement=-1"
#define REMOTE_OPTIONS "-c search_path=pg_catalog"

#define LOCK_LOOK_MS 500
#define SLOW_DISK_MS 60000 /* the longest wait for a change */

enum { PID_FILE_SOCKET_DIR = 5, PID_FILE_STATUS = 8 };

void pg_close(PGconn **conn)
{
	PQfinish(TAKE_PTR(*conn));
}

static int fail(PGconn **conn, int code, struct err *err)
{
	const char *said = code == -ETIMEDOUT ? "the server does not answer" : PQerrorMessage(*conn);

	(void)err_set(err, code, "%.*s", (int)strcspn(said, "\n"), said);
	pg_close(conn);
	return code;
}

static int await(const struct instance *in, const PGconn *conn, short events, int64_t end_ms)
{
	struct pollfd fds[] = { { .fd = PQsocket(conn), .events = events },
				{ .fd = in->interrupt_fd, .events = POLLIN } };
	int64_t left_ms = MIN(end_ms - monotonic_ms(), (int64_t)INT32_MAX);

	if (poll(fds, ARRAY_SIZE(fds), (int)MAX(left_ms, INT64_C(0))) <= 0)
		return -ETIMEDOUT;
	return fds[0].revents ? 0 : -EINTR;
}

static void ignore_notice(void *ctx, const char *message) {}

/* The title is all that the server tells about a session that has not begun. */
static bool login_waits_for_lock(const struct instance *in)
{
	FOR_WORDS(pid, "/proc/%1$d/task/%1$d/children", in->server) {
		char title[256];

		SCAN_LINE(title, sizeof title, "/proc/%s/cmdline", pid);
		if (strstr(title, "] startup waiting") || strstr(title, "] authentication waiting"))
			return true;
	}
	return false;
}

/* A verbose message has the SQLSTATE, which libpq does not give otherwise.  The server would refuse the same
 * on each node, unless the class of the error is about its resources or its files. */
static int refusal(PGconn **conn, struct err *err)
{
	static const char *const sick_classes[] = { "53", "57", "58", "XX" };
	const char *said = PQerrorMessage(*conn), *state = said;
	int code = -EBUSY;

	while ((state = strstr(state, ":  ")) &&
	       (strspn(state += 3, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") != 5 || state[5] != ':'))
		;
	pg.unauthorized = PQconnectionNeedsPassword(*conn);
	if (!state)
		return fail(conn, -ECONNREFUSED, err);
	for (size_t i = 0; i < ARRAY_SIZE(sick_classes); i++)
		code = text_after(state, sick_classes[i]) ? -ECONNREFUSED : code;
	pg.unauthorized = text_after(state, "28");
	said = state + strlen("53300: ");
	(void)err_set(err, code = text_after(state, "53300") ? -EMFILE : code,
		      "the server refuses a login: %.*s", (int)strcspn(said, "\n"), said);
	pg_close(conn);
	return code;
}

static int locked_out(PGconn **conn, struct err *err)
{
	pg_close(conn);
	return err_set(err, -EBUSY, "logins wait for a lock on a catalog");
}

static int finish_connecting(const struct instance *in, PGconn **conn, bool own, int64_t end_ms,
			     struct err *err)
{
	PostgresPollingStatusType state =
		PQstatus(*conn) == CONNECTION_BAD ? PGRES_POLLING_FAILED : PGRES_POLLING_WRITING;

	(void)PQsetNoticeProcessor(*conn, ignore_notice, NULL);
	(void)PQsetErrorVerbosity(*conn, PQERRORS_VERBOSE);
	while (state != PGRES_POLLING_OK) {
		int r;

		if (state == PGRES_POLLING_FAILED)
			return refusal(conn, err);
		r = await(in, *conn, state == PGRES_POLLING_READING ? POLLIN : POLLOUT,
			  MIN(end_ms, monotonic_ms() + LOCK_LOOK_MS));
		if (r == -ETIMEDOUT && own && (pg.locked_out = login_waits_for_lock(in)))
			return locked_out(conn, err);
		if (r == -EINTR || (r < 0 && monotonic_ms() >= end_ms))
			return fail(conn, r, err);
		if (r == 0)
			state = PQconnectPoll(*conn);
	}
	(void)PQsetErrorVerbosity(*conn, PQERRORS_DEFAULT);
	return 0;
}

char *pg_pid_file_line(const struct instance *in, int number)
{
	_cleanup_free_ char *path = xasprintf("%s/postmaster.pid", in->data_dir), *text = NULL;
	const char *line;
	size_t len;
	AS_USER(in);

	if (!in->server || file_read(path, 8192, &text, &len, NULL) < 0 ||
	    strtol(text, NULL, 10) != in->server)
		return xstrdup("");
	for (line = text; --number && *line; line += *line == '\n')
		line += strcspn(line, "\n");
	return xstrndup(line, strcspn(line, "\n"));
}

/* The server asks the kernel who has connected, so the keeper needs no password.  A connection for logical
 * replication runs statements, too, and counts against max_wal_senders instead of max_connections. */
int pg_log_in(struct instance *in, const char *database, enum login as, int64_t end_ms, PGconn **conn,
	      struct err *err)
{
	static const char *const keys[] = { "host",	   "port",    "user",
					    "dbname",	   "options", "application_name",
					    "replication", NULL };
	_cleanup_free_ char *status = pg_pid_file_line(in, PID_FILE_STATUS), *dir = NULL, *port = NULL;
	_cleanup_free_ char *options =
		pg_session_options(in, as == LOGIN_CLIENT ? CLIENT_OPTIONS : KEEPER_OPTIONS);

	if (!text_after(status, "ready"))
		return err_set(err, -EAGAIN, "the server does not take connections");
	/* A login that was given up keeps its connection until the lock is free. */
	if (pg.locked_out && (pg.locked_out = login_waits_for_lock(in)))
		return locked_out(conn, err);
	dir = pg_pid_file_line(in, PID_FILE_SOCKET_DIR);
	port = xasprintf("%d", in->port);
	{
		AS_USER(in);

		*conn = PQconnectStartParams(
			keys,
			(const char *const[]){ dir, port, in->user, database, options,
					       as == LOGIN_CLIENT ? "parhelion probe" : "parhelion",
					       as == LOGIN_RESERVED ? "database" : "" },
			0);
	}
	return finish_connecting(in, conn, true, end_ms, err);
}

int pg_connect_own(struct instance *in, PGconn **conn, struct err *err)
{
	int64_t end_ms = monotonic_ms() + PG_ANSWER_MS;
	struct err why = { 0 };
	int r = *conn ? 0 : pg_log_in(in, "postgres", LOGIN_KEEPER, end_ms, conn, &why);

	if (r == -EMFILE)
		r = pg_log_in(in, "postgres", LOGIN_RESERVED, end_ms, conn, &why);
	return r < 0 ? err_set(err, r, "%s", why.text) : 0;
}

static PGconn *start_login(const struct instance *in, const char *host, bool reserved, enum tls_state tls)
{
	static const char *const keys[] = { "dbname",  "host",	      "user", "password",
					    "options", "replication", NULL };
	_cleanup_free_ char *conninfo =
		xasprintf("dbname=postgres port=%d gssencmode=disable%s", in->port, pg_tls_options(in, tls));

	return PQconnectStartParams(keys,
				    (const char *const[]){ conninfo, host, pg_replication_user(in),
							   pg_replication_password(in), REMOTE_OPTIONS,
							   reserved ? "database" : "" },
				    1);
}

int pg_connect_peer(struct instance *in, const char *application, PGconn **conn, struct err *err)
{
	*conn = peer_start_login(in, in->names[PEER], application);
	return finish_connecting(in, conn, false, monotonic_ms() + PG_ANSWER_MS, err);
}

static int log_in_remote(struct instance *in, uint32_t node, bool reserved, struct err *err)
{
	_cleanup_free_ char *host = instance_host(in, node);

	if (node == PEER)
		return pg_connect_peer(in, ":check", &pg.remote, err);
	pg.remote = start_login(in, host, reserved, instance_tls(in));
	return finish_connecting(in, &pg.remote, false, monotonic_ms() + PG_ANSWER_MS, err);
}

int pg_try_tls(struct instance *in, struct err *err)
{
	_cleanup_free_ char *host = instance_host(in, in->self);
	_cleanup_(pg_close) PGconn *conn = start_login(in, host, true, TLS_REQUIRED);

	return finish_connecting(in, &conn, false, monotonic_ms() + PG_ANSWER_MS, err);
}

int pg_connect_remote(struct instance *in, uint32_t node, struct err *err)
{
	struct err why = { 0 };
	int r;

	if (pg.remote && pg.remote_node == node)
		return 0;
	pg_close(&pg.remote);
	pg.remote_node = node;
	r = log_in_remote(in, node, false, &why);
	if (r == -EMFILE)
		r = log_in_remote(in, node, true, &why);
	return r < 0 ? err_set(err, r, "cannot reach the primary %s: %s", in->names[node], why.text) : 0;
}

int pg_connect_sender(struct instance *in, uint32_t node, struct err *err)
{
	int r;

	pg_close(&pg.remote);
	pg.remote_node = node;
	r = log_in_remote(in, node, true, err);
	return r < 0 ? err_prefix(err, r, "cannot reach %s", in->names[node]) : 0;
}

int pg_await_input(const struct instance *in, PGconn *conn, int64_t end_ms)
{
	return await(in, conn, POLLIN, end_ms) ?: PQconsumeInput(conn) ? 0 : -EIO;
}

int pg_next_result(const struct instance *in, PGconn *conn, int64_t end_ms, PGresult **ret)
{
	int r = 0;

	while (r == 0 && PQisBusy(conn))
		r = pg_await_input(in, conn, end_ms);
	*ret = r == 0 ? PQgetResult(conn) : NULL;
	return r;
}

static bool is_good(const PGresult *result)
{
	return PQresultStatus(result) == PGRES_TUPLES_OK || PQresultStatus(result) == PGRES_COMMAND_OK;
}

/* After end_ms it waits only while the server waits for a disk, and until latest_ms at most. */
static int run(struct instance *in, PGconn **conn, const char *sql, int64_t end_ms, int64_t latest_ms,
	       PGresult **ret, struct err *err)
{
	_cleanup_rows_ PGresult *last = NULL;

	if (!PQsendQuery(*conn, sql))
		return fail(conn, -EIO, err);
	for (;;) {
		PGresult *next;
		int r = pg_next_result(in, *conn, end_ms, &next);

		if (r == -ETIMEDOUT && end_ms < latest_ms && pg_waits_for_disk(in, 0)) {
			end_ms = monotonic_ms() + PG_ANSWER_MS;
			continue;
		}
		if (r < 0)
			return fail(conn, r, err);
		if (!next)
			break;
		PQclear(last);
		last = next;
		if (!is_good(last))
			return fail(conn, -EIO, err);
	}
	if (ret)
		*ret = TAKE_PTR(last);
	return 0;
}

int pg_query(struct instance *in, PGconn **conn, const char *sql, int64_t timeout_ms, PGresult **ret,
	     struct err *err)
{
	return run(in, conn, sql, monotonic_ms() + timeout_ms, 0, ret, err);
}

int pg_change(struct instance *in, PGconn **conn, const char *sql, struct err *err)
{
	int r = pg_connect_own(in, conn, err);
	int64_t now_ms = monotonic_ms();

	return r ?: run(in, conn, sql, now_ms + PG_ANSWER_MS, now_ms + SLOW_DISK_MS, NULL, err);
}

int pg_ask(struct instance *in, const char *sql, PGresult **ret, struct err *err)
{
	return pg_connect_own(in, &pg.own, err) ?: pg_query(in, &pg.own, sql, PG_ANSWER_MS, ret, err);
}

int pg_has_ended(PGconn **conn, struct err *err)
{
	if (!PQconsumeInput(*conn))
		return fail(conn, -EIO, err);
	while (!PQisBusy(*conn)) {
		_cleanup_rows_ PGresult *result = PQgetResult(*conn);

		if (!result)
			return 1;
		if (!is_good(result))
			return fail(conn, -EIO, err);
	}
	return 0;
}
