/* What the probe asks of PostgreSQL. */
#include <errno.h>
#include <poll.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/scan.h"
#include "databases/core/health.h"
#include "databases/engines/postgresql/pg.h"

#define DATABASES_NAMED 3
#define RENAME_MS	60000 /* no file shows that a table has a new name */
#define WAITS_FOR_LOG                                                                                   \
	"lower(wait_event) in ('walwrite', 'walsync', 'walinsert', 'walbufmapping') and query_start < " \
	"now() - interval '1 s'"

void pg_list_dirs(struct instance *in, struct strlist *dirs)
{
	AS_USER(in);

	strlist_take(dirs, xasprintf("%s/pg_wal", in->data_dir));
	FOR_NAMES(space, "%s/pg_tblspc", in->data_dir) {
		_cleanup_free_ char *link = xasprintf("%s/pg_tblspc/%s", in->data_dir, space);

		strlist_take(dirs, realpath(link, NULL) ?: TAKE_PTR(link));
	}
}

/* It changes when a database gets or loses a file. */
static uint64_t digest_of_directories(const struct instance *in)
{
	_cleanup_(strlist_done) struct strlist dirs = { 0 };
	uint64_t digest = HASH_START;
	AS_USER(in);

	pg_list_databases(in, &dirs);
	FOR_ALL(dir, dirs) {
		struct stat st = { 0 };
		char text[64];

		(void)stat(dir, &st);
		text_printf(text, sizeof text, "%ld.%ld", (long)st.st_mtim.tv_sec, st.st_mtim.tv_nsec);
		digest = hash_text(hash_text(digest, dir), text);
	}
	return digest;
}

/* The access rules may keep us out of that database; then only it is named. */
static void name_unlogged(struct instance *in, PGconn **conn, const char *oid, struct findings *ret)
{
	/* Before a checkpoint, the files do not show that a new index is a GiST. */
	static const char tables[] =
		"select count(*), array_to_string((array_agg(oid::regclass::text order by oid))[:3], ', '),"
		" relkind, exists (select from pg_class i join pg_am on pg_am.oid = i.relam"
		"  where i.relpersistence = 'u' and amname = 'gist')"
		" from pg_class where relpersistence = 'u' and relkind in ('r', 'S')"
		" group by relkind order by relkind = 'r' desc";
	_cleanup_free_ char *sql =
		xasprintf("select datname from pg_database where oid = %lu", strtoul(oid, NULL, 10));
	_cleanup_rows_ PGresult *database = NULL, *row = NULL;
	_cleanup_(pg_close) PGconn *other = NULL;
	const char *name = oid;
	long count = 0;

	if (*conn && pg_query(in, conn, sql, PG_ANSWER_MS, &database, NULL) == 0 && PQntuples(database))
		name = PQgetvalue(database, 0, 0);
	if (name != oid &&
	    pg_log_in(in, name, LOGIN_CLIENT, monotonic_ms() + PG_ANSWER_MS, &other, NULL) == 0 &&
	    pg_query(in, &other, tables, PG_ANSWER_MS, &row, NULL) == 0 && PQntuples(row))
		count = strtol(PQgetvalue(row, 0, 0), NULL, 10);
	if (count && *PQgetvalue(row, 0, 3) == 't')
		ret->restart_keeps = false;
	if (count)
		finding_add(ret->left_behind, "the %s%s %s%s in the database %s",
			    *PQgetvalue(row, 0, 2) == 'r' ? "rows of the unlogged table"
							  : "state of the unlogged sequence",
			    count > 1 ? "s" : "", PQgetvalue(row, 0, 1), count > 3 ? " and more" : "", name);
	else
		finding_add(ret->left_behind, "what is unlogged in the database %s", name);
}

