/* Joins the ordered log, and passes views and messages between it and the engine. */
#include <errno.h>
#include <stdio.h>

#include "base/json.h"
#include "base/log.h"
#include "node/bus/packing.h"
#include "node/clusterd/api/availability.h"
#include "node/clusterd/node.h"

#define BUS_RETRY_MS 20 /* while corosync starts */
#define BUS_RETRIES  3000
#define RETURN_MS    2000	 /* a withdrawn node tries again when a new ring has lasted so long */
#define PACK_BYTES   (16u << 10) /* a longer message is compressed */

static void on_return(uv_timer_t *timer)
{
	struct node *node = timer->data;

	node->log_state = LOG_JOINED;
	bus_free(TAKE_PTR(node->bus), true);
	node_join(node);
}

static void on_view(void *ctx, const uint32_t *nodes, size_t n, uint64_t ring)
{
	struct node *node = ctx;
	struct engine_update u;
	nodeset view = 0;
	bool new_ring = ring != node->ring;

	if (node->log_state !=
	    LOG_JOINED) { /* other software can come only with a new corosync, so with a new ring */
		if (new_ring && ring && node->log_state == LOG_LEFT) {
			node->ring = ring;
			uv_timer_start(&node->connect, on_return, RETURN_MS, 0);
		}
		return;
	}
	node->ring = ring;
	for (size_t i = 0; i < n; i++)
		if (nodes[i] >= 1 && nodes[i] <= CMM_NODE_ID_MAX)
			view |= node_bit(nodes[i]);
	engine_view(node->engine, node_time(node), view, ring, &u);
	node_take(node, &u);
	node->links_stale = true;
}

/* Every release must be able to read a hello, so it is never packed. */
void node_send(struct node *node, const json_t *message)
{
	_cleanup_free_ char *text = ju_dump(message), *packed = NULL;
	size_t len = strlen(text);

	if (len > PACK_BYTES && len <= BUS_MESSAGE_MAX &&
	    !streq(ju_str(message, "t", ""), cmm_messages[CMM_HELLO].name))
		packed = packing_pack(text, &len);
	if (bus_send(node->bus, packed ?: text, len) < 0)
		log_err("message of %zu bytes could not be sent", len);
}

/* NULL: it is no JSON object. */
static json_t *read_message(const char *data, size_t len, json_error_t *error)
{
	_cleanup_free_ char *unpacked = packing_unpack(data, &len, BUS_MESSAGE_MAX);
	_cleanup_json_ json_t *m = json_loadb(unpacked ?: data, len, 0, error);

	return json_is_object(m) ? TAKE_PTR(m) : NULL;
}

static void on_deliver(void *ctx, uint32_t from, const char *data, size_t len)
{
	struct node *node = ctx;
	struct engine_time now;
	struct engine_update u;
	json_error_t error;
	json_t *m;

	if (node->log_state != LOG_JOINED)
		return;
	m = read_message(data, len, &error);
	if (!m) {
		log_err("a message from node %u is not a JSON object: %s", from, error.text);
		return;
	}
	if (availability_deliver(node->availability, from, m)) {
		json_decref(m);
		return;
	}
	now = node_time(node);
	engine_deliver(node->engine, now, from, m, &u);
	json_decref(m);
	node_take(node, &u);
	/* Not at the view: corosync still synchronizes then, and would spin on the request
	 * (corosync_stats.h). */
	if (node->links_stale && node->net) {
		node->links_stale = false;
		netstate_links(node->net);
		hinter_ring_works(node->hinter);
	}
}

/* Panics also while this node is joining.  Else the machine would stay up outside the cluster until a person
 * repairs it.  A corosync that hangs may go on, so a node that can park waits for it (rejoin.h). */
static void on_down(void *ctx, const char *why)
{
	struct node *node = ctx;
	_cleanup_free_ char *cause = xasprintf("The interconnect is lost on this node (%.120s)", why);
	_cleanup_free_ char *reason = xasprintf("%s; aborting.", cause);
	struct engine_update u;

	if (!bus_hangs(node->bus))
		node_panic_now(node, reason);
	engine_expel(node->engine, node_time(node), cause, &u);
	node_take(node, &u);
}

static const struct bus_callbacks bus_callbacks = { on_view, on_deliver, on_down };

/* Corosync may still be starting, so this retries.  Commands are answered meanwhile. */
static void on_connect(uv_timer_t *timer)
{
	struct node *node = timer->data;
	struct err err = { 0 };
	int r;

	bus_free(TAKE_PTR(node->bus), true); /* the log, if this node has withdrawn from it */
	if (node->log_state == LOG_LEAVING)
		node->log_state = LOG_LEFT;
	r = node->local ? bus_local_new(node->loop, node->self, &bus_callbacks, node, &node->bus, &err)
			: bus_cpg_new(node->loop, node->self,
				      node->log_state == LOG_LEFT ? BUS_GROUP_OUTSIDE : BUS_GROUP,
				      &bus_callbacks, node, &node->bus, &err);
	if (r == 0) {
		node->bus_tries = 0;
		uv_timer_stop(timer);
		return;
	}
	if (++node->bus_tries == 1)
		log_notice("waiting for corosync: %s", err.text);
	if ((r != -EAGAIN && r != -ECONNREFUSED) || node->bus_tries == BUS_RETRIES) {
		log_err("cannot join the cluster: %s", err.text);
		node_exit(node, 1);
	}
}

void node_join(struct node *node)
{
	uv_timer_start(&node->connect, on_connect, 0, BUS_RETRY_MS);
}
