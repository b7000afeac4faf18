/* The fault monitor.  It weighs the result of each probe; the DSDL decides about restarts and failovers. */
#include <errno.h>

#include "servers/server.h"

static const int weights[HEALTH_COUNT] = {
	[HEALTH_SILENT] = SCDS_PROBE_COMPLETE_FAILURE / 2,
	[HEALTH_WRONG]  = SCDS_PROBE_COMPLETE_FAILURE,
	[HEALTH_ABSENT] = SCDS_PROBE_COMPLETE_FAILURE,
};

struct monitor {
	struct strlist uris;
	enum health    last;
	int64_t        since_ms;                /* the probes have had the result `last` since then, without progress */
};

static void probe_and_act(struct agent *a, struct monitor *m)
{
	int64_t now_ms = agent_now_ms(), end_ms = now_ms + scds_get_ext_probe_timeout(a->h) * INT64_C(1000);
	struct err why = { 0 };
	enum health health = probe_server(a, end_ms, &why);
	int weight;

	if (health == HEALTH_GOOD)
		health = probe_pages(&m->uris, end_ms, &why);
	if (health != m->last) {
		const char *text = health == HEALTH_GOOD ? "Service is online." : why.text;

		scds_syslog(health == HEALTH_GOOD ? LOG_NOTICE : LOG_WARNING, "Probe: %s", text);
		agent_set_status(a, health == HEALTH_GOOD ? SCHA_RSSTATUS_OK : SCHA_RSSTATUS_DEGRADED, text);
		m->last = health;
		m->since_ms = now_ms;
	}
	if (health == HEALTH_RECOVERING && agent_recovery_advances(a))
		m->since_ms = now_ms;
	weight = weights[health];
	if (health == HEALTH_RECOVERING && (now_ms - m->since_ms) / 1000 > scds_get_rs_start_timeout(a->h))
		weight = SCDS_PROBE_COMPLETE_FAILURE;
	if (weight > 0 || health == HEALTH_GOOD)
		(void)scds_fm_action(a->h, weight, (long)(agent_now_ms() - now_ms));    /* the next probe repeats a refused request */
}

int monitor_run(struct agent *a, struct err *err)
{
	int interval_s = scds_get_rs_thorough_probe_interval(a->h), pause_s = 0, r = agent_load_addresses(a, err);
	struct monitor m = { .last = HEALTH_GOOD };

	if (r < 0)
		return r;
	strlist_split(&m.uris, agent_property(a, "Monitor_Uri_List"), ",");
	if (agent_server_runs(a)) {             /* Start has just probed it */
		(void)scds_fm_action(a->h, 0, 0);       /* only sets the status */
		pause_s = interval_s;
	}
	for (int retry_s = 1;;) {
		int64_t due_ms = agent_now_ms() + pause_s * INT64_C(1000);

		/* The sleep ends early when the server dies, and has then requested the restart. */
		if (scds_fm_sleep(a->h, pause_s) != SCHA_ERR_NOERR) {
			pause_s = retry_s;
			retry_s = MIN(2 * retry_s, interval_s);
			continue;
		}
		if (agent_now_ms() >= due_ms)
			probe_and_act(a, &m);
		output_limit(a);
		pause_s = interval_s;
	}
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
