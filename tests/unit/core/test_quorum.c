/* Votes, races for quorum devices, their holders, and silent members. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "quorum_world.h"

/* Would this side continue if the cluster split from the others?  The answer that its members give before a split. */
static bool foreseen(nodeset side, nodeset others)
{
	struct cmm_side s = cmm_side(w.node[nodeset_next(side, 0)].cmm, side, others);

	FOR_EACH(id, side)              /* all members give the same answer */
		assert_int_equal(cmm_side(w.node[id].cmm, side, others).fate, s.fate);
	return s.fate == FATE_GOES_ON || s.fate == FATE_TAKES_DEVICE || (s.fate == FATE_RACES && s.favoured);
}

/* ---- documented topologies: possible votes, needed votes, surviving nodes ---- */

static void test_topologies(void **state)
{
	static const struct {
		const char *what;
		uint32_t nodes;
		nodeset  ports[DEVICES + 1];
		uint32_t possible, needed;
		nodeset  left;
		bool     live;
	} rows[] = {
		{ "two nodes, no device",                   2, { 0 },                      2, 2, 0x01, false },
		{ "two nodes, one disk: the first",         2, { 0x03 },                   3, 2, 0x01, true },
		{ "two nodes, one disk: the second",        2, { 0x03 },                   3, 2, 0x02, true },
		{ "two nodes, three disks",                 2, { 0x03, 0x03, 0x03 },       5, 3, 0x02, true },
		{ "three nodes, no device: two",            3, { 0 },                      3, 2, 0x06, true },
		{ "three nodes, no device: one",            3, { 0 },                      3, 2, 0x04, false },
		{ "three nodes, a disk of all: one",        3, { 0x07 },                   5, 3, 0x04, true },
		{ "N+1: the one with both disks",           3, { 0x05, 0x06 },             5, 3, 0x04, true },
		{ "N+1: the two others",                    3, { 0x05, 0x06 },             5, 3, 0x03, true },
		{ "N+1: one of the others",                 3, { 0x05, 0x06 },             5, 3, 0x01, false },
		{ "pairs: one of each",                     4, { 0x03, 0x0c },             6, 4, 0x05, true },
		{ "pairs: one pair",                        4, { 0x03, 0x0c },             6, 4, 0x03, false },
		{ "pair+2: one of the pair and another",    4, { 0x03 },                   5, 3, 0x05, true },
		{ "pair+2: the two others",                 4, { 0x03 },                   5, 3, 0x0c, false },
		{ "pair+2, three disks: one of the pair",   4, { 0x03, 0x03, 0x03 },       7, 4, 0x02, true },
		{ "four nodes, a disk of all: one",         4, { 0x0f },                   7, 4, 0x08, true },
		{ "six nodes, a disk of all: one",          6, { 0x3f },                  11, 6, 0x10, true },
		{ "eight nodes, no device: five",           8, { 0 },                      8, 5, 0x1f, true },
		{ "eight nodes, no device: four",           8, { 0 },                      8, 5, 0x0f, false },
		{ "eight nodes in pairs: one of each",      8, { 0x03, 0x0c, 0x30, 0xc0 }, 12, 7, 0x55, true },
		{ "eight nodes in pairs: two pairs",        8, { 0x03, 0x0c, 0x30, 0xc0 }, 12, 7, 0x0f, false },
		{ "eight nodes, a disk of all: one",        8, { 0xff },                  15, 8, 0x10, true },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		world(rows[i].nodes, rows[i].ports);
		if (cmm_votes_possible(w.node[1].cmm) != rows[i].possible || cmm_votes_needed(w.node[1].cmm) != rows[i].needed)
			fail_msg("%s: %u of %u", rows[i].what, cmm_votes_needed(w.node[1].cmm), cmm_votes_possible(w.node[1].cmm));
		if (foreseen(rows[i].left, 0) != rows[i].live)
			fail_msg("%s: foreseen otherwise", rows[i].what);
		FOR_EACH(id, ALL(rows[i].nodes) & ~rows[i].left)
			power_off(id);
		w.now += 400;
		view(rows[i].left);
		run_for(TAKEOVER);
		if (lives(rows[i].left) != rows[i].live)
			fail_msg("%s: %s", rows[i].what, rows[i].live ? "the nodes do not continue" : "the nodes continue");
	}
}

/* ---- races ---- */

/* Both sides get their views at the same time.  The winner does not depend on chance. */
static void split(nodeset a, nodeset b)
{
	w.now += 400;
	FOR_EACH(id, a | b)
		step(id, (struct cmm_event) { .type = CMM_EV_VIEW, .view = nodeset_has(a, id) ? a : b });
	run_for(TAKEOVER);
}

