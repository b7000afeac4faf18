/* Names that a node has looked up. */
#include "output_text.h"

#include "storage/cfs/names.h"

static void test_names(void **state)
{
	struct names *names = names_new();
	struct file_handle_wire handle = { .file = 7, .length = 8 }, found;
	char name[16];

	(void)state;
	assert_int_equal(names_find(names, 1, "a", &found), NAMES_UNKNOWN);
	names_put(names, 1, "a", &handle);
	names_put(names, 1, "b", NULL);
	names_put(names, 2, "a", NULL);
	assert_int_equal(names_find(names, 1, "a", &found), NAMES_PRESENT);
	assert_int_equal(found.file, 7);
	assert_int_equal(names_find(names, 1, "b", &found), NAMES_ABSENT);
	names_put(names, 1, "b", &handle);
	assert_int_equal(names_find(names, 1, "b", &found), NAMES_PRESENT);
	names_forget(names, 1);
	assert_int_equal(names_find(names, 1, "a", &found), NAMES_UNKNOWN);
	assert_int_equal(names_find(names, 2, "a", &found), NAMES_ABSENT);
	for (unsigned i = 0; i <= NAMES_MAX; i++) {
		snprintf(name, sizeof name, "%u", i);
		names_put(names, 3, name, &handle);
	}
	assert_int_equal(names_find(names, 2, "a", &found), NAMES_UNKNOWN);     /* too many: all were forgotten */
	assert_int_equal(names_find(names, 3, name, &found), NAMES_PRESENT);
	names_free(names);
}

static void test_a_directory_that_was_empty(void **state)
{
	struct names *names = names_new();
	struct file_handle_wire handle = { .file = 7, .length = 8 }, found;
	char too_long[NAME_MAX + 2] = "";

	memset(too_long, 'x', NAME_MAX + 1);
	names_put_empty(names, 1);
	names_put(names, 2, "a", NULL);
	for (uint64_t directory = 1; directory <= 2; directory++) {
		names_begin_adding(names, directory);
		names_put(names, directory, "A", &handle);
	}
	assert_int_equal(names_find(names, 1, "A", &found), NAMES_PRESENT);
	assert_int_equal(names_find(names, 1, "a", &found), NAMES_ABSENT);
	assert_int_equal(names_find(names, 1, too_long, &found), NAMES_UNKNOWN);
	assert_int_equal(names_find(names, 2, "a", &found), NAMES_UNKNOWN);     /* it may ignore the case */
	names_forget(names, 1);
	assert_int_equal(names_find(names, 1, "a", &found), NAMES_UNKNOWN);
	names_free(names);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_names), cmocka_unit_test(test_a_directory_that_was_empty) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
