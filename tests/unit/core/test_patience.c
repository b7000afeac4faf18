/* The rule of patience, as a table. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/macros.h"
#include "core/patience/pauses.h"
#include "core/patience/rule.h"

static const struct patience_node off = { 0, 10000, .machines_pause = true };
static const struct patience_node steady = { 3000, 10000 };
static const struct patience_node pausing = { 3000, 10000, .machines_pause = true };
static const struct patience_node lavish = { 25000, 10000, .machines_pause = true };
static const struct patience_node unparked = { 3000, 0, .machines_pause = true };
static const struct patience_node agent = { 3000, 10000, .has_fence_agent = true };
static const struct patience_node required = { 3000, 10000, .has_fence_agent = true,
					       .fencing_required = true };

static const struct patience_group kinds[] = {
	['w'] = { "web", ROLE_MOVES, 50, 60000 },
	['m'] = { "medium", ROLE_MOVES, 1950, 60000 },
	['s'] = { "slow", ROLE_MOVES, 8000, 60000 },
	['l'] = { "limited", ROLE_MOVES, 8000, 500 },
	['p'] = { "primary", ROLE_MOVES, 0, 60000, .is_primary = true },
	['k'] = { "kept", ROLE_MOVES, 50, 60000, .has_sessions = true },
	['r'] = { "replica", ROLE_SPARE, 8000, 60000, .has_sessions = true },
	['h'] = { "share", ROLE_HOLDS_UP, 8000, 60000, .has_sessions = true },
	['u'] = { "unfenced", ROLE_MOVES, 50, 60000, .has_unfenced_data = true },
	['f'] = { "fenced", ROLE_MOVES, 50, 60000, .has_fenced_disk = true },
};

static const struct {
	const struct patience_node *node;
	const char *groups;
	uint32_t ms;
	const char *cause, *group;
} rows[] = {
	{ &off, "supr", 0, "idle", "" },
	{ &steady, "", 0, "idle", "" },
	{ &steady, "r", 0, "idle", "" },
	{ &pausing, "r", 3000, "idle", "" },
	{ &pausing, "w", 50, "start", "web" },
	{ &steady, "s", 3000, "start", "slow" },
	{ &steady, "wm", 1000, "start", "medium" },
	{ &steady, "sl", 500, "limit", "limited" },
	{ &steady, "pr", 0, "start", "primary" },
	{ &pausing, "pr", 3000, "sessions", "primary" },
	{ &lavish, "p", 7500, "sessions", "primary" },
	{ &steady, "k", 50, "start", "kept" },
	{ &pausing, "k", 2400, "sessions", "kept" },
	{ &pausing, "h", 0, "holds_up", "share" },
	{ &pausing, "hp", 1500, "sessions", "primary" },
	{ &steady, "ur", 7500, "deadline", "unfenced" },
	{ &steady, "uw", 3000, "deadline", "unfenced" },
	{ &steady, "f", 50, "start", "fenced" },
	{ &pausing, "f", 3000, "reboot", "fenced" },
	{ &unparked, "w", 3000, "reboot", "web" },
	{ &agent, "w", 50, "start", "web" },
	{ &agent, "u", 3000, "reboot", "unfenced" },
	{ &required, "", 3000, "reboot", "" },
};

static void test_the_rule(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct patience_group groups[4];
		struct patience got;
		size_t n = 0;

		for (const char *kind = rows[i].groups; *kind; kind++)
			groups[n++] = kinds[(size_t)*kind];
		got = patience_of(rows[i].node, groups, n);
		if (got.ms != rows[i].ms || !streq(patience_cause_names[got.cause], rows[i].cause) ||
		    !streq(got.group ?: "", rows[i].group))
			fail_msg("row %zu: %u ms, %s, %s", i, got.ms, patience_cause_names[got.cause],
				 got.group ?: "");
	}
}

static void test_a_pause_counts_for_30_days(void **state)
{
	const int64_t day_ms = 86400000;
	const struct pauses none = { 0 }, one = { .last_ms = 100 * day_ms };

	assert_false(pauses_are_recent(&none, day_ms));
	assert_true(pauses_are_recent(&one, 130 * day_ms - 1));
	assert_false(pauses_are_recent(&one, 130 * day_ms));
	assert_false(pauses_are_recent(&one, day_ms));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_the_rule),
					    cmocka_unit_test(test_a_pause_counts_for_30_days) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
