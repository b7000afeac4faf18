#include "core/health/health.h"

#include "base/macros.h"

/* Of a longer time between two looks, this node may have stood still. */
#define LONGEST_STEP_MS INT64_C(2000)

#define WORK_WEIGHT	  4   /* a service that works a fifth of the time is not hung */
#define QUICK_MS	  250 /* a quick probe may become so slow without a suspicion */
#define REPORT_ERRORS_MS  1000
#define REPORT_SILENCE_MS 2000
#define REPORT_UNREAD_MS  4000
#define REPORT_WAITS_MS	  8000
#define LONG_WAIT_MS	  2000 /* beyond twice the usual wait of a client */
#define NOTICE_MS	  8000 /* the longest that glances take to find a client that is not read */
#define RETRY_MS	  INT64_C(1000)
#define RETRY_MAX_MS	  INT64_C(60000)
#define SAME_TIME_MS	  10000	 /* between the faults of two instances that have one cause */
#define FORGET_MS	  600000 /* a withdrawal that was not needed */
#define DOUBLINGS_MAX	  16U

const char *const health_finding_names[FINDING_COUNT] = {
	[FINDING_WELL] = "well",
	[FINDING_NEEDS] = "needs",
	[FINDING_BACKEND] = "backend",
	[FINDING_BUSY] = "busy",
	[FINDING_UNSTEADY] = "unsteady",
	[FINDING_EVERYWHERE] = "everywhere",
	[FINDING_UNANSWERED] = "unanswered",
	[FINDING_UNREAD] = "unread",
	[FINDING_WORKS] = "works",
	[FINDING_SLOW_PROBE] = "slow_probe",
	[FINDING_HUNG] = "hung",
	[FINDING_BROKEN] = "broken",
	[FINDING_DISK] = "disk",
	[FINDING_DISK_BLOCKS] = HEALTH_DISK_BLOCKS,
};

/* What the time with a finding counts against. */
static const enum charge {
	CHARGE_NOTHING,
	CHARGE_EXCUSE_LIMIT,
	CHARGE_LIMIT,
	CHARGE_PATIENCE
} charges[FINDING_COUNT] = {
	[FINDING_BACKEND] = CHARGE_EXCUSE_LIMIT,  [FINDING_BUSY] = CHARGE_EXCUSE_LIMIT,
	[FINDING_UNSTEADY] = CHARGE_EXCUSE_LIMIT, [FINDING_WORKS] = CHARGE_LIMIT,
	[FINDING_SLOW_PROBE] = CHARGE_LIMIT,	  [FINDING_HUNG] = CHARGE_PATIENCE,
	[FINDING_BROKEN] = CHARGE_PATIENCE,	  [FINDING_EVERYWHERE] = CHARGE_EXCUSE_LIMIT,
};

void health_init(struct health_state *h, int64_t now_ms, unsigned cures)
{
	*h = (struct health_state){ .probe = { .usual_ms = -1, .passed_ms = now_ms },
				    .began_ms = now_ms,
				    .looked_ms = now_ms,
				    .cures = cures };
}

static bool is_recent(const struct health_config *c, int64_t at_ms, int64_t now_ms)
{
	return at_ms && now_ms - at_ms < c->policy->excuse_lasts_ms;
}

static void end_trouble(struct health_state *h)
{
	h->finding = FINDING_WELL;
	h->trouble_ms = h->doubted_ms = h->mute_ms = h->ill_ms = 0;
	h->cure_after_ms = h->cure_retry_ms = 0;
	if (h->standby.withdrawn_ms) {
		h->standby.survivals++;
		h->standby.survived_ms = h->looked_ms;
	}
	h->standby.well_ms = h->standby.due_ms = h->standby.withdrawn_ms = 0;
}

/* ---- probes ---- */

void health_probe_began(struct health_state *h, int64_t now_ms)
{
	h->probe.began_ms = now_ms;
	h->probe.ended_ms = 0;
	h->probe.is_urgent = false;
}

