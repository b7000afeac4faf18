/* System disks that hang, are slow, are full or fail.  They come at random among the other faults.  After the
 * calm phase, one is tried with a deadline: it must cost no node, and hold nothing up. */
#include "sim.h"

#define HOLD_UP_MS 5000 /* by one disk */
#define GO_ON_MS   1000 /* after the return of a disk */
#define SLACK_MS   1500 /* for the other disks, which are slow now and then */

static const char *const fault_names[DISK_FAULT_COUNT] = { "works", "hangs", "is slow", "is full",
							   "is read-only" };

void set_disk_fault(uint32_t id, enum disk_fault fault)
{
	struct sim_node *n = &w.node[id];

	if (n->disk_fault == fault)
		return;
	trace("node%u: disk %s", id, fault_names[fault]);
	n->disk_fault = fault;
	n->queue_due = 0;
	if (n->up)
		start_storage(id);
}

static enum disk_fault some_fault(void)
{
	return chance(30) ? DISK_HANGS : (enum disk_fault)rnd_range(DISK_HANGS, DISK_FAULT_COUNT - 1);
}

void stall_disks(uint32_t id)
{
	enum disk_fault fault = w.node[id].disk_fault ? DISK_WORKS : some_fault();
	bool all = chance(25);

	for (uint32_t k = 1; k <= w.nodes; k++)
		if (all || k == id)
			set_disk_fault(k, fault);
}

/* ---- after the calm phase ---- */

static const struct cmm *cmm_of(uint32_t id)
{
	return engine_cmm(w.node[id].engine);
}

static bool is_enough(uint32_t asker, nodeset nodes)
{
	return cmm_side(cmm_of(asker), cmm_view(cmm_of(asker)) & nodes, 0).fate != FATE_ENDS;
}

/* Returns the request, for is_open(). */
static uint64_t command(uint32_t id)
{
	_cleanup_free_ char *text = xasprintf("%" PRIu64, w.counter % 50 + 1);

	admin_request(id, ju_pack("{ss,s{ss}}", "op", "cluster_set", "props", "quarantine_minutes", text),
		      NULL);
	return w.counter;
}

static bool is_open(uint64_t request)
{
	_cleanup_free_ char *key = xasprintf("%" PRIu64, request);

	return json_object_get(w.admin, key);
}

static void expect_answer(uint64_t request, uint64_t within_ms, const char *when)
{
	for (uint64_t end = w.now + within_ms; is_open(request) && w.now < end && !w.failure[0];)
		run_until(MIN(w.now + 200, end));
	if (is_open(request))
		fail("request %" PRIu64 " has no answer after %" PRIu64 " ms, %s", request, within_ms, when);
}

static void expect_commit(uint32_t id, const char *when)
{
	uint64_t before = ccr_table_gen(engine_ccr(w.node[id].engine), "infrastructure");

	expect_answer(command(id), HOLD_UP_MS, when);
	if (w.node[id].up && ccr_table_gen(engine_ccr(w.node[id].engine), "infrastructure") == before)
		fail("a command has changed nothing, %s", when);
}

/* The ring breaks, but no lease ends. */
static void break_ring(uint32_t id)
{
	force_gather(id);
	run_until(w.now + detection_ms() + SLACK_MS);
}

/* The cluster must go on without the victim: at once, or else when the disk is back. */
static void crash_beside(uint32_t bad, uint32_t witness, uint32_t victim)
{
	const struct cmm_timers t = *cmm_timers(cmm_of(witness));
	nodeset rest = ~node_bit(victim);
	bool has_writers = is_enough(witness, rest & ~node_bit(bad));

	if (!is_enough(witness, rest) || cmm_has_race(cmm_config_votes(cmm_of(witness))))
		return;
	w.absent = victim;
	w.absent_until = UINT64_MAX;
	say_farewell(victim);
	crash(victim, "it panics beside a bad disk");
	run_until(w.now + t.takeover_ms + t.formation_ms + HOLD_UP_MS);
	if (!has_writers && w.node[bad].disk_fault == DISK_HANGS && w.node[witness].up &&
	    engine_stalled_disks(w.node[witness].engine) != node_bit(bad))
		fail("node%u does not say that it waits for the disk of node%u", witness, bad);
	if (!has_writers) {
		set_disk_fault(bad, DISK_WORKS);
		run_until(w.now + GO_ON_MS + SLACK_MS);
	}
	if (!w.node[witness].up || !cmm_is_settled(cmm_of(witness)))
		fail("the members have no epoch without node%u", victim);
	w.absent_until = w.now;
	schedule(w.now + 800, EV_BOOT, victim, 0, NULL);
}

static void stall_one(uint32_t bad, uint32_t witness)
{
	uint64_t ends = w.deaths + w.rejoins;

	set_disk_fault(bad, some_fault());
	if (chance(50))
		break_ring(witness);
	for (unsigned i = 0; i < 3 && !w.failure[0]; i++)
		expect_commit(chance(50) ? bad : witness, "although only one disk is bad");
	if (ends != w.deaths + w.rejoins)
		fail("the disk of node%u has ended a node", bad);
	else if (w.nodes > 2 && !w.failure[0] && chance(60))
		crash_beside(bad, witness, chance(30) ? bad : witness % w.nodes + 1);
}

static void stall_all(uint32_t id)
{
	uint64_t ends = w.deaths + w.rejoins, request;

	for (uint32_t k = 1; k <= w.nodes; k++)
		set_disk_fault(k, DISK_HANGS);
	request = command(id);
	if (chance(50))
		break_ring(id);
	run_until(w.now + rnd_range(3000, 20000));
	if (ends != w.deaths + w.rejoins)
		fail("a stall of all disks has ended a node");
	else if (!is_open(request))
		fail("a change is acknowledged, but no disk works");
	for (uint32_t k = 1; k <= w.nodes; k++)
		set_disk_fault(k, DISK_WORKS);
	expect_answer(request, GO_ON_MS + 2 * SLACK_MS, "although the disks are back");
}

bool try_stall(void)
{
	uint32_t bad = (uint32_t)rnd_range(1, w.nodes), witness = bad % w.nodes + 1;

	if (w.seed % 3 || w.lossy)
		return true;
	if (!plug_in_cables())
		return false;
	if (chance(25) || !is_enough(witness, ~node_bit(bad)))
		stall_all(bad);
	else
		stall_one(bad, witness);
	w.stalls++;
	for (uint32_t k = 1; k <= w.nodes; k++)
		set_disk_fault(k, DISK_WORKS);
	return await_recovery();
}
