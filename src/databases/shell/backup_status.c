/* What the keeper says about the backups.  It only reads the reports of the archiver, in run_dir. */
#include "base/clock.h"
#include "base/shapes/backups.h"
#include "databases/backups/backup.h"
#include "databases/shell/shell.h"

#define SILENT_MS	60000
#define LEAST_OVERDUE_S 60
#define LATE_S		120 /* for a file of the log to wait */
#define MEASURED_S	10  /* a younger backlog says little about its growth */
#define SOON_S		600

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

/* Two digits, because each change goes into the journal of every member. */
static struct figure rounded(int64_t number)
{
	int64_t step = 1;

	while (number >= 100 * step)
		step *= 10;
	return FIGURE(number / step * step);
}

static void check_backlog(struct instance *in, bool has_trouble, char *problem)
{
	_cleanup_json_ json_t *json = run_file_read(in, "backlog", "report"), *rescue_json = NULL;
	_cleanup_shape_ const struct backlog_report *backlog = backlog_report_read(json);
	_cleanup_shape_ const struct rescue_report *rescue = NULL;
	int64_t waited_s = backlog->waited_s, left_s = backlog->seconds_left;
	bool is_full = backlog->is_full;
	_cleanup_free_ char *left = NULL;

	if (!is_full && waited_s < (has_trouble || left_s < SOON_S ? MEASURED_S : LATE_S))
		return;
	in->report.backlog_bytes = rounded(backlog->bytes);
	in->report.backlog_seconds_left = rounded(left_s);
	left = backlog_time_text(left_s);
	rescue_json = run_file_read(in, "rescue", "report");
	rescue = rescue_report_read(rescue_json);
	if (is_full)
		finding_add(
			problem,
			"unarchived WAL has filled the disk; repair the archive, or set Backup_max_backlog");
	else
		finding_add(problem, "unarchived WAL %s in %s",
			    method_int(in->m, "Backup_max_backlog", 0) ? "is given up" : "fills the disk",
			    left);
	finding_add(problem, "%s", rescue->problem);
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
	_cleanup_json_ json_t *json = is_set ? run_file_read(in, "archive", "report") : NULL;
	_cleanup_shape_ const struct archive_report *last = archive_report_read(json);
	const struct archive_report *report = last->since_ms == s->pulse.since_ms ? last : &no_archive_report;
	int64_t now_ms = monotonic_ms();
	bool is_fresh;

	if (is_set && !s->has_archiver)
		s->has_archiver = archiver_start(in->m, NULL) == 0;
	s->archiver_heard_ms = is_set ? MAX(s->archiver_heard_ms, report->at_ms) : now_ms;
	is_fresh = now_ms - MAX(s->archiver_heard_ms, s->pulse.since_ms) < SILENT_MS;
	in->report.backlog_bytes = in->report.backlog_seconds_left = (struct figure){ 0 };
	if (is_set)
		check_backlog(in, archive_state_of(report->archive) == ARCHIVE_FAILING, problem);
	if (!is_fresh && s->pulse.server)
		finding_add(problem, "%s has not answered for a minute", method_str(in->m, "Backup", ""));
	finding_add(problem, "%s", report->problem);
	check_age(in, report->backup_at, problem);
	compare_marks(in, action, problem, report->mark);

	in->report.archive = !is_primary ? ARCHIVE_NONE : archive_state_of(is_fresh ? report->archive : "") ?: ARCHIVE_UNKNOWN;
	in->report.backup_at = report->backup_at;
	in->report.restored_at = report->restored_at;
	in->report.restore_seconds = report->restore_seconds;
	text_printf(in->report.untried, sizeof in->report.untried, "%s", report->untried);
	text_printf(in->report.backup_mark, sizeof in->report.backup_mark, "%s",
		    is_primary ? report->mark : "");
	in->report.backup_task = is_set ? running_task(in) : TASK_NONE;
}