/* The times of an overload must not become the usual ones, or the hang after it would be found late. */
static void learn_times(struct health_state *h, int64_t took_ms)
{
	int64_t usual_ms = h->probe.usual_ms;

	if (usual_ms < 0 || h->finding == FINDING_SLOW_PROBE) {
		h->probe.usual_ms = took_ms;
		return;
	}
	took_ms = MIN(took_ms, usual_ms > QUICK_MS ? usual_ms : QUICK_MS);
	h->probe.usual_ms = MAX(took_ms, usual_ms / 2);
	if (h->finding == FINDING_WELL) /* slowly, so that one slow answer does not make the probes rare */
		h->probe.cost_ms = MIN(took_ms, 2 * h->probe.cost_ms + 1);
}

static void pass(struct health_state *h, const struct health_config *c, int64_t now_ms, int64_t took_ms)
{
	if (h->probe.bad) {
		h->unsteady_ms = is_recent(c, h->healed_ms, now_ms) ? now_ms : h->unsteady_ms;
		h->healed_ms = now_ms;
	}
	learn_times(h, took_ms);
	h->probe.good_ms = took_ms;
	h->cures = 0;
	if (c->kind != PROBE_CONNECT || !h->clients_wait) {
		h->probe.passed_ms = h->probe.began_ms;
		end_trouble(h);
	}
}

void health_probe_ended(struct health_state *h, const struct health_config *c, int64_t now_ms,
			enum probe_outcome outcome)
{
	int64_t took_ms = now_ms - h->probe.began_ms;
	bool is_bad = outcome == PROBE_FAILED || outcome == PROBE_SILENT;

	assert(outcome != PROBE_GONE && h->probe.began_ms);
	if (outcome == PROBE_BLIND)
		end_trouble(h);
	else if (!is_bad)
		pass(h, c, now_ms, took_ms);
	else if (!h->probe.bad)
		h->probe.bad_since_ms = h->probe.began_ms;
	h->probe.ended_ms = now_ms;
	h->probe.took_ms = took_ms;
	h->probe.bad = is_bad ? h->probe.bad + 1 : 0;
	h->probe.silent = outcome == PROBE_SILENT ? h->probe.silent + 1 : 0;
}

/* ---- the rules ---- */

static bool gives_errors(const struct health_state *h)
{
	return h->probe.bad && !h->probe.silent;
}

/* Only the kernel can tell that it hangs. */
static bool lacks_probe(const struct health_state *h, const struct health_config *c)
{
	return c->kind == PROBE_CONNECT && !gives_errors(h);
}

/* The probe or the service waits for the disk, and so would a stop.  But a stall causes no errors, and does
 * not explain that clients wait for idle processes. */
static enum health_finding find_disk(const struct health_state *h, const struct health_evidence *e)
{
	bool clients_wait = !e->answers && (e->unread || e->unanswered_ms);

	if (!e->disk_stalls || gives_errors(h))
		return FINDING_WELL;
	if (!clients_wait)
		return FINDING_DISK;
	return e->work >= WORK_SOME ? FINDING_DISK_BLOCKS : FINDING_WELL;
}

static enum health_finding find_excuse(const struct health_state *h, const struct health_evidence *e)
{
	if (e->needed_is_away)
		return FINDING_NEEDS;
	if (find_disk(h, e))
		return find_disk(h, e);
	if (e->awaits_server || e->needed_ails)
		return FINDING_BACKEND;
	return e->answers && !gives_errors(h) ? FINDING_BUSY : FINDING_WELL; /* an error is an answer, too */
}

/* The standbys are cured first: that costs no client, and shows whether a cure helps. */
static bool shares_fault(const struct health_state *h, const struct health_evidence *e)
{
	return e->has_clients && !e->has_well_instance && e->other_ill_ms &&
	       e->other_ill_ms < h->trouble_ms + SAME_TIME_MS;
}

