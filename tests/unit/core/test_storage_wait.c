/* For how long a failover of global storage excuses a service. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "base/macros.h"
#include "core/health/storage_wait.h"

static void test_steps(void **state)
{
	static const struct {
		uint64_t now_s;
		bool fails_over, excuses;
	} steps[] = {
		{ 1, false, false },
		/* as long again */
		{ 10, true, true },
		{ 15, false, true },
		{ 19, false, true },
		{ 20, false, false },
		/* but at most 30 s */
		{ 100, true, true },
		{ 200, false, true },
		{ 229, false, true },
		{ 230, false, false },
		/* ten minutes at most */
		{ 1000, true, true },
		{ 1599, true, true },
		{ 1600, true, false },
		{ 1700, false, false },
		/* also for one that follows within a minute */
		{ 1759, true, false },
		{ 1760, false, false },
		{ 1820, true, true },
	};
	struct storage_wait w = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		storage_wait_note(&w, steps[i].fails_over, steps[i].now_s * 1000);
		if (storage_wait_goes_on(&w, steps[i].now_s * 1000) != steps[i].excuses)
			fail_msg("wrong after %d s", (int)steps[i].now_s);
	}
}

static void test_silent_server(void **state)
{
	assert_false(storage_server_is_silent(0, 50, 1000));
	assert_false(storage_server_is_silent(1000, 50, 1099));
	assert_true(storage_server_is_silent(1000, 50, 1100));
	assert_false(storage_server_is_silent(1000, 50, 61000));
}

int main(void)
{
	static const struct CMUnitTest tests[] = { cmocka_unit_test(test_steps),
						   cmocka_unit_test(test_silent_server) };

	return cmocka_run_group_tests_name("storage_wait", tests, NULL, NULL);
}
