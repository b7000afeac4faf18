/* The syntax of schedules, and the changes of daylight saving time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/crontab.h"

/* In 2027 these change on March 28 and October 31, and on April 4 and October 3 by half an hour. */
#define BERLIN	  "CET-1CEST,M3.5.0,M10.5.0/3"
#define LORD_HOWE "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0"

static time_t moment(const char *text)
{
	struct tm tm = { 0 };
	long offset;

	assert_non_null(strptime(text, "%F %H:%M %z", &tm));
	offset = tm.tm_gmtoff;
	return timegm(&tm) - offset;
}

static struct crontab schedule_in(const char *zone, const char *text)
{
	struct crontab c;
	struct err err = { 0 };

	setenv("TZ", zone, true);
	tzset();
	if (crontab_parse(text, &c, &err) < 0)
		fail_msg("%s: %s", text, err.text);
	return c;
}

/* January 1 of 2027 is a Friday. */
static const struct {
	const char *zone, *schedule, *after, *next;
} rows[] = {
	/* clang-format off */
	{ "UTC0", "* * * * *",            "2027-01-01 23:59 +0000", "01-02 00:00, 01-02 00:01" },
	{ "UTC0", " 30\t02  * * * ",      "2027-01-01 02:30 +0000", "01-02 02:30, 01-03 02:30" },
	{ "UTC0", "30\xc2\xa0" "2 * * *", "2027-01-01 02:29 +0000", "01-01 02:30" },
	{ "UTC0", "*/25 * * * *",         "2027-01-01 00:00 +0000", "01-01 00:25, 01-01 00:50, 01-01 01:00" },
	{ "UTC0", "*/60 * * * *",         "2027-01-01 00:00 +0000", "01-01 01:00, 01-01 02:00" },
	{ "UTC0", "0 */24 * * *",         "2027-01-01 00:00 +0000", "01-02 00:00, 01-03 00:00" },
	{ "UTC0", "1,10-20/10 9 * * *",   "2027-01-01 00:00 +0000", "01-01 09:01, 01-01 09:10, 01-01 09:20, 01-02 09:01" },
	{ "UTC0", "0 0 * * MON-wed",      "2027-01-01 00:00 +0000", "01-04 00:00, 01-05 00:00, 01-06 00:00, 01-11 00:00" },
	{ "UTC0", "0 0 * * sat-sun",      "2027-01-01 00:00 +0000", "01-02 00:00, 01-03 00:00, 01-09 00:00" },
	{ "UTC0", "0 0 * * 7",            "2027-01-01 00:00 +0000", "01-03 00:00, 01-10 00:00" },
	{ "UTC0", "0 0 13 * fri",         "2027-01-01 00:00 +0000", "01-08 00:00, 01-13 00:00, 01-15 00:00" },
	{ "UTC0", "0 0 */2 * fri",        "2027-01-01 00:00 +0000", "01-15 00:00, 01-29 00:00, 02-05 00:00" },
	{ "UTC0", "0 0 31 * *",           "2027-01-01 00:00 +0000", "01-31 00:00, 03-31 00:00" },
	{ "UTC0", "0 0 29 feb *",         "2027-01-01 00:00 +0000", "02-29 00:00" },
	{ "UTC0", "@Weekly",              "2027-01-01 00:00 +0000", "01-03 00:00, 01-10 00:00" },
	{ "UTC0", "@monthly",             "2027-01-01 00:00 +0000", "02-01 00:00, 03-01 00:00" },
	{ "<+0545>-5:45", "0 3 * * *",    "2027-01-01 00:00 +0000", "01-02 03:00" },
	{ "<+14>-14", "0 0 1 jun *",      "2027-01-01 23:59 +1400", "06-01 00:00, 06-01 00:00" },
	/* An hour is skipped. */
	{ BERLIN, "30 2 28 mar *",        "2027-01-01 02:07 +0100", "03-28 03:00, 03-28 02:30" },
	{ BERLIN, "0 0 29 mar *",         "2027-01-01 23:30 +0100", "03-29 00:00" },
	{ BERLIN, "30 2 * * *",           "2027-03-27 12:00 +0100", "03-28 03:00, 03-29 02:30" },
	{ BERLIN, "0,30 2,3 * * *",       "2027-03-27 12:00 +0100", "03-28 03:00, 03-28 03:30, 03-29 02:00" },
	{ BERLIN, "30 * * * *",           "2027-03-28 01:00 +0100", "03-28 01:30, 03-28 03:30" },
	{ LORD_HOWE, "15 2 * * *",        "2027-10-02 12:00 +1030", "10-03 02:30, 10-04 02:15" },
	/* An hour comes twice. */
	{ BERLIN, "30 2 * * *",           "2027-10-30 12:00 +0200", "10-31 02:30, 11-01 02:30" },
	{ BERLIN, "30 2 * * *",           "2027-10-31 02:10 +0100", "11-01 02:30" },
	{ BERLIN, "0 3 * * *",            "2027-10-30 12:00 +0200", "10-31 03:00, 11-01 03:00" },
	{ BERLIN, "30 * * * *",           "2027-10-31 02:00 +0200", "10-31 02:30, 10-31 02:30, 10-31 03:30" },
	{ LORD_HOWE, "45 1 * * *",        "2027-04-03 12:00 +1100", "04-04 01:45, 04-05 01:45" },
	/* clang-format on */
};

