/* The fault monitor, and the methods that start and stop it. */
#include "api/monitor/monitor.h"

#include "api/dsdl/standby.h"
#include "api/dsdl/url_probe.h"
#include "gds/gds.h"

#define URL_TIMEOUT_S 10 /* in Start, unless the user has chosen one */

struct watch {
	scds_handle_t h;
	struct probe probe;
	bool is_blind; /* the status says that the probe cannot run */
};

/* A probe that cannot run says nothing about the application, and a restart would fail for the same reason.
 */
static void run_probe(void *ctx, int64_t timeout_ms, struct probe_result *ret)
{
	struct watch *w = ctx;
	const char *command = w->probe.command;

	w->probe.timeout_s = (int)((timeout_ms + 999) / 1000);
	ret->weight = probe_run(w->h, &w->probe);
	ret->outcome = probe_outcome_of(ret->weight, w->probe.is_late);
	gds_log(w->h, GDS_LOG_PROBE, ret->weight != 0, "The probe result is %d", ret->weight);
	if (ret->weight == SCDS_PROBE_COMPLETE_FAILURE && *command && gds_cannot_run(w->h, command) &&
	    gds_is_monitored(w->h, SCDS_PMF_TYPE_SVC, 0))
		*ret = (struct probe_result){ PROBE_BLIND };
	else if (ret->outcome == PROBE_FAILED)
		text_printf(ret->cause, sizeof ret->cause,
			    *command ? "its command reports an error" : "a port is closed");
}

static scha_err_t count(void *ctx, const struct probe_result *result, bool is_anew)
{
	struct watch *w = ctx;
	const struct method *m = &scds_of(w->h)->m;
	bool is_blind = result->outcome == PROBE_BLIND;

	if (is_blind && (is_anew || !w->is_blind))
		method_status(m, SCHA_RSSTATUS_UNKNOWN, PROBE_BLIND_TEXT);
	else if (!is_blind && w->is_blind && result->weight == 0)
		method_status(m, SCHA_RSSTATUS_OK, "Service is online.");
	w->is_blind = is_blind || (w->is_blind && result->weight != 0);
	return is_blind ? SCHA_ERR_NOERR : scds_fm_action(w->h, result->weight, 0);
}

int gds_probe(scds_handle_t h)
{
	struct watch w = { .h = h };

	if (probe_init(h, &w.probe))
		return 1;
	gds_log(h, GDS_LOG_PROBE, false, "The GDS monitor (gds_probe) has been started");
	(void)scds_fm_sleep(h, 0); /* begins to monitor the process trees */
	/* If no process runs, no event would end the first pause. */
	(void)monitor_loop(&(struct monitored){ .s = scds_of(h),
						.ctx = &w,
						.kind = *w.probe.command ? PROBE_COMMAND : PROBE_CONNECT,
						.command = w.probe.command,
						.is_well = gds_is_monitored(h, SCDS_PMF_TYPE_SVC, 0),
						.probe = run_probe,
						.count = count },
			   NULL);
	probe_done(&w.probe);
	return 1;
}

bool gds_accept_failing_start(scds_handle_t h)
{
	return scds_accept_failing_start(scds_of(h));
}

char *gds_standby_command(scds_handle_t h, const char *command)
{
	return standby_probe_command(&scds_of(h)->m, command);
}

bool gds_is_out_of_reach(scds_handle_t h)
{
	return standby_is_out_of_reach(&scds_of(h)->m);
}

int gds_start_probe_timeout(scds_handle_t h, const struct probe *probe)
{
	const struct method *m = &scds_of(h)->m;
	_cleanup_free_ char *url = url_of_probe(probe->command);

	return url && outage_policy(m)->judges && !method_has_chosen(m, "Probe_timeout") ? URL_TIMEOUT_S
											 : probe->timeout_s;
}

int gds_monitor_start(scds_handle_t h)
{
	if (gds_is_monitored(h, SCDS_PMF_TYPE_MON, 0))
		return 0;
	return scds_pmf_start(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, "gds_probe", -1) !=
	       SCHA_ERR_NOERR;
}

int gds_monitor_stop(scds_handle_t h)
{
	int timeout = scds_get_rs_monitor_stop_timeout(h);

	return scds_pmf_stop(h, SCDS_PMF_TYPE_MON, SCDS_PMF_SINGLE_INSTANCE, SIGKILL,
			     timeout > 0 ? timeout : 300) != SCHA_ERR_NOERR;
}

int gds_update(scds_handle_t h)
{
	return scds_pmf_restart_fm(h, SCDS_PMF_SINGLE_INSTANCE) != SCHA_ERR_NOERR;
}
