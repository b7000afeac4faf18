/* The repository of MariaDB.  mariadb_store moves the files. */
#include "databases/engines/mariadb/store.h"

#include <errno.h>
#include <inttypes.h>
#include <time.h>

#include "base/clock.h"

#define RCLONE	       "/usr/bin/rclone"
#define FORMAT_VERSION 1
#define ASK_MS	       60000

int store_run(struct repository *repo, const char *const arguments[], char **ret_output, struct err *err)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };

	strlist_take(&argv, xasprintf("%s/mariadb_store", repo->in->m->bin_dir));
	strlist_add(&argv, repo->config);
	strlist_take(&argv, maria_program(repo->in, ""));
	for (; *arguments; arguments++)
		strlist_add(&argv, *arguments);
	return repository_run(repo, (const char *const *)argv.v, ret_output, err);
}

static int validate(struct repository *repo, struct err *err)
{
	_cleanup_json_ json_t *settings = NULL;
	int r = maria_settings(repo->in, &settings, err);
	const char *encrypts = ju_str(settings, "encrypt_binlog", "OFF");

	if (!strieq(encrypts, "OFF") && !streq(encrypts, "0"))
		return err_set(err, -ENOTSUP,
			       "backups do not work with encrypt_binlog; remove one of the two");
	if (repo->config && !maria_has_backup(repo->in))
		return err_set(err, -ENOENT, "this node has no mariadb-backup; install it");
	if ((repo->bucket || repo->passphrase) && access(RCLONE, X_OK) < 0)
		return err_set(err, -ENOENT,
			       "this node has no " RCLONE
			       ", which MariaDB needs for S3 and for encryption; install rclone");
	return r;
}

/* Lines for the shell; place.c admits no quotes.  With explicit keys, rclone asks no other host for them. */
static void add_config(const struct repository *repo, struct buf *text)
{
	const struct method *m = repo->in->m;

	buf_printf(text, "# Written by the cluster.\nbucket='%s'\nroot='%s/mariadb/%s'\n", repo->bucket ?: "",
		   streq(repo->path, "/") ? "" : repo->path, m->rs);
	if (repo->passphrase)
		buf_printf(text, "passphrase='%s'\n", repo->passphrase);
	if (!repo->bucket)
		return;
	buf_printf(text,
		   "export RCLONE_S3_ENV_AUTH=false RCLONE_S3_ENDPOINT='https://%s' RCLONE_S3_REGION='%s'\n"
		   "export RCLONE_S3_ACCESS_KEY_ID='%s' RCLONE_S3_SECRET_ACCESS_KEY='%s'\n",
		   method_str(m, "Backup_endpoint", ""), method_str(m, "Backup_region", ""), repo->key_id,
		   repo->key_secret);
	if (*method_str(m, "Backup_ca_file", ""))
		buf_printf(text, "export RCLONE_CA_CERT='%s'\n", method_str(m, "Backup_ca_file", ""));
}

static int list_dir(struct repository *repo, const char *dir, struct strlist *ret, struct err *err)
{
	_cleanup_free_ char *output = NULL;
	int r = STORE(repo, &output, err, "list", dir);

	if (r == 0)
		strlist_split(ret, output, "\n");
	return r;
}

/* ---- the log ---- */

static int list_series(struct repository *repo, const char *series, struct strlist *ret, struct err *err)
{
	_cleanup_free_ char *dir = xasprintf("log/%s", series);

	return list_dir(repo, dir, ret, err);
}

static char *history_path(const char *series, uint64_t major)
{
	return xasprintf("log/%s/%08" PRIX64 ".history", series, major);
}

static int read_history(struct repository *repo, const char *series, uint64_t major, char **ret,
			struct err *err)
{
	_cleanup_free_ char *path = history_path(series, major);
	int r = STORE(repo, ret, err, "print", path);

	return r < 0 ? err_prefix(err, r, "cannot read %s; if it is damaged, delete it, and take a backup",
				  path)
		     : 0;
}

static int write_history(struct repository *repo, const struct source *source, struct err *err)
{
	_cleanup_free_ char *path = history_path(source->series, lineage_major(&source->lineage));
	_cleanup_free_ char *file = xasprintf("%s/archive.history", repo->in->run_dir);
	int r = instance_write(repo->in, "archive.history", source->lineage.text, err);

	return r < 0 ? r : STORE(repo, NULL, err, "put", path, file);
}

char *log_file_path(const char *series, const struct log_file *file)
{
	return xasprintf("log/%s/%" PRIu64 "-%" PRIu64 "-%" PRIu64 "-%" PRId64 ".gz", series, file->major,
			 file->from, file->to, file->until);
}

