/* What "cluster status" says about the last panic, for each content of failfast.log. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/macros.h"
#include "observe/events/last_panic.h"

#define NOW		   1772445600 /* 2026-03-02 10:00:00 UTC */
#define FIRST		   "2026-03-01T08:00:00.001Z first\n"
#define SAYS(when, reason) "This node panicked at " when " (see /var/cluster/logs/failfast.log): " reason

static const struct {
	const char *log, *sentence;
} rows[] = {
	{ "", "" },
	{ "rubbish\n\n", "" },
	{ FIRST, SAYS("2026-03-01 09:00:00", "first") },
	{ FIRST "2026-03-02T09:59:00.500Z no lease\n", SAYS("2026-03-02 10:59:00", "no lease") },
	{ FIRST "2026-03-02T09:5", SAYS("2026-03-01 09:00:00", "first") },
	{ "2026-02-23T10:00:00.000Z a week ago\n", SAYS("2026-02-23 11:00:00", "a week ago") },
	{ "2026-02-23T09:59:59.000Z too old\n", "" },
	{ "2026-03-03T00:00:00.000Z a wrong clock\n", SAYS("2026-03-03 01:00:00", "a wrong clock") },
};

static void test_sentence(void **state)
{
	assert_int_equal(setenv("TZ", "CET-1", 1), 0);
	tzset();
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_free_ char *sentence = last_panic_sentence(rows[i].log, NOW);

		assert_string_equal(sentence ? sentence : "", rows[i].sentence);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_sentence) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
