/* The fault model, described in README.md. */
#include "sim.h"

/* ---- the interconnect ---- */

static void cut_clean(void)
{
	nodeset a = rnd_upto((uint64_t)1 << w.nodes);

	for (uint32_t i = 1; i <= w.nodes; i++)
		w.hears[i] = nodeset_has(a, i) ? a : ~a;
}

/* One node does not hear another, but the other still hears the first. */
static void cut_one_way(void)
{
	w.hears[rnd_range(1, w.nodes)] &= ~node_bit((uint32_t)rnd_range(1, w.nodes));
}

/* Two nodes do not hear each other; both hear the rest. */
static void cut_pair(void)
{
	uint32_t a = (uint32_t)rnd_range(1, w.nodes), b = (uint32_t)rnd_range(1, w.nodes);

	w.hears[a] &= ~node_bit(b);
	w.hears[b] &= ~node_bit(a);
}

/* No node hears another one. */
static void cut_all_links(void)
{
	for (uint32_t i = 1; i <= w.nodes; i++)
		w.hears[i] = 0;
}

static void partition(void)
{
	static void (*const cuts[])(void) = { cut_clean, cut_clean, cut_one_way, cut_pair, cut_all_links };

	cuts[rnd_upto(ARRAY_SIZE(cuts))]();
	for (uint32_t i = 1; i <= w.nodes; i++) {
		w.hears[i] |= node_bit(i);
		trace("node%u hears %#" PRIx64, i, w.hears[i] & (((nodeset)1 << w.nodes) - 1));
	}
	component_changed();
	schedule(w.now + rnd_range(50, chance(10) ? 12000 : 5000), EV_HEAL, 0, 0, NULL);
}

/* The ring of corosync breaks and forms again several times in a row, although all nodes hear each other.  Often a ring breaks just after it has
 * formed, when an epoch is about to come into force.  In total this is shorter than the time that members wait (formation_ms). */
static void begin_to_flap(uint32_t id)
{
	(void)id;
	if (w.flaps_until && w.now < w.flaps_until + 3000 + 2 * detection_ms())
		return;
	w.flaps_until = w.now + rnd_range(100, 1000);
	flap();
}

void flap(void)
{
	nodeset all = ((nodeset)1 << w.nodes) - 1;
	bool again = w.now < w.flaps_until;

	if (!again && !w.apart)
		return;
	w.apart = w.apart ? 0 : rnd_upto(all + 1) << 1;
	trace("the ring %s", w.apart ? "breaks" : "may form again");
	component_changed();
	if (w.apart)
		schedule(w.now + rnd_range(1, MIN(2 * detection_ms(), (uint64_t)700)), EV_FLAP, 0, 0, NULL);
}

/* ---- frozen machines ---- */

/* Often the freeze ends just before or just after the end of the lease. */
static uint64_t freeze_time(uint32_t id)
{
	const struct sim_node *n = &w.node[id];
	static const struct { unsigned percent; uint64_t lo, hi; } times[] = {
		{ 50, 50, 400 }, { 45, 400, 4000 }, { 5, 4000, 60000 },
	};
	uint64_t dice = rnd_upto(100), end = n->lease.acts ? from_node_clock(n, lease_shown(&w.node[id])->until_ms) : 0;
	size_t i = 0;

	if (end > w.now + 20 && chance(25))
		return end - w.now - 16 + rnd_upto(20);
	while (dice >= times[i].percent)
		dice -= times[i++].percent;
	return rnd_range(times[i].lo, times[i].hi);
}

void freeze_for(uint32_t id, uint64_t ms)
{
	struct sim_node *n = &w.node[id];

	trace("node%u freezes", id);
	n->frozen = true;
	n->frozen_at = w.now;
	note_health();
	schedule(w.now + ms, EV_THAW, id, n->life, NULL);
	/* A freeze shorter than the token timeout is not noticed. */
	schedule(w.now + cmm_timers(engine_cmm(n->engine))->token_ms, EV_TOKEN_LOST, id, n->life, NULL);
}

static void freeze(uint32_t id)
{
	if (w.node[id].up && !w.node[id].frozen)
		freeze_for(id, freeze_time(id));
}

static void wake_too_late(uint32_t id)
{
	struct engine_update u;

	engine_timer(w.node[id].engine, clock_of(&w.node[id]), &u);
	take(id, &u);
	if (w.node[id].up)
		fail("node%u goes on although its lease is over", id);
}

/* Schedules the work that the node missed while it was frozen or hung. */
void catch_up(uint32_t id)
{
	struct sim_node *n = &w.node[id];
	const char *key;
	json_t *v;

	switch_ring(id, 0);
	wake(id);
	if (!n->up)
		return;
	schedule(w.now, EV_TIMER, id, n->timer_due, NULL);
	if (json_array_size(n->queue)) {
		n->queue_due = 0;
		start_storage(id);
	}
	json_object_foreach(n->running, key, v)
		schedule(w.now + rnd_range(1, 10), EV_RAN, id, strtoull(key, NULL, 10), NULL);
}

void thaw(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	if (!n->frozen)
		return;
	n->frozen = n->hung = false;
	n->thawed_at = w.now;
	note_health();
	trace("node%u thaws", id);
	watch_clusterd(id, false);
	component_changed();
	wire_thaw(id);
	if (!n->up)
		return;
	/* failfastd runs first, but clusterd may already run on another processor. */
	if (n->waits && chance(10))
		wake_too_late(id);
	else if (!n->waits)
		catch_up(id);
}

