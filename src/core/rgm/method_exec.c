/* Runs the methods of this node: carries out the decisions of the president.
 *
 * Each resource has a phase and, from the directive of its group, a goal:
 *
 *      OFF ──Prenet_start──> PRENET ──Start──> UP ──Monitor_start──> MONITORED
 *      OFF <──Postnet_stop── PRENET <──Stop─── UP <──Monitor_stop─── MONITORED
 *
 * exec_run_next() runs all methods that bring a resource nearer to its goal and may run now, in parallel.  method_order.c has the
 * documented order.  A method that the type does not declare succeeds at once.  Every change is multicast as it happens, without waiting
 * for its echo.
 *
 * Invariants: 1 one method at a time per resource; 2 a resource is started only while its group's directive is ONLINE;
 * 3 after a failed start with Failover_mode SOFT or HARD the group only goes down; 4 a resource that failed to stop keeps its phase, and
 * so do the resources that must stop after it. */
#include "base/paths.h"
#include "base/plain.h"
#include "core/rgm/ad_hoc.h"
#include "core/rgm/boot.h"
#include "core/rgm/containers.h"
#include "core/rgm/deps.h"
#include "core/rgm/drain.h"
#include "core/rgm/election.h"
#include "core/rgm/holdings.h"
#include "core/rgm/index.h"
#include "core/rgm/last_wishes.h"
#include "core/rgm/let_go.h"
#include "core/rgm/links.h"
#include "core/rgm/method_order.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/placement.h"
#include "core/rgm/plumbing.h"
#include "core/rgm/services.h"
#include "core/rgm/standbys.h"

#include <inttypes.h>
#include <stdio.h>

static bool relocates(const struct rgm_rs *rs)
{
	const char *mode = rs_prop(rs, "Failover_mode");

	if (rs->here.ignore_start)
		return false;
	return !mode || strieq(mode, "NONE") ? rs->here.fail_over : strieq(mode, "SOFT") || strieq(mode, "HARD");
}

/* ---- state that others see ---- */

static bool busy(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rs_local *l = &rg->rs[i]->here;

		if ((boot_holds(rg->rs[i]) && rs_goal_here(rg->rs[i]) > l->phase) || service_waits(rg->rs[i]) || l->awaits_claim)
			return true;
		if (exec_is_checking(rg->rgm, rg->rs[i]->name) && (l->restart || rs_goal_here(rg->rs[i]) != l->phase))
			return true;
		if (l->running != METHOD_COUNT || (l->announced != RS_OFFLINE && rg->rs[i]->all.on[rg->rgm->self].state != l->announced))
			return true;
	}
	return rg->here.drain;
}

static bool any(const struct rgm_rg *rg, bool (*is)(const struct rgm_rs *rs))
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (is(rg->rs[i]))
			return true;
	return false;
}

static enum rs_state state_of(const struct rgm_rs *rs)
{
	const struct rs_local *l = &rs->here;

	if (l->stop_failed)
		return RS_STOP_FAILED;
	if (rs->rg->here.drain && rg_is_scalable(rs->rg) && l->phase >= PHASE_UP)
		return RS_STOPPING;             /* so new clients go to the other instances */
	switch (l->running) {
	case METHOD_PRENET_START: case METHOD_START:
		return RS_STARTING;
	case METHOD_MONITOR_STOP: case METHOD_STOP: case METHOD_POSTNET_STOP:
		/* Only the monitor stops; the resource stays online. */
		if (l->running == METHOD_MONITOR_STOP && rs_goal_here(rs) == PHASE_UP && !l->restart)
			return RS_ONLINE_NOT_MONITORED;
		return RS_STOPPING;
	default:
		break;
	}
	if (l->announced != RS_OFFLINE)
		return l->announced;
	if (l->restart && l->phase >= PHASE_UP)
		return RS_STOPPING;             /* it stops when its dependents have stopped */
	if (l->start_failed)
		return RS_START_FAILED;
	if (rs->rt->proxy && l->phase >= PHASE_UP && !l->proxy_online)
		return RS_OFFLINE;              /* started, but the service that it represents has not been reported as up */
	switch (l->phase) {
	case PHASE_OFF:       return RS_OFFLINE;
	case PHASE_PRENET:
		if (rs_goal_here(rs) > PHASE_PRENET && !l->restart && !busy(rs->rg))
			return RS_OFFLINE;      /* a resource that it depends on failed to start */
		return rs_goal_here(rs) > PHASE_PRENET || l->restart ? RS_STARTING : RS_STOPPING;
	case PHASE_UP:
		if (l->monitor_failed)
			return RS_MONITOR_FAILED;
		return rs_declares(rs, METHOD_MONITOR_START) || !rs_monitored(rs, rs->rg->rgm->self) ? RS_ONLINE_NOT_MONITORED : RS_ONLINE;
	case PHASE_MONITORED: return RS_ONLINE;
	}
	return RS_OFFLINE;
}

/* Resource status that the RGM itself sets on entering a state; a value that the resource's own methods set during the
 * state stays. */
