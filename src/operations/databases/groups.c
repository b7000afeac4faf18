/* Steps that start, stop and change the groups of a database.  Pure. */
#include "operations/databases/steps.h"

#define ACCEPT_MS 200	/* between two attempts to accept a loss */
#define BOOT_MS	  10000 /* from the join of a node to the start of its instance */

bool group_has_node(const struct runner *r, const char *group, const char *node)
{
	return FIND(database_group(&r->db, group)->nodes, node, node);
}

bool group_is_on(const struct runner *r, const char *group, const char *node)
{
	static const char *const off[] = { "OFFLINE", "PENDING_OFFLINE", "UNMANAGED", "ERROR_STOP_FAILED",
					   "" };

	return database_has_member(&r->db, node) &&
	       !IS_ONE_OF(group_on(database_group(&r->db, group), node)->state, off);
}

static json_t *group_request(const char *op, const char *group)
{
	return ju_pack("{ss,ss}", "op", op, "rg", group);
}

static json_t *online_request(const char *group)
{
	return ju_pack("{ss,ss,sb}", "op", "group_switch", "rg", group, "preferred", true);
}

static enum step_result set_enabled(struct runner *r, const struct group_config *group, bool enabled,
				    const char *cmd)
{
	_cleanup_json_ json_t *names = json_array();

	FOR_ALL(rs, group->resources)
		if (enabled ? !rs->enabled || rs->disabled_on.n : rs->enabled)
			ju_push(names, ju_string(rs->name));
	if (!json_array_size(names))
		return STEP_DONE;
	return runner_request(
		r, ju_pack("{ss,sO}", "op", enabled ? "resource_enable" : "resource_disable", "names", names),
		cmd);
}

/* The group of the role is only made ready: elect_primary() starts it. */
enum step_result group_bring_online(struct runner *r, const char *name)
{
	const struct group_config *group = database_group_config(&r->db, name);
	const char *cmd = runner_text(r, "clresourcegroup online -eM %s", name);
	enum step_result result =
		group->managed ? STEP_DONE : runner_request(r, group_request("group_manage", name), cmd);

	runner_say(r, "  %s", cmd);
	result = result ?: set_enabled(r, group, true, cmd);
	if (result || streq(name, r->db.role_config->group))
		return result;
	return runner_request(r, online_request(name), cmd);
}

enum step_result group_ask_online(struct runner *r, const char *name)
{
	return runner_request(r, online_request(name), NULL);
}

enum step_result group_take_offline(struct runner *r, const char *name, bool is_shown)
{
	const struct group_status *group = database_group(&r->db, name);
	const char *cmd = runner_text(r, "clresourcegroup offline %s", name);
	bool is_off = group->admin_offline;

	FOR_ALL(on, group->nodes)
		is_off &= streq(on->state, "OFFLINE") || !database_has_member(&r->db, on->node);
	if (is_off || !group->managed)
		return STEP_DONE;
	if (is_shown)
		runner_say(r, "  %s", cmd);
	return runner_request(r, group_request("group_offline", name), cmd);
}

/* The group runs nowhere, or another node that is up may still be about to start it. */
static bool is_yet_to_start(struct runner *r, const struct group_status *group, const char *node)
{
	bool runs = false, lacks_member = false, has_waited;

	FOR_ALL(on, group->nodes) {
		const struct node_status *machine = status_machine(r->db.cluster, on->node);

		runs |= group_is_on(r, group->name, on->node);
		lacks_member |= !group_is_on(r, group->name, on->node) && !streq(on->node, node) &&
				!*machine->standby && (machine->member || machine->reachable);
	}
	if (r->scene->only_prints)
		return false;
	if (!runs)
		return true;
	has_waited = runner_lasts(r, "boot", lacks_member, BOOT_MS);
	return lacks_member && !has_waited;
}

/* The request names all nodes.  So it would keep the group away from a node that has just joined. */
enum step_result group_set_online(struct runner *r, const char *group, const char *node, bool online)
{
	json_t *nodes;

