#include "core/cmm/timers.h"

#include <errno.h>

/* The table gives each timer in sixteenths of the available time.  Without a quorum device a lease does not depend on the ring, so the
 * available time is takeover_time.  With a device, the ring has to re-form and the device has to be won before the lease ends, so the
 * available time is the lease.  DETECTION_EXTRA_MS is subtracted in both cases.
 *
 * The consensus is longer than the token: while a node joins, its links come up one by one, up to 200 ms apart (a tick of knet).
 * Members that do not agree within the consensus form several rings first.  Corosync refuses a join below 30 ms. */
enum { ALONE, WITH_DEVICE };
static const struct { size_t offset; uint32_t parts[2], floor_ms; } derivation[] = {
	/*                                           alone  device */
	{ offsetof(struct cmm_timers, token_ms),     { 7,   4 }, 0 },
	{ offsetof(struct cmm_timers, consensus_ms), { 9,   5 }, 0 },
	{ offsetof(struct cmm_timers, join_ms),      { 1,   1 }, 30 },
	{ offsetof(struct cmm_timers, beat_ms),      { 2,   1 }, 0 },
	{ offsetof(struct cmm_timers, head_ms),      { 1,   1 }, 0 },
	{ offsetof(struct cmm_timers, device_ms),    { 2,   2 }, 0 },
};

/* Each clock may be wrong by half a per cent; logging the reason of a panic and the reset take up to 36 ms (src/core/lease). */
static uint32_t margin_of(uint32_t takeover_ms) { return 40 + takeover_ms / 64; }

static uint32_t needed_ms(const struct cmm_timers *t, bool with_device)
{
	if (with_device)
		return 3 * t->beat_ms + t->token_ms + t->consensus_ms + DETECTION_EXTRA_MS + t->head_ms + t->device_ms;
	return (2 + BEATS_LOST_MIN) * t->beat_ms + LEASE_ROUND_TRIP_MS;
}

int cmm_timers_derive(uint32_t takeover_ms, bool with_device, struct cmm_timers *ret, struct err *err)
{
	struct cmm_timers t = { .formation_ms = 3000, .check_ms = 10000 };
	uint32_t needed, room;

	if (takeover_ms < TAKEOVER_TIME_MIN_MS || takeover_ms > TAKEOVER_TIME_MAX_MS)
		return err_set(err, -ERANGE, "takeover_time %u ms is outside %u to %u ms", takeover_ms,
			       TAKEOVER_TIME_MIN_MS, TAKEOVER_TIME_MAX_MS);
	t.takeover_ms = with_device ? MAX(takeover_ms, TAKEOVER_TIME_DEVICE_MS) : takeover_ms;
	t.margin_ms = margin_of(t.takeover_ms);
	t.lease_ms = t.takeover_ms - t.margin_ms;
	room = (with_device ? t.lease_ms : t.takeover_ms) - DETECTION_EXTRA_MS;
	for (size_t i = 0; i < ARRAY_SIZE(derivation); i++)
		*(uint32_t *)((char *)&t + derivation[i].offset) =
			MAX(room * derivation[i].parts[with_device ? WITH_DEVICE : ALONE] / 16, derivation[i].floor_ms);
	needed = needed_ms(&t, with_device);
	if (needed >= t.lease_ms || t.token_ms + t.consensus_ms + DETECTION_EXTRA_MS > t.takeover_ms)
		return err_set(err, -ERANGE, "takeover_time %u ms is too short: the lease of %u ms must survive delays of %u ms", takeover_ms,
			       t.lease_ms, needed);
	t.slack_ms = t.lease_ms - needed;
	*ret = t;
	return 0;
}

/* A longer one would save little more, and a token that is lost on the wire is sent again only after a part of it. */
uint32_t cmm_calm_token_ms(const struct cmm_timers *t) { return t->token_ms + 1000; }

/* Corosync's token passes every node, so a larger cluster needs a longer token timeout. */
uint32_t cmm_default_takeover_ms(size_t nodes) { return nodes <= 5 ? TAKEOVER_TIME_DEFAULT_MS : TAKEOVER_TIME_WARY_MS; }

uint32_t cmm_default_heartbeat_ms(uint32_t takeover_ms) { return MAX(HEARTBEAT_TIMEOUT_DEFAULT_MS, 2 * takeover_ms); }

/* The other nodes wait one per cent longer, for the drift of the clocks. */
uint32_t cmm_grace_ms(uint32_t takeover_ms, uint32_t heartbeat_ms)
{
	heartbeat_ms = MIN(heartbeat_ms, HEARTBEAT_TIMEOUT_MAX_MS);
	return heartbeat_ms < takeover_ms + PARKING_MIN_MS ? 0 : (heartbeat_ms - takeover_ms) * 100 / 101;
}

/* The side that is second has won by then, also if it has noticed the split three beats later.  A node that cannot park has only its lease. */
uint32_t cmm_last_turn_ms(const struct cmm_timers *t, bool parks)
{
	return parks ? t->lease_ms : t->lease_ms - t->device_ms - 2 * t->beat_ms;
}

/* lease + margin is takeover_time, and at least TAKEOVER_TIME_DEVICE_MS if there ever was a quorum device. */
uint32_t cmm_longest_promise_ms(uint32_t takeover_ms, uint32_t highest_ms)
{
	uint32_t longest = MAX(takeover_ms, highest_ms);

	return MAX(longest, TAKEOVER_TIME_DEVICE_MS);
}
