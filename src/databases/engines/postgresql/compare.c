/* Reads the tables of PostgreSQL for a comparison.  COPY refuses a view, so no function of a user runs with
 * the rights of the superuser. */
#include "databases/shell/compare.h"

#include <errno.h>
#include <poll.h>

#include "base/clock.h"
#include "base/file.h"
#include "databases/engines/postgresql/pg.h"

#define STATEMENT_MS 60000
#define LOOK_MS	     2

/* The text of a value is exact, and the same on each node. */
static const char exact_text[] =
	"-c extra_float_digits=3 -c DateStyle=ISO -c IntervalStyle=postgres -c TimeZone=UTC"
	" -c bytea_output=hex -c lc_monetary=C -c client_encoding=UTF8"
	" -c search_path=pg_catalog -c row_security=off -c synchronous_commit=local";

static struct {
	const char *database;
	PGconn *reader, *holder;
} sessions = { "postgres" };

/* The fifth line of postmaster.pid. */
static char *socket_dir(const struct instance *in)
{
	_cleanup_free_ char *path = xasprintf("%s/postmaster.pid", in->data_dir), *text = NULL;
	const char *line = "";
	size_t len;

	if (file_read(path, 8192, &text, &len, NULL) == 0)
		line = text;
	for (int i = 1; i < 5 && *line; i++, line += *line == '\n')
		line += strcspn(line, "\n");
	return xstrndup(line, strcspn(line, "\n"));
}

static int fail(PGconn **conn, struct err *err)
{
	const char *said = PQerrorMessage(*conn);
	int r = err_set(err, -EIO, "%.*s", (int)strcspn(said, "\n"), said);

	pg_close(conn);
	return r;
}

static void ignore_notice(void *ctx, const char *message) {}

static int connect_to(struct instance *in, PGconn **conn, struct err *err)
{
	static const char *const keys[] = {
		"host", "port", "user", "dbname", "options", "application_name", "connect_timeout", NULL
	};
	_cleanup_free_ char *port = xasprintf("%d", in->port), *dir = NULL;
	_cleanup_free_ char *options = pg_session_options(in, exact_text);
	AS_USER(in);

	dir = socket_dir(in);
	if (!*dir)
		return err_set(err, -ECONNREFUSED, "the server does not run");
	*conn = PQconnectdbParams(keys,
				  (const char *const[]){ dir, port, in->user, sessions.database, options,
							 "cluster database compare", "10" },
				  0);
	(void)PQsetNoticeProcessor(*conn, ignore_notice, NULL);
	if (PQconnectionNeedsPassword(*conn)) {
		pg_close(conn);
		return err_set(err, -EACCES, "the access rules must begin with: local all %s peer", in->user);
	}
	return PQstatus(*conn) == CONNECTION_OK ? 0 : fail(conn, err);
}

static int run(struct instance *in, PGconn **conn, const char *sql, PGresult **ret, struct err *err)
{
	return (*conn ? 0 : connect_to(in, conn, err)) ?: pg_query(in, conn, sql, STATEMENT_MS, ret, err);
}

static int list_databases(struct instance *in, struct strlist *ret, struct err *err)
{
	_cleanup_rows_ PGresult *rows = NULL;
	int r = run(in, &sessions.reader, "select datname from pg_database where datname <> 'template0'",
		    &rows, err);

	for (int i = 0; r == 0 && i < PQntuples(rows); i++)
		strlist_add(ret, PQgetvalue(rows, i, 0));
	return r;
}

static void use(const char *database)
{
	pg_close(&sessions.reader);
	pg_close(&sessions.holder);
	sessions.database = database;
}

static int list(struct instance *in, const char *only, struct tables *ret, struct err *err)
{
	_cleanup_rows_ PGresult *rows = NULL;
	int r = run(in, &sessions.reader,
		    "select format('%I.%I', nspname, relname), nspname, relname, relpersistence = 'u',"
		    " relpages::bigint * 8192 from pg_class c join pg_namespace n on n.oid = relnamespace"
		    " where relkind = 'r' and relpersistence <> 't'"
		    " and (c.oid >= 16384 or relname = 'pg_largeobject')",
		    &rows, err);

	for (int i = 0; r == 0 && i < PQntuples(rows); i++) {
		struct table *table;

		if (only && !streq(PQgetvalue(rows, i, 0), only))
			continue;
		table = tables_add(ret, PQgetvalue(rows, i, 0), PQgetvalue(rows, i, 1),
				   PQgetvalue(rows, i, 2));
		table->left_out = streq(PQgetvalue(rows, i, 3), "t")
					  ? "it is unlogged, so no replica has its rows"
					  : NULL;
		table->bytes = strtoull(PQgetvalue(rows, i, 4), NULL, 10);
		table->snapshots = true;
	}
	return r;
}