static void test_the_favoured_side_wins(void **state)
{
	static const struct { const char *what; uint32_t nodes; nodeset a, b, serving, winner; } rows[] = {
		{ "the lowest node, when all is equal", 2, 0x01, 0x02, 0x00, 0x01 },
		{ "the one that serves",                2, 0x01, 0x02, 0x02, 0x02 },
		{ "both serve: the lowest",             2, 0x01, 0x02, 0x03, 0x01 },
		{ "the larger side",                    4, 0x01, 0x0e, 0x00, 0x0e },
		{ "serving before size",                4, 0x01, 0x0e, 0x01, 0x01 },
		{ "more of them serve",                 4, 0x03, 0x0c, 0x0e, 0x0c },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		world(rows[i].nodes, (const nodeset[DEVICES + 1]) { ALL(rows[i].nodes) });
		FOR_EACH(id, ALL(rows[i].nodes))
			cmm_set_stakes(w.node[id].cmm, (struct cmm_stakes) { .serving = rows[i].serving });
		if (foreseen(rows[i].a, rows[i].b) != (rows[i].a == rows[i].winner) ||
		    foreseen(rows[i].b, rows[i].a) != (rows[i].b == rows[i].winner))
			fail_msg("%s: foreseen otherwise", rows[i].what);
		split(rows[i].a, rows[i].b);
		if (!lives(rows[i].winner) || lives((rows[i].a | rows[i].b) & ~rows[i].winner))
			fail_msg("%s", rows[i].what);
		assert_int_equal(w.keys[1], rows[i].winner);
	}
}

/* The winner is decided by the votes, by a device that only one side can reach, or by the faster take. */
static void test_what_decides(void **state)
{
	static const struct { const char *what; uint32_t nodes; nodeset ports[DEVICES + 1], side,
			      others; enum cmm_fate fate; uint64_t by; } rows[] = {
		{ "a majority of the nodes",         3, { 0 },          0x06, 0x01, FATE_GOES_ON,     0 },
		{ "a minority of the nodes",         3, { 0 },          0x01, 0x06, FATE_ENDS,        0 },
		{ "the device, and no other side",   2, { 0x03 },       0x02, 0x00, FATE_TAKES_DEVICE, 0x02 },
		{ "both sides reach the device",     2, { 0x03 },       0x02, 0x01, FATE_RACES,       0x02 },
		{ "only the other side has a device",3, { 0x03 },       0x04, 0x03, FATE_ENDS,        0 },
		{ "only this side has the device",   3, { 0x03 },       0x03, 0x04, FATE_GOES_ON,     0 },
		{ "N+1: both devices",               3, { 0x05, 0x06 }, 0x04, 0x03, FATE_RACES,       0x06 },
		{ "no node",                         2, { 0x03 },       0x00, 0x03, FATE_ENDS,        0 },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct cmm_side s;

		world(rows[i].nodes, rows[i].ports);
		s = cmm_side(w.node[1].cmm, rows[i].side, rows[i].others);
		if (s.fate != rows[i].fate || s.decided_by != rows[i].by)
			fail_msg("%s: %s by %llx", rows[i].what, cmm_fate_names[s.fate], (unsigned long long)s.decided_by);
	}
	world(2, (const nodeset[DEVICES + 1]) { 0x03 });
	w.votes.device[1].enabled = false;              /* in maintenance: no node takes the device, and its votes do not count */
	w.votes.device[1].votes = 0;
	reconfigure(0x03);
	assert_int_equal(cmm_side(w.node[1].cmm, 0x01, 0).fate, FATE_ENDS);
	assert_int_equal(cmm_side(w.node[1].cmm, 0x01, 0).needed, 2);
}

/* The other side takes the device first, although this side is favoured.  Then the other side wins.  Both must never win. */
static void test_never_both(void **state)
{
	(void)state;
	world(2, (const nodeset[DEVICES + 1]) { 0x03 });
	w.held = 0x01;          /* the device operations of the favoured node are slow */
	w.now += 400;
	step(1, (struct cmm_event) { .type = CMM_EV_VIEW, .view = 0x01 });
	step(2, (struct cmm_event) { .type = CMM_EV_VIEW, .view = 0x02 });
	run_for(200);
	assert_true(lives(0x02));
	w.held = 0;
	run_for(TAKEOVER);              /* node 1 has lost the device, and its lease ends */
	step(1, (struct cmm_event) { .type = CMM_EV_TIMER });
	assert_non_null(strstr(w.node[1].panic, "lease of this node ran out"));
	assert_true(lives(0x02));
}

