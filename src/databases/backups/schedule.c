/* Watches the archive, and takes the backups that are due or asked for.  All that it knows is in the
 * repository, so the next primary goes on where this one has stopped. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>

#include "base/clock.h"
#include "base/log.h"
#include "databases/backups/backup.h"

#define ROUND_MS 500
#define OPEN_MS	 3000	/* pause after a failure */
#define LIST_MS	 600000 /* somebody may delete backups, or a quiet store may go down */
#define RETRY_MS 60000	/* after a backup has failed */

struct schedule {
	struct instance *in;
	const struct backup_engine *engine;
	const json_t *duty;
	struct repository repo;
	struct source source; /* lineage.n 0: the repository is not open */
	char *mark;

	struct err trouble; /* of the archive */
	bool drained;	    /* the archive has all finished log files */
	json_t *flush;	    /* a request that waits for `drained` */

	int64_t list_ms;      /* when the list of backups must be read again */
	bool listed;	      /* that list was read at least once */
	struct backup newest; /* of this lineage; ended 0: none */
	bool covered;	      /* the archive has all log since `newest` */
	bool needs_full;
	struct trials trials;
	int64_t dropped_ms; /* when log was last given up */
	bool has_gap;	    /* from then until it is covered again */

	json_t *properties;  /* that the repository has */
	struct err unstored; /* why it lacks the present ones */
	int64_t store_ms;    /* of the next try */

	pid_t backup;
	int64_t retry_ms;
	char failure[FINDING_BYTES]; /* of the last backup */
};

static int64_t duration_s(const struct instance *in, const char *property)
{
	return duration_parse(method_str(in->m, property, ""));
}

static int64_t oldest_to_keep(const struct instance *in)
{
	return realtime_ms() / 1000 - duration_s(in, "Backup_keep");
}

static bool is_primary(const struct schedule *s)
{
	return ju_int(s->duty, "primary", 0) == s->in->self;
}

static bool is_list_due(const struct schedule *s)
{
	return is_primary(s) && !s->backup && monotonic_ms() >= s->list_ms;
}

/* ---- the archive ---- */

/* Older data that somebody has put back by hand would write other log under the names of the archive. */
static int claim_major(struct schedule *s, struct err *err)
{
	_cleanup_(lineage_done) struct lineage archived = { 0 };
	uint64_t own = lineage_major(&s->source.lineage), newest = 0;
	int r = repository_newest_major(&s->repo, s->source.series, &newest, err);

	if (r < 0 || newest < own)
		return r ?: s->engine->write_history(&s->repo, &s->source, err);
	r = repository_read_lineage(&s->repo, s->source.series, newest, &archived, err);
	if (r == 0 && (newest > own || !streq(archived.text, s->source.lineage.text)))
		return err_set(err, -EEXIST,
			       "another copy of the database has written timeline %" PRIu64
			       " there; set Backup to a new place",
			       newest);
	return r;
}

static int open_archive(struct schedule *s, struct err *err)
{
	int r = owner_open(&s->repo, &s->source, err) ?: claim_major(s, err);

	/* The archive can follow a failover only when it has the first file of the new major. */
	if (r == 0 && is_primary(s))
		r = s->engine->finish_file(s->in, err);
	if (r < 0)
		lineage_done(&s->source.lineage);
	return r;
}

static void close_archive(struct schedule *s)
{
	lineage_done(&s->source.lineage);
	s->newest = (struct backup){ 0 };
	s->trials = (struct trials){ 0 };
	s->listed = s->covered = false;
	s->list_ms = s->retry_ms = 0;
	*s->failure = '\0';
	json_decref(TAKE_PTR(s->properties));
}

static int prepare_repository(struct schedule *s, struct err *err)
{
	if (s->repo.config && *s->repo.identity)
		return 0;
	close_archive(s);
	repository_done(&s->repo);
	return repository_init(&s->repo, s->in, "archive.conf", err);
}

