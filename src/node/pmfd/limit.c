/* Time limits that stand still while the node is parked. */
#include "base/service_clock.h"
#include "node/pmfd/pmf.h"

#define LIMIT_LOOK_MS 5 /* shortest wait for a limit whose clock stands still */

static void limit_look(uv_timer_t *timer)
{
	struct pmf_limit *limit = (struct pmf_limit *)timer;
	int64_t left_ms = limit->end_ms - service_clock_ms();

	if (left_ms > 0)
		(void)uv_timer_start(timer, limit_look, (uint64_t)MAX(left_ms, (int64_t)LIMIT_LOOK_MS), 0);
	else
		limit->reached(timer);
}

void pmf_limit_start(struct pmf_limit *limit, uv_timer_cb reached, uint64_t ms)
{
	limit->end_ms = service_clock_ms() + (int64_t)MIN(ms, (uint64_t)INT64_MAX / 2);
	limit->reached = reached;
	(void)uv_timer_start(&limit->timer, limit_look, ms, 0); /* cannot fail */
}
