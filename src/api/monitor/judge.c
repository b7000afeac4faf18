#include "api/monitor/judge.h"

#include <arpa/inet.h>

#include "api/dsdl/command.h"
#include "api/dsdl/url_probe.h"
#include "api/monitor/surroundings.h"
#include "api/monitor/words.h"
#include "base/disk_trial.h"
#include "base/json.h"
#include "base/log.h"

#define STEADY_MS 5000 /* a report stands at least so long, unless the next one is worse */

/* ---- the configuration ---- */

static void list_processes(void *ctx, struct processes *ret)
{
	const struct monitored *service = ((struct judge *)ctx)->service;
	_cleanup_free_ char *cgroup = service->cgroup ? service->cgroup(service->ctx) : NULL;

	(void)processes_of_resource(&service->s->m, cgroup ?: "", ret); /* the next look asks again */
}

static void read_ports(struct witness *w, const struct method *m)
{
	_cleanup_(strlist_done) struct strlist ports = { 0 };

	method_list(m, "Port_list", &ports);
	FOR_ALL(port, ports)
		port_set_add(strcasestr(port, "/udp") ? &w->udp : &w->tcp,
			     htons((uint16_t)strtoul(port, NULL, 10)));
}

static void read_times(struct judge *j)
{
	const struct method *m = &j->service->s->m;
	bool has_own_pace =
		j->config.kind != PROBE_CONNECT && !method_has_chosen(m, "Thorough_probe_interval");

	j->config.limit_ms = outage_decision_ms(m);
	j->config.excuse_limit_ms = MAX(j->config.policy->excuse_limit_ms, j->config.limit_ms);
	j->config.start_ms = m->resource->start_ms;
	j->config.sessions_ms = m->resource->standby.sessions_ms;
	j->config.interval_ms = has_own_pace ? 0 : method_int(m, "Thorough_probe_interval", 60) * 1000;
	j->config.timeout_ms = method_int(m, "Probe_timeout", 30) * 1000;
	j->config.timeout_is_chosen = method_has_chosen(m, "Probe_timeout");
}

static bool has_storage(struct scds *s)
{
	scds_hasp_status_t status;

	return scds_hasp_check(s, &status) != SCHA_ERR_NOERR || status != SCDS_HASP_NO_RESOURCE;
}

void judge_init(struct judge *j, const struct monitored *service)
{
	const struct method *m = &service->s->m;
	_cleanup_free_ char *url = url_of_probe(service->command ?: "");
	enum probe_kind kind = url ? PROBE_REQUEST : service->kind;

	*j = (struct judge){
		.service = service,
		.config = { outage_policy(m), kind,
			    .has_data = service->has_data || has_storage(service->s) },
		.witness = { list_processes, j, .only_these_ports = kind == PROBE_CONNECT },
		.has_reported = json_object_get(m->resource->values, HEALTH_VALUE_FINDING) ||
				json_object_get(m->resource->values, HEALTH_VALUE_SINCE),
	};
	read_ports(&j->witness, m);
	read_times(j);
	health_init(&j->health, clock_ms(), outage_vain_cures(m));
}

void judge_begin_anew(struct judge *j)
{
	health_init(&j->health, clock_ms(), j->health.cures);
	witness_relax(&j->witness);
	j->reported = (struct health_verdict){ 0 };
}

void judge_done(struct judge *j)
{
	witness_done(&j->witness);
}

/* ---- the verdict ---- */

/* Since the last sign that it served; 0: it serves. */
static int64_t silent_ms(const struct judge *j, const struct health_verdict *v)
{
	int64_t served_ms = MAX(j->health.probe.passed_ms, j->answered_ms);

	if (v->action != HEALTH_CURE && (v->finding == FINDING_BUSY || v->finding == FINDING_UNSTEADY))
		return 0;
	return MAX(clock_ms() - served_ms, INT64_C(1));
}

static void report(struct judge *j, const struct health_verdict *v, const char *words)
{
	const struct method *m = &j->service->s->m;
	_cleanup_free_ char *text =
		j->health.cures ? xasprintf("%s %s", words, outage_vain_text(m)) : xstrdup(words);

	log_warn("%s", text);
	outage_publish(m, v->action == HEALTH_WITHDRAW ? SCHA_RSSTATUS_FAULTED : SCHA_RSSTATUS_DEGRADED, text,
		       &(struct outage_report){ health_finding_names[v->finding], v->left_ms, j->health.cures,
						.silent_ms = silent_ms(j, v), .holds = v->holds });
}