/* Node 2 continued alone and has rebooted since.  Node 1 hung and does not know this, and its lease is still valid.  Node 1 must panic. */
static void test_who_was_left_behind_gives_nothing_to_who_went_on(void **state)
{
	(void)state;
	world(2, (const nodeset[DEVICES + 1]) { 0x03 });
	step(2, (struct cmm_event) { .type = CMM_EV_VIEW, .view = 0x02 });
	w.hung = 0x01;
	run_for(300);
	assert_true(lives(0x02));
	w.hung = 0;
	boot(2);
	step(1, (struct cmm_event) { .type = CMM_EV_VIEW, .view = 0x01 });
	view(0x03);
	run_for(50);
	assert_non_null(strstr(w.node[1].panic, "The cluster went on without this node, whose epoch is 1 (node 2 has epoch 2)"));
}

/* The ring broke before node 3 got the last "stored" of the epoch.  Node 3 was in all views, but the epoch is not in force there yet. */
static void test_node_that_missed_an_epoch_takes_it_over(void **state)
{
	json_t *e;
	size_t i;

	(void)state;
	world(3, (const nodeset[DEVICES + 1]) { 0 });
	w.keep = "stored";
	view(0x07);
	run();
	json_array_foreach(w.kept, i, e)
		for (uint32_t id = 1; id <= 2; id++)
			deliver(id, 0x07, e);
	assert_int_equal(cmm_membership(w.node[1].cmm)->epoch, 2);
	assert_int_equal(cmm_membership(w.node[3].cmm)->epoch, 1);
	json_array_clear(w.kept);
	json_array_clear(w.log);
	w.keep = "epoch";
	view(0x07);
	run();
	assert_string_equal(w.node[3].panic, "");
	assert_int_equal(cmm_membership(w.node[3].cmm)->epoch, 2);
	assert_int_equal(json_array_size(w.kept), 1);           /* the next epoch is proposed */
}

/* Only node 3 received the proposal of epoch 2 before the ring broke.  Then nodes 1 and 2 agreed on another epoch with the same number. */
static void test_another_epoch_of_the_same_number_is_not_taken_over(void **state)
{
	(void)state;
	world(3, (const nodeset[DEVICES + 1]) { 0 });
	w.keep = "epoch";
	view(0x07);
	run();
	assert_int_equal(json_array_size(w.kept), 1);
	deliver(3, 0x07, json_array_get(w.kept, 0));
	json_array_clear(w.kept);
	json_array_clear(w.log);
	w.keep = NULL;
	view(0x03);
	step(3, (struct cmm_event) { .type = CMM_EV_VIEW, .view = 0x04 });
	w.hung = 0x04;
	run_for(350);
	assert_true(lives(0x03));
	assert_int_equal(cmm_membership(w.node[1].cmm)->epoch, 2);
	w.hung = 0;
	view(0x07);
	run_for(50);
	assert_non_null(strstr(w.node[3].panic, "The cluster went on without this node, whose epoch is 1 (node 1 has epoch 2)"));
}

/* ---- a member whose clusterd hangs ---- */

/* failfastd of that node still confirms beats, and its own beats are confirmed.  So no node panics until failfastd ends its own node after some
 * seconds. */
static void test_hanging_member_ends_no_other_node(void **state)
{
	static const struct { uint32_t nodes; nodeset ports[DEVICES + 1], hung; } rows[] = {
		{ 2, { 0x03 }, 0x02 }, { 2, { 0x03 }, 0x01 }, { 2, { 0 }, 0x02 }, { 4, { 0x0f }, 0x0e }, { 3, { 0 }, 0x04 }, { 3, { 0 }, 0x07 },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		world(rows[i].nodes, rows[i].ports);
		w.hung = rows[i].hung;
		run_for(4 * TAKEOVER);
		wake_up();
		run_for(TAKEOVER);
		if (!lives(ALL(rows[i].nodes)) || cmm_membership(w.node[1].cmm)->epoch != 1)
			fail_msg("row %zu", i);
	}
}

/* ---- holding a device ---- */

static void test_a_device_is_asked_again_after_an_error(void **state)
{
	(void)state;
	world(2, (const nodeset[DEVICES + 1]) { 0x03 });
	power_off(1);
	power_off(2);
	boot(2);
	w.broken = true;
	view(0x02);
	run_for(10000);
	assert_false(cmm_is_ready(w.node[2].cmm));
	w.broken = false;
	run_for(10000);
	assert_true(lives(0x02));
}

