/* The two deadlines: nodes that park, and the members that wait for their data. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cmm_world.h"

#define HEARTBEAT 10000u
#define SOON	  (2 * (uint64_t)LEASE)

/* It has run for so long that the promises of its boot are over. */
static void parking_cluster(nodeset fence)
{
	world(3);
	w.fence = fence;
	w.heartbeat_ms = HEARTBEAT;
	FOR_EACH_NODE(id, N(1, 2, 3))
		boot(id);
	view(N(1, 2, 3));
	run_for(2 * (uint64_t)HEARTBEAT);
	assert_int_equal(seen_by(1)->ready, N(1, 2, 3));
}

static void cut_all_links(uint64_t ms)
{
	FOR_EACH_NODE(id, N(1, 2, 3))
		view(node_bit(id));
	run_for(ms);
}

static void lose_node_3(void)
{
	view(N(3));
	view(N(1, 2));
	run_for(SOON);
}

static void test_all_go_on_after_a_hiccup(void **state)
{
	(void)state;
	parking_cluster(0);
	cut_all_links(6000);
	FOR_EACH_NODE(id, N(1, 2, 3))
		assert_true(cmm_is_parked(w.node[id].cmm, w.now) && !w.node[id].panic[0]);
	view(N(1, 2)); /* the links come back one after the other */
	run_for(FORMATION - 500);
	assert_false(cmm_is_parked(w.node[1].cmm, w.now) || cmm_in_force(w.node[1].cmm));
	view(N(1, 2, 3));
	run_for(SOON);
	step(3, (struct cmm_event){ .type = CMM_EV_TIMER }); /* shows it the lease */
	assert_true(cmm_in_force(w.node[3].cmm) && !cmm_is_parked(w.node[3].cmm, w.now));
	assert_int_equal(seen_by(1)->ready, N(1, 2, 3));
	assert_int_equal(count_sent(0, "dead"), 0);
}

static void test_a_straggler_is_not_awaited_for_ever(void **state)
{
	(void)state;
	parking_cluster(0);
	cut_all_links(2000);
	view(N(1, 2));
	run_for(FORMATION + SOON);
	assert_int_equal(count_sent(1, "dead"), 1);
}

static void test_dead_in_two_steps(void **state)
{
	uint64_t lost_ms;

	(void)state;
	parking_cluster(0);
	lost_ms = w.now;
	lose_node_3();
	assert_true(seen_by(2)->lost == 0 && seen_by(2)->parked == N(3));
	assert_false(nodeset_has(cmm_clean(w.node[2].cmm), 3));
	assert_true(cmm_votes_settled_ms(w.node[1].cmm) > lost_ms + HEARTBEAT - SOON);
	while (!w.node[3].panic[0]) {
		assert_int_equal(seen_by(1)->parked, N(3));
		run_for(1);
	}
	expect_panic(3, "heartbeat_timeout (10000 ms)");
	assert_true(w.now > lost_ms + HEARTBEAT - SOON);
	run_until(lost_ms + HEARTBEAT + 5);
	assert_int_equal(seen_by(2)->parked, 0);
	assert_int_equal(count_sent(1, "ended"), 1);
	assert_true(nodeset_has(cmm_clean(w.node[2].cmm), 3));
}

static void test_a_new_incarnation_ends_the_wait(void **state)
{
	(void)state;
	parking_cluster(0);
	lose_node_3();
	power_off(3);
	boot(3);
	view(N(1, 2, 3));
	run_for(SOON);
	assert_true(seen_by(1)->parked == 0 && seen_by(1)->ready == N(1, 2, 3));
}

static void test_a_joiner_learns_who_is_parked(void **state)
{
	_cleanup_json_ json_t *snapshot = NULL;

	(void)state;
	parking_cluster(0);
	lose_node_3();
	snapshot = cmm_snapshot(w.node[1].cmm);
	power_off(2);
	boot(2);
	view(N(1, 2));
	run();
	assert_int_equal(cmm_restore(w.node[2].cmm, snapshot, NULL), 0);
	assert_int_equal(seen_by(2)->parked, N(3));
}

static void test_fenced_at_the_second_deadline(void **state)
{
	(void)state;
	parking_cluster(N(1, 2, 3));
	lose_node_3();
	run_for(HEARTBEAT - 2 * SOON);
	assert_int_equal(w.node[3].fence_orders, 0);
	run_for(2 * SOON);
	assert_int_equal(w.node[3].fence_orders, 1);
}

static void test_fenced_at_once_when_a_group_waits(void **state)
{
	(void)state;
	parking_cluster(N(1, 2, 3));
	lose_node_3();
	cmm_set_awaited(w.node[1].cmm, N(3));
	step(1, (struct cmm_event){ .type = CMM_EV_TIMER });
	assert_int_equal(w.node[3].fence_orders, 1);
	step(1, (struct cmm_event){ .type = CMM_EV_FENCED,
				    .node = 3,
				    .incarnation = cmm_lost_incarnation(w.node[1].cmm, 3),
				    .how = "fence_x" });
	run();
	assert_int_equal(seen_by(2)->parked, 0);
}

static void test_a_parked_president_fences_nobody(void **state)
{
	(void)state;
	parking_cluster(N(1, 2, 3));
	lose_node_3();
	assert_true(cmm_fence_wanted(w.node[1].cmm, 3, cmm_lost_incarnation(w.node[1].cmm, 3)));
	power_off(2);
	run_for(SOON);
	assert_true(cmm_in_force(w.node[1].cmm) && cmm_is_parked(w.node[1].cmm, w.now));
	assert_false(cmm_fence_wanted(w.node[1].cmm, 3, cmm_lost_incarnation(w.node[1].cmm, 3)));
}

static void test_grace(void **state)
{
	(void)state;
	assert_int_equal(cmm_grace_ms(340, 0), 0);
	assert_int_equal(cmm_grace_ms(340, 2339), 0);
	assert_int_equal(cmm_grace_ms(340, 2340), 1980);
	assert_int_equal(cmm_grace_ms(340, 10000), 9564);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(test_all_go_on_after_a_hiccup, world_done),
		cmocka_unit_test_teardown(test_a_straggler_is_not_awaited_for_ever, world_done),
		cmocka_unit_test_teardown(test_dead_in_two_steps, world_done),
		cmocka_unit_test_teardown(test_a_new_incarnation_ends_the_wait, world_done),
		cmocka_unit_test_teardown(test_a_joiner_learns_who_is_parked, world_done),
		cmocka_unit_test_teardown(test_fenced_at_the_second_deadline, world_done),
		cmocka_unit_test_teardown(test_fenced_at_once_when_a_group_waits, world_done),
		cmocka_unit_test_teardown(test_a_parked_president_fences_nobody, world_done),
		cmocka_unit_test(test_grace),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
