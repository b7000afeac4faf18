/* The operations "upgrade", "upgrade-back" and "upgrade-confirm".  Pure.  They move the property Upgrade
 * through its phases (databases/core/major_upgrade.h), and the keepers do the work. */
#include <inttypes.h>

#include "operations/databases/steps.h"

#define OLD_COPY_MS 5000 /* how long clients wait for the old copy after the conversion */

static struct upgrade_facts *facts(const struct runner *r)
{
	return RUNNER_FACTS(r, upgrade_facts);
}

static struct major_upgrade plan_of(const struct runner *r)
{
	struct major_upgrade plan;

	(void)upgrade_parse(facts(r)->plan, &plan, NULL); /* upgrade_format() wrote the plan */
	return plan;
}

/* Of the upgrade that this operation is about. */
static enum upgrade_phase phase_of(const struct runner *r)
{
	const struct major_upgrade now = database_upgrade(&r->db);

	return now.began == plan_of(r).began ? now.phase : UPGRADE_NONE;
}

static enum step_result need_phase(struct runner *r, bool fits)
{
	return fits ? STEP_DONE
		    : runner_fail(r, SCHA_ERR_STATE,
				  "another command has changed the upgrade; see cluster database status");
}

/* The version and its programs change with one commit.  The next turn sees it. */
static enum step_result store(struct runner *r, const struct major_upgrade *u)
{
	_cleanup_free_ char *value = upgrade_format(u);
	json_t *properties = ju_pack("{ss}", "Upgrade", value);

	if (!streq(u->old_bin, u->new_bin) && (u->phase == UPGRADE_SWITCHED || u->phase == UPGRADE_BACK))
		ju_set_str(properties, "Bin_dir", u->phase == UPGRADE_BACK ? u->old_bin : u->new_bin);
	return runner_set(r, r->db.config->name, properties, false) ?: need_phase(r, false);
}

static enum step_result enter(struct runner *r, enum upgrade_phase phase)
{
	struct major_upgrade u = database_upgrade(&r->db);

	if (phase_of(r) == phase)
		return STEP_DONE;
	u.phase = phase;
	u.term = phase == UPGRADE_BACK ? r->db.role->election.term : 0;
	return need_phase(r, phase_of(r)) ?: store(r, &u);
}

static enum step_result await_phase_seen(struct runner *r)
{
	FOR_ALL(on, r->db.instances->nodes)
		if (instance_is_up(&r->db, on->node) && !text_ends_with(on->state, "_FAILED") &&
		    !instance_upgrade_step(&r->db, on->node))
			return STEP_WAITS;
	return STEP_DONE;
}

static enum step_result run_tool(struct runner *r, const char *node, const char *action)
{
	const struct tool_run run = { "upgrade", node, action,
				      runner_dump(r, ju_pack("{ss}", "do", action)) };
	const json_t *output = NULL;
	enum step_result result = runner_tool(r, &run, &output);
	_cleanup_shape_ const struct upgrade_answer *answer = upgrade_answer_read(output);

	FOR_ALL(note, answer->notes)
		runner_note(r, "Warning: %s: %s", node, note);
	return result;
}

/* Of the version that counts now. */
static enum step_result start_primary(struct runner *r, const char *winner)
{
	bool serves = database_report(&r->db, r->db.primary).role == INSTANCE_PRIMARY &&
		      instance_upgrade_step(&r->db, r->db.primary) == UPGRADE_STEP_DONE;

	return elect_primary(r, winner) ?: runner_await(r, serves);
}

static const char *absent_node(const struct runner *r)
{
	FOR_ALL(on, r->db.instances->nodes)
		if (!instance_is_up(&r->db, on->node))
			return on->node;
	return NULL;
}

/* Waits for the replicas, and deletes the data that their nodes need no more. */
static enum step_result clean_nodes(struct runner *r)
{
	enum step_result result = runner_await(r, !nodes_may_boot(r) || !absent_node(r)) ?: await_replicas(r);

	FOR_ALL(on, r->db.instances->nodes)
		if (!result && instance_is_up(&r->db, on->node))
			result = run_tool(r, on->node, "clean");
	return result;
}