/* A take removes the keys of the nodes outside its view.  After a new view the device must be taken again. */
static void test_a_take_counts_for_its_own_view(void **state)
{
	(void)state;
	world(3, (const nodeset[DEVICES + 1]) { 0x07 });
	w.held = 0x07;
	w.now += 400;
	view(0x03);
	view(0x04);
	run_for(100);
	assert_int_equal(w.node[1].op[1].op, DEVICE_TAKE);
	view(0x01);
	run_for(100);
	device_act(1, 1);
	run_for(10);
	assert_int_equal(w.keys[1], 0x03);
	assert_false(cmm_device(w.node[1].cmm, 1).held);
	assert_int_equal(w.node[1].op[1].op, DEVICE_TAKE);
	assert_int_equal(w.node[1].op[1].keep, 0x01);
	w.held = 0;
	run_for(TAKEOVER);
	assert_true(lives(0x01));
	assert_int_equal(w.keys[1], 0x01);
}

/* ---- no beats, but a complete ring (race.c) ---- */

/* failfastd of node 2 hangs until the end of the test. */
static void test_silent_partner_does_not_end_the_other_node(void **state)
{
	(void)state;
	for (unsigned serving = 0; serving <= 2; serving++) {
		world(2, (const nodeset[DEVICES + 1]) { 0x03 });
		for (uint32_t id = 1; id <= 2; id++)
			cmm_set_stakes(w.node[id].cmm, (struct cmm_stakes) { .serving = serving ? node_bit(serving) : 0 });
		w.stalled = 0x02;
		run_for(TAKEOVER);
		assert_true(nodeset_has(w.keys[1], 1));
		assert_false(USABLE(2, 1));
		assert_string_equal(w.node[1].panic, "");
		assert_true(lease_until(1) > w.now + TAKEOVER / 2);
		step(2, (struct cmm_event) { .type = CMM_EV_TIMER });           /* clusterd of node 2 checks the lease */
		assert_true(w.node[2].panic[0]);
		view(0x01);
		run_for(2 * TAKEOVER);
		assert_true(lives(0x01));
	}
}

static void test_briefly_silent_node_stays_a_member(void **state)
{
	(void)state;
	world(2, (const nodeset[DEVICES + 1]) { 0x03 });
	w.stalled = 0x02;
	run_for(TAKEOVER / 2);
	assert_int_equal(cmm_device(w.node[1].cmm, 1).keyed & ~cmm_device(w.node[1].cmm, 1).good, 0x02);
	assert_false(USABLE(2, 1));     /* the key of node 2 is on the device again, but node 1 does not count its lease with it yet */
	w.stalled = 0;
	run_for(TAKEOVER);
	assert_true(lives(0x03));
	assert_int_equal(w.keys[1], 0x03);
	assert_true(USABLE(2, 1));
	for (uint32_t id = 1; id <= 2; id++)
		assert_int_equal(cmm_device(w.node[id].cmm, 1).good, 0x03);
}

/* The message that node 1 has won is delivered late.  Node 2 has its key back by then, so it could also take the device. */
static void test_a_key_that_came_back_during_a_race_counts(void **state)
{
	(void)state;
	world(2, (const nodeset[DEVICES + 1]) { 0x03 });
	w.stalled = 0x02;
	w.keep = "device.won";
	run_for(TAKEOVER / 2);
	assert_int_equal(w.keys[1], 0x01);
	w.stalled = 0;
	run_for(15000);                 /* node 2 has checked the device since */
	assert_true(USABLE(2, 1));
	for (uint32_t id = 1; id <= 2; id++)
		deliver(id, 0x03, json_array_get(w.kept, json_array_size(w.kept) - 1));
	assert_int_equal(cmm_device(w.node[1].cmm, 1).keyed, 0x03);
	w.held = 0x01;
	w.stalled = 0x02;
	run_for(TAKEOVER / 2);          /* the next race: no node has taken the device yet */
	assert_int_equal(w.node[1].op[1].op, DEVICE_TAKE);
	deliver(1, 0x03, json_array_get(w.kept, json_array_size(w.kept) - 1));
	assert_int_equal(cmm_device(w.node[1].cmm, 1).keyed, 0x03);
}

/* The partner crashes and no new ring forms.  A device that the node has taken counts for its lease at once. */
static void test_a_device_is_won_without_a_ring(void **state)
{
	(void)state;
	world(2, (const nodeset[DEVICES + 1]) { 0x03 });
	power_off(2);
	w.deaf = 0x03;
	run_for(3 * TAKEOVER);
	assert_string_equal(w.node[1].panic, "");
	assert_int_equal(w.keys[1], 0x01);
	assert_true(lease_until(1) > w.now + TAKEOVER / 2);
	assert_int_equal(cmm_membership(w.node[1].cmm)->members, 0x03);         /* there is no new epoch */
	w.deaf = 0;
	view(0x01);
	run_for(TAKEOVER);
	assert_true(lives(0x01));
}

