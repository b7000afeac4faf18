/* The sessions of users, where they are in the way of the cluster. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>

#include "base/clock.h"
#include "base/log.h"
#include "databases/engines/mariadb/sessions.h"

#define LOOK_MS		   2
#define WATCH_MS	   90
#define LOGIN_MS	   200 /* for a login to show its user, and for a killed session to end */
#define FINISH_MS	   500 /* for the statements that run when a primary stops */
#define JAM_MS		   400
#define HOLD_MS		   INT64_C(5000) /* a copy may hold up clients so long; each further one twice as long */
#define HOLD_DOUBLINGS	   12
#define EXTRA_CONNECTIONS  64
#define BACKUP_CONNECTIONS 16 /* each mariadb-backup needs four, and does not try twice */

static unsigned long id_of(MYSQL *conn)
{
	return conn ? mysql_thread_id(conn) : 0;
}

static int ask(MYSQL **conn, const char *sql, MYSQL_RES **ret, struct err *err)
{
	return maria_query_until(conn, sql, monotonic_ms() + MARIA_ANSWER_MS, ret, err);
}

/* A session that waits for an acknowledgement does so for a group of commits,
 * which all succeed when it is killed.  So it comes last, when the others have lost their clients. */
int maria_kill_sessions(MYSQL **conn, const char *condition, struct err *err)
{
	_cleanup_free_ char *sql = xasprintf("select id" SESSIONS "id not in (%lu, %lu) and %s order by %s",
					     id_of(maria.own), id_of(maria.side), condition, AWAITS_ACK);
	_cleanup_rows_ MYSQL_RES *rows = NULL;
	int r = ask(conn, sql, &rows, err);

	if (r < 0)
		return r;
	for (MYSQL_ROW row; (row = mysql_fetch_row(rows));) {
		_cleanup_free_ char *kill = xasprintf("kill connection %s", row[0]);

		(void)ask(conn, kill, NULL, NULL); /* it may have ended meanwhile */
	}
	return (int)mysql_num_rows(rows);
}

/* The server does not tell who has a lock.  On a primary the sessions that are about to commit are spared. */
void maria_end_blockers(struct instance *in, int64_t waited_ms)
{
	_cleanup_free_ char *sql = xasprintf(
		"select sum((id = %lu or command = 'Slave_SQL') and %s) as locked, sum(%s) as commits,"
		" (select variable_value from information_schema.global_status where"
		" variable_name = 'INNODB_ROW_LOCK_CURRENT_WAITS') as row_waits" SESSIONS "true",
		id_of(maria.own), AWAITS_LOCK, AWAITS_ACK);
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int ended;

	if ((maria.serving && waited_ms < FINISH_MS) ||
	    maria_connect_own(in, &maria.side, MARIA_ANSWER_MS, NULL) < 0 ||
	    ask(&maria.side, sql, &row, NULL) < 0 || maria_number(row, "commits") ||
	    (!maria_number(row, "locked") && !maria_number(row, "row_waits")))
		return;
	ended = maria_kill_sessions(
		&maria.side,
		maria.serving ? IS_CLIENT " and command <> 'Killed' and (command = 'Sleep' or time_ms > 400)"
			      : IS_CLIENT " and command <> 'Killed' and not " IS_LOGIN,
		NULL);
	if (ended > 0)
		log_notice("%d sessions were ended, because a lock held up %s", ended,
			   maria.serving ? "the stop of the primary" : "the replica");
}

