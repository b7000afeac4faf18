#include "node/clusterd/jobs/writers.h"

#include "base/feature.h"
#include "base/paths.h"
#include "base/shapes/daemons.h"
#include "core/rgm/bindings.h"
#include "network/gate/page.h"
#include "node/clusterd/jobs/child.h"
#include "node/clusterd/node.h"

#define AGAIN_MS 1000

struct writers {
	struct node *node;
	struct child *child;
	uv_timer_t timer;
	uint64_t digest;	/* of the tables that the child knows */
	json_t *found;		/* as in WatcherAnswer, until the cluster has recorded it */
	int64_t asked, settled; /* tickets */
	bool awaits;
};

/* The places that the cluster lacks.  They are of no use once the group has left. */
static bool is_news(const struct node *node, const char *resource, json_t *places, struct strlist *ret)
{
	const struct rgm_rs *rs = rs_find(engine_rgm(node->engine), resource);
	_cleanup_free_ char *record = NULL;
	const char *place;
	json_t *v;

	if (!rs || rs->rg->all.on[node->self].state == RG_OFFLINE ||
	    !level_has(cmm_level(engine_cmm(node->engine)), FEATURE_BINDINGS))
		return false;
	json_object_foreach(places, place, v)
		strlist_add(ret, place);
	record = binding_with(rs, node->self, ret, false);
	return record;
}

static void drop_recorded(struct writers *w)
{
	const char *resource;
	json_t *places;
	void *next;

	json_object_foreach_safe(w->found, next, resource, places) {
		_cleanup_(strlist_done) struct strlist list = { 0 };

		if (!is_news(w->node, resource, places, &list)) {
			(void)json_object_del(w->found, resource);
			methods_go_on(w->node);
		}
	}
}

static void send_order(struct writers *w, const struct watcher_order *order)
{
	_cleanup_json_ json_t *json = watcher_order_json(order);

	child_request(w->child, json, json_copy(json));
}

/* A request may be refused or lost, so it is repeated until the tables have its effect. */
static void on_timer(uv_timer_t *timer)
{
	struct writers *w = timer->data;
	_cleanup_json_ json_t *found = json_deep_copy(w->found);
	const char *resource;
	json_t *places;

	if (w->node->off)
		return;
	if (!w->awaits) {
		w->awaits = true;
		send_order(w, &(struct watcher_order){ .op = "await" });
	}
	json_object_foreach(engine_is_ready(w->node->engine) ? found : NULL, resource, places) {
		_cleanup_(strlist_done) struct strlist list = { 0 };

		if (is_news(w->node, resource, places, &list))
			node_request(w->node, ju_pack("{ss,ss,so}", "op", "service_bind", "rs", resource,
						      "names", strings_json(&list)));
	}
	if (json_object_size(w->found))
		(void)uv_timer_start(timer, on_timer, AGAIN_MS, 0);
}

/* result: a WatcherAnswer, or the error of a child that has ended. */
static void on_answer(void *ctx, const json_t *request, const json_t *result)
{
	_cleanup_shape_ const struct watcher_order *order = watcher_order_read(request);
	_cleanup_shape_ const struct watcher_answer *answer = watcher_answer_read(result);
	struct writers *w = ctx;

	(void)json_object_update_recursive(w->found, answer->found);
	drop_recorded(w);
	if (order->has.resource) {
		w->settled = MAX(w->settled, order->id);
		methods_go_on(w->node);
	} else {
		w->awaits = false;
	}
	if (!w->awaits || json_object_size(answer->found))
		(void)uv_timer_start(&w->timer, on_timer, answer->found ? 0 : AGAIN_MS, 0);
}

bool writers_are_settled(struct node *node, const char *resource, int64_t *ticket)
{
	const struct rgm_rs *rs = rs_find(engine_rgm(node->engine), resource);
	struct writers *w = node->writers;

	if (!w || !w->child || !rs || !rs_can_bind(rs))
		return true;
	if (!*ticket) {
		*ticket = ++w->asked;
		send_order(w, &(struct watcher_order){ .id = *ticket, .op = "settle", .resource = resource });
	}
	return w->settled >= *ticket && !json_object_get(w->found, resource);
}

/* The groups change a little later than the number of their commit. */
static uint64_t digest_of_tables(const struct engine *engine)
{
	const struct rgm *rgm = engine_rgm(engine);
	uint64_t digest = ccr_last_commit(engine_ccr(engine));

	for (size_t g = 0; g < rgm->rg_count; g++)
		digest = digest * 1000003 + rgm->rgs[g]->gen;
	return digest;
}

/* A new configuration makes write_watcher report its places again.  So `generation` changes with the level,
 * and with the table of each watched group. */
static void configure(struct writers *w)
{
	const struct rgm *rgm = engine_rgm(w->node->engine);
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int64_t generation = cmm_level(engine_cmm(w->node->engine));

	for (size_t i = 0; i < rgm->resource_count; i++)
		if (rs_can_bind(rgm->resources[i])) {
			strlist_add(&names, rgm->resources[i]->name);
			generation += (int64_t)rgm->resources[i]->rg->gen;
		}
	if (!w->child && !names.n)
		return;
	if (!w->child) {
		w->child = child_new(w->node->loop, PREFIX_SC "/write_watcher", on_answer, w);
		(void)uv_timer_start(&w->timer, on_timer, 0, 0);
	}
	child_configure(w->child, watched_writers_json(&(struct watched_writers){
					  .resources = names, .generation = generation }));
}

void writers_look(struct node *node)
{
	uint64_t digest = digest_of_tables(node->engine);
	struct writers *w = node->writers;

	if (!engine_is_ready(node->engine))
		return;
	if (!w) {
		w = node->writers = xcalloc(1, sizeof *w);
		*w = (struct writers){ .node = node, .timer.data = w, .found = json_object() };
		(void)uv_timer_init(node->loop, &w->timer); /* cannot fail */
	}
	drop_recorded(w);
	if (digest == w->digest || !gate_is_allowed())
		return;
	w->digest = digest;
	configure(w);
}