static void status_for(enum rs_state state, enum rs_status *ret_status, const char **ret_text)
{
	static const struct { enum rs_status status; const char *text; } table[RS_STATE_COUNT] = {
		[RS_OFFLINE] = { STATUS_OFFLINE, "" }, [RS_ONLINE] = { STATUS_OK, "" },
		[RS_START_FAILED] = { STATUS_FAULTED, "Start failed" }, [RS_STOP_FAILED] = { STATUS_FAULTED, "Stop failed" },
		[RS_MONITOR_FAILED] = { STATUS_DEGRADED, "Monitor_start failed" },
		[RS_ONLINE_NOT_MONITORED] = { STATUS_OK, "" }, [RS_STARTING] = { STATUS_UNKNOWN, "Starting" },
		[RS_STOPPING] = { STATUS_UNKNOWN, "Stopping" },
	};

	*ret_status = table[state].status;
	*ret_text = table[state].text;
}

/* The resource should run and does not, and nothing is under way: it depends on a disabled resource of its own group. */
static bool is_left_out(const struct rgm_rs *rs)
{
	return rs_enabled(rs, rs->rg->rgm->self) && rs->here.phase < PHASE_UP;
}

static enum rg_state group_state(const struct rgm_rg *rg)
{
	bool any_up = false, stop_failed = false, faulted = false, restarting = false;
	bool working = busy(rg) || any(rg, rs_held_here) || rg_start_held(rg);

	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rs_local *l = &rg->rs[i]->here;

		any_up |= l->phase > PHASE_OFF;
		stop_failed |= l->stop_failed;
		faulted |= l->start_failed;
		restarting |= l->restart;
	}
	if (stop_failed && !working)
		return RG_ERROR_STOP_FAILED;
	if (rg->here.directive == DIRECTIVE_ONLINE) {
		if (working)            /* a restart or an enabled resource does not take the group out of ONLINE */
			return IN(rg->here.told_state) & (IN(RG_ONLINE) | IN(RG_ONLINE_FAULTED)) ? rg->here.told_state : RG_PENDING_ONLINE;
		if (any(rg, rs_blocked_here))
			return RG_PENDING_ONLINE_BLOCKED;
		if (restarting)
			return rg->here.told_state;
		return faulted ? RG_ONLINE_FAULTED : any(rg, is_left_out) ? RG_PENDING_ONLINE_BLOCKED : RG_ONLINE;
	}
	if (rg->here.directive == DIRECTIVE_NONE)
		return RG_OFFLINE;
	return working || any_up ? RG_PENDING_OFFLINE : RG_OFFLINE;
}

/* A status that Stop or Postnet_stop has set outlasts the stop.  Shipped types set it only to show their progress. */
static bool keeps_status_offline(const struct rgm_rs *rs)
{
	return rs->here.status_by_stop && rs->here.told_state == RS_STOPPING && !rs->here.left_by && !rt_is_shipped(rs->rt);
}

static json_t *report_resources(struct rgm_rg *rg)
{
	json_t *list = NULL;

	for (size_t i = 0; i < rg->rs_count; i++) {
		struct rgm_rs *rs = rg->rs[i];
		struct rs_local *l = &rs->here;
		enum rs_state state = state_of(rs);
		struct rgm_resource_report report;
		enum rs_status status;
		const char *text;
		json_t *of_rs;

		if (state == l->told_state)
			continue;
		status_for(state, &status, &text);
		if (l->cause && IN(state) & (IN(RS_START_FAILED) | IN(RS_STOP_FAILED) | IN(RS_MONITOR_FAILED)))
			text = l->cause;
		if (state == RS_OFFLINE && l->left_by)
			text = l->left_by;
		if ((state == RS_OFFLINE && !keeps_status_offline(rs)) || state == RS_STARTING || state == RS_STOPPING)
			l->status_set = false;
		/* Keep a status that the resource has set itself: its rgm.status is ahead of this report in the log. */
		report = (struct rgm_resource_report) { .s = state, .st = l->status_set ? STATUS_OFFLINE : status, .m = l->status_set ? NULL : text };
		of_rs = json_object();
		record_write(rgm_resource_report_fields, &report, of_rs);
		if (!list)
			list = json_object();
		ju_set_new(list, rs->name, of_rs);
		l->told_state = state;
		l->under_way++;
	}
	return list;
}

/* Reports all changes since the last report, in one message. */
static void report_group(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_rs *failed, struct core_update *u)
{
	bool at_rest = !busy(rg) && !any(rg, rs_held_here) && !rg_start_held(rg), settled = at_rest && rg->here.told_settled != rg->gen;
	json_t *resources = report_resources(rg);
	const struct rgm_report report = {
		.rg = rg->name, .state = group_state(rg), .at = rgm->now_ms, .rs = resources, .runs = rg->here.runs,
		.failed = failed ? failed->name : NULL, .no_cause = failed && !failed->here.cause && !failed->here.status_set, .hard = rg->here.hard,
		.spare = rg->here.hard && rgm->spare, .settled = at_rest ? rg->gen : 0,
	};

	if (!resources && report.state == rg->here.told_state && !rg->here.runs && !rg->here.hard && !failed && !settled)
		return;
	u_send(u, RGM_REPORT, &report);
	json_decref(resources);
	json_decref(TAKE_PTR(rg->here.runs));
	set_text(&rg->here.hard, NULL);
	if (at_rest)
		rg->here.told_settled = rg->gen;
	rg->here.told_state = report.state;
}

