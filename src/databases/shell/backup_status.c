/* What the keeper says about the backups.  It only reads the reports of the archiver, in run_dir. */
#include <inttypes.h>

#include "base/clock.h"
#include "databases/backups/backup.h"
#include "databases/shell/keeper.h"

#define SILENT_MS	60000
#define LEAST_OVERDUE_S 60

static void set_value(struct instance *in, const char *name, const char *text)
{
	if (*text)
		ju_set_str(in->values, name, text);
	else
		(void)json_object_del(in->values, name);
}

/* The backup that is due needs time, so one more interval may pass. */
static void check_age(const struct instance *in, int64_t backup_at, struct findings *found)
{
	int64_t interval_s = duration_parse(method_str(in->m, "Backup_interval", ""));
	_cleanup_free_ char *when = NULL;

	if (!backup_at ||
	    realtime_ms() / 1000 - backup_at < interval_s + MAX(interval_s, (int64_t)LEAST_OVERDUE_S))
		return;
	when = time_text(backup_at);
	finding_add(found->problem, "the last good backup is of %s; take one with cluster database backup",
		    when);
}

static void compare_marks(const struct keeper *k, const char *own, struct findings *found)
{
	const char *theirs = k->replica.node ? node_value(k, k->replica.node, "backup_mark") : "";

	if (*own && *theirs && !streq(own, theirs))
		finding_add(found->problem, "%s is another directory than on %s; mount the same one",
			    method_str(k->in->m, "Backup", ""), k->in->names[k->replica.node]);
}

static const char *running_task(const struct instance *in)
{
	return task_is_running(in, "restore") ? "restore" : task_is_running(in, "backup") ? "backup" : "";
}

void backup_add_status(struct keeper *k, struct findings *found)
{
	struct instance *in = k->in;
	bool is_set = backup_is_active(in), is_primary = is_set && k->primary.term;
	_cleanup_json_ json_t *report = is_set ? run_file_read(in, "archive", "report") : NULL;
	_cleanup_free_ char *backup_at = NULL;
	bool is_fresh;

	if (is_set && !k->has_archiver)
		k->has_archiver = archiver_start(in->m, NULL) == 0;
	if (ju_int(report, "since_ms", 0) != k->report.since_ms)
		json_decref(TAKE_PTR(report));
	k->archiver_heard_ms = is_set ? MAX(k->archiver_heard_ms, ju_int(report, "at_ms", 0)) : k->now_ms;
	is_fresh = k->now_ms - MAX(k->archiver_heard_ms, k->report.since_ms) < SILENT_MS;
	if (!is_fresh && k->report.server)
		finding_add(found->problem, "%s has not answered for a minute",
			    method_str(in->m, "Backup", ""));
	finding_add(found->problem, "%s", ju_str(report, "problem", ""));
	check_age(in, ju_int(report, "backup_at", 0), found);
	compare_marks(k, ju_str(report, "mark", ""), found);

	backup_at = xasprintf("%.0" PRId64, ju_int(report, "backup_at", 0)); /* 0 gives "" */
	set_value(in, "archive",
		  !is_primary ? ""
		  : is_fresh  ? ju_str(report, "archive", "unknown")
			      : "unknown");
	set_value(in, "backup_at", backup_at);
	set_value(in, "backup_mark", is_primary ? ju_str(report, "mark", "") : "");
	set_value(in, "backup_task", is_set ? running_task(in) : "");
}
