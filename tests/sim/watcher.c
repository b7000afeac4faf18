/* A client of Watch on one node.  After each event of the engine, it must have the groups as Status shows them.  The events alone must lead to the
 * same states, each from the one before. */
#include "sim.h"

#include "node/clusterd/tracker.h"
#include "observe/events/status.h"

#define WATCHED_SEEDS 100               /* one seed of so many, because this check is slow */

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

static void read_reply(struct watcher *c, const json_t *reply)
{
	const json_t *event = ju_obj(reply, "event");

	if (ju_obj(reply, "group"))
		json_object_set(c->groups, name_of(reply), ju_obj(reply, "group"));
	json_object_del(c->groups, ju_str(reply, "removed", ""));
	if (event && ju_int(event, "n", 0) != ++c->n)
		fail("Watch: event %lld is missing", (long long)c->n);
	if (field_is(event, "kind", "group")) {
		expect_state(c, ju_str(event, "group", ""), node_of(event), ju_str(event, "from", ""));
		ju_set_strf(c->states, ju_str(event, "to", ""), "%s %s", ju_str(event, "group", ""), node_of(event));
	}
}

static void compare_with_status(struct watcher *c, const struct engine *engine)
{
	_cleanup_json_ json_t *status = rgm_status(engine_rgm(engine)), *states = json_object();
	const json_t *group, *on;

	if (json_array_size(ju_arr(status, "groups")) != json_object_size(c->groups))
		fail("Watch: the client has %zu groups, and Status has not", json_object_size(c->groups));
	FOR_EACH_IN(group, status, "groups") {
		if (!json_equal(group, ju_obj(c->groups, name_of(group))))
			fail("Watch: the client has an old state of %s", name_of(group));
		FOR_EACH_IN(on, group, "nodes") {
			expect_state(c, name_of(group), node_of(on), ju_str(on, "state", ""));
			ju_set_strf(states, ju_str(on, "state", ""), "%s %s", name_of(group), node_of(on));
		}
	}
	json_decref(c->states);
	c->states = engine_is_ready(engine) ? TAKE_PTR(states) : NULL;
}

void check_watcher(uint32_t id, const json_t *journal)
{
	_cleanup_(buf_done) struct buf text = { 0 };
	struct sim_node *n = &w.node[id];

	if (!is_watched(id))
		return;
	if (!n->watcher)
		n->watcher = watcher_new(n->engine);
	tracker_look(n->watcher->tracker, (struct engine_time) { .mono_ms = w.now }, journal);
	while (tracker_work(n->watcher->tracker))
		;
	for (; feed_next(n->watcher->reader, &text); text.len = 0) {
		_cleanup_json_ json_t *reply = json_loads(text.s, 0, NULL);

		read_reply(n->watcher, reply);
	}
	compare_with_status(n->watcher, n->engine);
}
