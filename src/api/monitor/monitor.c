#include "api/monitor/monitor.h"

#include "api/dsdl/command.h"
#include "api/dsdl/standby.h"
#include "api/dsdl/work.h"
#include "api/monitor/judge.h"
#include "api/monitor/prober.h"
#include "base/disk_trial.h"
#include "base/log.h"
#include "base/service_clock.h"

#define RETRY_MS   INT64_C(1000)  /* after a refused restart or failover; doubles up to the interval */
#define REFRESH_MS INT64_C(10000) /* of the process trees and the status, however often it probes */

struct monitor {
	const struct monitored *service;
	struct scds *s;
	const struct health_policy *policy;
	int64_t rest_until_ms, retry_ms; /* no probe begins before */
	int64_t refreshed_ms, counted_ms;
	struct probe_result counted;
	struct prober prober;
	struct judge judge;
};

enum probe_outcome probe_outcome_of(int weight, bool is_late)
{
	if (is_late)
		return PROBE_SILENT;
	return weight < FM_COMPLETE / 2 ? PROBE_PASSED : PROBE_FAILED;
}

static void rest(struct monitor *m, bool was_refused)
{
	int64_t interval_ms =
		m->counted.next_ms ?: (method_int(&m->s->m, "Thorough_probe_interval", 0) ?: 60) * 1000;
	int64_t pause_ms = m->policy->judges ? MIN(interval_ms, REFRESH_MS) : interval_ms;

	m->retry_ms = was_refused ? MAX(2 * m->retry_ms, RETRY_MS) : 0;
	m->retry_ms = MIN(m->retry_ms, interval_ms);
	m->rest_until_ms = clock_ms() + (m->retry_ms ?: pause_ms);
}

static int await_trees(struct monitor *m, int fd, int64_t end_ms)
{
	bool refreshes = !m->policy->judges || clock_ms() >= m->refreshed_ms + REFRESH_MS;
	scha_err_t e;

	if (refreshes)
		m->refreshed_ms = clock_ms();
	if (!scds_await_death(m->s, refreshes, fd, end_ms, &e))
		return WAKE_DUE;
	return e == SCHA_ERR_NOERR ? WAKE_ENDED : WAKE_REFUSED;
}

static scha_err_t count(struct monitor *m, const struct probe_result *result, bool is_anew)
{
	m->counted = *result;
	m->counted_ms = clock_ms();
	m->s->status.known &= !is_anew;
	return m->service->count(m->service->ctx, result, is_anew);
}

static bool has_processes(const struct monitored *service)
{
	_cleanup_free_ char *cgroup = service->cgroup ? service->cgroup(service->ctx) : NULL;
	_cleanup_(processes_done) struct processes list = { 0 };

	return processes_of_resource(&service->s->m, cgroup ?: "", &list) && list.n;
}

/* A command that cannot read its programs or files may report any error, also that the service has ended. */
static void doubt_on_failed_disk(const struct monitor *m, struct probe_result *result)
{
	enum probe_kind kind = m->policy->judges ? m->judge.config.kind : m->service->kind;

	if (kind == PROBE_COMMAND && result->weight && result->outcome != PROBE_SILENT &&
	    has_processes(m->service) && disk_trial_finds_unreadable())
		*result = (struct probe_result){ PROBE_BLIND, .next_ms = result->next_ms };
}

/* ---- the policies that count each result ---- */

static void probe_and_count(struct monitor *m)
{
	struct probe_result result = { 0 };

	m->s->parked_ns = service_clock_parked_ns();
	m->service->probe(m->service->ctx, scds_get_ext_probe_timeout(m->s) * INT64_C(1000), &result);
	doubt_on_failed_disk(m, &result);
	if (result.outcome > PROBE_GONE && result.weight != FM_IMMEDIATE && method_awaits_storage(&m->s->m)) {
		log_notice("The probe is ignored: a cluster file system or global device fails over.");
		rest(m, false);
		return;
	}
	m->s->status.is_silent = result.outcome > PROBE_GONE;
	if (result.outcome < PROBE_GONE)
		m->s->status.served_ms = clock_ms();
	rest(m, count(m, &result, false) != SCHA_ERR_NOERR);
}