/* Only the property keeps a node with data of the other version out of the elections.  So it stays until no
 * node has any. */
static enum step_result end_upgrade(struct runner *r)
{
	enum step_result result = phase_of(r) ? clean_nodes(r) : STEP_DONE;

	if (result || !phase_of(r) || !absent_node(r))
		return result ?: enter(r, UPGRADE_NONE);
	runner_note(r, "%s is down.  When it is back, run: cluster database upgrade --%s %s", absent_node(r),
		    phase_of(r) == UPGRADE_BACK ? "back" : "confirm", r->db.config->name);
	return STEP_DONE;
}

/* ---- back ---- */

static bool is_switched(const struct runner *r)
{
	return phase_of(r) == UPGRADE_SWITCHED || phase_of(r) == UPGRADE_UNCONFIRMED;
}

static bool is_back(const struct runner *r)
{
	return phase_of(r) == UPGRADE_BACK;
}

static bool swaps_data(const struct runner *r, const char *node)
{
	return instance_upgrade_step(&r->db, node) == UPGRADE_STEP_WORKING ||
	       instance_upgrade_step(&r->db, node) == UPGRADE_STEP_SERVING;
}

/* The old copy must win while the record is about the new data, which do not answer any more.  Once an
 * election has changed the record, it is about the old data again, and protects their commits. */
static enum step_result start_old_version(struct runner *r)
{
	const struct major_upgrade u = database_upgrade(&r->db);
	const char *winner = u.end && r->db.role->election.record.term <= u.term ? u.kept : NULL;
	bool swaps = swaps_data(r, u.node) || swaps_data(r, u.kept);
	enum step_result result;

	if (!phase_of(r))
		return STEP_DONE;
	result = enter(r, UPGRADE_BACK) ?: await_phase_seen(r);
	if (!result && instance_upgrade_step(&r->db, r->db.primary) == UPGRADE_STEP_SERVING)
		return group_take_offline(r, r->db.role_config->group, false) ?: STEP_WAITS;
	result = result ?: runner_await(r, r->db.primary || !swaps) ?: start_primary(r, winner);
	if (!result)
		runner_say(r, "Database %s runs %s %" PRId64 " again, on %s.", r->db.config->name,
			   facts(r)->title, u.from, r->db.primary);
	return result;
}

static bool is_off(const struct runner *r)
{
	return database_group(&r->db, r->db.role_config->group)->admin_offline;
}

static enum step_result prepare_turn(struct runner *r)
{
	facts(r)->was_off = is_off(r);
	return backup_flush(r);
}

/* The primary's group goes offline first, so that no election begins while the property Upgrade changes.
 * Such an election would promote the old copy with a WAL position of the new data. */
static enum step_result turn_back(struct runner *r)
{
	const struct major_upgrade u = database_upgrade(&r->db);

	if (!is_switched(r))
		return enter(r, UPGRADE_BACK);
	if (!facts(r)->may_lose && r->db.role->election.record.term != facts(r)->term)
		return need_phase(r, false);
	if (instance_is_up(&r->db, u.kept) && !instance_upgrade_step(&r->db, u.kept))
		return STEP_WAITS;
	if (!instance_is_up(&r->db, u.kept) || !database_report(&r->db, u.kept).old_copy)
		return runner_fail(r, SCHA_ERR_STATE,
				   "the old copy on %s cannot be used now; see cluster database status",
				   u.kept);
	return group_take_offline(r, r->db.role_config->group, false) ?: enter(r, UPGRADE_BACK);
}

static enum step_result undo_turn(struct runner *r)
{
	return facts(r)->was_off || !is_off(r) ? STEP_DONE : elect_primary(r, NULL);
}

static const struct operation_step back_steps[] = {
	{ "archive", "archiving the last commits", NULL, prepare_turn },
	{ "turn", "switching to the old version", NULL, turn_back, undo_turn, .stops_clients = true },
	{ "start", "starting the old version", NULL, start_old_version, NULL, SHOWS_UPGRADE, .is_final = true,
	  .insists = true, .stops_clients = true },
	{ "clean", "copying the data to the replicas", NULL, end_upgrade, NULL, SHOWS_REPLICAS,
	  .insists = true },
	{ 0 },
};

