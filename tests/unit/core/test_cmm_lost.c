/* Membership: lost nodes, returning nodes, joining nodes, and members that were separated. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "cmm_world.h"

/* ---- lost nodes ---- */

static void test_dead_by_lease(void **state)
{
	uint64_t promised;

	(void)state;
	formed(3);
	run_for(1000);
	promised = w.now + LEASE + MARGIN;      /* node 3 has sent its last beat by now */
	power_off(3);
	w.now += 500;                           /* token + consensus */
	view(N(1, 2));
	run();
	assert_int_equal(seen_by(1)->lost, N(3));
	assert_int_equal(seen_by(2)->lost, N(3));
	assert_int_equal(count_sent(0, "dead"), 0);
	run_until(promised - BEAT - 2);
	assert_int_equal(count_sent(0, "dead"), 0);
	assert_int_equal(seen_by(1)->lost, N(3));
	run_until(promised + 2);
	assert_int_equal(count_sent(0, "dead"), 1);
	assert_string_equal(ju_str(last_sent(1, "dead"), "how", ""), "lease");
	assert_int_equal(seen_by(1)->lost, 0);
	assert_int_equal(seen_by(2)->lost, 0);
	assert_true(noted("CMM: Node 3 is dead (lease)."));
	run_for(1000);
	assert_int_equal(count_sent(0, "dead"), 1);
}

/* Each member reports how long its lease promises to lost nodes still last.  The longest promise counts, and all members must have reported. */
static void test_dead_when_all_have_stopped(void **state)
{
	(void)state;
	formed(4);
	power_off(4);
	w.deaf = true;
	view(N(1, 2, 3));
	w.deaf = false;
	w.hold_reports = N(3);
	run_for(2000);
	assert_int_equal(seen_by(1)->lost, N(4));
	assert_int_equal(count_sent(0, "dead"), 0);
	deliver_text(1, 3, "{\"t\":\"stopped\",\"epoch\":1,\"promises\":[]}");         /* for another epoch: ignored */
	run_for(100);
	assert_int_equal(count_sent(0, "dead"), 0);
	deliver_text(1, 3, "{\"t\":\"stopped\",\"epoch\":2,\"promises\":[{\"node\":4,\"left_ms\":300}]}");
	deliver_text(1, 2, "{\"t\":\"stopped\",\"epoch\":2,\"promises\":[{\"node\":4,\"left_ms\":5}]}");     /* shorter than the promise of node 3 */
	run_for(299);
	assert_int_equal(count_sent(0, "dead"), 0);
	run_for(2);
	assert_int_equal(count_sent(0, "dead"), 1);
}

static void test_dead_at_once_when_it_left(void **state)
{
	(void)state;
	formed(3);
	step(3, (struct cmm_event) { .type = CMM_EV_LEAVE });
	assert_false(lease_acts(3));
	run();
	power_off(3);
	view(N(1, 2));
	run();
	assert_string_equal(ju_str(last_sent(1, "dead"), "how", ""), "left");
	assert_int_equal(seen_by(2)->lost, 0);
	assert_true(noted("CMM: Node 3 is dead (left)."));
}

/* A node announces that it leaves.  That counts only for this life, not after its next boot. */
static void test_leaving_counts_for_one_life(void **state)
{
	(void)state;
	formed(3);
	step(3, (struct cmm_event) { .type = CMM_EV_LEAVE });
	run();
	power_off(3);
	view(N(1, 2));
	run_for(100);
	boot(3);
	view(N(1, 2, 3));
	run_for(3 * BEAT);
	assert_int_equal(seen_by(1)->ready, N(1, 2, 3));
	power_off(3);
	view(N(1, 2));
	run();
	assert_int_equal(seen_by(1)->lost, N(3));       /* this time its lease must end first */
	run_for(LEASE + MARGIN + 2);
	assert_int_equal(seen_by(1)->lost, 0);
}

/* ... also if the node returns before the others have agreed on the view without it. */
static void test_left_and_back_in_one_view(void **state)
{
	(void)state;
	formed(3);
	step(3, (struct cmm_event) { .type = CMM_EV_LEAVE });
	run();
	power_off(3);
	boot(3);
	view(N(1, 2));
	view(N(1, 2, 3));
	run_for(3 * BEAT);
	assert_int_equal(seen_by(1)->ready, N(1, 2, 3));
	power_off(3);
	view(N(1, 2));
	run();
	assert_int_equal(count_sent(0, "dead"), 0);
	assert_int_equal(seen_by(1)->lost, N(3));
}

