/* A client of Watch on one node.  After each event of the engine, it must have the groups as Status shows them.  The events alone must lead to the
 * same states, each from the one before. */
#include "sim.h"

#include "node/clusterd/api/tracker.h"
#include "observe/events/status.h"

#define WATCHED_SEEDS 100               /* one seed of so many, because this check is slow */
#define DEFERS_MS 200                   /* in one such period of three the tracker defers the states, as it does without a client */

struct watcher {
	struct feed *feed;
	struct tracker *tracker;
	struct feed_reader *reader;
	json_t *groups;                 /* by name */
	json_t *states;                 /* "GROUP NODE" -> state, by the events; NULL: the node is not a member */
	int64_t n;
};

bool is_watched(uint32_t id) { return w.seed % WATCHED_SEEDS == 0 && id == 1; }

static json_t *read_head(void *engine) { return engine_status_head(engine); }

static struct watcher *watcher_new(struct engine *engine)
{
	struct watcher *c = xcalloc(1, sizeof *c);

	c->feed = feed_new("sim", 1 << 20);
	c->tracker = tracker_new(engine, c->feed, read_head, engine);
	c->reader = feed_read(c->feed, NULL, 0);
	c->groups = json_object();
	return c;
}

struct watcher *watcher_free(struct watcher *c)
{
	if (!c)
		return NULL;
	feed_reader_free(c->reader);
	tracker_free(c->tracker);
	feed_free(c->feed);
	json_decref(c->groups);
	json_decref(c->states);
	free(c);
	return NULL;
}

static void expect_state(const struct watcher *c, const char *group, const char *node, const char *state)
{
	const char *told = ju_strf(c->states, state, "%s %s", group, node);

	if (!streq(told, state))
		fail("Watch: no event took %s on %s from %s to %s", group, node, told, state);
}

static void read_reply(struct watcher *c, const json_t *json)
{
	_cleanup_shape_ const struct watch_reply *reply = watch_reply_read(json);
	const struct event *event = &reply->event;

	if (reply->group)
		json_object_set(c->groups, reply->name, reply->group);
	json_object_del(c->groups, reply->removed);
	if (event->json && event->n != ++c->n)
		fail("Watch: event %lld is missing", (long long)c->n);
	if (streq(event->kind, "group")) {
		expect_state(c, event->group, event->node, event->from);
		ju_set_strf(c->states, event->to, "%s %s", event->group, event->node);
	}
}

static void compare_with_status(struct watcher *c, const struct engine *engine, bool has_states)
{
	_cleanup_json_ json_t *json = rgm_status(engine_rgm(engine)), *states = json_object();
	_cleanup_shape_ const struct status_reply *status = status_reply_read(json);

	if (has_states && status->groups.n != json_object_size(c->groups))
		fail("Watch: the client has %zu groups, and Status has not", json_object_size(c->groups));
	FOR_ALL(group, status->groups) {
		if (has_states && !json_equal(group->json, ju_obj(c->groups, group->name)))
			fail("Watch: the client has an old state of %s", group->name);
		FOR_ALL(on, group->nodes) {
			expect_state(c, group->name, on->node, on->state);
			ju_set_strf(states, on->state, "%s %s", group->name, on->node);
		}
	}
	json_decref(c->states);
	c->states = engine_is_ready(engine) ? TAKE_PTR(states) : NULL;
}

void check_watcher(uint32_t id, const json_t *journal)
{
	_cleanup_(buf_done) struct buf text = { 0 };
	struct sim_node *n = &w.node[id];
	bool defers = w.now / DEFERS_MS % 3 == 0;

	if (!is_watched(id))
		return;
	if (!n->watcher)
		n->watcher = watcher_new(n->engine);
	tracker_defer_states(n->watcher->tracker, defers);
	tracker_look(n->watcher->tracker, (struct engine_time) { .mono_ms = w.now }, journal);
	while (tracker_work(n->watcher->tracker))
		;
	for (; feed_next(n->watcher->reader, &text); text.len = 0) {
		_cleanup_json_ json_t *reply = json_loads(text.s, 0, NULL);

		read_reply(n->watcher, reply);
	}
	compare_with_status(n->watcher, n->engine, !defers);
}
