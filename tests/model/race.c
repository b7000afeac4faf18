/* race-model: which side of a split gets the quorum device, if one of them has no public network?
 *
 * lease-model shows that any winner is safe.  This model has the time instead: it tries each moment at which
 * the two sides may notice the split, with the real timers.  The side that can serve does not know of the
 * fault of the other one, so at worst it is second (src/core/cmm/race.c). */
#include <stdio.h>

#include "base/macros.h"
#include "core/cmm/timers.h"

enum { SKEW_BEATS = 3, FIRST_BEATS = 5, SECOND_BEATS = 10 };

enum rule { THE_RULE, BY_SERVICES, AS_SECOND };

/* All times count from the last confirmed beat of the side that cannot serve. */
static uint32_t unable_begins_ms(const struct cmm_timers *t, enum rule rule)
{
	if (rule == THE_RULE)
		return cmm_last_turn_ms(t, true);
	return (rule == BY_SERVICES ? FIRST_BEATS : SECOND_BEATS) * t->beat_ms;
}

/* failfastd reports with each beat, so a side may begin up to one beat late. */
static bool wrong_side_wins(const struct cmm_timers *t, enum rule rule, size_t *runs)
{
	for (uint32_t skew_ms = 0; skew_ms <= SKEW_BEATS * t->beat_ms; skew_ms++)
		for (uint32_t late_ms = 0; late_ms <= t->beat_ms + t->device_ms; late_ms++, ++*runs)
			if (skew_ms + SECOND_BEATS * t->beat_ms + late_ms >= unable_begins_ms(t, rule))
				return true;
	return false;
}

/* If the other side is dead, a node that cannot park must still get the device within its lease. */
static bool lone_node_ends(const struct cmm_timers *t)
{
	return cmm_last_turn_ms(t, false) + t->head_ms + t->beat_ms + t->device_ms > t->lease_ms;
}

static bool ends_as_expected(const char *name, enum rule rule)
{
	static const uint32_t takeover_ms[] = { TAKEOVER_TIME_DEVICE_MS, 800, 1234, 2000, 10000 };
	bool fault = false;
	size_t runs = 0;

	for (size_t i = 0; i < ARRAY_SIZE(takeover_ms); i++) {
		struct cmm_timers t;

		fault |= cmm_timers_derive(takeover_ms[i], true, &t, NULL) < 0 ||
			 wrong_side_wins(&t, rule, &runs) || lone_node_ends(&t);
	}
	printf("%10zu runs  %s: %s\n", runs, name, fault ? "fault found" : "no fault");
	return fault == (rule != THE_RULE);
}

int main(void)
{
	bool good = true;

	good &= ends_as_expected("the side with the services is first", BY_SERVICES);
	good &= ends_as_expected("the side that cannot serve is second", AS_SECOND);
	good &= ends_as_expected("the rule", THE_RULE);
	return !good;
}
