/* Invariants: notes_ms is in ascending order.  It holds at most RETRY_NOTES times.  This is enough, because the limit is at most RETRY_MAX
 * failures.
 *
 * The throttle: a command that ran for 5 s or more is restarted at once.  After a shorter run, the restart is delayed by 1, 2, 4 ... 60 s.
 * Only a run of 60 s resets the delay.  So a command that sometimes runs for 10 s and sometimes dies at once is slowed down, too.
 * The delays of all retries together take at most half of the period.  Else old failures would expire, and the action would never run. */
#include "node/pmfd/retry.h"

#include <string.h>

#include "base/macros.h"

#define QUICK_MS    5000
#define SETTLED_MS 60000
#define DELAY_MAX_S   60

void retry_init(struct retry *retry, int retries, int period_min)
{
	assert(retries >= RETRY_UNLIMITED && retries <= RETRY_MAX);
	assert(period_min >= RETRY_FOREVER);
	*retry = (struct retry) { .retries = retries, .period_min = period_min };
}

static uint32_t expired(const struct retry *retry, uint64_t now_ms)
{
	uint64_t period_ms = (uint64_t)retry->period_min * 60000;
	uint32_t n = 0;

	if (retry->period_min == RETRY_FOREVER)
		return 0;
	while (n < retry->noted && now_ms - retry->notes_ms[n] > period_ms)
		n++;
	return n;
}

static void forget_restarts(struct retry *retry, uint32_t n)
{
	retry->noted -= n;
	memmove(retry->notes_ms, retry->notes_ms + n, retry->noted * sizeof *retry->notes_ms);
}

static uint64_t throttle(struct retry *retry, uint64_t ran_ms)
{
	if (ran_ms >= SETTLED_MS)
		retry->delay_s = 0;
	if (ran_ms >= QUICK_MS)
		return 0;
	retry->delay_s = retry->delay_s ? retry->delay_s * 2 : 1;
	if (retry->delay_s > DELAY_MAX_S)
		retry->delay_s = DELAY_MAX_S;
	uint64_t delay_ms = retry->delay_s * 1000ull;

	if (retry->retries == RETRY_UNLIMITED || retry->period_min == RETRY_FOREVER)
		return delay_ms;
	return MIN(delay_ms, (uint64_t)retry->period_min * 60000 / 2 / (uint64_t)retry->retries);
}

void retry_step(struct retry *retry, uint64_t now_ms, uint64_t ran_ms, struct retry_update *ret_update)
{
	assert(retry->noted == 0 || retry->notes_ms[retry->noted - 1] <= now_ms);
	forget_restarts(retry, expired(retry, now_ms));
	if (retry->noted == RETRY_NOTES) {
		forget_restarts(retry, 1);
		if (retry->period_min == RETRY_FOREVER)
			retry->beyond++;
	}
	retry->notes_ms[retry->noted++] = now_ms;
	*ret_update = (struct retry_update) { 0 };
	if (retry->retries != RETRY_UNLIMITED && retry_count(retry, now_ms) > (uint32_t)retry->retries)
		return;
	ret_update->restart = true;
	ret_update->delay_ms = throttle(retry, ran_ms);
}

uint32_t retry_count(const struct retry *retry, uint64_t now_ms)
{
	return retry->noted - expired(retry, now_ms) + retry->beyond;
}
