/* The clock of the services, with a table of steps of its writer. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "base/macros.h"
#include "base/service_clock.h"

#define ONLY_READ UINT64_MAX

static const struct {
	uint64_t now, stop, want;
} steps[] = {
	{ 100, ONLY_READ, 100 },			   /* a new clock runs */
	{ 200, 500, 200 },	  { 300, 600, 300 },	   /* the lease is renewed */
	{ 599, ONLY_READ, 599 },  { 900, ONLY_READ, 600 }, /* it stops without its writer */
	{ 1000, 1000, 600 },				   /* the node parks */
	{ 1500, 1400, 600 },	  { 2000, 2300, 600 },	   /* it goes on */
	{ 2100, ONLY_READ, 700 }, { 2150, 2150, 750 },	   /* parked before the end of the lease */
	{ 3000, 0, 750 },	  { 9000, ONLY_READ, 6750 },
};

static void test_parked_time_does_not_count(void **state)
{
	struct service_clock clock = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		if (steps[i].stop != ONLY_READ)
			service_clock_run_until(&clock, steps[i].now, steps[i].stop);
		assert_int_equal(service_clock_read(&clock, steps[i].now), steps[i].want);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_parked_time_does_not_count) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