/* ---- running methods ---- */

json_t *method_argv(const struct rgm *rgm, const struct rt *rt, enum rt_method method, const char *rs, const char *rg)
{
	_cleanup_free_ char *path = rt_method_path(rt, method);

	if (rt_is_service(rt) && method != METHOD_VALIDATE && method != METHOD_UPDATE && method != METHOD_FINI)
		return service_argv(rgm, rt, method, rs_find(rgm, rs));
	return ju_pack("[s,s,s,s,s,s,s]", path, "-R", rs, "-T", rt->name, "-G", rg);
}

/* What to do with processes that still run after a stop method: Stop_leftovers.  NULL: this is no stop method.  For an address always "keep":
 * its only leftovers are its last announcements.  For a 2.x service, too: its processes may serve other logical hosts.  And after
 * Stop if the type has Postnet_stop, which may be the method that ends the server. */
static const char *leftovers(const struct rgm_rs *rs, enum rt_method method)
{
	const char *value = rs_prop(rs, "Stop_leftovers");

	if (method != METHOD_STOP && method != METHOD_POSTNET_STOP)
		return NULL;
	if (method == METHOD_STOP && rs_declares(rs, METHOD_POSTNET_STOP))
		return "keep";
	if (rs_is_address(rs) || rt_is_service(rs->rt) || (value && strieq(value, "KEEP")))
		return "keep";
	return value && strieq(value, "FAIL") ? "fail" : "kill";
}

void exec_launch(const struct rgm *rgm, bool on_machine, struct method_run run, json_t *argv, struct core_update *u)
{
	const char *container = rgm_container_name(rgm, rgm->self);
	json_t *order;

	if (container && on_machine) {
		ju_push(argv, ju_string("-Z"));
		ju_push(argv, ju_string(container));
	}
	run.container = on_machine ? NULL : container;
	order = method_run_json(&run);
	ju_set_new(order, "argv", argv);
	core_push(&u->run, order);
}

uint64_t exec_begin_run(struct rgm_rg *rg)
{
	struct rgm *rgm = rg->rgm;

	rgm->run_groups = rgm->run_groups ?: json_object();
	ju_set_strf(rgm->run_groups, rg->name, "%" PRIu64, ++rgm->run_counter);
	return rgm->run_counter;
}

static void launch_method(struct rgm *rgm, struct rgm_rs *rs, enum rt_method method, struct core_update *u)
{
	_cleanup_free_ char *of = xasprintf("%s,%s", rs->rg->name, rs->name);
	_cleanup_json_ json_t *watch = holdings_watch(rs, method);
	json_t *argv = method_argv(rgm, rs->rt, method, rs->name, rs->rg->name);
	struct rs_local *l = &rs->here;

	l->both_steps = method == METHOD_START ? l->both_steps : method == METHOD_STOP && rs_skips_postnet_stop(rs);
	if (l->both_steps) {
		ju_push(argv, ju_string("-x"));
		ju_push(argv, ju_string(BOTH_STEPS));
	}
	if (method == METHOD_START && drain_holds_all(rs)) {
		ju_push(argv, ju_string("-x"));
		ju_push(argv, ju_string(HOLD_ALL));
	}
	if (method == METHOD_STOP && front_resets_clients(rs)) {
		ju_push(argv, ju_string("-x"));
		ju_push(argv, ju_string(RESET_CLIENTS));
	}
	set_text(&l->cause, NULL);
	if (method == METHOD_PRENET_START || method == METHOD_START)
		set_text(&l->left_by, NULL);
	l->running = method;
	l->killed = false;
	l->ignore_start = false;        /* it was requested for an earlier method */
	l->run = exec_begin_run(rs->rg);
	l->run_started_ms = rgm->now_ms;
	core_note(u, "notice", "launching method <%s> for resource <%s>, resource group <%s>, timeout <%lld> seconds",
	       rs->rt->methods[method], rs->name, rs->rg->name, (long long)rs_method_timeout(rs, method));
	exec_launch(rgm, runs_on_machine(rs->rt, rs),
		    (struct method_run) { .run = (int64_t)l->run, .rg = rs->rg->name, .rs = rs->name, .method = rt_method_names[method],
					  .timeout = rs_method_timeout(rs, method), .of = of, .leftovers = leftovers(rs, method), .watch = watch },
		    argv, u);
}

/* The last step of a stop.  False: nothing is left, so it is not needed. */
static bool launch_let_go(struct rgm_rs *rs, struct core_update *u)
{
	_cleanup_free_ char *left = let_go_obstacle(rs), *text = NULL;
	struct rs_local *l = &rs->here;

	if (!left)
		return false;
	text = xasprintf("stopped; its stop method had left %s, which is removed now", left);
	set_text(&l->left_by, text);
	core_note(u, "warning", "the stop of resource %s has left %s; let its stop method or Stop_command remove that", rs->name, left);
	l->running = METHOD_POSTNET_STOP;
	l->lets_go = true;
	l->killed = false;
	l->run = exec_begin_run(rs->rg);
	core_push(&u->run, let_go_run(rs));
	return true;
}

