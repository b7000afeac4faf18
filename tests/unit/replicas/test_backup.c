/* Backups: lineages, the schedule and the retention, and times. */
#include <ctype.h>
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <time.h>

#include <cmocka.h>

#include "base/macros.h"
#include "cmd/databases/moment.h"
#include "databases/backups/catalog.h"
#include "databases/backups/lineage.h"

static void test_a_lineage_skips_unused_majors_and_begins_at_a_restore(void **state)
{
	static const char text[] = "1\t0/100\tno target\n\n2\t0/900\tbefore a time\n" LINEAGE_RESTORED
				   "\n\n22\t0/A00\tno target\n\n23\t1/0\tno target\n";
	struct lineage lineage;

	lineage_parse(text, 26, &lineage);
	assert_int_equal(lineage.n, 3);
	assert_false(lineage_has(&lineage, 2, 0x800));
	assert_false(lineage_has(&lineage, 24, 0));
	assert_true(lineage_has(&lineage, 22, 0xA00));
	assert_false(lineage_has(&lineage, 22, 0xA01));
	assert_int_equal(lineage_major_at(&lineage, 0x9FF), 22);
	assert_int_equal(lineage_major_at(&lineage, 0xA00), 23);
	assert_int_equal(lineage_major_at(&lineage, UINT64_C(1) << 32), 26);
	lineage_done(&lineage);
}

static void test_the_full_backup_before_the_oldest_time_stays(void **state)
{
	static const struct {
		int64_t oldest;
		size_t expired;
	} cases[] = { { 5, 0 }, { 25, 0 }, { 30, 0 }, { 31, 2 }, { 1000, 2 } };
	struct backups backups = { 0 };

	assert_true(backups_need_full(&backups, 0, 1));
	for (int64_t at = 40; at; at -= 10)
		backups_add(&backups, &(struct backup){ .began = at - 1, .ended = at, .full = at % 20 });
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		assert_int_equal(backups_expired(&backups, cases[i].oldest), cases[i].expired);
	assert_false(backups_need_full(&backups, 98, 10));
	assert_true(backups_need_full(&backups, 99, 10));
	backups_done(&backups);
}

static void test_durations(void **state)
{
	static const char *const bad[] = { "", "d", "7", "0d", "-1d", "1 d", "1dd", "1w", "1\xE4", "99999d" };

	assert_int_equal(duration_parse("90s"), 90);
	assert_int_equal(duration_parse("14d"), 14 * 86400);
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_int_equal(duration_parse(bad[i]), 0);
}

/* A letter is a verdict; capitals are full backups.  All are older than the time to keep. */
static void test_proved_and_sound_backups_stay(void **state)
{
	static const char letters[] = "uspfd";
	static const struct {
		const char *backups;
		size_t expired;
		bool needs_full;
	} cases[] = {
		{ "UUU", 2 },	     { "PPP", 2 },	 { "PPU", 1 },	{ "PSS", 0 },	     { "PUpuU", 1 },
		{ "UUDD", 1, true }, { "DDD", 0, true }, { "PFFP", 3 }, { "PPfu", 1, true },
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_(backups_done) struct backups backups = { 0 };

		for (const char *c = cases[i].backups; *c; c++)
			backups_add(&backups,
				    &(struct backup){ .full = isupper(*c),
						      .trial.verdict = (enum verdict)(
							      strchr(letters, tolower(*c)) - letters) });
		if (backups_expired(&backups, 1) != cases[i].expired ||
		    backups_need_full(&backups, 1, 1) != cases[i].needs_full)
			fail_msg("%s", cases[i].backups);
	}
}

static void test_moments(void **state)
{
	static const struct {
		const char *text;
		int result;
		int64_t us;
	} cases[] = {
		{ "2001-09-09T01:46:40Z", 0, 1000000000000000 },
		{ "2001-09-09 01:46:40.25 UTC", 0, 1000000000250000 },
		{ "2001-09-09 03:46:40", 0, 1000000000000000 },
		{ "2001-09-09 07:16:40+0530", 0, 1000000000000000 },
		{ "2001-09-08 23:46-02", 0, 999999960000000 },
		{ "2001-10-28 02:30", -ENOTUNIQ },
		{ "2001-03-25 02:30", -EINVAL },
		{ "2001-04-31 00:00Z", -EINVAL },
		{ "2001-09-09", -EINVAL },
		{ "2001-09-09T01:46:40,123456789+00:00", 0, 1000000000123456 },
		{ "2001-09-09 02:46:40 CET", 0, 1000000000000000 },
		{ "2001-09-08 21:46:40 America/New_York", 0, 1000000000000000 },
		{ "2001-09-09 03:46:40", 0, 1000000000000000 },
		{ "2001-10-28 02:30 CEST", 0, 1004229000000000 },
		{ "2001-10-28 01:30 America/New_York", -ENOTUNIQ },
		{ "2001-09-09 01:46:40 IST", -ENOENT },
		{ "2001-09-09 01:46:40 Europe", -ENOENT },
		{ "", -EINVAL },
	};

	assert_int_equal(setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1), 0);
	tzset();
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		int64_t us = 0;

		assert_int_equal(moment_parse(cases[i].text, &us), cases[i].result);
		assert_int_equal(us, cases[i].us);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_lineage_skips_unused_majors_and_begins_at_a_restore),
		cmocka_unit_test(test_the_full_backup_before_the_oldest_time_stays),
		cmocka_unit_test(test_proved_and_sound_backups_stay),
		cmocka_unit_test(test_durations),
		cmocka_unit_test(test_moments),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
