/* What an engine does while its node is parked and afterwards, and how long the others wait for it. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "engine_world.h"

#define TAKEOVER  640
#define HEARTBEAT 5000

static json_t *switch_to(const char *node)
{
	return ju_pack("{ss, ss, s[s]}", "op", "group_switch", "rg", "g", "nodes", node);
}

static void serve_on_3(const char *takeover_after)
{
	world_that_parks(HEARTBEAT);
	assert_string_equal(ask(ju_pack("{ss, ss, s{ss}}", "op", "group_change", "rg", "g", "props",
					"Takeover_after", takeover_after)),
			    "");
	assert_string_equal(ask(switch_to("n3")), "");
	w.runs = 0;
}

static void cut_off_3(void)
{
	w.unheard = node_bit(3);
	view(node_bit(3));
	view(N12);
}

static void heal(void)
{
	w.unheard = 0;
	view(ALL);
	run_for(TAKEOVER);
}

static void test_without_data_it_rejoins(void **state)
{
	(void)state;
	serve_on_3("Auto");
	cut_off_3();
	run_for(TAKEOVER + 100);
	assert_int_equal(w.runs, 1);
	heal();
	assert_int_equal(w.rejoined, node_bit(3));
	assert_string_equal(w.panic[3], "");
}

/* A new incarnation would end the wait of the others, while this kernel still holds the data. */
static void test_with_data_it_panics(void **state)
{
	(void)state;
	serve_on_3("Heartbeat_timeout");
	cut_off_3();
	run_for(TAKEOVER + 100);
	heal();
	assert_int_equal(w.rejoined, 0);
	assert_string_not_equal(w.panic[3], "");
}

static void test_data_is_taken_over_after_the_second_deadline(void **state)
{
	(void)state;
	serve_on_3("Heartbeat_timeout");
	power_off(3);
	view(N12);
	run_for(HEARTBEAT - TAKEOVER);
	assert_int_equal(w.runs, 0);
	run_for(2 * (uint64_t)TAKEOVER);
	assert_int_equal(w.runs, 1);
}

/* The log still reaches node 3, but its beats do not. */
static void test_methods_wait_for_the_lease(void **state)
{
	(void)state;
	serve_on_3("Auto");
	w.unheard = node_bit(3);
	while (!cmm_is_parked(engine_cmm(w.engine[3]), w.now))
		run_for(10);
	request(1, switch_to("n1"));
	run_for(50);
	assert_int_equal(w.runs, 0);
	w.unheard = 0;
	run_for(TAKEOVER);
	assert_int_equal(w.runs, 2);
}

/* The take could reach the disk after node 2 has reserved it, and the disk would obey. */
static void test_it_panics_while_it_takes_a_scsi2_disk(void **state)
{
	(void)state;
	world_with_scsi2(HEARTBEAT);
	assert_string_equal(ask(ju_pack("{ss, ss, s{ss}}", "op", "group_change", "rg", "g", "props",
					"Takeover_after", "Heartbeat_timeout")),
			    "");
	assert_string_equal(ask(switch_to("n3")), "");
	power_off(2);
	view(node_bit(1) | node_bit(3));
	for (unsigned ms = 0; !streq(ju_str(json_array_get(w.held_work[3], 0), "op", ""), "scsi2_take");
	     ms += 10) {
		assert_true(ms < HEARTBEAT);
		disk_acts(3);
		w.held = node_bit(3);
		run_for(10);
	}
	w.unheard = node_bit(3);
	run_for(TAKEOVER + 100);
	assert_non_null(strstr(w.panic[3], "the lease ended while this node put its key on a disk"));
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_without_data_it_rejoins),
		T(test_with_data_it_panics),
		T(test_data_is_taken_over_after_the_second_deadline),
		T(test_methods_wait_for_the_lease),
		T(test_it_panics_while_it_takes_a_scsi2_disk),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