static const enum rt_method up_method[]   = { METHOD_PRENET_START, METHOD_START, METHOD_MONITOR_START };
static const enum rt_method down_method[] = { METHOD_COUNT, METHOD_POSTNET_STOP, METHOD_STOP, METHOD_MONITOR_STOP };

/* Announces a start or stop that other groups must know of beforehand (method_order.c).  True: this announcement, not an older one, has come
 * back through the log. */
static bool is_announced(struct rgm_rs *rs, enum rs_state state)
{
	rs->here.announced = state;
	return !rs->here.under_way && rs->all.on[rs->rg->rgm->self].state == state && rs->here.told_state == state;
}

static bool may_move(struct rgm_rs *rs, enum phase goal)
{
	struct rs_local *l = &rs->here;
	bool up = goal > l->phase, down = rs_stops_here(rs);

	if (l->phase == PHASE_OFF || !down)
		l->announced = l->announced == RS_STOPPING ? RS_OFFLINE : l->announced;
	if (!up || l->phase >= PHASE_UP || !rs_may_start_here(rs))
		l->announced = l->announced == RS_STARTING ? RS_OFFLINE : l->announced;
	if (goal == l->phase)
		return false;
	if (up && l->phase < PHASE_UP)
		return rs_may_start_here(rs) && (!rs_announces_start(rs) || is_announced(rs, RS_STARTING));
	if (down && rs_announces_stop(rs) && !is_announced(rs, RS_STOPPING))
		return false;
	return up || rs_may_stop_here(rs);
}

static bool has_nothing_to_stop(const struct rs_local *l, enum rt_method method)
{
	return l->unstarted && (method == METHOD_STOP || (method == METHOD_POSTNET_STOP && !l->ran));
}

static void start_failed(struct rgm *rgm, struct rgm_rs *rs, struct core_update *u);

/* The resource was created or enabled while its group was online. */
static bool lacks_election(const struct rgm_rs *rs, enum rt_method method)
{
	return rs_is_elected(rs) && (method == METHOD_PRENET_START || method == METHOD_START) && rs->rg->all.elected != rs->rg->rgm->self;
}

/* One step of one resource.  True: something was done. */
static bool advance(struct rgm *rgm, struct rgm_rs *rs, struct core_update *u)
{
	struct rs_local *l = &rs->here;
	enum phase goal = rs_goal_here(rs);
	enum rt_method method;

	l->awaits_claim = false;
	l->unwatched &= l->phase != PHASE_OFF;
	if (goal != l->phase || l->restart)
		exec_make_way(rgm, rs->name, u);
	if (l->running != METHOD_COUNT || exec_is_checking(rgm, rs->name))
		return false;
	if (rgm->container_ended && l->phase != PHASE_OFF && !runs_on_machine(rs->rt, rs)) {
		l->phase = PHASE_OFF;   /* it has ended with the container */
		l->start_failed = l->stop_failed = l->monitor_failed = l->ran = l->proxy_online = false;
		return true;
	}
	if (l->promoted && l->phase == PHASE_PRENET && goal == PHASE_OFF) {
		l->phase = PHASE_UP;    /* the start is called off, but Stop must demote it */
		return true;
	}
	if (l->monitor_failed && !rs_monitored(rs, rgm->self)) {
		l->monitor_failed = false;      /* so that it starts when it is switched on again */
		return true;
	}
	if (!l->restart && (l->phase >= PHASE_UP || goal < PHASE_UP))
		l->fail_over = false;   /* the restart has ended, or was cancelled */
	l->promoted &= l->phase == PHASE_PRENET;
	l->undone &= l->phase == PHASE_PRENET;
	if (l->restart && l->phase <= goal && !rs->rg->here.drain) {
		l->restart = false;     /* stopped; now start it again */
		l->start_failed = l->monitor_failed = false;
		return true;
	}
	if (!may_move(rs, goal))
		return false;
	method = goal > l->phase ? up_method[l->phase] : down_method[l->phase];
	if (lacks_election(rs, method)) {
		set_text(&l->cause, "this node was not elected: restart the group");
		l->unstarted = true;
		start_failed(rgm, rs, u);
		return true;
	}
	l->both_steps &= method == METHOD_START;
	if (method == METHOD_PRENET_START && rs_skips_prenet_start(rs)) {
		l->both_steps = true;
	} else if (rs_declares(rs, method) && !has_nothing_to_stop(l, method)) {
		l->awaits_claim = method == METHOD_PRENET_START || method == METHOD_START;
		if (l->awaits_claim && !holdings_allow(rs))
			return false;
		if (!service_may_run(rs, method, u))
			return false;   /* the claim stays, or the next try would have to wait for it again */
		l->awaits_claim = false;
		launch_method(rgm, rs, method, u);
		return true;
	}
	if (method == METHOD_POSTNET_STOP && launch_let_go(rs, u))
		return true;
	l->unstarted &= goal < l->phase;
	l->phase = goal > l->phase ? l->phase + 1 : l->phase - 1;
	l->ran |= l->phase >= PHASE_UP;
	if (l->phase < PHASE_UP)
		l->proxy_online = false;
	if (l->phase == PHASE_OFF)
		l->start_failed = l->monitor_failed = l->ran = false;
	return true;
}

