/* The operation "restart".  Pure.  It changes nothing that lasts, so it can end after any step. */
#include "operations/databases/steps.h"

#define PROBE_ROUND_MS 3000 /* in this time the primary notices a new table */

static struct restart_facts *facts(const struct runner *r)
{
	return RUNNER_FACTS(r, restart_facts);
}

static enum step_result refuse_loss(struct runner *r, const struct instance_report *primary)
{
	_cleanup_free_ char *why = why_stays(primary->stays, primary->left_behind, r->db.config->name);

	return runner_fail(r, SCHA_ERR_STATE, "%s", why);
}

/* The user has given it up. */
static void note_loss(struct runner *r, const struct instance_report *primary, const char *by)
{
	if (*primary->left_behind)
		runner_note(r, "Warning: by a %s, database %s would lose %s", by, r->db.config->name,
			    primary->left_behind);
}

enum step_result check_switch(struct runner *r)
{
	const struct instance_report primary = database_report(&r->db, r->db.primary);

	if (primary.stays)
		return refuse_loss(r, &primary);
	note_loss(r, &primary, "switch");
	return STEP_DONE;
}

static enum step_result restart_node(struct runner *r)
{
	const char *node = facts(r)->node;

	if (!*node || !database_has_member(&r->db, node) || database_is_primary(&r->db, node))
		return STEP_DONE;
	return group_act_on(r, "restart", r->db.config->group, node) ?: await_instance(r, node);
}

static enum step_result restart_in_turn(struct runner *r, bool all)
{
	enum step_result result = await_primary(r) ?: restart_node(r);

	while (!result && (uint64_t)facts(r)->position < r->db.instances->nodes.n) {
		const char *node = r->db.instances->nodes.v[facts(r)->position++]->node;
		const struct instance_report report = database_report(&r->db, node);

		if (all && report.role != INSTANCE_REPLICA && !database_is_primary(&r->db, node))
			runner_say(r, "%s is left out, because it has no replica now.", node);
		facts(r)->node = report.role == INSTANCE_REPLICA && (all || report.restart) ? node : "";
		result = restart_node(r);
	}
	return result;
}

static enum step_result need_no_loss(struct runner *r)
{
	const struct instance_report primary = database_report(&r->db, r->db.primary);

	return stays_for_unlogged(primary.stays) && !primary.restart_keeps ? refuse_loss(r, &primary)
									   : STEP_DONE;
}

static enum step_result restart_replicas(struct runner *r)
{
	return need_no_loss(r) ?: restart_in_turn(r, true);
}

/* The primary restarts when it gives up its role. */
enum step_result restart_choose_primary(struct runner *r)
{
	const struct instance_report primary = database_report(&r->db, r->db.primary);
	bool stays = primary.stays || (*primary.left_behind && primary.restart_keeps);
	const char *next = NULL;
	enum step_result result = runner_await(r, r->scene->now_ms - r->memory->began_ms >= PROBE_ROUND_MS);

	result = result ?: await_primary(r) ?: need_no_loss(r) ?: runner_best_replica(r, &next);
	if (result)
		return result;
	if (stays)
		runner_say(r, "The primary restarts on %s, because a switch would lose %s.", r->db.primary,
			   *primary.left_behind ? primary.left_behind : "its own settings or access rules");
	else
		note_loss(r, &primary, "restart");
	facts(r)->node = !stays && instance_can_take_over(&r->db, next) ? next : r->db.primary;
	facts(r)->term = r->db.role->election.record.term;
	facts(r)->had_primary = database_is_primary(&r->db, facts(r)->node);
	return STEP_DONE;
}

bool restart_has_new_primary(const struct runner *r)
{
	return r->db.primary && r->db.role->election.record.term != facts(r)->term;
}

enum step_result restart_primary(struct runner *r)
{
	return group_act_on(r, facts(r)->had_primary ? "restart" : "switch", r->db.role_config->group,
			    facts(r)->node);
}

enum step_result restart_await_all(struct runner *r)
{
	facts(r)->node = "";
	facts(r)->position = 0;
	return await_replicas(r);
}

/* Replicas can lower a limit only after the primary has. */
enum step_result restart_where_needed(struct runner *r)
{
	return r->scene->only_prints ? STEP_DONE : restart_in_turn(r, false);
}

static const struct operation_step steps[] = {
	{ "replicas", "restarting the replicas", NULL, restart_replicas, NULL, SHOWS_NODE },
	{ "choose", "choosing the next primary", NULL, restart_choose_primary },
	{ "primary", "restarting the primary", restart_has_new_primary, restart_primary },
	{ "settle", "waiting for the replicas", NULL, restart_await_all, NULL, SHOWS_REPLICAS },
	{ "again", "restarting replicas with pending settings", NULL, restart_where_needed, NULL,
	  SHOWS_NODE },
	{ 0 },
};

const struct operation_kind operation_restart = { OPERATION_RESTART, "restart", steps, &restart_facts_shape };