static void find_unlogged(struct instance *in, PGconn **conn, struct findings *ret)
{
	static struct findings last;
	static uint64_t last_digest;
	static int64_t due_ms;
	uint64_t digest = digest_of_directories(in);

	if (digest != last_digest || (*last.left_behind && monotonic_ms() > due_ms)) {
		_cleanup_(unlogged_done) struct unlogged unlogged = { 0 };

		unlogged_find(in, &unlogged);
		last = (struct findings){ .restart_keeps = !unlogged.has_gist,
					  .loses = unlogged.databases.n ? STAYS_UNLOGGED : STAYS_NOT };
		for (size_t i = 0; i < MIN(unlogged.databases.n, (size_t)DATABASES_NAMED); i++)
			name_unlogged(in, conn, unlogged.databases.v[i], &last);
		if (unlogged.databases.n > DATABASES_NAMED)
			finding_add(last.left_behind, "what is unlogged in %zu more databases",
				    unlogged.databases.n - DATABASES_NAMED);
		/* A new file is written, and its table committed, after the directory has changed. */
		due_ms = digest != last_digest ? 0 : monotonic_ms() + RENAME_MS;
		last_digest = digest;
	}
	*ret = last;
}

/* A wait for a replica is no such wait; the keeper sees to that. */
static bool commits_hang(struct instance *in, PGconn **conn)
{
	static const char sql[] =
		"select pg_current_wal_flush_lsn() from pg_stat_get_activity(null) where " WAITS_FOR_LOG
		" limit 1";
	_cleanup_rows_ PGresult *first = NULL;

	if (pg_query(in, conn, sql, PG_ANSWER_MS, &first, NULL) < 0 || !PQntuples(first))
		return false;
	for (int64_t end_ms = monotonic_ms() + COMMITS_HANG_MS; monotonic_ms() < end_ms;) {
		_cleanup_rows_ PGresult *next = NULL;

		(void)poll(NULL, 0, COMMITS_LOOK_MS);
		if (pg_query(in, conn, sql, PG_ANSWER_MS, &next, NULL) < 0 || !PQntuples(next) ||
		    !streq(PQgetvalue(next, 0, 0), PQgetvalue(first, 0, 0)))
			return false;
	}
	return true;
}

int pg_probe(struct instance *in, bool primary, int64_t end_ms, struct findings *ret, struct err *err)
{
	static const char sql[] = "select current_setting('synchronous_commit') " PG_NOT_DURABLE
				  ", count(*) > " PG_CLIENT_CONNECTIONS ", bool_or(" WAITS_FOR_LOG ")"
				  " from pg_stat_get_activity(null) where backend_type = 'client backend'";
	static const char source[] =
		"select from pg_settings where name = 'synchronous_commit' and source = 'configuration file'";
	_cleanup_rows_ PGresult *row = NULL, *of_server = NULL;
	_cleanup_(pg_close) PGconn *conn = NULL;
	int r = pg_log_in(in, "postgres", LOGIN_CLIENT, end_ms, &conn, err);

	r = r ?: pg_query(in, &conn, sql, end_ms - monotonic_ms(), &row, err);
	if (r == -EIO) /* the session has begun, so somebody has ended it, or a lock was in the way */
		r = -EBUSY;
	if (r == -EMFILE || (r == 0 && *PQgetvalue(row, 0, 1) == 't')) /* the last ones are for superusers */
		r = err_set(err, -EBUSY,
			    "it has no free connection; end idle sessions, or raise max_connections");
	if (primary && conn && row && *PQgetvalue(row, 0, 2) == 't' && commits_hang(in, &conn))
		return err_set(err, -EDEADLK, COMMITS_HANG_TEXT);
	if (primary && (r == 0 || r == -EBUSY))
		find_unlogged(in, &conn, ret);
	if (r == 0 || r == -EBUSY)
		pg_find_missing_libraries(in, &conn, ret);
	/* The server may still have a value that its files do not have any more. */
	if (primary && conn && row && *PQgetvalue(row, 0, 0) == 't' &&
	    pg_query(in, &conn, source, PG_ANSWER_MS, &of_server, NULL) == 0 && PQntuples(of_server))
		finding_add(ret->at_risk, PG_COMMITS_AT_RISK, "all clients");
	return r;
}
