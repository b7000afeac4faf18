/* The operation "create": configures a database, and waits for its primary and a replica.  Pure. */
#include "operations/databases/steps.h"

bool create_was_elected(const struct runner *r)
{
	return r->db.role->election.record.term;
}

enum step_result create_start(struct runner *r)
{
	const struct group_status *group = database_group(&r->db, r->db.role_config->group);

	if (group_why_offline(group) == REASON_GIVEN_UP)
		return runner_fail(r, SCHA_ERR_FAIL, "resource group %s does not start: %s", group->name,
				   group->why);
	return group_bring_online(r, group->name) ?: elect_first_primary(r);
}

enum step_result create_end_adoption(struct runner *r)
{
	json_t *properties;

	if (!*database_value(&r->db, "First_node"))
		return STEP_DONE;
	properties = ju_pack("{ss,ss}", "First_node", "", "Adopt", "FALSE");
	if (strieq(database_value(&r->db, "Adopt"), "TRUE") &&
	    strieq(database_value(&r->db, "Empty_unlogged"), "TRUE"))
		ju_set_str(properties, "Empty_unlogged", "FALSE");
	return runner_set(r, r->db.config->name, properties, true);
}

static enum step_result make_data(struct runner *r)
{
	enum step_result result = await_data(r);

	r->failure.code = CODE_PLAIN;
	return result;
}

/* A part can fail after the change is made: a group that does not start. */
static enum step_result check_parts(struct runner *r, const json_t *change, enum step_result result)
{
	_cleanup_shape_ const struct request_reply *reply = request_reply_read(runner_reply(r, change));

	FOR_ALL(part, reply->results)
		if (part->code)
			return runner_fail(r, part->code, "%s", part->message);
	return result;
}

/* The record says that the change may be under way before it is sent.  So the undo knows whether a database
 * of this name is its own. */
enum step_result create_configure(struct runner *r)
{
	struct create_facts *facts = RUNNER_FACTS(r, create_facts);
	bool exists = *r->db.role_config->name;
	enum step_result result = STEP_DONE;

	if (!facts->change) /* a stored record of a database that its command has configured */
		return exists ? STEP_DONE : runner_fail(r, SCHA_ERR_RSRC, "the database was removed");
	if (exists && !facts->is_sent)
		return runner_fail(r, SCHA_ERR_STATE, "another command has made it meanwhile");
	facts->is_sent = true;
	if (runner_has_answer(r, facts->change) || !(exists || facts->is_configured))
		result = runner_request(r, json_incref(facts->change), NULL);
	if (result == STEP_FAILED && exists && r->memory->is_resumed)
		return STEP_DONE; /* the request of the last runner has come first */
	facts->is_sent = result != STEP_FAILED;
	facts->is_configured |= result == STEP_DONE;
	return result == STEP_WAITS ? result : check_parts(r, facts->change, result);
}

static bool has_groups(const struct runner *r, const struct create_facts *facts)
{
	FOR_ALL(group, facts->groups)
		if (*database_group_config(&r->db, group)->name)
			return true;
	return false;
}

enum step_result create_remove_groups(struct runner *r)
{
	struct create_facts *facts = RUNNER_FACTS(r, create_facts);
	enum step_result result = STEP_DONE;

	facts->is_configured |= facts->is_sent && *r->db.role_config->name;
	if ((facts->change && !facts->is_configured) || !has_groups(r, facts))
		return STEP_DONE;
	runner_say(r,
		   "The database has not started, so its configuration is removed.  Data that exist stay.");
	FOR_ALL(group, facts->groups)
		result = result ?: group_delete(r, group);
	return result;
}

static const struct operation_step steps[] = {
	{ "configure", "configuring the database", NULL, create_configure, create_remove_groups },
	{ "data", "making the data", create_was_elected, make_data, NULL, SHOWS_NODE },
	{ "start", "starting the primary", NULL, create_start, .insists = true },
	{ "settle", "ending the set-up", NULL, create_end_adoption, .is_final = true, .insists = true },
	{ "replicas", "waiting for the replicas", NULL, await_protection, NULL, SHOWS_REPLICAS },
	{ 0 },
};

const struct operation_kind operation_create = { OPERATION_CREATE, "create", steps, &create_facts_shape,
						 .creates = true };

/* ---- "elect": a new election for a database whose configuration was restored ---- */

/* The command that watches says why there is no primary. */
static enum step_result only_note(struct runner *r, enum step_result result)
{
	if (result != STEP_FAILED)
		return result;
	runner_note(r, "%s", r->failure.text);
	return STEP_DONE;
}

/* A new election asks each node at once, and forgets the answers for data that were moved away. */
static enum step_result end_election(struct runner *r)
{
	return r->db.role->election.open ? only_note(r, group_take_offline(r, r->db.role_config->group, true))
					 : STEP_DONE;
}

static enum step_result begin_election(struct runner *r)
{
	const char *group = r->db.role_config->group;

	return only_note(r, group_bring_online(r, group) ?: group_ask_online(r, group));
}

static const struct operation_step elect_steps[] = {
	{ "close", "ending the election", NULL, end_election, .is_final = true, .stops_clients = true },
	{ "elect", "electing a primary", NULL, begin_election, .stops_clients = true },
	{ 0 },
};

const struct operation_kind operation_elect = { OPERATION_ELECT, "restore", elect_steps };

/* ---- "restore-anew": the first data of a database whose configuration was restored ---- */

static bool has_first_node(const struct runner *r)
{
	return streq(database_value(&r->db, "First_node"), r->focus->node);
}

/* Validate refuses if another node has data. */
static enum step_result name_first_node(struct runner *r)
{
	return runner_set(r, r->db.config->name,
			  ju_pack("{ss,ss}", "First_node", r->focus->node, "Adopt",
				  RUNNER_FACTS(r, restore_anew_facts)->is_new ? "FALSE" : "TRUE"),
			  true);
}

static const struct operation_step anew_steps[] = {
	{ "first", "checking the nodes", has_first_node, name_first_node, create_end_adoption },
	{ "data", "making the data", create_was_elected, await_data, NULL, SHOWS_NODE },
	{ "settle", "ending the set-up", NULL, create_end_adoption, .is_final = true, .insists = true },
	{ "close", "ending the election", NULL, end_election },
	{ "elect", "electing a primary", NULL, begin_election },
	{ 0 },
};

const struct operation_kind operation_restore_anew = { "restore-anew", "restore", anew_steps,
						       &restore_anew_facts_shape };
