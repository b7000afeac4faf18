#include "compat/foreign/unit_monitor.h"

#include <errno.h>

#include "api/dsdl/command.h"
#include "api/monitor/monitor.h"
#include "base/json.h"
#include "base/log.h"
#include "compat/foreign/methods.h"
#include "compat/foreign/packages.h"
#include "compat/foreign/unit_daemon.h"
#include "compat/foreign/unit_health.h"
#include "compat/foreign/unit_parking.h"

#define PACKAGES_LOOK_MS 250

struct watch {
	struct scds *s;
	struct unit *unit;
	struct verdict verdict;
	struct inspection found;
	struct unit_daemon daemon;
};

static void report_online(struct watch *w)
{
	_cleanup_json_ json_t *values = NULL;
	_cleanup_free_ char *text = NULL;

	outage_note(&w->s->m, false);
	unit_inspect(w->unit, &w->s->m, &w->found);
	text = inspection_text(&w->found);
	values = inspection_values(&w->found, &w->s->m);
	if (!streq(text, w->verdict.text))
		method_publish(&w->s->m, SCHA_RSSTATUS_OK, text, NULL, values);
	w->verdict = (struct verdict){ 0 };
	text_printf(w->verdict.text, sizeof w->verdict.text, "%s", text);
}

static void run_probe(void *ctx, int64_t timeout_ms, struct probe_result *ret)
{
	struct watch *w = ctx;
	struct err why = { 0 };

	ret->weight = unit_probe_once(w->s, (int)((timeout_ms + 999) / 1000), &why);
	ret->outcome = probe_outcome_of(ret->weight, why.code == -ETIMEDOUT);
	text_printf(ret->cause, sizeof ret->cause, "%s", why.text);
	if (ret->weight && unit_probe_is_blind(w->s))
		*ret = (struct probe_result){ PROBE_BLIND };
}

/* A probe that meets "systemctl restart" does not count. */
static scha_err_t count(void *ctx, const struct probe_result *result, bool is_anew)
{
	struct watch *w = ctx;

	if (is_anew)
		*w->verdict.text = '\0';
	if (result->outcome == PROBE_BLIND)
		verdict_report(&w->verdict, w->s, SCHA_RSSTATUS_UNKNOWN, 0, PROBE_BLIND_TEXT);
	else if (result->weight == 0)
		report_online(w);
	else if (unit_state(w->unit, NULL) == UNIT_UP)
		verdict_report(&w->verdict, w->s,
			       result->weight < SCDS_PROBE_COMPLETE_FAILURE ? SCHA_RSSTATUS_DEGRADED
									    : SCHA_RSSTATUS_FAULTED,
			       result->weight, result->cause);
	return w->verdict.retry_ms ? SCHA_ERR_FAIL : SCHA_ERR_NOERR;
}

/* "systemctl restart" is not a failure, unless it takes longer than Start_timeout.  is_due: the state is the
 * same as before, and its time is over.  Returns the next such time. */
static int64_t report_inactive(struct watch *w, enum unit_state state, bool is_due)
{
	_cleanup_free_ char *text = NULL;

	verdict_begin(w->s);
	w->s->has_ended = state == UNIT_DOWN;
	if (state == UNIT_CHANGING && !is_due) {
		verdict_report(&w->verdict, w->s, SCHA_RSSTATUS_DEGRADED, 0,
			       "systemd stops or restarts the unit.");
	} else {
		text = unit_describe(w->unit);
		verdict_report(&w->verdict, w->s, SCHA_RSSTATUS_FAULTED, SCDS_PROBE_COMPLETE_FAILURE, text);
	}
	w->s->has_ended = false;
	if (w->verdict.retry_ms)
		return clock_ms() + w->verdict.retry_ms;
	return state == UNIT_CHANGING ? foreign_deadline(w->s, "Start_timeout", 100) : UNIT_NO_END;
}

/* A package stops its unit before it replaces the files, and does not start a disabled one afterwards.  That
 * is no failure, and the unit must not run half installed.  Another node can run it, if that takes too long.
 */
