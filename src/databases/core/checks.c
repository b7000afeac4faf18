/* What the checks of the last seconds say about this instance, and what the keeper tells the probe. */
#include "databases/core/private.h"

#define SLOTS_LOOK_MS 500

void checks_announce(struct keeper *k, const char *doing, int64_t due_ms)
{
	struct keeper_report *pulse = &k->checks.pulse;
	bool primary = holds_role(k) || k->state == KEEPER_PROMOTING;
	pid_t server =
		!*doing && (is_promoted(k) || k->server.served == k->facts.server) ? k->facts.server : 0;

	pulse->at_ms = k->now_ms;
	pulse->due_ms = MAX(due_ms, k->now_ms);
	text_printf(pulse->doing, sizeof pulse->doing, "%s", doing);
	if (server != pulse->server || primary != pulse->primary)
		pulse->since_ms = k->now_ms;
	pulse->process = k->facts.server;
	pulse->server = server;
	pulse->primary = primary;
	pulse->leads = k->stance.leads;
	pulse->is_closed = k->state == KEEPER_UNCHECKED || k->state == KEEPER_SUPERSEDED;
	pulse->has_members = k->holder.waited.record.acks != 0;
	pulse->members_are_fit = holder_members_are_fit(k);
	k->effects.pulse = pulse;
}

void checks_pulse(struct keeper *k)
{
	checks_announce(k, "", 0);
}

void checks_take_probe(struct keeper *k)
{
	k->checks.probe = k->event->probe;
	k->checks.probe_read_ms = k->now_ms;
}

/* ---- the checks of the engine ---- */

static bool has_fresh_report(const struct keeper *k, uint32_t id)
{
	const struct instance_report *report = &k->view.reports[id];

	return nodeset_has(k->view.online, id) && report->role == INSTANCE_REPLICA &&
	       report->ready != SAID_UNKNOWN && report->term.n == (uint64_t)k->holder.term;
}

static void describe_scene(const struct keeper *k, struct slot_scene *scene)
{
	*scene = (struct slot_scene){
		.primary = is_promoted(k),
		.may_follow = !k->stance.follows_peer, /* the slots of a peer stay there */
		.upstream = k->replica.look.streaming ? k->replica.node : 0,
		.others = k->view.nodes & ~node_bit(k->setup.self),
	};
	scene->upstream_has_slots = k->view.reports[scene->upstream].slots.is_known;
	if (!scene->primary)
		return;
	scene->members = k->holder.waited.record.members;
	scene->acks = k->holder.waited.record.acks;
	/* Rule 3 lets any node of the role win that is not behind, also one that is not a member. */
	scene->may_win = scene->members | (holder_others(k) & k->view.online);
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		scene->copies[id] = has_fresh_report(k, id) ? k->view.reports[id].slot_copies : "";
}

static void maintained(struct keeper *k)
{
	if (!k->err.code) {
		k->checks.found = k->event->found;
		k->checks.about_ms = k->checks.pulse.since_ms;
		k->checks.at_ms = k->now_ms;
	}
	if (k->err.code != -EINTR)
		k->checks.err = k->err;
}

void checks_maintain(struct keeper *k)
{
	if (!k->checks.pulse.server)
		return;
	describe_scene(k, &k->checks.scene);
	ORDER(k, maintained, DO_MAINTAIN, .scene = &k->checks.scene);
}

/* Between the chores: for slots, and for a new server.  That waits a moment, because its first commits come
 * first. */
void checks_maintain_early(struct keeper *k)
{
	const struct checks *c = &k->checks;
	bool is_new = c->about_ms != c->pulse.since_ms && k->now_ms - c->pulse.since_ms >= KEEPER_LOOK_MS;

	if (!c->err.code && (is_new || (k->facts.streams.busy && k->now_ms - c->at_ms >= SLOTS_LOOK_MS)))
		checks_maintain(k);
}

/* The forecast must not say "safe" until the next chores.  A risk that has gone can wait for them. */
void checks_notice_risks(struct keeper *k)
{
	bool is_new = k->holder.look.risks && k->holder.look.risks != k->checks.risks;

	k->checks.risks = k->holder.look.risks;
	if (is_new && is_promoted(k))
		checks_maintain(k);
}

