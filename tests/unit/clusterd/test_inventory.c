/* The disks that the members report, and reboot_on_path_failure. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "core/dev/disktable.h"
#include "core/dev/unclaimed.h"
#include "engine_world.h"

#define WAIT_MS 15000

/* devd of the node reports a shared disk.  fault "": the disk works. */
static void report(uint32_t id, const char *fault)
{
	json_t *request = ju_pack("{ss,ss,ss}", "core", "inventory", "name", "", "op", "watch");
	json_t *result = ju_pack("{ss,s[{ss,ss,ss,ss,ss,ss}]}", "result", "ok", "disks", "name", "sdb", "path", "/dev/sdb", "type", "nvme", "id",
				 "naa.6001405aaaaaaaaa", "size", "1000", "fault", fault);
	struct engine_update u;

	engine_device(w.engine[id], at(id), request, result, &u);
	json_decref(request);
	json_decref(result);
	take(id, &u);
	run_for(10);
}

/* All nodes have the disk d1, and reboot when they have lost it. */
static void world_with_paths(unsigned nodes)
{
	world_with_a_disk(nodes);
	for (uint32_t id = 1; id <= nodes; id++) {
		_cleanup_free_ char *name = xasprintf("n%u", id);

		report(id, "");
		assert_string_equal(ask(ju_pack("{ss,ss,s{ss}}", "op", "node_set", "node", name, "props", "reboot_on_path_failure", "enabled")), "");
	}
	assert_string_equal(ask(ju_pack("{ss}", "op", "disk_populate")),
			    "d2 is not fenced: it is not a SCSI disk, so give the nodes fence agents (clnode set)");
	assert_int_equal(disktable_nodes(ccr_table(engine_ccr(w.engine[1]), DISKTABLE), ccr_table(engine_ccr(w.engine[1]), "infrastructure"), 2),
			 ((nodeset)1 << nodes) - 1);
}

static unsigned rebooted(void)
{
	unsigned n = 0;

	for (uint32_t id = 1; id <= NODES; id++)
		n += strstr(w.panic[id], "reboot_on_path_failure") != NULL;
	return n;
}

static void test_all_members_know_all_disks(void **state)
{
	(void)state;
	world_with_paths(3);
	FOR_EACH_UP(id) {
		const struct inventory *inventory = engine_inventory(w.engine[id]);

		for (uint32_t node = 1; node <= 3; node++)
			assert_non_null(inventory_find(inventory, node, "/dev/sdb"));
		assert_int_equal(engine_digest(w.engine[id]), engine_digest(w.engine[1]));
	}
	power_off(3);
	view(N12);
	run_for(2000);
	assert_null(inventory_report(engine_inventory(w.engine[1]), 3));
}

static void report_everywhere(void)
{
	for (uint32_t id = 1; id <= 3; id++)
		report(id, "");
	run_for(3000);
}

/* With fencing_policy=required, an unfenced disk in the table of disks would stop each takeover. */
static void test_a_new_disk_gets_only_a_name(void **state)
{
	uint64_t generation;

	(void)state;
	world_with_a_policy(3, "required");
	generation = ccr_table_gen(engine_ccr(w.engine[1]), DISKTABLE);
	report_everywhere();
	FOR_EACH_UP(id) {
		struct disk_tables tables = disk_tables_of(engine_ccr(w.engine[id]));

		assert_int_equal(disktable_nodes(tables.unclaimed, tables.infrastructure, disktable_find(tables.unclaimed, "d2")), ALL);
		assert_int_equal(ccr_table_gen(engine_ccr(w.engine[id]), DISKTABLE), generation);
	}
	assert_string_equal(ask(ju_pack("{ss,ss}", "op", "disk_remove", "name", "d2")), "disk d2 is not claimed; first: cldevice populate d2");
}

static void test_a_node_without_its_disks_reboots(void **state)
{
	(void)state;
	world_with_paths(3);
	report(3, "no answer");
	run_for(WAIT_MS - 1000);
	assert_int_equal(rebooted(), 0);
	run_for(2000);
	assert_int_equal(rebooted(), 1);
	assert_non_null(strstr(w.panic[3], "All monitored disk paths of this node have failed"));
}

static void test_a_short_fault_does_not_matter(void **state)
{
	(void)state;
	world_with_paths(3);
	report(3, "no answer");
	run_for(WAIT_MS - 1000);
	report(3, "");
	report(3, "no answer");
	run_for(WAIT_MS - 1000);
	assert_int_equal(rebooted(), 0);
}

/* The storage has failed, not a path.  The last node notices it much later than the first. */
static void test_no_node_reboots_when_all_have_lost_the_disk(void **state)
{
	(void)state;
	world_with_paths(3);
	report(1, "no answer");
	run_for(5000);
	report(2, "no answer");
	run_for(9000);
	report(3, "no answer");
	run_for(4 * WAIT_MS);
	assert_int_equal(rebooted(), 0);
}

/* Two nodes of three have lost their disks.  If both rebooted, the third would have no quorum. */
static void test_the_rest_keeps_its_quorum(void **state)
{
	(void)state;
	world_with_paths(3);
	report(2, "no answer");
	report(3, "no answer");
	run_for(3 * WAIT_MS);
	assert_int_equal(rebooted(), 1);
}

/* A node that never had its disks does not reboot for ever. */
static void test_no_second_reboot(void **state)
{
	(void)state;
	world_with_paths(3);
	power_off(3);
	view(N12);
	run_for(2000);
	boot(3);
	view(ALL);
	run_for(2000);
	report(3, "no answer");
	run_for(3 * WAIT_MS);
	assert_int_equal(rebooted(), 0);
}

int main(void)
{
#define T(fn) cmocka_unit_test_teardown(fn, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_all_members_know_all_disks), T(test_a_node_without_its_disks_reboots), T(test_a_short_fault_does_not_matter),
		T(test_no_node_reboots_when_all_have_lost_the_disk), T(test_the_rest_keeps_its_quorum), T(test_no_second_reboot),
		T(test_a_new_disk_gets_only_a_name),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
