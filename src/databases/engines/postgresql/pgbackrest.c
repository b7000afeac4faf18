/* The repository of pgBackRest.  The stanza has the name of the database.  A series is an archive id of
 * pgBackRest, such as 15-1. */
#include "databases/engines/postgresql/pgbackrest.h"

#include <errno.h>
#include <inttypes.h>

#include "base/file.h"
#include "base/scan.h"
#include "base/shapes/pgbackrest.h"

#define PROGRAM		"/usr/bin/pgbackrest"
#define NO_RETENTION	"9999999" /* the highest value; schedule.c decides what expires */
#define SOCKET_DIR_LINE 5	  /* of postmaster.pid */
#define SETTINGS_MAX	(1 << 20)

enum { INFO_OK = 0, INFO_NO_STANZA = 1, INFO_NO_BACKUP = 2, INFO_NO_STANZA_DATA = 3 };

int pgbackrest_run(struct repository *repo, const char *const arguments[], char **ret_output, struct err *err)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };

	pg_add_session_environment(repo->in, &argv);
	strlist_add(&argv, PROGRAM);
	strlist_take(&argv, xasprintf("--config=%s", repo->config));
	if (!text_after(arguments[0], "repo-"))
		strlist_take(&argv, xasprintf("--stanza=%s", repo->in->m->rs));
	for (; *arguments; arguments++)
		strlist_add(&argv, *arguments);
	return repository_run(repo, (const char *const *)argv.v, ret_output, err);
}

/* *ret_said: what it calls itself; caller frees.  A program that does not run fails later. */
static bool is_older_than(const struct instance *in, const char *version, char **ret_said)
{
	return instance_run(in, (const char *const[]){ PROGRAM, "version", NULL }, ret_said, NULL) == 0 &&
	       strverscmp(text_after(*ret_said, "pgBackRest ") ?: version, version) < 0;
}

/* From 2.60 on pgBackRest neither restores a backup with a bad page, nor counts it for the retention.  Ours
 * is the decision.  NULL: it has no such option. */
static const char *option_for_bad_pages(const struct instance *in)
{
	_cleanup_free_ char *said = NULL;

	return is_older_than(in, "2.60", &said) ? NULL : "--no-checksum-page-error";
}

/* An older one would only say that it finds no primary. */
int pgbackrest_check_version(const struct instance *in, long server_version, struct err *err)
{
	const char *needed = server_version >= 18   ? "2.55"
			     : server_version == 17 ? "2.53.1"
			     : server_version == 16 ? "2.46"
						    : NULL;
	_cleanup_free_ char *said = NULL;

	if (needed && is_older_than(in, needed, &said))
		return err_set(err, -ENOTSUP,
			       "PostgreSQL %ld needs pgBackRest %s for its backups, and this node has %s; "
			       "install a newer one",
			       server_version, needed, said);
	return 0;
}

static int validate(struct repository *repo, struct err *err)
{
	static const char *const names[] = { "archive_mode", "archive_command", "archive_library" };
	_cleanup_json_ json_t *settings = NULL;
	int r = instance_settings(repo->in, &settings, err);

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (ju_get_nocase(settings, names[i]))
			return err_set(err, -EINVAL,
				       "with Backup the cluster sets %s itself; remove it with -u", names[i]);
	if (repo->config && access(PROGRAM, X_OK) < 0)
		return err_set(err, -ENOENT, "this node has no " PROGRAM "; install pgbackrest");
	return r ?: repo->config ? pgbackrest_check_version(repo->in, pg_data_version(repo->in), err) : 0;
}

/* The keys are explicit, so pgBackRest asks no other host for them. */
static void add_s3_config(const struct repository *repo, struct buf *text)
{
	const struct method *m = repo->in->m;

	buf_printf(text,
		   "repo1-type=s3\nrepo1-s3-uri-style=path\nrepo1-s3-key-type=shared\nrepo1-s3-bucket=%s\n"
		   "repo1-s3-endpoint=%s\nrepo1-s3-region=%s\nrepo1-s3-key=%s\nrepo1-s3-key-secret=%s\n",
		   repo->bucket, method_str(m, "Backup_endpoint", ""), method_str(m, "Backup_region", ""),
		   repo->key_id, repo->key_secret);
	if (*method_str(m, "Backup_ca_file", ""))
		buf_printf(text, "repo1-storage-ca-file=%s\n", method_str(m, "Backup_ca_file", ""));
}

static void add_config(const struct repository *repo, struct buf *text)
{
	const struct instance *in = repo->in;
	_cleanup_free_ char *work = repository_work_dir(in);

	buf_printf(text,
		   "# Written by the cluster.\n[global]\nrepo1-path=%s\nrepo1-bundle=y\n"
		   "repo1-retention-full=" NO_RETENTION "\nexpire-auto=n\nresume=n\nstart-fast=y\n"
		   "archive-mode-check=n\ncompress-type=zst\nio-timeout=15\nlock-path=%s\nspool-path=%s\n"
		   "log-level-file=off\nlog-level-console=off\nlog-level-stderr=error\nlog-timestamp=n\n",
		   repo->path, work, work);
	if (repo->bucket)
		add_s3_config(repo, text);
	if (repo->passphrase)
		buf_printf(text, "repo1-cipher-type=aes-256-cbc\nrepo1-cipher-pass=%s\n", repo->passphrase);
	buf_printf(text, "[%s]\npg1-path=%s\npg1-port=%d\npg1-user=%s\n", in->m->rs, in->data_dir, in->port,
		   in->user);
}

