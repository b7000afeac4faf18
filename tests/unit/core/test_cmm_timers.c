/* The derivation of every timer from takeover_time, and the bounds that keep the lease safe. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <errno.h>
#include <stdio.h>

#include <cmocka.h>

#include "core/cmm/timers.h"

static const struct { uint32_t takeover_ms; bool with_device; struct cmm_timers want; } derived[] = {
	/*                  takeover token consensus join beat head device lease margin slack formation check */
	{   220, false, {   220,    70,    90,    30,  20,  10,   20,   177,   43,   67,  3000, 10000 } },
	{   320, false, {   320,   113,   146,    30,  32,  16,   32,   275,   45,  105,  3000, 10000 } },
	{   400, false, {   400,   148,   191,    30,  42,  21,   42,   354,   46,  134,  3000, 10000 } },
	{   400, true,  {   700,   147,   184,    36,  36,  36,   73,   650,   50,   42,  3000, 10000 } },
	{   850, true,  {   850,   184,   230,    46,  46,  46,   92,   797,   53,   47,  3000, 10000 } },
	{  1000, false, {  1000,   411,   528,    58, 117,  58,  117,   945,   55,  350,  3000, 10000 } },
	{ 60000, true,  { 60000, 14740, 18425,  3685, 3685, 3685, 7370, 59023,  977, 3688,  3000, 10000 } },
};

static void test_derived(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(derived); i++) {
		struct cmm_timers t;
		struct err err = { 0 };

		if (cmm_timers_derive(derived[i].takeover_ms, derived[i].with_device, &t, &err) < 0)
			fail_msg("%u: %s", derived[i].takeover_ms, err.text);
		if (memcmp(&t, &derived[i].want, sizeof t) != 0)
			fail_msg("row %zu: takeover %u token %u consensus %u join %u beat %u head %u device %u lease %u margin %u slack %u", i,
				 t.takeover_ms, t.token_ms, t.consensus_ms, t.join_ms, t.beat_ms, t.head_ms, t.device_ms, t.lease_ms,
				 t.margin_ms, t.slack_ms);
	}
}

static void test_refused(void **state)
{
	static const uint32_t refused[] = { 0, 1, TAKEOVER_TIME_MIN_MS - 1, TAKEOVER_TIME_MAX_MS + 1, UINT32_MAX };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(refused); i++) {
		struct cmm_timers t = { .takeover_ms = 4711 };
		struct err err = { 0 };

		assert_int_equal(cmm_timers_derive(refused[i], false, &t, &err), -ERANGE);
		assert_non_null(strstr(err.text, "takeover_time"));
		assert_non_null(strstr(err.text, "is outside 220 to 60000 ms"));
		assert_int_equal(t.takeover_ms, 4711);  /* untouched */
	}
}

/* Conditions for every setting, including rounding.  Two clocks drift by up to 1 %.  Ending a machine takes up to 36 ms. */
static void test_inequalities(void **state)
{
	(void)state;
	for (uint32_t takeover = TAKEOVER_TIME_MIN_MS; takeover <= TAKEOVER_TIME_MAX_MS; takeover++)
		for (int device = 0; device <= 1; device++) {
			struct cmm_timers t;

			assert_int_equal(cmm_timers_derive(takeover, device, &t, NULL), 0);
			if ((2 + BEATS_LOST_MIN) * t.beat_ms + LEASE_ROUND_TRIP_MS >= t.lease_ms ||
			    (device && 3 * t.beat_ms + t.token_ms + t.consensus_ms + DETECTION_EXTRA_MS + t.head_ms + t.device_ms >= t.lease_ms) ||
			    t.token_ms + t.consensus_ms + DETECTION_EXTRA_MS > t.takeover_ms || t.slack_ms < 30 || t.beat_ms < 20 ||
			    t.lease_ms + t.margin_ms > t.takeover_ms || t.margin_ms < 36 + t.lease_ms / 100)
				fail_msg("takeover_time %u, %s quorum device", takeover, device ? "with a" : "without");
			assert_true(cmm_longest_promise_ms(takeover, 0) >= t.lease_ms + t.margin_ms);
		}
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_derived),
		cmocka_unit_test(test_refused),
		cmocka_unit_test(test_inequalities),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
