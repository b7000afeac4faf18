/* The probe: a new login, and the tables whose rows a failover may lose. */
#include <errno.h>
#include <poll.h>

#include "api/dsdl/work.h"
#include "base/clock.h"
#include "databases/core/health.h"
#include "databases/engines/mariadb/maria.h"

#define SURVEY_SHARE 50 /* the survey takes at most this part of the time */
#define SURVEY_S     "10"
#define IDLE_BYTES   (1 << 20)

/* The survey reads the definition of each table.  So it runs only after a definition has changed. */
static struct {
	pid_t server;
	uint64_t changes;
	int64_t after_ms;
	struct findings found;
	struct strlist dirs;
} survey;

static void name_tables(char finding[static FINDING_BYTES], MYSQL_ROW row)
{
	enum { ENGINE, COUNT, NAME };
	unsigned long others = strtoul(row[COUNT], NULL, 10) - 1;

	if (others)
		finding_add(finding, "rows of the %s table %.60s and of %lu more", row[ENGINE], row[NAME],
			    others);
	else
		finding_add(finding, "rows of the %s table %.60s", row[ENGINE], row[NAME]);
}

static void run_survey(MYSQL **conn, int64_t end_ms)
{
	static const char changes_sql[] = "select sum(variable_value) + 1 as n from "
					  "information_schema.global_status where variable_name in"
					  " ('COM_CREATE_TABLE', 'COM_ALTER_TABLE', 'COM_DROP_TABLE', "
					  "'COM_RENAME_TABLE', 'COM_DROP_DB');";
	static const char running_sql[] = "select 1 from information_schema.processlist where info regexp '^ "
					  "*(create|alter|drop|rename) '";
	static const char engines_sql[] =
		"set statement max_statement_time = " SURVEY_S " for"
		" select engine, count(*), min(concat(table_schema, '.', table_name)) from "
		"information_schema.tables"
		" where table_schema not in ('mysql', 'sys', 'information_schema', 'performance_schema') and"
		" engine in ('MEMORY', 'MyISAM', 'Aria', 'CSV', 'ARCHIVE') group by engine";
	static const char dirs_sql[] =
		"select distinct left(filename, char_length(filename) - locate('/', reverse(filename))) from"
		" information_schema.innodb_sys_tablespaces where filename like '/%/%.ibd' limit 64";
	_cleanup_rows_ MYSQL_RES *changes = NULL, *running = NULL, *engines = NULL, *dirs = NULL;
	int64_t began_ms = monotonic_ms();
	int r;

	if (began_ms < survey.after_ms || maria_query_until(conn, changes_sql, end_ms, &changes, NULL) < 0 ||
	    maria_number(changes, "n") == survey.changes)
		return;
	r = maria_query_until(conn, running_sql, end_ms, &running, NULL);
	r = r ?: maria_query_until(conn, engines_sql, end_ms, &engines, NULL);
	r = r ?: maria_query_until(conn, dirs_sql, end_ms, &dirs, NULL);
	survey.after_ms = began_ms + (monotonic_ms() - began_ms) * SURVEY_SHARE;
	if (r < 0)
		return;
	survey.changes =
		mysql_num_rows(running) ? 0 : maria_number(changes, "n"); /* counted at its beginning */
	survey.found = (struct findings){ 0 };
	for (MYSQL_ROW row; (row = mysql_fetch_row(engines));)
		name_tables(streq(row[0], "MEMORY") ? survey.found.left_behind : survey.found.at_risk, row);
	survey.found.loses = *survey.found.left_behind ? STAYS_UNLOGGED : STAYS_NOT;
	strlist_done(&survey.dirs);
	for (MYSQL_ROW row; (row = mysql_fetch_row(dirs));)
		strlist_add(&survey.dirs, row[0]);
}

/* The server starts without a plugin whose library is missing. */
static void find_missing_libraries(MYSQL **conn, int64_t end_ms, struct findings *ret)
{
	static const char sql[] = "select dl, @@plugin_dir from (select dl from mysql.plugin union select dl "
				  "from mysql.func) as used order by 1";
	_cleanup_rows_ MYSQL_RES *rows = NULL;

	if (!*conn || maria_query_until(conn, sql, end_ms, &rows, NULL) < 0)
		return;
	for (MYSQL_ROW row; (row = mysql_fetch_row(rows));) {
		_cleanup_free_ char *path = xasprintf("%s/%s", row[1], row[0]);

		if (access(path, F_OK) < 0)
			finding_add(ret->lacks, "%s", row[0]);
	}
}

/* A wait for a replica does not count; the keeper sees to that.  The commits behind it have the same state.
 */
static bool commits_wait(MYSQL **conn, int64_t end_ms)
{
	static const char sql[] =
		"select max(state in ('Commit', 'Writing to binlog') and time >= 2) and"
		" not max(state like 'Waiting for semi-sync%') as n from information_schema.processlist";
	_cleanup_rows_ MYSQL_RES *row = NULL;

	return *conn && maria_query_until(conn, sql, end_ms, &row, NULL) == 0 && maria_number(row, "n");
}

/* The commit of a large transaction writes for a long time, and no counter of the server shows that. */
static bool commits_hang(struct instance *in, MYSQL **conn, int64_t end_ms)
{
	const struct processes server = { &in->server, 1 };
	struct work_meter meter = { 0 };
	int64_t began_ms = monotonic_ms(), written;

	if (!commits_wait(conn, end_ms) || work_measure(&meter, &server, began_ms) == WORK_FULL)
		return false;
	written = meter.bytes;
	(void)poll(NULL, 0, COMMITS_HANG_MS);
	return work_measure(&meter, &server, monotonic_ms()) < WORK_FULL &&
	       meter.bytes - written < IDLE_BYTES && commits_wait(conn, end_ms);
}

/* A server that refuses the login, or lacks the table, works.  The keeper repairs both. */
int maria_probe(struct instance *in, bool primary, int64_t end_ms, struct findings *ret, struct err *err)
{
	_cleanup_(maria_close) MYSQL *conn = NULL;
	struct err why = { 0 };
	int r = maria_connect_own(in, &conn, end_ms - monotonic_ms(), &why);

	if (survey.server != in->server) {
		survey.server = in->server;
		survey.changes = 0;
		survey.after_ms = 0;
	}
	if (r == -EBUSY)
		(void)err_set(&why, r,
			      "the server has no free connection; end sessions, or raise max_connections");
	if (r == -EREMOTEIO)
		r = err_prefix(&why, -EBUSY, "the server refuses the probe");
	if (r == 0)
		r = maria_query_until(&conn, "select max(major) from " MARIA_TERMS, end_ms, NULL, &why);
	if (r == -ENOENT)
		r = 0;
	if (r == 0 && primary && commits_hang(in, &conn, end_ms))
		r = err_set(&why, -EDEADLK, COMMITS_HANG_TEXT);
	if (r == 0)
		run_survey(&conn, monotonic_ms() + (end_ms - monotonic_ms()) / 2);
	if (primary)
		*ret = survey.found;
	if (r == 0)
		find_missing_libraries(&conn, end_ms, ret);
	return r < 0 ? err_set(err, r, "%s", why.text) : 0;
}

void maria_list_dirs(struct instance *in, struct strlist *dirs)
{
	maria_setting_dirs(in, dirs);
	FOR_ALL(dir, survey.dirs)
		strlist_add(dirs, dir);
}
