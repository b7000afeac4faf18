/* What the kernel of each node really holds, whatever the cluster believes.
 *
 * In half of the clusters that park, the application of g1 mounts a disk or adds an address, and its type
 * does not say so.  Its first starts may take nothing, and a stop may leave it.  A node that rejoins keeps
 * all that it holds until it has undone that, or until failfastd ends it. */
#include "core/rgm/guards.h"
#include "core/rgm/let_go.h"
#include "sim.h"

#define AGENT "g1-app"

static bool takes_secretly(const char *rs)
{
	return w.heartbeat_ms && w.seed / 3 % 2 && w.shape[1].primaries == 1 && streq(rs, AGENT);
}

bool is_undoing(uint32_t id, const char *rs)
{
	return w.now < w.node[id].undone_at && json_object_get(w.node[id].undoing, rs);
}

static bool has_thing(uint32_t id)
{
	return (w.node[id].has_thing && can_write(id)) || is_undoing(id, AGENT);
}

/* Without a watchdog, a kernel that hangs may still write at any later time. */
static bool may_write_later(uint32_t id, uint32_t judge)
{
	const struct rgm *rgm = engine_rgm(w.node[judge].engine);

	return w.node[id].up && w.node[id].has_thing && !accepts_unfenced_data() && !w.mixed_levels &&
	       data_need_fencing(rs_find(rgm, AGENT)->rg->data.kind);
}

void kernel_method_begins(uint32_t id, const char *rs, const char *method)
{
	if (!takes_secretly(rs) || !streq(method, "Start") || (!w.things_taken && chance(50)))
		return;
	w.things_taken++;
	w.node[id].has_thing = true;
	for (uint32_t other = 1; other <= w.nodes && has_thing(id); other++)
		if (other != id && (has_thing(other) || may_write_later(other, id)))
			fail("node%u takes the disk or address of %s, but node%u still has it", id, rs,
			     other);
}

static json_t *footprint(void)
{
	const struct kernel_thing disk = { .key = "disk naa.6001405000000001",
					   .what = "mount",
					   .point = "/data",
					   .exclusive = true,
					   .proven = true },
				  address = { .key = "address 10.0.0.5",
					      .what = "address",
					      .exclusive = true,
					      .proven = true };

	return ju_pack("{s[o]}", AGENT, kernel_thing_json(w.seed / 6 % 2 ? &disk : &address));
}

/* As in clusterd, the engine learns it only now. */
void kernel_method_ends(uint32_t id, const char *rs, const char *method)
{
	struct sim_node *n = &w.node[id];
	_cleanup_json_ json_t *footprints = NULL;
	struct engine_update u;

	if (!takes_secretly(rs))
		return;
	/* A 2.x service with several logical hosts must clean up by itself (docs/safety.md). */
	n->has_thing &= streq(method, "Stop") ? !w.services && chance(30) : !streq(method, LET_GO);
	footprints = n->has_thing ? footprint() : json_object();
	engine_footprints(n->engine, clock_of(n), footprints, &u);
	take(id, &u);
}

/* Before node_off().  Returns when the node can boot; ret_in_time: without a reboot. */
uint64_t kernel_begin_undo(uint32_t id, const json_t *json, bool *ret_in_time)
{
	_cleanup_shape_ const struct undo_plan *plan = undo_plan_read(json);
	uint64_t done = w.now + (chance(80) ? rnd_range(20, 1000) : rnd_range(1000, 7000)), deadline_ns;
	struct sim_node *n = &w.node[id];
	const char *rs;
	json_t *v;

	json_object_clear(n->undoing);
	json_object_foreach(n->truth, rs, v) {
		bool has_disks = strstr(rs, "-devices");

		if (has_data(rs) || (has_disks && !plan->devices.n))
			fail("node%u rejoins without a reboot, but cannot undo the data of %s", id, rs);
		if (has_disks || (n->has_thing && takes_secretly(rs)))
			ju_set_bool(n->undoing, rs, true);
		if (json_object_get(n->undoing, rs) &&
		    !(plan->may_write && strlist_has(&plan->resources, rs)))
			fail("node%u rejoins without a reboot, but does not undo %s", id, rs);
	}
	w.undos += json_object_size(n->undoing) > 0;
	lease_set_load(&n->lease, n->load);
	lease_begin_undo(&n->lease);
	deadline_ns = lease_deadline_ns(&n->lease);
	if (!json_object_size(n->undoing))
		done = w.now + rnd_range(20, 1000);
	n->undone_at = deadline_ns ? MIN(done, from_node_clock(n, deadline_ns / NS_PER_MS)) : done;
	lease_undone(&n->lease);
	*ret_in_time = n->undone_at == done;
	return *ret_in_time ? done : MAX(n->undone_at, w.now) + rnd_range(800, 6000);
}
