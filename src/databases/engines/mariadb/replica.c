/* The server as a replica.  It acknowledges only through its own account, which the primary can drop. */
#include <errno.h>
#include <inttypes.h>
#include <mysqld_error.h>
#include <poll.h>

#include "base/clock.h"
#include "databases/engines/mariadb/maria.h"

#define REPORT_MS   50
#define STUCK_MS    200
#define CLOSE_BYTES (1 << 20) /* a replica with more to apply does not interrupt its connection */
#define DUMP_HEADER 10
#define NO_ROW_MS   1500 /* a dump that is loaded makes the table anew, and brings the row */
#define LEAVE_MS    5000 /* for the primary to drop a replica; with ALWAYS it never drops the last one */
#define TURN_MS	    1000 /* times the id of the node, so that the replicas do not leave together */

int maria_disconnect(struct instance *in, struct err *err)
{
	maria_close(&maria.remote);
	maria.upstream = 0;
	return maria.receives ? maria_insist(in, "stop slave io_thread", MARIA_CHANGE_MS, err) : 0;
}

static char *ack_user(const struct instance *in)
{
	return xasprintf(MARIA_ACK_USER "%u", in->self);
}

/* A new connection discards the relay log, so that is applied first.  The strict mode refuses a position
 * without MARIA_OWN_DOMAIN. */
static int receive(struct instance *in, bool acknowledges, struct err *err)
{
	enum transport transport = maria_transport_to(in, maria.upstream);
	_cleanup_free_ char *host = maria_host(in, maria.upstream, transport), *sql = NULL, *gtids = NULL;
	_cleanup_free_ char *user = acknowledges ? ack_user(in) : xstrdup(REPLICATION_USER);
	_cleanup_free_ char *tls = maria_transport_sql(in, transport);
	int r = maria_settle(in, MARIA_ANSWER_MS, err) ?: maria_read_gtids(in, &gtids, err);

	assert(!maria.primary && maria.upstream);
	assert(!acknowledges || in->memory.state == DATA_COMPLETE);
	if (r == 0 && maria.own_writes.misplaced)
		return err_set(err, -ENODATA, "this replica has writes of its own, and needs a new copy");
	if (r < 0)
		return r;
	sql = xasprintf("stop slave; reset slave all;" MARIA_MAKE_SLAVE_POS
			"set global gtid_strict_mode = off;"
			"set global gtid_slave_pos = '%s'; set global gtid_strict_mode = on;"
			"set global rpl_semi_sync_slave_enabled = %d;"
			"change master to master_host = '%s', master_port = %d, master_user = '%s',"
			" master_password = '%.*s', master_use_gtid = slave_pos, master_connect_retry = 1,"
			" master_heartbeat_period = 1%s",
			gtids, acknowledges, host, in->port, user, MARIA_PASSWORD, in->secret, tls);
	r = maria_insist(in, sql, MARIA_CHANGE_MS, err) ?: maria_note_receiving(in, true, err);
	if (r < 0)
		return r;
	maria.receives = true;
	maria.acknowledges = acknowledges;
	maria.transport = transport;
	maria.refused = false;
	maria.received = maria.retried_at = 0;
	return maria_insist(in, "start slave", MARIA_CHANGE_MS, err);
}

/* The primary would end that connection at our next request for the log.  But it then waits, with a lock that
 * each login needs, until one of its semi-synchronous sockets stirs.  Over a pulled cable none does. */
static void end_dead_connection(struct instance *in)
{
	_cleanup_free_ char *user = ack_user(in), *sql = xasprintf("kill connection user %s", user);
	_cleanup_(maria_close) MYSQL *conn = NULL;

	/* It ends this connection, too.  If the account is locked, the primary has done the work. */
	if (maria_connect(in, &conn, maria.upstream, user, NULL) == 0)
		(void)maria_query(in, &conn, sql, NULL, NULL);
}

/* A replica that has just become complete is connected already; its next look tells the primary. */
int maria_follow(struct instance *in, uint32_t primary, struct err *err)
{
	int r;

	if (maria.upstream == primary)
		return 0;
	maria.upstream = primary;
	maria.row_ms = maria.leave_ms = 0;
	if (instance_takes_detour(in, primary))
		end_dead_connection(in);
	r = receive(in, false, err);
	return r == -EIO && !maria.own ? err_set(err, -EALREADY, "the server is starting") : r;
}