static void test_next_runs(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct crontab c = schedule_in(rows[i].zone, rows[i].schedule);
		_cleanup_(buf_done) struct buf got = { 0 };
		time_t t = moment(rows[i].after);

		while (got.len < strlen(rows[i].next)) {
			char text[32];

			t = crontab_next(&c, t);
			(void)strftime(text, sizeof text, "%m-%d %H:%M", localtime_r(&t, &(struct tm){ 0 }));
			buf_printf(&got, "%s%s", got.len ? ", " : "", text);
		}
		if (!streq(got.s ?: "", rows[i].next))
			fail_msg("%s after %s: %s", rows[i].schedule, rows[i].after, got.s);
	}
}

static void test_only_the_last_missed_run_is_due(void **state)
{
	struct crontab c = schedule_in(BERLIN, "30 2 * * *");
	time_t run = moment("2037-01-05 02:30 +0100");

	assert_int_equal(crontab_latest(&c, moment("2027-01-01 02:30 +0100"), run + 80000), run);
	assert_int_equal(crontab_latest(&c, run - 1, run), run);
	assert_int_equal(crontab_latest(&c, run, run + 86399), 0);
	assert_int_equal(crontab_latest(&c, run, run - 200000), 0);
}

static void test_mistakes(void **state)
{
	static const char *const mistakes[][2] = {
		{ "", "five fields" },
		{ "* * * *", "five fields" },
		{ "0 0 * * * root", "five fields" },
		{ "@reboot", "five fields" },
		{ "60 * * * *", "\"60\" is no minute" },
		{ "-1 * * * *", "is no minute" },
		{ "1, * * * *", "is no minute" },
		{ "5/10 * * * *", "is no minute" },
		{ "*/0 * * * *", "is no minute" },
		{ "*/90 * * * *", "is no minute" },
		{ "0 24 * * *", "is no hour" },
		{ "0 22-2 * * *", "is no hour" },
		{ "0 0 0 * *", "is no day of the month" },
		{ "0 0 ? * *", "is no day of the month" },
		{ "0 0 * mon *", "is no month" },
		{ "0 0 * * 8", "is no day of the week" },
		{ "0 0 30 feb *", "would never run" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(mistakes); i++) {
		struct err err = { 0 };

		if (crontab_parse(mistakes[i][0], &(struct crontab){ 0 }, &err) == 0 ||
		    !strstr(err.text, mistakes[i][1]))
			fail_msg("%s: %s", mistakes[i][0], err.text);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_next_runs),
		cmocka_unit_test(test_only_the_last_missed_run_is_due),
		cmocka_unit_test(test_mistakes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