/* Node 2 registers its key while node 1 takes the device.  The key may have been written after the take, so it must count. */
static void test_a_key_that_comes_during_a_take_counts(void **state)
{
	json_t *key = ju_pack("[i,[i,i],{ss,s[i,i],si,sb}]", 2, 1, 2, "t", "device.key", "view", 1, 2, "device", 1, "good", false);

	(void)state;
	for (unsigned comes = 0; comes <= 1; comes++) {
		world(2, (const nodeset[DEVICES + 1]) { 0x03 });
		w.held = 0x01;
		w.stalled = 0x02;
		w.keep = "device.race";
		run_for(TAKEOVER / 2);
		assert_int_equal(w.node[1].op[1].op, DEVICE_TAKE);
		if (comes)
			deliver(1, 0x03, key);
		device_act(1, 1);
		assert_int_equal(cmm_lease_count(w.node[1].cmm)->device[1].keyed, comes ? 0x03 : 0x01);
	}
	json_decref(key);
}

/* The beats return before the device is taken, so the take is no longer needed. */
static void test_a_take_that_is_late_is_dropped(void **state)
{
	(void)state;
	world(2, (const nodeset[DEVICES + 1]) { 0x03 });
	w.held = 0x01;
	run_for(10000);
	assert_int_equal(w.node[1].op[1].op, DEVICE_CHECK);
	w.stalled = 0x02;
	w.keep = "device.race";
	run_for(TAKEOVER / 2);
	w.stalled = 0;
	run_for(TAKEOVER / 4);
	w.held = 0;
	run_for(TAKEOVER);
	assert_int_equal(w.keys[1], 0x03);
	assert_true(lives(0x03));
}

/* A packet filter drops the beats of both nodes.  Only the node that runs services continues.  The other one reboots, then waits and says why. */
static void test_one_node_continues_without_beats(void **state)
{
	(void)state;
	for (uint32_t serving = 1; serving <= 2; serving++) {
		world(2, (const nodeset[DEVICES + 1]) { 0x03 });
		for (uint32_t id = 1; id <= 2; id++)
			cmm_set_stakes(w.node[id].cmm, (struct cmm_stakes) { .serving = node_bit(serving) });
		w.mute = 0x03;
		run_for(2 * TAKEOVER);
		assert_string_equal(w.node[serving].panic, "");
		assert_true(w.node[3 - serving].panic[0]);
		assert_int_equal(w.keys[1] & node_bit(serving), node_bit(serving));
		view(node_bit(serving));
		run_for(TAKEOVER);
		boot(3 - serving);
		view(0x03);
		run_for(5 * TAKEOVER);
		assert_string_equal(w.node[serving].panic, "");
		assert_false(cmm_is_ready(w.node[3 - serving].cmm));
		_cleanup_free_ char *waiting = cmm_waiting_for(w.node[3 - serving].cmm);
		assert_non_null(strstr(waiting, "UDP packets to port 5404"));
		w.mute = 0;
		run_for(TAKEOVER);
		assert_true(lives(0x03));
	}
}

/* The node has formed a cluster alone and has taken the device for it.  Then a new view comes before the node is ready. */
static void test_who_is_not_ready_yet_wins_the_device_anew(void **state)
{
	(void)state;
	world(2, (const nodeset[DEVICES + 1]) { 0x03 });
	power_off(1);
	power_off(2);
	boot(1);
	w.behind = 0x01;
	view(0x01);
	run_for(10000);
	assert_true(cmm_device(w.node[1].cmm, 1).held);
	assert_false(cmm_is_ready(w.node[1].cmm));
	w.behind = 0;
	view(0x01);
	assert_false(cmm_device(w.node[1].cmm, 1).held);
	run_for(10000);
	assert_true(lives(0x01));
}

