/* Data services of the 2.x API: types with Calling_convention LOGICAL_HOSTS.
 *
 * A logical host is a resource group.  A service has a resource in each logical host that it uses.  One set of processes may serve several of
 * them.  So only one method of a service runs on a node at a time, and its arguments are lists:
 *
 *     METHOD  logical hosts that this node masters  those that it does not master  time limit in seconds
 *
 * On the node that takes or gives up a logical host, the methods run as those of any resource (method_exec.c).  A node that masters none of
 * them runs a round when a logical host has moved or a node has joined, because a service may watch the logical hosts from other nodes:
 *
 *     fm_stop, stop_net, stop, start, start_net, fm_start
 *
 * A round is no part of the replicated state, and nobody waits for it.  It ends early when this node has to start the service.
 *
 * One fault monitor may serve all logical hosts of a node, so fm_stop may end it for all, and a second fm_start may do nothing.  While a logical host
 * stays, another one that comes or goes therefore causes both methods. */
#include "core/rgm/index.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/method_order.h"
#include "core/rgm/services.h"

static const enum rt_method round_methods[] = {
	METHOD_MONITOR_STOP, METHOD_STOP, METHOD_POSTNET_STOP, METHOD_PRENET_START, METHOD_START, METHOD_MONITOR_START
};
#define ROUND_STOPS 3           /* the first methods of a round; a service that is off gets only these */

static bool starts(enum rt_method method)
{
	return method == METHOD_PRENET_START || method == METHOD_START || method == METHOD_MONITOR_START;
}

static struct rgm_rs *in_group(const struct rgm_rg *rg, const struct rt *rt)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->rt == rt)
			return rg->rs[i];
	return NULL;
}

/* Does the service have a logical host that stays on this node, and that is monitored? */
static bool has_monitored_host(const struct rgm *rgm, const struct rt *rt)
{
	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rs *rs = in_group(rgm->rgs[g], rt);

		if (rs && rs->here.phase == PHASE_MONITORED && rs_goal_here(rs) == PHASE_MONITORED)
			return true;
	}
	return false;
}

/* ---- arguments ---- */

/* For fm_init, a node masters the logical hosts that are online on it.  For the other methods, a logical host counts as mastered when its own
 * start has reached the present step, and it is not about to leave.  For fm_start, its monitoring must be on, too. */
static bool is_mastered(const struct rgm_rs *rs, enum rt_method method, const struct rgm_rs *called)
{
	enum phase least = method == METHOD_PRENET_START ? PHASE_PRENET : PHASE_UP;

	if (method == METHOD_ABORT_NET || method == METHOD_ABORT)
		return false;
	if (method == METHOD_INIT || method == METHOD_BOOT)
		return nodeset_has(rg_nodes_in(rs->rg, RG_MASK_ONLINE), rs->rg->rgm->self);
	if (rs == called && starts(method))
		return true;
	if (rs == called && (method == METHOD_STOP || method == METHOD_POSTNET_STOP))
		return false;
	if (method == METHOD_MONITOR_START && !rs_monitored(rs, rs->rg->rgm->self))
		return false;
	return rs->here.phase >= least && rs_goal_here(rs) >= least;
}

json_t *service_argv(const struct rgm *rgm, const struct rt *rt, enum rt_method method, const struct rgm_rs *called)
{
	_cleanup_free_ char *path = rt_method_path(rt, method), *timeout = NULL;
	_cleanup_(strlist_done) struct strlist mastered = { 0 }, others = { 0 };
	const struct rgm_rs *any = called;

	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rs *rs = in_group(rgm->rgs[g], rt);

		if (!rs)
			continue;
		any = any ? any : rs;
		strlist_add(is_mastered(rs, method, called) ? &mastered : &others, rgm->rgs[g]->name);
	}
	_cleanup_free_ char *here = strlist_join(&mastered, ","), *elsewhere = strlist_join(&others, ",");

	timeout = xasprintf("%lld", any ? (long long)rs_method_timeout(any, method) : 0);
	return ju_pack("[s,s,s,s]", path, here, elsewhere, timeout);
}

/* The replicated states would not do: a method runs before the state that it belongs to has come back through the log. */
json_t *rgm_mastered(const struct rgm *rgm)
{
	json_t *hosts = NULL;

	FOR_EACH_SPECIAL(rg, rgm)
		for (size_t i = 0; i < rg->rs_count; i++) {
			const struct rgm_rs *disks = rg->rs[i];
			bool mounted = disks->here.phase >= PHASE_PRENET || !rs_enabled(disks, rgm->self);

			if (!disks->rt->is_loghost)
				continue;
			hosts = hosts ?: json_array();
			if (disks->rg->here.directive == DIRECTIVE_ONLINE && mounted && !rgm->end.why)
				ju_push(hosts, ju_string(disks->rg->name));
		}
	return hosts;
}

