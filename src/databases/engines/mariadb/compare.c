/* Reads the tables of MariaDB for a comparison. */
#include "databases/shell/compare.h"

#include <errno.h>

#include "databases/engines/mariadb/maria.h"

/* The bytes as they are stored, and no limit that a user may have set for all sessions. */
#define SESSION                                                                                              \
	"set names utf8mb4; set session transaction isolation level repeatable read;"                        \
	"set sql_log_bin = 0, autocommit = 1, completion_type = 0, sql_mode = '', time_zone = '+00:00',"     \
	" max_statement_time = 0, lock_wait_timeout = 1, character_set_results = null, sql_big_selects = 1," \
	" sql_select_limit = 18446744073709551615, system_versioning_asof = default,"                        \
	" wait_timeout = 604800, idle_transaction_timeout = 0, idle_readonly_transaction_timeout = 0"

#define QUOTED(column) \
	"if(" column " rlike '^[a-z0-9_]+$', " column ", concat('`', replace(" column ", '`', '``'), '`'))"
#define NAME "concat(" QUOTED("table_schema") ", '.', " QUOTED("table_name") ")"

/* Each server fills these tables of the schema mysql in its own way. */
#define OWN_TABLES \
	"'^(parhelion_.*|gtid_slave_pos.*|.*_stats|.*_log|help_.*|transaction_registry|plugin|proc|event)$'"
/* And these columns. */
static const char *const own_columns[] = { "Timestamp", "Grantor" };

static struct {
	MYSQL *reader, *holder;
} sessions;

static int fail(MYSQL **conn, struct err *err)
{
	int r = err_set(err, -EIO, "%s", mysql_error(*conn));

	maria_close(conn);
	return r;
}

static int connect_to(struct instance *in, MYSQL **conn, struct err *err)
{
	if (*conn)
		return 0;
	return maria_connect(in, conn, 0, in->user, err) ?: maria_query(in, conn, SESSION, NULL, err);
}

/* One statement.  It has no time limit but that of the tool. */
static int run(struct instance *in, MYSQL **conn, const char *sql, MYSQL_RES **ret, struct err *err)
{
	int r = connect_to(in, conn, err);

	if (r == 0 && (mysql_query(*conn, sql) || (ret && !(*ret = mysql_store_result(*conn)))))
		return fail(conn, err);
	return r;
}

/* quote: ` for a name, ' for a text. */
static void add_quoted(struct buf *sql, const char *text, char quote)
{
	buf_add(sql, &quote, 1);
	for (; *text; text++) {
		if (*text == quote || (*text == '\\' && quote == '\''))
			buf_add(sql, text, 1);
		buf_add(sql, text, 1);
	}
	buf_add(sql, &quote, 1);
}

static void add_table(struct buf *sql, const struct table *table)
{
	add_quoted(sql, table->schema, '`');
	buf_puts(sql, ".");
	add_quoted(sql, table->bare, '`');
}

/* One session sees all schemas. */
static int list_databases(struct instance *in, struct strlist *ret, struct err *err)
{
	strlist_add(ret, "");
	return 0;
}

static void use(const char *database)
{
	maria_close(&sessions.reader);
	maria_close(&sessions.holder);
}

static const char *why_left_out(const char *engine)
{
	static const char *const stored[] = { "InnoDB", "Aria", "MyISAM", "ARCHIVE", "CSV", "ROCKSDB" };

	if (!engine)
		return "the server cannot open it";
	if (streq(engine, "MEMORY"))
		return "its engine is MEMORY, so each start of a server empties it";
	return IS_ONE_OF(engine, stored) ? NULL : "its engine keeps the rows elsewhere";
}