static bool parse_log_name(const char *name, struct log_file *ret)
{
	uint64_t numbers[4];
	char *end = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(numbers); i++, name = end + 1) {
		numbers[i] = strtoull(name, &end, 10);
		if (end == name || *end != (i + 1 < ARRAY_SIZE(numbers) ? '-' : '.'))
			return false;
	}
	*ret = (struct log_file){ numbers[0], numbers[1], numbers[2], (int64_t)numbers[3] };
	return streq(end, ".gz");
}

static uint64_t major_of_log(const char *name)
{
	struct log_file file;

	return parse_log_name(name, &file) ? file.major : 0;
}

int store_list_log(struct repository *repo, const char *series, struct log_files *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int r = list_series(repo, series, &names, err);

	*ret = (struct log_files){ .v = xcalloc(names.n + 1, sizeof *ret->v) };
	FOR_ALL(name, names)
		ret->n += parse_log_name(name, &ret->v[ret->n]);
	return r;
}

void log_files_done(struct log_files *files)
{
	free(files->v);
	*files = (struct log_files){ 0 };
}

uint64_t log_file_end(const struct log_file *file, const struct lineage *lineage)
{
	uint64_t end = lineage_end_of(lineage, file->major);

	return MIN(file->to, end);
}

const struct log_file *log_files_next(const struct log_files *files, const struct lineage *lineage,
				      uint64_t minor)
{
	const struct log_file *next = NULL;
	uint64_t farthest = minor;

	for (const struct log_file *file = files->v; file < files->v + files->n; file++)
		if (file->from <= minor && file->to > farthest && log_file_end(file, lineage) > farthest) {
			next = file;
			farthest = log_file_end(file, lineage);
		}
	return next;
}

uint64_t log_files_reach(const struct log_files *files, const struct lineage *lineage, uint64_t minor)
{
	for (const struct log_file *file; (file = log_files_next(files, lineage, minor));)
		minor = log_file_end(file, lineage);
	return minor;
}

/* ---- backups ---- */

static int parse_description(const char *line, struct backups *backups, struct err *err)
{
	_cleanup_json_ json_t *json = json_loads(line, 0, NULL);
	const struct log_position at = maria_parse_position(ju_str(json, "gtids", ""));
	struct backup backup = { .full = true,
				 .began = ju_int(json, "began", 0),
				 .ended = ju_int(json, "ended", 0),
				 .bytes = (uint64_t)ju_int(json, "bytes", 0),
				 .major = at.major,
				 .first = at.minor,
				 .last = at.minor,
				 .unlogged = gtid_find(ju_str(json, "gtids", ""), MARIA_OWN_DOMAIN).server };

	if (ju_int(json, "version", 0) != FORMAT_VERSION)
		return err_set(err, -EBADMSG,
			       "the description of a backup is damaged, or of a newer release");
	text_printf(backup.label, sizeof backup.label, "%s", ju_str(json, "label", ""));
	text_printf(backup.identity, sizeof backup.identity, "%s", ju_str(json, "identity", ""));
	text_printf(backup.series, sizeof backup.series, "%s", backup.identity);
	text_printf(backup.version, sizeof backup.version, "%s", ju_str(json, "server", ""));
	backups_add(backups, &backup);
	return 0;
}

static int list(struct repository *repo, struct backups *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	_cleanup_free_ char *output = NULL;
	int r = STORE(repo, &output, err, "describe");

	strlist_split(&lines, output ?: "", "\n");
	FOR_ALL(line, lines)
		r = r ?: *line ? parse_description(line, ret, err) : 0;
	return r;
}

int store_read_gtids(struct repository *repo, const struct backup *backup, char **ret, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("backup/%s.json.gz", backup->label), *text = NULL;
	int r = STORE(repo, &text, err, "print", path);
	_cleanup_json_ json_t *json = r < 0 ? NULL : json_loads(text, 0, NULL);

	if (r == 0)
		*ret = xstrdup(ju_str(json, "gtids", ""));
	return r;
}

