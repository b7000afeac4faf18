/* Limits how often something may happen for each key: a burst at once, then one in each interval.  Pure. */
#pragma once
#include "base/json.h"

#define RATE_KEYS_MAX 8192      /* when so many keys are known, the one that was used least recently is forgotten */

struct rate {
	int64_t burst, interval_ms;
	json_t *keys;           /* key -> time at which its whole burst is available again; NULL at first */
};

/* Times are of a monotonic clock.  0: the key may be used now. */
int64_t rate_wait_ms(const struct rate *rate, const char *key, int64_t now_ms);
/* uses: 1 counts a use, -1 takes one back. */
void rate_count(struct rate *rate, const char *key, int uses, int64_t now_ms);
void rate_done(struct rate *rate);