/* ---- the policy that judges ---- */

/* The judge has no say when the process is gone, or when the probe demands a failover. */
static bool is_for_judge(const struct probe_result *result)
{
	return result->outcome != PROBE_GONE && result->weight != FM_IMMEDIATE;
}

static void take_result(struct monitor *m, const struct probe_result *result)
{
	bool was_reported = m->judge.has_reported;

	if (result->outcome > PROBE_GONE && m->s->parked_ns != service_clock_parked_ns()) {
		log_notice("The probe is ignored: this node was parked meanwhile.");
		judge_begin_anew(&m->judge);
	} else if (!is_for_judge(result)) {
		m->s->has_ended = result->outcome == PROBE_GONE;
		rest(m, count(m, result, true) != SCHA_ERR_NOERR);
		m->s->has_ended = false;
		judge_begin_anew(&m->judge);
	} else if (judge_take_result(&m->judge, result) &&
		   (was_reported || result->weight || clock_ms() >= m->counted_ms + REFRESH_MS ||
		    result->outcome != m->counted.outcome || !streq(result->cause, m->counted.cause))) {
		(void)count(m, result, was_reported); /* the next result repeats a refused request */
	}
}

/* Returns when it is due again. */
static int64_t probe_and_judge(struct monitor *m, bool is_urgent)
{
	struct health_state *health = &m->judge.health;
	const struct health_config *config = &m->judge.config;
	struct probe_result result;
	int64_t due_ms;

	health->probe.is_urgent |= is_urgent;
	if (prober_has_result(&m->prober, &result)) {
		doubt_on_failed_disk(m, &result);
		take_result(m, &result);
	}
	if (clock_ms() < m->rest_until_ms)
		return m->rest_until_ms;
	if (clock_ms() >= health_look_due(health, config, clock_ms()))
		judge_look(&m->judge);
	if (clock_ms() >= health_probe_due(health, config)) {
		m->s->parked_ns = service_clock_parked_ns();
		prober_begin(&m->prober, health_probe_limit_ms(health, config));
		health_probe_began(health, clock_ms());
	}
	due_ms = MIN(health_probe_due(health, config), health_look_due(health, config, clock_ms()));
	return MIN(due_ms, m->prober.end_ms ?: HEALTH_NEVER);
}

/* ---- the loop ---- */

static int64_t step(struct monitor *m, enum wake wake)
{
	if (wake == WAKE_ENDED || wake == WAKE_REFUSED) {
		prober_end(&m->prober);
		if (m->policy->judges)
			judge_begin_anew(&m->judge);
		m->counted_ms = 0;
		rest(m, wake == WAKE_REFUSED);
		return m->rest_until_ms;
	}
	if (m->policy->judges)
		return probe_and_judge(m, wake == WAKE_PROBE);
	probe_and_count(m);
	return m->rest_until_ms;
}

int monitor_loop(const struct monitored *service, struct err *err)
{
	struct monitor m = { .service = service,
			     .s = service->s,
			     .prober = { .service = service, .fd = -1 } };
	int wake;

	m.s->has_loop = true;
	m.s->status.served_ms = clock_ms();
	m.policy = outage_policy(&m.s->m);
	if (m.policy->judges)
		judge_init(&m.judge, service);
	standby_plumb(&m.s->m); /* the service may have got its standby while it ran */
	outage_note_hang(&m.s->m, false);
	if (service->is_well && !m.judge.has_reported) {
		scha_err_t e = count(&m, &(struct probe_result){ PROBE_PASSED }, false);

		if (!m.policy->judges)
			rest(&m, e != SCHA_ERR_NOERR);
	}
	for (int64_t due_ms = m.rest_until_ms;; due_ms = step(&m, wake)) {
		int fd = m.prober.end_ms ? m.prober.fd : -1;

		wake = service->wait ? service->wait(service->ctx, fd, due_ms, err)
				     : await_trees(&m, fd, due_ms);
		if (wake < 0)
			break;
	}
	prober_end(&m.prober);
	judge_done(&m.judge);
	return wake;
}