/* ... also if it returns so quickly that no view was without it. */
static void test_left_and_never_missed(void **state)
{
	(void)state;
	formed(3);
	step(3, (struct cmm_event) { .type = CMM_EV_LEAVE });
	run();
	power_off(3);
	boot(3);
	view(N(1, 2, 3));
	run_for(3 * BEAT);
	assert_int_equal(seen_by(1)->ready, N(1, 2, 3));
	power_off(3);
	view(N(1, 2));
	run();
	assert_int_equal(count_sent(0, "dead"), 0);
	assert_int_equal(seen_by(1)->lost, N(3));
}

/* ... also if the node was not ready yet when it left, so no node had to wait. */
static void test_left_before_ready(void **state)
{
	(void)state;
	formed(3);
	power_off(3);
	view(N(1, 2));
	run_for(LEASE + MARGIN + 2);
	boot(3);
	w.no_sync = true;
	view(N(1, 2, 3));
	run_for(3 * BEAT);
	step(3, (struct cmm_event) { .type = CMM_EV_LEAVE });
	run();
	power_off(3);
	view(N(1, 2));
	run_for(100);
	assert_int_equal(seen_by(1)->lost, 0);
	boot(3);
	w.no_sync = false;
	view(N(1, 2, 3));
	run_for(3 * BEAT);
	assert_int_equal(seen_by(1)->ready, N(1, 2, 3));
	power_off(3);
	view(N(1, 2));
	run();
	assert_int_equal(seen_by(1)->lost, N(3));
}

/* A node that has announced that it leaves must not become ready.  It would get groups, but it has no lease any more. */
static void test_leaving_node_does_not_become_ready(void **state)
{
	(void)state;
	formed(3);
	power_off(3);
	view(N(1, 2));
	run_for(LEASE + MARGIN + 2);
	boot(3);
	w.no_sync = true;
	view(N(1, 2, 3));
	run_for(3 * BEAT);
	step(3, (struct cmm_event) { .type = CMM_EV_LEAVE });
	step(3, (struct cmm_event) { .type = CMM_EV_SYNCED });
	run_for(3 * BEAT);
	assert_int_equal(seen_by(1)->ready, N(1, 2));
}

static void test_next_president_announces(void **state)
{
	(void)state;
	formed(5);
	power_off(5);
	view(N(1, 2, 3, 4));
	run();
	power_off(1);
	view(N(2, 3, 4));
	run();
	assert_int_equal(seen_by(3)->president, 2);
	assert_int_equal(seen_by(3)->lost, N(1, 5));
	run_for(LEASE + MARGIN + 2);
	assert_int_equal(count_sent(2, "dead"), 2);
	assert_int_equal(count_sent(0, "dead"), 2);
	assert_int_equal(seen_by(4)->lost, 0);
}

static void test_lost_node_is_back(void **state)
{
	(void)state;
	formed(3);
	power_off(3);
	view(N(1, 2));
	run();
	assert_int_equal(seen_by(1)->lost, N(3));
	boot(3);
	view(N(1, 2, 3));
	run_for(3 * BEAT);
	assert_int_equal(seen_by(1)->lost, 0);          /* node 3 has booted, so its old life has ended */
	run_for(2000);
	assert_int_equal(count_sent(0, "dead"), 0);
}

/* When a new cluster forms, no node knows what an absent node runs, so it counts as lost.  At its start failfastd assumes a promise to every
 * node, as long as the longest lease ever configured. */
static void test_absent_at_formation_is_lost(void **state)
{
	(void)state;
	world(3);
	w.takeover_highest_ms = 5000;
	for (uint32_t id = 1; id <= 3; id++)
		boot(id);
	view(N(1, 2));
	run_for(FORMATION + 3 * BEAT);
	assert_int_equal(seen_by(1)->lost, N(3));
	run_for(5000 - FORMATION - 4 * BEAT);
	assert_int_equal(count_sent(1, "dead"), 0);
	run_for(2 * BEAT);
	assert_int_equal(count_sent(1, "dead"), 1);
	assert_int_equal(seen_by(2)->lost, 0);
}

