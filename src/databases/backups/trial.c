/* The trial of a backup on this node: a recovery in DATA_DIR.trial, and the checks of the server.
 * src/operations/databases/verify.c asks for it. */
#include <errno.h>
#include <inttypes.h>
#include <linux/ioprio.h>
#include <sys/resource.h>
#include <sys/syscall.h>

#include "base/clock.h"
#include "base/log.h"
#include "databases/backups/backup.h"

#define RESERVE_MAX_BYTES (UINT64_C(4) << 30)
#define TRIES		  2 /* one failure may come from an outage of the store */
#define UNCHECKED	  "was restored, but a check could not run"

char *trial_dir(const struct instance *in)
{
	return xasprintf("%s.trial", in->data_dir);
}

/* The running server needs this much of the disk. */
static uint64_t reserve_bytes(const struct instance *in)
{
	return MIN(recovery_room(in).size / 10, RESERVE_MAX_BYTES);
}

bool trial_fills_disk(const struct instance *in)
{
	return recovery_room(in).free < reserve_bytes(in) / 2;
}

/* In the idle class of I/O, it could hold a lock of the file system for long. */
static void lower_priority(void)
{
	(void)setpriority(PRIO_PROCESS, 0, 19);
	(void)syscall(SYS_ioprio_set, IOPRIO_WHO_PROCESS, 0, IOPRIO_PRIO_VALUE(IOPRIO_CLASS_BE, 7));
}

static enum verdict try_backup(struct repository *repo, struct recovery *plan, int64_t *ret_seconds,
			       struct err *err)
{
	struct instance *in = repo->in;
	int64_t began_ms = monotonic_ms();
	int r;

	if (in->db->backups->check_recovery(in, &plan->backup, err) < 0 ||
	    recovery_check_room(in, plan->backup.bytes + reserve_bytes(in), err) < 0)
		return VERDICT_SKIPPED;
	plan->major = lineage_major(&plan->lineage) + 1;
	r = recovery_run(repo, plan, err);
	*ret_seconds = (monotonic_ms() - began_ms) / 1000 + 1;
	if (r == 0) {
		task_progress("checking the data");
		r = in->db->backups->check_data(repo, plan, err);
	}
	if (r == 0 && plan->backup.has_bad_pages)
		r = err_set(err, -EUCLEAN, "pages had wrong checksums when it was taken");
	err->code = r;
	if (r == -ENOSPC || r == -ENOTSUP || r == -ENOEXEC)
		return VERDICT_SKIPPED;
	return r == 0 ? VERDICT_PROVED : r == -EUCLEAN ? VERDICT_DAMAGED : VERDICT_FAILED;
}

/* The cause of a failure may quote data, so the ledger does not get it. */
static int conclude(struct repository *repo, const char *label, struct trial_result *result,
		    const struct err *why, struct err *err)
{
	static const char *const outcomes[] = { [VERDICT_SKIPPED] = "was not tried",
						[VERDICT_FAILED] = "cannot be restored",
						[VERDICT_DAMAGED] = "has damaged data" };
	const struct instance *in = repo->in;
	int r;

	result->at = realtime_ms() / 1000;
	if (result->verdict == VERDICT_SKIPPED)
		text_printf(result->why, sizeof result->why, "on %s, %s", in->names[in->self],
			    why->code == -ENOEXEC ? "it " UNCHECKED "; cluster database verify says why"
						  : why->text);
	r = ledger_note_trial(repo, label, result, err);
	if (result->verdict != VERDICT_PROVED)
		return err_set(err, -EIO, "the backup %s %s: %s", label,
			       why->code == -ENOEXEC ? UNCHECKED : outcomes[result->verdict], why->text);
	task_remark("The backup %s was restored in %" PRId64 " s, and has passed the checks.", label,
		    result->seconds);
	return r == 0 || r == NOT_OWNER ? 0
					: err_prefix(err, r, "the backup is good, but that cannot be noted");
}

int trial_run(struct instance *in, const json_t *request, struct err *err)
{
	_cleanup_(repository_done) struct repository repo = { .in = in };
	_cleanup_free_ char *dir = trial_dir(in);
	_cleanup_(recovery_done) struct recovery plan = { 0 };
	struct trial_result result = { VERDICT_FAILED };
	struct err why = { 0 };
	int r;

	lower_priority();
	r = repository_remove_dir(&repo, dir, err);
	if (r < 0 || streq(ju_str(request, "do", ""), "end-trial"))
		return r;
	r = repository_init(&repo, in, "restore.conf", &why);
	if (r < 0)
		return err_set(err, r, "%s", why.text);
	for (int i = 0; i < TRIES && result.verdict == VERDICT_FAILED; i++) {
		if (i)
			log_warn("the backup %s is tried again", plan.backup.label);
		recovery_done(&plan);
		plan = (struct recovery){ .dir = dir, .is_trial = true };
		r = repository_plan(&repo, RESTORE_TO_END, ju_str(request, "backup", NEWEST_BACKUP), &plan,
				    &why);
		if (!*plan.backup.label)
			return err_set(err, r, "%s", why.text);
		if (r == 0)
			result.verdict = try_backup(&repo, &plan, &result.seconds, &why);
		(void)repository_remove_dir(&repo, dir, NULL); /* the next trial reports that */
	}
	return conclude(&repo, plan.backup.label, &result, &why, err);
}
