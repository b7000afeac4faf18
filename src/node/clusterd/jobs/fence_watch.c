#include "node/clusterd/jobs/fence_watch.h"

#include <time.h>

#include "base/fence_agent.h"
#include "base/infrastructure.h"
#include "base/log.h"
#include "base/nodeset.h"
#include "node/clusterd/jobs/fence.h"

#define DAY_MS	   (24ull * 3600 * 1000)
#define STAGGER_MS 1000ull  /* times the node id, so that the members do not ask at the same time */
#define RETRY_MS   60000ull /* after a failure; doubles each time, because wrong passwords lock accounts */

struct watched {
	json_t *settings; /* NULL: the node has no agent */
	uint64_t due_ms, retry_ms;
};

struct fence_watch {
	uv_timer_t timer;
	struct fence *fence;
	uint32_t self, asking; /* asking: the node whose order runs; 0: none */
	bool busy, has_news;
	json_t *table, *answers;
	uint64_t generation;
	struct watched node[NODE_ID_MAX + 1];
	void (*report)(void *ctx, const json_t *answers);
	void *ctx;
};

static void on_timer(uv_timer_t *timer);

/* 0: no node has an agent. */
static uint32_t next_node(const struct fence_watch *w)
{
	uint32_t next = 0;

	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		if (w->node[id].settings && id != w->self &&
		    (!next || w->node[id].due_ms < w->node[next].due_ms))
			next = id;
	return next;
}

static void set_timer(struct fence_watch *w)
{
	uint64_t now_ms = uv_now(w->timer.loop), due_ms = w->node[next_node(w)].due_ms;

	if (w->has_news || (!w->busy && !w->asking && next_node(w)))
		(void)uv_timer_start(&w->timer, on_timer,
				     w->has_news || due_ms < now_ms ? 0 : due_ms - now_ms, 0);
	else
		(void)uv_timer_stop(&w->timer);
}

static void order(struct fence_watch *w, const char *op, uint32_t id)
{
	_cleanup_json_ json_t *json = fence_order_json(&(struct fence_order){ .op = op, .node = id });

	fence_order(w->fence, w->table, json);
}

static void on_timer(uv_timer_t *timer)
{
	struct fence_watch *w = timer->data;

	if (w->has_news) {
		w->has_news = false;
		w->report(w->ctx, w->answers);
	} else {
		w->asking = next_node(w);
		order(w, "status", w->asking);
	}
	set_timer(w);
}

/* False: a device has failed. */
static bool keep_answers(struct fence_watch *w, uint32_t id, const struct fencer_answer *answer)
{
	_cleanup_free_ char *key = xasprintf("%u", id);
	const json_t *known = ju_arr(w->answers, key);
	_cleanup_shape_ const struct fence_power_list *last = fence_power_list_read(known);
	bool good = answer->has.devices;

	FOR_ALL(device, answer->devices) {
		const struct fence_power *before = FIND(*last, name, device->name) ?: &no_fence_power;

		ju_set_int(device->json, "answered_ms",
			   device->has.error ? before->answered_ms : (int64_t)time(NULL) * 1000);
		if (device->has.error)
			log_tagged("Cluster.CMM", LOG_WARNING, "Fence device %s of node %u does not work: %s",
				   device->name, id, device->error);
		good &= !device->has.error;
	}
	w->has_news |= answer->has.devices || known;
	if (answer->has.devices)
		ju_set_new(w->answers, key, LIST_JSON(answer->devices));
	else
		(void)json_object_del(w->answers, key);
	return good;
}

static void on_answer(void *ctx, const struct fence_order *ended, const struct fencer_answer *answer)
{
	struct fence_watch *w = ctx;
	uint32_t id = (uint32_t)ended->node;
	struct watched *n = &w->node[id];

	if (answer->has.error)
		log_tagged("Cluster.CMM", LOG_WARNING, "The fence devices of node %u fail at \"%s\": %s", id,
			   ended->op, answer->error);
	if (id == w->self)
		return;
	if (keep_answers(w, id, answer))
		n->retry_ms = 0;
	else
		n->retry_ms = MIN(n->retry_ms ? 2 * n->retry_ms : RETRY_MS, DAY_MS);
	n->due_ms = uv_now(w->timer.loop) + (n->retry_ms ? n->retry_ms : DAY_MS);
	w->asking = 0;
	set_timer(w);
}

static bool is_wanted(void *ctx, const struct fence_order *running)
{
	const struct fence_watch *w = ctx;

	return running->node == w->asking || (running->node == w->self && !w->busy);
}

static void read_settings(struct fence_watch *w, uint32_t id)
{
	_cleanup_json_ json_t *now =
		fence_has_agent(w->table, id) ? infra_below_node(w->table, id, "fence") : NULL;
	struct watched *n = &w->node[id];

	if (now == n->settings || json_equal(now, n->settings))
		return;
	json_decref(n->settings);
	*n = (struct watched){ .settings = TAKE_PTR(now),
			       .due_ms = uv_now(w->timer.loop) + w->self * STAGGER_MS };
	(void)keep_answers(w, id, &no_fencer_answer);
	if (w->asking == id)
		w->asking = 0;
	/* A new device of this node may need its key.  A node that joins is unfenced by the cmm. */
	if (id == w->self && n->settings && !w->busy)
		order(w, "unfence", id);
}

void fence_watch_look(struct fence_watch *w, const json_t *infrastructure, uint64_t generation, bool busy)
{
	if (generation == w->generation && busy == w->busy)
		return;
	w->busy = busy;
	if (busy)
		w->asking = 0;
	if (generation != w->generation) {
		w->generation = generation;
		json_decref(w->table);
		w->table = json_deep_copy(infrastructure);
		for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
			read_settings(w, id);
	}
	fence_cancel(w->fence, is_wanted, w);
	set_timer(w);
}

struct fence_watch *fence_watch_new(uv_loop_t *loop, uint32_t self,
				    void (*report)(void *ctx, const json_t *answers), void *ctx)
{
	struct fence_watch *w = xcalloc(1, sizeof *w);

	*w = (struct fence_watch){
		.self = self, .busy = true, .answers = json_object(), .report = report, .ctx = ctx
	};
	w->fence = fence_new(loop, on_answer, w);
	(void)uv_timer_init(loop, &w->timer);
	w->timer.data = w;
	return w;
}