static void take_over_if_asked(struct schedule *s)
{
	_cleanup_json_ json_t *request = task_take_request(s->in, "take-over");
	struct err err = { 0 };

	if (request && owner_take_over(&s->repo, &err) == 0) {
		log_notice("this cluster has taken over %s", s->repo.place);
		close_archive(s);
	}
	if (request)
		task_answer(s->in, "take-over", request, &err);
}

/* Somebody has taken the repository over, or has deleted its backups. */
static bool has_lost_repository(struct schedule *s)
{
	_cleanup_(backups_done) struct backups backups = { 0 };
	int r = owner_check(&s->repo, NULL);

	if (r < 0 || !s->trouble.code || !s->newest.ended)
		return r == NOT_OWNER;
	return s->engine->list(&s->repo, &backups, NULL) == 0 && !backups.n;
}

static int tend_archive(struct schedule *s, struct err *err)
{
	uint32_t primary = (uint32_t)ju_int(s->duty, "primary", 0);
	int r = prepare_repository(s, err);

	if (r == 0 && is_primary(s))
		take_over_if_asked(s);
	free(TAKE_PTR(s->mark));
	r = r ?: place_read_mark(&s->repo, &s->mark, err);
	if (r == 0 && !ju_bool(s->duty, "archives", false))
		return s->engine->stand_by && primary ? s->engine->stand_by(&s->repo, primary, err) : 0;
	if (r == 0 && s->source.lineage.n && (s->trouble.code || is_list_due(s)) && has_lost_repository(s))
		close_archive(s);
	if (r == 0 && !s->source.lineage.n)
		r = open_archive(s, err);
	if (r == NOT_OWNER && s->engine->drop_log)
		s->engine->drop_log(s->in);
	if (r == 0 && !s->flush && is_primary(s) && (s->flush = task_take_request(s->in, "flush")))
		r = s->engine->finish_file(s->in, err);
	return r ?: s->engine->archive(&s->repo, &s->source, err);
}

static int read_list(struct schedule *s, struct err *err)
{
	_cleanup_(backups_done) struct backups backups = { 0 };
	int r = repository_list(&s->repo, &backups, err);
	const struct backup *newest = NULL;

	for (size_t i = 0; i < backups.n; i++)
		if (source_has(&s->source, &backups.v[i]))
			newest = &backups.v[i];
	if (r == 0 && newest)
		r = s->engine->has_log_since(&s->repo, &s->source, newest, err);
	if (r < 0)
		return r;
	s->newest = newest ? *newest : (struct backup){ 0 };
	s->covered = r == 1;
	s->has_gap &= !s->covered;
	s->needs_full =
		!s->engine->has_differential || !s->covered || newest != &backups.v[backups.n - 1] ||
		backups_need_full(&backups, realtime_ms() / 1000, duration_s(s->in, "Backup_interval"));
	trials_survey(&s->trials, &backups, &s->source, oldest_to_keep(s->in));
	s->listed = true;
	s->list_ms = monotonic_ms() + LIST_MS;
	return 0;
}

static void notice_dropped_log(struct schedule *s)
{
	_cleanup_json_ json_t *backlog = run_file_read(s->in, "backlog", "report");

	if (!is_primary(s) || ju_int(backlog, "dropped_ms", 0) <= s->dropped_ms)
		return;
	s->dropped_ms = ju_int(backlog, "dropped_ms", 0);
	s->has_gap = true;
	s->covered = false;
	s->list_ms = 0;
}

static void store_properties(struct schedule *s)
{
	if (monotonic_ms() < s->store_ms)
		return;
	s->unstored.code = properties_store(&s->repo, &s->properties, &s->unstored);
	s->store_ms = s->unstored.code ? monotonic_ms() + OPEN_MS : 0;
}

/* ---- backups ---- */

