/* The watchdog of the probe.  It speaks for a keeper that is silent, and ends an instance that stays sick. */
#include <arpa/inet.h>
#include <errno.h>
#include <signal.h>
#include <sys/wait.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/ask.h"
#include "api/lib/scha_act.h"
#include "api/monitor/witness.h"
#include "base/clock.h"
#include "base/disk_trial.h"
#include "base/log.h"
#include "base/portable.h"
#include "base/scan.h"
#include "databases/instance/control.h"
#include "databases/instance/health.h"
#include "databases/shell/probe.h"
#include "databases/shell/role.h"

#define TICK_MS		 250
#define KEEPER_GRACE_MS	 30000 /* beyond Probe_timeout: its own waits for the server are that long */
#define LEAST_TIMEOUT_MS 2000  /* of Probe_timeout */
#define ASK_MS		 1000
#define FREEZE_EXTRA_MS	 30000 /* Probe_timeout begins only when a freeze has lasted so long */

/* How long something has lasted.  It adds up pauses, so the time does not count in which the node stood
 * still. */
struct stopwatch {
	int64_t key, ms;
};

/* The judge of one ailment.  Its clock is a stopwatch. */
struct case_file {
	int64_t key;
	struct health_state health;
};

struct watchdog {
	struct instance *in;
	const char *role;
	struct keeper_report keeper;
	struct probe_report probe;
	struct stopwatch silence, overdue, disk, server, stopped;
	struct case_file disk_case, server_case, stopped_case;
	struct witness witness;
	pid_t worker, asker;
	int64_t paused_ms; /* before this look */
	int64_t ask_after_ms;
	int64_t slow_write_ms; /* when a write of the worker was last seen to take long */
};

/* key: the same while it lasts; 0: it is over.  began_ms may lie in the last pause. */
static void tick(const struct watchdog *w, struct stopwatch *watch, int64_t key, int64_t began_ms)
{
	int64_t age_ms = MAX(monotonic_ms() - began_ms, INT64_C(0));

	watch->ms = !key ? 0 : key == watch->key ? watch->ms + w->paused_ms : MIN(age_ms, w->paused_ms);
	watch->key = key;
}

static void publish_obstacle(const struct watchdog *w, struct instance_report *report, const char *why,
			     scha_rsstatus_t level, const char *text)
{
	_cleanup_json_ json_t *values = NULL;

	report->ready = SAID_NO;
	report->routine = level == SCHA_RSSTATUS_DEGRADED && report->serves != READERS_LAST;
	text_printf(report->obstacle, sizeof report->obstacle, "%s", why);
	text_printf(report->elected_by, sizeof report->elected_by, "%s", w->role);
	if (report->serves != READERS_LAST)
		report->serves = READERS_NO;
	values = report_write(report);
	(void)act_setstatus(w->in->m->rs, w->in->m->rg, NULL, level, text, values, NULL);
}

/* The keeper syncs several files in a row.  On a slow disk it is late, although the probe can write. */
static const char *why_keeper_is_late(const struct watchdog *w)
{
	bool is_slow = w->slow_write_ms && monotonic_ms() - w->slow_write_ms < HEALTH_FRESH_MS;

	return is_slow ? "its disk is slow" : "its keeper does not answer";
}

/* The keeper publishes again when it sees values that are not its own. */
static void speak_for_keeper(const struct watchdog *w)
{
	const struct method *m = w->in->m;
	const struct resource_instance *own = FIND(m->resource->nodes, node, w->in->names[w->in->self]);
	const struct ailment *ailment = probe_ailment(&w->probe, &w->keeper, monotonic_ms());
	bool busy = !ailment && !w->overdue.key;
	const char *why = ailment ? ailment->text : busy ? w->keeper.doing : why_keeper_is_late(w);
	struct instance_report report = report_read(own ? own->values : NULL);
	_cleanup_free_ char *text = xasprintf("%s: %s", busy ? "Not ready" : "Sick", why);

	report.silent_ms = ailment ? probe_silent_ms(&w->probe, monotonic_ms()) : 0;
	if (!own || !streq(report.obstacle, why) || !streq(own->message, text))
		publish_obstacle(w, &report, why, busy ? SCHA_RSSTATUS_DEGRADED : SCHA_RSSTATUS_FAULTED,
				 text);
}

/* Processes that wait for a disk end only later.  But they never run again, so the role may move at once. */
static void kill_instance(const struct watchdog *w, const char *why, const char *cause)
{
	_cleanup_free_ char *tag = pmf_tag_of(w->in->m->rg, w->in->m->rs, 0, "svc");
	_cleanup_free_ char *text = xasprintf("Sick: %s", why);

	log_err("the instance is killed: %s", cause);
	control_unlink(w->role);
	keeper_report_write(w->role, &(struct keeper_report){ 0 });
	(void)pmf_kill(tag, SIGKILL, 0, NULL);
	publish_obstacle(w, &(struct instance_report){ .role = INSTANCE_WAITING }, why, SCHA_RSSTATUS_FAULTED,
			 text);
}

