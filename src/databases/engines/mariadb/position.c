/* Where the log of a server ends, and whether it is a part of the primary's. */
#include <errno.h>
#include <inttypes.h>
#include <mysqld_error.h>
#include <poll.h>

#include "base/clock.h"
#include "base/log.h"
#include "databases/engines/mariadb/maria.h"

#define LOOK_MS	      2
#define START_MS      10000
#define START_LOOK_MS 20
#define BLOCKED_MS    30

static int read_both(struct instance *in, MYSQL_RES **ret, struct err *err)
{
	return maria_ask(in, "select @@gtid_binlog_pos as logged, @@gtid_slave_pos as applied", ret, err);
}

int maria_read_gtids(struct instance *in, char **ret, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r = read_both(in, &row, err);

	if (r < 0)
		return r;
	*ret = gtid_from_primary(maria_text(row, "logged"), maria_text(row, "applied"));
	if (maria_parse_position(*ret).minor != maria_parse_position(maria_text(row, "logged")).minor)
		maria.own_writes.misplaced = maria.own_writes.differ = true;
	return 0;
}

static int read_position(struct instance *in, struct log_position *ret, struct err *err)
{
	_cleanup_free_ char *gtids = NULL;
	int r = maria_read_gtids(in, &gtids, err);

	if (r == 0)
		*ret = maria_parse_position(gtids);
	return r;
}

/* Either list may lack the last transaction. */
int maria_read_applied(struct instance *in, struct log_position *ret, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL;
	_cleanup_free_ char *logged = NULL;
	int r = read_both(in, &row, err);

	if (r < 0)
		return r;
	logged = gtid_from_primary(maria_text(row, "logged"), maria_text(row, "applied"));
	*ret = maria_parse_position(logged);
	if (maria.receives && maria_parse_position(maria_text(row, "applied")).minor > ret->minor)
		*ret = maria_parse_position(maria_text(row, "applied"));
	return 0;
}

/* ---- the relay log is applied ---- */

/* A start of the server empties MEMORY tables, so that their rows differ from node to node. */
static int tolerate_memory_tables(struct instance *in, struct err *err)
{
	static const char sql[] = "select 1 from information_schema.tables where engine = 'MEMORY' and"
				  " table_schema <> 'information_schema' limit 1";
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r = maria_query_until(&maria.own, sql, monotonic_ms() + START_MS, &row, err);

	if (r < 0 || !mysql_num_rows(row))
		return r;
	return maria_change(in, "set global slave_exec_mode = idempotent", err);
}

/* Somebody may have stopped it, or it has waited too long for a lock.  While the receiver is stopped, a start
 * with GTIDs would discard the relay log. */
bool maria_retry_applier(struct instance *in, MYSQL_RES *status, uint64_t applied)
{
	const char *file = maria_text(status, "Relay_Log_File");
	uint64_t error = maria_number(status, "Last_SQL_Errno");
	_cleanup_(buf_done) struct buf sql = { 0 };

	if (maria.retried_at == applied + 1 || !*file)
		return false;
	maria.retried_at = applied + 1;
	(void)maria_judge_own_writes(in, NULL);
	if (error == ER_KEY_NOT_FOUND || error == ER_DUP_ENTRY)
		(void)tolerate_memory_tables(in, NULL);
	buf_puts(&sql, MARIA_MAKE_SLAVE_POS);
	if (streq(maria_text(status, "Slave_IO_Running"), "No"))
		buf_printf(&sql,
			   "change master to master_use_gtid = no, relay_log_file = '%s', relay_log_pos = "
			   "%" PRIu64 ";",
			   file, maria_number(status, "Relay_Log_Pos"));
	buf_puts(&sql, "start slave sql_thread");
	(void)maria_insist(in, sql.s, MARIA_CHANGE_MS, NULL); /* the next look shows whether it runs */
	return true;
}

static int check_applied(struct instance *in, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *status = NULL;
	struct log_position applied = { 0 };
	int r = maria_ask(in, "show slave status", &status, err) ?: maria_read_applied(in, &applied, err);

	r = r ?: maria_refuse_filters(in, status, err);
	if (r < 0)
		return r;
	maria.received = MAX(maria.received, maria_parse_position(maria_text(status, "Gtid_IO_Pos")).minor);
	if (applied.minor >= maria.received)
		return 0;
	if (streq(maria_text(status, "Slave_SQL_Running"), "Yes") ||
	    maria_retry_applier(in, status, applied.minor))
		return err_set(err, -EAGAIN, "the server is still applying its relay log");
	return err_set(err, -ENODATA, "the server cannot apply its relay log: %s",
		       *maria_text(status, "Last_SQL_Error") ? maria_text(status, "Last_SQL_Error")
							     : "replication was stopped");
}

