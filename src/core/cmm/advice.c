#include "core/cmm/advice.h"

#define STEP_MS		100u /* advice is a round number */
#define RESERVE_PERCENT 150u

const char *const delay_names[DELAY_COUNT] = {
	[DELAY_ROUND_TRIP] = "round_trip",
	[DELAY_SCHEDULING] = "scheduling",
	[DELAY_RENEWAL] = "renewal",
};

/* A busy machine on a LAN has a round trip of some milliseconds, too.  All timers allow for that. */
static uint64_t round_trip_ms(const struct advice_input *in)
{
	return in->delay_ms[DELAY_ROUND_TRIP] > LEASE_ROUND_TRIP_MS ? in->delay_ms[DELAY_ROUND_TRIP] : 0;
}

static uint64_t rotation_ms(const struct advice_input *in)
{
	return in->nodes * round_trip_ms(in) / 2;
}

uint32_t advice_lease_slack_ms(const struct cmm_timers *timers, uint32_t renewal_ms)
{
	uint32_t room_ms = timers->lease_ms - 2 * timers->beat_ms;

	return room_ms > renewal_ms ? room_ms - renewal_ms : 0;
}

static bool tolerates(const struct advice_input *in, uint32_t takeover_ms, enum delay_kind kind,
		      uint64_t percent)
{
	uint64_t delay_ms = in->delay_ms[kind] + (kind == DELAY_SCHEDULING ? round_trip_ms(in) : 0);
	struct cmm_timers t;

	if (cmm_timers_derive(takeover_ms, in->with_device, &t, NULL) < 0)
		return false;
	if (kind == DELAY_ROUND_TRIP)
		return 4 * rotation_ms(in) * percent / 100 <= t.token_ms;
	return delay_ms * percent / 100 <= 2 * advice_lease_slack_ms(&t, 0) / 3;
}

static uint32_t shortest_ms(const struct advice_input *in, enum delay_kind kind)
{
	uint32_t alone_ms = in->parks ? cmm_default_takeover_ms(in->nodes) : TAKEOVER_TIME_WARY_MS;
	uint32_t ms = in->with_device ? TAKEOVER_TIME_PAIR_MS : alone_ms;

	while (ms < TAKEOVER_TIME_MAX_MS && !tolerates(in, ms, kind, RESERVE_PERCENT))
		ms = (ms / STEP_MS + 1) * STEP_MS;
	return ms;
}

struct advice advice_for(const struct advice_input *input)
{
	struct advice advice = { .enough = true };

	for (enum delay_kind kind = 0; kind < DELAY_COUNT; kind++) {
		uint32_t ms = shortest_ms(input, kind);

		advice.enough &= tolerates(input, input->takeover_ms, kind, 100);
		if (ms > advice.takeover_ms) {
			advice.takeover_ms = ms;
			advice.cause = kind;
		}
	}
	return advice;
}

bool advice_ring_is_too_slow(const struct advice_input *input)
{
	struct cmm_timers t;

	return cmm_timers_derive(input->takeover_ms, input->with_device, &t, NULL) == 0 &&
	       rotation_ms(input) >= t.token_ms * 4 / 5;
}
