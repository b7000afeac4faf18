/* On this node: which phase each resource should reach, and which one may take its next step.
 *
 * Inside a group the local phases decide, across groups the replicated states (deps.c).  With an offline-restart dependency across groups,
 * the target announces its stop and the dependent announces its start.  Each waits until its own announcement has come back through the
 * log.  So the side whose announcement comes second sees the first one. */
#include "core/rgm/boot.h"
#include "core/rgm/deps.h"
#include "core/rgm/links.h"
#include "core/rgm/method_order.h"

bool rs_declares(const struct rgm_rs *rs, enum rt_method method)
{
	return rs->rt->methods[method] != NULL;
}

static bool rs_started_here(const struct rgm_rs *rs)
{
	return rs->here.phase >= PHASE_UP && !rs->here.start_failed && !rs->here.restart &&
	       (!rs->rt->proxy || rs->here.proxy_online);
}

/* ---- goal ---- */

static enum phase goal_at(const struct rgm_rs *rs, size_t depth);

/* Is the target of an offline-restart dependency about to stop?  depth: ends the search if a table has a circle. */
static bool pulled_down(const struct rgm_rs *rs, size_t depth)
{
	uint32_t self = rs->rg->rgm->self;

	for (size_t i = 0; i < rs->dep_count && depth; i++) {
		const struct rs_dep *dep = &rs->deps[i];
		const struct rgm_rs *target = dep->target;

		if (dep->kind != DEP_OFFLINE_RESTART || !dep_applies(rs->rg->rgm, dep, self))
			continue;
		if (!target || target->rg != rs->rg) {
			if (!dep_met(rs, dep, self))
				return true;
		} else if ((rs->here.phase >= PHASE_UP && !rs_started_here(target)) ||
			   goal_at(target, depth - 1) < (rs->here.phase >= PHASE_UP ? PHASE_UP : PHASE_PRENET)) {
			return true;            /* also in PRENET, if the target goes to OFF: the target waits for this one */
		}
	}
	return false;
}

static enum phase goal_at(const struct rgm_rs *rs, size_t depth)
{
	const struct rs_local *l = &rs->here;

	if (l->stop_failed)
		return l->phase;
	if (rs->rg->here.drain)
		return MIN(l->phase, (enum phase)PHASE_UP);
	/* Disabled disks stay until the president takes their group offline, after its users. */
	if (rs->rg->here.directive != DIRECTIVE_ONLINE || (!rs_enabled(rs, rs->rg->rgm->self) && !rs->rt->is_device_group))
		return PHASE_OFF;
	if (l->phase > PHASE_OFF && (l->undone || pulled_down(rs, depth)))
		return PHASE_OFF;
	if (l->restart)
		return rs_declares(rs, METHOD_START) && rs_declares(rs, METHOD_STOP) ? PHASE_PRENET : PHASE_OFF;
	if (l->start_failed)
		return l->phase;
	if (!rs_monitored(rs, rs->rg->rgm->self) || l->monitor_failed || !rs_declares(rs, METHOD_MONITOR_START))
		return PHASE_UP;
	return PHASE_MONITORED;
}

enum phase rs_goal_here(const struct rgm_rs *rs)
{
	return goal_at(rs, rs->rg->rs_count);
}

bool rs_stops_here(const struct rgm_rs *rs)
{
	enum phase goal = rs_goal_here(rs);

	return goal < rs->here.phase && goal < PHASE_UP;
}

/* ---- which resource may take its next step ---- */

/* Will the resource be started, as far as this group knows?  A weak dependent waits only for such a start. */
static bool is_coming(const struct rgm_rs *rs, size_t depth)
{
	const struct rgm_rg *rg = rs->rg;

	if (rs->here.running != METHOD_COUNT)
		return true;
	if (!depth || rs_goal_here(rs) <= rs->here.phase || rs->here.phase >= PHASE_UP || deps_hold_start(rs, rg->rgm->self, DEP_WEAK))
		return false;
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *other = rg->rs[i];

		if (other != rs && rs_dep_to_start(rs, other) >= DEP_STRONG && !rs_started_here(other) && !is_coming(other, depth - 1))
			return false;
	}
	return true;
}

/* Must `other`, of the same group, take a step before rs may start? */
static bool holds_start(const struct rgm_rs *other, const struct rgm_rs *rs)
{
	enum dep_kind kind = rs_dep_to_start(rs, other);
	size_t depth = rs->rg->rs_count;

	if (kind >= DEP_STRONG && rs_stops_here(other))
		return true;
	if (rs->here.phase == PHASE_OFF) {
		kind = rs_dep_declared(rs, other);
		if (kind == DEP_NONE || other->here.phase >= PHASE_PRENET)
			return false;
		return kind == DEP_WEAK ? is_coming(other, depth) : true;
	}
	if (rs_is_address(rs) && !rs_is_address(other) && rs_goal_here(other) > PHASE_PRENET && other->here.phase < PHASE_PRENET)
		return true;
	if (kind == DEP_NONE || !rs_declares(rs, METHOD_START) || rs_started_here(other))
		return false;
	return kind == DEP_WEAK ? is_coming(other, depth) : true;
}

