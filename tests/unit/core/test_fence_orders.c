/* When the president has a node fenced, and when it does not. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cmm_world.h"

#define DELAY  20000
#define MINUTE 60000

static void boot_together(nodeset nodes)
{
	FOR_EACH_NODE(id, nodes)
		boot(id);
	view(nodes);
	run_for(FORMATION + 2 * LEASE);
}

static void cluster_with_agents(bool required)
{
	world(3);
	w.fence = N(1, 2, 3);
	w.fence_required = required;
	w.startup_delay_ms = DELAY;
	boot_together(N(1, 2, 3));
	assert_int_equal(seen_by(1)->ready, N(1, 2, 3));
}

static void lose(uint32_t id, nodeset rest)
{
	power_off(id);
	view(rest);
	run_for(3 * (uint64_t)LEASE);
}

static void agent_ends(uint32_t president, uint32_t id, const char *error)
{
	step(president, (struct cmm_event){ .type = CMM_EV_FENCED,
					    .node = id,
					    .incarnation = cmm_lost_incarnation(w.node[president].cmm, id),
					    .how = "fence_x",
					    .error = error });
	run();
}

static bool is_wanted(uint32_t president, uint32_t id)
{
	return cmm_fence_wanted(w.node[president].cmm, id, cmm_lost_incarnation(w.node[president].cmm, id));
}

static void test_goes_on_after_the_lease(void **state)
{
	(void)state;
	cluster_with_agents(false);
	lose(3, N(1, 2));
	assert_int_equal(seen_by(1)->lost, 0);
	assert_int_equal(w.node[3].fence_orders, 1);
	assert_true(is_wanted(1, 3));
	agent_ends(1, 3, "no answer");
	run_for(MINUTE - 1);
	assert_int_equal(w.node[3].fence_orders, 1);
	run_for(2);
	assert_int_equal(w.node[3].fence_orders, 2);
	agent_ends(1, 3, NULL);
	assert_int_equal(count_sent(1, "dead"), 1);
	assert_true(nodeset_has(w.node[2].clean, 3));
	view(N(1, 2));
	run_for(5 * (uint64_t)MINUTE);
	assert_int_equal(w.node[3].fence_orders, 2);
}

static void test_ends_when_the_node_is_back(void **state)
{
	(void)state;
	cluster_with_agents(false);
	lose(3, N(1, 2));
	boot(3);
	view(N(1, 2, 3));
	assert_false(is_wanted(1, 3));
	run_for(5 * (uint64_t)MINUTE);
	assert_int_equal(w.node[3].fence_orders, 0);
}

static void test_next_president_goes_on(void **state)
{
	(void)state;
	cluster_with_agents(false);
	lose(3, N(1, 2));
	power_off(1);
	boot(1);
	view(N(1, 2));
	run_for(BEAT);
	assert_int_equal(seen_by(2)->president, 2);
	run_for(2 * (uint64_t)BEAT);
	assert_true(is_wanted(2, 3));
	assert_int_equal(w.node[3].fence_orders, 2);
}

static void test_left_in_order_before_a_cold_start(void **state)
{
	(void)state;
	cluster_with_agents(true);
	step(3, (struct cmm_event){ .type = CMM_EV_LEAVE });
	run();
	lose(3, N(1, 2));
	boot_together(N(1, 2));
	assert_int_equal(seen_by(1)->lost, 0);
	run_for(2 * (uint64_t)DELAY);
	assert_int_equal(w.node[3].fence_orders, 0);
}

static void test_left_and_came_back_before_a_cold_start(void **state)
{
	(void)state;
	cluster_with_agents(true);
	step(3, (struct cmm_event){ .type = CMM_EV_LEAVE });
	run();
	lose(3, N(1, 2));
	power_off(1); /* its record says that node 3 is clean */
	boot(3);
	view(N(2, 3));
	run_for(2 * (uint64_t)LEASE);
	assert_int_equal(seen_by(2)->ready, N(2, 3));
	power_off(3);
	boot_together(N(1, 2));
	assert_int_equal(seen_by(1)->lost, N(3));
}

/* Node 2 has stored an epoch with node 3, which may have come into force on node 3 alone.  The record of
 * node 1 has a higher number, but belongs to an abandoned proposal. */
