/* The server as the primary. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>

#include "base/clock.h"
#include "databases/engines/mariadb/maria.h"

#define LOOK_MS	     5
#define QUIET_MS     5000	     /* for the statements that run when the role ends */
#define HAND_OVER_MS 1000	     /* for the replicas to get the end of the log */
#define FOR_EVER     "1000000000000" /* 31 years */

/* ---- the replicas that commits wait for ---- */

/* Ends the connections of replicas outside the set.  1: there was none, nor a login that may become one. */
static int end_strangers(struct instance *in, nodeset set, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *rows = NULL;
	int r = maria_ask(in, "select id, user from information_schema.processlist", &rows, err);
	bool none = true;

	if (r < 0)
		return r;
	for (MYSQL_ROW row; (row = mysql_fetch_row(rows));) {
		_cleanup_free_ char *sql = xasprintf("kill connection %s", row[0]);
		uint32_t id = maria_node_of_account(row[1]);

		if (id && !nodeset_has(set, id)) {
			none = false;
			(void)maria_ask(in, sql, NULL, NULL); /* it may have ended meanwhile */
		}
		if (streq(row[1] ?: "", "unauthenticated user") &&
		    strtoull(row[0], NULL, 10) <= maria.last_login)
			none = false;
	}
	return none;
}

static int set_accounts(struct instance *in, nodeset set, struct err *err)
{
	_cleanup_(buf_done) struct buf sql = { 0 };
	_cleanup_rows_ MYSQL_RES *newest = NULL;
	int r = maria_plan_ack_accounts(in, set, &sql, err);

	if (r == 0)
		r = maria.serving ? maria_change(in, sql.s, err)
				  : maria_insist(in, sql.s, MARIA_CHANGE_MS, err);
	if (r == -EBUSY)
		maria.locked_out_ms = monotonic_ms();
	r = r ?: maria_ask(in, "select max(id) as id from information_schema.processlist", &newest, err);
	if (r == 0)
		maria.last_login = maria_number(newest, "id");
	return r;
}

static int set_waiting(struct instance *in, bool waits, struct err *err)
{
	_cleanup_free_ char *sql = xasprintf("set global rpl_semi_sync_master_timeout = " FOR_EVER ";"
					     "set global rpl_semi_sync_master_wait_no_slave = on;"
					     "set global rpl_semi_sync_master_wait_point = after_sync;"
					     "set global rpl_semi_sync_master_enabled = %d",
					     waits);

	return maria_change(in, sql, err);
}

/* The accounts come last: a replica that finds the waiting off stays asynchronous, and a commit that waits
 * may hold their tables. */
int maria_wait_for(struct instance *in, struct ack_set wanted, struct err *err)
{
	nodeset set = wanted.members;
	int r = set_waiting(in, set != 0, err);

	assert(maria.primary && wanted.acks <= 1);
	if (r < 0)
		return r;
	r = set_accounts(in, set, err);
	maria.half_set = r < 0;
	if (r == -EBUSY && set)
		return err_set(
			err, r,
			"a lock blocks a change of the synchronous replicas; end the session that has it");
	if (r < 0 && set)
		return r;
	maria.waited = set;
	(void)end_strangers(in, set, NULL); /* maria_waits_for() makes sure */
	return 0;
}

int maria_waits_for(struct instance *in, struct ack_set set, struct err *err)
{
	int r = set.members == maria.waited && maria.half_set ? maria_wait_for(in, set, err) : 0;

	return r ?: set.members == maria.waited ? end_strangers(in, set.members, err) : 0;
}

/* A table that is locked or missing tells nothing. */
static int read_reports(struct instance *in, struct replicas *look, struct err *err)
{
	static const char sql[] =
		"set statement lock_wait_timeout = 0 for select node, has from " MARIA_REPORTS
		" where session in"
		" (select id from information_schema.processlist where user = '" REPLICATION_USER "')";
	_cleanup_rows_ MYSQL_RES *rows = NULL;
	struct err why = { 0 };
	int r = maria_ask(in, sql, &rows, &why), id;

	if (r < 0)
		return maria.own ? 0 : err_set(err, r, "%s", why.text);
	for (MYSQL_ROW row; (row = mysql_fetch_row(rows));)
		if (number_parse(row[0], 1, NODE_ID_MAX, &id) == 0) {
			look->streaming |= node_bit((uint32_t)id);
			look->has[id] = strtoull(row[1], NULL, 10);
		}
	return 0;
}

static void read_signs(struct instance *in, struct replicas *look)
{
	_cleanup_free_ char *sign = xasprintf("has%" PRIu64, look->flushed);
	uint64_t sessions[NODE_ID_MAX + 1];
	bool lacks = false;

	FOR_EACH_NODE(id, maria.waited)
		lacks |= look->has[id] < look->flushed;
	if (!lacks || maria_find_signs(in, sign, sessions) < 0)
		return;
	FOR_EACH_NODE(id, maria.waited)
		if (sessions[id]) {
			look->streaming |= node_bit(id);
			look->has[id] = look->flushed;
		}
}

