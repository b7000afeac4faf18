#include "node/clusterd/api/tracker.h"

#include "base/shapes/cluster.h"
#include "base/shapes/daemons.h"
#include "core/ccr/history.h"
#include "core/patience/pauses.h"
#include "node/clusterd/engine/message.h"
#include "observe/events/changes.h"
#include "core/rgm/message.h"

/* With more copies waiting, the feed gets each event of a group, but only its newest state. */
#define BACKLOG_BUSY 100

/* Something that tracker_look() has seen, and that waits for tracker_work(). */
struct copy {
	struct copy *next;
	void   (*work)(struct tracker *t, struct copy *copy);
	char    *name;                  /* of the group or node that it is about */
	json_t  *data;
	const struct group_status *group;
	uint64_t fingerprint;           /* of that group */
	uint64_t mono_ms;
	int64_t  wall_ms;
	bool     member;                /* this node was a member before; else a difference is no change in the cluster */
};

struct tracker {
	const struct engine *engine;
	struct feed *feed;
	json_t *(*read_head)(void *ctx);
	void    *ctx;

	/* As of the last look: */
	struct engine_time now;
	bool     member;
	nodeset  view;
	uint64_t rgm_changes, nodes_fingerprint, last_commit, operations;
	json_t  *fingerprints;          /* by group */
	size_t   groups_seen;

	struct copy *first, **last;
	size_t   backlog;

	/* As written to the feed: */
	struct changes *changes;
	json_t  *explanations;          /* group -> hash of its explanation */
	struct strlist to_explain;
	size_t   explained;             /* index in to_explain */
	bool     defers;
	json_t  *deferred;              /* set of groups whose state in the feed is old */
};

/* ---- work ---- */

static void publish(struct tracker *t, const struct copy *copy, json_t *events /* taken */)
{
	json_t *event;
	size_t i;

	json_array_foreach(events, i, event) {
		ju_set_int(event, "at", copy->wall_ms);
		feed_add_event(t->feed, event);
	}
	json_decref(events);
}

static void work_on_head(struct tracker *t, struct copy *copy)
{
	json_t *events = changes_of_head(t->changes, copy->data);

	feed_set_head(t->feed, copy->data, json_array_size(events) > 0);
	publish(t, copy, events);
}

static int64_t hash_of(const json_t *json)
{
	_cleanup_(buf_done) struct buf text = { 0 };

	ju_write(&text, json ?: json_null(), false);
	return (int64_t)hash_text(HASH_START, text.s);
}

/* status NULL: the present one. */
static void set_group(struct tracker *t, const char *name, json_t *status, json_t *explain /* taken */)
{
	const struct rgm *rgm = engine_rgm(t->engine);
	_cleanup_json_ json_t *group = rgm_is_device_group(rgm, name) ? NULL : json_incref(status) ?: rgm_group_status(rgm, name);
	_cleanup_json_ json_t *reply = ju_pack("{ss,sO*,so*}", "name", name, "group", group, "explain", explain);

	ju_set_int(t->explanations, name, hash_of(explain));
	json_object_del(t->deferred, name);
	feed_set_group(t->feed, name, reply);
}

/* The explanation is made now, so it may be newer than the copy. */
static void work_on_group(struct tracker *t, struct copy *copy)
{
	if (t->defers)
		ju_set_bool(t->deferred, copy->name, true);
	else if (copy->data || ju_int(t->fingerprints, copy->name, 0) == (int64_t)copy->fingerprint)
		set_group(t, copy->name, copy->data, rgm_explain(engine_rgm(t->engine), copy->name));
	publish(t, copy, changes_of_group(t->changes, TAKE_PTR(copy->group), copy->mono_ms, copy->member));
}

static void work_on_removal(struct tracker *t, struct copy *copy)
{
	json_object_del(t->explanations, copy->name);
	json_object_del(t->deferred, copy->name);
	changes_forget_group(t->changes, copy->name);
	feed_remove_group(t->feed, copy->name);
}

static void work_on_silence(struct tracker *t, struct copy *copy)
{
	changes_node_fell_silent(t->changes, copy->name, copy->mono_ms - (uint64_t)json_integer_value(copy->data));
}

static void work_on_methods(struct tracker *t, struct copy *copy)
{
	publish(t, copy, changes_of_methods(copy->name, copy->data));
}

static void work_on_pause(struct tracker *t, struct copy *copy)
{
	publish(t, copy, changes_of_pause(copy->name, json_integer_value(copy->data)));
}

static void work_on_formation(struct tracker *t, struct copy *copy) { publish(t, copy, changes_of_formation()); }

static void work_on_commit(struct tracker *t, struct copy *copy)  { publish(t, copy, changes_of_commit(copy->data)); }
static void work_on_receipt(struct tracker *t, struct copy *copy) { feed_add_receipt(t->feed, copy->data); }