static void tell_time(struct repository *repo)
{
	const int64_t *began_ms = repo->tick_data;

	task_progress("copying the data, for %" PRId64 " s", (monotonic_ms() - *began_ms) / 1000);
}

/* The schedule, as the task of a backup has inherited it. */
static struct schedule *inherited;

static int take_backup(struct instance *in, const json_t *request, struct err *err)
{
	_cleanup_(backups_done) struct backups backups = { 0 };
	struct schedule *s = inherited;
	int64_t began_ms = monotonic_ms();
	size_t expired;
	int r;

	s->repo.tick = tell_time;
	s->repo.tick_data = &began_ms;
	r = owner_check(&s->repo, err) ?: claim_major(s, err);
	r = r ?: s->engine->take(&s->repo, &s->source, s->needs_full || ju_bool(request, "full", false), err);
	s->repo.tick = NULL;
	r = r ?: repository_list(&s->repo, &backups, err);
	if (r == 0 && backups.n && backups.v[backups.n - 1].has_bad_pages)
		return err_set(err, -EUCLEAN, DAMAGED_TEXT, backups.v[backups.n - 1].label);
	/* Backup_keep may have been raised during the backup.  Delete nothing if it cannot be read. */
	if (r < 0 || method_load(in->m, NULL) < 0)
		return r;
	expired = backups_expired(&backups, oldest_to_keep(in));
	if (!expired)
		return 0;
	task_progress("deleting %zu old backups", expired);
	r = owner_check(&s->repo, err) ?: s->engine->expire(&s->repo, &backups, expired, err);
	return r < 0 ? err_prefix(err, r, "the backup is good, but old ones cannot be deleted") : 0;
}

static void notice_end_of_backup(struct schedule *s)
{
	_cleanup_json_ json_t *report = NULL;

	if (!s->backup || !task_has_ended(&s->backup))
		return;
	report = task_report(s->in, "backup");
	*s->failure = '\0';
	if (!streq(ju_str(report, "state", ""), "done"))
		finding_add(s->failure, "the last backup has failed: %s", ju_str(report, "text", ""));
	s->retry_ms = *s->failure ? monotonic_ms() + RETRY_MS : 0;
	s->list_ms = 0;
}

static void begin_backup(struct schedule *s)
{
	_cleanup_json_ json_t *request = task_take_request(s->in, "backup");
	bool is_old = realtime_ms() / 1000 - s->newest.began >= duration_s(s->in, "Backup_interval");

	if (s->covered && ju_bool(request, "if_needed", false)) {
		task_answer(s->in, "backup", request, &(struct err){ 0 });
		return;
	}
	if (!request && ((s->covered && !is_old) || monotonic_ms() < s->retry_ms))
		return;
	if (s->newest.ended && !s->covered)
		log_warn("the archive has a gap in the WAL or binlog since the backup %s, so a full backup "
			 "begins",
			 s->newest.label);
	inherited = s;
	s->backup = task_start(s->in, "backup", take_backup, request);
}

/* ---- the loop ---- */

/* An operation goes on in a cluster that takes no backups. */
static void refuse_request(const struct schedule *s, const char *name)
{
	_cleanup_json_ json_t *request = task_take_request(s->in, name);
	bool is_foreign = s->trouble.code == NOT_OWNER;
	struct err why = { 0 };

	if (!is_primary(s))
		(void)err_set(&why, -EPERM, "this node is not the primary any more; run the command again");
	else if (is_foreign && ju_bool(request, "if_needed", false))
		text_printf(why.text, sizeof why.text, "Warning: %s.", s->trouble.text);
	else if (!is_foreign || streq(name, "backup"))
		why = s->trouble;
	if (request)
		task_answer(s->in, name, request, &why);
}

static void refuse_requests(const struct schedule *s)
{
	refuse_request(s, "flush");
	if (!s->backup)
		refuse_request(s, "backup");
	if (!is_primary(s) || !s->repo.config)
		refuse_request(s, "take-over");
}

