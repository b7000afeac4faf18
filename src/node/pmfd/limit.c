/* Time limits that stand still while the node is parked, its system disk stalls, or the group of the method
 * is frozen. */
#include "base/disk_trial.h"
#include "base/service_clock.h"
#include "node/pmfd/pmf.h"

#define LIMIT_LOOK_MS 5 /* shortest wait for a limit whose clock stands still */
#define DISK_LOOK_MS  INT64_C(1000)

int64_t pmf_limit_left_ms(struct pmf_limit *limit)
{
	int64_t now = service_clock_ms();
	bool stands = limit->frozen || limit->stalled;
	int64_t gain = stands ? MIN(now - limit->looked_ms, PMF_FROZEN_MAX_MS - limit->gained_ms) : 0;

	limit->looked_ms = now;
	limit->gained_ms += gain;
	limit->end_ms += gain;
	return MAX(limit->end_ms - now, (int64_t)0);
}

void pmf_limit_freeze(struct pmf_limit *limit, bool frozen)
{
	(void)pmf_limit_left_ms(limit); /* counts the time until now */
	limit->frozen = frozen;
}

static void limit_look(uv_timer_t *timer)
{
	struct pmf_limit *limit = (struct pmf_limit *)timer;
	int64_t left_ms, pause_ms;

	limit->stalled = disk_trial_ask().stalls;
	left_ms = pmf_limit_left_ms(limit);
	pause_ms = MIN(left_ms, DISK_LOOK_MS);
	if (left_ms > 0)
		(void)uv_timer_start(timer, limit_look, (uint64_t)MAX(pause_ms, (int64_t)LIMIT_LOOK_MS), 0);
	else
		limit->reached(timer);
}

void pmf_limit_start(struct pmf_limit *limit, uv_timer_cb reached, uint64_t ms)
{
	(void)pmf_limit_left_ms(limit); /* counts the time until now */
	limit->end_ms = limit->looked_ms + (int64_t)MIN(ms, (uint64_t)INT64_MAX / 2);
	limit->reached = reached;
	(void)uv_timer_start(&limit->timer, limit_look, MIN(ms, (uint64_t)DISK_LOOK_MS), 0); /* cannot fail */
}
