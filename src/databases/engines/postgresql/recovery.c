/* Recovers a backup beside the data of the instance, by a server that no client can reach. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <time.h>

#include "base/file.h"
#include "base/scan.h"
#include "databases/engines/postgresql/pgbackrest.h"

#define LOOK_MS	    100
#define STATUS_LINE 8 /* of postmaster.pid */
#define LOG_MAX	    (64 << 20)
#define LAST_COMMIT "last completed transaction was at log time "
#define DAMAGE	    "damage: " /* of postgresql_check */
#define NOT_REACHED "recovery ended before configured recovery target was reached"

/* On the command line they win over the settings of the database.  Nothing of the copy may reach outside. */
static const char *const private_settings[] = {
	"--listen_addresses=",
	"--ssl=off",
	"--archive_mode=off",
	"--hot_standby=off",
	"--wal_log_hints=on",
	"--fsync=on",
	"--full_page_writes=on",
	"--autovacuum=off",
	"--max_worker_processes=0",
	"--max_logical_replication_workers=0",
	"--shared_buffers=128MB",
	"--huge_pages=off",
	"--logging_collector=off",
	"--log_destination=stderr",
	"--log_min_messages=warning",
	"--lc_messages=C",
	"--primary_conninfo=",
	"--synchronous_standby_names=",
	"--recovery_min_apply_delay=0",
	"--recovery_end_command=",
	"--archive_cleanup_command=",
	"--recovery_target_action=promote",
	"--recovery_target_inclusive=on",
	"--restart_after_crash=off",
	"--external_pid_file=",
};

struct replay {
	struct repository *repo;
	const struct recovery *plan;
	struct instance stage; /* the instance, with the directory and the log of the recovery */
	char *bin_dir, *work;
	struct segments segments;
	char *target; /* an option of the server; NULL: it replays all */
	uint64_t end; /* of the log that it has replayed */
};

static void replay_done(struct replay *p)
{
	free(p->stage.log_path);
	free(p->bin_dir);
	free(p->work);
	free(p->target);
}

/* The backup may be older than the last upgrade.  Caller frees. */
static char *bin_dir_for(const struct instance *in, const struct backup *backup)
{
	long present = pg_data_version(in), wanted = strtol(backup->version, NULL, 10);
	const char *given = method_str(in->m, "Bin_dir", "");

	return *given && (!present || present == wanted) ? xstrdup(given) : pg_bin_dir(wanted);
}

/* The replay of CREATE TABLESPACE would write into the directory that the running database has there. */
int pg_check_recovery(struct instance *in, const struct backup *backup, struct err *err)
{
	_cleanup_free_ char *dir = backup ? bin_dir_for(in, backup) : NULL;
	_cleanup_free_ char *server = dir ? xasprintf("%s/postgres", dir) : NULL;

	FOR_NAMES(name, "%s/pg_tblspc", in->data_dir)
		return err_set(
			err, -ENOTSUP,
			"the database has tablespaces; restore it by hand on another machine, and adopt it");
	if (server && access(server, X_OK) < 0)
		return err_set(err, -ENOENT, "the backup needs %s; install PostgreSQL %s", server,
			       backup->version);
	return 0;
}

int pg_unpack(struct repository *repo, const struct recovery *recovery, struct err *err)
{
	return pgbackrest_unpack(repo, &recovery->backup, recovery->dir, err);
}

static int put_history(const struct instance *in, uint64_t timeline, const char *text, struct err *err)
{
	_cleanup_free_ char *name = xasprintf("pg_wal/%08X.history", (unsigned)timeline);

	return pg_put_file(in, name, text, err);
}

/* A promotion takes the first timeline after its target that has no history.  A replica wants the history of
 * each number up to the last, though it reads only that one. */
int pg_fill_histories(const struct instance *in, uint64_t end, struct err *err)
{
	int r = 0;
	AS_USER(in);

	for (uint64_t timeline = 2; r == 0 && timeline < end; timeline++) {
		_cleanup_free_ char *history = history_read(in->data_dir, (uint32_t)timeline);

		r = history ? 0 : put_history(in, timeline, "# This number is not used.\n", err);
	}
	return r;
}