/* The status message becomes the cause of the incident. */
static void cure(struct judge *j, const struct health_verdict *v, const char *words)
{
	struct scds *s = j->service->s;
	_cleanup_(processes_done) struct processes list = { 0 };
	_cleanup_free_ char *threads = NULL, *text = NULL;
	bool was_off = s->status.off;

	list_processes(j, &list);
	threads = threads_describe(&list);
	text = xasprintf("%s Its threads: %s.", words, threads);
	log_err("%s", text);
	outage_publish(&s->m, SCHA_RSSTATUS_FAULTED, text,
		       &(struct outage_report){ health_finding_names[v->finding], HEALTH_NEVER,
						j->health.cures + 1, true, silent_ms(j, v) });
	outage_note_hang(&s->m, v->finding == FINDING_HUNG && !j->config.has_data);
	s->status.off = true;
	(void)scds_cure(s); /* it has logged a refusal */
	s->status.off = was_off;
	health_cure_tried(&j->health, clock_ms());
}

static bool is_news(const struct judge *j, const struct health_verdict *v)
{
	if (j->health.cure_retry_ms) /* the status says that it has failed */
		return false;
	if (v->holds != j->reported.holds)
		return true;
	if (v->action == j->reported.action && v->finding == j->reported.finding)
		return false;
	return v->action > j->reported.action || v->finding >= FINDING_HUNG ||
	       clock_ms() >= j->reported_ms + STEADY_MS;
}

static void end_report(struct judge *j)
{
	struct scds *s = j->service->s;

	if (!j->only_doubts)
		log_notice("The service is well again.");
	outage_publish(&s->m, SCHA_RSSTATUS_OK, "Service is online.", NULL);
	outage_note_hang(&s->m, false);
	outage_note(&s->m, false);
	j->has_reported = false;
	j->reported = (struct health_verdict){ 0 };
}

/* The other instances learn at once that this one may not be well.  People learn it only with a report. */
static void publish_doubt(struct judge *j, const struct health_verdict *v)
{
	if (j->has_reported && !(j->only_doubts && v->holds != j->reported.holds))
		return;
	outage_publish(&j->service->s->m, SCHA_RSSTATUS_OK, "Service is online.",
		       &(struct outage_report){ NULL, HEALTH_NEVER, j->health.cures, .holds = v->holds });
	j->has_reported = j->only_doubts = true;
	j->reported.holds = v->holds;
}

static void carry_out(struct judge *j, const struct health_verdict *v, const struct health_evidence *e)
{
	_cleanup_free_ char *words = NULL;

	if (v->action == HEALTH_WAIT) {
		if (j->has_reported && v->finding == FINDING_WELL && j->has_passed)
			end_report(j);
		else if (v->finding != FINDING_WELL && j->config.policy->has_standbys)
			publish_doubt(j, v);
		return;
	}
	if (v->action != HEALTH_CURE && !is_news(j, v))
		return;
	words = finding_in_words(v->finding, e, j->awaited, j->error);
	(v->action == HEALTH_CURE ? cure : report)(j, v, words);
	j->has_reported = true;
	j->only_doubts = false;
	j->reported = *v;
	j->reported_ms = clock_ms();
}

void judge_look(struct judge *j)
{
	struct scds *s = j->service->s;
	bool suspects = health_suspects(&j->health, &j->config, clock_ms());
	struct health_evidence e;
	struct health_verdict v;

	witness_look(&j->witness, &j->health, clock_ms(), suspects, &e);
	e.disk_stalls = suspects && disk_trial_ask().stalls;
	if (e.awaits_server)
		text_printf(j->awaited, sizeof j->awaited, "%s", j->witness.awaited);
	if (suspects && scds_reload(s, NULL) == SCHA_ERR_NOERR) {
		read_times(j);
		surroundings_look(&s->m, &e, j->awaited, sizeof j->awaited);
	}
	v = health_judge(&j->health, &j->config, clock_ms(), &e);
	if (v.finding == FINDING_BUSY && e.answers)
		j->answered_ms = clock_ms();
	carry_out(j, &v, &e);
	if (!health_suspects(&j->health, &j->config, clock_ms()))
		witness_relax(&j->witness);
}

/* After a bad probe, the next close look is due soon enough. */
bool judge_take_result(struct judge *j, const struct probe_result *result)
{
	j->has_passed = result->outcome < PROBE_GONE;
	health_probe_ended(&j->health, &j->config, clock_ms(), result->outcome);
	text_printf(j->error, sizeof j->error, "%s", result->outcome == PROBE_FAILED ? result->cause : "");
	if (!j->has_passed)
		return false;
	if (!health_suspects(&j->health, &j->config, clock_ms())) {
		witness_relax(&j->witness);
		if (j->has_reported || j->health.unsteady_ms == j->health.probe.ended_ms)
			judge_look(j);
	}
	return !j->has_reported;
}