/* ---- what it has ---- */

/* A system identifier may be too large for a signed number, so it is made a string first.  Its key
 * becomes a name that C allows. */
static json_t *parse_info(const char *output)
{
	static const char key[] = "\"system-id\":";
	_cleanup_(buf_done) struct buf text = { 0 };

	for (const char *at; (at = strstr(output, key));) {
		const char *number = at + strlen(key);
		size_t digits = strspn(number, "0123456789");

		buf_printf(&text, "%.*s\"system_id\":\"%.*s\"", (int)(at - output), output, (int)digits,
			   number);
		output = number + digits;
	}
	buf_puts(&text, output);
	return json_loads(text.s, 0, NULL);
}

/* The command info succeeds even if it cannot read the repository. */
static int read_info(struct repository *repo, const struct stanza **ret, struct err *err)
{
	_cleanup_free_ char *output = NULL;
	int r = PGBACKREST(repo, &output, err, "info", "--output=json");
	_cleanup_json_ json_t *all = r < 0 ? NULL : parse_info(output);
	_cleanup_shape_ const struct stanza *stanza = stanza_read(json_array_get(all, 0));
	const struct stanza_status *status = stanza->repo.n && stanza->repo.v[0]->has.status
						     ? &stanza->repo.v[0]->status
						     : &stanza->status;
	const char *why = status->has.message ? status->message : "pgbackrest info has printed no status";
	size_t len = strcspn(why, "\n");

	if (r == 0 && (!status->has.code || status->code < INFO_OK || status->code > INFO_NO_STANZA_DATA))
		return err_set(err, -EIO, "%.*s", (int)(len - (len && why[len - 1] == ':')), why);
	if (r == 0)
		*ret = TAKE_PTR(stanza);
	return r;
}

static const struct stanza_database *find_database(const struct stanza *info, int64_t id)
{
	FOR_ALL(database, info->db)
		if (database->id == id)
			return database;
	return &no_stanza_database;
}

static void name_series(const struct stanza_database *database, char series[static 64])
{
	text_printf(series, 64, "%s-%" PRId64, database->version, database->id);
}

static int list(struct repository *repo, struct backups *ret, struct err *err)
{
	_cleanup_shape_ const struct stanza *info = NULL;
	int r = read_info(repo, &info, err);

	FOR_ALL(item, (info ?: &no_stanza)->backup) {
		const struct stanza_database *database = find_database(info ?: &no_stanza, item->database.id);
		struct backup backup = {
			.full = streq(item->type, "full"),
			.has_bad_pages = item->error,
			.began = item->timestamp.start,
			.ended = item->timestamp.stop,
			.bytes = (uint64_t)item->info.size,
			.first = lsn_parse(item->lsn.start),
			.last = lsn_parse(item->lsn.stop),
		};
		char timeline[9];

		text_printf(timeline, sizeof timeline, "%s", item->archive.stop);
		backup.major = strtoull(timeline, NULL, 16);
		text_printf(backup.label, sizeof backup.label, "%s", item->label);
		text_printf(backup.identity, sizeof backup.identity, "%s", database->system_id);
		text_printf(backup.version, sizeof backup.version, "%s", database->version);
		name_series(database, backup.series);
		backups_add(ret, &backup);
	}
	return r;
}

/* series: may go on with a directory in it. */
static int list_series(struct repository *repo, const char *series, struct strlist *ret, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("archive/%s/%s", repo->in->m->rs, series), *output = NULL;
	int r = PGBACKREST(repo, &output, err, "repo-ls", path);

	if (r == 0)
		strlist_split(ret, output, "\n");
	return r;
}

/* A directory of segments. */
static uint64_t major_of_log(const char *name)
{
	return strspn(name, "0123456789ABCDEF") == 16 ? strtoull(name, NULL, 16) >> 32 : 0;
}

/* The file has no checksum.  If it named no parent, it would look like that of a restore. */
static int read_history(struct repository *repo, const char *series, uint64_t major, char **ret,
			struct err *err)
{
	_cleanup_free_ char *path =
		xasprintf("archive/%s/%s/%08X.history", repo->in->m->rs, series, (unsigned)major);
	_cleanup_(lineage_done) struct lineage lineage = { 0 };
	int r = PGBACKREST(repo, ret, err, "repo-get", path);

	if (r < 0)
		return r;
	lineage_parse(*ret, major, &lineage);
	if (lineage.n == 1 && !strstr(*ret, LINEAGE_RESTORED))
		return err_set(err, -ENODATA, "%s in the repository is damaged; delete it, and take a backup",
			       path);
	return 0;
}

