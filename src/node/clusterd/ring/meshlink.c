#include "node/clusterd/ring/meshlink.h"

#include "base/buf.h"
#include "base/json.h"
#include "base/log.h"
#include "core/mesh/mesh.h"
#include "node/clusterd/node.h"
#include "node/clusterd/ring/ring_mute.h"
#include "node/failfastd/failfast.h"

#define TAG "Cluster.Transport"
/* The rule is set again this often.  A network manager may remove rules that it does not know. */
#define AGAIN_MS 1000

struct meshlink {
	struct node *node;
	const struct failfast_hearing *shown;
	struct mesh mesh;
	uv_timer_t tick;
	uv_work_t work;
	bool busy;
	bool mute;	 /* the last order for the worker */
	struct err err;	 /* of the worker */
	bool has_failed; /* the last order has failed */
	uint64_t again_ms;
};

static bool is_outside(const struct meshlink *link)
{
	return nodeset_has(link->mesh.outside, link->node->self);
}

/* ---- the rule ---- */

static void on_work(uv_work_t *work)
{
	struct meshlink *link = work->data;

	link->err = (struct err){ 0 };
	(void)ring_mute_set(link->mute, &link->err); /* on_worked() logs the error */
}

static void on_worked(uv_work_t *work, int status)
{
	struct meshlink *link = work->data;

	(void)status;
	if (link->err.code && !link->has_failed)
		log_tagged(TAG, LOG_ERR, "%s", link->err.text);
	if (uv_now(work->loop) > link->again_ms)
		log_tagged(TAG, LOG_WARNING,
			   "The kernel needed more than a second for the routing rule of corosync");
	link->has_failed = link->err.code != 0;
	link->busy = false;
}

static void update_rule(struct meshlink *link, uint64_t now_ms)
{
	bool repeat = (link->mute || link->has_failed) && now_ms >= link->again_ms;

	if (link->busy || (link->mute == is_outside(link) && !repeat))
		return;
	link->busy = true;
	link->mute = is_outside(link);
	link->again_ms = now_ms + AGAIN_MS;
	(void)uv_queue_work(link->node->loop, &link->work, on_work, on_worked); /* cannot fail */
}

/* ---- the decision ---- */

static const char *name_of(const struct meshlink *link, uint32_t id)
{
	return rgm_node_name(engine_rgm(link->node->engine), id);
}

static void log_outside(const struct meshlink *link, uint32_t id)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	_cleanup_free_ char *others = NULL;

	FOR_EACH_NODE(other, link->mesh.unreachable[id])
		strlist_add(&names, name_of(link, other));
	others = strlist_join(&names, ", ");
	log_tagged(TAG, LOG_ERR,
		   "%s cannot reach %s on any link of the interconnect, so it stays out of the cluster. "
		   "Check the cables and switch ports of these nodes; it then joins by itself",
		   name_of(link, id), others);
}

static struct mesh_graph read_graph(const struct failfast_hearing *shown)
{
	struct mesh_graph graph = {
		.known = atomic_load(&shown->known),
		.leased = atomic_load(&shown->leased),
		.voters = atomic_load(&shown->voters),
	};

	FOR_EACH_NODE(id, graph.known)
		graph.hears[id] = atomic_load(&shown->hears[id]);
	return graph;
}

static void on_tick(uv_timer_t *timer)
{
	struct meshlink *link = timer->data;
	const struct engine *engine = link->node->engine;
	const struct mesh_event event = {
		.now_ms = uv_now(timer->loop),
		.self = link->node->self,
		.beat_ms = cmm_timers(engine_cmm(engine))->beat_ms,
		.members = engine_is_ready(engine) ? cmm_membership(engine_cmm(engine))->members : 0,
		.graph = read_graph(link->shown),
	};
	struct mesh_update update = mesh_step(&link->mesh, &event);

	FOR_EACH_NODE(id, update.out)
		log_outside(link, id);
	FOR_EACH_NODE(id, update.back)
		log_tagged(TAG, LOG_NOTICE, "%s no longer stays out of the cluster", name_of(link, id));
	update_rule(link, event.now_ms);
	/* A node outside still waits for all others, so it loses a race for a quorum device. */
	leaselink_set_outside(link->node->lease, is_outside(link) ? 0 : link->mesh.outside);
}

struct meshlink *meshlink_new(struct node *node)
{
	const struct failfast_shown *shown = leaselink_shown(node->lease);
	struct meshlink *link;

	if (!shown)
		return NULL;
	link = xcalloc(1, sizeof *link);
	link->node = node;
	link->shown = &shown->hearing;
	link->mute = ring_is_muted();
	link->mesh.outside = link->mute ? node_bit(node->self) : 0;
	link->tick.data = link->work.data = link;
	uv_timer_init(node->loop, &link->tick);
	uv_timer_start(&link->tick, on_tick, MESH_TICK_MS, MESH_TICK_MS);
	return link;
}

/* ---- status ---- */

void meshlink_add_status(const struct meshlink *link, const struct node_status *node)
{
	uint32_t id = (uint32_t)node->id;
	json_t *names;

	if (!link)
		return;
	if (nodeset_has(atomic_load(&link->shown->known), id))
		ju_set_int(node->json, "watchdog_s", atomic_load(&link->shown->watchdog_s[id]));
	if (!nodeset_has(link->mesh.outside, id) || !link->mesh.unreachable[id])
		return;
	names = json_array();
	FOR_EACH_NODE(other, link->mesh.unreachable[id])
		ju_push(names, ju_string(name_of(link, other)));
	ju_set_new(node->json, "unreachable", names);
}