/* The server may keep the end of its log in memory until the next commit.  So this makes one. */
static int mark(struct instance *in, char **ret, struct err *err)
{
	_cleanup_rows_ PGresult *row = NULL;
	int r = run(in, &sessions.reader,
		    "select lsn - '0/0', case when lsn > pg_current_wal_flush_lsn() then txid_current() end"
		    " from pg_current_wal_insert_lsn() as lsn",
		    &row, err);

	if (r == 0)
		*ret = xstrdup(PQgetvalue(row, 0, 0));
	return r;
}

static int progress(struct instance *in, uint64_t *ret, struct err *err)
{
	_cleanup_rows_ PGresult *row = NULL;
	int r = run(in, &sessions.reader,
		    "select case when pg_is_in_recovery() then pg_last_wal_replay_lsn()"
		    " else pg_current_wal_insert_lsn() end - '0/0'",
		    &row, err);

	if (r == 0)
		*ret = strtoull(PQgetvalue(row, 0, 0), NULL, 10);
	return r;
}

static int await_mark(struct instance *in, const char *wanted, struct err *err)
{
	int64_t end_ms = monotonic_ms() + COMPARE_REPLAY_S * INT64_C(1000);
	uint64_t applied = 0;
	int r;

	while ((r = progress(in, &applied, err)) == 0 && applied < strtoull(wanted, NULL, 10)) {
		if (monotonic_ms() > end_ms)
			return -ETIMEDOUT;
		(void)poll(NULL, 0, LOOK_MS);
	}
	return r;
}

/* A snapshot on the primary keeps vacuum from rows that a replica still reads, which would delay its replay.
 * Autovacuum gives way to a lock after deadlock_timeout. */
static int hold(struct instance *in, const struct table *table, struct err *err)
{
	_cleanup_free_ char *sql =
		table ? xasprintf("begin; set local lock_timeout = %d; set local deadlock_timeout = %d;"
				  "set local idle_in_transaction_session_timeout = '%ds';"
				  "lock table only %s in share mode",
				  COMPARE_LOCK_MS, COMPARE_LOCK_MS / 4, COMPARE_LEASE_S, table->name)
		      : xstrdup("begin isolation level repeatable read; select");
	int r = run(in, &sessions.holder, sql, NULL, err);

	return r < 0 && table ? err_prefix(err, r, "its writers do not pause") : r;
}

static bool release(struct instance *in)
{
	return sessions.holder && run(in, &sessions.holder, "commit", NULL, NULL) == 0;
}

static int open_table(struct instance *in, const struct table *table, struct err *err)
{
	_cleanup_free_ char *sql = xasprintf("begin isolation level repeatable read read only;"
					     "set local lock_timeout = %d;"
					     "lock table only %s in access share mode; select",
					     COMPARE_LOCK_MS, table->name);

	return run(in, &sessions.reader, sql, NULL, err);
}

/* SQL_ASCII: the bytes as they are stored. */
static int read_table(struct instance *in, const struct table *table, struct digest *ret, struct err *err)
{
	_cleanup_free_ char *sql = xasprintf("copy %s to stdout (encoding 'SQL_ASCII')", table->name);
	_cleanup_rows_ PGresult *begun = PQexec(sessions.reader, sql), *ended = NULL;
	char *row;
	int len;

	if (PQresultStatus(begun) != PGRES_COPY_OUT)
		return fail(&sessions.reader, err);
	while ((len = PQgetCopyData(sessions.reader, &row, 0)) > 0) {
		digest_add_row(ret, row, (size_t)len);
		PQfreemem(row);
	}
	ended = PQgetResult(sessions.reader);
	if (PQresultStatus(ended) != PGRES_COMMAND_OK)
		return fail(&sessions.reader, err);
	PQclear(PQgetResult(sessions.reader));
	return 0;
}

static void close_table(struct instance *in)
{
	if (sessions.reader)
		(void)run(in, &sessions.reader, "rollback", NULL, NULL); /* a failure closes the session */
}

const struct table_reader pg_tables = {
	.databases = list_databases,
	.use = use,
	.list = list,
	.mark = mark,
	.await_mark = await_mark,
	.progress = progress,
	.hold = hold,
	.release = release,
	.open = open_table,
	.read = read_table,
	.close = close_table,
};
