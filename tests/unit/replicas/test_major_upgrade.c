/* The property Upgrade: its text, and the steps between its phases. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "databases/core/major_upgrade.h"

static const struct major_upgrade example = { .phase = UPGRADE_SWITCHED,
					      .from = 15,
					      .to = 17,
					      .began = 1000,
					      .end = INT64_C(1) << 40,
					      .node = "a",
					      .kept = "b",
					      .identity = "7",
					      .new_bin = "/opt/a;b=c\\d" };

static void a_text_keeps_all(void **state)
{
	_cleanup_free_ char *text = upgrade_format(&example), *again = NULL;
	struct major_upgrade read;

	assert_int_equal(upgrade_parse(text, &read, NULL), 0);
	assert_string_equal(read.new_bin, example.new_bin);
	assert_int_equal(read.end, example.end);
	again = upgrade_format(&read);
	assert_string_equal(again, text);
}

static void other_texts_are_refused(void **state)
{
	static const char *const texts[] = { "x", "phase=back", "phase=;from=15;to=17;node=a;kept=b",
					     "phase=back;from=17;to=15;node=a;kept=b" };

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		struct major_upgrade read = example;

		assert_true(upgrade_parse(texts[i], &read, NULL) < 0);
		assert_int_equal(read.phase, UPGRADE_NONE);
	}
}

static void only_the_steps_of_the_diagram_pass(void **state)
{
	/* A row has the phases that may follow, in the order of the enum. */
	static const char *const allowed[] = { ".x....", "..x..x", "...x.x", "....xx", "x.....", "x....." };
	static const int versions[] = { 0, 15, 17, 17, 17, 15 };
	struct major_upgrade before = example, after = example;

	for (before.phase = 0; before.phase < UPGRADE_PHASE_COUNT; before.phase++) {
		assert_int_equal(upgrade_version(&before), versions[before.phase]);
		for (after.phase = 0; after.phase < UPGRADE_PHASE_COUNT; after.phase++)
			assert_int_equal(upgrade_check_step(&before, &after, NULL) == 0,
					 allowed[before.phase][after.phase] == 'x');
	}
}

static void a_command_that_has_missed_a_step_fails(void **state)
{
	struct major_upgrade before = example, after = example;

	after.phase = UPGRADE_BACK;
	after.end = 0; /* it has not seen the switch */
	assert_true(upgrade_check_step(&before, &after, NULL) < 0);
	before.phase = UPGRADE_CONVERTING;
	after = example;
	after.began--; /* its own upgrade was taken back, and another one has begun */
	assert_true(upgrade_check_step(&before, &after, NULL) < 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_text_keeps_all),
		cmocka_unit_test(other_texts_are_refused),
		cmocka_unit_test(only_the_steps_of_the_diagram_pass),
		cmocka_unit_test(a_command_that_has_missed_a_step_fails),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
