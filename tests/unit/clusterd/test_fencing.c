/* Shared disks: the keys on them, and when a lost node can no longer write to them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "core/dev/fencing.h"
#include "engine_world.h"

#define TAKEOVER 640

static nodeset lost_for(uint32_t id) { return cmm_membership(engine_cmm(w.engine[id]))->lost; }

/* Waits until `node` is no longer lost for node 1, or until the time is over. */
static void wait_for_death(uint32_t node, unsigned ms)
{
	for (unsigned i = 0; i < ms && nodeset_has(lost_for(1), node); i += 10)
		run_for(10);
}

/* Returns the time after which the lease of a crashed node has ended. */
static unsigned lease_ms(void)
{
	struct cmm_timers t;

	assert_int_equal(cmm_timers_derive(TAKEOVER, false, &t, NULL), 0);
	return t.lease_ms + t.margin_ms;
}

/* The disk is taken only after the lease has ended.  Until then the lost node could register its key again and write. */
static void test_a_disk_is_taken_before_a_node_is_dead(void **state)
{
	(void)state;
	world_with_a_disk(3);
	power_off(3);
	w.held = N12;
	view(N12);
	run_for(lease_ms() / 2);
	assert_int_equal(w.keys, ALL);
	run_for(lease_ms() / 2 + 100);
	assert_int_equal(lost_for(1), node_bit(3));     /* the lease has ended, but the disk is not taken yet */
	w.held = node_bit(1);
	disk_acts(2);
	run_for(20);
	assert_int_equal(w.keys, N12);                  /* one node that takes the disk is enough */
	assert_int_equal(fencing_disk(engine_fencing(w.engine[1]), "d1").good, N12);
	assert_int_equal(lost_for(1), 0);
}

/* Nodes 4 and 5 are lost in one view, but the lease of node 5 lasts longer.  Its key returns meanwhile and must be removed again. */
static void test_a_disk_is_taken_for_each_node(void **state)
{
	(void)state;
	world_with_a_disk(5);
	power_off(4);
	run_for(400);
	power_off(5);
	view(ALL);
	run_for(10);
	assert_int_equal(lost_for(1), node_bit(4) | node_bit(5));
	wait_for_death(4, 2000);
	assert_int_equal(lost_for(1), node_bit(5));
	assert_int_equal(w.keys, ALL);
	w.keys |= node_bit(5);
	wait_for_death(5, 2000);
	assert_int_equal(lost_for(1), 0);
	assert_int_equal(w.keys, ALL);
}

static void test_the_disk_is_named(void **state)
{
	(void)state;
	world_with_a_disk(3);
	w.keep = "dead";
	power_off(3);
	view(N12);
	run_for(TAKEOVER + 100);
	assert_int_equal(json_array_size(w.kept), 2);           /* both members delivered it */
	assert_string_equal(ju_str(json_array_get(w.kept, 0), "how", ""), "lease");
	assert_string_equal(ju_str(json_array_get(w.kept, 0), "by", ""), "d1");
}

static void test_hanging_disk_times_out(void **state)
{
	(void)state;
	world_with_a_disk(3);
	power_off(3);
	w.held = N12;
	view(N12);
	run_for(TAKEOVER + lease_ms() / 2);
	assert_int_equal(lost_for(1), node_bit(3));
	wait_for_death(3, TAKEOVER);
	assert_int_equal(lost_for(1), 0);
}

/* The ring breaks after the president has requested the disk.  The president of the next epoch requests it again. */
static void test_request_lost_with_its_ring(void **state)
{
	(void)state;
	world_with_a_disk(3);
	power_off(3);
	w.held = N12;
	view(N12);
	run_for(lease_ms() + 100);
	view(N12);
	w.held = 0;
	disk_acts(1);
	disk_acts(2);
	wait_for_death(3, TAKEOVER / 2);
	assert_int_equal(lost_for(1), 0);
	assert_int_equal(w.keys, N12);
}

/* Each president numbers its requests from 1.  The late answer to the first request of node 1 is none to the first request of node 2. */
static void test_take_of_an_earlier_president(void **state)
{
	const nodeset rest = node_bit(2) | node_bit(3) | node_bit(4);

	(void)state;
	world_with_a_disk(5);
	power_off(5);
	w.held = node_bit(2);
	view(rest | node_bit(1));
	run_for(lease_ms() + 100);
	assert_int_equal(w.keys, rest | node_bit(1));
	power_off(1);
	w.held = rest;
	view(rest);
	run_for(lease_ms() + 100);
	disk_acts(2);
	run_for(20);
	assert_int_equal(w.keys, rest | node_bit(1));
	assert_int_equal(lost_for(2), node_bit(1));
	disk_acts(2);
	run_for(20);
	assert_int_equal(w.keys, rest);
	assert_int_equal(lost_for(2), 0);
}