static bool is_yet_to_start(const struct rgm_rs *rs)
{
	return rs->here.restart || (rs->here.phase < PHASE_UP && rs_goal_here(rs) >= PHASE_UP);
}

/* Clients need not wait for the monitors. */
static bool keeps_clients_waiting(const struct rgm_rg *rg)
{
	if (rg->here.directive == DIRECTIVE_ONLINE)
		return busy(rg) && any(rg, is_yet_to_start);
	return group_state(rg) == RG_PENDING_OFFLINE;
}

void exec_run_next(struct rgm *rgm, struct rgm_rg *rg, struct core_update *u)
{
	bool progress;

	holdings_touch(rgm, rg->name);
	if (rg->here.directive == DIRECTIVE_NONE || rgm->end.why)
		return;
	deps_index(rgm);
	do {
		progress = false;
		rg_follow_restarts(rg);
		for (size_t i = 0; i < rg->rs_count; i++)
			progress |= advance(rgm, rg->rs[i], u);
	} while (progress);
	drain_advance(rg, u);
	if (rg->here.held && !keeps_clients_waiting(rg))
		drain_release(rg, u);
	report_group(rgm, rg, NULL, u);
	if (rg->here.directive == DIRECTIVE_OFFLINE && group_state(rg) == RG_OFFLINE) {
		rg->here.directive = DIRECTIVE_NONE;
		rg->here.abandoned = false;
	}
}

static void wake(struct rgm_rg *rg /* may be NULL */)
{
	if (rg && (rg->here.directive != DIRECTIVE_NONE || rg->here.job_count))
		rg_enqueue(rg, QUEUE_WOKEN);
}

/* Wakes the groups that may be waiting for this one.  It may itself wait for the echo of its announcement. */
void rg_states_changed(struct rgm_rg *rg)
{
	if (!rg_is_linked(rg))
		return;
	wake(rg);
	for (size_t i = 0; i < rg->link_count; i++)
		wake(rg->links[i].kind == LINK_DEPENDENCY ? rg->links[i].target : NULL);
	for (size_t i = 0; i < rg->linked_by_count; i++)
		wake(rg->linked_by[i]);
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];

		for (size_t k = 0; k < rs->dep_count; k++)
			wake(rs->deps[k].target ? rs->deps[k].target->rg : NULL);
		for (size_t k = 0; k < rs->user_count; k++)
			wake(rs->users[k]->rg);
	}
}

void exec_wake_waiting(struct rgm *rgm, struct core_update *u)
{
	_cleanup_list_ struct rg_array woken = { 0 };

	deps_index(rgm);
	for (size_t g = 0; rgm->all_states_changed && g < rgm->rg_count; g++)
		wake(rg_is_linked(rgm->rgs[g]) ? rgm->rgs[g] : NULL);
	rgm->all_states_changed = false;
	woken = rgm_take_queue(rgm, QUEUE_WOKEN);
	FOR_ALL(rg, woken) {
		(void)rg_dequeue(rg, QUEUE_WOKEN);
		if (rg->here.job_count)
			boot_advance(rgm, rg, u);
		exec_run_next(rgm, rg, u);
	}
}

static void kill_method(struct rgm_rs *rs, struct core_update *u)
{
	struct rs_local *l = &rs->here;

	l->killed = true;
	core_note(u, "notice", "method <%s> of resource <%s> is killed", l->lets_go ? LET_GO : rs->rt->methods[l->running], rs->name);
	core_push(&u->kill, method_kill_json(&(struct method_kill) { .run = (int64_t)l->run }));
}

/* A group that must leave does not wait for the restart of a resource with Outage_limit. */
void exec_direct(struct rgm *rgm, struct rgm_rg *rg, enum directive directive, struct core_update *u)
{
	for (size_t i = 0; directive == DIRECTIVE_OFFLINE && i < rg->rs_count; i++)
		if (rg->rs[i]->here.running == METHOD_START && rs_has_outage_limit(rg->rs[i]))
			kill_method(rg->rs[i], u);
	rg->here.directive = rgm->container_ended ? DIRECTIVE_OFFLINE : directive;
	rg->here.abandoned = false;
	rg->here.told_state = directive == DIRECTIVE_ONLINE ? RG_PENDING_ONLINE : RG_PENDING_OFFLINE;
	rg->here.told_settled = 0;
	exec_run_next(rgm, rg, u);
}

void exec_container_ended(struct rgm *guest, struct core_update *u)
{
	guest->container_ended = true;
	set_text(&guest->end.why, NULL);
	guest->end.run_count = 0;
	for (size_t g = 0; g < guest->rg_count; g++)
		if (guest->rgs[g]->here.directive != DIRECTIVE_NONE) {
			guest->rgs[g]->here.directive = DIRECTIVE_OFFLINE;
			drain_kill(guest->rgs[g], u);
			exec_run_next(guest, guest->rgs[g], u);
		}
}