/* Node 1 was cut off while it joined.  Meanwhile node 2 has registered its key. */
static void test_joiner_learns_the_keys_on_a_device(void **state)
{
	(void)state;
	world(3, (const nodeset[DEVICES + 1]) { 0x07 });
	power_off(1);
	power_off(2);
	w.now += 400;
	view(0x04);
	run_for(TAKEOVER);
	assert_int_equal(w.keys[1], 0x04);
	boot(1);
	boot(2);
	w.behind = 0x01;
	w.held = 0x03;
	view(0x07);
	run_for(TAKEOVER);
	assert_true(cmm_is_ready(w.node[2].cmm));
	assert_false(cmm_is_ready(w.node[1].cmm));
	assert_int_equal(cmm_device(w.node[1].cmm, 1).keyed, 0x04);
	w.held = 0x01;
	step(1, (struct cmm_event) { .type = CMM_EV_VIEW, .view = 0x01 });
	view(0x06);
	run_for(TAKEOVER);
	assert_int_equal(cmm_device(w.node[3].cmm, 1).keyed, 0x06);
	w.behind = 0;
	view(0x07);
	run_for(TAKEOVER);
	assert_true(lives(0x07));
	assert_int_equal(cmm_device(w.node[1].cmm, 1).keyed & 0x06, 0x06);
}

/* Node 1 got a list of keys in a view that never came into force.  Later, nodes that are not in that list take the device. */
static void test_a_joiner_forgets_what_it_was_told(void **state)
{
	(void)state;
	world(6, (const nodeset[DEVICES + 1]) { 0x0f });
	power_off(1);
	power_off(2);
	power_off(4);
	w.now += 400;
	view(0x34);
	run_for(TAKEOVER);
	assert_int_equal(w.keys[1], 0x04);
	boot(1);
	boot(2);
	boot(4);
	w.behind = 0x01;
	w.held = 0x0b;
	view(0x3f);
	run_for(TAKEOVER);
	assert_int_equal(cmm_device(w.node[1].cmm, 1).keyed, 0x04);
	w.held = 0x01;
	step(1, (struct cmm_event) { .type = CMM_EV_VIEW, .view = 0x01 });
	view(0x3e);
	run_for(TAKEOVER);
	assert_int_equal(cmm_device(w.node[5].cmm, 1).keyed, 0x0e);
	power_off(3);
	w.broken = true;
	w.behind = w.held = 0;
	w.now += 400;
	view(0x3b);
	run_for(TAKEOVER);
	assert_true(lives(0x3b));
	assert_false(cmm_device(w.node[1].cmm, 1).held);
	w.broken = false;
	w.held = 0x09;                          /* node 2 takes the device */
	run_for(5000);
	assert_true(cmm_device(w.node[1].cmm, 1).held);
	assert_int_equal(cmm_device(w.node[1].cmm, 1).keyed & 0x0a, 0x0a);
}

/* While node 5 was away, no node could remove its key from the broken device.  So node 5 can still take the device, and all members know this. */
static void test_whose_key_was_not_removed_can_take_it(void **state)
{
	(void)state;
	world(5, (const nodeset[DEVICES + 1]) { 0x11 });
	power_off(5);
	w.broken = true;
	w.now += 400;
	view(0x0f);
	run_for(2 * TAKEOVER);
	assert_true(lives(0x0f));
	assert_false(cmm_device(w.node[1].cmm, 1).held);
	boot(5);
	w.broken = false;
	w.held = 0x10;          /* another node takes the device first */
	view(0x1f);
	run_for(2 * TAKEOVER);
	assert_true(lives(0x1f));
	assert_int_equal(w.keys[1], 0x11);
	for (uint32_t id = 1; id <= 5; id++) {
		assert_true(cmm_device(w.node[id].cmm, 1).held);
		assert_int_equal(cmm_device(w.node[id].cmm, 1).keyed, 0x11);
	}
}

static void configure(void)
{
	for (uint32_t id = 1; id <= NODES; id++)
		if (w.node[id].cmm)
			cmm_configure(w.node[id].cmm, &w.votes);
	for (uint32_t id = 1; id <= NODES; id++)
		step(id, (struct cmm_event) { .type = CMM_EV_TIMER });
}

/* Device 1 is removed, and a new device gets its number in the same view.  The new device has no keys. */
static void replace_device(void)
{
	struct cmm_device_config added = w.votes.device[1];

	(void)snprintf(added.name, sizeof added.name, "another");
	w.votes.device[1] = (struct cmm_device_config) { 0 };
	configure();
	assert_int_equal(cmm_votes_possible(w.node[1].cmm), 2);
	w.votes.device[1] = added;
	configure();
}

static void keys_are_put_on(void)
{
	w.held = 0;
	run_for(300);
	assert_int_equal(w.keys[1], 0x03);
	for (uint32_t id = 1; id <= 2; id++) {
		assert_true(USABLE(id, 1));
		assert_int_equal(cmm_device(w.node[id].cmm, 1).good, 0x03);
		assert_int_equal(cmm_votes_present(w.node[id].cmm), 3);
	}
}