/* The request to take the disk is not delivered yet, so the time-out of the disk must not run. */
static void test_timeout_begins_with_the_request(void **state)
{
	json_t *entry;
	size_t i;

	(void)state;
	world_with_a_disk(3);
	power_off(3);
	view(N12);
	run_for(lease_ms() / 2);
	w.log_stands = true;
	run_for(lease_ms() + 3 * TAKEOVER);
	json_array_foreach(w.log, i, entry)
		assert_string_not_equal(ju_str(json_array_get(entry, 1), "t", ""), "dead");
	w.log_stands = false;
	run_for(50);
	assert_int_equal(lost_for(1), 0);
	assert_int_equal(w.keys, N12);
}

/* Node 3 was frozen for a while.  When it checks the disk again, its key is gone. */
static void test_reservation_conflict(void **state)
{
	(void)state;
	world_with_a_disk(3);
	w.held = node_bit(3);
	run_for(2500);
	assert_int_equal(json_array_size(w.held_work[3]), 1);
	w.keys = N12;
	view(node_bit(1) | node_bit(3));                /* the new membership is not agreed yet */
	disk_acts(3);
	assert_non_null(strstr(w.panic[3], "Reservation Conflict on shared disk d1"));
}

/* The old key of a node on the disk may belong to a session that has ended. */
static void test_booted_node_registers_its_key_again(void **state)
{
	(void)state;
	world_with_a_disk(3);
	power_off(3);
	view(N12);
	run_for(100);
	boot(3);
	w.held = node_bit(3);
	view(ALL);
	run_for(TAKEOVER);
	assert_string_equal(ju_str(json_array_get(w.held_work[3], 0), "op", ""), "register");
	w.held = 0;
	disk_acts(3);
	run_for(TAKEOVER);
	FOR_EACH_UP(id)
		assert_int_equal(engine_digest(w.engine[id]), engine_digest(w.engine[1]));
}

static void test_required_waits_for_a_hanging_disk(void **state)
{
	(void)state;
	world_with_a_policy(3, "required");
	power_off(3);
	w.held = N12;
	view(N12);
	run_for(20 * TAKEOVER);
	assert_int_equal(lost_for(1), node_bit(3));
	w.held = 0;
	disk_acts(1);
	disk_acts(2);
	wait_for_death(3, TAKEOVER);
	assert_int_equal(lost_for(1), 0);
	assert_int_equal(w.keys, N12);
}

static void test_required_warns_of_lost_fencing(void **state)
{
	(void)state;
	world_with_a_policy(3, "required");
	assert_non_null(strstr(ask(ju_pack("{ss,ss,s{ss}}", "op", "disk_set", "name", "d1", "props", "default_fencing", "nofencing")),
			       "needs a way to fence node n1"));
	assert_int_equal(ju_int(w.answer, "code", -1), 0);
}

static void test_a_member_whose_key_is_removed_panics(void **state)
{
	(void)state;
	world_with_a_policy(3, "lease");
	w.keys = N12;
	run_for(2500);
	assert_non_null(strstr(w.panic[3], "Reservation Conflict on shared disk d1"));
	assert_int_equal(w.keys, N12);
}

static void test_a_disk_that_loses_all_keys_ends_no_node(void **state)
{
	(void)state;
	world_with_a_policy(3, "lease");
	w.held = node_bit(2) | node_bit(3);             /* they find the key of node 1, and not their own */
	w.keys = 0;
	run_for(2500);
	assert_int_equal(w.keys, node_bit(1));
	w.held = 0;
	disk_acts(2);
	disk_acts(3);
	run_for(2500);
	for (uint32_t id = 1; id <= 3; id++)
		assert_string_equal(w.panic[id], "");
	assert_int_equal(w.keys, ALL);
}

/* The request of node 2 to remove the key of node 3 is carried out long after node 3 has come back. */
static void test_a_late_take_ends_no_node(void **state)
{
	(void)state;
	world_with_a_policy(3, "lease");
	power_off(3);
	view(N12);
	while (!json_array_size(w.held_work[2]) || !streq(ju_str(json_array_get(w.held_work[2], 0), "op", ""), "take")) {
		disk_acts(2);
		w.held = node_bit(2);
		run_for(10);
	}
	boot(3);
	view(ALL);
	run_for(10000);
	assert_int_equal(w.keys, ALL);
	w.held = 0;
	disk_acts(2);
	assert_int_equal(w.keys, N12);
	run_for(2500);
	assert_string_equal(w.panic[3], "");
	assert_int_equal(w.keys, ALL);
}

