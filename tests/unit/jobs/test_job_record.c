/* Which runs of a job may begin after the clock has jumped.  The job is due each minute. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/buf.h"
#include "core/ops/job_record.h"

#define MINUTE_MS INT64_C(60000)

/* The minutes that the clock shows, and those of them at which a run begins. */
static const struct {
	const char *name, *clock, *runs;
} rows[] = {
	{ "a steady clock", "1000 1001 1001 1002", "1001 1002" },
	{ "back by minutes", "1000 1001 1002 1003 1001 1002 1003 1004", "1001 1002 1003 1004" },
	{ "ahead by minutes, and back", "1000 1001 1030 1002 1029 1030 1031", "1001 1030 1031" },
	{ "ahead by years, and back", "1000 1001 9000000 9000001 1001 1002 1002 1003",
	  "1001 9000000 9000001 1002 1003" },
	{ "the wrong time comes again", "1000 1001 5000 1002 5000 5001 1002 1003",
	  "1001 5000 1002 5001 1003" },
	{ "back to before the job", "1000 1001 10 11 1002", "1001 1002" },
};

static void test_steps_of_the_clock(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_(strlist_done) struct strlist minutes = { 0 };
		_cleanup_(buf_done) struct buf runs = { 0 };
		struct job_record record = { 0 };

		strlist_split(&minutes, rows[i].clock, " ");
		job_pass(&record, strtoll(minutes.v[0], NULL, 10) * MINUTE_MS);
		FOR_ALL(minute, minutes) {
			int64_t now_ms = strtoll(minute, NULL, 10) * MINUTE_MS;

			if (now_ms <= job_runs_after(&record, now_ms))
				continue;
			assert_true(job_may_begin(&record, now_ms));
			job_pass(&record, now_ms);
			assert_false(job_may_begin(&record, now_ms));
			buf_printf(&runs, "%s%s", runs.len ? " " : "", minute);
		}
		if (!streq(runs.s ?: "", rows[i].runs))
			fail_msg("%s: %s", rows[i].name, runs.s);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_steps_of_the_clock) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