/* The state of the old device does not count for the new one. */
static void test_a_number_is_used_again(void **state)
{
	(void)state;
	world(2, (const nodeset[DEVICES + 1]) { 0x03 });
	w.held = 0x03;
	replace_device();
	w.keys[1] = 0;
	run_for(100);
	for (uint32_t id = 1; id <= 2; id++) {
		assert_false(USABLE(id, 1));
		assert_int_equal(cmm_device(w.node[id].cmm, 1).good, 0);
		assert_int_equal(cmm_device(w.node[id].cmm, 1).keyed, 0);
		assert_int_equal(cmm_votes_present(w.node[id].cmm), 2);
	}
	keys_are_put_on();
	split(0x01, 0x02);
	assert_true(lives(0x01));
	assert_false(lives(0x02));
	assert_int_equal(w.keys[1], 0x01);
}

/* The result of an operation on the old device does not count for the new one. */
static void test_an_operation_outlives_its_device(void **state)
{
	(void)state;
	world(2, (const nodeset[DEVICES + 1]) { 0x03 });
	w.held = 0x03;
	run_for(10000);
	for (uint32_t id = 1; id <= 2; id++)
		assert_int_equal(w.node[id].op[1].op, DEVICE_CHECK);
	replace_device();
	device_act(1, 1);               /* reads the keys of the old device */
	device_act(2, 1);
	w.keys[1] = 0;
	run_for(100);
	for (uint32_t id = 1; id <= 2; id++)
		assert_false(USABLE(id, 1));
	keys_are_put_on();
}

/* Node 1 has got the state of the cluster, but is not ready yet.  Then a device is added, which gets its vote later. */
static void test_a_device_is_added_while_a_node_joins(void **state)
{
	json_t *snapshot;

	(void)state;
	world(3, (const nodeset[DEVICES + 1]) { 0 });
	power_off(1);
	w.now += 400;
	view(0x06);
	run_for(TAKEOVER);
	boot(1);
	w.behind = 0x01;
	view(0x07);
	run_for(TAKEOVER);
	assert_false(cmm_is_ready(w.node[1].cmm));
	snapshot = cmm_snapshot(w.node[2].cmm);
	restore(1, snapshot);
	json_decref(snapshot);
	w.votes.device[1] = (struct cmm_device_config) { .name = "new", .ports = 0x07, .enabled = true };
	reconfigure(0x07);
	w.behind = 0;
	run_for(TAKEOVER);
	w.votes.device[1].votes = 1;
	reconfigure(0x07);
	run_for(TAKEOVER);
	assert_true(lives(0x07));
	for (uint32_t id = 1; id <= 3; id++) {
		assert_true(cmm_device(w.node[id].cmm, 1).held);
		assert_int_equal(cmm_device(w.node[id].cmm, 1).keyed, 0x07);
		assert_int_equal(cmm_votes_present(w.node[id].cmm), 4);
	}
}

/* In the old table of node 3, device 1 is missing and device 2 is connected to two nodes only.  The devices are taken before node 3 gets the
 * current table. */
static void test_a_joiner_with_an_old_table_counts_a_device(void **state)
{
	struct cmm_votes now;
	json_t *snapshot;

	(void)state;
	world(3, (const nodeset[DEVICES + 1]) { 0x07, 0x07 });
	for (uint32_t id = 1; id <= 3; id++)
		power_off(id);
	w.votes.device[1].votes = w.votes.device[2].votes = 1;
	now = w.votes;
	w.votes.device[1] = (struct cmm_device_config) { 0 };
	w.votes.device[2].ports = 0x03;
	boot(3);
	w.votes = now;
	boot(1);
	boot(2);
	w.behind = 0x04;
	w.held = 0x07;                  /* the epoch comes into force before any node has taken a device */
	view(0x07);
	run_for(TAKEOVER);
	assert_false(cmm_is_ready(w.node[3].cmm));
	assert_false(cmm_device(w.node[2].cmm, 1).held);
	snapshot = cmm_snapshot(w.node[2].cmm);
	w.held = 0;
	run_for(TAKEOVER);
	assert_true(cmm_device(w.node[2].cmm, 1).held);
	restore(3, snapshot);
	json_decref(snapshot);
	w.behind = 0;
	run_for(TAKEOVER);
	assert_true(lives(0x07));
	for (uint32_t id = 1; id <= 3; id++)
		for (uint32_t q = 1; q <= 2; q++) {
			assert_true(cmm_device(w.node[id].cmm, q).held);
			assert_int_equal(cmm_device(w.node[id].cmm, q).keyed, 0x07);
		}
}

