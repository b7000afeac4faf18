/* Archives the binary logs of the primary.  Each node logs all that it applies, so a new primary has what the
 * last one has not archived. */
#include <errno.h>
#include <inttypes.h>

#include "base/clock.h"
#include "base/scan.h"
#include "databases/engines/mariadb/binlog.h"
#include "databases/engines/mariadb/store.h"

#define FILE_MS	 60000 /* a commit waits at most so long for the end of its file */
#define FLUSH_MS 30000

/* A process archives one server. */
static struct {
	struct log_files before; /* what the archive had when it was opened */
	uint64_t done;		 /* no earlier log needs to be archived */
	int64_t flushed_ms;
	int64_t until; /* a time to note when the files are archived; 0: none */
} archive;

static void list_binlogs(const struct instance *in, struct strlist *ret)
{
	AS_USER(in);

	FOR_LINES(name, "%s/binlog.index", in->data_dir)
		strlist_take(ret, xasprintf("%s/%s", in->data_dir,
					    strrchr(name, '/') ? strrchr(name, '/') + 1 : name));
}

static int read_beginning(const struct instance *in, const char *path, struct log_position *ret,
			  struct err *err)
{
	_cleanup_(binlog_done) struct binlog log = { 0 };
	AS_USER(in);
	int r = binlog_open(path, &log, err);

	*ret = gtid_state_position(&log.state);
	return r;
}

/* Each row names the major before its own.  The major of restored data has no row, so a lineage begins there.
 */
static int read_lineage(struct instance *in, struct lineage *ret, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *gtids = NULL, *rows = NULL;
	_cleanup_free_ char *text = xstrdup("");
	int r = maria_ask(in, "select @@gtid_binlog_pos as gtids", &gtids, err);
	uint64_t last, major;

	r = r
		    ?: maria_ask(in,
				 "select major, from_major, from_minor from " MARIA_TERMS " order by 1 desc",
				 &rows, err);
	if (r < 0)
		return r;
	last = major = maria_parse_position(maria_text(gtids, "gtids")).major;
	for (MYSQL_ROW row; (row = mysql_fetch_row(rows));) {
		uint64_t end = strtoull(row[2], NULL, 10);
		_cleanup_free_ char *later = NULL;

		if (strtoull(row[0], NULL, 10) != major)
			continue;
		major = strtoull(row[1], NULL, 10);
		later = text;
		text = xasprintf("%" PRIu64 "\t%X/%X\n%s", major, (unsigned)(end >> 32), (unsigned)end,
				 later);
	}
	lineage_parse(text, last, ret);
	return 0;
}

/* The log is needed from the oldest backup on, or else from the one that will now be taken. */
static int find_first_needed(struct repository *repo, const struct source *source, struct err *err)
{
	_cleanup_(backups_done) struct backups backups = { 0 };
	_cleanup_(strlist_done) struct strlist files = { 0 };
	struct log_position present = { 0 };
	int r = maria_backups.list(repo, &backups, err);

	list_binlogs(repo->in, &files);
	if (r == 0 && files.n)
		r = read_beginning(repo->in, files.v[files.n - 1], &present, err);
	archive.done = present.minor;
	for (const struct backup *b = backups.v; b < backups.v + backups.n; b++)
		if (source_has(source, b))
			archive.done = MIN(archive.done, b->first);
	return r;
}

int maria_open_archive(struct repository *repo, struct source *ret, struct err *err)
{
	struct data_facts facts = { 0 };
	int r = maria_inspect(repo->in, &facts, err) ?: read_lineage(repo->in, &ret->lineage, err);

	text_printf(ret->series, sizeof ret->series, "%s", facts.identity);
	log_files_done(&archive.before);
	archive.flushed_ms = monotonic_ms();
	r = r ?: store_list_log(repo, ret->series, &archive.before, err) ?: find_first_needed(repo, ret, err);
	return r == -EAGAIN ? -EIO : r;
}

