/* The methods for systemd units.  systemd_types(5) describes their steps. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <systemd/sd-daemon.h>

#include "api/dsdl/standby.h"
#include "base/log.h"
#include "base/type_name.h"
#include "api/dsdl/command.h"
#include "compat/foreign/methods.h"
#include "compat/foreign/offline.h"
#include "compat/foreign/unit.h"
#include "compat/foreign/unit_guard.h"
#include "compat/foreign/unit_health.h"
#include "compat/foreign/unit_monitor.h"
#include "compat/foreign/unit_parking.h"

#define METHOD_PCT    90                /* share of a method's timeout for systemd; the rest is needed to report why it failed */
#define ORDERLY_PCT   75                /* share of Stop_timeout before the processes are killed */
#define PAUSE_MIN_MS  2                 /* between the probes of Start: a tenth of the time so far, within these limits */
#define PAUSE_MAX_MS  1000
#define TELL_AFTER_MS 10000             /* then the status says what Start waits for */

struct task { struct scds *s; int64_t end_ms, kill_ms; };
typedef int step_fn(struct unit *unit, const struct task *task, struct err *err);

/* Runs the step, and repeats it if systemd closes the connection.  Jobs outlive that, and systemd merges a repeated job with the first. */
static int with_unit(const struct task *task, step_fn *step, struct err *err)
{
	const char *name = type_name_after(task->s->m.rt, VENDOR_SYSTEMD);

	if (!name)
		return err_set(err, -EINVAL, "%s is not the type of a systemd unit", task->s->m.rt);
	for (;; (void)poll(NULL, 0, UNIT_RECONNECT_MS)) {
		_cleanup_(unit_done) struct unit unit;
		int r = unit_init_real(&unit, name, err);

		if (r == 0)
			r = step(&unit, task, err);
		if (r != -ECONNRESET || clock_ms() >= task->end_ms)
			return r;
	}
}

static int run_step(struct scds *s, const char *timeout, step_fn *step, struct err *err)
{
	return with_unit(&(struct task) { s, foreign_deadline(s, timeout, METHOD_PCT), foreign_deadline(s, timeout, ORDERLY_PCT) }, step, err);
}

static int fail_with_state(struct unit *unit, const char *what, struct err *err)
{
	_cleanup_free_ char *state = unit_describe(unit);

	return err_set(err, -EIO, "%s: %s", what, state);
}

static bool is_active(const struct scds *s, void *unit) { return unit_state(unit, NULL) == UNIT_UP; }

static void warn_of_parts(struct unit *unit)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 };
	_cleanup_free_ char *names = NULL;

	unit_parts(unit, &parts);
	names = strlist_join(&parts, ", ");
	if (parts.n)
		printf("caution: unit %s only groups other units, whose failure it does not notice. Make a resource of each instead: %s\n",
		       unit->name, names);
}

static int check_unit(struct unit *unit, const struct task *task, struct err *err)
{
	_cleanup_free_ char *load = unit_property(unit, "LoadState");
	const char *why_not;

	if (streq(load, "not-found"))
		return err_set(err, -EINVAL, "there is no unit %s; install it on each node of the group", unit->name);
	if (!streq(load, "loaded"))
		return err_set(err, -EINVAL, "systemd cannot load unit %s (%s); see \"systemctl status %s\"", unit->name, load, unit->name);
	warn_of_parts(unit);
	why_not = unit_why_unparkable(unit);
	if (why_not)
		printf("caution: unit %s cannot be frozen: %s. While it runs, its node does not park, and reboots after a short loss of the "
		       "interconnect; see systemd_types(5)\n", unit->name, why_not);
	return unit_check_not_enabled(unit, err) ?: unit_check_probe(task->s, err) ?: unit_check_state_directory(unit, task->s, err) ?:
	       offline_check(task->s, is_active, unit, err);
}

/* ---- Init, Boot and Fini ---- */

/* Start would do it, too, but a reload of systemd holds up all starts of the node. */
static int prepare_node(struct unit *unit, const struct task *task, struct err *err)
{
	const struct method *m = &task->s->m;
	int r = unit_guard_bypass(m, false, err) ?: unit_prepare(unit, m, err) ?: unit_state(unit, err);

	if (r < 0)
		return r;
	log_info("Unit %s is prepared.", unit->name);
	return r == UNIT_DOWN ? 0 : unit_guard_start(unit, m, err);
}

