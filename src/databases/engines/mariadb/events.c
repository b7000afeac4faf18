/* Scheduled events.  The applier marks each one SLAVESIDE_DISABLED, whether it is enabled or not.  So a
 * replica takes the status from the primary.  Its scheduler is off until it is promoted. */
#include <errno.h>

#include "databases/engines/mariadb/maria.h"

#define KEY "concat(hex(db), '.', hex(name))"

enum { EVENT_KEY, EVENT_STATUS, EVENT_ALTER };

/* A failure is tried again at the next look.  Without DEFINER, the event would become the keeper's. */
void maria_mirror_events(struct instance *in)
{
	static const char own_sql[] =
		"set statement lock_wait_timeout = 0 for select " KEY ", status, concat('alter definer = ',"
		" quote(left(definer, char_length(definer) - char_length(substring_index(definer, '@', -1)) "
		"- 1)),"
		" if(definer like '%@', '', concat('@', quote(substring_index(definer, '@', -1)))),"
		" ' event `', replace(db, '`', '``'), '`.`', replace(name, '`', '``') collate utf8mb3_bin, "
		"'`')"
		" from mysql.event";
	static const char primary_sql[] =
		"select " KEY ", status from mysql.event where status <> 'SLAVESIDE_DISABLED'";
	_cleanup_rows_ MYSQL_RES *own = NULL, *theirs = NULL;
	_cleanup_json_ json_t *wanted = json_object();

	if (maria_ask(in, own_sql, &own, NULL) < 0 || !mysql_num_rows(own) ||
	    maria_query(in, &maria.remote, primary_sql, &theirs, NULL) < 0)
		return;
	for (MYSQL_ROW row; (row = mysql_fetch_row(theirs));)
		ju_set_str(wanted, row[EVENT_KEY], row[EVENT_STATUS]);
	for (MYSQL_ROW row; (row = mysql_fetch_row(own));) {
		const char *status = ju_str(wanted, row[EVENT_KEY], row[EVENT_STATUS]);
		_cleanup_free_ char *sql =
			xasprintf("set statement max_statement_time = 0.1 for %s %s", row[EVENT_ALTER],
				  streq(status, "ENABLED") ? "enable" : "disable");

		if (!streq(status, row[EVENT_STATUS]) && maria_change(in, sql, NULL) == -EBUSY)
			return;
	}
}

int maria_check_events(struct instance *in, struct findings *ret, struct err *err)
{
	static const char sql[] =
		"select count(*) as n, min(concat(db, '.', name collate utf8mb3_bin)) as name"
		" from mysql.event where status = 'SLAVESIDE_DISABLED'";
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r = maria_runs_events(in) ? maria_ask(in, sql, &row, err) : 0;

	if (row && maria_number(row, "n"))
		finding_add(ret->problem,
			    "the event %.80s%s has the status SLAVESIDE_DISABLED, and does not run; use "
			    "ALTER EVENT "
			    "with ENABLE or DISABLE",
			    maria_text(row, "name"), maria_number(row, "n") > 1 ? ", like others," : "");
	return r;
}