const struct operation_kind operation_upgrade_back = { "upgrade-back", "take back the upgrade of", back_steps,
						       &upgrade_facts_shape, is_back };

/* ---- forward ---- */

static enum step_result need_nodes(struct runner *r)
{
	const struct major_upgrade plan = plan_of(r);

	if (instance_is_up(&r->db, plan.node) && instance_is_up(&r->db, plan.kept))
		return STEP_DONE;
	return runner_fail(r, SCHA_ERR_STATE, "%s has gone down; start it, then repeat the command",
			   instance_is_up(&r->db, plan.node) ? plan.kept : plan.node);
}

/* The checks of the command were about these nodes. */
static enum step_result prove(struct runner *r)
{
	const struct major_upgrade plan = plan_of(r);

	if (!database_is_primary(&r->db, plan.node))
		return runner_fail(r, SCHA_ERR_STATE, "%s is not the primary any more; repeat the command",
				   plan.node);
	return need_nodes(r);
}

static enum step_result prepare(struct runner *r)
{
	const struct major_upgrade plan = plan_of(r);

	if (!phase_of(r))
		return prove(r) ?: store(r, &plan);
	return prove(r) ?: run_tool(r, plan.node, "prepare") ?: await_phase_seen(r);
}

static enum step_result archive(struct runner *r)
{
	return prove(r) ?: backup_flush(r);
}

static enum step_result await_conversion(struct runner *r, const struct major_upgrade *u)
{
	enum upgrade_step step = instance_upgrade_step(&r->db, u->node);

	if (step == UPGRADE_STEP_FAILED)
		return runner_fail(r, SCHA_ERR_STATE, "%s: %s", u->node,
				   resource_on(r->db.instances, u->node)->message);
	if (facts(r)->limit_s && r->scene->now_ms - r->memory->began_ms > facts(r)->limit_s * 1000)
		return runner_fail(r, SCHA_ERR_TIMEOUT,
				   "the deadline has passed; repeat the command with a longer --deadline");
	return runner_await(r, step == UPGRADE_STEP_CONVERTED);
}

static enum step_result await_old_copy(struct runner *r, const struct major_upgrade *u)
{
	bool is_final = u->end && instance_upgrade_step(&r->db, u->kept) == UPGRADE_STEP_STOPPED &&
			database_report(&r->db, u->kept).upgrade_end == u->end;

	if (runner_lasts(r, "old copy", !is_final, OLD_COPY_MS))
		return runner_fail(r, SCHA_ERR_STATE,
				   "%s has not applied the last commits, so there is no old copy; repeat the "
				   "command when it has no lag",
				   u->kept);
	return runner_await(r, is_final);
}

/* is_switched() ends this step. */
static enum step_result convert(struct runner *r)
{
	struct major_upgrade u = plan_of(r);
	enum step_result result = need_phase(r, phase_of(r) == UPGRADE_CONVERTING) ?: need_nodes(r);

	u.phase = UPGRADE_SWITCHED;
	u.end = database_report(&r->db, u.node).upgrade_end;
	runner_say(r, "Stopping %s %" PRId64 ".  Clients wait from now on.", facts(r)->title, u.from);
	result = result ?: group_take_offline(r, r->db.role_config->group, false);
	return result ?: await_conversion(r, &u) ?: await_old_copy(r, &u) ?: store(r, &u);
}

/* The way back loses slots and unlogged rows from here on, so only a person takes it. */
static enum step_result await_new_data(struct runner *r, const struct major_upgrade *u)
{
	FOR_ALL(on, r->db.instances->nodes)
		if (instance_upgrade_step(&r->db, on->node) == UPGRADE_STEP_DONE &&
		    report_read(on->values).complete == SAID_YES)
			return STEP_DONE;
	if (instance_upgrade_step(&r->db, u->node) == UPGRADE_STEP_FAILED || !instance_is_up(&r->db, u->node))
		runner_note(r,
			    "Only %s has the new data (%s).  The upgrade continues when that is repaired; or "
			    "run: cluster database upgrade --back %s",
			    u->node,
			    instance_is_up(&r->db, u->node) ? resource_on(r->db.instances, u->node)->message
							    : "it is down",
			    r->db.config->name);
	return STEP_WAITS;
}

