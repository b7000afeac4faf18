/* The archive of a running server.  With archive_mode=always a replica, too, keeps each segment until its
 * archive_command has passed it.  So the next primary has all that the last one has not archived.
 *
 * The command is postgresql_pgbackrest.  It waits for the file archive.gate, which is written here:
 *
 *     SEGMENT                 only segments before this one may go
 *     TIMELINE LIMIT ...      the lineage; other segments are dropped
 *
 * On a replica, SEGMENT is the first one that the primary has not archived, and the lineage lacks the
 * timeline of the primary.  So the replica only fills gaps of earlier timelines. */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>

#include "base/scan.h"
#include "databases/engines/postgresql/pgbackrest.h"

#define GATE	  "archive.gate"
#define BACKLOG_S 120 /* a segment that has waited so long is a problem */
#define SWITCH_MS 30000

/* ---- in the keeper ---- */

static char *archive_command(const struct instance *in)
{
	return xasprintf("exec %s/postgresql_pgbackrest push %s %s %%p", in->m->bin_dir, in->run_dir,
			 in->m->rs);
}

/* Without a command, a server that still has archive_mode would keep its log for ever. */
void pg_add_archive_settings(const struct instance *in, struct buf *text)
{
	_cleanup_free_ char *command = archive_command(in);

	pg.archives |= backup_is_set(in);
	if (pg.archives)
		pg_add_line(text, "archive_command", backup_is_active(in) ? command : "/bin/true");
	if (backup_is_set(in))
		buf_puts(text, "archive_mode = always\narchive_timeout = 60s\n");
}

/* A server that stops would wait for its archive.  The next primary has the same segments. */
void pg_stop_archiving(const struct instance *in)
{
	pid_t archiver = pg.archives ? pg_find_process(in, "archiver", NULL) : 0;

	if (archiver)
		(void)kill(-archiver, SIGTERM);
}

/* A promotion would rename the last segment to .partial.  A replica that is two timelines behind needs it
 * under its old name. */
int pg_keep_last_segment(const struct instance *in, const struct log_position *end, struct err *err)
{
	_cleanup_free_ char *segment = NULL, *status = NULL;

	if (!pg.archives || end->minor % (pg_segment_size(in) ?: 1) == 0)
		return 0;
	segment = pg_segment_of(in, end->minor);
	status = xasprintf("pg_wal/archive_status/%08X%s.done", (unsigned)end->major, segment);
	return pg_put_file(in, status, "", err);
}

/* ---- in the archiver ---- */

static int write_gate(const struct instance *in, const char *segment, const struct lineage *lineage,
		      struct err *err)
{
	_cleanup_(buf_done) struct buf text = { 0 };

	buf_printf(&text, "%s\n", segment);
	segments_add_limits(lineage, pg_segment_size(in) ?: 1, &text);
	return MIN(instance_write(in, GATE, text.s, err), 0);
}

/* A gate without a lineage. */
void pg_drop_log(const struct instance *in)
{
	(void)instance_write(in, GATE, "FFFFFFFFFFFFFFFFFFFFFFFF\n", NULL); /* the next round tries again */
}

/* The oldest segment that waits for the command; "": none.  Returns for how many seconds. */
static int64_t find_backlog(const struct instance *in, char ret[static SEGMENT_NAME_BYTES])
{
	_cleanup_(strlist_done) struct strlist waiting = { 0 };

	pg_list_segments(in, ".ready", &waiting);
	text_printf(ret, SEGMENT_NAME_BYTES, "%s", waiting.n ? waiting.v[0] : "");
	return waiting.n ? pg_segment_waited_s(in, ret) : 0;
}

static int check_last_push(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *work = repository_work_dir(in);
	char said[FINDING_BYTES];
	AS_USER(in);

	SCAN_LINE(said, sizeof said, "%s/push.error", work);
	return *said ? err_set(err, -EIO, "it piles up in pg_wal: %s", said) : 0;
}

