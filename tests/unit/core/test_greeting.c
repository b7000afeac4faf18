/* Nodes with different software: which of them go on, and what the others say. */
#include "cmm_world.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static bool supports(const struct cmm_greeting *g, uint32_t level)
{
	return g->level_min <= level && level <= g->level_max;
}

static bool have_common_level(const struct cmm_greeting *g, nodeset nodes, uint32_t lowest)
{
	for (uint32_t level = lowest; level <= 3; level++) {
		bool all = true;

		FOR_EACH(id, nodes)
			all &= supports(&g[id], level);
		if (all)
			return true;
	}
	return false;
}

static void check_choice(const struct cmm_greeting *g, nodeset nodes)
{
	nodeset kept = cmm_compatible(g, nodes), members = 0;
	uint32_t stored = 0;

	FOR_EACH(id, nodes) {
		members |= g[id].ready ? node_bit(id) : 0;
		if (g[id].level > stored)
			stored = MIN(g[id].level, g[id].level_max);
	}
	assert_true(kept && have_common_level(g, kept, 0));
	assert_true(cmm_compatible(g, kept) == kept); /* the smaller view ends no further node */
	if (have_common_level(g, members, 0))
		assert_true((kept & members) == members);
	if (have_common_level(g, nodes, members ? 0 : stored))
		assert_true(kept == nodes);
}

/* All views of up to four nodes, over four releases, with each stored level, as members and as joiners. */
static void test_every_view(void **state)
{
	static const struct cmm_greeting kinds[] = {
		{ .level_min = 0, .level_max = 0 },
		{ .level_min = 1, .level_max = 1 },
		{ .level_min = 1, .level_max = 2, .level = 1 },
		{ .level_min = 1, .level_max = 2, .level = 2 },
		{ .level_min = 2, .level_max = 3, .level = 2 },
		{ .level_min = 2, .level_max = 3, .level = 3 },
	};
	const size_t choices = 2 * ARRAY_SIZE(kinds);

	(void)state;
	for (size_t n = 1, views = choices; n <= 4; n++, views *= choices)
		for (size_t view = 0; view < views; view++) {
			struct cmm_greeting g[5] = { 0 };

			for (size_t id = 1, rest = view; id <= n; id++, rest /= choices) {
				g[id] = kinds[rest % choices / 2];
				g[id].ready = rest % 2;
				if (g[id].ready)
					g[id].level_min = MAX(g[id].level_min, g[id].level);
			}
			check_choice(g, first_nodes((uint32_t)n));
		}
}

static void install(uint32_t id, uint32_t level_min, uint32_t level_max, uint32_t stored)
{
	w.node[id].level_min = level_min;
	w.node[id].level_max = level_max;
	w.node[id].level = stored;
	boot(id);
}

static void expect_waiting(uint32_t id, const char *text)
{
	_cleanup_free_ char *waiting = cmm_waiting_for(w.node[id].cmm);

	if (!waiting || !strstr(waiting, text))
		fail_msg("node %u waits for \"%s\", not \"%s\"", id, waiting, text);
}

static void test_mixed_levels_form_at_the_old_one(void **state)
{
	(void)state;
	world(3);
	install(3, 5, 5, 5);
	view(N(1, 2, 3));
	run_for(1000);
	assert_true(seen_by(1)->ready == N(1, 2, 3));
	assert_int_equal(seen_by(1)->level, 5);
	assert_int_equal(cmm_level(w.node[1].cmm), 5);
}

static void test_the_old_release_is_excluded_after_the_commit(void **state)
{
	(void)state;
	world(3);
	install(1, 1, 1, 2);
	install(2, 1, 2, 2);
	install(3, 1, 2, 1); /* the commit has not reached its disk */
	view(N(1, 2, 3));
	run_for(FORMATION + 1000);
	assert_true(seen_by(2)->ready == N(2, 3));
	assert_true(cmm_excluded(w.node[3].cmm) == N(1));
	assert_true(cmm_ignores(w.node[2].cmm, 1));
	assert_true(w.node[1].withdrawn);
	assert_true(noted("Node 1 is excluded"));
	view(N(1, 2, 3));
	run();
	assert_int_equal(ju_int(last_sent(2, "hello"), "level_min", 0), 2);
}