static int unprepare_node(struct unit *unit, const struct task *task, struct err *err)
{
	return unit_unprepare(unit, &task->s->m, err);
}

/* While systemd stops the cluster, Before= would make our job wait for the end of clusterd, which waits for us. */
static const char *job_mode(void)
{
	_cleanup_(unit_done) struct unit cluster;

	return unit_init(&cluster, CLUSTER_UNIT, NULL) == 0 && unit_is_stopping(&cluster) ? "ignore-dependencies" : "replace";
}

/* ---- Start and Stop ---- */

/* Most units are active before they listen. */
static int wait_serving(struct unit *unit, const struct task *task, struct err *err)
{
	bool told = false;

	for (int64_t began_ms = clock_ms(), end_ms = task->end_ms;;) {
		struct err why = { 0 };
		int64_t pause_ms;
		int state;

		if (unit_probe_once(task->s, (int)method_int(&task->s->m, "Probe_timeout", 30), &why) == 0) {
			if (told)
				method_status(&task->s->m, SCHA_RSSTATUS_OK, "");
			outage_note(&task->s->m, false);
			return 0;
		}
		if (unit_start_stalls(unit, task->s))
			return fail_with_state(unit, "the " OUTAGE_STALL_TEXT, err);
		if (scds_accept_failing_start(task->s))
			return 0;
		if (!told && (told = clock_ms() > began_ms + TELL_AFTER_MS))
			method_status(&task->s->m, SCHA_RSSTATUS_DEGRADED, why.text);
		state = unit_state(unit, err);
		if (state != UNIT_UP)
			return state < 0 ? state : fail_with_state(unit, "the unit does not stay active", err);
		pause_ms = MAX((clock_ms() - began_ms) / 10, (int64_t)PAUSE_MIN_MS);
		pause_ms = MIN(pause_ms, (int64_t)PAUSE_MAX_MS);
		if (outage_is_late(&task->s->m, clock_ms() + pause_ms, &end_ms))
			return fail_with_state(unit, why.text, err);
		(void)poll(NULL, 0, (int)pause_ms);
	}
}

static int run_start_job(struct unit *unit, const struct task *task, struct err *err)
{
	int r = unit_run_job(unit, "StartUnit", job_mode(), MIN(clock_ms() + OUTAGE_LOOK_MS, task->end_ms), err);
	int64_t end_ms = task->end_ms;

	while (r == -ETIMEDOUT && unit->job && !outage_is_late(&task->s->m, clock_ms(), &end_ms)) {
		if (unit_start_stalls(unit, task->s))
			return fail_with_state(unit, "the " OUTAGE_STALL_TEXT, err);
		r = unit_await_job(unit, MIN(clock_ms() + OUTAGE_LOOK_MS, end_ms), err);
	}
	return r;
}

/* "systemctl reload" needs an active wrapper.  The service does not, so errors do not count. */
static void start_wrapper(struct unit *unit, const struct task *task)
{
	_cleanup_(unit_done) struct unit wrapper = { 0 };

	if (unit->wrapper && unit_state(unit, NULL) == UNIT_UP && unit_init(&wrapper, unit->wrapper, NULL) == 0)
		(void)unit_run_job(&wrapper, "StartUnit", job_mode(), task->end_ms, NULL);
}

static int start_unit(struct unit *unit, const struct task *task, struct err *err)
{
	_cleanup_free_ char *what = NULL;
	int r = unit_prepare(unit, &task->s->m, err);

	if (r >= 0)
		r = unit_prepare_parking(unit, job_mode(), task->end_ms, err);
	if (r < 0)
		return r;
	unit_set_owner(unit, task->s->m.rs);
	standby_plumb(&task->s->m);
	if (unit_check_not_enabled(unit, err) < 0)
		log_warn("%s", err->text);      /* a refusal now would only leave the service down */
	(void)unit_call(unit, "ResetFailedUnit", NULL, NULL, "s", unit->name);  /* clears the start limit; fails if there is nothing to clear */
	outage_note(&task->s->m, true);         /* until it serves */
	r = unit_guard_bypass(&task->s->m, true, err) ?: run_start_job(unit, task, err);
	if (r >= 0 && streq(unit->job_result, "done"))
		start_wrapper(unit, task);
	(void)unit_guard_bypass(&task->s->m, false, NULL);
	unit_set_owner(unit, task->s->m.rs);    /* a unit outside a slice of its own had no cgroup before */
	if (r == -ETIMEDOUT)
		return fail_with_state(unit, "the start did not end within Start_timeout", err);
	if (r >= 0)
		r = unit_state(unit, err);
	if (r < 0 || r == UNIT_UP)
		return r < 0 ? r : wait_serving(unit, task, err);
	what = xasprintf("the start job ended as \"%s\"", unit->job_result);
	return fail_with_state(unit, streq(unit->job_result, "done") ? "the unit does not stay active" : what, err);
}

