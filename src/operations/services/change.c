/* The change of a service.  Pure.
 *
 *     note -> guard -> edit -> files -> restart -> prove -> spread -> judge -> finish
 *
 * 1. A request that is refused undoes the operation.  A service that fails is noted as `fault`; the later
 *    steps do nothing then, and "judge" decides whether the change stays.
 * 2. While a change is on trial, the service has the Failover_mode LOG_ONLY.  So a bad version stays on its
 *    node, and takes no other service of the group along.  Each end gives the mode back.
 * 3. Of several instances, one gets the change first.  With a hot standby that one has no clients. */
#include "operations/services/steps.h"

#define ON_TRIAL    "LOG_ONLY"
#define RECOVERY_MS 5000 /* for a probe to pass, after the old settings or files are back */

/* ---- the trial ---- */

static const struct property *failover_mode(const struct runner *r)
{
	return FIND(service_config(r, r->resource)->properties, name, "Failover_mode") ?: &no_property;
}

/* Without Validate: the program that runs may be gone from the disk. */
static enum step_result set_mode(struct runner *r, const char *mode)
{
	return runner_request(r,
			      ju_pack("{ss,ss,s{ss},sb}", "op", "resource_change", "rs", r->resource, "any",
				      "Failover_mode", mode, "force", true),
			      NULL);
}

static bool is_noted(const struct runner *r)
{
	return facts(r)->has.is_watched;
}

static enum step_result note(struct runner *r)
{
	struct change_facts *f = facts(r);
	const struct property *mode = failover_mode(r);
	bool is_new = !service_resource(r)->json;

	f->has.is_watched = true;
	f->is_watched = is_new || (f->watch_ms && (service_is_well(r) || standbys_await_clients(r)));
	f->goes_back &= f->is_watched;
	if (!f->is_watched || is_new)
		return STEP_DONE;
	if (*f->front)
		(void)nodes_in_turn(r);
	if (f->goes_back || *f->front)
		f->limit_ms = service_resource(r)->outage_limit * 1000;
	if (streq(mode->tunable, "ANYTIME") && !streq(mode->value, ON_TRIAL) && !f->sets_mode)
		f->mode = mode->value;
	return STEP_DONE;
}

static enum step_result guard(struct runner *r)
{
	return *facts(r)->mode && failover_mode(r)->json ? set_mode(r, ON_TRIAL) : STEP_DONE;
}

static enum step_result end_guard(struct runner *r)
{
	return *facts(r)->mode && streq(failover_mode(r)->value, ON_TRIAL) ? set_mode(r, facts(r)->mode)
									   : STEP_DONE;
}

/* ---- forward ---- */

/* An instance that starts from now on has the new settings anyway. */
static enum step_result edit(struct runner *r)
{
	enum step_result result = edits_make(r);

	if (result == STEP_DONE && facts(r)->restarts && *facts(r)->front)
		result = standbys_start_missing(r);
	if (result == STEP_DONE && facts(r)->restarts)
		facts(r)->waiting = *facts(r)->front ? nodes_in_turn(r) : service_nodes(r);
	return result;
}

static enum step_result restart_next(struct runner *r)
{
	struct change_facts *f = facts(r);
	const char *node = runner_text(r, "%.*s", (int)strcspn(f->waiting, ","), f->waiting);
	enum step_result result;

	if (*f->fault)
		return STEP_DONE;
	if (!*node)
		return blame_service(r, "", service_start_if_down(r));
	result = f->has.sync ? reload_on(r, node) : restart_on(r, node) ?: service_start_if_down(r);
	result = text_has_word(f->ill_standbys, ",", node) ? runner_only_warn(r, result)
							   : blame_service(r, node, result);
	if (result == STEP_DONE)
		f->waiting = text_after(f->waiting + strlen(node), ",") ?: "";
	return result;
}

static enum step_result spread(struct runner *r)
{
	while (*facts(r)->waiting && !*facts(r)->fault)
		if (restart_next(r) == STEP_WAITS)
			return STEP_WAITS;
	return STEP_DONE;
}

static enum step_result fail_by_fault(struct runner *r)
{
	return runner_fail(r, facts(r)->fault_code, "%s", facts(r)->fault);
}

static enum step_result judge(struct runner *r)
{
	if (!*facts(r)->fault)
		return STEP_DONE;
	return proof_quote(r) ?: facts(r)->goes_back ? fail_by_fault(r) : STEP_DONE;
}

static enum step_result finish(struct runner *r)
{
	enum step_result result = end_guard(r);

	if (result == STEP_DONE && r->stored->is_abandoned)
		return runner_fail(r, SCHA_ERR_STATE, "%s has ended it, and nothing was undone",
				   r->stored->cancelled_by);
	return result ?: *facts(r)->fault ? fail_by_fault(r) : STEP_DONE;
}

/* Then only the trial is ended. */
static bool stays_as_it_is(const struct runner *r)
{
	const struct change_facts *f = facts(r);

	return r->stored->is_abandoned ||
	       (f->is_one_way && (size_t)f->done == json_array_size(f->edits) && *r->stored->cancelled_by);
}

/* ---- back ---- */

/* The instances that are ill go first. */
static enum step_result restart_all(struct runner *r)
{
	for (int is_well = 0; is_well <= 1; is_well++)
		FOR_ALL(on, service_resource(r)->nodes)
			if (instance_is_well(r, on) == is_well &&
			    (!is_well || (facts(r)->has_restarted && !instance_is_untouched(r, on->node))) &&
			    runner_only_warn(r, restart_on(r, on->node)) == STEP_WAITS)
				return STEP_WAITS;
	return STEP_DONE;
}

static enum step_result run_as_before(struct runner *r)
{
	const struct change_facts *f = facts(r);
	bool is_ill = f->is_watched && service_should_run(r) && !service_is_well(r);

