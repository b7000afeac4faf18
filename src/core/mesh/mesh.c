#include "core/mesh/mesh.h"

#include "base/macros.h"
#include "core/mesh/hearing.h"

/* In periods of the reports.  A member waits longer than a report lives, so that old reports never make it
 * step out.  A joining node loses nothing when it steps out, and it disturbs the ring until it does. */
#define HOLD_PERIODS	(HEARING_LIFE_PERIODS + 3)
#define JOINING_PERIODS 4

struct mesh_update mesh_step(struct mesh *mesh, const struct mesh_event *event)
{
	/* A pause of this process does not count: nothing was observed during it. */
	uint32_t passed_ms = (uint32_t)MIN(event->now_ms - mesh->now_ms, (uint64_t)2 * MESH_TICK_MS);
	uint32_t period_ms = hearing_period_ms(event->beat_ms);
	struct mesh_graph graph = event->graph;
	struct mesh_update update = { 0 };
	nodeset component, unwanted;

	/* A node that the last epoch has left out still has its lease for a moment. */
	if (event->members)
		graph.leased &= event->members;
	component = mesh_component(&graph, event->self);
	unwanted = component & ~mesh_choose(&graph, component);
	/* A node that hears nobody cannot step out, but the others need not wait for it. */
	if (graph.known & ~component)
		unwanted |= graph.known & ~component & ~mesh_choose(&graph, graph.known);
	mesh->now_ms = event->now_ms;
	mesh->outside &= component | graph.known; /* a node that is gone does not count as back */
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++) {
		bool is_unwanted = nodeset_has(unwanted, id);
		bool is_joining = nodeset_has(unwanted & component & ~event->members, id);

		if (is_unwanted)
			mesh->unreachable[id] = mesh_unreachable(&graph, graph.known, id);
		if (is_unwanted == nodeset_has(mesh->outside, id)) {
			mesh->differs_ms[id] = 0;
			continue;
		}
		mesh->differs_ms[id] += passed_ms;
		if (mesh->differs_ms[id] <= (is_joining ? JOINING_PERIODS : HOLD_PERIODS) * period_ms)
			continue;
		mesh->differs_ms[id] = 0;
		mesh->outside ^= node_bit(id);
		*(is_unwanted ? &update.out : &update.back) |= node_bit(id);
	}
	return update;
}
