/* libpq with time limits. */
#include <errno.h>
#include <poll.h>

#include "base/clock.h"
#include "base/file.h"
#include "replicas/postgresql/pg.h"

/* The keeper's own commits must not wait for a replica, and its statements may have a password. */
static const char own_options[] =
	"-c synchronous_commit=local -c log_statement=none -c log_min_error_statement=panic "
	"-c log_min_duration_statement=-1 -c statement_timeout=0 -c search_path=pg_catalog "
	"-c default_transaction_read_only=off -c default_transaction_isolation=read\\ committed";
#define REMOTE_OPTIONS "-c search_path=pg_catalog"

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

static int finish_connecting(const struct instance *in, PGconn **conn, struct err *err)
{
	PostgresPollingStatusType state =
		PQstatus(*conn) == CONNECTION_BAD ? PGRES_POLLING_FAILED : PGRES_POLLING_WRITING;
	int64_t end_ms = monotonic_ms() + PG_ANSWER_MS;

	(void)PQsetNoticeProcessor(*conn, ignore_notice, NULL);
	while (state != PGRES_POLLING_OK) {
		int r = state == PGRES_POLLING_FAILED
				? -ECONNREFUSED
				: await(in, *conn, state == PGRES_POLLING_READING ? POLLIN : POLLOUT, end_ms);

		if (r < 0)
			return fail(conn, r, err);
		state = PQconnectPoll(*conn);
	}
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

/* The server asks the kernel who has connected, so the keeper needs no password. */
int pg_connect_own(struct instance *in, PGconn **conn, struct err *err)
{
	static const char *const keys[] = { "host", "port", "user", "dbname", "options", "application_name",
					    NULL };
	_cleanup_free_ char *status = *conn ? NULL : pg_pid_file_line(in, PID_FILE_STATUS);
	_cleanup_free_ char *dir = NULL, *port = NULL;

	if (*conn)
		return 0;
	if (!text_after(status, "ready"))
		return err_set(err, -EAGAIN, "the server does not take connections yet");
	dir = pg_pid_file_line(in, PID_FILE_SOCKET_DIR);
	port = xasprintf("%d", in->port);
	{
		AS_USER(in);

		*conn = PQconnectStartParams(
			keys,
			(const char *const[]){ dir, port, in->user, "postgres", own_options, "parhelion" },
			0);
	}
	return finish_connecting(in, conn, err);
}

int pg_connect_remote(struct instance *in, uint32_t node, struct err *err)
{
	static const char *const keys[] = { "host",   "port",	 "user",       "password",
					    "dbname", "options", "gssencmode", NULL };
	_cleanup_free_ char *host = instance_host(in, node), *port = xasprintf("%d", in->port);
	int r;

	if (pg.remote && pg.remote_node == node)
		return 0;
	pg_close(&pg.remote);
	pg.remote_node = node;
	pg.remote = PQconnectStartParams(keys,
					 (const char *const[]){ host, port, REPLICATION_USER, in->secret,
								"postgres", REMOTE_OPTIONS, "disable" },
					 0);
	r = finish_connecting(in, &pg.remote, err);
	return r < 0 ? err_prefix(err, r, "cannot reach the primary %s", in->names[node]) : 0;
}

static bool is_good(const PGresult *result)
{
	return PQresultStatus(result) == PGRES_TUPLES_OK || PQresultStatus(result) == PGRES_COMMAND_OK;
}

int pg_query(struct instance *in, PGconn **conn, const char *sql, int64_t timeout_ms, PGresult **ret,
	     struct err *err)
{
	int64_t end_ms = monotonic_ms() + timeout_ms;
	_cleanup_rows_ PGresult *last = NULL;

	if (!PQsendQuery(*conn, sql))
		return fail(conn, -EIO, err);
	for (;;) {
		PGresult *next;

		while (PQisBusy(*conn)) {
			int r = await(in, *conn, POLLIN, end_ms);

			if (r < 0 || !PQconsumeInput(*conn))
				return fail(conn, r ?: -EIO, err);
		}
		if (!(next = PQgetResult(*conn)))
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
