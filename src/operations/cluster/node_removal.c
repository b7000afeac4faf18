/* Declares the nodes off, takes them out of all that names them, and removes them.  It asks no agent.  Each
 * group has a request of its own, because only such a request passes an open plan. */
#include "operations/cluster/node_removal.h"

#include <inttypes.h>

#include "operations/runner.h"

struct removal {
	const struct config_reply *config;
	const struct status_reply *status;
	const struct node_removal_facts *facts;
};

/* One of the nodes; also a container of it, or its id. */
static bool means_node(const struct removal *m, const char *entry)
{
	_cleanup_free_ char *machine = xstrndup(entry, strcspn(entry, ":"));

	FOR_ALL(node, m->status->nodes) {
		_cleanup_free_ char *id = xasprintf("%" PRId64, node->id);

		if (strlist_has(&m->facts->nodes, node->name) &&
		    (streq(machine, node->name) || streq(machine, id)))
			return true;
	}
	return false;
}

/* The entries of a list that stay; NULL: all do.  Caller frees. */
static char *others(const struct removal *m, const char *list)
{
	_cleanup_(strlist_done) struct strlist all = { 0 }, kept = { 0 };

	strlist_split(&all, list, ",");
	FOR_ALL(entry, all)
		if (!means_node(m, entry))
			strlist_add(&kept, entry);
	return kept.n < all.n ? strlist_join(&kept, ",") : NULL;
}

static char *rest_of_group(const struct removal *m, const struct group_config *group)
{
	return strlist_has(&m->facts->groups, group->name)
		       ? others(m, ju_str_nocase(group->properties, "Nodelist") ?: "")
		       : NULL;
}

static char *rest_of_device_group(const struct removal *m, const struct group_status *group)
{
	return others(m, ju_str_nocase(group->properties, "Nodelist") ?: "");
}

/* A type that is installed everywhere has the entry "*" or none. */
static char *rest_of_type(const struct removal *m, const struct type_config *type)
{
	_cleanup_free_ char *list = strlist_join(&type->installed_nodes, ",");

	return others(m, list);
}

static bool keeps_one_node(const struct removal *m, const struct strlist *nodes)
{
	size_t left = 0;

	FOR_ALL(node, *nodes)
		left += !means_node(m, node);
	return left < nodes->n && left <= 1;
}

/* ---- the checks ---- */

/* rest: is taken; NULL: the group stays as it is. */
static char *check_group(const struct removal *m, const char *name, char *rest, bool is_device_group)
{
	const struct group_status *devices =
		is_device_group ? FIND(m->status->device_groups, name, name) : NULL;
	_cleanup_free_ char *nodes = rest;

	if (!nodes)
		return NULL;
	if (devices && (!*nodes || streq(ju_str_nocase(devices->properties, "Kind") ?: "", "drbd")))
		return xasprintf("device group %s needs that node; delete it first", name);
	if (!*nodes)
		return xasprintf("resource group %s has no other node; delete it first", name);
	return NULL;
}

char *node_removal_obstacle(const struct config_reply *config, const struct status_reply *status,
			    const struct node_removal_facts *facts)
{
	const struct removal m = { config, status, facts };
	char *why = NULL;

	FOR_ALL(name, facts->nodes)
		if (status_machine(status, name)->reachable)
			return xasprintf("node %s is up; switch it off first", name);
	FOR_ALL(disk, status->disks)
		if (keeps_one_node(&m, &disk->nodes) && !*disk->identity)
			return xasprintf("disk %s would be connected to one node only; delete it first",
					 disk->name);
	FOR_ALL(group, config->groups)
		why = why ?: check_group(&m, group->name, rest_of_group(&m, group), false);
	FOR_ALL(group, status->device_groups)
		why = why ?: check_group(&m, group->name, rest_of_device_group(&m, group), true);
	FOR_ALL(type, config->types) {
		_cleanup_free_ char *rest = rest_of_type(&m, type);

		if (!why && rest && !*rest)
			why = xasprintf("resource type %s is installed on no other node; delete it first",
					type->name);
	}
	return why;
}

/* ---- the steps; what is done no longer shows in the view ---- */

static struct removal removal_of(const struct runner *r)
{
	return (struct removal){ r->scene->config, r->scene->status, RUNNER_FACTS(r, node_removal_facts) };
}

static enum step_result for_nodes(struct runner *r, const char *op)
{
	enum step_result result = STEP_DONE;

	FOR_ALL(name, RUNNER_FACTS(r, node_removal_facts)->nodes)
		if (!result && FIND(r->scene->status->nodes, name, name))
			result = runner_request(r, ju_pack("{ss,ss}", "op", op, "node", name), NULL);
	return result;
}

static enum step_result declare_off(struct runner *r)
{
	return for_nodes(r, "node_confirm_off") ?: for_nodes(r, "node_maintain");
}

/* rest: is taken.  An empty Nodelist would mean all nodes. */
static enum step_result set_nodelist(struct runner *r, const char *group, char *rest)
{
	_cleanup_free_ char *nodes = rest;
	json_t *request;

	if (!nodes)
		return STEP_DONE;
	if (!*nodes)
		return runner_fail(r, SCHA_ERR_STATE, "group %s has no other node; delete it first", group);
	request = ju_pack("{ss,ss,s{ss},sb}", "op", "group_change", "rg", group, "props", "Nodelist", nodes,
			  "force", true);
	return runner_request(r, request, NULL);
}

static enum step_result leave_type(struct runner *r, const char *type, char *rest /* taken */)
{
	_cleanup_free_ char *nodes = rest;

	if (!nodes || !*nodes) /* the removal of the node then names the type */
		return STEP_DONE;
	return runner_request(
		r, ju_pack("{ss,ss,ss}", "op", "type_change", "type", type, "installed_nodes", nodes), NULL);
}

static enum step_result remove_named(struct runner *r, const char *op, const char *name)
{
	return runner_request(r, ju_pack("{ss,ss}", "op", op, "name", name), NULL);
}

static enum step_result take_out(struct runner *r)
{
	const struct removal m = removal_of(r);
	enum step_result result = STEP_DONE;

	FOR_ALL(group, m.config->groups)
		result = result ?: set_nodelist(r, group->name, rest_of_group(&m, group));
	FOR_ALL(group, m.status->device_groups)
		result = result ?: set_nodelist(r, group->name, rest_of_device_group(&m, group));
	FOR_ALL(type, m.config->types)
		result = result ?: leave_type(r, type->name, rest_of_type(&m, type));
	FOR_ALL(container, m.status->containers)
		if (!result && means_node(&m, container->name))
			result = remove_named(r, "container_remove", container->name);
	FOR_ALL(device, m.status->quorum.devices)
		if (!result && keeps_one_node(&m, &device->nodes))
			result = remove_named(r, "quorum_remove", device->name);
	return result;
}

static enum step_result remove_nodes(struct runner *r)
{
	return for_nodes(r, "node_remove");
}

/* Groups may wait for the lost nodes, so each step counts as one that stops clients. */
static const struct operation_step steps[] = {
	{ "off", "declaring it off", NULL, declare_off, .is_final = true, .stops_clients = true },
	{ "leave", "taking it out of the groups", NULL, take_out, .stops_clients = true },
	{ "remove", "removing it", NULL, remove_nodes, .stops_clients = true },
	{ 0 },
};

const struct operation_kind operation_node_removal = { "remove", "remove", steps, &node_removal_facts_shape };

const struct subject_class node_class = { (const struct operation_kind *const[]){ &operation_node_removal,
										  NULL } };
