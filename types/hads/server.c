/* The methods of the supplied 2.x services dns, nfs, nginx and postgresql.  For each logical host they call
 * the methods of types/servers.  The name of the program selects the service and the method:
 *
 *     nginx_start_net  logical hosts that this node masters  those that it does not master  time limit
 *     nginx_probe -R RESOURCE -G LOGICAL_HOST -T TYPE
 *
 * The registrations have no fm_start and fm_stop: start_net and stop_net also start and stop the fault
 * monitor. */
#include <errno.h>
#include <signal.h>
#include <stdio.h>

#include "api/dsdl/handle.h"
#include "api/hads/hads.h"
#include "hads/supplied.h"

#define FIRST_ANSWER_MS 10000 /* start_net waits this long; a longer recovery goes on afterwards */

/* ---- the methods, for one logical host ---- */

/* After a failed start_net, a logical host stays on its node.  So a server that does not start is left to the
 * fault monitor, which restarts it and then moves the logical host. */
static int start(struct supplied *s, struct err *err)
{
	struct agent *a = &s->agent;
	struct err why = { 0 };
	int r;

	if (agent_tag_runs(a, SCDS_PMF_TYPE_MON))
		return 0;
	if (!supplied_is_used(s)) {
		agent_set_status(a, SCHA_RSSTATUS_OFFLINE,
				 agent_text(a, "no server runs, because %s does not exist", s->directory));
		return 0;
	}
	if (access(s->config, R_OK) < 0)
		return err_set(err, -errno, "cannot read %s: %s; create it, or remove %s", s->config,
			       strerror(errno), s->directory);
	r = validate_node(a, err);
	if (r < 0)
		return r;
	if (!agent_server_runs(a))
		listeners_forget(a);
	a->starts_until_ms = agent_now_ms() + FIRST_ANSWER_MS;
	if (service_start(a, &why) < 0) {
		scds_syslog(LOG_ERR, "%s", why.text);
		agent_set_status(a, SCHA_RSSTATUS_FAULTED, agent_text(a, "Start failed: %s", why.text));
	} else if (a->follows_config && !listeners_have_answered(a)) {
		scds_syslog(LOG_NOTICE,
			    "No TCP port of the server answers. Until one does, a hang goes unnoticed.");
	}
	if (scds_pmf_start(a->h, SCDS_PMF_TYPE_MON, 0,
			   agent_text(a, HADS_SUPPLIED_DIR "/%s_probe", s->service), -1) != SCHA_ERR_NOERR)
		return err_set(err, -EIO, "the process monitor did not start the fault monitor");
	return 0;
}

static int stop(struct supplied *s, struct err *err)
{
	struct agent *a = &s->agent;

	if (!agent_tag_runs(a, SCDS_PMF_TYPE_MON) && !agent_server_runs(a) && !supplied_is_used(s))
		return 0; /* as on the nodes that do not have its file systems */
	if (scds_pmf_stop(a->h, SCDS_PMF_TYPE_MON, 0, SIGKILL, scds_get_rs_stop_timeout(a->h)) !=
	    SCHA_ERR_NOERR)
		scds_syslog(LOG_WARNING,
			    "The fault monitor has not ended. Stopping the server all the same.");
	return service_stop(a, err);
}

static int check(struct supplied *s, struct err *err)
{
	struct agent *a = &s->agent;
	int64_t end_ms = agent_now_ms() + scds_get_ext_probe_timeout(a->h) * INT64_C(1000);

	if (!supplied_is_used(s))
		return 0;
	return agent_load_addresses(a, err) ?: probe_server(a, end_ms, err) < HEALTH_SILENT ? 0 : -EIO;
}

static int monitor(struct supplied *s, struct err *err)
{
	return monitor_run(&s->agent, err);
}

static const struct method_of_service {
	const char *name;
	int (*run)(struct supplied *s, struct err *err);
	int hosts_at, timeout_at; /* in argv; 0: none */
} methods[] = {
	{ "start_net", start, 1, 3 }, { "stop_net", stop, 2, 3 }, { "abort_net", stop, 2, 3 },
	{ "fm_check", check, 1, 3 },  { "probe", monitor, 4, 0 },
};

static bool run_for(const char *service, const struct method_of_service *method, const char *host,
		    int timeout_s)
{
	_cleanup_(supplied_close) struct supplied s;
	struct err err = { 0 };
	int r = supplied_open(&s, service, host, method->name, timeout_s, &err) ?: method->run(&s, &err);

	if (r < 0)
		scds_syslog(LOG_ERR, "%s", err.text);
	return r == 0;
}

int main(int argc, char *argv[])
{
	_cleanup_(strlist_done) struct strlist hosts = { 0 };
	const char *name = strrchr(argv[0], '/') ? strrchr(argv[0], '/') + 1 : argv[0];
	_cleanup_free_ char *service = xstrndup(name, strcspn(name, "_"));
	const struct method_of_service *method = NULL;
	bool ok = true;
	int timeout_s = 0;

	for (size_t i = 0; i < ARRAY_SIZE(methods); i++)
		if (streq(text_after(name + strlen(service), "_") ?: "", methods[i].name))
			method = &methods[i];
	if (!method || argc <= method->hosts_at ||
	    (method->timeout_at && argc > method->timeout_at &&
	     number_parse(argv[method->timeout_at], 1, INT32_MAX / 1000, &timeout_s) < 0)) {
		(void)fprintf(stderr, "usage: SERVICE_METHOD MASTERED NOT_MASTERED SECONDS; see hareg(1m)\n");
		return 1;
	}
	strlist_split(&hosts, argv[method->hosts_at], ",");
	FOR_ALL(host, hosts)
		ok &= run_for(service, method, host, timeout_s);
	return !ok;
}
