/* The operations "restore" and "restore-into".  Pure.  One node recovers a backup while the database runs.
 * Only then are its data exchanged, or given to a new database.  src/databases/backups/restore.c does the
 * work on the nodes. */
#include "operations/databases/steps.h"

#define OVERTAKEN "the database has had too many elections meanwhile; run the command again"

static struct restore_facts *facts(const struct runner *r)
{
	return RUNNER_FACTS(r, restore_facts);
}

static json_t *tool_request(const struct runner *r)
{
	const struct restore_facts *f = facts(r);

	return ju_pack("{ss,ss*,ss*,so*,sI,sI}", "id", f->id, "backup", *f->backup ? f->backup : NULL, "into",
		       *f->into ? f->into : NULL, "to_us", f->to_us ? json_integer(f->to_us) : NULL, "major",
		       (json_int_t)f->major, "term", (json_int_t)f->term);
}

static enum step_result run_tool(struct runner *r, const char *node, const char *action, const json_t **ret)
{
	json_t *request = tool_request(r);

	ju_set_str(request, "do", action);
	if (streq(action, "undo") && facts(r)->position == NONE_HAS_YIELDED)
		ju_set_int(request, "major", 0);
	return runner_tool(r, &(struct tool_run){ "backup", node, action, runner_dump(r, request) }, ret);
}

static enum step_result need_node(struct runner *r)
{
	if (database_has_member(&r->db, facts(r)->node))
		return STEP_DONE;
	return runner_fail(r, SCHA_ERR_STATE,
			   "%s has gone down; start it, or repeat the command for another node",
			   facts(r)->node);
}

/* ---- while the database runs ---- */

static bool is_recovered(const struct runner *r)
{
	return facts(r)->major;
}

/* The archiver of the instance does the recovery. */
static enum step_result start_instances(struct runner *r)
{
	if (r->db.primary && instance_is_online(&r->db, facts(r)->node))
		return STEP_DONE;
	return need_node(r) ?: group_bring_online(r, r->db.config->group);
}

static enum step_result tell_unchanged(struct runner *r)
{
	runner_note(r, "The data of database %s are unchanged", r->db.config->name);
	return STEP_DONE;
}

/* *ret_used: no election can have given a higher major to a member.  *ret_major: of the recovered data; 0:
 * there are none, or an election has overtaken them. */
static enum step_result survey(struct runner *r, int64_t *ret_used, int64_t *ret_major)
{
	*ret_used = *ret_major = 0;
	FOR_ALL(on, r->db.instances->nodes) {
		const json_t *output = NULL;
		enum step_result result = database_has_member(&r->db, on->node)
						  ? run_tool(r, on->node, "state", &output)
						  : STEP_DONE;
		_cleanup_shape_ const struct restore_state *state = restore_state_read(output);

		if (result)
			return result;
		*ret_used = MAX(*ret_used, state->used);
		if (streq(on->node, facts(r)->node) && state->is_prepared)
			*ret_major = state->major;
	}
	if (!*facts(r)->into && *ret_major <= *ret_used)
		*ret_major = 0;
	return STEP_DONE;
}

static enum step_result recover(struct runner *r)
{
	int64_t used = 0, major = 0;
	enum step_result result = need_node(r) ?: survey(r, &used, &major);
	json_t *request;

	if (result || (major && facts(r)->is_reusable))
		return result;
	request = tool_request(r);
	ju_set_int(request, "used", used);
	return backup_task(r, facts(r)->node, "restore", request);
}

static enum step_result discard(struct runner *r)
{
	if (!instance_is_online(&r->db, facts(r)->node))
		return STEP_DONE;
	return runner_only_warn(r, backup_task(r, facts(r)->node, "discard", tool_request(r)));
}

static enum step_result prove(struct runner *r)
{
	const struct election *election = &r->db.role->election;
	int64_t used = 0, major = 0;
	enum step_result result = need_node(r) ?: survey(r, &used, &major);

	if (result)
		return result;
	if (!major)
		return runner_fail(r, SCHA_ERR_STATE, OVERTAKEN);
	facts(r)->major = major;
	/* The term in which a promotion would get the major of the recovered data. */
	facts(r)->term = MAX(election->term, election->record.term) + major - used;
	facts(r)->had_primary |= r->db.primary != NULL;
	facts(r)->was_off = database_group(&r->db, r->db.role_config->group)->admin_offline;
	return STEP_DONE;
}

/* ---- in place ---- */

static bool is_stopped(const struct runner *r)
{
	return facts(r)->is_stopped;
}

