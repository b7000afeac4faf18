/* Which groups are frozen while the server of a cluster file system is away, and for how long. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "rgm_world.h"

#define GROUPS                                                \
	"fs Nodelist=node2,node3: server cfs\n"               \
	"g Nodelist=node1: a svc\n"                           \
	"free Nodelist=node1 Global_resources_used=: b svc\n" \
	"linked Nodelist=node1 RG_affinities=-fs: c svc\n"    \
	"dependent Nodelist=node1: d svc w:server"

static void expect_frozen(const char *when, bool want)
{
	static const char *const never[] = { "fs", "free", "linked", "dependent" };
	_cleanup_json_ json_t *group = rgm_group_json(world_rgm(1), "g");

	if (rgm_is_frozen(world_rgm(1), "g") != want)
		fail_msg("%s: g is %sfrozen", when, want ? "not " : "");
	assert_string_equal(ju_str(json_object_get(group, "properties"), "RG_is_frozen", ""),
			    want ? "TRUE" : "FALSE");
	for (size_t i = 0; i < ARRAY_SIZE(never); i++)
		if (rgm_is_frozen(world_rgm(1), never[i]))
			fail_msg("%s: %s is frozen", when, never[i]);
}

static int begin(void **state)
{
	world_new(3, GROUPS);
	world_settle();
	expect_frozen("at first", false);
	return 0;
}

static void test_switch(void **state)
{
	(void)world_request(1, world_json(SWITCH("fs", "node3")));
	world_deliver();
	expect_frozen("Stop", true);
	world_wave();
	world_deliver();
	expect_frozen("Start", true);
	world_settle();
	expect_frozen("moved", false);
}

static void test_crash(void **state)
{
	world_crash(2);
	world_deliver();
	expect_frozen("lost", true);
	world_dead(2);
	world_deliver();
	expect_frozen("dead", true);
	world_settle();
	expect_frozen("taken over", false);
}

static void test_no_server_will_come(void **state)
{
	world_outcome("3:server.Start", 1);
	(void)world_ask_text(1, SWITCH("fs", "node3"));
	expect_frozen("failed start", false);
	(void)world_request(1, world_json(OFF("fs")));
	world_deliver();
	expect_frozen("going offline", false);
	world_settle();
	expect_frozen("offline", false);
}

static void test_no_node_is_left(void **state)
{
	for (uint32_t id = 2; id <= 3; id++) {
		world_crash(id);
		world_dead(id);
		world_settle();
	}
	expect_frozen("both are dead", false);
}

int main(void)
{
#define T(test) cmocka_unit_test_setup_teardown(test, begin, world_done)
	static const struct CMUnitTest tests[] = {
		T(test_switch),
		T(test_crash),
		T(test_no_server_will_come),
		T(test_no_node_is_left),
	};

	return cmocka_run_group_tests_name("freeze", tests, NULL, NULL);
}
