/* The watchdog of the probe.  It speaks for a keeper that is silent, and ends an instance that stays sick. */
#include <errno.h>
#include <signal.h>
#include <sys/wait.h>

#include "api/dsdl/pmf_client.h"
#include "api/lib/ask.h"
#include "api/lib/scha_act.h"
#include "base/clock.h"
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

/* How long something has lasted.  It adds up pauses, so the time does not count in which the node stood
 * still. */
struct stopwatch {
	int64_t key, ms;
};

struct watchdog {
	struct instance *in;
	const char *role;
	struct keeper_report keeper;
	struct probe_report probe;
	struct stopwatch silence, overdue, disk, server, stopped;
	pid_t asker;
	int64_t paused_ms; /* before this look */
	int64_t ask_after_ms;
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

/* The keeper publishes again when it sees values that are not its own. */
static void speak_for_keeper(const struct watchdog *w)
{
	const struct method *m = w->in->m;
	const struct resource_instance *own = FIND(m->resource->nodes, node, w->in->names[w->in->self]);
	const struct ailment *ailment = probe_ailment(&w->probe, &w->keeper, monotonic_ms());
	bool busy = !ailment && !w->overdue.key;
	const char *why = ailment ? ailment->text : busy ? w->keeper.doing : "its keeper does not answer";
	struct instance_report report = report_read(own ? own->values : NULL);
	_cleanup_free_ char *text = xasprintf("%s: %s", busy ? "Not ready" : "Sick", why);

	if (!own || !streq(report.obstacle, why) || !streq(own->message, text))
		publish_obstacle(w, &report, why, busy ? SCHA_RSSTATUS_DEGRADED : SCHA_RSSTATUS_FAULTED,
				 text);
}

/* Processes that wait for a disk end only later.  But they never run again, so the role may move at once. */
static void kill_instance(const struct watchdog *w, const char *why)
{
	_cleanup_free_ char *tag = pmf_tag_of(w->in->m->rg, w->in->m->rs, 0, "svc");
	_cleanup_free_ char *text = xasprintf("Sick: %s", why);

	log_err("the instance is killed: %s", why);
	control_unlink(w->role);
	keeper_report_write(w->role, &(struct keeper_report){ 0 });
	(void)pmf_kill(tag, SIGKILL, 0, NULL);
	publish_obstacle(w, &(struct instance_report){ .role = INSTANCE_WAITING }, why, SCHA_RSSTATUS_FAULTED,
			 text);
}

static void replace(struct watchdog *w, const char *why, bool kills, bool restart_may_help)
{
	_cleanup_shape_ const struct get_resource_reply *role = NULL;
	bool async = strieq(method_str(w->in->m, "Durability", ""), "ASYNC");

	w->disk = w->server = w->stopped = w->overdue = (struct stopwatch){ 0 };
	if (ASK_READ("GetResource", ju_pack("{ss}", "resource", w->role), get_resource_reply, &role, NULL) !=
	    SCHA_ERR_NOERR)
		return;
	if (w->keeper.primary && !role_may_recover(role))
		return;
	if (kills)
		kill_instance(w, why);
	if (w->keeper.primary && !w->asker)
		w->asker = role_ask_to_move(role, why, async && restart_may_help);
}

/* A new server cannot mend a disk.  So a bad disk ends only a primary that another node may replace. */
static void act(struct watchdog *w)
{
	int64_t timeout_ms = method_int(w->in->m, "Probe_timeout", 0) * 1000;
	bool full = w->probe.disk.code == -ENOSPC;

	if (w->disk.ms >= timeout_ms && w->keeper.primary &&
	    (full ? w->keeper.members_are_fit : w->keeper.has_members))
		replace(w, w->probe.disk.text, !full || w->silence.ms >= HEALTH_FRESH_MS, false);
	else if (w->server.ms >= timeout_ms && w->disk.ms < LEAST_TIMEOUT_MS)
		replace(w, w->probe.server.text, true, true);
	else if (w->stopped.ms >= timeout_ms)
		replace(w, "the process of the server is stopped", true, true);
	else if (w->overdue.ms >= timeout_ms + KEEPER_GRACE_MS && w->disk.ms < LEAST_TIMEOUT_MS)
		replace(w, "its keeper does not answer", true, true);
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
	if (w->asker && waitpid(w->asker, NULL, WNOHANG) != 0)
		w->asker = 0;
	longest_ms = MAX(w->disk.ms, w->server.ms);
	longest_ms = MAX(longest_ms, w->stopped.ms);
	longest_ms = MAX(longest_ms, w->silence.ms);
	if (longest_ms < LEAST_TIMEOUT_MS)
		return w->keeper.server ? LEAST_TIMEOUT_MS - longest_ms : TICK_MS;
	if (now_ms < w->ask_after_ms || method_load(w->in->m, NULL) < 0)
		return TICK_MS;
	w->ask_after_ms = now_ms + ASK_MS;
	if (w->silence.ms >= HEALTH_FRESH_MS ||
	    (w->silence.ms >= LEAST_TIMEOUT_MS && probe_ailment(&w->probe, &w->keeper, monotonic_ms())))
		speak_for_keeper(w);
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
