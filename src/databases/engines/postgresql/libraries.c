/* The libraries of the functions in the databases.  The server looks for one only when a client needs it. */
#include "base/clock.h"
#include "databases/engines/postgresql/pg.h"

constexpr int64_t SURVEY_MS = 10000;
constexpr int64_t PAUSE_FACTOR = 50; /* the next survey waits for so many times the length of the last one */

static struct {
	struct strlist names, dirs;
	uint64_t position;  /* of the log; no function comes without a change of it */
	unsigned long done; /* the oid of the last database of a survey that is not finished */
	struct strlist found;
	int64_t after_ms;
} survey;

/* The access rules may keep us out. */
static void add_libraries_of(struct instance *in, const char *database, int64_t end_ms)
{
	static const char sql[] =
		"select distinct probin from pg_proc where oid >= 16384 and probin is not null order by 1";
	_cleanup_(pg_close) PGconn *conn = NULL;
	_cleanup_rows_ PGresult *rows = NULL;

	if (pg_log_in(in, database, LOGIN_CLIENT, end_ms, &conn, NULL) < 0 ||
	    pg_query(in, &conn, sql, end_ms - monotonic_ms(), &rows, NULL) < 0)
		return;
	for (int i = 0; i < PQntuples(rows); i++)
		strlist_add_once(&survey.found,
				 text_after(PQgetvalue(rows, i, 0), "$libdir/") ?: PQgetvalue(rows, i, 0));
}

/* A round ends after half a second, and the next one goes on. */
static void run_survey(struct instance *in, PGconn **conn)
{
	static const char sql[] = "select oid, datname, coalesce(case when pg_is_in_recovery() then "
				  "pg_last_wal_replay_lsn() end, pg_current_wal_lsn()),"
				  " (select concat_ws(':', setting, "
				  "replace(current_setting('dynamic_library_path'), '$libdir', setting))"
				  "  from pg_config where name = 'PKGLIBDIR')"
				  " from pg_database where datallowconn and not datistemplate and "
				  "datconnlimit <> -2 order by 1";
	int64_t began_ms = monotonic_ms();
	_cleanup_rows_ PGresult *rows = NULL;
	int i = 0;

	if (began_ms < survey.after_ms || pg_query(in, conn, sql, PG_ANSWER_MS, &rows, NULL) < 0 ||
	    !PQntuples(rows) || (!survey.done && lsn_parse(PQgetvalue(rows, 0, 2)) == survey.position))
		return;
	if (!survey.done)
		survey.position = lsn_parse(PQgetvalue(rows, 0, 2));
	for (; i < PQntuples(rows) && monotonic_ms() - began_ms < PG_ANSWER_MS / 4; i++) {
		unsigned long oid = strtoul(PQgetvalue(rows, i, 0), NULL, 10);

		if (oid > survey.done)
			add_libraries_of(in, PQgetvalue(rows, i, 1), monotonic_ms() + PG_ANSWER_MS / 2);
		survey.done = MAX(survey.done, oid);
	}
	survey.after_ms = began_ms + MAX(SURVEY_MS, (monotonic_ms() - began_ms) * PAUSE_FACTOR);
	if (i < PQntuples(rows))
		return;
	strlist_done(&survey.names);
	strlist_done(&survey.dirs);
	strlist_split(&survey.dirs, PQgetvalue(rows, 0, 3), ":");
	survey.names = survey.found;
	survey.found = (struct strlist){ 0 };
	survey.done = 0;
}

static bool is_installed(const char *name)
{
	FOR_ALL(dir, survey.dirs) {
		_cleanup_free_ char *path = *name == '/' ? xstrdup(name) : xasprintf("%s/%s", dir, name);
		_cleanup_free_ char *with_suffix = xasprintf("%s.so", path);

		if (eaccess(path, R_OK) == 0 || eaccess(with_suffix, R_OK) == 0)
			return true;
	}
	return false;
}

void pg_find_missing_libraries(struct instance *in, PGconn **conn, struct findings *ret)
{
	if (*conn)
		run_survey(in, conn);
	AS_USER(in);

	FOR_ALL(name, survey.names)
		if (!is_installed(name))
			finding_add(ret->lacks, "%s", name);
}
