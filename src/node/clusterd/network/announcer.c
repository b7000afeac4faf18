#include "node/clusterd/network/announcer.h"

#include "base/macros.h"
#include "network/net/guard.h"

static const uint64_t pauses_ms[] = { 100, 200, 700, 2000 }; /* frames can be lost */

struct announcer {
	uv_timer_t timer;
	uv_work_t work;
	size_t next; /* index in pauses_ms */
	bool busy;
};

static void on_timer(uv_timer_t *timer);

static void announce(uv_work_t *work)
{
	net_guarded_announce();
}

static void on_announced(uv_work_t *work, int status)
{
	struct announcer *a = work->data;

	a->busy = false;
	if (a->next < ARRAY_SIZE(pauses_ms))
		uv_timer_start(&a->timer, on_timer, pauses_ms[a->next++], 0);
}

static void on_timer(uv_timer_t *timer)
{
	struct announcer *a = timer->data;

	a->busy = true;
	uv_queue_work(timer->loop, &a->work, announce, on_announced);
}

void announcer_start(struct announcer *a)
{
	a->next = 0;
	if (!a->busy)
		uv_timer_start(&a->timer, on_timer, 0, 0);
}

struct announcer *announcer_new(uv_loop_t *loop)
{
	struct announcer *a = xcalloc(1, sizeof *a);

	a->timer.data = a->work.data = a;
	uv_timer_init(loop, &a->timer);
	return a;
}
