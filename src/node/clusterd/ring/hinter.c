#include "node/clusterd/ring/hinter.h"

#include <errno.h>

#include "base/clock.h"
#include "base/json.h"
#include "base/log.h"
#include "core/cmm/corosync_conf.h"
#include "core/cmm/hint.h"
#include "node/clusterd/node.h"
#include "node/clusterd/ring/corosync_stats.h"
#include "node/failfastd/failfast.h"

#define TAG	 "Cluster.Transport"
#define IDLE_MS	 250u	/* between two checks whether the ring has become calm */
#define AGAIN_MS 10000u /* between two requests for the short token */

struct hinter {
	struct node *node;
	const struct failfast_shown *shown;
	struct hint hint;
	uv_timer_t timer;
	uint64_t generation; /* of the table that is_calm is from */
	bool is_calm;
	uint64_t ask_again_ms;

	/* The loop does not touch these while the worker runs. */
	uv_work_t work;
	struct corosync_stats *stats, *keys;
	struct hint_order order;
	uint64_t count;
	bool has_hinted, lacks_key;
};

/* The clock of the beats. */
static uint64_t now_ms(void)
{
	return clock_ms(CLOCK_MONOTONIC_RAW);
}

/* ---- on the worker ---- */

static void look(uv_work_t *work)
{
	struct hinter *h = work->data;
	uint64_t begun = 0, completed = 0;

	h->has_hinted = false;
	h->count = 0;
	if (!h->order.suspects && corosync_keys_lack_hint(h->keys, &h->lacks_key) < 0)
		return;
	if (corosync_stats_rings(h->stats, &begun, &completed) < 0)
		return;
	h->count = begun + completed;
	if (h->order.suspects && h->count == h->order.count && !h->lacks_key)
		h->has_hinted = corosync_keys_hint(h->keys) == 0;
}

/* ---- on the loop ---- */

static void step(uv_timer_t *timer);

static void on_looked(uv_work_t *work, int status)
{
	struct hinter *h = work->data;

	(void)status;
	corosync_stats_end(h->stats);
	corosync_stats_end(h->keys);
	if (h->node->off)
		return;
	FOR_EACH_NODE(id, h->has_hinted ? h->order.suspects : 0)
		log_tagged(TAG, LOG_NOTICE, "No beats from %s: corosync is told to form a new ring",
			   rgm_node_name(engine_rgm(h->node->engine), id));
	hint_looked(&h->hint, now_ms(), cmm_timers(engine_cmm(h->node->engine)), h->count);
	step(&h->timer);
}

static void ask_for_short_token(struct hinter *h)
{
	struct node *node = h->node;
	_cleanup_json_ json_t *request = NULL;
	struct engine_update u;

	if (!engine_is_ready(node->engine) || now_ms() < h->ask_again_ms)
		return;
	h->ask_again_ms = now_ms() + AGAIN_MS;
	log_tagged(TAG, LOG_WARNING,
		   "The corosync of this node cannot be told of a lost node, so calm_ring is disabled");
	request = ju_pack("{ss,s{ss},ss}", "op", "cluster_set", "props", "calm_ring", "disabled", "message",
			  "corosync lacks the key " COROSYNC_HINT_KEY);
	engine_request(node->engine, node_time(node), HINT_CLIENT, request, "clusterd", &u);
	node_take(node, &u);
}

static bool is_calm(struct hinter *h)
{
	const struct ccr *ccr = engine_ccr(h->node->engine);
	uint64_t generation = ccr_table_gen(ccr, "infrastructure");

	if (generation != h->generation)
		h->is_calm = corosync_conf_is_calm(ccr_table(ccr, "infrastructure"));
	h->generation = generation;
	return h->is_calm;
}

static struct hint_order decide(struct hinter *h)
{
	const struct cmm *cmm = engine_cmm(h->node->engine);
	struct hint_event event = {
		.now_ms = now_ms(),
		.self = h->node->self,
		.timers = cmm_timers(cmm),
		.ring = h->node->ring,
		.ring_nodes = bus_ring_nodes(h->node->bus),
		.view = cmm_view(cmm),
		.sent_ms = atomic_load(&h->shown->sent_ns) / NS_PER_MS,
	};

	FOR_EACH_NODE(id, event.ring_nodes)
		event.heard_ms[id] = atomic_load(&h->shown->beat_ns[id]) / NS_PER_MS;
	return hint_step(&h->hint, &event);
}

static void step(uv_timer_t *timer)
{
	struct hinter *h = timer->data;
	struct hint_order order;
	uint64_t now;

	if (h->node->off || h->hint.looks)
		return;
	if (h->lacks_key && is_calm(h))
		ask_for_short_token(h);
	if (!is_calm(h) || !h->node->ring) {
		h->hint = (struct hint){ 0 };
		(void)uv_timer_start(timer, step, IDLE_MS, 0);
		return;
	}
	order = decide(h);
	if (!order.look) {
		uv_update_time(timer->loop);
		now = now_ms();
		(void)uv_timer_start(timer, step, order.due_ms > now ? order.due_ms - now : 1, 0);
		return;
	}
	h->order = order;
	corosync_stats_begin(h->stats);
	corosync_stats_begin(h->keys);
	(void)uv_queue_work(timer->loop, &h->work, look, on_looked); /* fails only without a callback */
}

void hinter_ring_works(struct hinter *h)
{
	if (h)
		(void)uv_timer_start(&h->timer, step, 0, 0);
}

struct hinter *hinter_new(struct node *node)
{
	const struct failfast_shown *shown = leaselink_shown(node->lease);
	struct hinter *h;

	if (!shown || node->local)
		return NULL;
	h = xcalloc(1, sizeof *h);
	h->node = node;
	h->shown = shown;
	h->stats = corosync_stats_new(node->loop);
	h->keys = corosync_keys_new(node->loop);
	h->timer.data = h->work.data = h;
	(void)uv_timer_init(node->loop, &h->timer);
	(void)uv_timer_start(&h->timer, step, IDLE_MS, 0);
	return h;
}