static void restart_users(const struct rgm_rs *rs)
{
	for (size_t i = 0; i < rs->rg->rs_count; i++) {
		struct rgm_rs *user = rs->rg->rs[i];

		if (user->here.restart || user->here.phase < PHASE_UP || rs_dep_declared(user, rs) < DEP_STRONG)
			continue;
		user->here.restart = true;
		restart_users(user);
	}
}

void exec_prepare_restart(struct rgm_rs *rs)
{
	if (rs->rg->here.directive != DIRECTIVE_ONLINE || rs->here.phase == PHASE_OFF)
		return;
	deps_index(rs->rg->rgm);
	if (drain_precedes_restart(rs))
		rs->rg->here.drain = DRAIN_DUE;
	restart_users(rs);
}

void exec_restart(struct rgm *rgm, struct rgm_rs *rs, bool fail_over, struct core_update *u)
{
	if (!rs->here.under_way)       /* else an older report arrives after the decision, so report the state again */
		rs->here.told_state = RS_STOPPING;
	if (rs->rg->here.directive == DIRECTIVE_ONLINE && rs_enabled(rs, rgm->self) && rs->here.phase > PHASE_OFF)
		rs->here.restart = true;
	rs->here.fail_over = fail_over && rs->here.restart;
	exec_run_next(rgm, rs->rg, u);
	report_group(rgm, rs->rg, NULL, u);
}

static void follow_restarted(struct rgm *rgm, struct rgm_rs *user, const struct rgm_rs *rs, uint32_t node)
{
	for (size_t i = 0; i < user->dep_count; i++) {
		const struct rs_dep *dep = &user->deps[i];

		if (dep->target == rs && dep->kind >= DEP_RESTART && user->here.phase >= PHASE_UP &&
		    nodeset_has(dep_nodes(user, dep, rgm->self), node) && rs_goal_here(user) >= PHASE_UP)
			user->here.restart = true;
	}
}

void exec_follow_restart(struct rgm *rgm, struct rgm_rs *rs, uint32_t node, struct core_update *u)
{
	deps_index(rgm);
	for (size_t i = 0; i < rs->rg->rs_count; i++)
		follow_restarted(rgm, rs->rg->rs[i], rs, node);
	for (size_t i = 0; i < rs->user_count; i++) {
		follow_restarted(rgm, rs->users[i], rs, node);
		exec_run_next(rgm, rs->users[i]->rg, u);
	}
	exec_run_next(rgm, rs->rg, u);
}

/* Kills start, stop and monitor methods.  Validate, Update, Init and the like go on. */
void exec_kill(struct rgm_rg *rg, struct core_update *u)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->here.running != METHOD_COUNT)
			kill_method(rg->rs[i], u);
	if (rg->here.drain) {
		drain_kill(rg, u);
		exec_run_next(rg->rgm, rg, u);
	}
}

void exec_ignore_failed_start(struct rgm_rs *rs)
{
	if (rs->here.running == METHOD_PRENET_START || rs->here.running == METHOD_START)
		rs->here.ignore_start = true;
}

void exec_set_proxy_state(struct rgm *rgm, struct rgm_rs *rs, bool online, struct core_update *u)
{
	rs->here.proxy_online = online && rs->here.phase >= PHASE_UP;
	exec_run_next(rgm, rs->rg, u);
}

void exec_clear_failed_stop(struct rgm *rgm, struct rgm_rs *rs, struct core_update *u)
{
	_cleanup_free_ char *left = let_go_obstacle(rs);

	if (!rs->here.stop_failed)
		return;
	rs->here.stop_failed = false;
	rs->here.start_failed = rs->here.monitor_failed = false;
	/* An administrator cannot give up the disks of a device group by hand, so Postnet_stop runs again before another node gets them. */
	if (!rs->rt->is_device_group || rs_goal_here(rs) != PHASE_OFF)
		rs->here.phase = left && rs_goal_here(rs) == PHASE_OFF ? PHASE_PRENET : PHASE_OFF;
	exec_run_next(rgm, rs->rg, u);
}

/* ---- results ---- */

static void start_failed(struct rgm *rgm, struct rgm_rs *rs, struct core_update *u)
{
	struct rgm_rg *rg = rs->rg;

	rs->here.phase = PHASE_UP;     /* Stop and Postnet_stop have to clean up what the start left */
	rs->here.start_failed = true;
	rs->here.restart = false;
	if (!relocates(rs) || rg->here.abandoned || rg->here.directive != DIRECTIVE_ONLINE)
		return;
	rg->here.directive = DIRECTIVE_OFFLINE;
	rg->here.abandoned = true;
	report_group(rgm, rg, rs, u);   /* report START_FAILED before Stop runs */
}

/* With Failover_mode HARD the report may make this node panic (apply_report.c), but not for a resource that never started. */
static void stop_failed(struct rgm_rs *rs, enum rt_method method)
{
	const char *mode = rs_prop(rs, "Failover_mode");
	_cleanup_free_ char *what = xasprintf("%s of resource %s", rt_method_names[method], rs->name);

	rs->here.stop_failed = true;
	if (mode && strieq(mode, "HARD") && !rs->here.killed && rs->here.ran)
		set_text(&rs->rg->here.hard, what);
}