/* A lock or read_only on the primary stops the write.  But then its log stands still, and a sign will do. */
static int tell_received(struct instance *in, bool may_write, uint64_t has, struct err *err)
{
	_cleanup_free_ char *sign = xasprintf("has%" PRIu64, has);
	_cleanup_free_ char *write = xasprintf("insert into " MARIA_REPORTS " (node, session, has)"
					       " values (%u, connection_id(), %" PRIu64 ") on duplicate key"
					       " update session = values(session), has = values(has)",
					       in->self, has);
	int r = may_write ? maria_query(in, &maria.remote, write, NULL, err) : -EBUSY;

	return r < 0 && maria.remote ? maria_show_sign(in, sign, err) : r;
}

/* The primary does not know how far a replica is, so the keeper tells it.  1: this replica may acknowledge.
 */
static int report(struct instance *in, bool streaming, uint64_t has, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL;
	_cleanup_free_ char *read =
		xasprintf("select session = connection_id() as ours, has, may_ack from " MARIA_REPORTS
			  " where node = %u and " MARIA_IS_WRITABLE,
			  in->self);
	int r = maria_connect_remote(in, maria.upstream, err)
			?: maria_query(in, &maria.remote, read, &row, err);
	bool has_row = r == 0 && mysql_num_rows(row);

	if (!maria.remote)
		return r;
	if (has_row)
		maria.row_ms = monotonic_ms();
	if (streaming && (!has_row || !maria_number(row, "ours") || maria_number(row, "has") != has))
		r = tell_received(in, monotonic_ms() - maria.row_ms > NO_ROW_MS || has_row, has, err);
	return r < 0 ? r : has_row ? maria_number(row, "may_ack") != 0 : maria.acknowledges;
}

/* A request for the log from a file and an offset acknowledges all before them.  The client library has no
 * call for it that can be interrupted.  Files and offsets are those of one start of the primary. */
static int acknowledge(struct instance *in, uint64_t server_id, const char *file, uint32_t offset,
		       struct err *err)
{
	static const char sql[] = "set @rpl_semi_sync_slave = 1, @mariadb_slave_capability = 4,"
				  " @master_binlog_checksum = @@binlog_checksum; select @@server_id as id";
	_cleanup_rows_ MYSQL_RES *row = NULL;
	char packet[DUMP_HEADER + sizeof maria.read_at] = { [4] = 1 /* do not wait */ };
	size_t len = strnlen(file, sizeof maria.read_at);
	_cleanup_free_ char *user = ack_user(in);
	_cleanup_(maria_close) MYSQL *conn = NULL;
	int r = maria_connect(in, &conn, maria.upstream, user, err) ?: maria_query(in, &conn, sql, &row, err);

	if (r < 0 || maria_number(row, "id") != server_id)
		return r;
	for (int i = 0; i < 4; i++)
		packet[i] = (char)(offset >> 8 * i);
	memcpy(packet + DUMP_HEADER, file, len);
	r = conn->methods->db_command(conn, COM_BINLOG_DUMP, packet, DUMP_HEADER + len, true, NULL) ? -EIO
												    : 0;
	if (r == 0)
		(void)poll((struct pollfd[]){ { .fd = mysql_get_socket(conn), .events = POLLIN },
					      { .fd = in->interrupt_fd, .events = POLLIN } },
			   2, MARIA_ANSWER_MS);
	return r;
}

/* The server acknowledges only what it gets on its present connection.  A commit that came on an earlier one
 * would wait for ever. */