/* ALTER SYSTEM wins over our file. */
static int check_settings(struct instance *in, struct err *err)
{
	static const char sql[] = "select current_setting('archive_mode'),"
				  " (select setting from pg_file_settings where name = 'archive_command'"
				  "  order by seqno desc limit 1), current_setting('archive_library', true)";
	_cleanup_free_ char *command = archive_command(in);
	_cleanup_rows_ PGresult *row = NULL;
	struct err why = { 0 };

	if (pg_ask(in, sql, &row, &why) < 0)
		return err_set(err, -EIO, "the server does not tell its settings: %s", why.text);
	if (!streq(PQgetvalue(row, 0, 0), "always"))
		return err_set(err, -EAGAIN, "archive_mode needs cluster database restart %s", in->m->rs);
	if (!streq(PQgetvalue(row, 0, 1), command) || *PQgetvalue(row, 0, 2))
		return err_set(err, -EINVAL,
			       "the server has another archive_command or archive_library; reset it");
	return 0;
}

static void read_own_lineage(const struct instance *in, uint32_t timeline, struct lineage *ret)
{
	AS_USER(in);
	_cleanup_free_ char *history = history_read(in->data_dir, timeline);

	lineage_parse(history ?: "", timeline, ret);
}

int pg_open_archive(struct repository *repo, struct source *ret, struct err *err)
{
	struct instance *in = repo->in;
	_cleanup_free_ char *work = repository_work_dir(in), *error = xasprintf("%s/push.error", work);
	int r = check_settings(in, err) ?: pgbackrest_open_stanza(repo, ret->series, err);
	AS_USER(in);

	if (r < 0)
		return r;
	(void)unlink(error);
	read_own_lineage(in, wal_newest_timeline(in->data_dir) ?: 1, &ret->lineage);
	return 0;
}

int pg_archive(struct repository *repo, const struct source *source, struct err *err)
{
	_cleanup_free_ char *next = xasprintf("%08X%016X", (unsigned)lineage_major(&source->lineage) + 1, 0);
	struct instance *in = repo->in;
	char oldest[SEGMENT_NAME_BYTES];
	int r = write_gate(in, next, &source->lineage, err) ?: check_settings(in, err);
	int64_t waited_s = find_backlog(in, oldest);

	if (r < 0 || !*oldest)
		return r ?: 1;
	r = check_last_push(in, err);
	if (r == 0 && waited_s > BACKLOG_S)
		return err_set(err, -ETIMEDOUT, "it piles up in pg_wal, because the store is slow or hangs");
	return r;
}

/* A recovery knows that it has reached a time only by a later commit. */
int pg_finish_segment(struct instance *in, struct err *err)
{
	return pg_connect_own(in, &pg.own, err)
		       ?: pg_query(in, &pg.own,
				   "begin; select pg_current_xact_id(); commit; select pg_switch_wal()",
				   SWITCH_MS, NULL, err);
}

int pg_read_primary_lineage(struct instance *in, uint64_t timeline, struct lineage *ret, struct err *err)
{
	_cleanup_free_ char *sql = xasprintf(
		"select encode(pg_read_binary_file('pg_wal/%08X.history'), 'escape')", (unsigned)timeline);
	_cleanup_rows_ PGresult *row = NULL;
	int r = pg_query(in, &pg.remote, sql, PG_ANSWER_MS, &row, err);

	if (r == 0)
		lineage_parse(PQgetvalue(row, 0, 0), timeline, ret);
	return r;
}

