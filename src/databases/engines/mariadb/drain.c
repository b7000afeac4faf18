/* Ends the sessions of clients before a planned stop.
 *
 * The server tells neither the age of a session nor that of its transaction.  So a session is old if it was
 * there some time ago, and each one is awaited until it is found between two transactions. */
#include <inttypes.h>
#include <poll.h>

#include "base/clock.h"
#include "databases/engines/mariadb/sessions.h"

#define TRANSACTIONS_MS 110 /* innodb_trx is only renewed if nobody has read it for 100 ms */
#define LOOK_MS		20
#define IS_REMOTE	"host like '%%:%%'"
#define IS_AWAITED	"(" IS_CLIENT " and command not in ('Binlog Dump', 'Killed'))"

static struct {
	uint64_t old_id;  /* no session up to this one is young */
	int64_t since_ms; /* all that there were at the hold are old from then on */
	int64_t ended_ms;
} drain;

static int prepare(struct instance *in, bool primary, int64_t young_ms, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *newest = NULL;
	_cleanup_free_ char *sql = NULL;
	int r = maria_ask(in, "select max(id) as id" SESSIONS "true", &newest, err);

	if (r < 0)
		return r;
	drain.old_id = maria_number(newest, "id");
	sql = xasprintf("select id" SESSIONS "%s and " IS_REMOTE " and id <= %" PRIu64
			" and time_ms < %" PRId64,
			IS_AWAITED, drain.old_id, young_ms);
	for (int64_t end_ms = monotonic_ms() + young_ms; monotonic_ms() < end_ms;
	     (void)poll(NULL, 0, LOOK_MS)) {
		_cleanup_rows_ MYSQL_RES *rows = NULL;

		r = maria_ask(in, sql, &rows, err);
		if (r < 0 || !mysql_num_rows(rows))
			break;
	}
	return r;
}

static int end_old(struct instance *in, const char *is_old, struct err *err)
{
	_cleanup_free_ char *condition =
		xasprintf("%s and command = 'Sleep' and id not in"
			  " (select trx_mysql_thread_id from information_schema.innodb_trx)",
			  is_old);
	int r = maria_kill_sessions(&maria.own, condition, err);

	drain.ended_ms = monotonic_ms();
	return MIN(r, 0);
}

/* A sleeping session that is left is inside a transaction, or will be ended at the next call. */
static int end_idle(struct instance *in, int64_t young_ms, int64_t busy_ms, struct sessions *ret,
		    struct err *err)
{
	_cleanup_free_ char *is_old = NULL, *sql = NULL;
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r = 0;

	drain.since_ms = drain.since_ms ?: monotonic_ms() + young_ms;
	is_old = xasprintf("(%s and " IS_REMOTE " and id <= %" PRIu64 ")", IS_AWAITED,
			   monotonic_ms() < drain.since_ms ? drain.old_id : UINT64_MAX);
	if (monotonic_ms() >= drain.ended_ms + TRANSACTIONS_MS)
		r = end_old(in, is_old, err);
	sql = xasprintf("select count(*) as connections, sum(%s and not %s) as young,"
			" sum(%s) as busy" SESSIONS IS_REMOTE,
			IS_AWAITED, is_old, is_old);
	r = r ?: maria_ask(in, sql, &row, err);
	if (r == 0)
		*ret = (struct sessions){ maria_number(row, "connections"), maria_number(row, "young"),
					  maria_number(row, "busy") };
	return r;
}

const struct session_ender maria_sessions = { prepare, end_idle };
