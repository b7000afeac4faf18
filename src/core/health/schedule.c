/* When to probe, for how long, and when to look. */
#include "base/macros.h"
#include "core/health/health.h"

#define LATE_MS	      INT64_C(500) /* beyond four times the usual time of a probe */
#define GIVE_UP_MS    1000	   /* after that, the next probe may find a worker that is free */
#define PUBLISH_MS    100
#define QUICK_RETRIES 12
#define CLOSE_LOOK_MS 500
#define GLANCE_MS     2000
#define DOUBLINGS_MAX 12U

static bool runs(const struct health_state *h)
{
	return h->probe.began_ms && !h->probe.ended_ms;
}

static int64_t late_ms(const struct health_state *h, const struct health_config *c)
{
	return h->probe.usual_ms < 0 ? c->timeout_ms : MIN(LATE_MS + 4 * h->probe.usual_ms, c->timeout_ms);
}

static int64_t interval_ms(const struct health_state *h, const struct health_config *c)
{
	const struct health_policy *p = c->policy;
	int64_t ms = h->probe.cost_ms * (c->kind == PROBE_REQUEST ? p->request_share : p->command_share);

	ms = MAX(ms, p->least_interval_ms);
	return c->interval_ms ?: MIN(ms, p->longest_interval_ms);
}

int64_t health_probe_due(const struct health_state *h, const struct health_config *c)
{
	int64_t pause_ms = c->policy->least_interval_ms / (h->probe.bad <= QUICK_RETRIES ? 4 : 1);

	if (runs(h))
		return HEALTH_NEVER;
	if (!h->probe.began_ms)
		return h->began_ms;
	if (h->probe.is_urgent)
		return h->probe.ended_ms;
	if (h->probe.silent)
		return h->probe.began_ms + pause_ms;
	if (h->probe.bad)
		return h->probe.ended_ms + MAX(pause_ms, h->probe.took_ms);
	return h->probe.ended_ms + interval_ms(h, c);
}

int64_t health_notice_ms(const struct health_state *h, const struct health_config *c)
{
	bool gives_errors = h->probe.bad && !h->probe.silent;

	return interval_ms(h, c) + (gives_errors ? 2 * MAX(h->probe.usual_ms, INT64_C(0)) : late_ms(h, c)) +
	       PUBLISH_MS;
}

/* It doubles, so that a probe passes at last if the server is only slow. */
int64_t health_probe_limit_ms(const struct health_state *h, const struct health_config *c)
{
	int64_t ms = MAX(late_ms(h, c) + GIVE_UP_MS, 2 * h->probe.good_ms);

	ms <<= MIN(h->probe.silent, DOUBLINGS_MAX);

	return c->timeout_is_chosen ? c->timeout_ms : MIN(ms, c->timeout_ms);
}

bool health_probe_is_bad(const struct health_state *h, const struct health_config *c, int64_t now_ms)
{
	return h->probe.bad || (runs(h) && now_ms >= h->probe.began_ms + late_ms(h, c));
}

bool health_suspects(const struct health_state *h, const struct health_config *c, int64_t now_ms)
{
	return h->clients_wait || health_probe_is_bad(h, c, now_ms);
}

/* Frequent probes need no glances between them. */
int64_t health_look_due(const struct health_state *h, const struct health_config *c, int64_t now_ms)
{
	bool glances = c->kind == PROBE_CONNECT || interval_ms(h, c) > GLANCE_MS || h->probe.usual_ms < 0;
	int64_t due_ms = glances ? h->looked_ms + GLANCE_MS : HEALTH_NEVER;

	if (health_suspects(h, c, now_ms))
		return MIN(h->looked_ms + CLOSE_LOOK_MS, h->standby.due_ms ?: HEALTH_NEVER);
	return runs(h) ? MIN(due_ms, h->probe.began_ms + late_ms(h, c)) : due_ms;
}
