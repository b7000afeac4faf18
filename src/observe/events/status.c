#include "observe/events/status.h"

const json_t *find_in(const json_t *o, const char *list, const char *key, const char *value)
{
	const json_t *item;

	FOR_EACH_IN(item, o, list)
		if (field_is(item, key, value))
			return item;
	return NULL;
}

const json_t *status_machine(const json_t *status, const char *name)
{
	_cleanup_free_ char *machine = xstrndup(name, strcspn(name, ":"));

	return find_in(status, "nodes", "name", machine);
}

bool status_is_member(const json_t *status, const char *name) { return ju_bool(status_machine(status, name), "member", false); }

bool path_joins_members(const json_t *status, const json_t *path)
{
	return status_is_member(status, ju_str(path, "a", "")) && status_is_member(status, ju_str(path, "b", ""));
}

bool group_runs_on(const json_t *status, const json_t *on)
{
	return (field_is(on, "state", "ONLINE") || field_is(on, "state", "ONLINE_FAULTED") || field_is(on, "state", "PENDING_ONLINE_BLOCKED")) &&
	       status_is_member(status, node_of(on));
}

bool resource_runs_on(const json_t *on)
{
	return field_is(on, "state", "ONLINE") || field_is(on, "state", "ONLINE_NOT_MONITORED") || field_is(on, "state", "MONITOR_FAILED");
}

unsigned group_primaries(const json_t *status, const json_t *group)
{
	const json_t *on;
	unsigned n = 0;

	FOR_EACH_IN(on, group, "nodes")
		n += group_runs_on(status, on);
	return n;
}

bool group_is_wanted(const json_t *group)
{
	return ju_bool(group, "managed", false) && !ju_bool(group, "admin_offline", false) &&
	       !strstr(ju_str(group, "why", ""), STAYS_OFFLINE "Desired_primaries is 0");
}

bool status_needs_quorum_device(const json_t *status)
{
	const json_t *quorum = ju_obj(status, "quorum");

	return json_array_size(ju_arr(status, "nodes")) == 2 && !json_array_size(ju_arr(quorum, "devices")) &&
	       ju_int(quorum, "possible", 0) == ju_int(quorum, "needed", 0) && !ju_bool(quorum, "installmode", false);
}

bool status_nodes_park(const json_t *status)
{
	return ju_int(status, "heartbeat_timeout_ms", 0) > ju_int(status, "takeover_time_ms", 0);
}

struct upgrade status_upgrade(const json_t *status)
{
	struct upgrade upgrade = { .level = ju_int(status, "level", 0) };
	const json_t *node;

	FOR_EACH_IN(node, status, "nodes") {
		int64_t highest = ju_bool(node, "member", false) ? ju_int(node, "highest_level", 0) : 0;

		upgrade.highest = MAX(upgrade.highest, highest);
		if (highest <= upgrade.level && !upgrade.waits_for)
			upgrade.waits_for = node;
	}
	return upgrade;
}
