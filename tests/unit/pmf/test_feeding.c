/* When the watchdog is fed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/macros.h"
#include "node/failfastd/feeding.h"
#include "node/failfastd/watchdog.h"

#define MS 1000000ull

static void the_next_feeding(void **state)
{
	static const struct {
		const char *name;
		uint64_t timeout, fed, lease_end, deadline, now, due; /* ms */
	} table[] = {
		{ "no deadline", 6000, 1000, 1300, 0, 1000, 3000 },
		{ "no deadline, and the lease is over", 6000, 50000, 1300, 0, 51000, 52000 },
		{ "no lease yet", 6000, 1000, 0, 0, 1000, 3000 },
		{ "the deadline is far", 6000, 1000, 1300, 11000, 1000, 3000 },
		{ "the last feeding comes early", 6000, 3000, 1300, 11000, 3000, 4300 },
		{ "the timer is a little late", 6000, 3000, 1300, 11000, 4500, 4300 },
		{ "the timer is too late", 6000, 3000, 1300, 11000, 4501, 0 },
		{ "the last feeding is done", 6000, 4300, 1300, 11000, 4300, 0 },
		{ "the deadline is over", 6000, 4300, 1300, 11000, 12000, 0 },
		{ "the lease was renewed", 6000, 4300, 9300, 19000, 9000, 6300 },
		{ "the deadline is the end of the lease", 6000, 1000, 1300, 1300, 1000, 3000 },
		{ "the time-out just does not fit", 6000, 1000, 1300, 8000, 1000, 3000 },
		{ "the time-out just fits", 6000, 1000, 1300, 8001, 1000, 1301 },
		{ "the driver has a long time-out", 60000, 1000, 1300, 11000, 1000, 21000 },
	};

	for (size_t i = 0; i < ARRAY_SIZE(table); i++) {
		const struct feeding f = { table[i].timeout * MS, table[i].fed * MS, table[i].lease_end * MS,
					   table[i].deadline * MS };

		if (feeding_due_ns(&f, table[i].now * MS) != table[i].due * MS)
			fail_msg("%s", table[i].name);
	}
}

static void the_panic_comes_only_after_the_last_feeding(void **state)
{
	static const struct {
		uint64_t fed, deadline, panic; /* ms */
	} table[] = { { 4299, 11000, 0 },
		      { 4300, 11000, 10200 },
		      { 4300, 11035, 0 },
		      { 4300, 0, 0 },
		      { 4300, 5000, 0 } };

	for (size_t i = 0; i < ARRAY_SIZE(table); i++) {
		const struct feeding f = { 6000 * MS, table[i].fed * MS, 1300 * MS, table[i].deadline * MS };

		assert_int_equal(feeding_panic_ns(&f), table[i].panic * MS);
	}
}

/* The defaults: a lease of 295 ms, and a heartbeat_timeout of 10 s.  Returns when the watchdog fires. */
static uint64_t fires_ns(uint64_t cut_ns, uint64_t heal_ns)
{
	struct feeding f = { .timeout_ns = 1000 * MS * WATCHDOG_DEFAULT_S };
	uint64_t now;

	for (now = MS; now < f.fed_ns + f.timeout_ns && now < 30000 * MS; now += MS) {
		uint64_t due;

		if (now <= cut_ns || now >= heal_ns) {
			f.lease_end_ns = now + 295 * MS;
			f.deadline_ns = now + 10000 * MS;
		}
		due = feeding_due_ns(&f, now);
		if (due && due <= now)
			f.fed_ns = now;
	}
	return now;
}

static void the_defaults_survive_9_s_and_fire_before_10_s(void **state)
{
	for (uint64_t cut = 5000 * MS; cut < 7000 * MS; cut += 37 * MS) {
		assert_int_equal(fires_ns(cut, cut + 9000 * MS), 30000 * MS);
		assert_in_range(fires_ns(cut, UINT64_MAX) - cut, 9000 * MS, 10000 * MS - FEEDING_MARGIN_NS);
	}
}

/* iTCO with 3 s: it fires after 3 s or after 6 s, depending on the chip. */
static void a_watchdog_that_counts_twice_fires_before_the_deadline(void **state)
{
	struct feeding f = { 3000 * MS, 4000 * MS, 1300 * MS, 11000 * MS, true };

	assert_int_equal(feeding_due_ns(&f, 4000 * MS), 4300 * MS);
	f.fed_ns = 4300 * MS;
	assert_int_equal(feeding_due_ns(&f, 4300 * MS), 0);
	assert_int_equal(feeding_panic_ns(&f), 7200 * MS);
	f.timeout_ns = 5000 * MS;
	assert_false(feeding_keeps_deadline(&f));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_next_feeding),
		cmocka_unit_test(the_panic_comes_only_after_the_last_feeding),
		cmocka_unit_test(the_defaults_survive_9_s_and_fire_before_10_s),
		cmocka_unit_test(a_watchdog_that_counts_twice_fires_before_the_deadline),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
