/* The operation "create": from a configured database to one with a primary and a replica.  Pure. */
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
	if (strieq(database_value(&r->db, "Empty_unlogged"), "TRUE"))
		ju_set_str(properties, "Empty_unlogged", "FALSE");
	return runner_set(r, r->db.config->name, properties, true);
}

static enum step_result make_data(struct runner *r)
{
	enum step_result result = await_data(r);

	r->failure.code = CODE_PLAIN;
	return result;
}

static enum step_result remove_groups(struct runner *r)
{
	const struct create_facts *facts = RUNNER_FACTS(r, create_facts);
	enum step_result result = STEP_DONE;

	runner_say(r,
		   "The database has not started, so its configuration is removed.  Data that exist stay.");
	FOR_ALL(group, facts->groups)
		result = result ?: group_delete(r, group);
	return result;
}

static const struct operation_step steps[] = {
	{ "data", "making the data", create_was_elected, make_data, remove_groups, SHOWS_NODE },
	{ "start", "starting the primary", NULL, create_start, .insists = true },
	{ "settle", "ending the set-up", NULL, create_end_adoption, .is_final = true, .insists = true },
	{ "replicas", "waiting for the replicas", NULL, await_protection, NULL, SHOWS_REPLICAS },
	{ 0 },
};

const struct operation_kind operation_create = { "create", "create", steps, &create_facts_shape,
						 .creates = true };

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
	{ 0 },
};

const struct operation_kind operation_restore_anew = { "restore-anew", "restore", anew_steps,
						       &restore_anew_facts_shape };