int maria_look_at_replicas(struct instance *in, struct replicas *ret, struct err *err)
{
	static const char sql[] =
		"select @@gtid_binlog_pos as gtids, @@rpl_semi_sync_master_enabled as waits,"
		" @@rpl_semi_sync_master_timeout = " FOR_EVER " and @@rpl_semi_sync_master_wait_no_slave and"
		" @@rpl_semi_sync_master_wait_point = 'AFTER_SYNC' as strictly";
	_cleanup_rows_ MYSQL_RES *row = NULL;
	struct replicas look = { 0 };
	int r = read_reports(in, &look, err) ?: maria_ask(in, sql, &row, err);
	struct log_position end;

	if (r < 0)
		return r;
	end = maria_parse_position(maria_text(row, "gtids"));
	look.major = end.major;
	look.flushed = look.boundary = end.minor;
	look.waits_as_told = maria.waited ? maria_number(row, "waits") && maria_number(row, "strictly")
					  : !maria_number(row, "waits");
	if (!look.waits_as_told && !maria.waited && !in->always_waits)
		r = set_waiting(in, false, err);
	if (!look.waits_as_told)
		maria.waited = 0;
	read_signs(in, &look);
	if (!maria.quiet)
		maria_watch_sessions(in, look.streaming);
	*ret = look;
	return r;
}

/* ---- the role comes and goes ---- */

/* Nothing of this is in the log.  The replicas get the tables with their copy. */
static int set_up(struct instance *in, struct err *err)
{
	_cleanup_(buf_done) struct buf tables = { 0 }, accounts = { 0 };
	int r = maria_plan_tables(in, &tables, err);

	buf_puts(&tables, "stop slave; reset slave all; set global rpl_semi_sync_slave_enabled = off;"
			  "delete from " MARIA_REPORTS);
	r = r ?: maria_insist(in, tables.s, MARIA_CHANGE_MS, err);
	r = r ?: maria_plan_replication_account(in, &accounts, err);
	return r ?: maria_insist(in, accounts.s, MARIA_CHANGE_MS, err);
}

/* The first transaction of a term.  No client depends on it, so it waits for no replica. */
static int begin_term(struct instance *in, const struct log_position *from, uint64_t major, struct err *err)
{
	_cleanup_free_ char *sql = xasprintf(
		"delete from " MARIA_TERMS " where major >= %" PRIu64 ";" /* of a dump that was adopted */
		"set sql_log_bin = 1, gtid_domain_id = %u; set gtid_seq_no = %" PRIu64 ";"
		"insert into " MARIA_TERMS " values (%" PRIu64 ", %" PRIu64 ", %" PRIu64
		", '%s'); set sql_log_bin = 0",
		major, MARIA_TERM_DOMAIN, major, major, from->major, from->minor, in->memory.identity);

	assert(major > from->major);
	return maria_insist(in, sql, MARIA_CHANGE_MS, err) ?: maria_read_terms(in, &maria.terms, err);
}

static int await_position(struct instance *in, int64_t end_ms, struct log_position *ret, struct err *err)
{
	int r;

	while ((r = maria_position(in, ret, err)) < 0 && r != -ENODATA && monotonic_ms() < end_ms)
		if (server_has_ended(in, LOOK_MS))
			return err_set(err, -ECHILD, "the server has ended; see %s", in->log_path);
	return r;
}

int maria_promote(struct instance *in, const struct log_position *from, uint64_t major, struct ack_set set,
		  int64_t end_ms, struct err *err)
{
	struct log_position own;
	int r = await_position(in, end_ms, &own, err);

	if (r < 0)
		return r;
	if (own.major < from->major || own.minor < from->minor)
		return err_set(err, -ENODATA, "the binlog ends at %s, before the position that was elected",
			       own.text);
	if (own.major >= major)
		return err_set(err, -ERANGE, "the binlog ends at %s, in a later term than the election",
			       own.text);
	assert(!maria.receives && !maria.primary);
	maria.primary = true;
	/* A session keeps the domain and the access mode that it began with. */
	r = maria_insist(in, "set global gtid_domain_id = 0; set global transaction read write",
			 MARIA_CHANGE_MS, err);
	r = r ?: maria_end_sessions(in, false, err);
	r = r ?: maria_adopt_own_writes(in, end_ms, err);
	r = r ?: set_up(in, err) ?: begin_term(in, &own, major, err) ?: maria_wait_for(in, set, err);
	while (r == 0 && set.acks && (r = end_strangers(in, set.members, err)) == 0 &&
	       monotonic_ms() < end_ms)
		(void)poll(NULL, 0, LOOK_MS);
	if (r == 0 && set.acks)
		return err_set(err, -ETIMEDOUT, "a replica outside the record stays connected");
	if (r < 0)
		return r;
	maria_accept_damage(in);
	maria_offer_copies(in);
	r = maria_insist(in, "set global read_only = off", MARIA_CHANGE_MS, err);
	maria.serving = r == 0;
	return r;
}

static bool replicas_lack_log(struct instance *in)
{
	struct replicas look;

	if (maria_look_at_replicas(in, &look, NULL) < 0)
		return false;
	FOR_EACH_NODE(id, look.streaming)
		if (look.has[id] < look.flushed)
			return true;
	return false;
}

/* read_only waits for the commits that run. */
bool maria_prepare_stop(struct instance *in, int64_t end_ms)
{
	int64_t timeout_ms = MIN(end_ms - monotonic_ms(), (int64_t)QUIET_MS);

	maria_end_copies();
	maria.quiet = maria_insist(in, "set global event_scheduler = off; set global read_only = on",
				   timeout_ms, NULL) == 0;
	end_ms = MIN(end_ms, monotonic_ms() + HAND_OVER_MS);
	while (maria.quiet && replicas_lack_log(in) && monotonic_ms() < end_ms)
		(void)poll(NULL, 0, LOOK_MS);
	return maria.quiet;
}