	if (f->ends_start)
		return service_group(r)->admin_offline ? service_begin_start(r) : STEP_DONE;
	if (runner_only_warn(r, service_start_if_down(r)) == STEP_WAITS)
		return STEP_WAITS;
	if (is_ill && group_is_given_up(service_group(r)) &&
	    runner_only_warn(r, service_bring_online(r)) == STEP_WAITS)
		return STEP_WAITS;
	is_ill |= *f->front && *f->fault &&
		  !instance_is_well(r, resource_on(service_resource(r), f->fault_node));
	if (!f->has_restarted && !runner_lasts(r, "ill", is_ill, RECOVERY_MS))
		return runner_await(r, !is_ill);
	return restart_all(r);
}

static enum step_result report_return(struct runner *r)
{
	const struct change_facts *f = facts(r);
	const char *what = f->has.sync ? "files" : "settings";
	bool is_ill = service_should_run(r) && !service_is_well(r);

	if (end_guard(r) == STEP_WAITS)
		return STEP_WAITS;
	if (*f->fault && !service_resource(r)->json)
		runner_note(r, "It did not start, so it was removed again; the rest of %s goes on", f->group);
	else if (*f->fault && !service_should_run(r))
		runner_note(r, "%s has its last %s again, and is stopped", r->resource, what);
	else if (*f->fault && !is_ill)
		runner_note(r, "%s has its last %s again, and serves. To keep such a change, add --keep",
			    r->resource, what);
	else if (*f->fault && !runner_lasts(r, "ill", is_ill, RECOVERY_MS))
		return STEP_WAITS;
	else if (*f->fault)
		runner_note(r, "%s has its last %s again, but does not serve; see cluster service status %s",
			    r->resource, what, r->resource);
	return end_guard(r);
}

/* An undo that fails ends the operation, so the mode must be back before. */
static enum step_result unguard_on_failure(struct runner *r, enum step_result result)
{
	const typeof(r->failure) failure = r->failure;

	if (result != STEP_FAILED)
		return result;
	if (end_guard(r) == STEP_WAITS)
		return STEP_WAITS;
	r->failure = failure;
	return STEP_FAILED;
}

/* It did not start before, so if it runs now, it has the new settings. */
static bool may_be_mended(const struct runner *r)
{
	const struct change_facts *f = facts(r);

	return f->ends_start && !f->is_watched && f->done && json_array_size(f->back) &&
	       service_resource(r)->json;
}

/* After a failover it may run with the new settings, although nobody has restarted it. */
static enum step_result undo_edits(struct runner *r)
{
	if (may_be_mended(r) && service_stop(r) == STEP_WAITS)
		return STEP_WAITS;
	facts(r)->has_restarted |=
		facts(r)->restarts && (json_array_size(facts(r)->back) || !facts(r)->edits);
	return unguard_on_failure(r, edits_take_back(r));
}

static enum step_result undo_files(struct runner *r)
{
	return unguard_on_failure(r, files_take_back(r));
}

static void tell_stop(struct runner *r)
{
	const struct change_facts *f = facts(r);

	if (runner_undoes(r))
		runner_note(r, "The change is undone only in part; see cluster history and cluster undo");
	else if (r->work.is_final && *f->fault && *f->front &&
		 text_has_word(f->waiting, ",", clients_node(r)))
		runner_note(r,
			    "The instance on %s keeps the clients. When the cause is removed, run: cluster "
			    "service restart %s",
			    clients_node(r), r->resource);
	else if (r->work.is_final && *f->fault && *f->why_kept)
		runner_note(r, "The change stays, because %s", f->why_kept);
	else if (r->work.is_final && *f->fault)
		runner_note(r, "The change is made; see cluster service log %s", r->resource);
	if ((runner_undoes(r) || r->work.is_final) && *f->mode && streq(failover_mode(r)->value, ON_TRIAL))
		runner_note(r,
			    "It is not restarted after a failure until you run: clresource set -p "
			    "Failover_mode=%s %s",
			    f->mode, r->resource);
}

static const struct operation_step steps[] = {
	{ "note", "looking at the service", is_noted, note, report_return, .stops_clients = true },
	{ "guard", "beginning the trial", NULL, guard, run_as_before, .stops_clients = true },
	{ "edit", "changing the configuration", NULL, edit, undo_edits, .stops_clients = true },
	{ "files", "installing the files", NULL, files_change, undo_files, .stops_clients = true },
	{ "restart", "restarting the service", NULL, restart_next, .stops_clients = true },
	{ "prove", "watching the service", NULL, proof_await, .stops_clients = true },
	{ "spread", "restarting the other instances", NULL, spread, .stops_clients = true },
	{ "judge", "reading the output of the service", NULL, judge, .stops_clients = true },
	{ "finish", "ending the trial", NULL, finish, .is_final = true, .insists = true,
	  .stops_clients = true },
	{ 0 },
};

#define KIND(name, verb)                                                                       \
	{                                                                                      \
		name, verb, steps, &change_facts_shape, stays_as_it_is, .tell_stop = tell_stop \
	}

const struct operation_kind operation_service_add = KIND("add", "add"),
			    operation_service_set = KIND("set", "change"),
			    operation_service_restart = KIND("restart", "restart"),
			    operation_service_sync = KIND("sync", "sync"),
			    operation_service_remove = KIND("remove", "remove");

/* The service may be yet to come, or gone. */
static bool look(struct runner *r)
{
	r->resource = operation_subject(r->stored).name;
	return true;
}

const struct subject_class service_class = { (const struct operation_kind *const[]){
						     &operation_service_add, &operation_service_set,
						     &operation_service_restart, &operation_service_sync,
						     &operation_service_remove, NULL },
					     look };