/* ---- one method at a time ---- */

static struct service_round *round_of(struct rgm *rgm, const struct rt *rt)
{
	size_t i = 0;

	while (i < rgm->type_count && rgm->types[i].rt != rt)
		i++;
	assert(i < rgm->type_count);
	return &rgm->types[i].round;
}

static bool is_busy(const struct rgm *rgm, const struct rt *rt, const struct rgm_rs *but)
{
	for (size_t i = 0; i < rgm->type_count; i++)
		if (rgm->types[i].rt == rt && rgm->types[i].round.run)
			return true;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rs *rs = in_group(rgm->rgs[g], rt);

		if (rs && rs != but && rs->here.running != METHOD_COUNT)
			return true;
	}
	return false;
}

bool service_waits(const struct rgm_rs *rs)
{
	return rt_is_service(rs->rt) && rs->here.running == METHOD_COUNT && !rs->here.stop_failed && rs_goal_here(rs) != rs->here.phase &&
	       is_busy(rs->rg->rgm, rs->rt, rs);
}

static void note_call(struct service_round *round, enum rt_method method)
{
	if (method == METHOD_MONITOR_START || method == METHOD_MONITOR_STOP)
		round->monitor = method == METHOD_MONITOR_START ? FM_CALL_START : FM_CALL_STOP;
}

static void run_in_round(struct rgm *rgm, const struct rt *rt, enum rt_method method, struct core_update *u)
{
	struct service_round *round = round_of(rgm, rt);
	const struct rgm_rs *rs = NULL;

	for (size_t g = 0; g < rgm->rg_count && !rs; g++)
		rs = in_group(rgm->rgs[g], rt);
	assert(rs);
	round->run = ++rgm->run_counter;
	note_call(round, method);
	core_push(&u->run, ju_pack("{sI,ss,ss,ss,so,sI,sb}", "run", (json_int_t)round->run, "rg", rs->rg->name, "rs", rs->name, "method",
				   rt_method_names[method], "argv", service_argv(rgm, rt, method, NULL), "timeout",
				   (json_int_t)rs_method_timeout(rs, method), "round", true));
}

/* A monitor that only watches other nodes ends before the start; one that has logical hosts here goes on until the next fm_start. */
static bool needs_fm_stop(const struct rgm *rgm, const struct rt *rt, const struct service_round *round, enum rt_method next)
{
	if (round->monitor != FM_CALL_START || !starts(next) || !rt->methods[METHOD_MONITOR_STOP])
		return false;
	return next == METHOD_MONITOR_START || !has_monitored_host(rgm, rt);
}

bool service_may_run(struct rgm_rs *rs, enum rt_method method, struct core_update *u)
{
	struct rgm *rgm = rs->rg->rgm;
	struct service_round *round;

	if (!rt_is_service(rs->rt))
		return true;
	if (is_busy(rgm, rs->rt, rs))
		return false;
	round = round_of(rgm, rs->rt);
	round->step = 0;
	round->told = 0;                        /* a later round tells the service what this one could not */
	if (!needs_fm_stop(rgm, rs->rt, round, method)) {
		note_call(round, method);
		return true;
	}
	run_in_round(rgm, rs->rt, METHOD_MONITOR_STOP, u);
	return false;
}

void service_ended(struct rgm *rgm, const struct rt *rt, struct core_update *u)
{
	for (size_t g = 0; g < rgm->rg_count && rt_is_service(rt); g++)
		if (in_group(rgm->rgs[g], rt))
			exec_run_next(rgm, rgm->rgs[g], u);
}

/* ---- rounds ---- */

/* Does the group come, go, or wait for a node? */
static bool is_moving(const struct rgm_rg *rg)
{
	return rg_nodes_in(rg, RG_MASK_PENDING) || rg_might_run(rg) ||
	       (rg->managed && !rg->all.admin_offline && rg_recovers(rg) && !rg_nodes_in(rg, RG_MASK_ONLINE));
}

