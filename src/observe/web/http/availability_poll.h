/* Asks clusterd for the availability of the services from time to time, for the metrics. */
#pragma once
#include <uv.h>

#include "observe/events/metrics.h"

struct availability_poll {
	struct metrics *metrics;
	struct vl_client *client; /* NULL: no call is open */
	uv_timer_t timer;
};

void availability_poll_start(struct availability_poll *poll, uv_loop_t *loop, struct metrics *metrics);
