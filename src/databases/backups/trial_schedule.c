/* The primary begins the operation "verify" after each full backup, and reports the verdicts. */
#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/slow_timer.h"
#include "databases/backups/backup.h"
#include "operations/databases/kinds.h"
#include "operations/driver.h"

#define LOOK_MS	   60000  /* also before the first try: a backup often follows a restore or a failover */
#define AGAIN_MS   600000 /* after a trial without a verdict */
#define SKIPPED_MS 3600000
#define RUNS	   "its trial has not ended yet"

static int64_t next_look_ms(void)
{
	return monotonic_ms() + slow_timer_ms("trial", LOOK_MS);
}

static bool is_due(const struct trials *t)
{
	return t->full.ended && t->judged.trial.verdict <= VERDICT_SKIPPED;
}

static void set_untried(struct trials *t, bool is_pending, const char *why)
{
	t->is_pending = is_pending;
	text_printf(t->untried, sizeof t->untried, "%s", why);
}

void trials_survey(struct trials *t, const struct backups *backups, const struct source *source,
		   int64_t oldest)
{
	const struct trials before = *t;

	*t = (struct trials){ .held = backups_outdated(backups, oldest) - backups_expired(backups, oldest),
			      .look_ms = is_due(&before) ? before.look_ms : next_look_ms() };
	for (const struct backup *b = backups->v; b < backups->v + backups->n; b++) {
		if (!source_has(source, b))
			continue;
		if (b->full || b->trial.verdict > VERDICT_SKIPPED || (b->trial.verdict && is_due(t)))
			t->judged = *b;
		t->full = b->full ? *b : t->full;
		t->proved = b->trial.verdict == VERDICT_PROVED ? *b : t->proved;
		t->good_at = backup_is_bad(b) ? t->good_at : b->ended;
	}
	if (t->judged.trial.verdict == VERDICT_SKIPPED)
		set_untried(t, false, t->judged.trial.why);
	else if (is_due(t) && is_due(&before))
		set_untried(t, before.is_pending, before.untried);
	else if (is_due(t))
		set_untried(t, true, "its trial begins within a minute");
}

static bool begin(const struct instance *in, const struct operation_driver *last, const char *goal)
{
	_cleanup_free_ char *cmd = xasprintf("cluster database verify %s", in->m->rs);
	_cleanup_json_ json_t *facts = verify_facts_json(&(struct verify_facts){ .of = in->m->rs });
	const struct operation_work work = {
		.goal = goal, .run = (int64_t)clock_ns(CLOCK_REALTIME), .cmd = cmd, .facts = facts
	};
	json_t *request =
		operation_begin_request(&operation_verify, last->scene.subject, &work, last->operation);

	return ask_cluster(ASK_CLUSTER("Request"), ju_pack("{so,ss}", "request", request, "cmd", cmd),
			   ASK_TIMEOUT_MS, NULL, NULL) == SCHA_ERR_NOERR;
}

void trials_begin_if_due(struct trials *t, const struct instance *in)
{
	_cleanup_(driver_done) struct operation_driver last = { .scene.subject =
									method_str(in->m, "Role", "") };
	bool was_skipped = t->judged.trial.verdict == VERDICT_SKIPPED, is_same;
	struct database_view db;

	if (!is_due(t) || monotonic_ms() < t->look_ms)
		return;
	t->look_ms = next_look_ms();
	if (driver_look(&last, NULL) < 0 ||
	    !database_view_find(last.scene.config, last.scene.status, in->m->rs, &db))
		return;
	is_same = streq(last.work->goal, t->full.label);
	if (operation_is_open(last.operation)) {
		set_untried(t, true, RUNS);
		return;
	}
	if (verify_obstacle(&db))
		set_untried(t, false, verify_obstacle(&db));
	else if (is_same && *last.operation->cancelled_by)
		set_untried(t, false, "its trial was cancelled");
	else if (is_same && realtime_ms() - last.operation->ended < (was_skipped ? SKIPPED_MS : AGAIN_MS))
		set_untried(t, false,
			    was_skipped ? t->judged.trial.why
					: "its trial was interrupted, and will be repeated");
	else if (begin(in, &last, t->full.label) && !was_skipped)
		set_untried(t, true, RUNS);
}

void trials_add_problems(const struct trials *t, const struct instance *in,
			 char problem[static FINDING_BYTES])
{
	if (t->judged.trial.verdict == VERDICT_DAMAGED)
		finding_add(problem, DAMAGED_TEXT, t->judged.label);
	if (t->judged.trial.verdict == VERDICT_FAILED)
		finding_add(
			problem,
			"the backup %s cannot be restored; see cluster operation wait %s, and take a new one",
			t->judged.label, method_str(in->m, "Role", ""));
	if (t->held && !t->is_pending)
		finding_add(problem, "%zu outdated %s space until a later one is proved", t->held,
			    t->held == 1 ? "backup holds" : "backups hold");
}
