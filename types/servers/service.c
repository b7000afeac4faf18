/* Start and Stop.  The first error that Start logs becomes the status message of the resource, so it logs only the cause. */
#include <errno.h>
#include <poll.h>

#include "api/dsdl/handle.h"
#include "api/dsdl/pmf_client.h"
#include "base/paths.h"
#include "servers/server.h"

#define PAUSE_MIN_MS   2                /* between probes: a tenth of the time since the start, within these limits */
#define PAUSE_MAX_MS   1000
#define STRANGER_MS    1000             /* time for another server on our port to answer */
#define START_PCT      90               /* share of Start_timeout; the rest is for reporting the reason */
#define BEGIN_STOP_PCT 20               /* share of Stop_timeout */
#define ORDERLY_PCT    80               /* share of the rest before SIGKILL, as in scds_pmf_stop() */
#define HURRY_MS       1000

static int check_ports_free(struct agent *a, struct err *err)
{
	if (scds_svc_check_ports(a->h) != SCHA_ERR_NOERR)       /* logs the name of the program */
		return err_set(err, -EADDRINUSE, "the server was not started");
	/* The DSDL leaves out UDP. */
	for (int i = 0; i < a->addresses->num_netaddrs; i++) {
		const scds_netaddr_t *at = &a->addresses->netaddrs[i];
		struct err why = { 0 };

		if (probe_address(a, at, agent_now_ms() + STRANGER_MS, &why) < HEALTH_SILENT)
			return err_set(err, -EADDRINUSE, "a server that this resource has not started answers on port %d of %s; stop it first",
				       at->port_proto.port, at->hostname);
	}
	return 0;
}

/* Workers that outlive the main process would hide its death, so the shell kills them.  The SIGTERM of Stop ends the shell first. */
static bool supervise(struct agent *a, const char *command)
{
	command = agent_text(a, "%s; exec " PREFIX_BIN "/pmfadm -k %s,%s,0.svc KILL", command, scds_get_resource_group_name(a->h),
			     scds_get_resource_name(a->h));
	return scds_pmf_start(a->h, SCDS_PMF_TYPE_SVC, 0, command, -1) == SCHA_ERR_NOERR;
}

static bool listens(struct agent *a)
{
	struct err why = { 0 };

	return agent_load_addresses(a, &why) == 0 && probe_server(a, agent_now_ms() + STRANGER_MS, &why) != HEALTH_ABSENT;
}

void service_adopt(struct agent *a, bool only_listening)
{
	const char *command = a->server->adopt && scds_svc_check_trees(a->h) == SCHA_ERR_STATE ? a->server->adopt(a) : NULL;

	if (command && (!only_listening || listens(a)) && supervise(a, command))
		scds_syslog(LOG_NOTICE, "The server was restarted by hand. Taking it over.");
}

static int launch(struct agent *a, struct err *err)
{
	const char *command, *output = "/dev/null";
	struct err why = { 0 };
	int r = check_ports_free(a, err);

	if (r == 0)
		r = a->server->prepare(a, &command, err);
	if (r < 0)
		return r;
	if (output_begin(a, &output, &why) < 0)
		scds_syslog(LOG_WARNING, "The output of the server is lost: %s.", why.text);
	if (!supervise(a, agent_text(a, "exec >>%s 2>&1; %s", agent_quote(a, output), command)))
		return err_set(err, -EIO, "the process monitor did not start the server");
	return 0;
}

static int explain_end(struct agent *a, struct err *err)
{
	bool marked;
	const char *reason = output_reason(a, &marked);
	int r = a->server->check_files(a, err);

	return r < 0 ? r : err_set(err, -ESRCH, "the server has ended: %s", *reason ? reason : "see its own log or the system log");
}

