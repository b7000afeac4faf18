/* Finds in the repository what a recovery needs. */
#include <errno.h>
#include <inttypes.h>

#include "databases/backups/backup.h"

/* ---- lineages ---- */

/* The highest major below `limit` that has a history; 0: none. */
static uint64_t major_below(const struct strlist *names, uint64_t limit)
{
	uint64_t found = 0;

	FOR_ALL(name, *names) {
		uint64_t major = text_ends_with(name, ".history") ? strtoull(name, NULL, 16) : 0;

		found = major < limit ? MAX(found, major) : found;
	}
	return found;
}

int repository_newest_major(struct repository *repo, const char *series, uint64_t *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int r = repo->in->db->backups->list_series(repo, series, &names, err);

	if (r == 0)
		*ret = major_below(&names, UINT64_MAX);
	return r;
}

int repository_read_lineage(struct repository *repo, const char *series, uint64_t major, struct lineage *ret,
			    struct err *err)
{
	_cleanup_free_ char *text = NULL;
	int r = major > 1 ? repo->in->db->backups->read_history(repo, series, major, &text, err) : 0;

	if (r == 0)
		lineage_parse(text ?: "", major, ret);
	return r;
}

/* A history is written before its log.  Without the last one, a recovery would end at an earlier failover. */
static int check_last_history(const struct repository *repo, const struct strlist *names, struct err *err)
{
	uint64_t last = major_below(names, UINT64_MAX) ?: 1;

	FOR_ALL(name, *names)
		if (repo->in->db->backups->major_of_log(name) > last)
			return err_set(err, -ENODATA,
				       "the archive lacks the history of timeline %" PRIu64
				       "; a backup writes it again, and --backup LABEL goes on without that "
				       "timeline",
				       repo->in->db->backups->major_of_log(name));
	return 0;
}

/* A later major replaces an earlier one, unless a restore lies between them: then they begin differently. */
static int find_last_lineage(struct repository *repo, const struct backup *backup, bool is_named,
			     struct lineage *ret, struct err *err)
{
	_cleanup_(lineage_done) struct lineage own = { 0 };
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int r = repo->in->db->backups->list_series(repo, backup->series, &names, err);

	r = r ?: is_named ? 0 : check_last_history(repo, &names, err);
	r = r ?: repository_read_lineage(repo, backup->series, backup->major, &own, err);
	for (uint64_t major = UINT64_MAX; r == 0;) {
		major = MAX(major_below(&names, major), backup->major);
		r = repository_read_lineage(repo, backup->series, major, ret, err);
		if (r == 0 && ret->v[0].major == own.v[0].major)
			return 0;
		lineage_done(ret);
	}
	return r;
}

/* ---- backups ---- */

static int refuse_time(const struct repository *repo, const struct backups *backups, struct err *err)
{
	_cleanup_free_ char *first = backups->n ? time_text(backups->v[0].ended + 1) : NULL;

	if (!first)
		return err_set(err, -ENOENT, "%s has no backup of this database", repo->place);
	return err_set(err, -ENOENT, "no usable backup has ended before that time; the earliest time is %s",
		       first);
}

static int refuse_label(const struct backups *backups, const char *label, struct err *err)
{
	for (size_t i = 0; i < backups->n; i++)
		if (streq(backups->v[i].label, label))
			return err_set(err, -ENOENT,
				       "the backup %s has ended after that time, or after a failover; name "
				       "an earlier one",
				       label);
	return err_set(err, -ENOENT, "there is no backup %s; see cluster database backup --list", label);
}

static bool leads_to_target(const struct recovery *plan, const struct backup *backup)
{
	return backup->ended < plan->to_us / 1000000 && streq(backup->series, plan->backup.series) &&
	       lineage_has(&plan->lineage, backup->major, backup->last);
}

/* A backup is passed over if its end was never acknowledged, so that the next primary did not have it. */
static int find_newest(struct repository *repo, const struct backups *backups, const char *label,
		       struct recovery *plan, struct err *err)
{
	for (size_t i = backups->n; i--;) {
		int r;

		if (backups->v[i].ended >= plan->to_us / 1000000 ||
		    (*label && !streq(backups->v[i].label, label)))
			continue;
		plan->backup = backups->v[i];
		r = find_last_lineage(repo, &plan->backup, *label != '\0', &plan->lineage, err);
		if (r < 0 || leads_to_target(plan, &plan->backup))
			return r;
		lineage_done(&plan->lineage);
	}
	return *label ? refuse_label(backups, label, err) : refuse_time(repo, backups, err);
}

static void add_spares(struct recovery *plan, const struct backups *backups, enum verdict from,
		       enum verdict to)
{
	for (size_t i = backups->n; i--;) {
		const struct backup *b = &backups->v[i];

		if (b->trial.verdict >= from && b->trial.verdict <= to && leads_to_target(plan, b) &&
		    (!plan->backup.unlogged || b->unlogged == plan->backup.unlogged))
			plan->spares.v[plan->spares.n++] = *b;
	}
}

/* A trial may have failed for log beyond the target, so its backup is the last resort. */
static int choose_best(struct recovery *plan, const struct backups *backups, struct err *err)
{
	plan->spares.v = xcalloc(backups->n, sizeof *plan->spares.v);
	add_spares(plan, backups, VERDICT_UNTRIED, VERDICT_PROVED);
	add_spares(plan, backups, VERDICT_FAILED, VERDICT_FAILED);
	if (!plan->spares.n)
		return err_set(err, -EUCLEAN,
			       "all backups for that time have damaged data; to use the newest one anyway, "
			       "add --backup %s",
			       plan->backup.label);
	plan->backup = plan->spares.v[0];
	memmove(plan->spares.v, plan->spares.v + 1, --plan->spares.n * sizeof *plan->spares.v);
	return 0;
}

static int64_t find_resumption(const struct recovery *plan, const struct backups *backups)
{
	for (const struct backup *b = backups->v; b < backups->v + backups->n; b++)
		if (b->ended >= plan->to_us / 1000000)
			return streq(b->series, plan->backup.series) &&
					       lineage_has(&plan->lineage, b->major, b->last)
				       ? 0
				       : b->ended;
	return 0;
}

int repository_plan(struct repository *repo, int64_t to_us, const char *label, struct recovery *ret,
		    struct err *err)
{
	_cleanup_(backups_done) struct backups backups = { 0 };
	_cleanup_free_ char *mark = NULL;
	int r = place_read_mark(repo, &mark, err) ?: repo->in->db->backups->list(repo, &backups, err);

	(void)ledger_read_trials(repo, &backups, NULL); /* a restore must work without them */
	ret->to_us = to_us;
	r = r ?: find_newest(repo, &backups, label ?: NEWEST_BACKUP, ret, err);
	ret->reach = ret->backup.last;
	ret->resumes = r == 0 ? find_resumption(ret, &backups) : 0;
	return r ?: label ? 0 : choose_best(ret, &backups, err);
}

int recovery_refuse_late_time(const struct recovery *plan, const char *end, struct err *err)
{
	_cleanup_free_ char *next = plan->resumes ? time_text(plan->resumes + 1) : NULL;

	if (!next)
		return err_set(
			err, -ENODATA,
			"the archive has no commit after that time%s; choose an earlier time, or --to latest",
			end);
	return err_set(err, -ENODATA,
		       "the archive has no later commit on the timeline of that time%s, because a restore or "
		       "an upgrade has ended it; choose an earlier time, or one from %s on",
		       end, next);
}

void recovery_done(struct recovery *recovery)
{
	lineage_done(&recovery->lineage);
	backups_done(&recovery->spares);
}