static bool has_had_election(const struct runner *r)
{
	return facts(r)->is_stopped && r->db.role->election.record.term > facts(r)->term;
}

/* Promotions of the former data give higher majors, too. */
static bool is_elected(const struct runner *r)
{
	int64_t major = r->db.role->election.record.major;
	bool has_no_rival = !runner_undoes(r) && facts(r)->position == ALL_HAVE_YIELDED;

	return has_had_election(r) && (has_no_rival ? major >= facts(r)->major : major == facts(r)->major);
}

/* A reboot of the cluster starts the groups, whatever the step is. */
static enum step_result need_no_election(struct runner *r)
{
	if (has_had_election(r))
		return runner_fail(r, SCHA_ERR_STATE,
				   "%s was elected with the former data; run the command again",
				   r->db.role->election.record.holder);
	return need_node(r);
}

static enum step_result stop_groups(struct runner *r)
{
	return group_take_offline(r, r->db.role_config->group, true)
		       ?: group_take_offline(r, r->db.config->group, true);
}

static enum step_result start_groups(struct runner *r, const char *winner)
{
	enum step_result result = group_bring_online(r, r->db.config->group);

	return result ?: group_bring_online(r, r->db.role_config->group) ?: elect_primary(r, winner);
}

static enum step_result stop(struct runner *r)
{
	enum step_result result = need_node(r) ?: stop_groups(r);
	int64_t term = r->db.role->election.record.term;

	if (result)
		return result;
	if (!term)
		facts(r)->term = term;
	else if (term >= facts(r)->term)
		return runner_fail(r, SCHA_ERR_STATE, OVERTAKEN);
	facts(r)->is_stopped = true;
	return STEP_DONE;
}

static bool is_in_own_term(const struct runner *r)
{
	return facts(r)->is_stopped && r->db.role->election.record.term == facts(r)->term;
}

/* From then on each promotion gives a major above that of the recovered data, also on a node that is down
 * now. */
static enum step_result skip_terms(struct runner *r)
{
	if (is_in_own_term(r))
		return STEP_DONE;
	return runner_request(r,
			      ju_pack("{ss,ss,sI}", "op", "record_skip", "rs", r->db.role->name, "term",
				      (json_int_t)facts(r)->term),
			      NULL)
		       ?: STEP_WAITS;
}

/* Until an election is over, each node that returns gets its former data back, too. */
static enum step_result go_back(struct runner *r)
{
	enum step_result result = STEP_DONE;

	FOR_ALL(on, r->db.instances->nodes) {
		if (!is_in_own_term(r) || !database_has_member(&r->db, on->node))
			continue;
		if (!result && !runner_has_run(r, &(struct tool_run){ "backup", on->node, "undo" }))
			result = stop_groups(r);
		result = result ?: run_tool(r, on->node, "undo", NULL);
	}
	if (result || facts(r)->was_off)
		return result ?: group_bring_online(r, r->db.config->group);
	result = start_groups(r, NULL);
	return result == STEP_WAITS && !facts(r)->had_primary && !r->effect->request ? STEP_DONE : result;
}

static enum step_result install(struct runner *r)
{
	const json_t *output = NULL;
	enum step_result result = run_tool(r, facts(r)->node, "install", &output);
	_cleanup_shape_ const struct restore_state *state = restore_state_read(output);

	facts(r)->dir = runner_text(r, "%s", state->dir);
	return result;
}

static enum step_result yield(struct runner *r, const char *node)
{
	if (database_has_member(&r->db, node))
		return run_tool(r, node, "yield", NULL);
	runner_note(r, "%s is not a member; it gets a new copy when it returns", node);
	return STEP_DONE;
}

static enum step_result exchange(struct runner *r)
{
	enum step_result result = need_no_election(r) ?: stop_groups(r) ?: skip_terms(r);

	result = result ?: run_tool(r, facts(r)->node, "commit", NULL);
	if (!result)
		facts(r)->position = facts(r)->position ?: SOME_MAY_HAVE_YIELDED;
	FOR_ALL(on, r->db.instances->nodes)
		result = result ?: yield(r, on->node);
	if (!result)
		facts(r)->position = ALL_HAVE_YIELDED;
	return result ?: install(r);
}

/* The election may wait for the nodes that have the commits which this restore takes back.  is_elected() ends
 * this step. */
static enum step_result elect(struct runner *r)
{
	const struct election_answer *answer = FIND(r->db.role->election.answers, node, facts(r)->node);
	const char *winner = answer && answer->major == facts(r)->major ? answer->node : NULL;