/* Start side: all Prenet_start (each after those it depends on), then addresses, then the others in the order of their
 * dependencies; each monitor right after its own Start.  A resource that depends on another group waits before its Prenet_start. */
bool rs_may_start_here(const struct rgm_rs *rs)
{
	const struct rgm_rg *rg = rs->rg;

	if (rs->here.phase >= PHASE_UP)
		return true;
	if (boot_holds(rs))
		return false;
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i] != rs && holds_start(rg->rs[i], rs))
			return false;
	return !rg_start_held(rg) && !deps_hold_start(rs, rg->rgm->self, DEP_WEAK);
}

static bool is_up(const struct rgm_rs *rs, enum phase least)
{
	return rs->here.phase >= least || rs->here.running != METHOD_COUNT;
}

/* Is the resource stopping, or did it fail to stop? */
static bool goes_down(const struct rgm_rs *rs, enum phase least)
{
	const struct rs_local *l = &rs->here;

	return is_up(rs, least) && (l->stop_failed || l->running != METHOD_COUNT || rs_goal_here(rs) < l->phase);
}

/* Must `other`, a dependent in the same group, stop before rs?  A dependent that stays online is not waited for.  That happens when rs alone
 * was disabled, which is only possible for an address with implicit dependents (Implicit_network_dependencies). */
static bool holds_stop(const struct rgm_rs *other, const struct rgm_rs *rs, enum phase least)
{
	const struct rs_local *l = &other->here;

	switch (rs_dep_kind(other, rs)) {
	case DEP_OFFLINE_RESTART:
		return is_up(other, least);
	case DEP_STRONG: case DEP_RESTART:
		if (rs->here.restart)
			return l->restart && !l->stop_failed && is_up(other, least);
		if (rs->rg->here.directive == DIRECTIVE_ONLINE && rs_enabled(rs, rs->rg->rgm->self))
			return is_up(other, least) && rs_goal_here(other) < l->phase;
		return goes_down(other, least);
	case DEP_WEAK:
		return !rs->here.restart && !l->stop_failed && is_up(other, least) && rs_goal_here(other) < PHASE_UP;
	default:
		return false;
	}
}

/* Stop side: dependents first; addresses after all others have stopped; Postnet_stop of the others when the addresses are
 * down, of the addresses last. */
bool rs_may_stop_here(const struct rgm_rs *rs)
{
	const struct rgm_rg *rg = rs->rg;
	enum phase least = rs->here.phase >= PHASE_UP ? PHASE_UP : PHASE_PRENET;

	if (rs_goal_here(rs) >= PHASE_UP)         /* only its monitor stops */
		return true;
	if (rs_is_address(rs) && rs->here.phase == PHASE_MONITORED)
		return true;                    /* nothing depends on the monitor of an address: stop it at once, else a switch waits for it */
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *other = rg->rs[i];

		if (other == rs)
			continue;
		if (holds_stop(other, rs, least))
			return false;
		if (least == PHASE_PRENET && rg->here.directive == DIRECTIVE_OFFLINE && !rs_is_address(rs) && rs_is_address(other) &&
		    other->here.phase >= PHASE_UP)
			return false;
	}
	return !rs_held_here(rs);
}

/* ---- other groups ---- */

bool rs_blocked_here(const struct rgm_rs *rs)
{
	return rs->here.running == METHOD_COUNT && rs->here.phase < PHASE_UP && rs_goal_here(rs) > rs->here.phase &&
	       deps_hold_start(rs, rs->rg->rgm->self, DEP_WEAK);
}

bool rs_held_here(const struct rgm_rs *rs)
{
	uint32_t at;

	return rs_stops_here(rs) && (rg_stop_held(rs->rg) || rs_stops_after(rs, rs->rg->rgm->self, rs->here.restart, &at));
}

static bool misses(const struct rgm_rs *rs)
{
	for (size_t i = 0; i < rs->dep_count; i++) {
		const struct rs_dep *dep = &rs->deps[i];

		if (dep->kind != DEP_RESTART || !dep->target || !dep_applies(rs->rg->rgm, dep, rs->rg->rgm->self))
			continue;
		if (dep->target->rg == rs->rg ? !rs_started_here(dep->target) : !dep_met(rs, dep, rs->rg->rgm->self))
			return true;
	}
	return false;
}

/* Restart dependencies: if the target was offline while the dependent was up or starting, the dependent restarts when the target is back. */
void rg_follow_restarts(struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count && rg->here.directive == DIRECTIVE_ONLINE; i++) {
		struct rs_local *l = &rg->rs[i]->here;

		if (l->phase < PHASE_UP && l->running != METHOD_START) {
			l->missed = false;
		} else if (misses(rg->rs[i])) {
			l->missed = true;
		} else if (l->missed) {
			l->missed = false;
			l->restart = rs_goal_here(rg->rs[i]) >= PHASE_UP && !rg_prop_bool(rg, "Suspend_automatic_recovery");
		}
	}
}