/* Node 1 must not claim the device, neither to node 3 now, nor later as the proposer of an epoch. */
static void expect_no_device(void)
{
	_cleanup_json_ json_t *own = cmm_snapshot(w.node[1].cmm);

	assert_false(cmm_device(w.node[3].cmm, 1).held);
	assert_int_equal(json_array_size(ju_arr(own, "devices")), 1);
	assert_false(ju_bool(json_array_get(ju_arr(own, "devices"), 0), "held", false));
}

/* Node 1 gets its snapshot only after the split.  The device is held in it, but that was before the split, too. */
static void test_a_late_snapshot_gives_no_device(void **state)
{
	json_t *snapshot;

	(void)state;
	world(3, (const nodeset[DEVICES + 1]) { 0x07 });
	power_off(1);
	boot(1);
	w.behind = 0x01;
	view(0x07);
	run_for(5 * TAKEOVER);
	assert_false(cmm_is_ready(w.node[1].cmm));
	assert_true(cmm_device(w.node[2].cmm, 1).held);
	snapshot = cmm_snapshot(w.node[2].cmm);
	w.held = 0x07;                  /* no node takes the device */
	view(0x05);
	restore(1, snapshot);
	json_decref(snapshot);
	run_for(TAKEOVER / 2);
	expect_no_device();
}

/* The same, but the device was added after the snapshot was made.  Node 1 reads that only after the split. */
static void test_a_late_table_gives_no_device(void **state)
{
	struct cmm_device_config added;
	json_t *snapshot;

	(void)state;
	world(3, (const nodeset[DEVICES + 1]) { 0 });
	power_off(1);
	boot(1);
	w.behind = 0x01;
	view(0x07);
	run_for(5 * TAKEOVER);
	snapshot = cmm_snapshot(w.node[2].cmm);
	w.votes.device[1] = (struct cmm_device_config) { .name = "new", .ports = 0x07, .enabled = true, .votes = 1 };
	reconfigure(0x06);
	run_for(5 * TAKEOVER);
	assert_true(cmm_device(w.node[2].cmm, 1).held);
	w.held = 0x07;
	view(0x05);
	added = w.votes.device[1];
	w.votes.device[1] = (struct cmm_device_config) { 0 };
	restore(1, snapshot);
	json_decref(snapshot);
	w.votes.device[1] = added;
	cmm_configure(w.node[1].cmm, &w.votes);
	run_for(TAKEOVER / 2);
	expect_no_device();
}

static void test_votes_distance(void **state)
{
	struct cmm_votes a = { .configured = 0x03, .node = { 0, 1, 1 } }, b = a;

	(void)state;
	assert_int_equal(cmm_votes_distance(&a, &b), 0);
	b.node[2] = 0;
	assert_int_equal(cmm_votes_distance(&a, &b), 1);
	(void)snprintf(b.device[1].name, sizeof b.device[1].name, "d1");
	b.device[1].votes = 1;
	assert_int_equal(cmm_votes_distance(&a, &b), 2);
	a = b;
	(void)snprintf(a.device[1].name, sizeof a.device[1].name, "other");     /* a different device than d1 */
	assert_int_equal(cmm_votes_distance(&a, &b), 2);
	b.configured = 0x07;
	b.node[3] = 1;
	a = b;
	a.configured = 0x03;
	assert_int_equal(cmm_votes_distance(&a, &b), 1);
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_topologies), T(test_the_favoured_side_wins), T(test_never_both), T(test_what_decides),
		T(test_who_was_left_behind_gives_nothing_to_who_went_on), T(test_node_that_missed_an_epoch_takes_it_over),
		T(test_another_epoch_of_the_same_number_is_not_taken_over), T(test_hanging_member_ends_no_other_node),
		T(test_a_device_is_asked_again_after_an_error), T(test_a_take_counts_for_its_own_view),
		T(test_silent_partner_does_not_end_the_other_node), T(test_briefly_silent_node_stays_a_member),
		T(test_a_key_that_came_back_during_a_race_counts), T(test_a_device_is_won_without_a_ring),
		T(test_a_key_that_comes_during_a_take_counts), T(test_a_take_that_is_late_is_dropped), T(test_one_node_continues_without_beats),
		T(test_who_is_not_ready_yet_wins_the_device_anew), T(test_joiner_learns_the_keys_on_a_device),
		T(test_a_joiner_forgets_what_it_was_told), T(test_whose_key_was_not_removed_can_take_it),
		T(test_a_number_is_used_again), T(test_an_operation_outlives_its_device),
		T(test_a_device_is_added_while_a_node_joins),
		T(test_a_joiner_with_an_old_table_counts_a_device), T(test_a_late_snapshot_gives_no_device),
		T(test_a_late_table_gives_no_device), T(test_votes_distance),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