/* A president that was frozen must first hear from the other members before it declares a node dead.  That node may have joined them meanwhile. */
static void test_who_stood_still_declares_nobody_dead(void **state)
{
	(void)state;
	formed(3);
	power_off(3);
	view(N(1, 2));
	run_for(200);
	assert_int_equal(seen_by(1)->lost, N(3));
	w.now = lease_until(1) - 100;
	step(1, (struct cmm_event) { .type = CMM_EV_TIMER });
	assert_int_equal(count_sent(1, "dead"), 0);
	assert_true(w.node[1].timer_ms > w.now);
	run_for(3 * BEAT);
	assert_int_equal(count_sent(1, "dead"), 1);
}

/* ---- joining ---- */

static void test_joiner(void **state)
{
	(void)state;
	world(3);
	w.node[3].epoch = 7;                    /* node 3 was in epoch 7 before, so the next epoch must be higher */
	boot(3);
	view(N(1, 2));
	run_for(FORMATION + 3 * BEAT);
	w.no_sync = true;
	view(N(1, 2, 3));
	run_for(100);
	for (uint32_t id = 1; id <= 3; id++) {
		const struct cmm_membership *m = seen_by(id);

		assert_int_equal(m->epoch, 8);
		assert_int_equal(m->members, N(1, 2, 3));
		assert_int_equal(m->ready, N(1, 2));
		assert_false(m->formed);
		assert_int_equal(m->sponsor, 1);
		assert_int_equal(m->president, 1);
		assert_int_equal(m->member[1].since, 1);
		assert_int_equal(m->member[3].since, 8);
		assert_int_equal(m->member[3].incarnation, 302);
	}
	assert_false(lease_acts(3));
	synced(3);
	run();
	for (uint32_t id = 1; id <= 3; id++) {
		assert_int_equal(seen_by(id)->ready, N(1, 2, 3));
		assert_int_equal(w.node[id].became_ready, 3);
	}
	assert_true(noted("CMM: Node 3: joined cluster."));
}

/* The node froze after it sent "ready" and before it delivered that message.  Its lease has ended, so it must panic. */
static void test_ready_comes_too_late(void **state)
{
	(void)state;
	formed(3);
	power_off(2);
	view(N(1, 3));
	run_for(2 * BEAT);
	boot(2);
	w.no_sync = true;
	view(N(1, 2, 3));
	run_for(3 * BEAT);
	synced(2);
	assert_int_equal(count_sent(2, "ready"), 2);
	w.now += LEASE + MARGIN;
	deliver(2, 2, last_sent(2, "ready"));
	expect_panic(2, "lease");
}

/* The president is the node that has been a member longest, not the one with the lowest number. */
static void test_president_stays(void **state)
{
	(void)state;
	formed(3);
	power_off(1);
	view(N(2, 3));
	run_for(100);
	assert_int_equal(seen_by(3)->president, 2);
	boot(1);
	view(N(1, 2, 3));
	run_for(3 * BEAT);
	for (uint32_t id = 1; id <= 3; id++) {
		assert_int_equal(seen_by(id)->ready, N(1, 2, 3));
		assert_int_equal(seen_by(id)->president, 2);
	}
	assert_true(cmm_is_president(w.node[2].cmm));
	assert_false(cmm_is_president(w.node[1].cmm));
}

/* n nodes, all ready.  Nodes 1 and 2 alone have a majority. */
static void formed_by_two(uint32_t n)
{
	world(n);
	w.votes[1] = 3;
	for (uint32_t id = 1; id <= n; id++)
		boot(id);
	view(first_nodes(n));
	run_for(2 * BEAT);
}

/* A joining node gets the lost nodes from the snapshot, except those that were declared dead since. */
static void test_snapshot(void **state)
{
	json_t *snapshot;

	(void)state;
	formed_by_two(5);
	power_off(4);
	power_off(5);
	view(N(1, 2, 3));
	run();
	power_off(3);
	view(N(1, 2));
	boot(3);
	view(N(1, 2, 3));
	w.no_sync = true;
	run();
	snapshot = cmm_snapshot(w.node[1].cmm);
	assert_int_equal(seen_by(1)->lost, N(4, 5));
	assert_int_equal(seen_by(3)->lost, 0);
	deliver_text(3, 1, "{\"t\":\"dead\",\"node\":4,\"incarnation\":401,\"how\":\"lease\"}");
	assert_int_equal(cmm_restore(w.node[3].cmm, snapshot, NULL), 0);
	assert_int_equal(seen_by(3)->lost, N(5));
	json_decref(snapshot);
	snapshot = json_loads("{\"devices\":[],\"lost\":[{\"node\":1,\"incarnation\":1},{\"node\":65,\"incarnation\":1}]}", 0, NULL);
	assert_int_equal(cmm_restore(w.node[3].cmm, snapshot, NULL), -EBADMSG);
	assert_int_equal(seen_by(3)->lost, N(5));
	json_decref(snapshot);
}