/* A login may be that of a replica, which would try again only after a second. */
int maria_end_sessions(struct instance *in, bool replicas_too, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *newest = NULL;
	_cleanup_free_ char *all = NULL, *known = NULL, *count = NULL;
	int64_t end_ms = monotonic_ms() + LOGIN_MS;
	int r = maria_ask(in, "select max(id) as id" SESSIONS "true", &newest, err);

	assert(!maria.serving);
	if (r < 0)
		return r;
	all = xasprintf("id <= %" PRIu64 " and %s", maria_number(newest, "id"),
			replicas_too ? "not " IS_SERVER : IS_CLIENT);
	known = xasprintf("%s and not " IS_LOGIN, all);
	count = xasprintf("select id" SESSIONS "id not in (%lu, %lu) and %s", id_of(maria.own),
			  id_of(maria.side), all);
	while (monotonic_ms() < end_ms) {
		_cleanup_rows_ MYSQL_RES *left = NULL;

		r = ask(&maria.own, count, &left, err);
		if (r < 0 || !mysql_num_rows(left))
			return r;
		(void)maria_kill_sessions(&maria.own, known, NULL);
		(void)poll(NULL, 0, LOOK_MS);
	}
	return MIN(maria_kill_sessions(&maria.own, all, err), 0);
}

/* ---- a primary ---- */

static bool await_side(const char *condition, int64_t timeout_ms)
{
	_cleanup_free_ char *sql =
		xasprintf("select 1" SESSIONS "id = %lu and %s", id_of(maria.side), condition);

	for (int64_t end_ms = monotonic_ms() + timeout_ms; maria.own && monotonic_ms() < end_ms;
	     (void)poll(NULL, 0, LOOK_MS)) {
		_cleanup_rows_ MYSQL_RES *row = NULL;

		if (ask(&maria.own, sql, &row, NULL) == 0 && mysql_num_rows(row))
			return true;
	}
	return false;
}

/* Commits that wait for a replica hold locks and connections, which that replica may need to return.  Their
 * clients lose the connection, so none of them sees a success.  Meanwhile a request for the global read lock
 * keeps new commits from joining a group whose leader is killed. */
static void end_waiting_commits(struct instance *in)
{
	static const char gate[] = "set statement lock_wait_timeout = 60 for flush tables with read lock";
	_cleanup_free_ char *open_gate = NULL;

	if (maria_connect_own(in, &maria.side, MARIA_ANSWER_MS, NULL) < 0)
		return;
	if (mysql_send_query(maria.side, gate, strlen(gate)) == 0 && await_side(AWAITS_LOCK, LOGIN_MS)) {
		log_warn("client sessions are terminated, because their waiting commits block the replicas "
			 "from connecting");
		(void)maria_kill_sessions(
			&maria.own,
			IS_CLIENT " and not " IS_LOGIN " and not (" IS_LOCAL " and (command = 'Sleep' or"
				  " ifnull(info, '') regexp '^(BACKUP|SHOW|FLUSH NO_WRITE_TO_BINLOG) '))",
			NULL);
		(void)await_side("command = 'Sleep'", MARIA_ANSWER_MS);
	}
	open_gate = xasprintf("kill connection %lu", id_of(maria.side));
	(void)ask(&maria.own, open_gate, NULL, NULL);
	maria_close(&maria.side);
	(void)maria_connect_own(in, &maria.side, MARIA_ANSWER_MS, NULL);
}

/* The server keeps one connection beyond max_connections for accounts with CONNECTION ADMIN.  Whenever that
 * one is taken, the limit rises by one.  False: it cannot rise any more. */
static bool keep_connection_free(struct instance *in, uint64_t limit, uint64_t needed)
{
	_cleanup_free_ char *sql = NULL;
	uint64_t wanted;

	if (limit != maria.raised_to)
		maria.max_connections = maria.raised_to = limit;
	wanted = MIN(needed, maria.max_connections + EXTRA_CONNECTIONS);
	wanted = MAX(wanted, maria.max_connections);
	sql = xasprintf("set global max_connections = %" PRIu64, wanted);
	if (wanted != limit && maria_change(in, sql, NULL) == 0)
		maria.raised_to = wanted;
	return needed <= wanted;
}