static int await_packages(struct watch *w, struct err *err)
{
	const struct method *m = &w->s->m;
	int64_t end_ms = foreign_deadline(w->s, "Start_timeout", 100);
	int64_t move_ms = outage_is_limited(m) ? MIN(clock_ms() + outage_decision_ms(m), end_ms) : end_ms;
	int state = UNIT_DOWN;

	verdict_report(
		&w->verdict, w->s, SCHA_RSSTATUS_FAULTED, 0,
		"The unit was stopped while packages are being installed. It starts when they are done.");
	while (state == UNIT_DOWN && packages_are_changing()) {
		int64_t now_ms = clock_ms();
		int r;

		if (now_ms >= move_ms) {
			move_ms = UNIT_NO_END;
			(void)scds_failover_rg((scds_handle_t)w->s); /* after a refusal it goes on waiting */
		}
		if (now_ms >= end_ms)
			return 0;
		r = unit_wait(w->unit, -1, now_ms + PACKAGES_LOOK_MS, err);
		state = r < 0 && r != -ETIMEDOUT ? r : unit_state(w->unit, err);
	}
	if (state != UNIT_DOWN)
		return MIN(state, 0);
	log_notice("The packages are installed: starting the unit.");
	/* After an error the unit stays down, and that counts as its failure. */
	(void)unit_call(w->unit, "StartUnit", NULL, NULL, "ss", w->unit->wrapper ?: w->unit->name, "replace");
	return 0;
}

/* A crash is a failure, whatever else goes on.  But many servers exit with an error when they are stopped. */
static bool was_stopped_for_packages(struct unit *unit, bool had_stop_job)
{
	_cleanup_free_ char *result = packages_are_changing() ? unit_kind_property(unit, "Result") : NULL;

	return result && (streq(result, "success") || had_stop_job);
}

/* Returns when the unit is active: 1 if it was not. */
static int await_active(struct watch *w, struct err *err)
{
	int64_t due_ms = UNIT_NO_END;
	int last = UNIT_UP, state;
	bool had_stop_job = false;

	for (; (state = unit_state(w->unit, err)) >= 0 && state != UNIT_UP; last = state) {
		int r;

		if (state == UNIT_DOWN && last != UNIT_DOWN &&
		    was_stopped_for_packages(w->unit, had_stop_job)) {
			r = await_packages(w, err);
			if (r < 0)
				return r;
			due_ms = 0; /* if it is still down, that is a failure */
			had_stop_job = false;
			continue;
		}
		had_stop_job = unit_is_stopping(w->unit);
		if (state != last || clock_ms() >= due_ms)
			due_ms = report_inactive(w, state, state == last);
		r = unit_wait(w->unit, -1, due_ms, err);
		if (r < 0 && r != -ETIMEDOUT)
			return r;
	}
	if (state < 0)
		return state;
	if (unit_cover(w->unit, err) < 0)
		log_warn("%s", err->text);
	unit_set_owner(w->unit, w->s->m.rs);
	if (last != UNIT_UP) {
		w->daemon = (struct unit_daemon){ 0 };
		report_online(w);
	}
	return last != UNIT_UP;
}

/* Only with an Outage_limit: the loop then wakes every few seconds. */
static enum wake look_at_daemon(struct watch *w)
{
	_cleanup_free_ char *text = NULL;

	if (!outage_is_limited(&w->s->m) || !unit_daemon_has_died(w->unit, &w->daemon))
		return WAKE_DUE;
	text = xasprintf("unit %s is active, but its daemon has ended", w->unit->name);
	w->s->has_ended = true;
	verdict_report(&w->verdict, w->s, SCHA_RSSTATUS_FAULTED, SCDS_PROBE_COMPLETE_FAILURE, text);
	w->s->has_ended = false;
	return w->verdict.retry_ms ? WAKE_REFUSED : WAKE_ENDED;
}

static int await_unit(void *ctx, int fd, int64_t end_ms, struct err *err)
{
	struct watch *w = ctx;
	int r;

	do
		r = unit_wait(w->unit, fd, end_ms, err) ?: await_active(w, err);
	while (r == 0);
	return r == -ETIMEDOUT ? (int)look_at_daemon(w) : r < 0 ? r : WAKE_ENDED;
}

static char *cgroup(void *ctx)
{
	return unit_kind_property(((struct watch *)ctx)->unit, "ControlGroup");
}

int unit_monitor(struct unit *unit, struct scds *s, struct err *err)
{
	const char *command = method_str(&s->m, "Probe_command", "");
	_cleanup_free_ char *own = xstrdup(command); /* the properties are read again */
	struct watch w = { .s = s, .unit = unit };
	int r = await_active(&w, err);

	if (r < 0)
		return r;
	return monitor_loop(&(struct monitored){ .s = s,
						 .ctx = &w,
						 .kind = *own ? PROBE_COMMAND : PROBE_CONNECT,
						 .command = own,
						 .is_well = true,
						 .probe = run_probe,
						 .count = count,
						 .wait = await_unit,
						 .cgroup = cgroup },
			    err);
}