static int stop_unit(struct unit *unit, const struct task *task, struct err *err)
{
	int r = unit_state(unit, err);

	if (r < 0 || r == UNIT_DOWN)
		return MIN(r, 0);
	r = unit_run_job(unit, "StopUnit", job_mode(), MIN(clock_ms() + outage_grace_ms(&task->s->m, INT32_MAX), task->kill_ms), err);
	if (r == -ETIMEDOUT) {
		log_warn("Unit %s has not stopped in time; killing its processes.", unit->name);
		(void)unit_call(unit, "KillUnit", NULL, NULL, "ssi", unit->name, "all", SIGKILL);       /* the state below decides */
		r = unit_run_job(unit, "StopUnit", "ignore-dependencies", task->end_ms, err);
	}
	for (int64_t end_ms = task->end_ms; r == -ETIMEDOUT && unit->job && !outage_is_late(&task->s->m, MAX(clock_ms(), end_ms), &end_ms);)
		r = unit_await_job(unit, end_ms, err);
	if (r >= 0 || r == -ETIMEDOUT)
		r = unit_state(unit, err);
	return r < 0 || r == UNIT_DOWN ? MIN(r, 0) : fail_with_state(unit, "the stop has failed", err);
}

static int stop_and_uncover(struct unit *unit, const struct task *task, struct err *err)
{
	int r = stop_unit(unit, task, err);

	if (r == 0)
		unit_end_parking(unit, job_mode(), task->end_ms);
	return r;
}

/* The stop job of a wrapper ends before those of its parts. */
static int stop_with_parts(struct unit *unit, const struct task *task, struct err *err)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 };
	_cleanup_(unit_done) struct unit wrapper = { 0 };
	struct unit *whole = unit->wrapper ? &wrapper : unit;
	int r = unit->wrapper ? unit_init(&wrapper, unit->wrapper, err) : 0;

	(void)unit_guard_bypass(&task->s->m, false, NULL);      /* Start may have been killed */
	if (r == 0) {
		unit_parts(whole, &parts);
		r = stop_and_uncover(whole, task, err);
	}
	for (size_t i = 0; i < parts.n && r == 0; i++) {
		_cleanup_(unit_done) struct unit part;

		r = unit_init(&part, parts.v[i], err) ?: stop_and_uncover(&part, task, err);
	}
	standby_unplumb(&task->s->m);
	return r;
}

static int watch_unit(struct unit *unit, const struct task *task, struct err *err)
{
	return unit_monitor(unit, task->s, err);
}

static int unit_start(struct scds *s, struct err *err)    { return run_step(s, "Start_timeout", start_unit, err); }
static int unit_validate(struct scds *s, struct err *err) { return run_step(s, "Validate_timeout", check_unit, err); }
static int unit_probe(struct scds *s, struct err *err)    { return with_unit(&(struct task) { s, UNIT_NO_END }, watch_unit, err); }
/* Without systemd no unit can run, so there is nothing to undo. */
static int unit_stop(struct scds *s, struct err *err)     { return sd_booted() ? run_step(s, "Stop_timeout", stop_with_parts, err) : 0; }
static int unit_fini(struct scds *s, struct err *err)     { return sd_booted() ? run_step(s, "Fini_timeout", unprepare_node, err) : 0; }
static int unit_boot(struct scds *s, struct err *err)     { return sd_booted() ? run_step(s, "Boot_timeout", prepare_node, err) : 0; }

int main(int argc, char **argv)
{
	static const struct foreign_method methods[] = {
		{ "start", unit_start }, { "stop", unit_stop }, { "validate", unit_validate }, { "fini", unit_fini }, { "probe", unit_probe },
		{ "boot", unit_boot },
	};

	if (text_ends_with(argv[0], "_guard"))          /* it must work without the cluster */
		return unit_guard_main(argc, argv);
	return foreign_main(argc, argv, methods, ARRAY_SIZE(methods));
}