/* An aborted recovery would begin again, here or on another node.  So Start_timeout counts from its last progress. */
static int wait_serving(struct agent *a, int64_t began_ms, struct err *err)
{
	int64_t timeout_ms = scds_get_rs_start_timeout(a->h) * INT64_C(1000), end_ms = began_ms + timeout_ms * START_PCT / 100;
	struct scds *s = scds_of(a->h);
	bool extended = false;

	for (;;) {
		enum health health = probe_server(a, MIN(end_ms, agent_now_ms() + scds_get_ext_probe_timeout(a->h) * INT64_C(1000)), err);
		int64_t pause_ms = MAX((agent_now_ms() - began_ms) / 10, (int64_t)PAUSE_MIN_MS);

		if (scds_svc_check_trees(a->h) == SCHA_ERR_STATE)
			return explain_end(a, err);
		if (health == HEALTH_GOOD || health == HEALTH_BUSY)
			return a->server->finish_start ? a->server->finish_start(a, err) : 0;
		if (health == HEALTH_RECOVERING && agent_recovery_advances(a) &&
		    pmf_extend_run(scds_get_resource_group_name(a->h), scds_get_resource_name(a->h), timeout_ms, NULL) == 0) {
			end_ms = agent_now_ms() + timeout_ms * START_PCT / 100;
			extended = true;
		}
		outage_note(&s->m, true);       /* until it serves */
		if (health != HEALTH_RECOVERING && outage_start_stalls(&s->m, "", &s->progress))
			return err_set(err, -ETIMEDOUT, "the " OUTAGE_STALL_TEXT);
		if (health > HEALTH_RECOVERING && scds_accept_failing_start(s)) {
			a->status_set = false;
			return a->server->finish_start ? a->server->finish_start(a, err) : 0;
		}
		pause_ms = MIN(pause_ms, (int64_t)PAUSE_MAX_MS);
		if (outage_is_late(&s->m, agent_now_ms() + 2 * pause_ms, &end_ms))
			return err_prefix(err, -ETIMEDOUT, "the server runs, but %s within Start_timeout",
					  extended && health == HEALTH_RECOVERING ? "its recovery has made no progress" : "did not serve");
		(void)poll(NULL, 0, (int)pause_ms);
	}
}

int service_start(struct agent *a, struct err *err)
{
	int64_t began_ms = agent_now_ms();
	int r = validate_node(a, err);

	if (r == 0 && !agent_server_runs(a))
		r = launch(a, err);
	if (r == 0)
		r = wait_serving(a, began_ms, err);
	if (a->status_set)
		agent_set_status(a, r < 0 ? SCHA_RSSTATUS_FAULTED : SCHA_RSSTATUS_OK, r < 0 ? agent_text(a, "Start failed: %s", err->text) : "");
	return r;
}

/* Returns the seconds that are left for SIGKILL. */
static int stop_and_hurry(struct agent *a, int signal, int timeout_s)
{
	_cleanup_free_ char *tag = pmf_tag_of(scds_get_resource_group_name(a->h), scds_get_resource_name(a->h), 0, "svc");
	int64_t end_ms = agent_now_ms() + timeout_s * INT64_C(10) * ORDERLY_PCT;
	bool hurried = false;

	for (int64_t left_ms; (left_ms = end_ms - agent_now_ms()) > 0; signal = 0) {
		if (pmf_stop(tag, signal, (int)MIN(left_ms, (int64_t)HURRY_MS), NULL) != -ETIMEDOUT)
			break;
		hurried = hurried || a->server->hurry_stop(a);
	}
	return timeout_s * (100 - ORDERLY_PCT) / 100;
}

int service_stop(struct agent *a, struct err *err)
{
	int timeout_s = scds_get_rs_stop_timeout(a->h), signal = SIGTERM;
	const struct method *m = &scds_of(a->h)->m;
	bool has_failed = outage_has_failed(m);         /* a look at the processes clears that note */

	service_adopt(a, false);
	if (a->server->begin_stop && agent_server_runs(a)) {
		int share_s = has_failed ? 1 : MAX(timeout_s / (100 / BEGIN_STOP_PCT), 1);

		(void)scds_pmf_stop_monitoring(a->h, SCDS_PMF_TYPE_SVC, 0);     /* after an error, scds_pmf_stop() fails, too */
		signal = a->server->begin_stop(a, share_s);
		timeout_s -= share_s;
		if (a->server->hurry_stop && !has_failed) {
			timeout_s = stop_and_hurry(a, signal, MAX(timeout_s, 1));
			signal = SIGKILL;
		}
	}
	outage_note(m, has_failed);
	if (scds_pmf_stop(a->h, SCDS_PMF_TYPE_SVC, 0, signal, timeout_s) != SCHA_ERR_NOERR)
		return err_set(err, -EBUSY, "processes of the server are still running");
	return a->server->clean_up ? a->server->clean_up(a, err) : 0;
}