static void release_commits(struct instance *in, MYSQL_RES *status)
{
	static const char sql[] = "show global status like 'Rpl_semi_sync_master_wait_sessions'";
	const char *file = maria_text(status, "Master_Log_File");
	uint64_t offset = maria_number(status, "Read_Master_Log_Pos");
	_cleanup_free_ char *at = xasprintf("%s:%" PRIu64, file, offset);
	_cleanup_rows_ MYSQL_RES *row = NULL;

	if (streq(at, maria.read_at) && monotonic_ms() - maria.read_ms < STUCK_MS)
		return;
	if (streq(at, maria.read_at) && *file && offset <= UINT32_MAX &&
	    maria_query(in, &maria.remote, sql, &row, NULL) == 0 && maria_number(row, "Value"))
		(void)acknowledge(in, maria_number(status, "Master_Server_Id"), file, (uint32_t)offset, NULL);
	text_printf(maria.read_at, sizeof maria.read_at, "%s", at);
	maria.read_ms = monotonic_ms();
}

static uint64_t lag_of(MYSQL_RES *status)
{
	uint64_t read = maria_number(status, "Read_Master_Log_Pos");
	uint64_t applied = maria_number(status, "Exec_Master_Log_Pos");

	if (!streq(maria_text(status, "Master_Log_File"), maria_text(status, "Relay_Master_Log_File")))
		return maria_number(status, "Relay_Log_Space");
	return read - MIN(read, applied);
}

/* A replica whose data differ goes on until the primary can do without it.  Then it falls silent, so that
 * the keeper compares it, and gets a new copy. */
static bool must_leave(struct instance *in)
{
	if (!maria.own_writes.differ)
		return false;
	if (!maria.leave_ms || maria_check_copy(in, maria.upstream, NULL) < 0 || maria_other_is_copying(in)) {
		maria.leave_ms = monotonic_ms() + LEAVE_MS + (int64_t)in->self * TURN_MS;
		return false;
	}
	return !maria.acknowledges || monotonic_ms() >= maria.leave_ms;
}

static int serve_primary(struct instance *in, MYSQL_RES *status, const struct upstream *look, struct err *err)
{
	bool lacks_tls = maria.transport == TRANSPORT_PLAIN && instance_tls(in) == TLS_REQUIRED;
	int may_ack;

	if (monotonic_ms() - maria.reported_ms < REPORT_MS)
		return 0;
	if (look->streaming)
		maria_mirror_events(in); /* first, because a switch waits for the report */
	may_ack = report(in, look->streaming, look->received, err);
	maria.reported_ms = monotonic_ms();
	if (may_ack < 0)
		return may_ack;
	if ((may_ack != maria.acknowledges || lacks_tls) && look->lag <= CLOSE_BYTES)
		return receive(in, may_ack, err);
	if (may_ack && maria.acknowledges && look->streaming)
		release_commits(in, status);
	return 0;
}

int maria_look_upstream(struct instance *in, struct upstream *ret, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *status = NULL;
	struct log_position applied = { 0 };
	int r = maria_read_applied(in, &applied, err) ?: maria_ask(in, "show slave status", &status, err);
	const char *receiver;

	r = r ?: maria_refuse_filters(in, status, err);
	if (r < 0)
		return r;
	*ret = (struct upstream){
		.ready = true,
		.major = applied.major,
		.flushed = applied.minor,
		.applied = applied.minor,
		.received = MAX(applied.minor, maria_parse_position(maria_text(status, "Gtid_IO_Pos")).minor),
	};
	(void)maria_judge_own_writes(in, NULL); /* the next look goes on */
	if (!maria.upstream || !maria.receives)
		return 0;
	receiver = maria_text(status, "Slave_IO_Running");
	if (streq(maria_text(status, "Slave_SQL_Running"), "Yes") ||
	    (streq(receiver, "Yes") && maria_number(status, "Last_SQL_Errno") &&
	     maria_retry_applier(in, status, applied.minor))) {
		ret->streaming = streq(receiver, "Yes");
		ret->connecting =
			!ret->streaming && !streq(receiver, "No") && !maria_number(status, "Last_IO_Errno");
	}
	ret->lag = lag_of(status);
	maria.refused = maria_number(status, "Last_IO_Errno") == ER_MASTER_FATAL_ERROR_READING_BINLOG;
	if (in->memory.state == DATA_COMPLETE && !maria.refused)
		r = serve_primary(in, status, ret, err);
	if (must_leave(in))
		ret->streaming = ret->connecting = false;
	return r;
}
