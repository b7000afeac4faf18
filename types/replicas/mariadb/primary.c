/* The server as the primary. */
#include <errno.h>
#include <inttypes.h>
#include <nettle/sha1.h>
#include <poll.h>

#include "base/clock.h"
#include "replicas/mariadb/maria.h"

#define LOOK_MS	     5
#define QUIET_MS     5000	     /* for the statements that run when the role ends */
#define HAND_OVER_MS 1000	     /* for the replicas to get the end of the log */
#define FOR_EVER     "1000000000000" /* 31 years */

/* What the server stores of a password. */
static void add_identified(const struct instance *in, struct buf *sql)
{
	uint8_t digest[SHA1_DIGEST_SIZE];
	struct sha1_ctx sha;

	sha1_init(&sha);
	sha1_update(&sha, MARIA_PASSWORD, (const uint8_t *)in->secret);
	sha1_digest(&sha, sizeof digest, digest);
	sha1_update(&sha, sizeof digest, digest);
	sha1_digest(&sha, sizeof digest, digest);
	buf_puts(sql, " identified by password '*");
	for (size_t i = 0; i < sizeof digest; i++)
		buf_printf(sql, "%02X", digest[i]);
	buf_puts(sql, "';");
}

/* ---- the replicas that commits wait for ---- */

/* 0: it is no account for acknowledgements. */
static uint32_t node_of_account(const char *user)
{
	const char *rest = user ? text_after(user, MARIA_ACK_USER) : NULL;
	int id;

	return rest && number_parse(rest, 1, NODE_ID_MAX, &id) == 0 ? (uint32_t)id : 0;
}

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
		uint32_t id = node_of_account(row[1]);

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
	_cleanup_rows_ MYSQL_RES *rows = NULL, *newest = NULL;
	int r = maria_ask(in, "select user from mysql.global_priv where host = '%'", &rows, err);

	if (r < 0)
		return r;
	for (MYSQL_ROW row; (row = mysql_fetch_row(rows));)
		if (node_of_account(row[0]) && !nodeset_has(set, node_of_account(row[0])))
			buf_printf(&sql, "drop user %s;", row[0]);
	FOR_EACH_NODE(id, set) {
		buf_printf(&sql, "grant replication slave on *.* to " MARIA_ACK_USER "%u", id);
		add_identified(in, &sql);
	}
	buf_puts(&sql, "begin; update " MARIA_REPORTS " set may_ack = 0;");
	FOR_EACH_NODE(id, set)
		buf_printf(&sql,
			   "insert into " MARIA_REPORTS " (node, may_ack) values (%u, 1)"
			   " on duplicate key update may_ack = 1;",
			   id);
	buf_puts(&sql, "commit");
	r = maria_change(in, sql.s, MARIA_CHANGE_MS, err);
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

	return maria_change(in, sql, MARIA_CHANGE_MS, err);
}

/* The accounts come last: a replica that finds the waiting off stays asynchronous, and a commit that waits
 * may hold their tables. */
int maria_wait_for(struct instance *in, nodeset set, struct err *err)
{
	int r = set_waiting(in, set != 0, err) ?: set_accounts(in, set, err);

	if (r < 0)
		return r;
	maria.waited = set;
	(void)end_strangers(in, set, NULL); /* maria_waits_for() makes sure */
	return 0;
}

int maria_waits_for(struct instance *in, nodeset set, struct err *err)
{
	return set == maria.waited ? end_strangers(in, set, err) : 0;
}