static enum health_finding find_in_trouble(struct health_state *h, const struct health_config *c,
					   int64_t now_ms, const struct health_evidence *e)
{
	enum health_finding excuse = find_excuse(h, e);

	if (e->work == WORK_STOPPED && !gives_errors(h) && excuse != FINDING_NEEDS)
		return FINDING_HUNG;
	if (excuse != FINDING_WELL) {
		h->excuse = excuse;
		h->excused_ms = now_ms;
	}
	if (is_recent(c, h->excused_ms, now_ms))
		return h->excuse;
	if (is_recent(c, h->unsteady_ms, now_ms))
		return FINDING_UNSTEADY;
	if (e->work >= (gives_errors(h) ? WORK_FULL : WORK_SOME))
		return lacks_probe(h, c) ? FINDING_UNREAD : FINDING_WORKS;
	if (gives_errors(h))
		return shares_fault(h, e) ? FINDING_EVERYWHERE : FINDING_BROKEN;
	return c->kind == PROBE_COMMAND && !e->unread && !e->unanswered_ms ? FINDING_SLOW_PROBE
									   : FINDING_HUNG;
}

static bool waits_unusually_long(const struct health_state *h, const struct health_evidence *e)
{
	return e->has_answered && e->unanswered_ms >= LONG_WAIT_MS + 2 * h->usual_wait_ms;
}

/* A long poll and a long query are read and not answered, too.  So that is only reported. */
static enum health_finding find_without_probe(struct health_state *h, const struct health_config *c,
					      int64_t now_ms, const struct health_evidence *e)
{
	bool is_unread = e->unread >= UNREAD_CLIENTS && !e->answers && !e->reads;
	bool waits_long = !e->answers && waits_unusually_long(h, e);

	if (e->answers && h->trouble_ms)
		h->usual_wait_ms = MAX(h->usual_wait_ms, h->unanswered_ms);
	h->unanswered_ms = e->unanswered_ms;
	h->clients_wait |= is_unread || waits_long;
	if (!is_unread && !waits_long) {
		h->probe.passed_ms = h->looked_ms;
		return FINDING_WELL;
	}
	return is_unread ? find_in_trouble(h, c, now_ms, e) : FINDING_UNANSWERED;
}

/* Clients that wait while nobody is answered call for a probe.  The next one takes more of them.  A probe
 * that only connects is one more client that waits. */
static void watch_clients(struct health_state *h, const struct health_config *c,
			  const struct health_evidence *e)
{
	bool are_more =
		e->unread > h->unread_in_vain && (c->kind != PROBE_CONNECT || e->unread < UNREAD_CLIENTS);

	h->clients_wait = are_more && (!e->is_close || e->is_first);
	if (are_more && !h->clients_wait && !e->answers) {
		h->probe.is_urgent = true;
		h->unread_in_vain = e->unread;
	}
	h->unread_in_vain = MIN(h->unread_in_vain, e->unread);
}

static enum health_finding find(struct health_state *h, const struct health_config *c, int64_t now_ms,
				const struct health_evidence *e)
{
	if (!lacks_probe(h, c) && health_probe_is_bad(h, c, now_ms))
		return find_in_trouble(h, c, now_ms, e);
	watch_clients(h, c, e);
	if (!lacks_probe(h, c) && !h->probe.ended_ms && e->work == WORK_STOPPED && e->unread) {
		h->clients_wait =
			true; /* the first probe gets the whole timeout, but this one will not end */
		return find_in_trouble(h, c, now_ms, e);
	}
	return lacks_probe(h, c) ? find_without_probe(h, c, now_ms, e) : FINDING_WELL;
}

/* ---- the clocks ---- */

