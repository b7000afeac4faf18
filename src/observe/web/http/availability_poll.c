#include "observe/web/http/availability_poll.h"

#include "base/clock.h"
#include "base/paths.h"
#include "base/varlink.h"

#define POLL_MS 10000

static void end_call(struct availability_poll *poll, const json_t *reply)
{
	metrics_availability(poll->metrics, reply);
	vl_client_free(TAKE_PTR(poll->client));
}

static void on_reply(void *ctx, const char *error, json_t *reply, bool continues)
{
	end_call(ctx, error ? NULL : reply);
}

static void on_timer(uv_timer_t *timer)
{
	struct availability_poll *poll = timer->data;
	struct availability_params params = { .since_ms = realtime_ms() -
							  METRICS_AVAILABILITY_DAYS * INT64_C(86400000) };

	if (poll->client)
		end_call(poll, NULL);
	if (vl_client_new(timer->loop, path_state(PATH_CLUSTERD_SOCK), &poll->client, NULL) < 0)
		end_call(poll, NULL);
	else
		vl_client_call(poll->client, "org.parhelion.Cluster.Availability",
			       availability_params_json(&params), false, on_reply, poll);
}

void availability_poll_start(struct availability_poll *poll, uv_loop_t *loop, struct metrics *metrics)
{
	*poll = (struct availability_poll){ .metrics = metrics, .timer.data = poll };
	(void)uv_timer_init(loop, &poll->timer); /* these cannot fail */
	(void)uv_timer_start(&poll->timer, on_timer, 0, POLL_MS);
}