static int write_history(struct repository *repo, const struct source *source, struct err *err)
{
	unsigned timeline = (unsigned)lineage_major(&source->lineage);
	_cleanup_free_ char *path = xasprintf("%s/pg_wal/%08X.history", repo->in->data_dir, timeline);

	return timeline > 1 ? PGBACKREST(repo, NULL, err, "archive-push", path) : 0;
}

/* ---- changes ---- */

/* pgBackRest gives each new version or identity a higher id, also one that the stanza has had before. */
static const struct stanza_database *present_database(const struct stanza *info)
{
	const struct stanza_database *newest = &no_stanza_database;

	FOR_ALL(database, (info ?: &no_stanza)->db)
		if (database->id > newest->id)
			newest = database;
	return newest;
}

static bool stanza_fits(const struct instance *in, const struct stanza *info)
{
	const struct stanza_database *database = present_database(info);

	return strtoull(database->system_id, NULL, 10) == pg_read_control(in).system_id &&
	       strtol(database->version, NULL, 10) == pg_data_version(in);
}

static char *socket_option(const struct instance *in)
{
	_cleanup_free_ char *dir = pg_pid_file_line(in, SOCKET_DIR_LINE);

	return xasprintf("--pg1-socket-path=%s", dir);
}

int pgbackrest_open_stanza(struct repository *repo, char series[static 64], struct err *err)
{
	_cleanup_free_ char *socket = socket_option(repo->in);
	_cleanup_shape_ const struct stanza *info = NULL;
	int r = read_info(repo, &info, err);

	if (r == 0 && !stanza_fits(repo->in, info)) {
		r = PGBACKREST(repo, NULL, err,
			       present_database(info)->id ? "stanza-upgrade" : "stanza-create", socket);
		shape_free(TAKE_PTR(info));
		r = r ?: read_info(repo, &info, err);
	}
	if (r == 0)
		name_series(present_database(info), series);
	return r;
}

static int take(struct repository *repo, const struct source *source, bool full, struct err *err)
{
	_cleanup_free_ char *socket = socket_option(repo->in);
	const char *exclude = "--exclude=" AUTO_CONF_LOCK;

	return PGBACKREST(repo, NULL, err, "backup", full ? "--type=full" : "--type=diff", socket, exclude);
}

static int expire(struct repository *repo, const struct backups *backups, size_t count, struct err *err)
{
	_cleanup_free_ char *option = NULL;
	size_t kept = 0;

	for (size_t i = count; i < backups->n; i++)
		kept += backups->v[i].full;
	option = xasprintf("--repo1-retention-full=%zu", kept);
	return PGBACKREST(repo, NULL, err, "expire", option, option_for_bad_pages(repo->in));
}

/* pgBackRest adds its own recovery to the settings. */
static int remove_recovery(const struct instance *in, const char *dir, struct err *err)
{
	_cleanup_free_ char *signal = xasprintf("%s/recovery.signal", dir), *text = NULL;
	_cleanup_free_ char *settings = xasprintf("%s/postgresql.auto.conf", dir);
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	_cleanup_(buf_done) struct buf kept = { 0 };
	size_t len;
	AS_USER(in);
	int r = file_read(settings, SETTINGS_MAX, &text, &len, err);

	if (r < 0)
		return r;
	(void)unlink(signal);
	strlist_split(&lines, text, "\n");
	FOR_ALL(line, lines)
		if (*line && !text_after(line, "restore_command") && !text_after(line, "recovery_target"))
			buf_printf(&kept, "%s\n", line);
	return file_write(settings, kept.s ?: "", kept.len, 0600, true, err);
}

/* Tablespaces are mapped, so that they cannot overwrite those of the running database.  With another type of
 * recovery, pgBackRest would refuse a backup that is no ancestor of the newest timeline. */
int pgbackrest_unpack(struct repository *repo, const struct backup *backup, const char *dir, struct err *err)
{
	_cleanup_free_ char *set = xasprintf("--set=%s", backup->label),
			    *to = xasprintf("--pg1-path=%s", dir);
	_cleanup_free_ char *spaces = xasprintf("--tablespace-map-all=%s/tablespaces", dir);
	int r = PGBACKREST(repo, NULL, err, "restore", "--type=immediate", set, to, spaces,
			   option_for_bad_pages(repo->in));

	FOR_NAMES(name, "%s/pg_tblspc", dir)
		return err_set(err, -ENOTSUP, "the backup has tablespaces; restore it by hand, and adopt it");
	return r ?: remove_recovery(repo->in, dir, err);
}

const struct backup_engine pg_backups = {
	.has_differential = true,
	.log = &pg_log_keeper,
	.validate = validate,
	.add_config = add_config,
	.list = list,
	.list_series = list_series,
	.major_of_log = major_of_log,
	.read_history = read_history,
	.write_history = write_history,
	.open = pg_open_archive,
	.archive = pg_archive,
	.drop_log = pg_drop_log,
	.finish_file = pg_finish_segment,
	.stand_by = pg_stand_by,
	.has_log_since = pg_has_log_since,
	.take = take,
	.expire = expire,
	.check_recovery = pg_check_recovery,
	.unpack = pg_unpack,
	.replay = pg_replay,
	.check_data = pg_check_data,
};