/* Keeps the time since which a condition holds.  True: for so long. */
static bool lasts(int64_t *since_ms, bool holds, int64_t duration_ms)
{
	*since_ms = holds ? *since_ms ?: monotonic_ms() : 0;
	if (!holds || monotonic_ms() - *since_ms < duration_ms)
		return false;
	*since_ms = 0;
	return true;
}

void maria_watch_sessions(struct instance *in, nodeset streaming)
{
	static const char sql[] =
		"select @@max_connections as max, sum(not " IS_LOCAL ") as others, sum(" AWAITS_ACK
		") as commits,"
		" sum(" IS_REPLICA ") as replicas, sum(" IS_CLIENT " and not " IS_LOCAL
		" and state = 'Waiting for backup lock') as held, sum(" IS_LOCAL " and command = 'Query' and"
		" time_ms > 100 and id <> connection_id()) as backups" SESSIONS "not " IS_SERVER
		" and not " IS_LOGIN;
	_cleanup_rows_ MYSQL_RES *row = NULL;
	bool sends, has_room, stuck, kept_out;

	if (monotonic_ms() - maria.watched_ms < WATCH_MS || maria_ask(in, sql, &row, NULL) < 0)
		return;
	maria.watched_ms = monotonic_ms();
	sends = maria_send_copies(in);
	has_room = keep_connection_free(in, maria_number(row, "max"),
					maria_number(row, "others") + 1 + (maria.side != NULL) +
						(sends ? BACKUP_CONNECTIONS : 0));
	stuck = maria_number(row, "commits") && !(streaming & maria.waited) && in->always_waits;
	kept_out = !has_room || (sends && maria_number(row, "backups")) ||
		   (maria_number(row, "replicas") && maria_number(row, "held") && !sends) ||
		   monotonic_ms() - maria.locked_out_ms < MARIA_ANSWER_MS;
	if (lasts(&maria.jammed_ms, stuck && kept_out, JAM_MS))
		end_waiting_commits(in);
	if (lasts(&maria.held_ms, sends && !stuck && maria_number(row, "held"),
		  HOLD_MS << maria.copies_cut)) {
		log_warn("the copy for a replica is ended, because clients wait for its lock; the next may "
			 "take longer");
		maria.copies_cut = MIN(maria.copies_cut + 1, (unsigned)HOLD_DOUBLINGS);
		maria_end_copies();
	}
}

/* ---- signs ---- */

/* The name has the session, because the server may keep that of a dead node for a long time. */
int maria_show_sign(struct instance *in, const char *sign, struct err *err)
{
	_cleanup_free_ char *sql =
		xasprintf("do release_all_locks(), get_lock(concat('parhelion_%s_%u_', connection_id()), 0)",
			  sign, in->self);

	return maria_query(in, &maria.remote, sql, NULL, err);
}

/* On a replica it asks the primary. */
int maria_find_signs(struct instance *in, const char *sign, uint64_t ret_sessions[NODE_ID_MAX + 1])
{
	_cleanup_(buf_done) struct buf sql = { 0 };
	_cleanup_rows_ MYSQL_RES *rows = NULL;
	int r, node;

	buf_puts(&sql, "select id, case id");
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		if (in->names[id])
			buf_printf(&sql, " when is_used_lock(concat('parhelion_%s_%u_', id)) then %u", sign,
				   id, id);
	buf_puts(&sql, " else 0 end" SESSIONS "user = '" REPLICATION_USER "' order by id");
	r = maria_query(in, maria.primary ? &maria.own : &maria.remote, sql.s, &rows, NULL);
	if (r < 0)
		return r;
	memset(ret_sessions, 0, (NODE_ID_MAX + 1) * sizeof *ret_sessions);
	for (MYSQL_ROW row; (row = mysql_fetch_row(rows));)
		if (number_parse(row[1], 1, NODE_ID_MAX, &node) == 0)
			ret_sessions[node] = strtoull(row[0], NULL, 10);
	return 0;
}