/* A trial ends where the archive has ended at its beginning, so that a busy primary cannot outrun it. */
static int write_limits(const struct replay *p, struct err *err)
{
	_cleanup_(lineage_done) struct lineage lineage = { 0 };
	_cleanup_(buf_done) struct buf limits = { 0 };

	lineage_parse(p->plan->lineage.text, lineage_major(&p->plan->lineage), &lineage);
	if (p->plan->is_trial)
		lineage.v[lineage.n - 1].end = p->segments.missing * p->segments.size;
	segments_add_limits(&lineage, p->segments.size, &limits);
	return MIN(instance_write(&p->stage, "restore.limits", limits.s, err), 0)
		       ?: MIN(instance_write(&p->stage, "restore.last", p->segments.last_file, err), 0);
}

static int write_files(struct replay *p, struct err *err)
{
	const struct instance *in = p->repo->in;
	_cleanup_free_ char *theirs = xasprintf("%s/postgresql.conf", p->plan->dir);
	_cleanup_(buf_done) struct buf settings = { 0 };
	_cleanup_free_ char *access = xasprintf("local all \"%s\" peer\n", in->user);
	uint64_t target = lineage_major(&p->plan->lineage);
	int r;

	pg_add_line(&settings, "include_if_exists", theirs);
	r = pg_add_settings(in, &settings, err)
		    ?: MIN(instance_write(in, "recovery.conf", settings.s, err), 0);
	r = r ?: MIN(instance_write(in, "recovery.hba", access, err), 0) ?: write_limits(p, err);
	r = r ?: target > 1 ? put_history(&p->stage, target, p->plan->lineage.text, err) : 0;
	return r ?: pg_fill_histories(&p->stage, p->plan->major, err) ?: pg_put_file(&p->stage, "recovery.signal", "", err);
}

static char *target_option(int64_t to_us)
{
	_cleanup_free_ char *seconds = time_text(to_us / 1000000);

	return xasprintf("--recovery_target_time=%.19s.%06d+00", seconds, (int)(to_us % 1000000));
}

/* The target timeline is named, because the search for the latest one ends at the first unused number.
 * A server that replays needs the network for its restore_command, but runs no session or worker. */
static int start_server(struct replay *p, bool replays, struct err *err)
{
	const struct instance *in = p->repo->in;
	_cleanup_(strlist_done) struct strlist argv = { 0 };

	strlist_take(&argv, xasprintf("%s/postgres", p->bin_dir));
	strlist_add(&argv, "-D");
	strlist_add(&argv, p->plan->dir);
	for (size_t i = 0; i < ARRAY_SIZE(private_settings); i++)
		strlist_add(&argv, private_settings[i]);
	strlist_take(&argv, xasprintf("--data_directory=%s", p->plan->dir));
	strlist_take(&argv, xasprintf("--config_file=%s/recovery.conf", in->run_dir));
	strlist_take(&argv, xasprintf("--hba_file=%s/recovery.hba", in->run_dir));
	strlist_take(&argv, xasprintf("--ident_file=%s/pg_ident.conf", p->plan->dir));
	strlist_take(&argv, xasprintf("--unix_socket_directories=%s", p->work));
	strlist_take(&argv, xasprintf("--port=%d", in->port));
	strlist_take(&argv, xasprintf("--restore_command=%s/postgresql_pgbackrest get %s %s %%f %%p",
				      in->m->bin_dir, in->run_dir, in->m->rs));
	strlist_take(&argv,
		     xasprintf("--recovery_target_timeline=%" PRIu64, lineage_major(&p->plan->lineage)));
	if (!replays) { /* for postgresql_check */
		strlist_add(&argv, "--log_line_prefix=");
		strlist_add(&argv, "--log_error_verbosity=verbose");
	}
	if (p->target)
		strlist_add(&argv, p->target);
	p->stage.server = replays ? instance_spawn(&p->stage, (const char *const *)argv.v, NULL, SIGQUIT, err)
				  : spawn_without_network(&p->stage, (const char *const *)argv.v, err);
	return MIN(p->stage.server, 0);
}

