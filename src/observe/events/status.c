#include "observe/events/status.h"

bool status_is_current(const struct status_reply *status) { return !status->has.stale; }

const struct node_status *status_machine(const struct status_reply *status, const char *name)
{
	_cleanup_free_ char *machine = xstrndup(name, strcspn(name, ":"));

	return FIND(status->nodes, name, machine) ?: &no_node_status;
}

const struct node_status_list *status_all_nodes(const struct status_reply *status)
{
	_cleanup_json_ json_t *all = LIST_JSON(status->nodes);

	FOR_ALL(container, status->containers)
		ju_push(all, json_incref(container->json));
	return node_status_list_read(all);
}

bool path_joins_members(const struct status_reply *status, const struct path_status *path)
{
	return status_machine(status, path->a)->member && status_machine(status, path->b)->member;
}

const struct group_on_node *group_on(const struct group_status *group, const char *node)
{
	return FIND(group->nodes, node, node) ?: &no_group_on_node;
}

const struct resource_on_node *resource_on(const struct resource_status *resource, const char *node)
{
	return FIND(resource->nodes, node, node) ?: &no_resource_on_node;
}

bool group_runs_on(const struct status_reply *status, const struct group_on_node *on)
{
	return (streq(on->state, "ONLINE") || streq(on->state, "ONLINE_FAULTED") || streq(on->state, "PENDING_ONLINE_BLOCKED")) &&
	       status_machine(status, on->node)->member;
}

bool resource_runs_on(const struct resource_on_node *on)
{
	return state_is_online(on->state);
}

unsigned group_primaries(const struct status_reply *status, const struct group_status *group)
{
	unsigned n = 0;

	FOR_ALL(on, group->nodes)
		n += group_runs_on(status, on);
	return n;
}

enum reason_kind group_why_offline(const struct group_status *group) { return reason_kind(group->reason.offline); }

bool group_is_given_up(const struct group_status *group) { return group_is_wanted(group) && group_why_offline(group); }

bool group_is_wanted(const struct group_status *group)
{
	return group->managed && !group->admin_offline && group_why_offline(group) != REASON_NOT_DESIRED;
}

bool status_needs_quorum_device(const struct status_reply *status)
{
	const struct quorum_status *quorum = &status->quorum;

	return status->nodes.n == 2 && !quorum->devices.n && quorum->possible == quorum->needed && !quorum->installmode;
}

bool status_nodes_park(const struct status_reply *status) { return status->heartbeat_timeout_ms > status->takeover_time_ms; }

struct upgrade status_upgrade(const struct status_reply *status)
{
	struct upgrade upgrade = { .level = status->level };

	FOR_ALL(node, status->nodes) {
		int64_t highest = node->member ? node->highest_level : 0;

		upgrade.highest = MAX(upgrade.highest, highest);
		if (highest <= upgrade.level && !upgrade.waits_for)
			upgrade.waits_for = node;
	}
	return upgrade;
}

const char *resource_finding(const struct resource_status *resource, const struct resource_on_node *on, const char *name)
{
	const json_t *values = on->values ?: resource->values;

	return resource_runs_on(on) && streq(ju_str(values, "seen_on", ""), on->node) ? ju_str(values, name, NULL) : NULL;
}

/* A digest is KEY_ID:HASH.  During a rotation the keys differ. */
const struct node_status *status_other_alerts(const struct status_reply *status, const struct node_status *node)
{
	const struct node_status *first = NULL;

	FOR_ALL(each, status->nodes) {
		if (each->member && !each->has.alerts_digest)
			return NULL;
		first = !first && each->member ? each : first;
	}
	return node->member && !streq(node->alerts_digest, first->alerts_digest) &&
	       strncmp(node->alerts_digest, first->alerts_digest, strcspn(first->alerts_digest, ":")) == 0 ? first : NULL;
}

bool group_is_unfit_on(const struct group_status *group, const char *node)
{
	FOR_ALL(finding, group->findings)
		if (finding->unfit && streq(finding->node, node))
			return true;
	return false;
}