/* A joining node misses an epoch and joins again without a reboot.  Meanwhile the lost nodes were declared dead, so it must not keep them. */
static void test_joins_twice(void **state)
{
	json_t *snapshot;

	(void)state;
	formed_by_two(4);
	power_off(4);
	power_off(3);
	boot(3);
	w.no_sync = true;
	view(N(1, 2, 3));
	run();
	snapshot = cmm_snapshot(w.node[1].cmm);
	assert_int_equal(cmm_restore(w.node[3].cmm, snapshot, NULL), 0);
	json_decref(snapshot);
	assert_int_equal(seen_by(3)->lost, N(4));
	view(N(1, 2));
	step(3, (struct cmm_event) { .type = CMM_EV_VIEW, .view = N(3) });
	run_for(2000);
	assert_int_equal(seen_by(1)->lost, 0);
	view(N(1, 2, 3));
	run();
	assert_int_equal(seen_by(3)->epoch, seen_by(1)->epoch);
	assert_int_equal(seen_by(3)->lost, 0);
}

/* In a race for a quorum device, one side tries to take it at once.  The other side waits a moment first. */
static const struct { const char *what; nodeset serving; uint32_t first, second; } races[] = {
	{ "no services: the lowest node", 0, 1, 2 },
	{ "node 2 runs services",         2, 2, 1 },
};

static void test_who_asks_first(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(races); i++) {
		unsigned before[3];

		world(2);
		w.device_votes = 1;
		boot(1);
		boot(2);
		view(N(1, 2));
		run_for(3 * BEAT);
		for (uint32_t id = 1; id <= 2; id++) {
			cmm_set_stakes(w.node[id].cmm, (struct cmm_stakes) { .serving = races[i].serving });
			before[id] = count_sent(id, "device.take");
		}
		view(N(1));
		view(N(2));
		run_for(5);
		if (count_sent(races[i].first, "device.take") != before[races[i].first] + 1 ||
		    count_sent(races[i].second, "device.take") != before[races[i].second])
			fail_msg("%s", races[i].what);
		run_for(50);
		if (count_sent(races[i].second, "device.take") != before[races[i].second] + 1)
			fail_msg("%s: the other node never tries to take the device", races[i].what);
	}
}

/* A president must not declare a node dead before the epoch of its view is in force, because the cluster may be continuing without it. */
static void test_nobody_is_declared_dead_before_the_epoch(void **state)
{
	unsigned stopped;

	(void)state;
	formed(3);
	power_off(3);
	view(N(1, 2));
	run();
	assert_int_equal(seen_by(1)->lost, N(3));
	w.slow_disks = true;
	stopped = count_sent(0, "stopped");
	view(N(1, 2));
	run_for(LEASE + 2 * MARGIN);
	assert_int_equal(count_sent(1, "dead"), 0);
	written(1, NULL);
	written(2, NULL);
	run();
	assert_int_equal(seen_by(1)->epoch, 3);
	assert_int_equal(count_sent(0, "stopped"), stopped);    /* the disks do not have it yet that the epoch is in force */
	assert_int_equal(count_sent(1, "dead"), 0);
	w.slow_disks = false;
	run();
	assert_int_equal(count_sent(1, "dead"), 1);
}

static void test_fenced_in_an_earlier_life(void **state)
{
	(void)state;
	world(3);
	w.fence = N(3);
	for (uint32_t id = 1; id <= 3; id++)
		boot(id);
	view(N(1, 2, 3));
	run_for(2 * BEAT);
	power_off(3);
	view(N(1, 2));
	run();
	step(1, (struct cmm_event) { .type = CMM_EV_FENCED, .node = 3, .incarnation = 1 });
	assert_int_equal(count_sent(1, "dead"), 0);
	step(1, (struct cmm_event) { .type = CMM_EV_FENCED, .node = 3, .incarnation = cmm_lost_incarnation(w.node[1].cmm, 3) });
	assert_int_equal(count_sent(1, "dead"), 1);
}