static void charge_time(struct health_state *h, enum health_finding finding, int64_t ms,
			const struct health_evidence *e)
{
	enum charge charge = charges[finding];
	bool was_outdone = h->standby.was_well || !h->trouble_ms;

	h->finding = finding;
	h->standby.was_well = e->has_well_instance;
	h->standby.well_ms = charge == CHARGE_PATIENCE && e->has_well_instance && was_outdone
				     ? h->standby.well_ms + ms
				     : 0;
	h->trouble_ms += ms;
	h->doubted_ms = charge == CHARGE_NOTHING ? 0 : h->doubted_ms + ms;
	h->mute_ms = charge < CHARGE_LIMIT ? 0 : h->mute_ms + ms;
	if (charge == CHARGE_PATIENCE)
		h->ill_ms += ms;
	else
		h->ill_ms = charge == CHARGE_LIMIT ? MAX(h->ill_ms - WORK_WEIGHT * ms, INT64_C(0)) : 0;
}

/* As long as the cure would cost: then the outage is at most twice the least possible. */
static int64_t patience_ms(const struct health_state *h, const struct health_config *c,
			   const struct health_evidence *e)
{
	const struct health_policy *p = c->policy;
	int64_t ms = c->has_data || lacks_probe(h, c) ? p->patience_with_data_ms : p->patience_ms;

	if (!e->has_well_instance)
		ms = MAX(ms, c->start_ms);
	if (lacks_probe(h, c) && e->work != WORK_STOPPED)
		ms = MAX(ms, c->limit_ms - c->start_ms - NOTICE_MS);
	return ms + (e->work == WORK_STOPPED ? 0 : 2 * MAX(h->probe.usual_ms, INT64_C(0)));
}

static int64_t left_ms(const struct health_state *h, const struct health_config *c, int64_t now_ms,
		       const struct health_evidence *e, enum health_finding finding)
{
	int64_t ms = c->excuse_limit_ms - h->doubted_ms;
	int64_t pause_ms = c->limit_ms << MIN(h->cures, DOUBLINGS_MAX);

	if (charges[finding] == CHARGE_NOTHING)
		return HEALTH_NEVER;
	if (charges[finding] >= CHARGE_LIMIT)
		ms = MIN(ms, c->limit_ms - h->mute_ms);
	if (charges[finding] == CHARGE_PATIENCE)
		ms = MIN(ms, patience_ms(h, c, e) - h->ill_ms);
	pause_ms = MIN(pause_ms, c->policy->longest_pause_ms);
	if (h->cures && e->work != WORK_STOPPED)
		ms = MAX(ms, h->began_ms + pause_ms - now_ms);
	ms = MAX(ms, h->cure_after_ms - now_ms);
	return MAX(ms, INT64_C(0));
}

static int64_t report_after_ms(const struct health_state *h, const struct health_config *c,
			       enum health_finding finding)
{
	if (lacks_probe(h, c))
		return finding == FINDING_UNANSWERED ? REPORT_WAITS_MS : REPORT_UNREAD_MS;
	return gives_errors(h) ? REPORT_ERRORS_MS : REPORT_SILENCE_MS;
}

static int64_t trouble_began_ms(const struct health_state *h, const struct health_config *c, int64_t now_ms)
{
	if (h->probe.bad)
		return h->probe.bad_since_ms;
	return lacks_probe(h, c) ? now_ms - 1 : h->probe.began_ms;
}

/* ---- a hot standby ---- */

/* The standby must be well for so long.  Otherwise a common fault would move the clients when it begins, and
 * when it ends.  The wait doubles when the instance has recovered without its clients, as after an overload.
 */
static int64_t standby_wait_ms(const struct health_state *h, const struct health_config *c, int64_t now_ms,
			       const struct health_evidence *e)
{
	unsigned doublings = now_ms - h->standby.survived_ms < FORGET_MS ? h->standby.survivals : 0;
	int64_t ms = MAX(health_notice_ms(h, c), gives_errors(h) ? 0 : c->sessions_ms);

	if (!gives_errors(h) && e->work != WORK_STOPPED) /* a busy server may answer seldom */
		ms = MAX(ms, (int64_t)REPORT_SILENCE_MS);
	ms <<= MIN(doublings, DOUBLINGS_MAX);
	return lacks_probe(h, c) ? REPORT_UNREAD_MS : MIN(ms, c->policy->patience_ms);
}