/* threads: the states of the server's threads, which are added to the cause of the incident; may be NULL. */
static void replace(struct watchdog *w, const char *why, const char *threads, bool kills,
		    bool restart_may_help)
{
	_cleanup_free_ char *cause = threads ? xasprintf("%s; its threads: %s", why, threads) : xstrdup(why);
	_cleanup_shape_ const struct get_resource_reply *role = NULL;
	bool async = strieq(method_str(w->in->m, "Durability", ""), "ASYNC");

	w->disk = w->server = w->stopped = w->overdue = (struct stopwatch){ 0 };
	w->disk_case.key = w->server_case.key = w->stopped_case.key = 0;
	if (ASK_READ("GetResource", ju_pack("{ss}", "resource", w->role), get_resource_reply, &role, NULL) !=
	    SCHA_ERR_NOERR)
		return;
	if (w->keeper.primary && !role_may_recover(role))
		return;
	if (kills)
		kill_instance(w, why, cause);
	if (w->keeper.primary && !w->asker)
		w->asker = role_ask_to_move(role, cause, async && restart_may_help);
}

/* Probe_timeout bounds each excuse.  One that the user has chosen is also the patience. */
static struct health_config config_of(const struct method *m)
{
	int64_t timeout_ms = method_int(m, "Probe_timeout", 0) * 1000;
	bool is_fixed = method_has_chosen(m, "Probe_timeout");

	return (struct health_config){ &policy_of_evidence,
				       PROBE_REQUEST,
				       .limit_ms = timeout_ms,
				       .excuse_limit_ms = timeout_ms,
				       .start_ms = is_fixed ? timeout_ms : 0,
				       .timeout_ms = timeout_ms,
				       .has_data = true };
}

static void list_server(void *ctx, struct processes *ret)
{
	const struct watchdog *w = ctx;

	processes_add(ret, w->keeper.process);
	FOR_WORDS(child, "/proc/%1$d/task/%1$d/children", w->keeper.process)
		processes_add(ret, (pid_t)strtol(child, NULL, 10));
}

/* Tells the judge what the worker has reported.  code: as in struct ailment.  Returns the time. */
static int64_t update_case(struct case_file *file, const struct health_config *c,
			   const struct stopwatch *watch, int code)
{
	int64_t now_ms = 1 + watch->ms;

	if (file->key != watch->key) {
		health_init(&file->health, 1, 0);
		health_probe_began(&file->health, 1);
		file->key = watch->key;
	}
	health_probe_ended(&file->health, c, now_ms,
			   code && code != -ETIMEDOUT ? PROBE_FAILED : PROBE_SILENT);
	return now_ms;
}

static bool needs_cure(struct watchdog *w, struct case_file *file, const struct stopwatch *watch, int code,
		       enum work work)
{
	const struct health_config config = config_of(w->in->m);
	struct health_evidence e = { .work = work };
	struct health_verdict v;
	int64_t now_ms;

	if (watch->ms < LEAST_TIMEOUT_MS)
		return false;
	if (watch == &w->server && file->key != watch->key) {
		witness_done(&w->witness);
		w->witness = (struct witness){ list_server, w };
		port_set_add(&w->witness.tcp, htons((uint16_t)w->in->port));
	}
	now_ms = update_case(file, &config, watch, code);
	if (watch == &w->server)
		witness_look(&w->witness, &file->health, now_ms, true, &e);
	v = health_judge(&file->health, &config, now_ms, &e);
	w->ask_after_ms = MIN(w->ask_after_ms - monotonic_ms(), v.left_ms) + monotonic_ms();
	return v.action == HEALTH_CURE;
}

static void replace_server(struct watchdog *w, const char *why)
{
	_cleanup_(processes_done) struct processes list = { 0 };
	_cleanup_free_ char *threads = NULL;

	list_server(w, &list);
	threads = threads_describe(&list);
	replace(w, why, threads, true, true);
}

static bool has_ready_replica(const struct watchdog *w)
{
	FOR_ALL(on, w->in->m->resource->nodes)
		if (!streq(on->node, w->in->names[w->in->self]) && streq(on->state, "ONLINE") &&
		    report_read(on->values).ready == SAID_YES)
			return true;
	return false;
}

/* A snapshot thaws the file system again, and the server still answers what needs no write. */
static bool awaits_thaw(const struct watchdog *w)
{
	const struct health_config config = config_of(w->in->m);

	return !config.start_ms && monotonic_ms() - w->probe.disk.since_ms < FREEZE_EXTRA_MS &&
	       scan_waits_for_thaw(w->worker);
}

/* Virtual machines often share their storage.  If it stalls, no other instance is better off. */
static bool must_await_disk(const struct watchdog *w)
{
	bool stalls = disk_trial_ask().stalls || probe_disk_hangs(&w->probe, monotonic_ms());

	return stalls && (awaits_thaw(w) || !(w->keeper.primary && has_ready_replica(w)));
}

/* A replica counts only if it has been ready during the whole wait: its disk may return a moment earlier. */
static void restart_waits(struct watchdog *w)
{
	struct stopwatch *const watches[] = { &w->disk, &w->server, &w->overdue };

	for (size_t i = 0; i < ARRAY_SIZE(watches); i++)
		watches[i]->ms = MIN(watches[i]->ms, (int64_t)LEAST_TIMEOUT_MS);
	w->disk_case.key = w->server_case.key = 0;
}

