/* Which gaps in the beats of another node count as a pause. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/macros.h"
#include "core/lease/silence.h"

/* Node 1 has the only vote, so it keeps its lease.  Returns the pause of node 2 that it has noted. */
static uint64_t pause_ms_after_farewell(uint64_t gap_ms)
{
	const struct lease_setting setting = {
		.incarnation = 101, .self = 1, .nodes = 3, .beat_ms = 50, .lease_ms = 350, .margin_ms = 50
	};
	const struct lease_beat beat = {
		.from = 2, .to = 1, .incarnation = 102, .number = 1, .lease_ms = 350
	};
	const struct lease_beat farewell = { .from = 2, .to = 1, .number = 1 };
	uint64_t now_ns = 1000 * NS_PER_MS;
	struct silences silences = { 0 };
	struct lease lease;

	lease_init(&lease, now_ns);
	lease_set(&lease, now_ns, &setting);
	lease_stop_others(&lease, &(struct lease_members){ .epoch = 1, .members = 1, .incarnation[1] = 101 });
	lease_recount(&lease, now_ns, &(struct lease_count){ .number = 1, .node[1] = 1, .needed = 1 });
	lease_begin_beat(&lease, now_ns);
	silences_hear(&silences, &lease, now_ns, &beat);
	now_ns += gap_ms * NS_PER_MS;
	lease_begin_beat(&lease, now_ns);
	silences_hear(&silences, &lease, now_ns, &farewell);
	return silences.of[2].pause_ns / NS_PER_MS;
}

static void test_a_farewell_ends_a_pause(void **state)
{
	assert_int_equal(pause_ms_after_farewell(1200), 1200);
	assert_int_equal(pause_ms_after_farewell(50), 0);
}

static void test_a_late_beat_does_not_undo_a_farewell(void **state)
{
	struct lease_beat beat = { .from = 2, .to = 1, .incarnation = 102, .number = 2 };
	const struct lease_beat farewell = { .from = 2, .to = 1, .number = 2 };
	struct silences silences = { 0 };
	struct lease lease;

	lease_init(&lease, 0);
	silences_hear(&silences, &lease, 1, &beat);
	silences_hear(&silences, &lease, 2, &farewell);
	beat.number = 1;
	silences_hear(&silences, &lease, 3, &beat);
	assert_int_equal(silences.of[2].last.incarnation, 0);
	beat.incarnation = 103;
	silences_hear(&silences, &lease, 4, &beat);
	assert_int_equal(silences.of[2].last.incarnation, 103);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_a_farewell_ends_a_pause),
					    cmocka_unit_test(test_a_late_beat_does_not_undo_a_farewell) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
