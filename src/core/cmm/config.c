/* Reads the infrastructure table: votes, quorum devices, nodes with a fence agent. */
#include "core/cmm/config.h"

#include <errno.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/fence_agent.h"
#include "base/infrastructure.h"
#include "base/json.h"

/* dflt: the value of an empty text. */
static uint32_t number_of(const char *text, uint32_t dflt)
{
	return *text ? (uint32_t)strtoul(text, NULL, 10) : dflt;
}

static void read_node(const json_t *table, uint32_t id, struct cmm_votes *votes)
{
	votes->configured |= node_bit(id);
	votes->node[id] = number_of(infra_node(table, id, NODE_VOTES), 1);
	if (fence_has_agent(table, id))
		votes->fence |= node_bit(id);
}

static void read_device(const json_t *table, uint32_t id, struct cmm_votes *votes)
{
	struct cmm_device_config *d = &votes->device[id];

	(void)snprintf(d->name, sizeof d->name, "%s", infra_device(table, id, DEVICE_NAME));
	d->votes = number_of(infra_device(table, id, DEVICE_VOTES), 0);
	d->enabled = streq(infra_device(table, id, DEVICE_STATE), "enabled");
	for (uint32_t node = 1; node <= CMM_NODE_ID_MAX; node++)
		if (infra_has_port(table, id, node))
			d->ports |= node_bit(node);
}

void cmm_votes_read(const json_t *table, uint64_t generation, struct cmm_votes *ret)
{
	*ret = (struct cmm_votes) { .generation = generation,
				    .fence_required = streq(infra_cluster(table, CLUSTER_FENCING_POLICY), "required"),
				    .startup_delay_ms = number_of(infra_cluster(table, CLUSTER_FENCING_STARTUP_DELAY), 0) * 1000,
				    .level = number_of(infra_cluster(table, CLUSTER_LEVEL), 1),
				    .takeover_ms = number_of(infra_cluster(table, CLUSTER_TAKEOVER_MS), TAKEOVER_TIME_WARY_MS),
				    .takeover_highest_ms = number_of(infra_cluster(table, CLUSTER_TAKEOVER_HIGHEST_MS), 0) };
	ret->heartbeat_ms = number_of(infra_cluster(table, CLUSTER_HEARTBEAT_MS), 0);
	ret->heartbeat_highest_ms = MAX(ret->heartbeat_ms, number_of(infra_cluster(table, CLUSTER_HEARTBEAT_HIGHEST_MS), 0));
	for (uint32_t id = infra_next_node(table, 0); id; id = infra_next_node(table, id))
		read_node(table, id, ret);
	for (uint32_t id = infra_next_device(table, 0); id; id = infra_next_device(table, id))
		read_device(table, id, ret);
}

uint32_t cmm_device_default_votes(const struct cmm_votes *votes, uint32_t id)
{
	uint32_t n = 0;

	for (uint32_t node = nodeset_next(votes->device[id].ports, 0); node; node = nodeset_next(votes->device[id].ports, node))
		n += votes->node[node] > 0;
	return n ? n - 1 : 0;
}

uint32_t cmm_node_default_vote(const json_t *table, uint32_t id)
{
	return number_of(infra_node(table, id, NODE_DEFAULT_VOTES), 1);
}

bool cmm_has_race(const struct cmm_votes *votes)
{
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++)
		if (votes->device[id].name[0] && votes->device[id].votes)
			return true;
	return false;
}

int cmm_config_read(const json_t *table, uint64_t generation, uint32_t self, struct cmm_votes *ret_votes, struct err *err)
{
	struct cmm_timers timers;

	if (!table)
		return err_set(err, -ENOENT, "the CCR has no valid infrastructure table: this node does not know its cluster. "
			       "Copy it from another node, or create the cluster with cluster create");
	cmm_votes_read(table, generation, ret_votes);
	if (!nodeset_has(ret_votes->configured, self))
		return err_set(err, -EINVAL, "this node, number %u, is not in the infrastructure table", self);
	if (ret_votes->level > CMM_LEVEL)
		return err_set(err, -EPROTO, "the configuration has level %u, and this release supports levels up to %d; install the release of the "
			       "other nodes", ret_votes->level, CMM_LEVEL);
	return cmm_timers_derive(ret_votes->takeover_ms, cmm_has_race(ret_votes), &timers, err);
}

static uint32_t apart(uint32_t a, uint32_t b) { return a > b ? a - b : b - a; }

uint32_t cmm_votes_distance(const struct cmm_votes *from, const struct cmm_votes *to)
{
	uint32_t n = 0;

	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		n += apart(nodeset_has(from->configured, id) ? from->node[id] : 0, nodeset_has(to->configured, id) ? to->node[id] : 0);
	for (uint32_t id = 1; id <= CMM_DEVICE_ID_MAX; id++) {
		uint32_t a = from->device[id].name[0] ? from->device[id].votes : 0, b = to->device[id].name[0] ? to->device[id].votes : 0;

		/* Another name under the same id: a different device. */
		n += streq(from->device[id].name, to->device[id].name) ? apart(a, b) : a + b;
	}
	return n;
}
