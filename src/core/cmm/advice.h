/* Which takeover_time do the measured delays need?  Pure.
 *
 *   token >= 4 x nodes x round trip / 2        the ring
 *   2/3 x (lease - 2 x beat) >= delay          the lease; delay: a late renewal, or a pause and a round trip
 *
 * The token passes all nodes, half a round trip for each.  On an idle ring corosync also holds it for two
 * thirds of its timeout.  So the ring breaks again and again when a rotation takes a third of the timeout,
 * and it does not form at all when a rotation takes the whole timeout. */
#pragma once
#include "core/cmm/timers.h"

enum delay_kind {
	DELAY_ROUND_TRIP, /* to another node, for some seconds */
	DELAY_SCHEDULING, /* a process with real-time priority did not run */
	DELAY_RENEWAL,	  /* the lease was renewed later than the usual two beats */
	DELAY_COUNT
};
extern const char *const delay_names[DELAY_COUNT];

struct advice_input {
	uint32_t takeover_ms, nodes;
	bool with_device;
	uint32_t delay_ms[DELAY_COUNT];
	bool parks; /* a false alarm costs no reboot */
};

struct advice {
	bool enough;	       /* the present takeover_time meets both rules */
	uint32_t takeover_ms;  /* meets them for delays that are half as long again; at most the maximum */
	enum delay_kind cause; /* the delay that needs the longest time */
};

struct advice advice_for(const struct advice_input *input);
/* A rotation of the token may take about its whole timeout. */
bool advice_ring_is_too_slow(const struct advice_input *input);
/* What is left of the lease at such a late renewal. */
uint32_t advice_lease_slack_ms(const struct cmm_timers *timers, uint32_t renewal_ms);
