/* From samples to advice: the meter, the week, the advice, and the status. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/json.h"
#include "node/clusterd/ring/delay_meter.h"
#include "node/clusterd/ring/delay_status.h"
#include "observe/events/timer_warning.h"

#define HOUR 500000

static void advice_follows_the_delays(void **state)
{
	static const struct {
		struct advice_input in;
		struct advice want;
		bool too_slow;
	} rows[] = {
		{ { 340, 3, false, { 0, 0, 0 } }, { true, 340, DELAY_ROUND_TRIP }, false },
		{ { 340, 3, false, { 0, 0, 0 }, true }, { true, 220, DELAY_ROUND_TRIP }, false },
		{ { 220, 6, false, { 0, 0, 0 }, true }, { true, 340, DELAY_ROUND_TRIP }, false },
		{ { 220, 3, false, { 1, 100, 0 }, true }, { false, 400, DELAY_SCHEDULING }, false },
		{ { 340, 64, false, { 10, 50, 70 } }, { true, 340, DELAY_ROUND_TRIP }, false },
		{ { 340, 3, false, { 20, 0, 0 } }, { true, 500, DELAY_ROUND_TRIP }, false },
		{ { 340, 3, false, { 30, 0, 0 } }, { false, 700, DELAY_ROUND_TRIP }, false },
		{ { 340, 3, false, { 130, 0, 0 } }, { false, 2800, DELAY_ROUND_TRIP }, true },
		{ { 800, 2, true, { 0, 0, 0 } }, { true, 800, DELAY_ROUND_TRIP }, false },
		{ { 800, 2, true, { 130, 0, 0 } }, { false, 3300, DELAY_ROUND_TRIP }, false },
		{ { 340, 3, false, { 1, 200, 0 } }, { false, 700, DELAY_SCHEDULING }, false },
		{ { 340, 3, false, { 1, 200, 400 } }, { false, 1300, DELAY_RENEWAL }, false },
		{ { 340, 64, false, { UINT32_MAX, 0, 0 } }, { false, 60000, DELAY_ROUND_TRIP }, true },
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct advice got = advice_for(&rows[i].in);

		assert_int_equal(got.takeover_ms, rows[i].want.takeover_ms);
		assert_int_equal(got.enough, rows[i].want.enough);
		assert_int_equal(got.cause, rows[i].want.cause);
		assert_int_equal(advice_ring_is_too_slow(&rows[i].in), rows[i].too_slow);
	}
}

static void following_the_advice_ends_it(void **state)
{
	for (uint32_t i = 0; i < 2 * DELAY_COUNT; i++)
		for (uint32_t ms = 0; ms < 1000; ms += 7) {
			struct advice_input in = { 340, 5, i % 2 };

			in.delay_ms[i / 2] = ms;
			in.takeover_ms = advice_for(&in).takeover_ms;
			assert_true(advice_for(&in).enough);
			assert_false(advice_ring_is_too_slow(&in));
		}
}

static void only_recurring_delays_count(void **state)
{
	static const struct {
		int hour;
		uint32_t ms;
		bool outage;
		uint32_t worst_ms, recurring_ms;
	} steps[] = {
		{ 0, 300, false, 300, 0 },     { 0, 400, false, 400, 0 },     { 1, 250, false, 400, 0 },
		{ 2, 500, true, 500, 0 },      { 3, 60000, false, 60000, 0 }, { 4, 200, false, 60000, 200 },
		{ 5, 350, false, 60000, 250 }, { 168, 1, false, 60000, 200 }, { 172, 1, false, 350, 1 },
		{ -1000, 2, false, 2, 0 }, /* the clock is wrong */
		{ 172, 1, false, 350, 1 },
	};
	struct delay_week week = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		int64_t hour = HOUR + steps[i].hour;

		(void)delay_week_note(&week, hour,
				      (struct delay){ DELAY_RENEWAL, steps[i].ms, steps[i].outage });
		assert_int_equal(delay_week_worst_ms(&week, hour, DELAY_RENEWAL), steps[i].worst_ms);
		assert_int_equal(delay_week_recurring_ms(&week, hour, DELAY_RENEWAL), steps[i].recurring_ms);
	}
}

static void the_file_is_read_back_or_refused(void **state)
{
	static const char good[] =
		"{\"hours\":[{\"hour\":7,\"ordinary\":[1,2,0],\"worst\":[4,5,6]}],\"version\":1}";
	static const char *const bad[] = {
		"{\"hours\":[],\"version\":2}",
		"{\"hours\":[]}",
		"{\"version\":1}",
		"{\"hours\":[{\"hour\":-7,\"ordinary\":[1,2,0],\"worst\":[4,5,6]}],\"version\":1}",
		"{\"hours\":[{\"hour\":7,\"ordinary\":[1,2],\"worst\":[4,5,6]}],\"version\":1}",
		"{\"hours\":[{\"hour\":7,\"ordinary\":[1,2,0],\"worst\":[4,-5,6]}],\"version\":1}",
	};
	_cleanup_free_ char *text = NULL;
	struct delay_week week = { 0 };

	assert_int_equal(delay_week_parse(good, strlen(good), &week, NULL), 0);
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_int_equal(delay_week_parse(bad[i], strlen(bad[i]), &week, NULL), -EBADMSG);
	for (size_t len = 0; len < strlen(good); len++)
		assert_int_equal(delay_week_parse(good, len, &week, NULL), -EBADMSG);
	text = delay_week_format(&week);
	assert_string_equal(text, good);
}