/* Among the nodes that were members last, the node with the newest configuration proposes the epoch, because its votes count. */
static void test_newest_configuration_proposes(void **state)
{
	(void)state;
	world(3);
	w.node[2].generation = 7;
	w.node[3].generation = 6;
	for (uint32_t id = 1; id <= 3; id++)
		boot(id);
	view(first_nodes(3));
	run();
	assert_int_equal(count_sent(1, "epoch"), 0);
	assert_int_equal(count_sent(2, "epoch"), 1);
	assert_int_equal(count_sent(3, "epoch"), 0);
}

/* A node that was a member last proposes, even if another node has tables with higher numbers. */
static void test_last_members_propose(void **state)
{
	(void)state;
	world(2);
	w.node[1].generation = 7;
	w.node[1].synced = 3;
	w.node[2].generation = 6;
	w.node[2].synced = 4;
	boot(1);
	boot(2);
	view(N(1, 2));
	run();
	assert_int_equal(count_sent(1, "epoch"), 0);
	assert_int_equal(count_sent(2, "epoch"), 1);
}

/* Node 1 was a member last, but it has lost a part of its configuration. */
static void test_who_lost_a_table_does_not_count(void **state)
{
	(void)state;
	world(3);
	for (uint32_t id = 1; id <= 3; id++) {
		w.node[id].synced = id == 1 ? 5 : 4;
		w.node[id].amnesia = id == 1;
		boot(id);
	}
	view(N(1, 2));
	run_for(FORMATION + 3 * BEAT);
	assert_int_equal(count_sent(0, "epoch"), 0);
	view(N(1, 2, 3));
	run();
	assert_int_equal(count_sent(1, "epoch"), 0);
	assert_int_equal(count_sent(2, "epoch"), 1);
	assert_int_equal(seen_by(1)->epoch, 1);
}

/* If some nodes were members before, a node that was never a member does not count for forming the cluster. */
static void test_formation_needs_former_members(void **state)
{
	(void)state;
	world(3);
	w.node[1].synced = 5;
	boot(1);
	view(N(1, 2));
	run_for(FORMATION + 3 * BEAT);
	assert_int_equal(count_sent(0, "epoch"), 0);
	w.node[3].synced = 4;
	boot(3);
	view(N(1, 3));
	run_for(FORMATION + 3 * BEAT);
	assert_int_equal(seen_by(1)->epoch, 1);
}

/* Node 2 was lost while the cluster formed for the first time.  When it returns, all nodes are present, so no missing node can know more. */
static void test_all_nodes_together_form(void **state)
{
	(void)state;
	world(2);
	w.node[1].synced = 1;
	boot(1);
	boot(2);
	view(N(1, 2));
	run_for(FORMATION + 3 * BEAT);
	assert_int_equal(count_sent(1, "epoch"), 1);
	assert_int_equal(seen_by(2)->epoch, 1);
}

static void test_members_remember_their_epoch(void **state)
{
	(void)state;
	formed(3);
	view(N(1, 2));
	run();
	view(N(1, 2));
	assert_int_equal(seen_by(1)->epoch, 2);
	assert_int_equal(ju_int(last_sent(1, "hello"), "synced", 0), 2);
}

/* A "stored" for another proposal does not bring this one into force.  A "hello" that shows this epoch number as already used withdraws it. */
static void test_only_this_proposal(void **state)
{
	(void)state;
	world(3);
	w.slow_disks = true;
	view(N(1, 2, 3));
	run();
	for (uint32_t from = 1; from <= 3; from++)
		deliver_text(1, from, "{\"t\":\"stored\",\"epoch\":2}");
	assert_int_equal(seen_by(1)->epoch, 0);
	deliver_text(1, 1, "{\"t\":\"hello\",\"view\":[1,2,3],\"level_min\":5,\"level_max\":5,\"incarnation\":101,\"epoch\":1}");
	assert_int_equal(ju_int(last_sent(1, "epoch"), "epoch", 0), 2);
}

/* A node that stored a withdrawn proposal must also store the next one. */
static void test_each_proposal_is_stored_by_all(void **state)
{
	(void)state;
	world(3);
	w.slow_disks = true;
	view(N(1, 2, 3));
	run();
	written(3, NULL);
	run();
	assert_int_equal(ju_int(last_sent(3, "stored"), "epoch", 0), 1);
	for (uint32_t to = 1; to <= 3; to++)
		deliver_text(to, 2, "{\"t\":\"hello\",\"view\":[1,2,3],\"level_min\":5,\"level_max\":5,\"incarnation\":201,\"epoch\":1}");
	run();
	assert_int_equal(ju_int(last_sent(2, "epoch"), "epoch", 0), 2);
	written(1, NULL);
	written(2, NULL);
	run();
	assert_int_equal(seen_by(1)->epoch, 0);
	written(3, NULL);
	run();
	for (uint32_t id = 1; id <= 3; id++)
		assert_int_equal(seen_by(id)->epoch, 2);
}

