/* What the keeper says about the backups.  It only reads the reports of the archiver, in run_dir. */
#include "base/clock.h"
#include "databases/backups/backup.h"
#include "databases/shell/shell.h"

#define SILENT_MS	60000
#define LEAST_OVERDUE_S 60

/* The backup that is due needs time, so one more interval may pass. */
static void check_age(const struct instance *in, int64_t backup_at, char *problem)
{
	int64_t interval_s = duration_parse(method_str(in->m, "Backup_interval", ""));
	_cleanup_free_ char *when = NULL;

	if (!backup_at ||
	    realtime_ms() / 1000 - backup_at < interval_s + MAX(interval_s, (int64_t)LEAST_OVERDUE_S))
		return;
	when = time_text(backup_at);
	finding_add(problem, "the last good backup is of %s; take one with cluster database backup", when);
}

static void compare_marks(const struct instance *in, const struct keeper_action *action, char *problem,
			  const char *own)
{
	const char *theirs = action->report->backup_mark;

	if (*own && *theirs && !streq(own, theirs))
		finding_add(problem, "%s is another directory than on %s; mount the same one",
			    method_str(in->m, "Backup", ""), in->names[action->node]);
}

static enum backup_task running_task(const struct instance *in)
{
	return task_is_running(in, "restore")  ? TASK_RESTORE
	       : task_is_running(in, "backup") ? TASK_BACKUP
					       : TASK_NONE;
}

void backup_add_status(struct shell *s, const struct keeper_action *action,
		       char problem[static FINDING_BYTES])
{
	struct instance *in = s->in;
	bool is_set = backup_is_active(in), is_primary = is_set && s->pulse.primary && !s->pulse.leads;
	_cleanup_json_ json_t *report = is_set ? run_file_read(in, "archive", "report") : NULL;
	int64_t now_ms = monotonic_ms();
	bool is_fresh;

	if (is_set && !s->has_archiver)
		s->has_archiver = archiver_start(in->m, NULL) == 0;
	if (ju_int(report, "since_ms", 0) != s->pulse.since_ms)
		json_decref(TAKE_PTR(report));
	s->archiver_heard_ms = is_set ? MAX(s->archiver_heard_ms, ju_int(report, "at_ms", 0)) : now_ms;
	is_fresh = now_ms - MAX(s->archiver_heard_ms, s->pulse.since_ms) < SILENT_MS;
	if (!is_fresh && s->pulse.server)
		finding_add(problem, "%s has not answered for a minute", method_str(in->m, "Backup", ""));
	finding_add(problem, "%s", ju_str(report, "problem", ""));
	check_age(in, ju_int(report, "backup_at", 0), problem);
	compare_marks(in, action, problem, ju_str(report, "mark", ""));

	in->report.archive = !is_primary ? ARCHIVE_NONE : archive_state_of(is_fresh ? ju_str(report, "archive", "") : "") ?: ARCHIVE_UNKNOWN;
	in->report.backup_at = ju_int(report, "backup_at", 0);
	in->report.restored_at = ju_int(report, "restored_at", 0);
	in->report.restore_seconds = ju_int(report, "restore_seconds", 0);
	text_printf(in->report.untried, sizeof in->report.untried, "%s", ju_str(report, "untried", ""));
	text_printf(in->report.backup_mark, sizeof in->report.backup_mark, "%s",
		    is_primary ? ju_str(report, "mark", "") : "");
	in->report.backup_task = is_set ? running_task(in) : TASK_NONE;
}
