/* The server of a recovery, and the checks of a trial. */
#include <errmsg.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>

#include "databases/engines/mariadb/recovery.h"

#define LOOK_MS 50

/* They follow the settings of the database, and so win over them. */
static const char *const private_settings[] = {
	"--skip-networking",
	"--skip-log-bin",
	"--skip-slave-start",
	"--server_id=4294967295", /* the applier skips transactions with its own id */
	"--slave_parallel_threads=0",
	"--event_scheduler=OFF",
	"--general_log=OFF",
	"--slow_query_log=OFF",
	"--max_allowed_packet=1G",
	"--max_statement_time=0",
	"--innodb_buffer_pool_size=128M",
	"--innodb_flush_log_at_trx_commit=0",
};

struct recovery_server recovery_server_of(const struct repository *repo, const struct recovery *plan)
{
	struct recovery_server server = { *repo->in, plan };

	server.stage.server = 0;
	server.stage.log_path = xasprintf("%s.restore", repo->in->log_path);
	return server;
}

/* Returns its wait status. */
static int end_by(struct recovery_server *server, int signal)
{
	int status = 0;

	maria_close(&server->conn);
	if (server->stage.server > 0 && kill(server->stage.server, signal) == 0)
		(void)waitpid(server->stage.server, &status, 0);
	server->stage.server = 0;
	return status;
}

void recovery_server_done(struct recovery_server *server)
{
	(void)end_by(server, SIGKILL);
	free(server->stage.log_path);
}

static int spawn(struct recovery_server *server, const char *work, struct err *err)
{
	struct instance *in = &server->stage;
	_cleanup_free_ char *account = maria_keeper_account_sql(in);
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	_cleanup_(buf_done) struct buf settings = { 0 };
	int r = instance_write(in, "recovery.sql", account, err);

	strlist_take(&argv, maria_program(in, "mariadbd"));
	strlist_take(&argv, xasprintf("--defaults-file=%s/recovery.cnf", in->run_dir));
	buf_puts(&settings, "[mariadbd]\ncharacter_set_server=utf8mb4\n");
	r = r < 0 ? r : maria_add_settings(in, false, &settings, err);
	r = r ?: instance_write(in, "recovery.cnf", settings.s, err);
	if (r < 0)
		return r;
	for (size_t i = 0; i < ARRAY_SIZE(private_settings); i++)
		strlist_add(&argv, private_settings[i]);
	strlist_add(&argv, "--relay_log=" RELAY_NAME);
	strlist_add(&argv, "--relay_log_info_file=" RELAY_NAME ".info");
	strlist_add(&argv, "--master_info_file=" RELAY_NAME ".master");
	strlist_take(&argv, xasprintf("--datadir=%s", server->plan->dir));
	strlist_take(&argv, xasprintf("--socket=%s/sock", work));
	strlist_take(&argv, xasprintf("--pid_file=%s/pid", work));
	strlist_take(&argv, xasprintf("--init_file=%s/recovery.sql", in->run_dir));
	in->server = server->plan->is_trial
			     ? spawn_without_network(in, (const char *const *)argv.v, err)
			     : instance_spawn(in, (const char *const *)argv.v, NULL, SIGKILL, err);
	return MIN(in->server, 0);
}

static int explain_end(const struct recovery_server *server, struct err *err)
{
	_cleanup_free_ char *why = server_last_error(&server->stage);

	return err_set(err, -EIO, "the server of the recovery has failed: %s", why);
}

int recovery_server_ask(struct recovery_server *server, const char *sql, MYSQL_RES **ret, struct err *err)
{
	return maria_query_until(&server->conn, sql, INT64_MAX / 2, ret, err);
}

/* -EAGAIN: it does not listen yet. */
static int log_in(struct recovery_server *server, const char *work, struct err *err)
{
	_cleanup_free_ char *socket = xasprintf("%s/sock", work);
	int r;
	AS_USER(&server->stage);

	server->conn = mysql_init(NULL);
	if (!server->conn || mysql_options(server->conn, MYSQL_OPT_NONBLOCK, NULL))
		abort();
	(void)mysql_options(server->conn, MYSQL_OPT_LOCAL_INFILE, &(unsigned){ 0 });
	if (mysql_real_connect(server->conn, NULL, server->stage.user, NULL, NULL, 0, socket,
			       CLIENT_MULTI_STATEMENTS))
		return recovery_server_ask(server, MARIA_SESSION, NULL, err);
	r = mysql_errno(server->conn) == CR_CONNECTION_ERROR || mysql_errno(server->conn) == CR_SERVER_LOST
		    ? -EAGAIN
		    : err_set(err, -EIO, "cannot log in to the server of the recovery: %s",
			      mysql_error(server->conn));
	maria_close(&server->conn);
	return r;
}

