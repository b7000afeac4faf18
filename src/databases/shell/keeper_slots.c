/* The keeper's part in replication slots: it knows the record and the other nodes.  And the tool "slots". */
#include <errno.h>
#include <poll.h>
#include <stdio.h>

#include "base/clock.h"
#include "databases/shell/keeper.h"

#define BUSY_LOOK_MS 500
#define TOOL_LOOK_MS 50

static bool has_fresh_values(const struct keeper *k, uint32_t id)
{
	return nodeset_has(k->online, id) && streq(node_value(k, id, "role"), "replica") &&
	       !streq(node_value(k, id, "ready"), "unknown") &&
	       strtoll(node_value(k, id, "term"), NULL, 10) == k->primary.term;
}

/* Rule 3 lets any node of the role win that is not behind, also one that is not a member of the record. */
static void describe_election(const struct keeper *k, struct slot_scene *scene)
{
	scene->members = scene->may_win = k->primary.waited.record.members;
	scene->acks = k->primary.waited.record.acks;
	FOR_ALL(node, k->role->nodes) {
		uint32_t id = instance_node(k->in, node->node);

		if (nodeset_has(scene->others & k->online, id))
			scene->may_win |= node_bit(id);
	}
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		scene->copies[id] = has_fresh_values(k, id) ? node_value(k, id, "slot_copies") : "";
}

int slots_maintain(struct keeper *k, struct findings *ret, struct err *err)
{
	struct instance *in = k->in;
	struct slot_scene scene = {
		.primary = k->primary.term != 0,
		/* That property comes with level 3.  The slots of a peer stay there. */
		.may_follow = *method_str(in->m, "Wait_for", "") && !in->peer.follows,
		.upstream = k->replica.look.streaming ? k->replica.node : 0,
		.others = k->nodes & ~node_bit(in->self),
	};

	if (!in->db->keep_slots)
		return 0;
	if (scene.primary)
		describe_election(k, &scene);
	scene.upstream_has_slots = scene.upstream && *node_value(k, scene.upstream, "slots");
	return in->db->keep_slots(in, &scene, ret, err);
}

bool slots_are_due(const struct keeper *k)
{
	return k->in->streams.busy && !k->maintained.err.code &&
	       k->now_ms - k->maintained.at_ms >= BUSY_LOOK_MS;
}

/* Rules 1 and 2 for consumers: they wait for a node before the record names it, and until it does not. */
nodeset slots_admit(struct keeper *k, nodeset wanted)
{
	struct streams *streams = &k->in->streams;
	const struct waited_set *waited = &k->primary.waited;

	streams->wait_for = wanted | waited->record.members | (waited->unsure ? streams->wait_for : 0);
	return wanted & ~streams->ahead_of;
}

int slots_tool_run(const struct instance *in, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/" SLOTS_FILE, in->run_dir);

	for (int64_t began_ms = monotonic_ms(); monotonic_ms() < began_ms + HEALTH_FRESH_MS;
	     (void)poll(NULL, 0, TOOL_LOOK_MS)) {
		_cleanup_json_ json_t *look = json_load_file(path, 0, NULL);
		_cleanup_free_ char *text = NULL;

		if (ju_int(look, "at_ms", 0) < began_ms)
			continue;
		text = ju_dump(ju_arr(look, "slots"));
		(void)puts(text);
		return 0;
	}
	return err_set(err, -ETIMEDOUT,
		       "no primary has looked at its slots here for %d s; see cluster database status",
		       HEALTH_FRESH_MS / 1000);
}
