/* What the checks of the last seconds say about this instance, and what the keeper tells the probe. */
#include <errno.h>

#include "base/clock.h"
#include "databases/shell/keeper.h"

#define STALLED_MS 5000

void keeper_report(struct keeper *k, const char *doing, int64_t due_ms)
{
	const struct instance *in = k->in;
	struct keeper_report *report = &k->report;
	bool primary = k->primary.term || k->primary.promoting || in->peer.leads;
	pid_t server = !doing && (k->primary.term || k->served == in->server) ? in->server : 0;
	bool is_new = server != report->server || primary != report->primary;
	bool has_news = is_new || in->server != report->process;

	report->at_ms = monotonic_ms();
	report->due_ms = MAX(due_ms, report->at_ms);
	text_printf(report->doing, sizeof report->doing, "%s", doing ?: "");
	if (is_new)
		report->since_ms = report->at_ms;
	report->process = in->server;
	report->server = server;
	report->primary = primary;
	report->leads = in->peer.leads;
	report->has_members = k->primary.waited.record.acks != 0;
	report->members_are_fit = primary_members_are_fit(k);
	report->rest = in->rest;
	keeper_report_write(method_str(in->m, "Role", ""), report);
	if (has_news)
		news_tell(method_str(in->m, "Role", ""));
}

void keeper_maintain(struct keeper *k)
{
	struct findings found = { 0 };
	struct err err = { 0 };

	if (!k->report.server)
		return;
	if (k->in->db->maintain(k->in, k->primary.term != 0, &found, &err) == 0 &&
	    slots_maintain(k, &found, &err) == 0) {
		k->maintained.found = found;
		k->maintained.about_ms = k->report.since_ms;
		k->maintained.at_ms = k->now_ms;
	}
	if (err.code != -EINTR)
		k->maintained.err = err;
}

bool replica_is_stalled(const struct keeper *k)
{
	return lag_clock_stalled_ms(&k->replica.lag, k->now_ms) >= STALLED_MS;
}

const char *node_value(const struct keeper *k, uint32_t id, const char *name)
{
	const struct resource_instance *on = FIND(k->in->m->resource->nodes, node, k->in->names[id] ?: "");

	return on ? ju_str(on->values, name, "") : "";
}

static void add_findings(struct findings *to, const struct findings *from)
{
	finding_add(to->obstacle, "%s", from->obstacle);
	finding_add(to->problem, "%s", from->problem);
	finding_add(to->left_behind, "%s", from->left_behind);
	if (!strstr(to->at_risk, from->at_risk))
		finding_add(to->at_risk, "%s", from->at_risk);
	if (*from->left_behind)
		to->restart_keeps &= from->restart_keeps;
	if (*from->access)
		memcpy(to->access, from->access, sizeof to->access);
}

static void compare_access(const struct keeper *k, struct findings *found)
{
	const char *theirs =
		k->replica.node && k->replica.node != PEER ? node_value(k, k->replica.node, "access") : "";

	if (*theirs && *found->access && !streq(theirs, found->access))
		finding_add(found->problem,
			    "its access rules differ from those of %s; give all nodes the same with "
			    "cluster database set --access FILE",
			    k->in->names[k->replica.node]);
}

static void explain_age(const struct keeper *k, struct findings *found)
{
	if (k->now_ms - k->report.since_ms < 2 * (int64_t)HEALTH_FRESH_MS)
		return;
	if (k->probe.at_ms < k->now_ms - HEALTH_FRESH_MS)
		finding_add(found->problem, "its probe does not run");
	else if (k->maintained.err.code)
		finding_add(found->problem, "the checks fail: %s", k->maintained.err.text);
}

enum readiness keeper_readiness(const struct keeper *k, struct findings *ret)
{
	const struct probe_report *probe = &k->probe;
	const struct ailment *ailment = probe_ailment(probe, &k->report, k->now_ms);
	int64_t since_ms = k->report.since_ms, oldest_ms = k->now_ms - HEALTH_FRESH_MS;
	bool probed = k->report.server && probe->about_ms == since_ms;
	bool maintained = k->report.server && k->maintained.about_ms == since_ms;

	*ret = (struct findings){ .restart_keeps = true };
	if (ailment)
		finding_add(ret->obstacle, "%s", ailment->text);
	if (k->upgrade.bars_takeover)
		finding_add(ret->obstacle, "an upgrade of the database is under way");
	if (k->replica.recopy_ms)
		finding_add(ret->obstacle, "it gets a new copy");
	if (maintained)
		add_findings(ret, &k->maintained.found);
	if (probed)
		add_findings(ret, &probe->found);
	compare_access(k, ret);
	if (*ret->obstacle)
		return READY_NO;
	probed &= probe->passed_ms >= oldest_ms;
	maintained &= k->maintained.at_ms >= oldest_ms;
	if (k->report.server && !(probed && maintained))
		explain_age(k, ret);
	return probed && maintained ? READY_YES : READY_UNKNOWN;
}
