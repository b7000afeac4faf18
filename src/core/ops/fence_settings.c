#include "core/ops/fence_settings.h"

#include <errno.h>

#include "base/buf.h"
#include "base/fence_agent.h"
#include "base/infrastructure.h"
#include "core/dev/disktable.h"
#include "core/dev/fencing.h"
#include "core/ops/ops.h"

#define TIMEOUT_MAX_S 86400

int fence_settings_check_policy(const char *value, struct err *err)
{
	if (streq(value, "lease") || streq(value, "required"))
		return 0;
	return err_set(err, -EINVAL,
		       "fencing_policy is \"lease\" (a lost node is dead when it is fenced or its lease has "
		       "expired) or \"required\" (only when it is fenced), not \"%.40s\"",
		       value);
}

int fence_settings_check_key(const char *key, const char *value, struct err *err)
{
	unsigned level, number;
	const char *name = fence_key_parse(key, &level, &number);
	int seconds;

	if (!*value)
		return 0;
	if (!name)
		return err_set(err, -EINVAL,
			       "%.100s is no setting of a fence device: write fence.LEVEL.NAME with a level "
			       "from 1 to "
			       "%u, or fence.LEVEL.N.NAME for device N, from 2 to %u, of that level",
			       key, FENCE_LEVELS_MAX, FENCE_DEVICES_MAX);
	if (strpbrk(value, "\r\n"))
		return err_set(err, -EINVAL, "the value of %s must be one line", key);
	if (streq(name, "agent") && !fence_agent_name_ok(value))
		return err_set(err, -EINVAL, "%s is a name such as fence_ipmilan, without a directory", key);
	if (streq(name, "timeout") && number_parse(value, 0, TIMEOUT_MAX_S, &seconds) < 0)
		return err_set(err, -EINVAL, "%s is a number of seconds, at most %d", key, TIMEOUT_MAX_S);
	if (streq(name, "option") ||
	    (streq(name, "action") && (number > 1 || (!strieq(value, "off") && !strieq(value, "reboot")))))
		return err_set(err, -EINVAL,
			       "the cluster gives the action to an agent; fence.%u.action can choose "
			       "off or reboot",
			       level);
	return 0;
}

/* 0: none. */
static unsigned level_without_first_device(const json_t *table, unsigned node)
{
	for (unsigned level = 1; level <= FENCE_LEVELS_MAX; level++)
		for (unsigned number = 2; number <= FENCE_DEVICES_MAX; number++)
			if (ju_strf(table, NULL, "cluster.nodes.%u.fence.%u.%u.agent", node, level, number) &&
			    !ju_strf(table, NULL, "cluster.nodes.%u.fence.%u.agent", node, level))
				return level;
	return 0;
}

static bool lacks_fencing(struct fence_tables t, unsigned node)
{
	return streq(infra_cluster(t.infrastructure, CLUSTER_FENCING_POLICY), "required") &&
	       *infra_node(t.infrastructure, node, NODE_NAME) &&
	       !fencing_is_possible(t.infrastructure, t.disks, node);
}

static int check_node(struct fence_tables before, struct fence_tables after, unsigned node, struct err *err)
{
	const char *name = infra_node(after.infrastructure, node, NODE_NAME);
	unsigned level = level_without_first_device(after.infrastructure, node);

	if (level && level != level_without_first_device(before.infrastructure, node))
		return err_set(err, -EINVAL, "level %u of node %s lacks its first device; set fence.%u.agent",
			       level, name, level);
	return 0;
}

char *fence_settings_warning(struct fence_tables before, struct fence_tables after)
{
	for (unsigned id = 0; (id = infra_next_node(after.infrastructure, id));) {
		const char *name = infra_node(after.infrastructure, id, NODE_NAME);

		if (lacks_fencing(after, id) && !lacks_fencing(before, id))
			return xasprintf("fencing_policy=required needs a way to fence node %s, or no other "
					 "node takes "
					 "over after its crash; give it an agent: clnode set -p "
					 "fence.1.agent=AGENT %s",
					 name, name);
	}
	return NULL;
}

static int node_count(struct fence_tables t, unsigned disk)
{
	return __builtin_popcountll(disktable_nodes(t.disks, t.infrastructure, disk));
}

/* A disk may lose one of its two nodes later.  Then it is not fenced, like any disk of one node. */
static int check_scsi2(struct fence_tables before, struct fence_tables after, unsigned id, struct err *err)
{
	const char *name = disktable_get(after.disks, id, DISK_NAME);
	const char *type = disktable_get(after.disks, id, DISK_TYPE);
	bool is_new = !disktable_is_scsi2(before.disks, id);
	int nodes = node_count(after, id);

	if (streq(type, "multipath"))
		return err_set(err, -EINVAL,
			       "%s is a multipath disk, but a SCSI-2 reservation admits only one path; use "
			       "default_fencing=scsi3, or fence agents",
			       name);
	if (!disktable_can_have_keys(after.disks, id))
		return err_set(
			err, -EINVAL,
			"%s is not a SCSI disk, so it has no SCSI-2 reservations; give the nodes fence "
			"agents (clnode set)",
			name);
	if (is_new && nodes != 2)
		return err_set(err, -EINVAL,
			       "SCSI-2 reservations need a disk of exactly two nodes, but %s has %d; connect "
			       "it to two nodes, or use default_fencing=scsi3",
			       name, nodes);
	if (nodes > 2 && nodes > node_count(before, id))
		return err_set(
			err, -EINVAL,
			"%s would have paths from %d nodes, but its SCSI-2 reservations work only for two; "
			"disconnect the new path, or first: cldevice set -p default_fencing=nofencing %s",
			name, nodes, name);
	if (infra_find_device(after.infrastructure, name))
		return err_set(
			err, -EINVAL,
			"%s cannot be a quorum device and have SCSI-2 reservations, which a reset ends; "
			"use another quorum device",
			name);
	return 0;
}

/* A disk refuses each kind of reservation while it has the other one. */
static int check_disk(struct fence_tables before, struct fence_tables after, unsigned id, struct err *err)
{
	const char *name = disktable_get(after.disks, id, DISK_NAME);
	bool scsi2 = disktable_is_scsi2(after.disks, id);
	int r = scsi2 ? check_scsi2(before, after, id, err) : 0;

	if (r < 0 || scsi2 == disktable_is_scsi2(before.disks, id) ||
	    !disktable_is_fenced(before.disks, before.infrastructure, id) ||
	    !disktable_is_fenced(after.disks, after.infrastructure, id))
		return r;
	return err_set(err, -EINVAL,
		       "%s is fenced by SCSI-%d reservations, which exclude the other kind; first: cldevice "
		       "set -p default_fencing=nofencing %s",
		       name, scsi2 ? 3 : 2, name);
}

int fence_settings_check(struct fence_tables before, struct fence_tables after, struct err *err)
{
	int r = 0;

	for (unsigned id = 0; r == 0 && (id = infra_next_node(after.infrastructure, id));)
		r = check_node(before, after, id, err);
	for (unsigned id = 0; r == 0 && (id = disktable_next(after.disks, id));)
		r = check_disk(before, after, id, err);
	return r;
}
