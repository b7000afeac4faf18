/* A thread makes progress even if each break lasts longer than the 10 ms between two break signals. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <signal.h>

#include "base/breaks.h"
#include "base/clock.h"

#define BREAKS	 10
#define BREAK_NS 15000000

static volatile sig_atomic_t breaks, idle_breaks, has_worked;

/* Replaces nanosleep() of the C library, and sleeps too long. */
/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name) */
int nanosleep(const struct timespec *wanted, struct timespec *left)
{
	idle_breaks += !has_worked;
	has_worked = 0;
	if (++breaks >= BREAKS)
		return 0;
	return clock_nanosleep(CLOCK_MONOTONIC, 0, &(struct timespec){ .tv_nsec = BREAK_NS }, NULL);
}

static void test_work_goes_on_between_late_breaks(void **state)
{
	has_worked = 1;
	breaks_begin();
	while (breaks < BREAKS)
		has_worked = 1;
	breaks_end();
	assert_in_range(idle_breaks, 0, BREAKS / 2); /* a busy host may preempt the work between breaks */
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_work_goes_on_between_late_breaks) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