/* The clients leave before a cure, unless the address does not move within the patience. */
static enum health_action with_standby(struct health_state *h, const struct health_config *c, int64_t now_ms,
				       const struct health_evidence *e, enum health_action action)
{
	int64_t left_ms = standby_wait_ms(h, c, now_ms, e) - h->standby.well_ms;
	bool is_blamed = charges[h->finding] == CHARGE_PATIENCE;

	if (!e->has_well_instance || (!is_blamed && action != HEALTH_CURE))
		return action;
	if (left_ms > 0 && is_blamed && (e->has_clients || action != HEALTH_CURE)) {
		h->standby.due_ms = now_ms + left_ms;
		return action == HEALTH_WAIT ? HEALTH_WAIT : HEALTH_REPORT;
	}
	if (e->has_clients && !h->standby.withdrawn_ms)
		h->standby.withdrawn_ms = now_ms;
	if (action == HEALTH_CURE &&
	    (!e->has_clients || now_ms - h->standby.withdrawn_ms >= c->policy->patience_ms))
		return HEALTH_CURE;
	return HEALTH_WITHDRAW;
}

/* One look does not show whether a silent server answers others. */
static bool holds_clients(const struct health_state *h, const struct health_config *c,
			  const struct health_evidence *e)
{
	return c->policy->has_standbys && e->has_clients && e->has_well_instance &&
	       charges[h->finding] == CHARGE_PATIENCE &&
	       (gives_errors(h) || e->work == WORK_STOPPED || !e->is_first);
}

/* ---- the verdict ---- */

struct health_verdict health_judge(struct health_state *h, const struct health_config *c, int64_t now_ms,
				   const struct health_evidence *e)
{
	struct health_verdict v = { HEALTH_WAIT, find(h, c, now_ms, e), HEALTH_NEVER };
	int64_t since_ms = h->trouble_ms ? h->looked_ms : trouble_began_ms(h, c, now_ms);
	bool is_within_timeout = c->timeout_is_chosen && !h->probe.bad && !lacks_probe(h, c);

	h->looked_ms = now_ms;
	if (v.finding == FINDING_WELL)
		end_trouble(h);
	else
		charge_time(h, v.finding, MIN(now_ms - since_ms, LONGEST_STEP_MS), e);
	h->standby.due_ms = 0;
	if (v.finding != FINDING_WELL && !is_within_timeout) {
		v.left_ms = left_ms(h, c, now_ms, e, v.finding);
		if (v.left_ms == 0)
			v.action = HEALTH_CURE;
		else if (h->trouble_ms >= report_after_ms(h, c, v.finding))
			v.action = charges[v.finding] == CHARGE_PATIENCE && e->has_well_instance
					   ? HEALTH_WITHDRAW
					   : HEALTH_REPORT;
		if (c->policy->has_standbys)
			v.action = with_standby(h, c, now_ms, e, v.action);
		v.holds = holds_clients(h, c, e);
	}
	if (v.finding == FINDING_BUSY && (v.action == HEALTH_REPORT || is_recent(c, h->busy_ms, now_ms)))
		h->busy_ms = now_ms;
	if (v.action == HEALTH_WAIT && is_recent(c, h->busy_ms, now_ms)) /* also just after a good probe */
		return (struct health_verdict){ HEALTH_REPORT, FINDING_BUSY, HEALTH_NEVER };
	if (v.action == HEALTH_WAIT && is_recent(c, h->unsteady_ms, now_ms))
		return (struct health_verdict){ HEALTH_REPORT, FINDING_UNSTEADY, HEALTH_NEVER };
	return v;
}

void health_cure_tried(struct health_state *h, int64_t now_ms)
{
	h->cure_retry_ms = MIN(h->cure_retry_ms ? 2 * h->cure_retry_ms : RETRY_MS, RETRY_MAX_MS);
	h->cure_after_ms = now_ms + h->cure_retry_ms;
}
