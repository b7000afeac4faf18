/* The operations "add-node", "remove-node" and "recopy".  Pure. */
#include "operations/databases/steps.h"

/* ---- properties with an item for each node: VALUE@NODE ---- */

static bool is_for_node(const struct runner *r, const char *item)
{
	const char *at = strchr(item, '@');
	int id = 0;

	return at &&
	       (streq(at + 1, r->focus->node) || (number_parse(at + 1, 1, INT32_MAX, &id) == 0 &&
						  id == status_machine(r->db.cluster, r->focus->node)->id));
}

static enum step_result set_items(struct runner *r, const struct resource_config *resource,
				  const char *property, const struct strlist *items)
{
	_cleanup_free_ char *value = strlist_join(items, ",");

	return runner_set(r, resource->name, ju_pack("{ss}", property, value), true);
}

/* A node that NetIfList does not name takes any adapter in the subnet. */
static enum step_result add_adapter(struct runner *r, const struct resource_config *address)
{
	_cleanup_(strlist_done) struct strlist items = { 0 };
	bool same = true;
	size_t len;

	strlist_split(&items, stored_property(address, "NetIfList"), ",");
	if (!items.n)
		return STEP_DONE;
	len = strcspn(items.v[0], "@");
	FOR_ALL(item, items) {
		if (is_for_node(r, item))
			return STEP_DONE;
		same &= strncmp(item, items.v[0], len + 1) == 0;
	}
	if (!same) {
		runner_note(r,
			    "%s will use any adapter in the subnet of %s; to choose one, add it to NetIfList",
			    r->focus->node, address->name);
		return STEP_DONE;
	}
	strlist_take(&items, xasprintf("%.*s@%s", (int)len, items.v[0], r->focus->node));
	return set_items(r, address, "NetIfList", &items);
}

static enum step_result remove_items(struct runner *r, const char *group, const char *property)
{
	enum step_result result = STEP_DONE;

	FOR_ALL(resource, database_group_config(&r->db, group)->resources) {
		_cleanup_(strlist_done) struct strlist items = { 0 }, rest = { 0 };

		strlist_split(&items, stored_property(resource, property), ",");
		FOR_ALL(item, items)
			if (!is_for_node(r, item))
				strlist_add(&rest, item);
		if (!result && rest.n < items.n)
			result = set_items(r, resource, property, &rest);
	}
	return result;
}

/* ---- the groups ---- */

static enum step_result join_group(struct runner *r, const char *group)
{
	enum step_result result = STEP_DONE;

	if (group_has_node(r, group, r->focus->node))
		return STEP_DONE;
	FOR_ALL(resource, database_group_config(&r->db, group)->resources)
		result = result ?: add_adapter(r, resource);
	return result ?: group_set_node(r, group, r->focus->node, true);
}

static enum step_result leave_group(struct runner *r, const char *group)
{
	return group_set_node(r, group, r->focus->node, false) ?: remove_items(r, group, "NetIfList");
}

static enum step_result count_instances(struct runner *r, bool with_node)
{
	const struct group_config *group = database_group_config(&r->db, r->db.config->group);
	const char *count = runner_text(r, "%zu",
					r->db.instances->nodes.n -
						group_has_node(r, group->name, r->focus->node) + with_node);

	if (streq(ju_str_nocase(group->properties, "Maximum_primaries") ?: "", count) &&
	    streq(ju_str_nocase(group->properties, "Desired_primaries") ?: "", count))
		return STEP_DONE;
	return runner_command(r,
			      ju_pack("{ss,ss,s{ss,ss}}", "op", "group_change", "rg", group->name, "props",
				      "Maximum_primaries", count, "Desired_primaries", count),
			      "clresourcegroup set -p Maximum_primaries=%s -p Desired_primaries=%s %s", count,
			      count, group->name);
}

/* ---- remove-node ---- */

/* The command has seen another replica.  After a switch it needs a moment. */
static enum step_result await_other_replica(struct runner *r)
{
	bool is_needed = database_is_in_record(&r->db, r->focus->node) &&
			 !database_other_replicas(&r->db, r->focus->node);

	if (runner_lasts(r, "replica", is_needed && !r->work.is_final, ABSENCE_MS))
		return runner_fail(r, SCHA_ERR_STATE,
				   "without %s it would have no replica now; see cluster database status",
				   r->focus->node);
	return runner_await(r, !is_needed || runner_undoes(r));
}

static enum step_result move_primary(struct runner *r)
{
	const char *next = NULL;
	enum step_result result;

	if (!database_is_primary(&r->db, r->focus->node))
		return STEP_DONE;
	result = runner_best_replica(r, &next);
	if (!result && !instance_can_take_over(&r->db, next))
		return runner_fail(r, SCHA_ERR_STATE,
				   "no replica can take over now; see cluster database status");
	result = result ?: check_switch(r) ?: group_act_on(r, "switch", r->db.role_config->group, next);
	if (!result && !r->scene->only_prints)
		return runner_fail(r, SCHA_ERR_STATE,
				   "the primary has returned to %s; see clresourcegroup explain %s",
				   r->focus->node, r->db.role_config->group);
	return result;
}

static enum step_result move_group(struct runner *r, const char *group)
{
	FOR_ALL(on, r->db.instances->nodes)
		if (group_is_on(r, group, r->focus->node) && !streq(on->node, r->focus->node) &&
		    instance_is_online(&r->db, on->node))
			return group_act_on(r, "switch", group, on->node);
	return STEP_DONE;
}

