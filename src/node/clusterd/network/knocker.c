#include "node/clusterd/network/knocker.h"

#include "base/clock.h"
#include "network/net/knock.h"
#include "node/clusterd/node.h"

#define ROUND_MS   4000 /* the pause after the last service */
#define ANSWER_MS  1000
#define MISSES_MAX 3 /* in a row */

struct knocker {
	struct node *node;
	scaler_probed_fn *probed;
	uv_timer_t timer;
	uv_poll_t *poll; /* NULL: no answer is awaited */
	int fd;
	size_t cursor;
	struct rgm_knock target;
	unsigned misses;
	uint64_t ring, began_ms; /* at the first knock at this target */
	bool was_running;	 /* its node, between the first knock and the last one */
};

static void knock_next(uv_timer_t *timer);
static void knock_again(struct knocker *k);

static void free_handle(uv_handle_t *handle)
{
	free(handle);
}

static void hang_up(struct knocker *k)
{
	if (!k->poll)
		return;
	uv_close((uv_handle_t *)TAKE_PTR(k->poll), free_handle);
	(void)close(k->fd);
}

/* A machine that pauses answers no knock, and sends no beats. */
static bool has_sent_beats(const struct knocker *k)
{
	uint64_t heard_ms = leaselink_show(k->node->lease)->heard_ms[k->target.node];

	return !heard_ms || heard_ms > k->began_ms; /* without failfastd, no beat is ever heard */
}

/* After a new ring, too, the other node has most likely paused. */
static void report(struct knocker *k, const char *fault)
{
	(void)uv_timer_start(&k->timer, knock_next, 0, 0);
	if (!k->node->off && k->ring == k->node->ring && (!*fault || k->was_running))
		k->probed(k->node, k->target.resource, k->target.node, fault);
}

static void on_answer(uv_poll_t *poll, int status, int events)
{
	struct knocker *k = poll->data;

	(void)events;
	hang_up(k);
	if (status == 0)
		report(k, "");
}

static void on_miss(uv_timer_t *timer)
{
	struct knocker *k = timer->data;
	_cleanup_free_ char *fault = NULL;

	hang_up(k);
	if (++k->misses < MISSES_MAX && k->target.was_reached) {
		k->was_running = has_sent_beats(k);
		knock_again(k);
		return;
	}
	fault = xasprintf("%s no longer reaches port %d of %s. The server is down or overloaded, or a "
			  "firewall blocks the port.",
			  rgm_node_name(engine_rgm(k->node->engine), k->node->self), k->target.port,
			  k->target.address);
	report(k, fault);
}

static void knock_again(struct knocker *k)
{
	(void)uv_timer_start(&k->timer, on_miss, ANSWER_MS, 0);
	k->fd = knock_begin(k->target.address, k->target.port);
	if (k->fd < 0)
		return;
	k->poll = xcalloc(1, sizeof *k->poll);
	if (uv_poll_init(k->timer.loop, k->poll, k->fd) < 0) {
		free(TAKE_PTR(k->poll));
		(void)close(k->fd);
		return;
	}
	k->poll->data = k;
	(void)uv_poll_start(k->poll, UV_WRITABLE, on_answer);
}

static void knock_next(uv_timer_t *timer)
{
	struct knocker *k = timer->data;
	const struct node *node = k->node;

	if (node->off || !engine_is_ready(node->engine) ||
	    !rgm_next_knock(engine_rgm(node->engine), &k->cursor, &k->target)) {
		k->cursor = 0;
		(void)uv_timer_start(timer, knock_next, ROUND_MS, 0);
		return;
	}
	k->misses = 0;
	k->was_running = false;
	k->ring = node->ring;
	k->began_ms = (uint64_t)monotonic_ms();
	knock_again(k);
}

void knocker_start(struct node *node, scaler_probed_fn *probed)
{
	static struct knocker k;

	k = (struct knocker){ .node = node, .probed = probed, .timer.data = &k };
	(void)uv_timer_init(node->loop, &k.timer);
	(void)uv_timer_start(&k.timer, knock_next, ROUND_MS, 0);
}