int recovery_server_start(struct recovery_server *server, struct err *err)
{
	_cleanup_free_ char *work = repository_work_dir(&server->stage);
	int r = spawn(server, work, err);

	if (r < 0)
		return r;
	for (; (r = log_in(server, work, err)) == -EAGAIN; (void)poll(NULL, 0, LOOK_MS))
		if (waitpid(server->stage.server, NULL, WNOHANG) != 0) {
			server->stage.server = 0;
			return explain_end(server, err);
		}
	return r;
}

int recovery_server_stop(struct recovery_server *server, struct err *err)
{
	return end_by(server, SIGTERM) ? explain_end(server, err) : 0;
}

/* It gets one more try at each position, as on a replica. */
static int restart_applier(struct recovery_server *server, MYSQL_RES *status, uint64_t *failed_at,
			   struct err *err)
{
	if (*failed_at == maria_number(status, "Relay_Log_Pos"))
		return err_set(err, -EIO, "the binlog cannot be applied: %s",
			       maria_text(status, "Last_SQL_Error"));
	*failed_at = maria_number(status, "Relay_Log_Pos");
	return recovery_server_ask(server, MARIA_MAKE_SLAVE_POS "start slave sql_thread", NULL, err);
}

/* A MEMORY table is empty in a backup, so its rows cannot be found.  The server adds an empty file to the
 * relay log; the applier is done when it has come to that. */
int recovery_server_apply(struct recovery_server *server, struct err *err)
{
	static const char begin[] =
		"set global slave_exec_mode = if(exists(select 1 from information_schema.tables where engine "
		"= 'MEMORY'"
		" and table_schema <> 'information_schema'), 'IDEMPOTENT', 'STRICT');" MARIA_MAKE_SLAVE_POS
		"change master to master_host = 'none', master_use_gtid = no, relay_log_file = '" RELAY_FILE
		"', relay_log_pos = 4;"
		"start slave sql_thread";
	static const char end[] =
		"stop slave; reset slave all;" MARIA_MAKE_SLAVE_POS "set global gtid_slave_pos = ''";
	int r = recovery_server_ask(server, begin, NULL, err);
	uint64_t failed_at = 0;

	for (bool is_done = false; r == 0 && !is_done; (void)poll(NULL, 0, LOOK_MS)) {
		_cleanup_rows_ MYSQL_RES *status = NULL;

		r = recovery_server_ask(server, "show slave status", &status, err);
		if (r == 0 && !streq(maria_text(status, "Slave_SQL_Running"), "Yes"))
			r = restart_applier(server, status, &failed_at, err);
		is_done = r == 0 && !streq(maria_text(status, "Relay_Log_File"), RELAY_FILE);
	}
	return r ?: recovery_server_ask(server, end, NULL, err);
}

/* ---- the checks ---- */

static int check_table(struct recovery_server *server, const char *sql, struct err *err)
{
	enum { TABLE, OPERATION, TYPE, TEXT };
	_cleanup_rows_ MYSQL_RES *rows = NULL;
	int r = recovery_server_ask(server, sql, &rows, err);

	for (MYSQL_ROW row; r == 0 && rows && (row = mysql_fetch_row(rows));)
		if (strieq(row[TYPE], "error"))
			r = err_set(err, -EUCLEAN, "CHECK TABLE %s: %s", row[TABLE], row[TEXT]);
	return r;
}

/* A table that cannot be opened has no engine.  Other engines may need the network. */
int maria_check_data(struct repository *repo, const struct recovery *recovery, struct err *err)
{
	static const char list[] =
		"select concat('use `', replace(schema_name, '`', '``'), '`') from "
		"information_schema.schemata union all"
		" select concat('check table `', replace(table_schema, '`', '``'), '`.`', "
		"replace(table_name, '`', '``'), '`')"
		" from information_schema.tables where table_type in ('BASE TABLE', 'SYSTEM VERSIONED')"
		" and ifnull(engine, 'InnoDB') in ('InnoDB', 'Aria', 'MyISAM')";
	_cleanup_(recovery_server_done) struct recovery_server server = recovery_server_of(repo, recovery);
	_cleanup_rows_ MYSQL_RES *statements = NULL;
	int r = recovery_server_start(&server, err) ?: recovery_server_ask(&server, list, &statements, err);

	for (MYSQL_ROW row; r == 0 && (row = mysql_fetch_row(statements));)
		r = check_table(&server, row[0], err);
	return r < 0 && r != -EUCLEAN && server.conn ? -ENOEXEC : r; /* the server has refused a statement */
}
