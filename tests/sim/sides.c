/* After the calm phase: which side of a split would go first. */
#include "sim.h"

static bool favours(uint32_t id, nodeset side, nodeset others)
{
	const struct engine *e = w.node[id].engine;
	struct cmm_stakes stakes = engine_stakes(e);

	return cmm_side_without(engine_cmm(e), &stakes, side, others, 0).favoured;
}

static uint64_t loss(uint32_t id, nodeset side, nodeset others)
{
	struct cmm_stakes stakes = engine_stakes(w.node[id].engine);

	return stakes.loss(stakes.ctx, side, others);
}

/* Each side decides by itself, so all members must get the same costs, however late they have joined. */
void check_sides(void)
{
	nodeset all = ((nodeset)1 << w.nodes) - 1;

	for (nodeset side = 1; side < all && !w.failure[0]; side++) {
		nodeset others = all & ~side;
		uint32_t here = nodeset_next(side, 0), there = nodeset_next(others, 0);

		if (!w.node[here].engine || !w.node[there].engine)
			continue;
		if (loss(here, side, others) != loss(there, side, others))
			fail("node%u and node%u differ in the cost of losing %#" PRIx64, here, there, side);
		else if (favours(here, side, others) == favours(there, others, side))
			fail("both or none of %#" PRIx64 " and %#" PRIx64 " would go first", side, others);
	}
}