static void explain_again(struct tracker *t, const char *name)
{
	_cleanup_json_ json_t *explain = rgm_explain(engine_rgm(t->engine), name);

	if (explain && json_object_get(t->explanations, name) && hash_of(explain) != ju_int(t->explanations, name, 0))
		set_group(t, name, NULL, TAKE_PTR(explain));
}

static void drop_first(struct tracker *t)
{
	struct copy *copy = t->first;

	t->first = copy->next;
	if (--t->backlog == 0)
		t->last = &t->first;
	json_decref(copy->data);
	shape_free(copy->group);
	free(copy->name);
	free(copy);
}

static void catch_up(struct tracker *t)
{
	_cleanup_free_ char *name = xstrdup(json_object_iter_key(json_object_iter(t->deferred)));

	set_group(t, name, NULL, rgm_explain(engine_rgm(t->engine), name));
}

void tracker_defer_states(struct tracker *t, bool defers) { t->defers = defers; }

bool tracker_owes_states(const struct tracker *t) { return json_object_size(t->deferred); }

/* Deferred states come after the copies: they are the present ones, and no older one may follow. */
bool tracker_work(struct tracker *t)
{
	if (t->first) {
		t->first->work(t, t->first);
		drop_first(t);
		return true;
	}
	if (t->defers)
		return false;
	if (tracker_owes_states(t)) {
		catch_up(t);
		return true;
	}
	if (t->explained == t->to_explain.n)
		return false;
	explain_again(t, t->to_explain.v[t->explained++]);
	return true;
}

/* Groups that are still waiting come first, so frequent calls cannot starve them. */
size_t tracker_explain_all(struct tracker *t)
{
	struct strlist names = { 0 };
	_cleanup_json_ json_t *others = json_copy(t->fingerprints);
	const char *name;
	json_t *v;

	for (size_t i = t->explained; i < t->to_explain.n; i++)
		if (json_object_del(others, t->to_explain.v[i]) == 0)
			strlist_add(&names, t->to_explain.v[i]);
	json_object_foreach(others, name, v)
		strlist_add(&names, name);
	strlist_done(&t->to_explain);
	t->to_explain = names;
	t->explained = 0;
	return names.n;
}

/* ---- looks ---- */

static struct copy *add_copy(struct tracker *t, void (*work)(struct tracker *t, struct copy *copy), const char *name,
			     json_t *data /* taken */)
{
	struct copy *copy = xcalloc(1, sizeof *copy);

	*copy = (struct copy) { .work = work, .name = xstrdup(name), .data = data, .mono_ms = t->now.mono_ms, .wall_ms = t->now.wall_ms,
				.member = t->member };
	*t->last = copy;
	t->last = &copy->next;
	t->backlog++;
	return copy;
}

void tracker_look_at_head(struct tracker *t, struct engine_time now)
{
	json_t *head = t->read_head(t->ctx);

	t->now = now;
	ju_set_int(head, "last_commit", (int64_t)t->last_commit);
	add_copy(t, work_on_head, "", head);
}

static void note_removal(struct tracker *t, const char *name)
{
	json_object_del(t->fingerprints, name);
	add_copy(t, work_on_removal, name, NULL);
}

static void look_at_group(void *ctx, const char *name, uint64_t fingerprint)
{
	struct tracker *t = ctx;
	_cleanup_json_ json_t *status = NULL;
	struct copy *copy;

	t->groups_seen++;
	if (ju_int(t->fingerprints, name, 0) == (int64_t)fingerprint)
		return;
	if (!fingerprint) {
		note_removal(t, name);
		return;
	}
	ju_set_int(t->fingerprints, name, (int64_t)fingerprint);
	status = rgm_group_status(engine_rgm(t->engine), name);
	copy = add_copy(t, work_on_group, name, t->backlog < BACKLOG_BUSY && !t->defers ? json_incref(status) : NULL);
	copy->group = shape_copy(&group_status_shape, status);
	copy->fingerprint = fingerprint;
}

static void cross_off(void *names, const char *name, uint64_t fingerprint) { json_object_del(names, name); }

static void look_at_groups(struct tracker *t, const struct rgm *rgm)
{
	_cleanup_json_ json_t *gone = NULL;
	const char *name;
	json_t *v;

	t->groups_seen = 0;
	if (!rgm_changed_groups(rgm, t->rgm_changes, look_at_group, t) || t->groups_seen == json_object_size(t->fingerprints))
		return;
	gone = json_copy(t->fingerprints);
	(void)rgm_changed_groups(rgm, t->rgm_changes, cross_off, gone);
	json_object_foreach(gone, name, v)
		note_removal(t, name);
}

