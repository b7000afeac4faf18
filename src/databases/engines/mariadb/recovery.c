/* Recovers a backup beside the data of the instance.  The wanted parts of the archived binlogs become a relay
 * log, and the server's own applier replays it: unlike a client, it knows who ran each statement. */
#include "databases/engines/mariadb/recovery.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sys/sendfile.h>

#include "base/file.h"
#include "base/scan.h"
#include "databases/engines/mariadb/binlog.h"
#include "databases/engines/mariadb/event_status.h"

#define BATCH_BYTES (256 << 20) /* of the relay log; each batch costs a start of the server */

struct replay {
	struct repository *repo;
	const struct recovery *plan;
	struct recovery_server server;
	char *binlog, *relay;
	uint64_t relay_bytes;
	struct log_files files;
	struct gtid_state state; /* of the data, with the relay log */
	int64_t last_time;	 /* of the last transaction; 0: there is none */
	bool reached;
};

static void replay_done(struct replay *p)
{
	recovery_server_done(&p->server);
	free(p->binlog);
	free(p->relay);
	log_files_done(&p->files);
}

/* The recovery would use the same files outside the data directory as the running server. */
int maria_check_recovery(struct instance *in, const struct backup *backup, struct err *err)
{
	_cleanup_(strlist_done) struct strlist dirs = { 0 };

	maria_setting_dirs(in, &dirs);
	if (dirs.n)
		return err_set(err, -ENOTSUP,
			       "a setting puts files of the database into %s; restore it by hand", dirs.v[0]);
	if (!maria_has_backup(in))
		return err_set(err, -ENOENT, "this node has no mariadb-backup; install it");
	return 0;
}

int maria_unpack(struct repository *repo, const struct recovery *recovery, struct err *err)
{
	return STORE(repo, NULL, err, "unpack", recovery->backup.label, recovery->dir);
}

int maria_forget_data(struct instance *in, struct err *err)
{
	maria_forget_damage(in);
	return maria_note_receiving(in, false, err);
}

static int put_file(const struct replay *p, const char *name, const char *text, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", p->plan->dir, name);
	AS_USER(p->repo->in);

	return file_write(path, text, strlen(text), 0600, true, err);
}

/* ---- the applier ---- */

static int predict_events(struct replay *p, json_t *statuses, struct err *err)
{
	_cleanup_(binlog_done) struct binlog log = { .offset = strlen(BINLOG_MAGIC) };
	_cleanup_rows_ MYSQL_RES *rows = NULL;
	int r = recovery_server_ask(&p->server, "select db, name, status from mysql.event", &rows, err);
	struct statement statement;
	AS_USER(p->repo->in);

	for (MYSQL_ROW row; r == 0 && (row = mysql_fetch_row(rows));)
		event_status_set(statuses, row[0], row[1], row[2]);
	log.file = fopen(p->relay, "re");
	if (!log.file)
		return err_set(err, -EIO, "cannot read %s: %s", p->relay, strerror(errno));
	while (r >= 0 && (r = binlog_next_statement(&log, &statement, err)) == 1)
		event_status_follow(statuses, statement.database, statement.text);
	return r; /* NOLINT(clang-analyzer-unix.Stream): binlog_done() closes the file */
}

/* An event whose status is unknown stays off, and the keeper reports it. */
static int correct_events(struct replay *p, const json_t *statuses, struct err *err)
{
	static const char list[] =
		"select db, name, hex(db), hex(name) from mysql.event where status = 'SLAVESIDE_DISABLED'";
	_cleanup_rows_ MYSQL_RES *rows = NULL;
	int r = recovery_server_ask(&p->server, list, &rows, err);

	for (MYSQL_ROW row; r == 0 && (row = mysql_fetch_row(rows));) {
		_cleanup_free_ char *sql = xasprintf(
			"update mysql.event set status = '%s', created = created where hex(db) = '%s' and "
			"hex(name) = '%s'",
			event_status_get(statuses, row[0], row[1]) ?: "SLAVESIDE_DISABLED", row[2], row[3]);

		r = recovery_server_ask(&p->server, sql, NULL, err);
	}
	return r;
}

static void remove_relay_log(struct replay *p)
{
	AS_USER(p->repo->in);

	FOR_NAMES(name, "%s", p->plan->dir) {
		_cleanup_free_ char *path = xasprintf("%s/%s", p->plan->dir, name);

		if (text_after(text_after(name, "multi-") ?: name, RELAY_NAME "."))
			(void)unlink(path);
	}
	p->relay_bytes = 0;
}

/* Without a relay log, this only shows that a server starts on the data. */
static int apply_batch(struct replay *p, struct err *err)
{
	_cleanup_json_ json_t *statuses = json_object();
	int r = put_file(p, RELAY_NAME ".index", p->relay_bytes ? "./" RELAY_FILE "\n" : "", err);

	r = r ?: recovery_server_start(&p->server, err);
	if (r == 0 && p->relay_bytes)
		r = predict_events(p, statuses, err) ?: recovery_server_apply(&p->server, err) ?: correct_events(p, statuses, err);
	r = r ?: recovery_server_stop(&p->server, err);
	remove_relay_log(p);
	return r;
}

/* ---- the log ---- */

