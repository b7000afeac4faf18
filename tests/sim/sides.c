/* After the calm phase: which side of a split would go first, and nodes that lose only their beats. */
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

/* ---- a firewall drops the beats ---- */

/* Of these nodes: those that arrive, those that leave, or both. */
void drop_beats(nodeset nodes)
{
	uint64_t way = rnd_upto(2);

	w.deaf = way == 0 ? 0 : nodes;
	w.mute = way == 1 ? 0 : nodes;
	trace("beats are dropped to %#" PRIx64 " and from %#" PRIx64, w.deaf, w.mute);
	note_health();
}

static void pass_beats(void)
{
	connect_all();
	note_health();
	(void)await_recovery();
}

static bool is_named_deaf(uint32_t by, uint32_t id)
{
	return w.node[by].engine && cmm_is_deaf(engine_cmm(w.node[by].engine), id);
}

static void deafen_one(uint32_t id, uint64_t due_ms)
{
	uint32_t other = id % w.nodes + 1;
	uint64_t ends = w.deaths + w.rejoins;
	bool may_be_fenced = nodeset_has(cmm_config_votes(engine_cmm(w.node[id].engine))->fence, id);

	drop_beats(node_bit(id));
	run_until(w.now + due_ms);
	if (w.deaths + w.rejoins == ends)
		fail("node%u keeps its incarnation %" PRIu64 " ms after it has lost its beats", id, due_ms);
	run_until(w.now + 20000 + 3 * due_ms);
	if (w.deaths + w.rejoins > ends + 1 + may_be_fenced)
		fail("the lost beats of node%u have ended %" PRIu64 " incarnations", id,
		     w.deaths + w.rejoins - ends);
	else if (!is_named_deaf(other, id))
		fail("node%u does not know why node%u cannot join", other, id);
	w.deafened++;
	pass_beats();
}

static void deafen_all(uint64_t ms)
{
	uint64_t ends = w.deaths + w.rejoins;

	drop_beats(((nodeset)1 << w.nodes) - 1);
	run_until(w.now + ms);
	pass_beats();
	if (w.deaths + w.rejoins != ends)
		fail("all nodes were deaf for %" PRIu64 " ms, and one has ended", ms);
}

static bool all_park_and_vote(void)
{
	for (uint32_t id = 1; id <= w.nodes; id++)
		if (!w.node[id].engine || !parks(&w.node[id]) ||
		    !cmm_votes(engine_cmm(w.node[id].engine), id))
			return false;
	return true;
}

void try_deafness(void)
{
	uint32_t id = (uint32_t)(w.seed % w.nodes) + 1;
	uint64_t takeover_ms, due_ms;

	if (w.seed % 11 < 7 || w.nodes < 3 || w.mixed_levels || !plug_in_cables() || !all_park_and_vote() ||
	    cmm_has_race(cmm_config_votes(engine_cmm(w.node[id].engine))))
		return;
	takeover_ms = cmm_timers(engine_cmm(w.node[id].engine))->takeover_ms;
	/* On a calm ring, the hints of the node keep the ring from forming at first. */
	due_ms = 4 * takeover_ms + HINT_PANIC_MS + 1000;
	admin_request(id,
		      ju_pack("{ss,s{so}}", "op", "cluster_set", "props", "heartbeat_timeout",
			      json_sprintf("%" PRIu64, 3 * due_ms)),
		      NULL);
	if (!await_recovery() || !all_park_and_vote() ||
	    cmm_heartbeat_ms(engine_cmm(w.node[id].engine)) != 3 * due_ms || awaits_heal() ||
	    cmm_has_race(cmm_config_votes(
		    engine_cmm(w.node[id].engine)))) /* an earlier request may have added a device */
		return;
	deafen_all(due_ms);
	if (!w.failure[0] && plug_in_cables() && all_park_and_vote())
		deafen_one(id, due_ms);
}