static enum step_result start_new_version(struct runner *r)
{
	const struct major_upgrade u = plan_of(r);
	enum step_result result = need_phase(r, is_switched(r)) ?: await_new_data(r, &u);

	result = result ?: start_primary(r, NULL);
	if (!result)
		runner_say(r, "%s %" PRId64 " is the primary, on %s.", facts(r)->title, u.to, r->db.primary);
	return result;
}

static bool commits_can_go_on(const struct database_view *db)
{
	bool has_replica = false, gets_replica = false;

	FOR_ALL(on, db->instances->nodes) {
		has_replica |= report_read(on->values).role == INSTANCE_REPLICA;
		gets_replica |= !database_is_primary(db, on->node) && instance_is_up(db, on->node) &&
				!streq(on->status, "FAULTED");
	}
	return !database_always_waits(db) || !gets_replica || has_replica;
}

/* Their log would delay the replica that commits wait for.  The database works without them. */
static enum step_result make_statistics(struct runner *r)
{
	enum step_result result = need_phase(r, is_switched(r)) ?: await_primary(r);

	result = result ?: runner_await(r, commits_can_go_on(&r->db));
	if (result)
		return result;
	runner_say(r, "Making the statistics for the planner.");
	result = run_tool(r, r->db.primary, "analyze");
	if (result == STEP_FAILED)
		runner_note(
			r,
			"Warning: statistics are missing, so queries may be slow until you run ANALYZE: %s",
			r->failure.text);
	return result == STEP_WAITS ? STEP_WAITS : STEP_DONE;
}

static enum step_result offer_choice(struct runner *r)
{
	const struct major_upgrade u = plan_of(r);
	enum step_result result = enter(r, UPGRADE_UNCONFIRMED) ?: await_phase_seen(r);

	if (!result)
		runner_say(r, UPGRADE_CHOICE_TEXT, r->db.config->name, facts(r)->title, u.to, u.kept);
	return result;
}

static const struct operation_step steps[] = {
	{ "prove", "checking the nodes", NULL, prove, end_upgrade },
	{ "prepare", "preparing the new data", NULL, prepare, start_old_version, .stops_clients = true },
	{ "archive", "archiving the last commits", NULL, archive, .stops_clients = true },
	{ "convert", "converting the data", NULL, convert, NULL, SHOWS_UPGRADE, .stops_clients = true },
	{ "start", "starting the new version", NULL, start_new_version, NULL, SHOWS_UPGRADE, .is_final = true,
	  .stops_clients = true },
	{ "statistics", "making the statistics", NULL, make_statistics, NULL, SHOWS_UPGRADE },
	{ "replicas", "waiting for the replicas", NULL, clean_nodes, NULL, SHOWS_REPLICAS, .insists = true },
	{ "finish", "cleaning up", NULL, offer_choice, .insists = true },
	{ 0 },
};

const struct operation_kind operation_upgrade = { "upgrade", "upgrade", steps, &upgrade_facts_shape,
						  is_switched };

/* ---- the confirmation ---- */

static bool is_confirmed(const struct runner *r)
{
	return phase_of(r) == UPGRADE_CONFIRMED;
}

static enum step_result confirm(struct runner *r)
{
	return enter(r, UPGRADE_CONFIRMED);
}

static const struct operation_step confirm_steps[] = {
	{ "confirm", "giving up the old copy", NULL, confirm },
	{ "clean", "deleting the old copy", NULL, end_upgrade, NULL, SHOWS_REPLICAS, .is_final = true,
	  .insists = true },
	{ 0 },
};

const struct operation_kind operation_upgrade_confirm = { "upgrade-confirm", "confirm the upgrade of",
							  confirm_steps, &upgrade_facts_shape, is_confirmed };