/* A number for what the service would be told: where its logical hosts are, and who is a member.  0: something is on its way. */
static uint64_t present_state(const struct rgm *rgm, const struct rt *rt)
{
	_cleanup_(buf_done) struct buf b = { 0 };

	buf_printf(&b, "%llu", (unsigned long long)rgm->reconfigured);
	FOR_EACH_NODE(id, rgm_up_nodes(rgm) & rgm->configured)
		buf_printf(&b, " %u:%llu", id, (unsigned long long)rgm->node[id].incarnation);
	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rg *rg = rgm->rgs[g];
		const struct rgm_rs *rs = in_group(rg, rt);

		if (rs && (is_moving(rg) || rs->here.awaits_claim))
			return 0;
		if (rs)
			buf_printf(&b, " %s:%llx:%llx", rg->name, (unsigned long long)rg_nodes_in(rg, RG_MASK_ONLINE),
				   (unsigned long long)switch_nodes(rs, &rs->enabled));
	}
	return hash_text(HASH_START, b.s) | 1;
}

struct place { bool possible, masters, on; };   /* of a service, seen from this node */

static struct place place_of(const struct rgm *rgm, const struct rt *rt)
{
	struct place place = { 0 };

	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rs *rs = in_group(rgm->rgs[g], rt);

		if (!rs)
			continue;
		place.possible |= nodeset_has(rg_nodelist(rgm->rgs[g]), rgm->self);
		place.masters |= rs->here.phase > PHASE_OFF;
		place.on |= switch_nodes(rs, &rs->enabled) != 0;
	}
	return place;
}

/* A service that is off gets a round only if it has been called since this node booted. */
static bool needs_round(const struct rgm *rgm, const struct rt *rt, const struct service_round *round, const struct place *place)
{
	if (!place->possible || (!place->on && !round->called))
		return false;
	return !place->masters || round->reconfigured != rgm->reconfigured;
}

static void advance_round(struct rgm *rgm, struct rgm_type *type, struct core_update *u)
{
	struct service_round *round = &type->round;
	const struct place place = place_of(rgm, type->rt);
	uint64_t now = present_state(rgm, type->rt);

	if (!now || is_busy(rgm, type->rt, NULL))
		return;
	if (now != round->told) {
		round->step = needs_round(rgm, type->rt, round, &place) ? 1 : 0;
		round->told = now;
		round->reconfigured = rgm->reconfigured;
	}
	while (round->step && !round->run) {
		enum rt_method method = round_methods[round->step - 1];

		round->step = round->step < (place.on ? ARRAY_SIZE(round_methods) : ROUND_STOPS) ? round->step + 1 : 0;
		if (type->rt->methods[method])
			run_in_round(rgm, type->rt, method, u);
		round->called = place.on;
	}
}

/* Calls fm_start for the logical hosts that stay, when the others have stopped. */
static void resume_monitor(struct rgm *rgm, const struct rgm_type *type, struct core_update *u)
{
	if (type->round.monitor != FM_CALL_STOP || type->round.step || is_busy(rgm, type->rt, NULL) || !has_monitored_host(rgm, type->rt))
		return;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rs *rs = in_group(rgm->rgs[g], type->rt);

		if (rs && rs_goal_here(rs) < rs->here.phase)
			return;
	}
	run_in_round(rgm, type->rt, METHOD_MONITOR_START, u);
}

void services_tell(struct rgm *rgm, struct core_update *u)
{
	for (size_t i = 0; i < rgm->type_count; i++)
		if (rt_is_service(rgm->types[i].rt) && rgm->node[rgm->self].state == NODE_UP && !rgm->forming && !rgm->end.why) {
			advance_round(rgm, &rgm->types[i], u);
			resume_monitor(rgm, &rgm->types[i], u);
		}
}

bool services_ran(struct rgm *rgm, uint64_t run, const struct method_result *result, struct core_update *u)
{
	for (size_t i = 0; i < rgm->type_count; i++) {
		struct rgm_type *type = &rgm->types[i];

		if (type->round.run != run)
			continue;
		type->round.run = 0;
		if (result_exit(result) != 0 || result->timed_out)
			core_note(u, "error", "a method of service %s %s, when it was called because logical hosts or members have changed: %.400s",
				  type->rt->name, result->timed_out ? "timed out" : "failed", result->output);
		service_ended(rgm, type->rt, u);
		return true;
	}
	return false;
}

void services_simulate(struct rgm *rgm)
{
	for (size_t i = 0; i < rgm->type_count; i++)
		rgm->types[i].round = (struct service_round) { .told = present_state(rgm, rgm->types[i].rt),
							       .reconfigured = rgm->reconfigured };
}