static int list(struct instance *in, const char *only, struct tables *ret, struct err *err)
{
	_cleanup_(buf_done) struct buf sql = { 0 };
	_cleanup_rows_ MYSQL_RES *rows = NULL;
	int r;

	buf_puts(&sql, "select " NAME ", table_schema, table_name, table_type, engine, data_length"
		       " from information_schema.tables where table_type not in ('VIEW', 'TEMPORARY')"
		       " and binary table_schema not in ('information_schema', 'performance_schema', 'sys')"
		       " and not (binary table_schema = 'mysql' and table_name rlike " OWN_TABLES ")");
	if (only) {
		buf_puts(&sql, " and binary " NAME " = ");
		add_quoted(&sql, only, '\'');
	}
	r = run(in, &sessions.reader, sql.s, &rows, err);
	for (MYSQL_ROW row; r == 0 && (row = mysql_fetch_row(rows));) {
		struct table *table = tables_add(ret, row[0], row[1], row[2]);

		table->left_out = why_left_out(row[4]);
		table->versioned = streq(row[3], "SYSTEM VERSIONED");
		table->snapshots = streq(row[4] ?: "", "InnoDB") && !streq(row[3], "SEQUENCE");
		table->bytes = strtoull(row[5] ?: "0", NULL, 10);
	}
	return r;
}

static int mark(struct instance *in, char **ret, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r = run(in, &sessions.reader, "select @@gtid_binlog_pos as gtids", &row, err);

	if (r == 0)
		*ret = xstrdup(maria_text(row, "gtids"));
	return r;
}

/* A transaction is in the binary log before others can see it.  The sum of all domains counts them. */
static int progress(struct instance *in, uint64_t *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist gtids = { 0 };
	_cleanup_free_ char *text = NULL;
	int r = mark(in, &text, err);

	if (r < 0)
		return r;
	strlist_split(&gtids, text, ",");
	*ret = 0;
	FOR_ALL(gtid, gtids)
		*ret += strtoull((strrchr(gtid, '-') ?: "-0") + 1, NULL, 10);
	return 0;
}

static int await_mark(struct instance *in, const char *wanted, struct err *err)
{
	_cleanup_(buf_done) struct buf sql = { 0 };
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r;

	buf_puts(&sql, "select master_gtid_wait(");
	add_quoted(&sql, wanted, '\'');
	buf_printf(&sql, ", %d) as late", COMPARE_REPLAY_S);
	r = run(in, &sessions.reader, sql.s, &row, err);
	return r ?: streq(maria_text(row, "late"), "0") ? 0 : -ETIMEDOUT;
}

static int hold(struct instance *in, const struct table *table, struct err *err)
{
	_cleanup_(buf_done) struct buf sql = { 0 };
	int r;

	if (!table)
		return 0;
	buf_printf(&sql, "set wait_timeout = %d, max_statement_time = %de-3; lock tables ", COMPARE_LEASE_S,
		   COMPARE_LOCK_MS);
	add_table(&sql, table);
	buf_puts(&sql, " read");
	r = connect_to(in, &sessions.holder, err) ?: maria_query(in, &sessions.holder, sql.s, NULL, err);
	return r < 0 ? err_prefix(err, r, "its writers do not pause") : 0;
}

static bool release(struct instance *in)
{
	bool held = sessions.holder && run(in, &sessions.holder, "unlock tables", NULL, NULL) == 0;

	maria_close(&sessions.holder);
	return held;
}

static int open_table(struct instance *in, const struct table *table, struct err *err)
{
	_cleanup_(buf_done) struct buf sql = { 0 };

	buf_printf(&sql,
		   "start transaction read only, with consistent snapshot;"
		   "set statement max_statement_time = %de-3 for select 1 from ",
		   COMPARE_LOCK_MS);
	add_table(&sql, table);
	buf_puts(&sql, " limit 0");
	return connect_to(in, &sessions.reader, err) ?: maria_query(in, &sessions.reader, sql.s, NULL, err);
}

enum { COLUMN_NAME, COLUMN_KIND, COLUMN_TYPE, COLUMN_EXTRA, COLUMN_EXPRESSION };

/* A history by transactions has the numbers that each server has given them. */
static bool is_compared(const struct table *table, MYSQL_ROW column)
{
	if (text_after(column[COLUMN_EXPRESSION], "ROW "))
		return streq(column[COLUMN_KIND], "timestamp");
	return !strstr(column[COLUMN_EXTRA], "VIRTUAL") &&
	       !(streq(table->schema, "mysql") && IS_ONE_OF(column[COLUMN_NAME], own_columns));
}