int maria_look_at_replicas(struct instance *in, struct replicas *ret, struct err *err)
{
	static const char sql[] =
		"select node, has, @@gtid_binlog_pos as gtids, @@rpl_semi_sync_master_enabled as waits,"
		" @@rpl_semi_sync_master_timeout = " FOR_EVER " and @@rpl_semi_sync_master_wait_no_slave and"
		" @@rpl_semi_sync_master_wait_point = 'AFTER_SYNC' as strictly"
		" from (select 1) as one left join " MARIA_REPORTS " on session in"
		" (select id from information_schema.processlist where user = '" REPLICATION_USER "')";
	_cleanup_rows_ MYSQL_RES *rows = NULL;
	int r = maria_ask(in, sql, &rows, err), id;
	struct log_position end;

	if (r < 0)
		return r;
	end = maria_parse_position(maria_text(rows, "gtids"));
	*ret = (struct replicas){ .major = end.major, .flushed = end.minor };
	ret->waits_as_told = maria.waited ? maria_number(rows, "waits") && maria_number(rows, "strictly")
					  : !maria_number(rows, "waits");
	if (!ret->waits_as_told && !maria.waited)
		r = set_waiting(in, false, err);
	if (!ret->waits_as_told)
		maria.waited = 0;
	mysql_data_seek(rows, 0);
	for (MYSQL_ROW row; (row = mysql_fetch_row(rows));)
		if (row[0] && number_parse(row[0], 1, NODE_ID_MAX, &id) == 0) {
			ret->streaming |= node_bit((uint32_t)id);
			ret->has[id] = strtoull(row[1], NULL, 10);
		}
	return r;
}

/* ---- the role comes and goes ---- */

/* Nothing of this is in the log.  The replicas get the tables with their copy. */
static int set_up(struct instance *in, struct err *err)
{
	_cleanup_(buf_done) struct buf sql = { 0 };

	buf_puts(&sql,
		 "stop slave; reset slave all; set global rpl_semi_sync_slave_enabled = off;"
		 "create table if not exists " MARIA_TERMS " (major bigint unsigned primary key,"
		 " from_major bigint unsigned, from_minor bigint unsigned, identity varchar(64)) engine = "
		 "InnoDB;"
		 "create table if not exists " MARIA_REPORTS
		 " (node int primary key, session bigint unsigned,"
		 " has bigint unsigned not null default 0, may_ack bool not null default 0) engine = InnoDB;"
		 "delete from " MARIA_REPORTS ";"
		 "grant select, show view, trigger, event, reload, binlog monitor, binlog admin,"
		 " replication slave on *.* to " REPLICATION_USER);
	add_identified(in, &sql);
	buf_puts(&sql, "grant insert, update on " MARIA_REPORTS " to " REPLICATION_USER);
	return maria_change(in, sql.s, MARIA_CHANGE_MS, err);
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

	return maria_change(in, sql, MARIA_CHANGE_MS, err);
}

static int await_position(struct instance *in, int64_t end_ms, struct log_position *ret, struct err *err)
{
	int r;

	while ((r = maria_position(in, ret, err)) < 0 && r != -ENODATA && monotonic_ms() < end_ms)
		if (server_has_ended(in, LOOK_MS))
			return err_set(err, -ECHILD, "the server has ended; see %s", in->log_path);
	return r;
}

int maria_promote(struct instance *in, const struct log_position *from, uint64_t major, nodeset set,
		  int64_t end_ms, struct err *err)
{
	struct log_position own;
	int r = await_position(in, end_ms, &own, err);

	if (r < 0)
		return r;
	if (own.major < from->major || own.minor < from->minor)
		return err_set(err, -ENODATA, "the log ends at %s, before the position that was elected",
			       own.text);
	maria.primary = true;
	r = set_up(in, err) ?: begin_term(in, &own, major, err) ?: maria_wait_for(in, set, err);
	while (r == 0 && set && (r = end_strangers(in, set, err)) == 0 && monotonic_ms() < end_ms)
		(void)poll(NULL, 0, LOOK_MS);
	if (r == 0 && set)
		return err_set(err, -ETIMEDOUT, "a replica outside the record stays connected");
	return r < 0 ? r : maria_change(in, "set global read_only = off", MARIA_CHANGE_MS, err);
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
void maria_prepare_stop(struct instance *in, int64_t end_ms)
{
	int64_t timeout_ms = MIN(end_ms - monotonic_ms(), (int64_t)QUIET_MS);

	maria.quiet = maria_change(in, "set global read_only = on", timeout_ms, NULL) == 0;
	end_ms = MIN(end_ms, monotonic_ms() + HAND_OVER_MS);
	while (maria.quiet && replicas_lack_log(in) && monotonic_ms() < end_ms)
		(void)poll(NULL, 0, LOOK_MS);
}