/* place: "NUMBER OFFSET BYTES" from mariadb_store.  The GTID that mariadb-backup notes may be an old one. */
static int describe(struct instance *in, const char *place, json_t *description, struct err *err)
{
	_cleanup_(maria_close) MYSQL *conn = NULL;
	_cleanup_rows_ MYSQL_RES *row = NULL;
	char *rest;
	uint64_t number = strtoull(place, &rest, 10), offset = strtoull(rest, &rest, 10);
	_cleanup_free_ char *sql =
		xasprintf("select binlog_gtid_pos('binlog.%06" PRIu64 "', %" PRIu64 ") as gtids,"
			  " substring_index(@@version, '-', 1) as server",
			  number, offset);
	int r = maria_connect_own(in, &conn, ASK_MS, err);

	r = r ?: maria_query_until(&conn, sql, monotonic_ms() + ASK_MS, &row, err);
	if (r < 0 || !*maria_text(row, "gtids"))
		return r ?: err_set(err, -ENODATA, "the server does not tell the position of the backup");
	ju_set_str(description, "gtids", maria_text(row, "gtids"));
	ju_set_str(description, "server", maria_text(row, "server"));
	ju_set_int(description, "bytes", strtoll(rest, NULL, 10));
	ju_set_int(description, "ended", realtime_ms() / 1000);
	return 0;
}

static int take(struct repository *repo, const struct source *source, bool full, struct err *err)
{
	struct instance *in = repo->in;
	_cleanup_free_ char *socket = maria_socket(in), *work = repository_work_dir(in), *place = NULL;
	_cleanup_free_ char *file = xasprintf("%s/backup.json", in->run_dir), *path = NULL;
	_cleanup_(buf_done) struct buf text = { 0 };
	_cleanup_json_ json_t *description = NULL;
	int64_t began_ms = realtime_ms();
	time_t began = (time_t)(began_ms / 1000);
	char day[32], label[64];
	int r;

	(void)strftime(day, sizeof day, "%Y%m%d-%H%M%S", gmtime_r(&began, &(struct tm){ 0 }));
	text_printf(label, sizeof label, "%s-%03d", day, (int)(began_ms % 1000));
	description = ju_pack("{si,ss,ss,sI}", "version", FORMAT_VERSION, "label", label, "identity",
			      source->series, "began", (json_int_t)began);
	r = STORE(repo, &place, err, "backup", label, socket, work, in->data_dir);
	r = r ?: describe(in, place, description, err);
	if (r < 0)
		return r;
	path = xasprintf("backup/%s.json.gz", label);
	ju_write(&text, description, true);
	buf_puts(&text, "\n");
	r = instance_write(in, "backup.json", text.s, err);
	return r < 0 ? r : STORE(repo, NULL, err, "put", path, file);
}

/* Each history stays while its series has a backup. */
static int add_expired_log(struct repository *repo, const char *series, const struct backups *kept,
			   struct buf *paths, struct err *err)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int r = list_series(repo, series, &names, err);

	FOR_ALL(name, names) {
		struct log_file file = { 0 };
		bool is_log = parse_log_name(name, &file), is_needed = false;

		for (const struct backup *b = kept->v; b < kept->v + kept->n; b++)
			is_needed |= streq(b->series, series) &&
				     (!is_log || (file.major >= b->major && file.to >= b->first));
		if (*name && !is_needed)
			buf_printf(paths, "log/%s/%s\n", series, name);
	}
	return r;
}

/* The descriptions go first, so that no backup is listed whose files are gone. */
static int expire(struct repository *repo, const struct backups *backups, size_t count, struct err *err)
{
	const struct backups kept = { backups->v + count, backups->n - count };
	_cleanup_free_ char *file = xasprintf("%s/expired.list", repo->in->run_dir);
	_cleanup_(buf_done) struct buf descriptions = { 0 }, log = { 0 };
	int r = 0;

	for (size_t i = 0; r == 0 && i < count; i++) {
		buf_printf(&descriptions, "backup/%s.json.gz\n", backups->v[i].label);
		if (!i || !streq(backups->v[i].series, backups->v[i - 1].series))
			r = add_expired_log(repo, backups->v[i].series, &kept, &log, err);
	}
	r = r ?: MIN(instance_write(repo->in, "expired.list", descriptions.s, err), 0);
	r = r ?: STORE(repo, NULL, err, "remove", file);
	r = r ?: MIN(instance_write(repo->in, "expired.list", log.s ?: "", err), 0);
	return r ?: STORE(repo, NULL, err, "remove", file);
}

const struct backup_engine maria_backups = {
	.validate = validate,
	.add_config = add_config,
	.list = list,
	.list_series = list_series,
	.major_of_log = major_of_log,
	.read_history = read_history,
	.write_history = write_history,
	.open = maria_open_archive,
	.archive = maria_archive,
	.finish_file = maria_finish_file,
	.has_log_since = maria_has_log_since,
	.take = take,
	.expire = expire,
	.check_recovery = maria_check_recovery,
	.unpack = maria_unpack,
	.replay = maria_replay,
	.check_data = maria_check_data,
	.forget_data = maria_forget_data,
};