/* The text of a FLOAT has only six digits; that of a DOUBLE is exact.  The names and types of the columns go
 * into the digest, too. */
static void write_select(const struct table *table, MYSQL_RES *columns, struct buf *sql,
			 struct digest *digest)
{
	bool hidden_period = table->versioned, has_accounts = false;

	buf_puts(sql, "select sql_no_cache 1");
	for (MYSQL_ROW column; (column = mysql_fetch_row(columns));) {
		bool is_float = streq(column[COLUMN_KIND], "float") || streq(column[COLUMN_KIND], "double");
		_cleanup_free_ char *definition =
			xasprintf("%s %s", column[COLUMN_NAME], column[COLUMN_TYPE]);

		digest_add_row(digest, definition, strlen(definition));
		hidden_period &= !streq(column[COLUMN_EXPRESSION], "ROW START");
		has_accounts |= streq(table->schema, "mysql") && streq(column[COLUMN_NAME], "User");
		if (!is_compared(table, column))
			continue;
		buf_puts(sql, is_float ? ", cast(" : ", ");
		add_quoted(sql, column[COLUMN_NAME], '`');
		buf_puts(sql, is_float ? " as double)" : "");
	}
	digest->rows = 0;
	buf_puts(sql, hidden_period ? ", row_start, row_end from " : " from ");
	add_table(sql, table);
	buf_puts(sql, table->versioned ? " for system_time all" : "");
	buf_puts(sql, has_accounts ? " where User not rlike '^" REPLICATION_USER "(_.*)?$'" : "");
}

static int add_rows(const char *sql, struct digest *digest, struct err *err)
{
	_cleanup_(buf_done) struct buf bytes = { 0 };
	MYSQL_RES *rows = mysql_query(sessions.reader, sql) ? NULL : mysql_use_result(sessions.reader);
	bool complete;

	for (MYSQL_ROW row; rows && (row = mysql_fetch_row(rows));) {
		const unsigned long *lengths = mysql_fetch_lengths(rows);

		bytes.len = 0;
		for (unsigned i = 0; i < mysql_num_fields(rows); i++) {
			uint32_t len = htole32(row[i] ? (uint32_t)lengths[i] : UINT32_MAX);

			buf_add(&bytes, &len, sizeof len);
			buf_add(&bytes, row[i] ?: "", lengths[i]);
		}
		digest_add_row(digest, bytes.s, bytes.len);
	}
	complete = rows && !mysql_errno(sessions.reader);
	mysql_free_result(rows);
	return complete ? 0 : fail(&sessions.reader, err);
}

static int read_table(struct instance *in, const struct table *table, struct digest *ret, struct err *err)
{
	_cleanup_(buf_done) struct buf ask = { 0 }, sql = { 0 };
	_cleanup_rows_ MYSQL_RES *columns = NULL;
	int r;

	buf_puts(&ask, "select column_name, data_type, column_type, extra, ifnull(generation_expression, '')"
		       " from information_schema.columns where table_schema = ");
	add_quoted(&ask, table->schema, '\'');
	buf_puts(&ask, " and table_name = ");
	add_quoted(&ask, table->bare, '\'');
	buf_puts(&ask, " order by ordinal_position");
	r = run(in, &sessions.reader, ask.s, &columns, err);
	if (r < 0)
		return r;
	if (!mysql_num_rows(columns))
		return err_set(err, -EIO, "the server does not tell its columns");
	write_select(table, columns, &sql, ret);
	return add_rows(sql.s, ret, err);
}

static void close_table(struct instance *in)
{
	if (sessions.reader)
		(void)run(in, &sessions.reader, "rollback", NULL, NULL); /* a failure closes the session */
}

const struct table_reader maria_tables = {
	.databases = list_databases,
	.use = use,
	.list = list,
	.mark = mark,
	.await_mark = await_mark,
	.progress = progress,
	.hold = hold,
	.release = release,
	.open = open_table,
	.read = read_table,
	.close = close_table,
};
