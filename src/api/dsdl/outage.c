#include "api/dsdl/outage.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/service_clock.h"
#include "core/health/storage_wait.h"

#define FAILED_DIR    "/run/cluster/failed-services"
#define HUNG_DIR      "/run/cluster/hung-services"
#define STOP_SHARE    15
#define HUNG_GRACE_MS INT64_C(300)
#define IDLE_MS	      8000   /* without work, before a start counts as stalled */
#define AUTOMATIC_S   10     /* for each time of the probes, in the allowance of a start */
#define SAME_MS	      2000   /* the least wait beyond the usual start, before a failing probe is accepted */
#define CURE_HOLDS_MS 600000 /* a later start has another cause */

static int64_t limit_ms(const struct method *m)
{
	return method_int(m, "Outage_limit", 0) * 1000;
}

bool outage_is_limited(const struct method *m)
{
	return limit_ms(m) > 0;
}

const struct health_policy *outage_policy(const struct method *m)
{
	if (!outage_is_limited(m))
		return &policy_of_sun;
	return m->resource->has.standby ? &policy_of_standbys : &policy_of_evidence;
}

int64_t outage_decision_ms(const struct method *m)
{
	return limit_ms(m) - limit_ms(m) / STOP_SHARE;
}

static int64_t probe_time_s(const struct method *m, const char *name, int64_t automatic_s)
{
	return outage_is_limited(m) && !method_has_chosen(m, name) ? automatic_s : method_int(m, name, 0);
}

/* automatic_s: counts for a time that the judge chooses. */
static int64_t probes_ms(const struct method *m, int64_t automatic_s)
{
	return (probe_time_s(m, "Thorough_probe_interval", automatic_s) +
		probe_time_s(m, "Probe_timeout", automatic_s)) *
	       1000;
}

void outage_check_limit(const struct method *m)
{
	int64_t ms = outage_is_limited(m) ? probes_ms(m, 0) : 0;

	if (ms > limit_ms(m))
		(void)printf("caution: a hang may go unnoticed for %d s, which is more than Outage_limit; "
			     "lower Thorough_probe_interval or Probe_timeout\n",
			     (int)(ms / 1000));
}

static void set_mark(const struct method *m, const char *dir, bool is_set)
{
	_cleanup_free_ char *mark = outage_is_limited(m) ? xasprintf("%s/%s", path_state(dir), m->rs) : NULL;

	if (mark)
		(void)(is_set ? path_mkdirs(mark, 0755) : rmdir(mark));
}

static bool has_mark(const struct method *m, const char *dir)
{
	_cleanup_free_ char *mark = outage_is_limited(m) ? xasprintf("%s/%s", path_state(dir), m->rs) : NULL;

	return mark && access(mark, F_OK) == 0;
}

void outage_note(const struct method *m, bool has_failed)
{
	set_mark(m, FAILED_DIR, has_failed);
}

void outage_note_hang(const struct method *m, bool hangs)
{
	set_mark(m, HUNG_DIR, hangs);
}

bool outage_has_failed(const struct method *m)
{
	return has_mark(m, FAILED_DIR);
}

int outage_grace_ms(const struct method *m, int usual_ms)
{
	int64_t ms = has_mark(m, HUNG_DIR) ? HUNG_GRACE_MS : limit_ms(m) / STOP_SHARE;

	return outage_has_failed(m) ? (int)MIN(ms, (int64_t)usual_ms) : usual_ms;
}

int64_t outage_number(const json_t *values, const char *name)
{
	return strtoll(ju_str(values, name, "0"), NULL, 10);
}

static int64_t published(const struct method *m, const char *name)
{
	return outage_number(m->resource->values, name);
}

static void put_number(json_t *values, const char *name, int64_t number)
{
	if (number)
		ju_set_new(values, name, json_sprintf("%" PRId64, number));
	else
		(void)json_object_del(values, name);
}

void outage_publish(const struct method *m, scha_rsstatus_t status, const char *text,
		    const struct outage_report *report)
{
	_cleanup_json_ json_t *values = json_deep_copy(m->resource->values) ?: json_object();
	int64_t now_ms = realtime_ms();

	(void)json_object_del(values, HEALTH_VALUE_FINDING);
	(void)json_object_del(values, "serves");
	if (report && report->finding)
		ju_set_str(values, HEALTH_VALUE_FINDING, report->finding);
	put_number(values, HEALTH_VALUE_SINCE,
		   report && m->resource->has.standby ? published(m, HEALTH_VALUE_SINCE) ?: now_ms : 0);
	if (report && status == SCHA_RSSTATUS_FAULTED && method_bool(m, "Scalable", false))
		ju_set_str(values, "serves", "last"); /* new clients go to the other instances */
	put_number(values, HEALTH_VALUE_UNTIL,
		   report && report->left_ms != HEALTH_NEVER ? now_ms + report->left_ms : 0);
	put_number(values, HEALTH_VALUE_HOLDS, report && report->holds);
	put_number(values, HEALTH_VALUE_CURES, report ? report->cures : 0);
	put_number(values, HEALTH_VALUE_CURED, report && report->is_cure ? now_ms : 0);
	put_number(values, HEALTH_VALUE_SILENT, report ? report->silent_ms : 0);
	method_publish(m, status, text, NULL, values);
	if (m->resource->values &&
	    json_object_clear(m->resource->values) == 0) /* else a later status would repeat the old ones */
		(void)json_object_update(m->resource->values, values);
}

