/* The instances of a service: how they are, and their starts.  Pure. */
#include "core/health/health.h"
#include "operations/services/steps.h"

#define DECISION_MS 1000 /* then the status shows whether a request has begun */

const struct group_status *service_group(const struct runner *r)
{
	return FIND(r->scene->status->groups, name, facts(r)->group) ?: &no_group_status;
}

const struct resource_status *service_resource(const struct runner *r)
{
	return FIND(service_group(r)->resources, name, r->resource) ?: &no_resource_status;
}

const struct resource_config *service_config(const struct runner *r, const char *resource)
{
	FOR_ALL(group, r->scene->config->groups)
		if (FIND(group->resources, name, resource))
			return FIND(group->resources, name, resource);
	return &no_resource_config;
}

bool service_should_run(const struct runner *r)
{
	return service_resource(r)->enabled && group_is_wanted(service_group(r));
}

/* The judge of health has not blamed the service itself. */
static bool is_excused(const struct runner *r, const struct resource_on_node *on)
{
	const char *finding = ju_str(on->values ?: service_resource(r)->values, HEALTH_VALUE_FINDING, "");

	return text_has_word("busy needs disk", " ", finding) || !*finding;
}

bool instance_is_well(const struct runner *r, const struct resource_on_node *on)
{
	return resource_runs_on(on) && !streq(on->status, "FAULTED") &&
	       (!streq(on->status, "DEGRADED") || is_excused(r, on));
}

bool service_is_well(const struct runner *r)
{
	bool runs = false;

	if (*facts(r)->front)
		return instance_is_well(r, resource_on(service_resource(r), clients_node(r)));
	FOR_ALL(on, service_resource(r)->nodes) {
		if (streq(on->state, "OFFLINE") || !status_machine(r->scene->status, on->node)->member)
			continue;
		if (!instance_is_well(r, on))
			return false;
		runs = true;
	}
	return runs;
}

const char *service_nodes(struct runner *r)
{
	const char *nodes = "";

	FOR_ALL(on, service_group(r)->nodes)
		if (group_runs_on(r->scene->status, on) || streq(on->state, "PENDING_ONLINE"))
			nodes = runner_text(r, "%s%s%s", nodes, *nodes ? "," : "", on->node);
	return nodes;
}

bool service_starts(const struct runner *r)
{
	FOR_ALL(on, service_resource(r)->nodes)
		if (streq(on->state, "STARTING") && status_machine(r->scene->status, on->node)->member)
			return true;
	return false;
}

static json_t *group_request(const struct runner *r, const char *op)
{
	return ju_pack("{ss,ss}", "op", op, "rg", facts(r)->group);
}

/* An instance that starts or stops by itself may have read the old settings, so the restart waits for it. */
enum step_result restart_on(struct runner *r, const char *node)
{
	const struct change_facts *f = facts(r);
	const struct group_on_node *on = group_on(service_group(r), node);
	_cleanup_json_ json_t *request =
		f->is_alone && !*f->front /* the result of group_restart would include the other instances */
			? ju_pack("{ss,ss,s[s]}", "op", "group_restart", "rg", f->group, "nodes", node)
			: ju_pack("{ss,ss,ss}", "op", "resource_restart", "rs", r->resource, "node", node);
	bool moves = text_after(on->state, "PENDING_") && !streq(on->state, "PENDING_ONLINE_BLOCKED");

	if (!runner_has_answer(r, request)) {
		if (runner_lasts(r, "moves", moves && f->limit_ms, f->limit_ms))
			return runner_fail(r, SCHA_ERR_TIMEOUT, "the time is over");
		if (moves)
			return STEP_WAITS;
		if (!service_should_run(r) || !group_runs_on(r->scene->status, on) ||
		    streq(resource_on(service_resource(r), node)->state, "OFFLINE"))
			return STEP_DONE;
		if (move_clients_from(r, node) == STEP_WAITS)
			return STEP_WAITS;
	}
	return runner_request_within(r, json_incref(request), runner_undoes(r) ? 0 : f->limit_ms);
}

static json_t *online_request(const struct runner *r)
{
	return ju_pack("{ss,ss,sb}", "op", "group_switch", "rg", facts(r)->group, "preferred", true);
}

enum step_result service_bring_online(struct runner *r)
{
	return runner_request(r, online_request(r), NULL);
}

enum step_result service_start_if_down(struct runner *r)
{
	if (!facts(r)->has_killed || !service_should_run(r) || *service_nodes(r))
		return STEP_DONE;
	return FIND(service_group(r)->nodes, state, "PENDING_OFFLINE") ? STEP_WAITS : service_bring_online(r);
}

enum step_result service_begin_start(struct runner *r)
{
	return runner_request_within(r, online_request(r), DECISION_MS) == STEP_WAITS ? STEP_WAITS
										      : STEP_DONE;
}

/* A start that is under way is left to service_end_start(). */
enum step_result service_stop(struct runner *r)
{
	if (!*service_nodes(r) || FIND(service_group(r)->nodes, state, "PENDING_ONLINE"))
		return STEP_DONE;
	return runner_only_warn(r, runner_request(r, group_request(r, "group_offline"), NULL));
}

/* It is repeated while the start lasts, because the group may have moved meanwhile. */
static enum step_result kill_start(struct runner *r)
{
	json_t *request;

	if (!runner_is_due(r, "kill", DECISION_MS))
		return STEP_WAITS;
	request = group_request(r, "group_quiesce");
	ju_set_bool(request, "kill", true);
	return runner_try(r, request);
}

/* A start that is killed is not followed by another one if the service is on trial, or if only the service
 * starts.  The start of one that was ill before may hang, and a restart follows anyway. */
enum step_result service_await_no_start(struct runner *r)
{
	struct change_facts *f = facts(r);
	bool starts = service_starts(r);
	bool stays = *f->mode || *f->front || !FIND(service_group(r)->nodes, state, "PENDING_ONLINE");

	if (starts && stays && (runner_undoes(r) || (f->restarts && (!f->is_watched || *f->front)))) {
		f->has_killed = true;
		return kill_start(r);
	}
	if (runner_undoes(r)) {
		f->ends_start |= starts;
		return starts ? service_end_start(r) : STEP_DONE;
	}
	if (runner_lasts(r, "start", starts && f->limit_ms, f->limit_ms))
		return runner_fail(r, SCHA_ERR_TIMEOUT, "the time is over");
	return runner_await(r, !starts || !f->is_watched);
}

/* A kill alone would be followed by the next start.  The request group_offline ends only after the kill. */
enum step_result service_end_start(struct runner *r)
{
	const struct group_status *group = service_group(r);
	_cleanup_json_ json_t *offline = group_request(r, "group_offline");

	if (!FIND(group->nodes, state, "PENDING_ONLINE"))
		return STEP_DONE;
	if (group->admin_offline)
		return kill_start(r);
	if (runner_request_within(r, json_incref(offline), DECISION_MS) == STEP_WAITS)
		return STEP_WAITS;
	if (r->failure.code && r->failure.code != SCHA_ERR_TIMEOUT)
		return STEP_DONE; /* the change says why it is refused, too */
	runner_forget_answer(r, offline);
	return STEP_WAITS;
}