/* Only the primary changes the record. */
static enum step_result vacate(struct runner *r)
{
	enum step_result result = await_primary(r) ?: await_other_replica(r);

	result = result ?: move_primary(r) ?: move_group(r, database_readers_group(&r->db));
	result = result ?: move_group(r, database_pooler(&r->db)->group);
	result = result ?: group_set_online(r, r->db.config->group, r->focus->node, false);
	return result ?: runner_await(r, !database_is_in_record(&r->db, r->focus->node));
}

static enum step_result start_again(struct runner *r)
{
	if (RUNNER_FACTS(r, remove_node_facts)->was_off || !database_has_member(&r->db, r->focus->node))
		return STEP_DONE;
	return group_set_online(r, r->db.config->group, r->focus->node, true);
}

/* The node leaves the record before it leaves the role: an election needs the answers of the record, and asks
 * only the nodes of the role.  A reboot of the cluster may have started its instance again. */
static enum step_result leave_groups(struct runner *r)
{
	const char *instances = r->db.config->group;
	enum step_result result = r->scene->only_prints ? STEP_DONE : vacate(r);

	result = result ?: leave_group(r, r->db.role_config->group) ?: leave_group(r, database_pooler(&r->db)->group);
	result = result ?: remove_items(r, instances, "Load_balancing_weights") ?: leave_group(r, instances);
	return result ?: count_instances(r, false) ?: leave_group(r, database_readers_group(&r->db));
}

static enum step_result remove_node(struct runner *r)
{
	enum step_result result = leave_groups(r);

	if (!result && !r->scene->only_prints)
		runner_say(r, "%s is no longer a node of database %s.  Its data stay in %s there.",
			   r->focus->node, r->db.config->name, database_value(&r->db, "Data_dir"));
	return result;
}

static const struct operation_step remove_steps[] = {
	{ "vacate", "stopping the instance", NULL, vacate, start_again },
	{ "leave", "removing the node from the groups", NULL, remove_node, .is_final = true,
	  .insists = true },
	{ 0 },
};

const struct operation_kind operation_remove_node = { "remove-node", "remove a node from", remove_steps,
						      &remove_node_facts_shape };

/* ---- add-node ---- */

static enum step_result add_instance(struct runner *r)
{
	const char *instances = r->db.config->group;
	enum step_result result = join_group(r, database_readers_group(&r->db)) ?: join_group(r, instances);

	return result ?: count_instances(r, true) ?: group_set_online(r, instances, r->focus->node, true);
}

static enum step_result remove_new_instance(struct runner *r)
{
	return RUNNER_FACTS(r, add_node_facts)->is_new ? leave_groups(r) : STEP_DONE;
}

/* Commits do not wait for each replica: not for one in the site of the primary, for example. */
static enum step_result join_role(struct runner *r)
{
	const char *node = r->focus->node;
	enum step_result result =
		join_group(r, r->db.role_config->group) ?: join_group(r, database_pooler(&r->db)->group);

	if (runner_lasts(r, "record", !result, ABSENCE_MS))
		runner_note(r, "Commits do not wait for %s now; see cluster database status", node);
	else
		result = result ?: runner_await(r, database_is_in_record(&r->db, node));
	if (!result && !r->scene->only_prints)
		runner_say(r, "%s is a node of database %s, and has its data.", node, r->db.config->name);
	return result;
}

/* The role comes last: an election would ask the node, which has no data before. */
static const struct operation_step add_steps[] = {
	{ "join", "starting the instance", NULL, add_instance, remove_new_instance },
	{ "copy", "copying the data", NULL, await_node, NULL, SHOWS_NODE },
	{ "role", "admitting the node to elections", NULL, join_role, .is_final = true, .insists = true },
	{ 0 },
};

const struct operation_kind operation_add_node = { "add-node", "add a node to", add_steps,
						   &add_node_facts_shape };

/* ---- recopy ---- */

/* A reboot makes the keeper forget the request.  So the step lasts until the data are given up, or are new.
 */
static enum step_result ask_for_copy(struct runner *r)
{
	enum step_result result = runner_tool(r, &(struct tool_run){ "recopy", r->focus->node }, NULL);
	const struct instance_report report = database_report(&r->db, r->focus->node);

	if (result || report.complete == SAID_NO)
		return result;
	if (report.role == INSTANCE_PRIMARY)
		return runner_fail(
			r, SCHA_ERR_STATE,
			"%s has become the primary meanwhile; switch to another node, and repeat the command",
			r->focus->node);
	return await_node(r);
}

static enum step_result await_copy(struct runner *r)
{
	enum step_result result = await_node(r);

	if (!result)
		runner_say(r, "%s is %s again.", r->focus->node,
			   database_is_primary(&r->db, r->focus->node) ? "the standby leader" : "a replica");
	return result;
}

static const struct operation_step recopy_steps[] = {
	{ "ask", "stopping the replica", NULL, ask_for_copy },
	{ "copy", "copying the data", NULL, await_copy, NULL, SHOWS_NODE, .is_final = true },
	{ 0 },
};

const struct operation_kind operation_recopy = { "recopy", "copy a replica of", recopy_steps,
						 &recopy_facts_shape };