unsigned outage_vain_cures(const struct method *m)
{
	return (unsigned)published(m, HEALTH_VALUE_CURES);
}

static void look_at_work(const struct method *m, const char *cgroup, struct start_progress *progress,
			 int64_t now_ms)
{
	_cleanup_(processes_done) struct processes list = { 0 };
	bool is_known = processes_of_resource(m, cgroup, &list) && progress->meter.at_ms;
	enum work work = work_measure(&progress->meter, &list, now_ms);

	progress->looked_ms = now_ms;
	progress->is_occupied = !is_known || work == WORK_FULL;
	if (!is_known || work >= WORK_SOME)
		progress->worked_ms = now_ms;
}

/* If all nodes have failed, the cause is most likely outside the cluster.  So a second round is slower. */
static bool has_other_node(const struct method *m, bool may_have_failed)
{
	_cleanup_shape_ const struct explain_reply *told = NULL;

	if (!text_has_word("SOFT HARD", " ", method_str(m, "Failover_mode", "")) ||
	    !method_bool(m, "Failover_enabled", true) ||
	    ASK_READ("Explain", ju_pack("{ss}", "group", m->rg), explain_reply, &told, NULL) !=
		    SCHA_ERR_NOERR ||
	    FIND(told->waits, code, "waits_suspended") || FIND(told->waits, code, "stays_quiesced"))
		return false;
	/* "lacks_resource" assumes that this node fails, but a giveover leaves its other groups running.
	 * An impaired node is better than a service that stays down. */
	FOR_ALL(on, told->nodes)
		if (streq(on->state, "OFFLINE") &&
		    (!on->has.no_takeover ||
		     text_has_word("lacks_resource impaired", " ", on->no_takeover_code)) &&
		    (may_have_failed || !on->failed_starts))
			return true;
	return false;
}

bool outage_start_stalls(const struct method *m, const char *cgroup, struct start_progress *progress)
{
	int64_t now_ms = service_clock_ms(), usual_ms = m->resource->start_ms;
	int64_t spare_ms = outage_decision_ms(m) - probes_ms(m, AUTOMATIC_S) - OUTAGE_LOOK_MS;

	if (!progress->began_ms)
		*progress = (struct start_progress){ now_ms, now_ms, now_ms };
	if (!outage_is_limited(m) || !usual_ms || now_ms < progress->looked_ms + OUTAGE_LOOK_MS)
		return false;
	look_at_work(m, cgroup, progress, now_ms);
	return now_ms >= progress->began_ms + usual_ms + MAX(spare_ms, (int64_t)IDLE_MS) &&
	       now_ms >= progress->worked_ms + IDLE_MS && !method_awaits_storage(m) &&
	       has_other_node(m, now_ms >= progress->began_ms + usual_ms + limit_ms(m));
}

bool outage_is_late(const struct method *m, int64_t at_ms, int64_t *end_ms)
{
	if (at_ms >= *end_ms && method_awaits_storage(m))
		*end_ms = at_ms + STORAGE_CATCH_UP_MAX_MS;
	return at_ms >= *end_ms;
}

bool outage_cure_is_vain(const struct method *m, const struct start_progress *progress)
{
	int64_t usual_ms = m->resource->start_ms;

	return outage_policy(m)->judges && realtime_ms() < published(m, HEALTH_VALUE_CURED) + CURE_HOLDS_MS &&
	       progress->meter.at_ms && !progress->is_occupied &&
	       service_clock_ms() >= progress->began_ms + usual_ms + MAX(usual_ms / 2, (int64_t)SAME_MS);
}

const char *outage_vain_text(const struct method *m)
{
	if (m->resource->has.standby)
		return "A restart has not helped. It keeps running.";
	return "A move or restart has not helped, so the cause is probably not this node. It keeps running.";
}

void outage_accept_start(const struct method *m)
{
	_cleanup_free_ char *text = xasprintf("The probe fails. %s", outage_vain_text(m));

	outage_publish(
		m, SCHA_RSSTATUS_DEGRADED, text,
		&(struct outage_report){ health_finding_names[FINDING_BROKEN], HEALTH_NEVER,
					 (unsigned)published(m, HEALTH_VALUE_CURES),
					 .silent_ms = MAX(published(m, HEALTH_VALUE_SILENT), INT64_C(1)) });
}
