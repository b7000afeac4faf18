/* Which stops of a group drain, and in which order. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "rgm_world.h"

#define G	       "g Drain_timeout=3: a svc"
#define FOLLOWER       "g: a svc\nf Drain_timeout=3 RG_affinities=++g: b svc"
#define RESTART(nodes) "{'op':'group_restart','rg':'g','nodes':[" nodes "]}"
#define EVACUATE       "{'op':'evacuate','node':'node1'}"
#define SCALABLE       "RG_mode=SCALABLE Maximum_primaries=2 Desired_primaries=2 Nodelist=node1,node2"

static const struct {
	const char *name, *groups, *before, *request, *trace;
} cases[] = {
	{ "without the property", "g: a svc", NULL, SWITCH("g", "node2"), "a.Stop | 2:a.Start" },
	{ "switch", G, NULL, SWITCH("g", "node2"), "g.Drain | a.Stop | 2:a.Start" },
	{ "restart", G, NULL, RESTART("'node1'"), "g.Drain | a.Stop | a.Start" },
	{ "a worker restarts with its users", G "; b svc a; c svc", NULL,
	  "{'op':'resource_restart','rs':'a','node':'node1'}", "b.Stop | a.Stop | a.Start | b.Start" },
	{ "offline", G, NULL, OFF("g"), "g.Drain | a.Stop" },
	{ "evacuation", G, NULL, EVACUATE, "g.Drain | a.Stop | 2:a.Start" },
	{ "the monitors stop first", "g Drain_timeout=3: a app", NULL, OFF("g"),
	  "a.Monitor_stop | g.Drain | a.Stop" },
	{ "giveover", G, NULL, CONTROL("GIVEOVER"), "a.Stop | 2:a.Start" },
	{ "restart by a monitor", G, NULL, CONTROL("RESTART"), "a.Stop | a.Start" },
	{ "switch after a recovery", G, CONTROL("RESTART"), SWITCH("g", "node2"),
	  "g.Drain | a.Stop | 2:a.Start" },
	{ "follows a switch", FOLLOWER, NULL, SWITCH("g", "node2"),
	  "f.Drain | b.Stop | a.Stop | 2:a.Start 2:b.Start" },
	{ "follows a giveover", FOLLOWER, NULL, CONTROL("GIVEOVER"),
	  "b.Stop | a.Stop | 2:a.Start 2:b.Start" },
	{ "instances restart in turn", "g Drain_timeout=3 " SCALABLE ": a svc", NULL,
	  RESTART("'node1','node2'"), "g.Drain | a.Stop | a.Start | 2:g.Drain | 2:a.Stop | 2:a.Start" },
	{ "a user stops first", "g Drain_timeout=3: a app\nu Drain_timeout=3: b app a", NULL, EVACUATE,
	  "a.Monitor_stop b.Monitor_stop | u.Drain | b.Stop | g.Drain | a.Stop | 2:a.Start | " },
	{ "groups that use each other",
	  "g Drain_timeout=3: a app; c svc d\nu Drain_timeout=3: b app a; d svc", NULL, EVACUATE,
	  "a.Monitor_stop b.Monitor_stop | g.Drain u.Drain | b.Stop c.Stop | a.Stop d.Stop | " },
};

/* A trace that ends with a bar is only the beginning. */
static void test_cases(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const char *want = cases[i].trace, *trace;

		world_new(3, cases[i].groups);
		world_settle();
		if (cases[i].before)
			assert_int_equal(world_ask_text(1, cases[i].before).code, 0);
		(void)world_trace();
		world_expect(cases[i].name, NULL, world_ask_text(1, cases[i].request).text, "");
		trace = world_trace();
		if (text_ends_with(want, "| ") ? !text_after(trace, want) : !streq(trace, want))
			fail_msg("%s: %s", cases[i].name, trace);
		world_check_equal();
		(void)world_done(state);
	}
}

static void test_a_faulted_group_does_not_drain(void **state)
{
	world_new(3, G);
	world_settle();
	world_message(
		1, world_json("{'t':'rgm.status','id':'x','rg':'g','rs':'a','status':'FAULTED','msg':''}"));
	world_settle();
	(void)world_trace();
	assert_int_equal(world_ask_text(1, SWITCH("g", "node2")).code, 0);
	assert_string_equal(world_trace(), "a.Stop | 2:a.Start");
}

static void test_a_failed_drain_keeps_no_group_from_moving(void **state)
{
	world_new(3, G);
	world_settle();
	world_outcome("1:g.Drain", -1);
	assert_int_equal(world_ask_text(1, SWITCH("g", "node2")).code, 0);
	assert_string_equal(world_group_state("g", 2), "ONLINE");
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_cases),
		cmocka_unit_test_teardown(test_a_failed_drain_keeps_no_group_from_moving, world_done),
		cmocka_unit_test_teardown(test_a_faulted_group_does_not_drain, world_done),
	};

	return cmocka_run_group_tests_name("drain", tests, NULL, NULL);
}