static void method_done(struct rgm *rgm, struct rgm_rs *rs, enum rt_method method, bool ok, struct core_update *u)
{
	struct rs_local *l = &rs->here;

	switch (method) {
	case METHOD_PRENET_START: case METHOD_START:
		l->promoted = method == METHOD_PRENET_START && rs_is_elected(rs);
		if (method == METHOD_START)
			drain_note_start(rs);
		if (ok)
			l->phase++;
		else
			start_failed(rgm, rs, u);
		break;
	case METHOD_MONITOR_START:
		if (ok)
			l->phase = PHASE_MONITORED;
		else
			l->monitor_failed = true;
		break;
	case METHOD_MONITOR_STOP: case METHOD_STOP: case METHOD_POSTNET_STOP:
		if (!ok) {
			stop_failed(rs, method);
			break;
		}
		if (method == METHOD_POSTNET_STOP && launch_let_go(rs, u))
			break;
		l->phase = l->both_steps ? PHASE_OFF : l->phase - 1;
		l->undone = method == METHOD_STOP && rs_declares(rs, METHOD_PRENET_START) && (rs_is_elected(rs) || !rs_declares(rs, METHOD_START));
		if (l->phase < PHASE_UP)
			l->proxy_online = false;
		if (l->phase == PHASE_OFF)
			l->start_failed = l->monitor_failed = l->ran = false;
		break;
	default:
		break;
	}
}

int64_t result_exit(const struct method_result *result) { return result->has.exit ? result->exit : -1; }

/* Exit code 127: the program or its interpreter does not exist. */
static bool did_run(const struct method_result *result)
{
	return !result->has.not_run && result_exit(result) != 127;
}

static void note_result(const struct rgm_rs *rs, enum rt_method method, const struct method_result *result, struct core_update *u)
{
	int64_t timeout = rs_method_timeout(rs, method);

	if (result->timed_out)
		core_note(u, "error", "Method <%s> on resource <%s>, resource group <%s>: Timeout.", rs->rt->methods[method],
		       rs->name, rs->rg->name);
	else if (result_exit(result) == 0)
		core_note(u, "notice", "method <%s> completed successfully for resource <%s>, resource group <%s>, "
		       "time used: %d%% of timeout <%lld seconds>", rs->rt->methods[method], rs->name, rs->rg->name,
		       (int)(result->ms / 10 / (double)timeout), (long long)timeout);
	else
		core_note(u, "error", "Method <%s> failed on resource <%s> in resource group <%s> [exit code <%lld>, "
		       "time used: %.0f ms]", rs->rt->methods[method], rs->name, rs->rg->name,
		       (long long)result_exit(result), result->ms);
	note_stuck(rt_method_names[method], rs->name, result, u);
	if (result->has.left)
		core_note(u, "warning", "method <%s> of resource <%s> succeeded, but processes that its methods started are still running: %s%s",
		       rs->rt->methods[method], rs->name, result->left,
		       streq(leftovers(rs, method) ? leftovers(rs, method) : "", "kill") ? "; killing them" : "");
	if (*result->output)
		core_note(u, "notice", "method <%s> of resource <%s> wrote: %.800s", rs->rt->methods[method], rs->name, result->output);
}

const char *failure_cause(const struct method_result *result)
{
	return result->has.not_run ? result->not_run : result_stuck(result);
}

void last_words(const struct method_result *result, char said[OUTPUT_IN_REPORT])
{
	static const char level[] = ".error] ";
	const char *output = result->output, *error = strstr(output, level), *line = error ? error + strlen(level) : output;
	_cleanup_free_ char *text = NULL;

	for (const char *p = output; !error && *p; p += strcspn(p, "\n"), p += *p == '\n')
		if (strcspn(p, "\n") > 0)
			line = p;
	text = xstrndup(line, strcspn(line, "\n"));
	if (*text && text[strlen(text) - 1] == '.')     /* it becomes part of a longer sentence */
		text[strlen(text) - 1] = '\0';
	plain_copy(said, OUTPUT_IN_REPORT, text);
}

/* Keeps the cause of a failure for the status message of the resource. */
static void keep_cause(struct rgm_rs *rs, enum rt_method method, const struct method_result *result, bool ok)
{
	const char *cause = failure_cause(result);
	_cleanup_free_ char *text = NULL;
	char said[OUTPUT_IN_REPORT] = "";

	if (!ok && !cause)
		last_words(result, said);
	if (!ok && result->has.left)
		plain_copy(said, sizeof said, result->left);
	if (!cause && !*said)
		return;
	if (!ok && result->has.left)
		text = xasprintf("%s succeeded, but processes are still running: %s", rt_method_names[method], said);
	else if (*said)
		text = xasprintf("%s failed: %s", rt_method_names[method], said);
	else if (result_stuck(result))
		text = xasprintf("%s timed out after %" PRId64 " s: %s", rt_method_names[method], rs_method_timeout(rs, method), cause);
	else
		text = xasprintf("%s did not run: %s", rt_method_names[method], cause);
	set_text(&rs->here.cause, text);
}