static void test_the_highest_record_is_not_enough(void **state)
{
	(void)state;
	cluster_with_agents(true);
	step(3, (struct cmm_event){ .type = CMM_EV_LEAVE });
	run();
	lose(3, N(1, 2));
	w.node[2].epoch += 1;
	w.node[2].clean &= ~N(3);
	w.node[1].epoch += 2;
	boot_together(N(1, 2));
	assert_int_equal(seen_by(1)->lost, N(3));
}

/* A leaving president takes no shared disk, so it cannot know when a lost node has stopped writing. */
static void test_a_leaving_president_declares_no_death(void **state)
{
	(void)state;
	cluster_with_agents(false);
	power_off(3);
	view(N(1, 2));
	run();
	step(1, (struct cmm_event){ .type = CMM_EV_LEAVE });
	run_for(3 * (uint64_t)LEASE);
	assert_int_equal(count_sent(1, "dead"), 0);
}

static void test_old_record_does_not_count(void **state)
{
	(void)state;
	world(5);
	w.fence = N(5);
	boot_together(N(1, 2, 3, 4, 5));
	lose(4, N(1, 2, 3, 5));
	step(5, (struct cmm_event){ .type = CMM_EV_LEAVE });
	run();
	lose(5, N(1, 2, 3));
	boot(4);
	view(N(1, 2, 3, 4));
	run_for(MINUTE);
	assert_int_equal(seen_by(1)->ready, N(1, 2, 3, 4));
	assert_int_equal(w.node[5].fence_orders, 0);
}

static void test_cold_start_waits_for_a_slow_machine(void **state)
{
	(void)state;
	cluster_with_agents(true);
	power_off(3);
	boot_together(N(1, 2));
	run_for(DELAY - 3 * LEASE);
	assert_true(cmm_fencing_is_delayed(w.node[1].cmm, 3));
	assert_int_equal(w.node[3].fence_orders, 0);
	run_for(2 * (uint64_t)LEASE);
	assert_int_equal(w.node[3].fence_orders, 1);
	assert_int_equal(seen_by(1)->lost, N(3));
}

static void test_confirmed(void **state)
{
	(void)state;
	cluster_with_agents(true);
	lose(3, N(1, 2));
	step(1, (struct cmm_event){ .type = CMM_EV_CONFIRMED, .node = 2 });
	step(2, (struct cmm_event){ .type = CMM_EV_CONFIRMED, .node = 3 });
	assert_int_equal(count_sent(0, "dead") + count_sent(0, "fenced"), 0);
	step(1, (struct cmm_event){ .type = CMM_EV_CONFIRMED, .node = 3 });
	step(1, (struct cmm_event){ .type = CMM_EV_CONFIRMED, .node = 3 });
	run();
	assert_int_equal(count_sent(1, "dead") + count_sent(1, "fenced"), 1);
	assert_int_equal(seen_by(2)->lost, 0);
	assert_false(is_wanted(1, 3));
}

static void test_ready_only_when_unfenced(void **state)
{
	_cleanup_free_ char *waiting = NULL;

	(void)state;
	cluster_with_agents(false);
	lose(3, N(1, 2));
	w.unfence_error = "the switch does not answer";
	boot(3);
	view(N(1, 2, 3));
	run_for(5000);
	waiting = cmm_waiting_for(w.node[3].cmm);
	assert_string_equal(
		waiting,
		"waiting until its fence agents have unfenced this node: the switch does not answer");
	w.unfence_error = NULL;
	run_for(1000 + 2 * BEAT);
	assert_int_equal(seen_by(1)->ready, N(1, 2, 3));
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_goes_on_after_the_lease),
		T(test_ends_when_the_node_is_back),
		T(test_next_president_goes_on),
		T(test_left_in_order_before_a_cold_start),
		T(test_left_and_came_back_before_a_cold_start),
		T(test_the_highest_record_is_not_enough),
		T(test_a_leaving_president_declares_no_death),
		T(test_old_record_does_not_count),
		T(test_cold_start_waits_for_a_slow_machine),
		T(test_confirmed),
		T(test_ready_only_when_unfenced),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