/* age_ms: of the newest confirmed beat. */
struct step {
	uint32_t after_ms, busy_ms, age_ms, lease_ms;
	nodeset view;
};

static void ticks_give_delays(void **state)
{
	static const struct {
		struct step steps[2];
		uint32_t pause_ms, worst_renewal_ms, ordinary_renewal_ms;
	} rows[] = {
		{ { { 50, 0, 70, 295, 7 }, { 50, 0, 40, 295, 7 } }, 0, 0, 0 },
		{ { { 250, 0, 270, 295, 7 }, { 50, 0, 40, 295, 7 } }, 200, 200, 200 },
		{ { { 250, 200, 40, 295, 7 }, { 50, 0, 40, 295, 7 } }, 0, 0, 0 },  /* a big request */
		{ { { 50, 0, 270, 295, 3 }, { 50, 0, 40, 295, 3 } }, 0, 200, 0 },  /* a node is lost */
		{ { { 50, 0, 270, 295, 7 }, { 50, 0, 320, 295, 7 } }, 0, 250, 0 }, /* not renewed yet */
		{ { { 50, 0, 1800, 2000, 7 }, { 50, 0, 40, 2000, 7 } }, 0, 0, 0 }, /* new timers */
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct delay_tick tick = { 10000, 0, HOUR, true, 7, 10250, 295, 35 };
		struct delay_meter meter = { 0 };
		const struct delay_hour *hour = &meter.week.hours[HOUR % WEEK_HOURS];

		delay_meter_tick(&meter, &tick);
		for (const struct step *s = rows[i].steps; s < rows[i].steps + 2; s++) {
			tick.now_ms += s->after_ms;
			tick.busy_ms += s->busy_ms;
			tick.lease_ms = s->lease_ms;
			tick.lease_until_ms = tick.now_ms - s->age_ms + s->lease_ms;
			tick.view = s->view;
			delay_meter_tick(&meter, &tick);
		}
		assert_int_equal(hour->worst_ms[DELAY_SCHEDULING], rows[i].pause_ms);
		assert_int_equal(hour->worst_ms[DELAY_RENEWAL], rows[i].worst_renewal_ms);
		assert_int_equal(hour->ordinary_ms[DELAY_RENEWAL], rows[i].ordinary_renewal_ms);
	}
}

/* The status of node a, after samples in which only the first one has the round trip first_ms. */
static void expect_warning(uint32_t first_ms, uint32_t ms, bool stuck, bool ready, const char *words)
{
	_cleanup_json_ json_t *status =
		ju_pack("{ss, sb, si, s[{ss}, {ss}, {ss}]}", "self", "a", "ready", ready, "takeover_time_ms",
			340, "nodes", "name", "a", "name", "b", "name", "c");
	struct delay_meter meter = { .last.hour = HOUR };
	struct delay_links links = { 0 };
	_cleanup_free_ char *text = NULL;

	for (unsigned i = 0; i < DELAY_LINK_SAMPLES; i++) {
		links.round_trip_us[2][1] = (i ? ms : first_ms) * 1000;
		links.rings_begun++;
		links.rings_completed += !stuck;
		delay_meter_links(&meter, &links);
	}
	ju_set_int(status, "heartbeat_timeout_ms", 10000);
	delay_status_add(status, delay_meter_report(&meter));
	_cleanup_shape_ const struct status_reply *reply = status_reply_read(status);

	text = timer_warning_text(reply);
	if (words)
		assert_non_null(strstr(text ? text : "", words));
	else
		assert_null(text);
}

static void a_slow_link_gives_a_warning(void **state)
{
	expect_warning(900, 1, false, true, NULL);
	expect_warning(1, 1, true, true, NULL);
	expect_warning(30, 30, false, true, "cluster set -p takeover_time=700");
	expect_warning(30, 30, false, false, NULL);
	expect_warning(130, 130, false, true, "from a to another node reaches 130 ms");
	expect_warning(400, 400, false, true, "takeover_time=8300 -p heartbeat_timeout=16600");
	expect_warning(130, 130, true, true, "totem.token u32 1198");
	expect_warning(130, 130, false, false, "takeover_time -v 2800");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(advice_follows_the_delays),
		cmocka_unit_test(following_the_advice_ends_it),
		cmocka_unit_test(only_recurring_delays_count),
		cmocka_unit_test(the_file_is_read_back_or_refused),
		cmocka_unit_test(ticks_give_delays),
		cmocka_unit_test(a_slow_link_gives_a_warning),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