static void forget_progress(const struct replay *p)
{
	_cleanup_free_ char *path = xasprintf("%s/replayed", p->work);
	AS_USER(&p->stage);

	(void)unlink(path);
}

static void tell_progress(const struct replay *p)
{
	char name[SEGMENT_NAME_BYTES + 1], last[SEGMENT_NAME_BYTES];
	{
		AS_USER(&p->stage);

		SCAN_LINE(name, sizeof name, "%s/replayed", p->work);
	}
	segment_name(&p->segments, p->segments.missing - 1, last);
	if (*name)
		task_progress("replaying the WAL: segment %s; the archive ends with %s", name, last);
}

static int refuse_gap(const struct replay *p, struct err *err)
{
	char missing[SEGMENT_NAME_BYTES];

	segment_name(&p->segments, p->segments.missing, missing);
	return err_set(err, -ENODATA, "the archive lacks the segment %s; choose an earlier time", missing);
}

/* The log of the server only words the message. */
static int explain_end(const struct replay *p, struct err *err)
{
	_cleanup_free_ char *why = server_last_error(&p->stage), *log = NULL, *end = NULL;
	const char *last;
	char segment[SEGMENT_NAME_BYTES + 1];
	size_t len;
	{
		AS_USER(&p->stage);

		SCAN_LINE(segment, sizeof segment, "%s/parhelion_unreadable", p->plan->dir);
	}
	if (*segment)
		return err_set(err, -ENODATA,
			       "the segment %s of the archive cannot be read (%s); choose an earlier time",
			       segment, p->stage.log_path);
	if (file_read(p->stage.log_path, LOG_MAX, &log, &len, NULL) < 0 || !strstr(log, NOT_REACHED))
		return err_set(err, -EIO, "the recovery has failed: %s", why);
	if (p->segments.has_later)
		return refuse_gap(p, err);
	last = strstr(log, LAST_COMMIT) ? strstr(log, LAST_COMMIT) + strlen(LAST_COMMIT) : "";
	end = xasprintf("%s%.*s", *last ? ", its last one is of " : "", (int)strcspn(last, "\n"), last);
	return recovery_refuse_late_time(p->plan, end, err);
}

static int run_server(struct replay *p, bool replays, struct err *err)
{
	int r = start_server(p, replays, err);

	for (bool promoted = false; r == 0 && !promoted; (void)poll(NULL, 0, LOOK_MS)) {
		_cleanup_free_ char *state = pg_pid_file_line(&p->stage, STATUS_LINE);

		if (waitpid(p->stage.server, NULL, WNOHANG) != 0)
			return explain_end(p, err);
		if (replays)
			tell_progress(p);
		promoted = text_after(state, "ready");
	}
	return r;
}

static int stop_server(const struct replay *p, struct err *err)
{
	int status = 0;

	task_progress("writing the recovered data");
	(void)kill(p->stage.server, SIGINT);
	return waitpid(p->stage.server, &status, 0) < 0 || status != 0 ? explain_end(p, err) : 0;
}

/* The server takes a damaged record for the end of the log. */
static int check_result(struct replay *p, struct err *err)
{
	const struct control control = pg_read_control(&p->stage);
	_cleanup_(lineage_done) struct lineage lineage = { 0 };
	_cleanup_free_ char *history = NULL, *marked = NULL;
	AS_USER(&p->stage);

	history = history_read(p->plan->dir, (uint32_t)p->plan->major);
	if (control.state != CONTROL_SHUT_DOWN || control.timeline != p->plan->major || !history)
		return err_set(err, -EIO, "the recovery has not begun timeline %" PRIu64, p->plan->major);
	FOR_NAMES(name, "%s/pg_tblspc", p->plan->dir)
		return err_set(err, -ENOTSUP,
			       "at that time the database had tablespaces; restore it by hand");
	lineage_parse(history, p->plan->major, &lineage);
	p->end = lineage.n > 1 ? lineage.v[lineage.n - 2].end : 0;
	if (p->plan->to_us == RESTORE_TO_END && p->end / p->segments.size + 1 < p->segments.missing)
		return err_set(err, -ENODATA, "the WAL is damaged at " LSN_FORMAT "; name a time before that",
			       LSN(p->end));
	marked = xasprintf("%s" LINEAGE_RESTORED "\n", history);
	return put_history(&p->stage, p->plan->major, marked, err);
}