/* Reads the history, because ccr_last_commit() rises before the change takes effect. */
static void look_at_commits(struct tracker *t)
{
	const json_t *history = ccr_history(engine_ccr(t->engine));
	size_t i = json_array_size(history);

	while (i > 0 && (uint64_t)ju_int(json_array_get(history, i - 1), "n", 0) > t->last_commit)
		i--;
	for (; t->member && i < json_array_size(history); i++) {
		_cleanup_json_ json_t *entries = history_by_table(json_array_get(history, i));

		for (size_t k = 0; k < json_array_size(entries); k++)
			add_copy(t, work_on_commit, "", json_incref(json_array_get(entries, k)));
	}
	t->last_commit = (uint64_t)ju_int(json_array_get(history, json_array_size(history) - 1), "n", 0);
}

static void look_at_entry(struct tracker *t, const struct rgm *rgm, const json_t *json)
{
	_cleanup_shape_ const struct tracked_entry *entry = tracked_entry_read(json);
	const struct tracked_message *m = &entry->msg;
	const char *id;
	json_t *ms;

	json_object_foreach(entry->silent, id, ms)
		add_copy(t, work_on_silence, rgm_node_name(rgm, rgm_node_id(rgm, id)), json_incref(ms));
	if (!cmm_in_force(engine_cmm(t->engine)))
		return;                 /* the message was ignored, and is sent again */
	if (streq(m->t, rgm_messages[RGM_REPORT].name) && m->runs)
		add_copy(t, work_on_methods, rgm_node_name(rgm, (uint32_t)(m->has.as ? m->as : entry->from)), json_incref(m->json));
	if (streq(m->t, pauses_core.messages->name))
		add_copy(t, work_on_pause, rgm_node_name(rgm, (uint32_t)m->node), json_integer(m->ms));
	if (streq(m->t, engine_messages[ENGINE_RECEIPT].name) && entry->from != rgm_self(rgm))
		add_copy(t, work_on_receipt, "", receipt_json(&(struct receipt) { .program = m->program, .key = m->key }));
}

/* Only the first member reports it: the others could miss the receipt of its alert, and would send it again.  Epoch 1 had no cluster before it. */
static void look_at_formation(struct tracker *t, uint32_t self)
{
	const struct cmm_membership *ms = cmm_membership(engine_cmm(t->engine));

	if (!t->member && engine_is_ready(t->engine) && ms->formed && ms->epoch > 1 && ms->ready == node_bit(self))
		add_copy(t, work_on_formation, "", NULL);
}

/* Causes come before their effects: methods, commits and nodes before groups. */
void tracker_look(struct tracker *t, struct engine_time now, const json_t *journal)
{
	const struct rgm *rgm = engine_rgm(t->engine);
	nodeset view = cmm_view(engine_cmm(t->engine));
	uint64_t nodes_fingerprint = rgm_nodes_fingerprint(rgm), operations = ccr_table_gen(engine_ccr(t->engine), OPERATION_TABLE);

	t->now = now;
	for (size_t i = 0; t->member && i < json_array_size(journal); i++)
		look_at_entry(t, rgm, json_array_get(journal, i));
	look_at_commits(t);
	if (view != t->view || nodes_fingerprint != t->nodes_fingerprint || engine_is_ready(t->engine) != t->member || operations != t->operations)
		tracker_look_at_head(t, now);
	look_at_formation(t, rgm_self(rgm));
	if (rgm_changes(rgm) != t->rgm_changes)
		look_at_groups(t, rgm);
	if (nodes_fingerprint != t->nodes_fingerprint)
		(void)tracker_explain_all(t);
	t->view = view;
	t->operations = operations;
	t->nodes_fingerprint = nodes_fingerprint;
	t->rgm_changes = rgm_changes(rgm);
	t->member = engine_is_ready(t->engine);
	while (t->backlog > TRACKER_BACKLOG_MAX)
		(void)tracker_work(t);
}

uint64_t tracker_fingerprint(const struct tracker *t, const struct strlist *groups)
{
	uint64_t hash = (t->last_commit << 1 | t->member) ^ t->nodes_fingerprint;

	FOR_ALL(name, *groups)
		hash = hash_text(hash, ",") ^ (uint64_t)ju_int(t->fingerprints, name, 0);
	return hash;
}

/* ---- life ---- */

struct tracker *tracker_new(const struct engine *engine, struct feed *feed, json_t *(*head)(void *ctx), void *ctx)
{
	struct tracker *t = xcalloc(1, sizeof *t);

	*t = (struct tracker) { .engine = engine, .feed = feed, .read_head = head, .ctx = ctx, .fingerprints = json_object(), .last = &t->first,
				.changes = changes_new(), .explanations = json_object(), .deferred = json_object() };
	tracker_look(t, (struct engine_time) { 0 }, NULL);
	while (tracker_work(t))
		;
	return t;
}

struct tracker *tracker_free(struct tracker *t)
{
	if (!t)
		return NULL;
	while (t->first)
		drop_first(t);
	changes_free(t->changes);
	json_decref(t->fingerprints);
	json_decref(t->explanations);
	json_decref(t->deferred);
	strlist_done(&t->to_explain);
	free(t);
	return NULL;
}
