/* The server as a replica.  It acknowledges only through its own account, which the primary can drop. */
#include <errno.h>
#include <inttypes.h>
#include <mysqld_error.h>
#include <poll.h>

#include "base/clock.h"
#include "base/file.h"
#include "replicas/mariadb/maria.h"

#define REPORT_MS   50
#define STUCK_MS    200
#define CLOSE_BYTES (1 << 20) /* a replica with more to apply does not interrupt its connection */
#define DUMP_HEADER 15

int maria_disconnect(struct instance *in, struct err *err)
{
	maria_close(&maria.remote);
	maria.upstream = 0;
	return maria.receives ? maria_change(in, "stop slave io_thread", MARIA_CHANGE_MS, err) : 0;
}

static char *ack_user(const struct instance *in)
{
	return xasprintf(MARIA_ACK_USER "%u", in->self);
}

/* A new connection discards the relay log, so that is applied first. */
static int receive(struct instance *in, bool acknowledges, struct err *err)
{
	_cleanup_free_ char *host = instance_host(in, maria.upstream), *sql = NULL;
	_cleanup_free_ char *user = acknowledges ? ack_user(in) : xstrdup(REPLICATION_USER);
	int r = maria_settle(in, MARIA_ANSWER_MS, err) ?: maria_note_receiving(in, true, err);

	if (r < 0)
		return r;
	sql = xasprintf("stop slave; reset slave all; set global gtid_slave_pos = @@gtid_binlog_pos;"
			"set global rpl_semi_sync_slave_enabled = %d;"
			"change master to master_host = '%s', master_port = %d, master_user = '%s',"
			" master_password = '%.*s', master_use_gtid = slave_pos, master_connect_retry = 1,"
			" master_heartbeat_period = 1; start slave",
			acknowledges, host, in->port, user, MARIA_PASSWORD, in->secret);
	maria.receives = true;
	maria.acknowledges = acknowledges;
	maria.refused = false;
	return maria_change(in, sql, MARIA_CHANGE_MS, err);
}

/* A replica that has just become complete is connected already; its next look tells the primary. */
int maria_follow(struct instance *in, uint32_t primary, struct err *err)
{
	if (maria.upstream == primary)
		return 0;
	maria.upstream = primary;
	return receive(in, false, err);
}

/* The primary does not know how far a replica is, so the keeper tells it.  1: this replica may acknowledge.
 */
static int report(struct instance *in, bool streaming, uint64_t has, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL;
	_cleanup_free_ char *read =
		xasprintf("select session = connection_id() as ours, has, may_ack from " MARIA_REPORTS
			  " where node = %u and not @@read_only",
			  in->self);
	_cleanup_free_ char *write = xasprintf("insert into " MARIA_REPORTS " (node, session, has)"
					       " values (%u, connection_id(), %" PRIu64 ") on duplicate key"
					       " update session = values(session), has = values(has)",
					       in->self, has);
	int r = maria_connect_remote(in, maria.upstream, err)
			?: maria_query(in, &maria.remote, read, &row, err);

	if (r == 0 && streaming && (!maria_number(row, "ours") || maria_number(row, "has") != has))
		r = maria_query(in, &maria.remote, write, NULL, err);
	return r < 0 ? r : maria_number(row, "may_ack") != 0;
}

/* A request for the log from a file and an offset acknowledges all before them.  The client library has no
 * call for it that can be interrupted.  Files and offsets are those of one start of the primary. */
static int acknowledge(struct instance *in, uint64_t server_id, const char *file, uint32_t offset,
		       struct err *err)
{
	static const char sql[] = "set @rpl_semi_sync_slave = 1, @mariadb_slave_capability = 4,"
				  " @master_binlog_checksum = @@binlog_checksum; select @@server_id as id";
	_cleanup_rows_ MYSQL_RES *row = NULL;
	uint8_t packet[DUMP_HEADER +
		       sizeof maria.read_at] = { [4] = COM_BINLOG_DUMP, [9] = 1 /* do not wait */ };
	size_t len = strnlen(file, sizeof maria.read_at);
	_cleanup_free_ char *user = ack_user(in);
	_cleanup_(maria_close) MYSQL *conn = NULL;
	int r = maria_connect(in, &conn, maria.upstream, user, err) ?: maria_query(in, &conn, sql, &row, err);

	if (r < 0 || maria_number(row, "id") != server_id)
		return r;
	packet[0] = (uint8_t)(DUMP_HEADER - 4 + len);
	for (int i = 0; i < 4; i++)
		packet[5 + i] = (uint8_t)(offset >> 8 * i);
	memcpy(packet + DUMP_HEADER, file, len);
	r = file_write_fd(mysql_get_socket(conn), (const char *)packet, DUMP_HEADER + len);
	if (r >= 0)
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

static int serve_primary(struct instance *in, MYSQL_RES *status, const struct upstream *look, struct err *err)
{
	uint64_t received = maria_parse_position(maria_text(status, "Gtid_IO_Pos")).minor;
	int may_ack;

	if (monotonic_ms() - maria.reported_ms < REPORT_MS)
		return 0;
	may_ack = report(in, look->streaming, received, err);
	maria.reported_ms = monotonic_ms();
	if (may_ack < 0)
		return may_ack;
	if (may_ack != maria.acknowledges && look->lag <= CLOSE_BYTES)
		return receive(in, may_ack, err);
	if (may_ack && maria.acknowledges && look->streaming)
		release_commits(in, status);
	return 0;
}

int maria_look_upstream(struct instance *in, struct upstream *ret, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL, *status = NULL;
	int r = maria_ask(in, "select @@gtid_binlog_pos as gtids", &row, err);
	struct log_position applied;

	r = r ?: maria_ask(in, "show slave status", &status, err);
	if (r < 0)
		return r;
	applied = maria_parse_position(maria_text(row, "gtids"));
	*ret = (struct upstream){ .ready = true, .major = applied.major, .flushed = applied.minor };
	if (!maria.upstream)
		return 0;
	ret->streaming = streq(maria_text(status, "Slave_IO_Running"), "Yes") &&
			 streq(maria_text(status, "Slave_SQL_Running"), "Yes");
	ret->lag = lag_of(status);
	maria.refused = maria_number(status, "Last_IO_Errno") == ER_MASTER_FATAL_ERROR_READING_BINLOG;
	return in->memory.state == DATA_COMPLETE && !maria.refused ? serve_primary(in, status, ret, err) : 0;
}