static void test_members_go_before_a_newer_joiner(void **state)
{
	(void)state;
	world(3);
	view(N(1, 2));
	run_for(FORMATION + 1000);
	install(3, 11, 12, 11);
	view(N(1, 2, 3));
	run_for(1000);
	assert_true(cmm_in_force(w.node[1].cmm));
	assert_true(seen_by(1)->members == N(1, 2));
	assert_true(w.node[3].withdrawn);
	expect_waiting(3, "only from the last release");

	install(3, 1, 5, 5);
	view(N(1, 2, 3));
	run_for(1000);
	assert_true(seen_by(1)->ready == N(1, 2, 3));
	assert_true(cmm_excluded(w.node[1].cmm) == 0);
}

static void test_old_tables_keep_a_node_from_the_last_release(void **state)
{
	world(3);
	install(1, 1, 5, 3);
	install(2, 1, 5, 3);
	view(N(1, 2));
	run_for(FORMATION + 1000);
	install(3, 0, 0, 3);
	view(N(1, 2, 3));
	run_for(1000);
	assert_true(cmm_in_force(w.node[1].cmm) && seen_by(1)->members == N(1, 2));
	assert_true(w.node[3].withdrawn);
	expect_waiting(3, "scversions -c");
}

static void hear(uint32_t to, uint32_t from, const char *text)
{
	_cleanup_json_ json_t *m = json_loads(text, 0, NULL);

	deliver(to, from, m);
}

/* The hello is one of 3fc49cf. */
static void test_a_joiner_withdraws_from_the_first_release(void **state)
{
	(void)state;
	world(2);
	power_off(2);
	view(N(1, 2));
	run();
	hear(1, 2,
	     "{\"t\":\"hello\",\"v\":1,\"lv\":[1,1],\"inc\":5,\"epoch\":3,\"ready\":true,\"view\":[1,2]}");
	assert_true(w.node[1].withdrawn);
	expect_waiting(1, "node 2 runs release unknown (commit unknown, level 0)");
	expect_waiting(1, "cluster shutdown");
}

static void test_an_unreadable_hello_is_not_waited_for(void **state)
{
	(void)state;
	world(3);
	power_off(3);
	view(N(1, 2, 3));
	run();
	for (uint32_t to = 1; to <= 2; to++)
		hear(to, 3,
		     "{\"t\":\"hello\",\"release\":\"9\",\"commit\":\"x\",\"level_min\":1,\"level_max\":5,"
		     "\"ready\":false,\"view\":[1,2,3]}");
	run_for(FORMATION + 1000);
	assert_true(seen_by(1)->ready == N(1, 2));
}

/* Other releases rely on these names. */
static void test_a_hello_begins_with_the_greeting(void **state)
{
	static const char *const keys[] = { "t",	 "v",	  "release", "commit", "level_min",
					    "level_max", "level", "ready",   "view",   "ring" };
	void *at;

	(void)state;
	world(2);
	install(1, 1, 2, 1);
	view(N(1));
	at = json_object_iter(last_sent(1, "hello"));
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++, at = json_object_iter_next(last_sent(1, "hello"), at))
		assert_string_equal(json_object_iter_key(at), keys[i]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_every_view),
		cmocka_unit_test_teardown(test_mixed_levels_form_at_the_old_one, world_done),
		cmocka_unit_test_teardown(test_the_old_release_is_excluded_after_the_commit, world_done),
		cmocka_unit_test_teardown(test_members_go_before_a_newer_joiner, world_done),
		cmocka_unit_test_teardown(test_old_tables_keep_a_node_from_the_last_release, world_done),
		cmocka_unit_test_teardown(test_a_joiner_withdraws_from_the_first_release, world_done),
		cmocka_unit_test_teardown(test_an_unreadable_hello_is_not_waited_for, world_done),
		cmocka_unit_test_teardown(test_a_hello_begins_with_the_greeting, world_done),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
