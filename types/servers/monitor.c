/* The fault monitor: the probe and its weights, for the loop of api/monitor. */
#include <errno.h>

#include "api/monitor/monitor.h"
#include "servers/server.h"

static const struct { enum probe_outcome outcome; int weight; } results[HEALTH_COUNT] = {
	[HEALTH_BUSY]       = { PROBE_REFUSED },
	[HEALTH_RECOVERING] = { PROBE_REFUSED },
	[HEALTH_SILENT]     = { PROBE_SILENT, SCDS_PROBE_COMPLETE_FAILURE / 2 },
	[HEALTH_WRONG]      = { PROBE_FAILED, SCDS_PROBE_COMPLETE_FAILURE },
	[HEALTH_ABSENT]     = { PROBE_FAILED, SCDS_PROBE_COMPLETE_FAILURE },
};

struct watch {
	struct agent  *a;
	struct strlist uris;
	int64_t        recovers_since_ms;       /* without progress; 0: it does not recover */
	int            shown;                   /* the enum health of the status */
};

/* A supplied 2.x service has no Monitor_stop, so its monitor goes on after "clresource unmonitor". */
static bool is_switched_off(const struct agent *a)
{
	struct scds *s = scds_of(a->h);

	if (!s->m.resource->no_monitor || scds_reload(s, NULL) != SCHA_ERR_NOERR)
		return false;
	FOR_ALL(on, s->m.resource->nodes)
		if (streq(on->node, s->m.resource->self))
			return !on->monitored;
	return false;
}

static void run_probe(void *ctx, int64_t timeout_ms, struct probe_result *ret)
{
	struct watch *w = ctx;
	int64_t now_ms = agent_now_ms();
	struct err why = { 0 };
	enum health health = probe_server(w->a, now_ms + timeout_ms, &why);

	if (health == HEALTH_GOOD)
		health = probe_pages(w->a, &w->uris, now_ms + timeout_ms, &why);
	if (health != HEALTH_GOOD && is_switched_off(w->a))
		health = HEALTH_GOOD;
	*ret = (struct probe_result) { results[health].outcome, results[health].weight, health };
	text_printf(ret->cause, sizeof ret->cause, "%s", health == HEALTH_GOOD ? "" : why.text);
	if (health != HEALTH_RECOVERING)
		w->recovers_since_ms = 0;
	else if (agent_recovery_advances(w->a) || !w->recovers_since_ms)
		w->recovers_since_ms = now_ms;
	if (w->recovers_since_ms && (now_ms - w->recovers_since_ms) / 1000 > scds_get_rs_start_timeout(w->a->h)) {
		ret->outcome = PROBE_FAILED;
		ret->weight = SCDS_PROBE_COMPLETE_FAILURE;
	}
}

static scha_err_t count(void *ctx, const struct probe_result *result, bool is_anew)
{
	struct watch *w = ctx;
	bool is_good = result->outcome == PROBE_PASSED;
	int health = is_good ? HEALTH_GOOD : result->detail;

	if (health != w->shown || (is_anew && !is_good)) {
		const char *text = is_good ? "Service is online." : *result->cause ? result->cause : PROBE_BLIND_TEXT;

		scds_syslog(is_good ? LOG_NOTICE : LOG_WARNING, "Probe: %s", text);
		agent_set_status(w->a, is_good ? SCHA_RSSTATUS_OK : SCHA_RSSTATUS_DEGRADED, text);
		w->shown = health;
	}
	output_limit(w->a);
	return is_good || result->weight ? scds_fm_action(w->a->h, result->weight, 0) : SCHA_ERR_NOERR;
}

int monitor_run(struct agent *a, struct err *err)
{
	struct watch w = { .a = a, .shown = HEALTH_GOOD };
	int r = agent_load_addresses(a, err);

	if (r < 0)
		return r;
	strlist_split(&w.uris, agent_property(a, "Monitor_Uri_List"), ",");
	r = monitor_loop(&(struct monitored) { .s = scds_of(a->h), .ctx = &w, .kind = PROBE_REQUEST, .has_data = a->server->has_data,
					       .is_well = agent_server_runs(a), .probe = run_probe, .count = count }, err);
	strlist_done(&w.uris);
	return r;
}

static int result(scha_err_t e, const char *verb, struct err *err)
{
	return e == SCHA_ERR_NOERR ? 0 : err_set(err, -EIO, "cannot %s the fault monitor: %s", verb, scds_error_string(e));
}

int monitor_start(struct agent *a, struct err *err)
{
	scds_pmf_status_t status;
	scha_err_t e = scds_pmf_get_status(a->h, SCDS_PMF_TYPE_MON, 0, &status);

	service_adopt(a, true);
	if (e == SCHA_ERR_NOERR && status != SCDS_PMF_MONITORED)
		e = scds_pmf_start(a->h, SCDS_PMF_TYPE_MON, 0, agent_text(a, "%s_probe", a->server->name), -1);
	return result(e, "start", err);
}

int monitor_stop(struct agent *a, struct err *err)
{
	return result(scds_pmf_stop(a->h, SCDS_PMF_TYPE_MON, 0, SIGKILL, scds_get_rs_monitor_stop_timeout(a->h)), "stop", err);
}

int monitor_update(struct agent *a, struct err *err)
{
	return result(scds_pmf_restart_fm(a->h, 0), "restart", err);
}