/* With fencing required, the end of the lease is not enough to declare a node dead, because the whole machine may be frozen. */
static void test_dead_when_fenced_only(void **state)
{
	(void)state;
	world(3);
	w.fence = N(3);
	w.fence_required = true;
	for (uint32_t id = 1; id <= 3; id++)
		boot(id);
	view(N(1, 2, 3));
	run_for(2 * BEAT);
	power_off(3);
	view(N(1, 2));
	run_for(100 * LEASE);
	assert_int_equal(seen_by(1)->lost, N(3));
	assert_int_equal(count_sent(0, "dead"), 0);
	step(1, (struct cmm_event) { .type = CMM_EV_FENCED, .node = 3, .how = "x",
				     .incarnation = cmm_lost_incarnation(w.node[1].cmm, 3) });
	run();
	assert_int_equal(count_sent(1, "dead"), 1);
	assert_int_equal(seen_by(1)->lost, 0);
}

/* Node 1 joins node 3 in an epoch without node 2, and sends `stopped`, so node 3 will declare node 2 dead.  Before node 1 is ready, it
 * meets node 2, whose lease still runs.  Node 1 must not renew that lease. */
static void test_joiner_renews_no_lease_of_a_lost_node(void **state)
{
	(void)state;
	formed(3);
	power_off(1);
	view(N(2, 3));
	run_for(1000);
	boot(1);
	run_for(1000);
	w.no_sync = true;
	view(N(1, 3));
	run_for(LEASE - 2 * MARGIN);
	assert_int_equal(seen_by(1)->members, N(1, 3));
	assert_int_equal(seen_by(3)->lost, N(2));
	assert_string_equal(w.node[2].panic, "");
	view(N(1, 2));
	run();
	expect_panic(2, "CMM: The cluster went on without this node, whose epoch is 2 (node 1 has epoch 3)");
}

/* Only node 1 has delivered the last `stored` of an epoch, and node 2 is a member of that epoch.  So node 2 must not panic. */
static void test_joiner_ends_no_member_of_its_epoch(void **state)
{
	(void)state;
	formed(3);
	power_off(1);
	power_off(3);
	boot(1);
	w.no_sync = w.slow_disks = true;
	view(N(1, 2));
	run_for(4 * BEAT);
	w.deaf = true;
	written(1, NULL);
	written(2, NULL);
	deliver(1, 1, last_sent(1, "stored"));
	deliver(1, 2, last_sent(2, "stored"));
	assert_int_equal(seen_by(1)->epoch, 2);
	assert_int_equal(seen_by(2)->epoch, 1);
	w.deaf = w.slow_disks = false;
	json_array_clear(w.log);
	view(N(1, 2));
	run();
	assert_string_equal(w.node[2].panic, "");
	assert_int_equal(seen_by(2)->epoch, 3);
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_dead_by_lease), T(test_dead_when_all_have_stopped), T(test_dead_at_once_when_it_left), T(test_leaving_counts_for_one_life),
		T(test_left_and_back_in_one_view), T(test_left_and_never_missed), T(test_left_before_ready),
		T(test_leaving_node_does_not_become_ready),
		T(test_next_president_announces), T(test_lost_node_is_back), T(test_absent_at_formation_is_lost),
		T(test_who_stood_still_declares_nobody_dead),
		T(test_joiner), T(test_joiner_renews_no_lease_of_a_lost_node), T(test_joiner_ends_no_member_of_its_epoch),
		T(test_ready_comes_too_late), T(test_president_stays), T(test_snapshot), T(test_joins_twice),
		T(test_who_asks_first),
		T(test_nobody_is_declared_dead_before_the_epoch), T(test_fenced_in_an_earlier_life),
		T(test_newest_configuration_proposes), T(test_last_members_propose),
		T(test_who_lost_a_table_does_not_count), T(test_formation_needs_former_members),
		T(test_all_nodes_together_form), T(test_members_remember_their_epoch),
		T(test_only_this_proposal),
		T(test_each_proposal_is_stored_by_all), T(test_dead_when_fenced_only),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