static struct replay replay_of(struct repository *repo, const struct recovery *recovery)
{
	const struct instance *in = repo->in;
	struct replay p = { .repo = repo,
			    .plan = recovery,
			    .stage = *in,
			    .bin_dir = bin_dir_for(in, &recovery->backup),
			    .work = repository_work_dir(in),
			    .segments.lineage = &recovery->lineage };

	p.stage.data_dir = (char *)recovery->dir;
	p.stage.log_path = xasprintf("%s.restore", in->log_path);
	return p;
}

static int replay_again(struct replay *p, struct err *err)
{
	uint64_t commit = 0;
	int r = pg_find_last_commit(p->repo, p->plan, &p->segments, p->end, &commit, err);

	free(p->target);
	p->target = commit >= p->plan->backup.last
			    ? xasprintf("--recovery_target_lsn=" LSN_FORMAT, LSN(commit))
			    : xstrdup("--recovery_target=immediate");
	r = r ?: recovery_unpack(p->repo, p->plan, err) ?: write_files(p, err) ?: run_server(p, true, err);
	if (r == 0 && pg_may_have_half_dropped(&p->stage))
		task_remark("Warning: a DROP DATABASE may have been under way at that time; if you need that "
			    "database, restore an earlier time.");
	return r ?: stop_server(p, err) ?: check_result(p, err);
}

int pg_replay(struct repository *repo, const struct recovery *recovery, struct err *err)
{
	_cleanup_(replay_done) struct replay p = replay_of(repo, recovery);
	int r = pg_read_segment_size(repo, p.bin_dir, recovery->dir, &p.segments.size, err);
	bool went_too_far;

	if (r < 0)
		return r;
	(void)unlink(p.stage.log_path);
	forget_progress(&p);
	p.segments.first = recovery->backup.first / p.segments.size;
	r = segments_find(repo, recovery->backup.series, &p.segments, err);
	if (r == 0 && (p.segments.missing * p.segments.size < recovery->reach ||
		       (recovery->to_us == RESTORE_TO_END && p.segments.has_later)))
		return refuse_gap(&p, err);
	p.target = recovery->to_us == RESTORE_TO_END ? NULL : target_option(recovery->to_us);
	r = r ?: write_files(&p, err) ?: run_server(&p, true, err);
	went_too_far = r == 0 && p.target && pg_may_have_half_dropped(&p.stage);
	r = r ?: stop_server(&p, err) ?: check_result(&p, err);
	return r ?: went_too_far ? replay_again(&p, err) : 0;
}

static int run_check(const struct replay *p, const char *action, const char *dir, struct err *err)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	_cleanup_free_ char *said = NULL;
	const char *damage;

	pg_add_session_environment(&p->stage, &argv);
	strlist_take(&argv, xasprintf("%s/postgresql_check", p->stage.m->bin_dir));
	strlist_add(&argv, action);
	strlist_add(&argv, p->bin_dir);
	strlist_add(&argv, dir);
	strlist_take(&argv, xasprintf("%d", p->stage.port));
	strlist_add(&argv, p->stage.log_path);
	if (repository_run(p->repo, (const char *const *)argv.v, &said, err) < 0)
		return -ENOEXEC;
	damage = text_after(strstr(said, DAMAGE) ?: "", DAMAGE);
	return damage ? err_set(err, -EUCLEAN, "%.*s", (int)strcspn(damage, "\n"), damage) : 0;
}

int pg_check_data(struct repository *repo, const struct recovery *recovery, struct err *err)
{
	_cleanup_(replay_done) struct replay p = replay_of(repo, recovery);
	int r = run_check(&p, "pages", recovery->dir, err) ?: run_server(&p, false, err);

	if (r < 0)
		return r;
	r = run_check(&p, "databases", p.work, err);
	(void)kill(p.stage.server, SIGQUIT);
	(void)waitpid(p.stage.server, NULL, 0);
	return r;
}