static enum archive_state state_of_archive(const struct schedule *s)
{
	if (s->trouble.code)
		return s->trouble.code == -EAGAIN     ? ARCHIVE_OFF
		       : s->trouble.code == NOT_OWNER ? ARCHIVE_FOREIGN
						      : ARCHIVE_FAILING;
	return s->listed || !is_primary(s) ? ARCHIVE_OK : ARCHIVE_UNKNOWN;
}

static void write_report(const struct schedule *s)
{
	char problem[FINDING_BYTES] = "";
	_cleanup_json_ json_t *report = NULL;

	if (s->has_gap)
		finding_add(problem, "WAL was discarded before it was archived, so the later commits need a "
				     "new full backup");
	if (s->trouble.code == NOT_OWNER)
		finding_add(problem, "%s", s->trouble.text);
	else if (s->trouble.code)
		finding_add(problem, "the log is not archived: %s", s->trouble.text);
	else if (s->listed && !s->newest.ended)
		finding_add(problem, "there is no backup yet");
	else if (s->listed && !s->covered)
		finding_add(problem, "the archive has a gap since the last backup");
	else if (s->unstored.code)
		finding_add(problem, "the repository lacks the present properties: %s", s->unstored.text);
	trials_add_problems(&s->trials, s->in, problem);
	finding_add(problem, "%s", s->newest.has_bad_pages ? "" : s->failure);
	restore_find_remains(s->in, problem);
	report = ju_pack("{sI,sI,ss,ss,ss,sI}", "since_ms", (json_int_t)ju_int(s->duty, "since_ms", 0),
			 "at_ms", (json_int_t)monotonic_ms(), "archive",
			 archive_state_name(state_of_archive(s)), "problem", problem, "mark", s->mark ?: "",
			 "backup_at", (json_int_t)s->trials.good_at);
	ju_set_int(report, "restored_at", s->trials.proved.trial.at);
	ju_set_int(report, "restore_seconds", s->trials.proved.trial.seconds);
	ju_set_str(report, "untried", s->trials.untried);
	run_file_write(s->in, "archive", "report", report);
}

static void run_round(struct schedule *s)
{
	_cleanup_json_ json_t *relist = task_take_request(s->in, "relist");
	struct err err = { 0 };
	int r;

	s->list_ms = relist ? 0 : s->list_ms;
	notice_end_of_backup(s);
	notice_dropped_log(s);
	r = tend_archive(s, &err);
	s->drained = r == 1;
	if (r >= 0 && is_list_due(s))
		r = read_list(s, &err);
	if (r < 0 && !streq(err.text, s->trouble.code ? s->trouble.text : ""))
		log_err("the log is not archived: %s", err.text);
	s->trouble = r < 0 ? err : (struct err){ 0 };
	s->list_ms = r < 0 ? 0 : s->list_ms;
	if (s->flush && (s->drained || r < 0)) {
		task_answer(s->in, "flush", s->flush, &s->trouble);
		json_decref(TAKE_PTR(s->flush));
	}
	if (r >= 0 && is_primary(s)) {
		store_properties(s);
		trials_begin_if_due(&s->trials, s->in);
	}
	write_report(s);
	if (relist)
		task_answer(s->in, "relist", relist, &(struct err){ 0 });
	if (r < 0 || !is_primary(s))
		refuse_requests(s);
	else if (!s->backup)
		begin_backup(s);
}

int schedule_run(struct instance *in, const json_t *request, struct err *err)
{
	struct schedule s = { .in = in, .engine = in->db->backups, .duty = request };

	in->server = (pid_t)ju_int(request, "server", 0);
	for (;; (void)poll(NULL, 0, s.trouble.code ? OPEN_MS : ROUND_MS)) {
		(void)method_load(in->m, NULL); /* the last properties will do */
		run_round(&s);
	}
}