	if (group_is_on(r, group, node) == online)
		return STEP_DONE;
	if (is_yet_to_start(r, database_group(&r->db, group), node))
		return STEP_WAITS;
	nodes = online ? ju_pack("[s]", node) : json_array();
	FOR_ALL(on, database_group(&r->db, group)->nodes)
		if (!streq(on->node, node) && group_is_on(r, group, on->node))
			ju_push(nodes, ju_string(on->node));
	return runner_command(r, ju_pack("{ss,ss,so}", "op", "group_switch", "rg", group, "nodes", nodes),
			      "clresourcegroup %s -n %s %s", online ? "online" : "offline", node, group);
}

enum step_result group_act_on(struct runner *r, const char *verb, const char *group, const char *node)
{
	return runner_command(
		r,
		ju_pack("{ss,ss,s[s]}", "op", runner_text(r, "group_%s", verb), "rg", group, "nodes", node),
		"clresourcegroup %s -n %s %s", verb, node, group);
}

enum step_result group_set_node(struct runner *r, const char *group, const char *node, bool is_listed)
{
	_cleanup_(strlist_done) struct strlist nodes = { 0 };
	_cleanup_free_ char *list = NULL;

	if (!*group || group_has_node(r, group, node) == is_listed)
		return STEP_DONE;
	FOR_ALL(on, database_group(&r->db, group)->nodes)
		if (!streq(on->node, node))
			strlist_add(&nodes, on->node);
	if (is_listed)
		strlist_add(&nodes, node);
	list = strlist_join(&nodes, ",");
	return runner_command(
		r, ju_pack("{ss,ss,s{ss}}", "op", "group_change", "rg", group, "props", "Nodelist", list),
		"clresourcegroup %s -n %s %s", is_listed ? "add-node" : "remove-node", node, group);
}

/* The other resources of the group may depend on the instances. */
static const char *next_to_delete(const struct runner *r, const struct group_config *group)
{
	FOR_ALL(rs, group->resources)
		if (!streq(rs->name, r->scene->subject))
			return rs->name;
	return r->scene->subject;
}

enum step_result group_delete(struct runner *r, const char *name)
{
	const struct group_config *group = database_group_config(&r->db, name);
	const char *cmd = runner_text(r, "clresourcegroup delete -F %s", name);
	enum step_result result;

	if (!*group->name)
		return STEP_DONE;
	runner_say(r, "  %s", cmd);
	result = group_take_offline(r, name, false) ?: set_enabled(r, group, false, cmd);
	if (!result && group->resources.n)
		result = runner_request(
			r, ju_pack("{ss,ss}", "op", "resource_remove", "rs", next_to_delete(r, group)), cmd);
	if (!result && group->managed)
		result = runner_request(r, group_request("group_unmanage", name), cmd);
	return result ?: runner_request(r, group_request("group_remove", name), cmd);
}

static bool all_are_members(const struct runner *r)
{
	FOR_ALL(on, r->db.role->nodes)
		if (!database_has_member(&r->db, on->node))
			return false;
	return true;
}

/* A refusal of the request is no failure yet: the election goes on, and its result counts. */
enum step_result elect_primary(struct runner *r, const char *winner)
{
	const struct election *election = &r->db.role->election;
	const struct election_answer *answer =
		FIND(election->answers, node, winner ?: "") ?: &no_election_answer;
	const char *group = r->db.role_config->group;
	bool is_stuck = runner_lasts(r, "election", !*election->primary && all_are_members(r), ABSENCE_MS);

	if (r->scene->only_prints || (r->db.primary && !database_group(&r->db, group)->admin_offline))
		return STEP_DONE;
	if (runner_request(r, online_request(group), NULL) == STEP_WAITS)
		return STEP_WAITS;
	if (is_stuck)
		return runner_fail(r, SCHA_ERR_STATE,
				   "no node becomes the primary; see clresourcegroup explain %s", group);
	if (election->open && streq(answer->answer, "given") && runner_is_due(r, "accept", ACCEPT_MS))
		return runner_try(r, ju_pack("{ss,ss,sI}", "op", "accept_loss", "rs", r->db.role->name,
					     "term", (json_int_t)election->term));
	return await_primary(r);
}

/* A database that has never run will not start at a second attempt.  The refusal has the cause. */
enum step_result elect_first_primary(struct runner *r)
{
	enum step_result result = elect_primary(r, NULL);

	if (result == STEP_DONE || r->effect->request || !all_are_members(r) ||
	    runner_request(r, online_request(r->db.role_config->group), NULL) != STEP_FAILED)
		return result;
	r->failure.is_refusal = false;
	return STEP_FAILED;
}
