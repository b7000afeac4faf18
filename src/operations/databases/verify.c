/* The operation "verify": a node tries a backup (src/databases/backups/trial.c).  Pure.
 * It changes nothing in the database, and must hold up no other operation.  So its record has the name of the
 * role, and it gives way. */
#include "operations/databases/steps.h"

#define REPORT_MS 10000

static struct verify_facts *facts(const struct runner *r)
{
	return RUNNER_FACTS(r, verify_facts);
}

static const char *choose_replica(const struct database_view *db)
{
	const char *last = NULL;

	FOR_ALL(on, db->instances->nodes)
		if (database_has_member(db, on->node) && !database_is_primary(db, on->node) &&
		    report_read(on->values).role == INSTANCE_REPLICA)
			last = on->node;
	return last;
}

static bool has_other_operation(const struct database_view *db)
{
	const struct operation_status *last = FIND(db->cluster->operations, database, db->config->name);

	return last && operation_is_open(last) && !streq(last->kind, OPERATION_VERIFY);
}

const char *verify_obstacle(const struct database_view *db)
{
	if (has_other_operation(db))
		return "another operation runs; see cluster operation list";
	return choose_replica(db) ? NULL : "there is no replica; name a node with cluster database verify -n";
}

static enum step_result choose(struct runner *r)
{
	if (!*facts(r)->node && verify_obstacle(&r->db))
		return runner_fail(r, SCHA_ERR_STATE, "%s", verify_obstacle(&r->db));
	facts(r)->is_chosen |= !*facts(r)->node;
	facts(r)->node = *facts(r)->node ? facts(r)->node : choose_replica(&r->db);
	runner_say(r, "%s restores the backup beside its data; the database goes on.", facts(r)->node);
	return STEP_DONE;
}

static enum step_result try_backup(struct runner *r)
{
	const char *node = facts(r)->node;

	if (has_other_operation(&r->db))
		return runner_fail(r, SCHA_ERR_STATE, "%s", verify_obstacle(&r->db));
	if (!instance_is_online(&r->db, node))
		return runner_fail(r, SCHA_ERR_STATE, "its instance on %s does not run; use another node",
				   node);
	if (facts(r)->is_chosen && database_is_primary(&r->db, node))
		return runner_fail(r, SCHA_ERR_STATE, "%s has become the primary; run the command again",
				   node);
	return backup_task(r, node, "trial",
			   ju_pack("{ss,ss}", "id", backup_task_id(r), "backup", facts(r)->backup));
}

/* If this fails, the trial has ended with its archiver, or ends by itself. */
static enum step_result end_trial(struct runner *r)
{
	if (!instance_is_online(&r->db, facts(r)->node))
		return STEP_DONE;
	return runner_await(r, backup_task(r, facts(r)->node, "end-trial", json_object()) != STEP_WAITS);
}

static enum step_result tell_primary(struct runner *r)
{
	if (!database_report(&r->db, r->db.primary).archive)
		return STEP_DONE;
	return runner_only_warn(
		r, backup_task(r, r->db.primary, "relist", ju_pack("{ss}", "id", backup_task_id(r))));
}

static enum step_result report(struct runner *r)
{
	const struct instance_report primary = database_report(&r->db, r->db.primary);
	bool is_late = primary.archive == ARCHIVE_OK && !*facts(r)->backup &&
		       primary.restored_at < r->stored->began / 1000;

	return tell_primary(r) ?: runner_await(r, !is_late || runner_lasts(r, "report", is_late, REPORT_MS));
}

static const struct operation_step steps[] = {
	{ "choose", "choosing a node", NULL, choose },
	{ "archive", "archiving the log", NULL, backup_flush, tell_primary },
	{ "try", "trying the backup", NULL, try_backup, end_trial },
	{ "report", "reporting the verdict", NULL, report, .is_final = true },
	{ 0 },
};

const struct operation_kind operation_verify = { OPERATION_VERIFY, "verify", steps, &verify_facts_shape };