/* ---- SCSI-2: nodes 2 and 3 have the disk ---- */

static void lose_node_3(void)
{
	world_with_scsi2(0);
	power_off(3);
	view(N12);
	run_for(TAKEOVER + 100);
	assert_int_equal(lost_for(1), 0);
	assert_int_equal(w.keys, node_bit(2));
}

static void test_scsi2_is_reserved_between_lease_and_death(void **state)
{
	(void)state;
	world_with_scsi2(0);
	power_off(3);
	view(N12);
	run_for(lease_ms() / 2);
	assert_int_equal(w.keys, N23);
	w.held = node_bit(2);
	run_for(lease_ms() / 2 + 100);
	assert_int_equal(lost_for(1), node_bit(3));
	w.held = 0;
	disk_acts(2);
	run_for(20);
	assert_int_equal(w.keys, node_bit(2));
	assert_int_equal(lost_for(1), 0);
}

static void test_scsi2_is_released_for_a_member(void **state)
{
	(void)state;
	lose_node_3();
	boot(3);
	view(ALL);
	run_for(TAKEOVER);
	assert_int_equal(w.keys, N23);
	assert_int_equal(fencing_disk(engine_fencing(w.engine[1]), "d1").good, N23);
	run_for(10000);
	assert_int_equal(w.keys, N23);
	assert_int_equal(w.resets, 0);
}

static void test_scsi2_is_reset_if_the_holder_does_not_release(void **state)
{
	(void)state;
	lose_node_3();
	w.held = node_bit(2);
	boot(3);
	view(ALL);
	run_for(1500);
	assert_int_equal(w.keys, node_bit(2));
	run_for(2000);
	assert_int_equal(w.keys, N23);
	assert_int_equal(w.resets, 1);
}

static void test_scsi2_is_reserved_again_after_a_reset(void **state)
{
	(void)state;
	lose_node_3();
	w.keys = N23;
	run_for(2100);
	assert_int_equal(w.keys, node_bit(2));
	assert_int_equal(w.resets, 0);
}

/* The disk accepts a late take of the dead node.  That must not end the survivor. */
static void test_scsi2_is_taken_back_from_a_dead_node(void **state)
{
	(void)state;
	lose_node_3();
	run_for(10000);
	w.keys = node_bit(3);
	run_for(2500);
	assert_string_equal(w.panic[2], "");
	assert_int_equal(w.keys, node_bit(2));
}

static void test_scsi2_conflict_ends_a_member(void **state)
{
	(void)state;
	world_with_scsi2(0);
	w.held = node_bit(2);
	w.keys = node_bit(2);
	run_for(2500);
	assert_non_null(strstr(w.panic[3], "Reservation Conflict on shared disk d1"));
	assert_int_equal(w.resets, 0);
}

static void test_scsi2_needs_quorum(void **state)
{
	(void)state;
	world_with_scsi2(0);
	power_off(1);
	power_off(2);
	power_off(3);
	w.keys = node_bit(2);
	boot(3);
	view(node_bit(3));
	run_for(10000);
	assert_int_equal(w.keys, node_bit(2));
	boot(1);
	view(node_bit(1) | node_bit(3));
	run_for(5000);
	assert_int_equal(w.keys, node_bit(3));
}

static void test_scsi2_is_released_when_fencing_ends(void **state)
{
	(void)state;
	lose_node_3();
	(void)ask(ju_pack("{ss,ss,s{ss}}", "op", "disk_set", "name", "d1", "props", "default_fencing", "nofencing-noscrub"));
	run_for(5000);
	assert_int_equal(w.keys, N23);
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_a_disk_is_taken_before_a_node_is_dead), T(test_a_disk_is_taken_for_each_node),
 T(test_the_disk_is_named), T(test_hanging_disk_times_out),
		T(test_request_lost_with_its_ring), T(test_timeout_begins_with_the_request),
		T(test_take_of_an_earlier_president),
		T(test_reservation_conflict), T(test_booted_node_registers_its_key_again),
		T(test_required_waits_for_a_hanging_disk), T(test_required_warns_of_lost_fencing), T(test_a_member_whose_key_is_removed_panics),
		T(test_a_disk_that_loses_all_keys_ends_no_node), T(test_a_late_take_ends_no_node),
		T(test_scsi2_is_reserved_between_lease_and_death), T(test_scsi2_is_released_for_a_member),
		T(test_scsi2_is_reset_if_the_holder_does_not_release), T(test_scsi2_is_reserved_again_after_a_reset),
		T(test_scsi2_is_taken_back_from_a_dead_node), T(test_scsi2_conflict_ends_a_member), T(test_scsi2_needs_quorum),
		T(test_scsi2_is_released_when_fencing_ends),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