/* A new server cannot mend a disk.  So a bad disk ends only a primary that another node may replace. */
static void act(struct watchdog *w)
{
	int64_t timeout_ms = method_int(w->in->m, "Probe_timeout", 0) * 1000;
	int disk_code = w->probe.disk.code;
	bool full = disk_code == -ENOSPC, disk_is_well = w->disk.ms < LEAST_TIMEOUT_MS;

	if (full && !w->keeper.members_are_fit)
		restart_waits(w);
	if (needs_cure(w, &w->disk_case, &w->disk, disk_code, disk_code ? WORK_NONE : WORK_FULL) &&
	    w->keeper.primary && (full ? w->keeper.members_are_fit : w->keeper.has_members))
		replace(w, w->probe.disk.text, NULL, !full || w->silence.ms >= HEALTH_FRESH_MS, false);
	else if (needs_cure(w, &w->server_case, &w->server, w->probe.server.code, WORK_NONE) && disk_is_well)
		replace_server(w, w->probe.server.text);
	else if (needs_cure(w, &w->stopped_case, &w->stopped, 0, WORK_STOPPED))
		replace_server(w, "the process of the server is stopped");
	else if (w->overdue.ms >= timeout_ms + KEEPER_GRACE_MS && disk_is_well)
		replace(w, "its keeper does not answer", NULL, true, true);
}

/* A server that starts or stops may take any time.  But not if a signal has stopped it. */
static bool is_stopped_meanwhile(const struct keeper_report *keeper)
{
	struct process_stat process;

	return keeper->process && !keeper->server && scan_process(keeper->process, &process) &&
	       process.state == 'T';
}

/* Returns the pause before the next look.  The watchdog acts only on a fault that has lasted 2 s. */
static int64_t look(struct watchdog *w)
{
	int64_t longest_ms, now_ms = monotonic_ms();

	w->keeper = keeper_report_read(w->role);
	w->probe = probe_report_read(w->role);
	tick(w, &w->silence, w->keeper.at_ms + 1, w->keeper.at_ms);
	tick(w, &w->overdue, now_ms > w->keeper.due_ms ? w->keeper.due_ms + 1 : 0, w->keeper.due_ms);
	tick(w, &w->disk, w->probe.disk.since_ms, w->probe.disk.since_ms);
	tick(w, &w->server,
	     w->keeper.server && w->probe.about_ms == w->keeper.since_ms ? w->probe.server.since_ms : 0,
	     w->probe.server.since_ms);
	tick(w, &w->stopped, is_stopped_meanwhile(&w->keeper) ? w->keeper.process : 0, now_ms);
	if (w->disk.ms >= DISK_STALL_MS)
		w->slow_write_ms = now_ms;
	if (w->asker && waitpid(w->asker, NULL, WNOHANG) != 0)
		w->asker = 0;
	longest_ms = MAX(w->disk.ms, w->server.ms);
	longest_ms = MAX(longest_ms, w->stopped.ms);
	longest_ms = MAX(longest_ms, w->silence.ms);
	if (w->server.key != w->server_case.key)
		witness_done(&w->witness);
	if (longest_ms < LEAST_TIMEOUT_MS)
		return w->keeper.server ? LEAST_TIMEOUT_MS - longest_ms : TICK_MS;
	if (now_ms < w->ask_after_ms || method_load(w->in->m, NULL) < 0)
		return TICK_MS;
	w->ask_after_ms = now_ms + ASK_MS;
	if (w->silence.ms >= HEALTH_FRESH_MS ||
	    (w->silence.ms >= LEAST_TIMEOUT_MS && probe_ailment(&w->probe, &w->keeper, monotonic_ms())))
		speak_for_keeper(w);
	if (must_await_disk(w))
		restart_waits(w);
	else
		act(w);
	return TICK_MS;
}

int watchdog_run(struct instance *in, struct err *err)
{
	_cleanup_free_ char *role = xstrdup(method_str(in->m, "Role", ""));
	struct watchdog w = { .in = in, .role = role };
	_cleanup_close_ int news = -1, ended = -1;
	pid_t self = getpid(), worker;

	(void)signal(SIGPIPE, SIG_IGN);
	worker = fork();
	if (worker < 0)
		return err_set(err, -errno, "cannot start the probe: %s", strerror(errno));
	if (worker == 0) {
		probe_run(in, self);
		_exit(0);
	}
	w.worker = worker;
	news = news_open(role);
	ended = pidfd_open(worker, 0);
	for (int64_t pause_ms = TICK_MS; waitpid(worker, NULL, WNOHANG) == 0;) {
		int64_t began_ms = monotonic_ms();

		news_await(news, ended, pause_ms);
		w.paused_ms = MIN(monotonic_ms() - began_ms, pause_ms);
		pause_ms = MIN(look(&w), (int64_t)(news < 0 ? TICK_MS : LEAST_TIMEOUT_MS));
	}
	return err_set(err, -ECHILD, "the worker of the probe has ended");
}