/* clusterd hangs for a while.  The machine works, and its corosync stays in the ring. */
static void hang(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	if (!n->up || n->frozen || n->hung || n->stalled)
		return;
	trace("clusterd of node%u hangs", id);
	n->hung = true;
	note_health();
	watch_clusterd(id, true);
	schedule(w.now + freeze_time(id), EV_RESUME, id, 0, NULL);
}

void resume(uint32_t id)
{
	struct sim_node *n = &w.node[id];

	if (!n->hung || n->frozen)
		return;
	n->hung = false;
	note_health();
	trace("clusterd of node%u goes on", id);
	watch_clusterd(id, false);
	n->waits |= awaits_answer(n);
	if (!n->waits)
		catch_up(id);
}

/* ---- the rest ---- */

static void leaves(uint32_t id)        { admin_leave(id); }
static void clusterd_dies(uint32_t id) { daemon_dies(id); }
static void power_cut(uint32_t id) { crash(id, "power cut"); }

static void cut(uint32_t id)
{
	if (w.seed % 13 != 4 || chance(30)) {
		partition();
		return;
	}
	drop_beats(node_bit(id) | (chance(30) ? rnd_upto(((nodeset)1 << w.nodes) - 1) : 0));
	schedule(w.now + rnd_range(50, 12000), EV_HEAL, 0, 0, NULL);
}

static void break_disk(uint32_t id)
{
	w.node[id].disk_errors = w.node[id].disk_errors ? 0 : 30;
	trace("node%u: disk %s", id, w.node[id].disk_errors ? "has some write errors" : "works again");
}

static void step_clock(uint32_t id)
{
	w.node[id].wall_step = (int64_t)rnd_upto(7200000) - 3600000;
	w.stepped = true;
	trace("node%u: its wall clock steps", id);
}

static struct sim_device *some_device(void)
{
	uint64_t q = rnd_range(1, w.devices + (w.disk == DISK));

	return w.devices + w.disk ? &w.device[q > w.devices ? DISK : q] : NULL;
}

static void lose_device(uint32_t id)
{
	struct sim_device *d = some_device();

	if (!d)
		return;
	d->worsened = true;
	d->lost_to = chance(50) ? ~(nodeset)0 : node_bit(id);
	trace("device %u is lost to %#" PRIx64, (unsigned)(d - w.device), d->lost_to);
	schedule(w.now + rnd_range(500, 6000), EV_DEVICE_BACK, 0, (uint64_t)(d - w.device), NULL);
}

static void worsen_device(uint32_t id)
{
	struct sim_device *d = some_device();

	(void)id;
	if (!d)
		return;
	d->worsened = true;
	if (d->holder)
		lose_reservation(d->holder);
	d->slow = chance(50) ? 60 : 5;
	d->errors = chance(50) ? 30 : 0;
	d->lie_once = chance(50);
}

static void cut_all(uint32_t id)
{
	(void)id;
	for (uint32_t k = 1; k <= w.nodes; k++)
		if (chance(80))
			crash(k, "power cut of the site");
}

/* Commits are short, so random faults seldom meet one. */
void cut_in_commit(uint32_t id)
{
	if (!w.calm)
		(chance(30) ? cut_all : power_cut)(id);
}

void fault(void)
{
	static const struct { unsigned weight; void (*happen)(uint32_t id); } faults[] = {
		{ 6, power_cut }, { 5, cut }, { 6, freeze }, { 3, hang }, { 3, stall }, { 8, begin_to_flap }, { 7, stall_disks }, { 1, break_disk },
		{ 1, step_clock }, { 2, lose_device },
		{ 2, worsen_device }, { 2, cut_all }, { 1, clusterd_dies }, { 2, leaves },
		{ 20, disk_lies },               /* must be last: only used if w.lies */
	};
	size_t kinds = ARRAY_SIZE(faults) - !w.lies;
	uint64_t sum = 0, dice;
	size_t i;

	if (w.calm)
		return;
	schedule(w.now + rnd_range(200, 4000), EV_FAULT, 0, 0, NULL);
	for (i = 0; i < kinds; i++)
		sum += faults[i].weight;
	dice = rnd_upto(sum);
	for (i = 0; dice >= faults[i].weight; i++)
		dice -= faults[i].weight;
	faults[i].happen((uint32_t)rnd_range(1, w.nodes));
}

/* One machine does not boot for a long time, and the others must work without it. */
static void lose_one(void)
{
	if (w.nodes < 3 || w.rot || !chance(20))
		return;
	w.absent = (uint32_t)rnd_range(1, w.nodes);
	w.absent_until = w.now + 18000 + 4 * w.takeover_ms + 2 * w.heartbeat_ms;
	crash(w.absent, "broken, does not boot");
}

void calm_down(void)
{
	w.calm = true;
	w.apart = 0;
	w.flaps_until = 0;
	connect_all();
	for (uint32_t id = 1; id <= w.nodes; id++) {
		set_disk_fault(id, DISK_WORKS);
		w.node[id].disk_errors = 0;
		disk_is_honest(&w.node[id]);
		unstall(id);
		thaw(id);
		resume(id);
		/* A node with old tables refuses nodes of the last release, so those must be upgraded, too. */
		if (w.node[id].up && (w.node[id].level > CMM_LEVEL || (w.node[id].level < CMM_LEVEL && first_level() < CMM_LEVEL_MIN)))
			crash(id, "its software fits no other");
		schedule(w.now + rnd_range(800, 6000), EV_BOOT, id, 0, NULL);
	}
	lose_one();
	for (uint32_t q = 1; q <= DEVICES_MAX; q++)
		w.device[q] = (struct sim_device) { .keys = w.device[q].keys, .late = w.device[q].late, .worsened = w.device[q].worsened };
	component_changed();
}