static int add_to_relay(struct replay *p, const struct binlog *log, uint64_t start, uint64_t stop,
			struct err *err)
{
	_cleanup_close_ int fd = open(p->relay, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	for (off_t at = (off_t)start; (uint64_t)at < stop;)
		if (fd < 0 || lseek(fd, 0, SEEK_END) < 0 ||
		    sendfile(fd, fileno(log->file), &at, stop - (uint64_t)at) <= 0)
			return err_set(err, errno == ENOSPC ? -ENOSPC : -EIO, "cannot write %s: %s", p->relay,
				       strerror(errno));
	p->relay_bytes += stop - start;
	return 0;
}

/* Takes the part of the file that follows the data, up to `end` or the time. */
static int take_part(struct replay *p, uint64_t end, struct err *err)
{
	uint64_t applied = gtid_state_position(&p->state).minor, start = 0;
	_cleanup_(binlog_done) struct binlog log = { 0 };
	struct transaction next;
	AS_USER(p->repo->in);
	int r = binlog_open(p->binlog, &log, err);

	while (r >= 0 && (r = binlog_next(&log, &next, err)) == 1) {
		uint64_t minor = gtid_state_position(&log.state).minor;

		if (minor <= applied)
			continue;
		p->reached = minor <= end && next.time >= p->plan->to_us / 1000000;
		if (minor > end || p->reached)
			break;
		start = start ?: next.offset;
		p->last_time = next.time;
		(void)gtid_state_add(&p->state, next.gtid); /* the file has the same domains */
	}
	if (r < 0 || !start)
		return r < 0 ? -ENODATA : 0;
	return add_to_relay(p, &log, p->relay_bytes ? strlen(BINLOG_MAGIC) : 0, log.format_end, err)
		       ?: add_to_relay(p, &log, start, r == 1 ? next.offset : log.offset, err);
}

static int take_file(struct replay *p, const struct log_file *file, struct err *err)
{
	_cleanup_free_ char *path = log_file_path(p->plan->backup.series, file);
	uint64_t end = log_file_end(file, &p->plan->lineage);
	struct err why = { 0 };
	int r;

	if (STORE(p->repo, NULL, &why, "get", path, p->binlog) < 0)
		return err_set(err, -ENODATA, "%s in the archive cannot be read (%s); choose an earlier time",
			       path, why.text);
	r = take_part(p, end, err);
	if (r == 0 && !p->reached && gtid_state_position(&p->state).minor != end)
		return err_set(err, -ENODATA, "%s in the archive lacks transactions; choose an earlier time",
			       path);
	return r;
}

static int check_end(const struct replay *p, struct err *err)
{
	_cleanup_free_ char *last = time_text(p->last_time ?: p->plan->backup.ended);
	uint64_t minor = gtid_state_position(&p->state).minor;
	bool has_later = minor < p->plan->reach, is_complete = false;

	for (const struct log_file *file = p->files.v; file < p->files.v + p->files.n; file++) {
		has_later |= log_file_end(file, &p->plan->lineage) > minor;
		is_complete |= lineage_has(&p->plan->lineage, file->major, file->to) && file->to <= minor &&
			       file->until >= p->plan->to_us / 1000000;
	}
	if (p->reached || is_complete || (p->plan->to_us == RESTORE_TO_END && !has_later))
		return 0;
	if (has_later)
		return err_set(err, -ENODATA, "the archive has a gap after %s; choose an earlier time", last);
	_cleanup_free_ char *end = xasprintf(", and ends at %s", last);

	return recovery_refuse_late_time(p->plan, end, err);
}

static int replay_files(struct replay *p, struct err *err)
{
	const struct log_file *file;
	int r = 0;

	while (r == 0 && !p->reached &&
	       (file = log_files_next(&p->files, &p->plan->lineage, gtid_state_position(&p->state).minor))) {
		_cleanup_free_ char *at = time_text(p->last_time ?: p->plan->backup.ended);

		task_progress("replaying the binlog: %s", at);
		r = (p->relay_bytes > BATCH_BYTES ? apply_batch(p, err) : 0) ?: take_file(p, file, err);
	}
	return r ?: check_end(p, err) ?: apply_batch(p, err);
}

/* A server without a log takes its position from binlog.state. */
static int write_position(struct replay *p, struct err *err)
{
	_cleanup_free_ char *identity = xasprintf("%s\n", p->plan->backup.identity);
	_cleanup_(buf_done) struct buf text = { 0 };

	(void)gtid_state_add(&p->state,
			     (struct gtid){ MARIA_TERM_DOMAIN, 1, p->plan->major }); /* it has that one */
	for (const struct gtid *gtid = p->state.v; gtid < p->state.v + p->state.n; gtid++)
		if (gtid->domain != MARIA_OWN_DOMAIN)
			buf_printf(&text, "%u-%u-%" PRIu64 "\n", gtid->domain, gtid->server, gtid->number);
	return put_file(p, "binlog.state", text.s ?: "", err)
		       ?: put_file(p, "parhelion_identity", identity, err);
}

int maria_replay(struct repository *repo, const struct recovery *recovery, struct err *err)
{
	_cleanup_free_ char *gtids = NULL;
	_cleanup_(replay_done) struct replay p = { .repo = repo,
						   .plan = recovery,
						   .server = recovery_server_of(repo, recovery),
						   .relay = xasprintf("%s/" RELAY_FILE, recovery->dir),
						   .binlog = xasprintf("%s/" RELAY_NAME ".binlog",
								       recovery->dir) };
	struct gtid gtid;
	int r;

	(void)unlink(p.server.stage.log_path);
	r = store_read_gtids(repo, &recovery->backup, &gtids, err);
	for (const char *list = gtids ?: ""; r == 0 && gtid_next(&list, &gtid);)
		if (!gtid_state_add(&p.state, gtid))
			r = err_set(err, -E2BIG, "the backup has more than %d domains", DOMAINS_MAX);
	r = r ?: store_list_log(repo, recovery->backup.series, &p.files, err);
	return r ?: replay_files(&p, err) ?: write_position(&p, err);
}