	return need_no_election(r) ?: start_groups(r, winner) ?: STEP_WAITS;
}

static enum step_result announce(struct runner *r)
{
	bool is_off = database_group(&r->db, r->db.config->group)->admin_offline;
	enum step_result result = is_off ? start_groups(r, NULL) : elect_primary(r, NULL);

	if (result)
		return result;
	runner_say(r, "Database %s is back at %s; its primary is %s.", r->db.config->name, facts(r)->to,
		   r->db.primary);
	if (*facts(r)->dir)
		runner_say(r,
			   "Its former data are in %s on %s; delete them when you do not need them any more.",
			   facts(r)->dir, facts(r)->node);
	return STEP_DONE;
}

static enum step_result finish(struct runner *r)
{
	return runner_only_warn(r, run_tool(r, facts(r)->node, "finish", NULL));
}

/* No later time can be restored without the backup at the end. */
static const struct operation_step in_place[] = {
	{ "instances", "starting the instances", is_recovered, start_instances, tell_unchanged },
	{ "archive", "archiving the log", is_recovered, backup_flush },
	{ "recover", "recovering the backup", is_recovered, recover, discard },
	{ "archive-rest", "archiving the last commits", is_recovered, backup_flush },
	{ "prove", "checking the recovered data", is_recovered, prove },
	{ "stop", "stopping the database", is_stopped, stop, go_back, .stops_clients = true },
	{ "exchange", "exchanging the data", NULL, exchange, .insists = true, .stops_clients = true },
	{ "elect", "electing the restored data", NULL, elect, .insists = true, .stops_clients = true },
	{ "start", "starting the primary", NULL, announce, .is_final = true, .insists = true },
	{ "replicas", "copying the data to the replicas", NULL, await_replicas, NULL, SHOWS_REPLICAS },
	{ "backup", "taking a backup", NULL, backup_if_needed, .insists = true },
	{ "finish", "cleaning up", NULL, finish },
	{ 0 },
};

const struct operation_kind operation_restore = { "restore",  "restore",
						  in_place,   &restore_facts_shape,
						  is_elected, .is_unrepeatable = true };

/* ---- into a new database ---- */

static enum step_result install_beside(struct runner *r)
{
	enum step_result result = runner_await(r, database_has_member(&r->db, facts(r)->node));

	return result ?: run_tool(r, facts(r)->node, "commit", NULL) ?: install(r);
}

static enum step_result configure_copy(struct runner *r)
{
	struct database_view copy;

	if (!database_view_find(r->scene->config, r->scene->status, facts(r)->into, &copy))
		return runner_command(r, json_copy(facts(r)->change) ?: json_object(), "%s", facts(r)->shown);
	if (!streq(database_value(&copy, "Data_dir"), facts(r)->dir))
		return runner_fail(r, SCHA_ERR_STATE,
				   "there is another database %s now; adopt %s on %s under a new name",
				   facts(r)->into, facts(r)->dir, facts(r)->node);
	return STEP_DONE;
}

static enum step_result finish_copy(struct runner *r)
{
	enum step_result result = finish(r);

	if (!result)
		runner_say(r,
			   "Database %s has the data of %s as of %s.  It takes no backups, and runs no %s.",
			   facts(r)->into, r->db.config->name, facts(r)->to, facts(r)->idle);
	return result;
}

static const struct operation_step into[] = {
	{ "instances", "starting the instances", is_recovered, start_instances, tell_unchanged },
	{ "archive", "archiving the log", is_recovered, backup_flush },
	{ "recover", "recovering the backup", is_recovered, recover, discard },
	{ "prove", "checking the recovered data", is_recovered, prove },
	{ "install", "moving the data", NULL, install_beside, .is_final = true, .insists = true },
	{ "configure", "configuring the new database", NULL, configure_copy },
	{ "data", "adopting the data", create_was_elected, await_data, NULL, SHOWS_NODE, .is_of_copy = true },
	{ "start", "starting the primary", NULL, create_start, .insists = true, .is_of_copy = true },
	{ "settle", "ending the set-up", NULL, create_end_adoption, .insists = true, .is_of_copy = true },
	{ "replicas", "waiting for the replicas", NULL, await_protection, NULL, SHOWS_REPLICAS,
	  .is_of_copy = true },
	{ "finish", "cleaning up", NULL, finish_copy },
	{ 0 },
};

const struct operation_kind operation_restore_into = { "restore-into", "restore", into,
						       &restore_facts_shape };