/* The position is read first: a segment has its file in archive_status before the position is beyond it. */
static int follow_archive_of_primary(struct instance *in, uint32_t primary, struct err *err)
{
	static const char position[] =
		"select substr(pg_walfile_name(lsn), 1, 8), lsn from"
		" pg_current_wal_flush_lsn() lsn where current_setting('archive_mode') <> 'off'";
	static const char backlog[] =
		"select min(left(name, 24) collate \"C\") from pg_ls_dir('pg_wal/archive_status',"
		" true, false) name where name ~ '^[0-9A-F]{24}.ready$'";
	_cleanup_(lineage_done) struct lineage lineage = { 0 };
	_cleanup_rows_ PGresult *at = NULL, *oldest = NULL;
	_cleanup_free_ char *segment = NULL, *present = NULL;
	int r = pg_connect_remote(in, primary, err)
			?: pg_query(in, &pg.remote, position, PG_ANSWER_MS, &at, err);

	if (r < 0 || !PQntuples(at))
		return r;
	segment = pg_segment_of(in, lsn_parse(PQgetvalue(at, 0, 1)));
	present = xasprintf("%s%s", PQgetvalue(at, 0, 0), segment);
	r = pg_query(in, &pg.remote, backlog, PG_ANSWER_MS, &oldest, err);
	r = r ?: pg_read_primary_lineage(in, strtoull(PQgetvalue(at, 0, 0), NULL, 16), &lineage, err);
	if (r == 0)
		lineage.n--;
	return r
		       ?: write_gate(in, *PQgetvalue(oldest, 0, 0) ? PQgetvalue(oldest, 0, 0) : present,
				     &lineage, err);
}

/* The keeper reports a primary that cannot be reached. */
int pg_stand_by(struct repository *repo, uint32_t primary, struct err *err)
{
	char oldest[SEGMENT_NAME_BYTES];
	int r = check_settings(repo->in, err);

	(void)find_backlog(repo->in, oldest);
	if (r < 0 || !*oldest)
		return r;
	(void)follow_archive_of_primary(repo->in, primary, NULL);
	return check_last_push(repo->in, err);
}

/* The newest segment may be one that a replica has received only in part.  Those before it are whole, so
 * their primary could have archived them. */
static int open_gate_before(struct repository *repo, const char *newest, struct err *err)
{
	_cleanup_free_ char *timeline = xstrndup(newest, 8);
	struct source source = { 0 };
	int r;

	read_own_lineage(repo->in, (uint32_t)strtoul(timeline, NULL, 16), &source.lineage);
	r = pg_backups.write_history(repo, &source, err)
		    ?: write_gate(repo->in, newest, &source.lineage, err);
	lineage_done(&source.lineage);
	return r;
}

/* Two nodes must not write one segment at the same time, so the others wait for the next primary. */
int pg_archive_without_server(struct repository *repo, uint32_t writer, struct err *err)
{
	struct instance *in = repo->in;
	_cleanup_free_ char *script = xasprintf("%s/postgresql_pgbackrest", in->m->bin_dir);
	const char *const argv[] = { script, "drain", in->run_dir, in->m->rs, in->data_dir, NULL };
	_cleanup_(strlist_done) struct strlist waiting = { 0 };

	pg_list_segments(in, ".ready", &waiting);
	if (!waiting.n || (writer != in->self && follow_archive_of_primary(in, writer, NULL) < 0))
		return 0;
	return (writer == in->self ? open_gate_before(repo, waiting.v[waiting.n - 1], err) : 0)
		       ?: repository_run(repo, argv, NULL, err);
}

/* The server is asked before the archive, which only grows meanwhile. */
int pg_has_log_since(struct repository *repo, const struct source *source, const struct backup *backup,
		     struct err *err)
{
	struct segments segments = { .lineage = &source->lineage, .size = pg_segment_size(repo->in) ?: 1 };
	char oldest[SEGMENT_NAME_BYTES], missing[SEGMENT_NAME_BYTES];
	_cleanup_rows_ PGresult *row = NULL;
	int r = pg_ask(repo->in, "select pg_current_wal_flush_lsn()", &row, err);

	(void)find_backlog(repo->in, oldest);
	segments.first = backup->first / segments.size;
	r = r ?: segments_find(repo, source->series, &segments, err);
	if (r < 0)
		return r;
	segment_name(&segments, segments.missing, missing);
	return segments.missing >= lsn_parse(PQgetvalue(row, 0, 0)) / segments.size ||
	       (*oldest && strcmp(missing, oldest) >= 0);
}