/* The applier does not log a transaction that has changed nothing here.  The position must have it. */
static int log_empty_transactions(struct instance *in, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL;
	_cleanup_(buf_done) struct buf sql = { 0 };
	int r = read_both(in, &row, err);
	struct gtid applied;

	if (r < 0)
		return r;
	for (const char *list = maria_text(row, "applied"); gtid_next(&list, &applied);)
		if (applied.number > gtid_find(maria_text(row, "logged"), applied.domain).number)
			buf_printf(&sql,
				   "set sql_log_bin = 1, gtid_domain_id = %u, server_id = %u;"
				   "set gtid_seq_no = %" PRIu64 ";" MARIA_NO_CHANGE ";"
				   "set sql_log_bin = 0, server_id = @@global.server_id;",
				   applied.domain, applied.server, applied.number);
	return maria_insist(in, sql.s, MARIA_CHANGE_MS, err);
}

int maria_settle(struct instance *in, int64_t timeout_ms, struct err *err)
{
	int64_t began_ms = monotonic_ms(), blocked_ms = began_ms + BLOCKED_MS;
	int r;

	if (!maria.receives)
		return 0;
	assert(!maria.primary);
	r = maria_insist(in, "stop slave io_thread", MARIA_CHANGE_MS, err);
	if (r < 0)
		return r;
	while ((r = check_applied(in, err)) == -EAGAIN && monotonic_ms() < began_ms + timeout_ms) {
		if (monotonic_ms() >= blocked_ms) {
			maria_end_blockers(in, monotonic_ms() - began_ms);
			blocked_ms = monotonic_ms() + BLOCKED_MS;
		}
		(void)poll(NULL, 0, LOOK_MS);
	}
	r = r ?: maria_insist(in, "stop slave", MARIA_CHANGE_MS, err) ?: log_empty_transactions(in, err);
	r = r ?: maria_note_receiving(in, false, err);
	maria.receives = r < 0;
	return r;
}

/* ---- the position ---- */

/* A server that is starting is waited for, so that a group can go online right after its instances. */
int maria_position(struct instance *in, struct log_position *ret, struct err *err)
{
	int64_t end_ms = monotonic_ms() + START_MS;
	int r = maria_settle(in, MARIA_ANSWER_MS, err);

	if (r < 0)
		return r;
	do
		r = read_position(in, ret, err);
	while (r < 0 && monotonic_ms() < end_ms && !server_has_ended(in, START_LOOK_MS));
	if (r < 0)
		return r;
	(void)maria_judge_own_writes(in, NULL); /* the others may follow before the promotion */
	ret->differs = maria.own_writes.differ;
	return 0;
}

/* The row of each term says where the term before it has ended. */
static int find_fit(struct instance *in, struct comparison *c, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL;
	_cleanup_free_ char *sql = NULL;
	struct err why = { 0 };
	int settled = maria_settle(in, MARIA_ANSWER_MS, &why), r;

	if (settled < 0 && settled != -ENODATA)
		return err_set(err, settled, "%s", why.text);
	if (read_position(in, &c->own, err) < 0)
		return err_set(err, -EALREADY, "the server is starting");
	(void)maria_judge_own_writes(in, NULL); /* may fail; the keeper repeats this check */
	sql = xasprintf("select from_minor from " MARIA_TERMS " where from_major = %" PRIu64, c->own.major);
	r = maria_query(in, &maria.remote, sql, &row, err);
	if (r < 0)
		return r;
	c->fork = c->own.major == c->primary.major ? c->primary.minor : maria_number(row, "from_minor");
	if (settled < 0 || maria.own_writes.differ || c->own.minor > c->fork)
		c->fit = FIT_DIVERGED_FAR;
	else
		c->fit = maria.refused ? FIT_TOO_OLD : FIT_FOLLOWS;
	r = c->fit == FIT_FOLLOWS ? 0 : maria_check_copy(in, maria.remote_node, err);
	if (r == -ENOTSUP && settled == 0 && !maria.refused && !maria.own_writes.misplaced &&
	    c->own.minor <= c->fork) {
		c->fit = FIT_FOLLOWS; /* better than no replica */
		return 0;
	}
	if (r == 0 && settled < 0)
		log_err("%s", why.text);
	return r;
}

int maria_compare(struct instance *in, uint32_t primary, bool own, struct comparison *ret, struct err *err)
{
	static const char sql[] = "select @@gtid_binlog_pos as gtids, identity from " MARIA_TERMS
				  " where " MARIA_IS_WRITABLE " order by major desc limit 1";
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r = maria_connect_remote(in, primary, err) ?: maria_query(in, &maria.remote, sql, &row, err);

	if (r < 0)
		return r;
	if (!mysql_num_rows(row))
		return err_set(err, -EAGAIN, "%s is not the primary yet", in->names[primary]);
	*ret = (struct comparison){ .fit = FIT_FOLLOWS,
				    .primary = maria_parse_position(maria_text(row, "gtids")) };
	text_printf(ret->identity, sizeof ret->identity, "%s", maria_text(row, "identity"));
	if (own && !streq(ret->identity, in->memory.identity))
		return err_set(err, -EEXIST, "%s has another database than the primary; move it away",
			       in->data_dir);
	return own ? find_fit(in, ret, err) : 0;
}