/* The agent cannot see an AppArmor denial.  So the status names the denial first, and the agent's message in parentheses. */
static void add_denial(struct rgm_rs *rs, const char *denial)
{
	const char *said = rs->here.status_set ? rs->all.on[rs->rg->rgm->self].message : rs->here.cause;
	_cleanup_free_ char *text = said && *said ? xasprintf("%s (%s)", denial, said) : xstrdup(denial);

	set_text(&rs->here.cause, text);
	rs->here.status_set = false;
}

/* A 2.x service cannot keep a logical host on a node: after a stop method that failed, its addresses and file systems are removed all the same. */
static bool gives_up_anyway(struct rgm_rs *rs, enum rt_method method, struct core_update *u)
{
	_cleanup_free_ char *failed = xasprintf("%s failed", rt_method_names[method]), *how = NULL;

	if (!rt_is_service(rs->rt) || (method != METHOD_MONITOR_STOP && method != METHOD_STOP && method != METHOD_POSTNET_STOP))
		return false;
	how = xasprintf("%.300s; the service may still run here", rs->here.cause ? rs->here.cause : failed);
	set_text(&rs->here.left_by, how);
	core_note(u, "error", "service %s failed to stop for logical host %s; the logical host leaves this node all the same", rs->rt->name,
		  rs->rg->name);
	return true;
}

/* NULL: the run is of another kind, or its group is gone. */
static struct rgm_rg *end_run(struct rgm *rgm, uint64_t run)
{
	_cleanup_free_ char *key = xasprintf("%" PRIu64, run);
	struct rgm_rg *rg = rg_find(rgm, ju_str(rgm->run_groups, key, ""));

	json_object_del(rgm->run_groups, key);
	return rg;
}

/* A failure counts also if the look shows nothing: the disk may still be mounted in another namespace. */
static void let_go_ended(struct rgm *rgm, struct rgm_rs *rs, const struct method_result *result, bool ok, struct core_update *u)
{
	_cleanup_free_ char *left = let_go_obstacle(rs), *cause = NULL;
	char said[OUTPUT_IN_REPORT];

	last_words(result, said);
	if (left || !ok) {
		cause = xasprintf("this node still has %s; remove it by hand (%s)", left ?: "a disk in use",
				  ok ? "it may belong to other software" : failure_cause(result) ?: said);
		core_note(u, "error", "resource %s has failed to stop: %s", rs->name, cause);
	}
	set_text(&rs->here.cause, cause);
	rs->here.running = METHOD_COUNT;
	rs->here.lets_go = rs->here.status_set = false;
	method_done(rgm, rs, METHOD_POSTNET_STOP, !cause, u);
	exec_run_next(rgm, rs->rg, u);
}

static void take_result(struct rgm *rgm, uint64_t run, const struct method_result *result, struct core_update *u)
{
	_cleanup_free_ char *output = NULL;
	bool ok = result_exit(result) == 0 && !result->timed_out;
	struct rgm_rg *rg = end_run(rgm, run);

	deps_index(rgm);
	if (ad_hoc_ran(rgm, run, result, u) || services_ran(rgm, run, result, u) || wishes_ran(rgm, run, u) || !rg || boot_ran(rg, run, result, u) ||
	    drain_ran(rg, run, result, u))
		return;
	for (size_t i = 0; i < rg->rs_count; i++) {
		struct rgm_rs *rs = rg->rs[i];
		enum rt_method method = rs->here.running;

		if (method == METHOD_COUNT || rs->here.run != run)
			continue;
		if (rs->here.lets_go) {
			let_go_ended(rgm, rs, result, ok, u);
			return;
		}
		if (ok && result->has.left)
			ok = !streq(leftovers(rs, method) ? leftovers(rs, method) : "", "fail");
		rs->here.running = METHOD_COUNT;
		note_result(rs, method, result, u);
		keep_cause(rs, method, result, ok);
		if (result->has.denial)
			add_denial(rs, result->denial);
		output = xstrndup(ok ? "" : result->output, OUTPUT_IN_REPORT);
		core_push(&rg->here.runs, ended_method_json(&(struct ended_method) {
			  .rs = rs->name, .method = rt_method_names[method], .at = rs->here.run_started_ms, .ms = result->ms, .ok = ok,
			  .timed_out = result->timed_out, .output = output, .stuck = failure_cause(result) }));
		if (method == METHOD_PRENET_START || method == METHOD_START) {
			rs->here.ran |= did_run(result);
			rs->here.unstarted = result->unstarted;
			rs->here.unwatched |= result->unwatched;
		}
		method_done(rgm, rs, method, ok || gives_up_anyway(rs, method, u), u);
		if (rs->here.phase < PHASE_UP && (method == METHOD_POSTNET_STOP || (method == METHOD_STOP && !rs_declares(rs, METHOD_POSTNET_STOP))))
			let_go_note_rest(rs, u);
		exec_run_next(rgm, rg, u);
		service_ended(rgm, rs->rt, u);
		return;
	}
}

void rgm_ran(struct rgm *rgm, uint64_t run, const json_t *json, struct core_update *u)
{
	_cleanup_shape_ const struct method_result *result = method_result_read(json);

	take_result(rgm, run, result, u);
	ad_hoc_launch(rgm, u);
}