static int flush(struct instance *in, struct err *err)
{
	archive.flushed_ms = monotonic_ms();
	return maria_connect_own(in, &maria.own, MARIA_ANSWER_MS, err)
		       ?: maria_query_until(&maria.own, "flush local binary logs", monotonic_ms() + FLUSH_MS,
					    NULL, err);
}

/* A commit would wait for a replica, so an empty file in the archive notes the time instead. */
int maria_finish_file(struct instance *in, struct err *err)
{
	int64_t now = realtime_ms() / 1000;
	int r = flush(in, err);

	archive.until = r == 0 ? now : archive.until;
	return r;
}

void maria_archive_soon(const struct instance *in)
{
	_cleanup_json_ json_t *wish = ju_pack("{sI}", "at_ms", (json_int_t)monotonic_ms());

	if (backup_is_set(in))
		run_file_write(in, "archive", "soon", wish);
}

static int flush_if_due(struct instance *in, struct err *err)
{
	_cleanup_json_ json_t *wish = run_file_read(in, "archive", "soon");
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r;

	if (monotonic_ms() - archive.flushed_ms < FILE_MS && ju_int(wish, "at_ms", 0) < archive.flushed_ms)
		return 0;
	r = maria_ask(in, "select @@gtid_binlog_pos as gtids", &row, err);
	return r == 0 && maria_parse_position(maria_text(row, "gtids")).minor > archive.done ? flush(in, err)
											     : r;
}

static int put(struct repository *repo, const struct source *source, const struct log_file *file,
	       const char *local, struct err *err)
{
	_cleanup_free_ char *path = log_file_path(source->series, file);

	return STORE(repo, NULL, err, "put", path, local);
}

/* A file ends where the next one begins. */
static int put_finished_files(struct repository *repo, const struct source *source, struct err *err)
{
	_cleanup_(strlist_done) struct strlist files = { 0 };
	struct log_position begin = { .minor = UINT64_MAX }, end;
	size_t i;
	int r = 0;

	list_binlogs(repo->in, &files);
	for (i = files.n; r == 0 && i && begin.minor > archive.done;)
		r = read_beginning(repo->in, files.v[--i], &begin, err);
	for (; r == 0 && i + 1 < files.n; i++, begin = end) {
		r = read_beginning(repo->in, files.v[i + 1], &end, err);
		if (r == 0 && log_files_reach(&archive.before, &source->lineage,
					      MAX(begin.minor, archive.done)) < end.minor)
			r = put(repo, source, &(struct log_file){ end.major, begin.minor, end.minor },
				files.v[i], err);
		if (r == 0)
			archive.done = MAX(archive.done, end.minor);
	}
	return r;
}

int maria_archive(struct repository *repo, const struct source *source, struct err *err)
{
	int r = put_finished_files(repo, source, err);
	const struct log_file note = { lineage_major(&source->lineage), archive.done, archive.done,
				       archive.until };

	if (r == 0 && archive.until && (r = put(repo, source, &note, "/dev/null", err)) == 0)
		archive.until = 0;
	r = r ?: flush_if_due(repo->in, err);
	return r == -EAGAIN ? -EIO : r ?: 1;
}

/* The writes that a replica has made before its promotion have no position, so only a new backup has them. */
int maria_has_log_since(struct repository *repo, const struct source *source, const struct backup *backup,
			struct err *err)
{
	_cleanup_(log_files_done) struct log_files files = { 0 };
	_cleanup_rows_ MYSQL_RES *row = NULL;
	_cleanup_free_ char *gtids = NULL;
	int r = store_list_log(repo, source->series, &files, err)
			?: store_read_gtids(repo, backup, &gtids, err);
	struct gtid own;

	r = r ?: maria_ask(repo->in, "select @@gtid_binlog_pos as gtids", &row, err);
	if (r < 0)
		return r;
	own = gtid_find(maria_text(row, "gtids"), MARIA_OWN_DOMAIN);
	return (!own.number || own.server == gtid_find(gtids, MARIA_OWN_DOMAIN).server) &&
	       log_files_reach(&files, &source->lineage, backup->last) >= archive.done;
}