/* ---- the verdict ---- */

static void add_findings(struct findings *to, const struct findings *from)
{
	finding_add(to->obstacle, "%s", from->obstacle);
	finding_add(to->problem, "%s", from->problem);
	finding_add(to->lacks, "%s", from->lacks);
	finding_add(to->left_behind, "%s", from->left_behind);
	if (!strstr(to->at_risk, from->at_risk))
		finding_add(to->at_risk, "%s", from->at_risk);
	to->refuses_writes |= from->refuses_writes;
	to->loses |= from->loses;
	if (*from->left_behind)
		to->restart_keeps &= from->restart_keeps;
	if (*from->access)
		memcpy(to->access, from->access, sizeof to->access);
}

static void compare_access(const struct keeper *k, struct findings *found)
{
	const char *theirs = k->view.reports[k->replica.node].access;

	if (*theirs && *found->access && !streq(theirs, found->access))
		finding_add(found->problem,
			    "its access rules differ from those of %s; give all nodes the same with "
			    "cluster database set --access FILE",
			    name_of(k, k->replica.node));
}

/* A replica is no worse than a primary that lacks the same. */
static void judge_libraries(const struct keeper *k, struct findings *found)
{
	bool is_worse = !holds_role(k) && !strstr(k->view.reports[k->role.record.holder].lacks, found->lacks);

	if (*found->lacks)
		finding_add(is_worse ? found->obstacle : found->problem,
			    "this node lacks a library that the database uses (%s); install it",
			    found->lacks);
}

static void explain_age(const struct checks *c, struct findings *found)
{
	if (c->probe_read_ms - c->pulse.since_ms < 2 * (int64_t)HEALTH_FRESH_MS)
		return;
	if (c->probe.at_ms < c->probe_read_ms - HEALTH_FRESH_MS)
		finding_add(found->problem, "its probe does not run");
	else if (c->err.code)
		finding_add(found->problem, "the checks fail: %s", c->err.text);
}

enum said checks_readiness(const struct keeper *k, struct findings *ret)
{
	const struct checks *c = &k->checks;
	const struct ailment *ailment = probe_ailment(&c->probe, &c->pulse, c->probe_read_ms);
	int64_t oldest_ms = c->probe_read_ms - HEALTH_FRESH_MS;
	bool is_probed = c->pulse.server && c->probe.about_ms == c->pulse.since_ms;
	bool is_maintained = c->pulse.server && c->about_ms == c->pulse.since_ms;

	*ret = (struct findings){ .restart_keeps = true };
	if (ailment)
		finding_add(ret->obstacle, "%s", ailment->text);
	if (k->upgrade.step && k->upgrade.step != UPGRADE_STEP_DONE && !is_promoted(k))
		finding_add(ret->obstacle, "an upgrade of the database is under way");
	if (upstream_is_deaf(k))
		finding_add(ret->obstacle, "it receives nothing from %s", name_of(k, k->replica.node));
	if (k->replica.recopy_ms)
		finding_add(ret->obstacle, "it gets a new copy");
	if (k->state == KEEPER_SUPERSEDED)
		finding_add(ret->obstacle, "it is read-only, because its peer was promoted");
	if (k->state == KEEPER_STOPPED && k->server.is_held_back) {
		finding_add(ret->left_behind, "the rows of its unlogged tables");
		ret->loses = STAYS_UNLOGGED;
	}
	if (is_maintained)
		add_findings(ret, &c->found);
	if (is_probed)
		add_findings(ret, &c->probe.found);
	compare_access(k, ret);
	judge_libraries(k, ret);
	if (*ret->obstacle)
		return SAID_NO;
	if (is_probed && c->probe.passed_ms >= oldest_ms && is_maintained && c->at_ms >= oldest_ms)
		return SAID_YES;
	if (c->pulse.server)
		explain_age(c, ret);
	return SAID_UNKNOWN;
}
