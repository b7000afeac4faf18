#include "observe/events/replica.h"

#include "observe/events/databases.h"
#include "observe/events/problems.h"
#include "observe/events/status.h"

struct replica {
	const struct status_reply *head;
	char    *stream;
	json_t  *groups, *explains;     /* by name, from the replies */
	int64_t  n, live_ms;            /* live_ms: the last reply from a member; 0: none */
	char    *incomplete;            /* why the above are not the present state; NULL: they are */
	json_t  *status, *explain;      /* what the state shows */
	json_t  *sound_status, *sound_explain;  /* the last of them with a quorum: just before it parks, a node blames the others */
};

void replica_invalidate(struct replica *r, const char *why)
{
	free(r->incomplete);
	r->incomplete = xstrdup(why);
}

static void replace(json_t **slot, json_t *value /* taken */)
{
	json_decref(*slot);
	*slot = value;
}

static void set_or_delete(json_t *object, const char *key, json_t *value)
{
	if (value)
		ju_set_new(object, key, json_incref(value));
	else
		json_object_del(object, key);
}

static bool is_live(const struct replica *r) { return !r->incomplete && r->head->ready && status_is_current(r->head); }

bool replica_apply(struct replica *r, const struct watch_reply *reply, int64_t wall_ms)
{
	if (reply->has.begin) {
		free(r->stream);
		r->stream = xstrdup(reply->stream);
		r->n = reply->n;
		json_object_clear(r->groups);
		json_object_clear(r->explains);
		replica_invalidate(r, "the state of the cluster is being read");
	} else if (reply->complete) {
		free(TAKE_PTR(r->incomplete));
	} else if (reply->head) {
		shape_free(r->head);
		r->head = status_reply_read(reply->head);
	} else if (*reply->name) {
		set_or_delete(r->groups, reply->name, reply->group);
		set_or_delete(r->explains, reply->name, reply->explain);
	} else if (reply->has.removed) {
		json_object_del(r->groups, reply->removed);
		json_object_del(r->explains, reply->removed);
	} else if (reply->has.event) {
		r->n = reply->event.n;
	} else {
		return false;
	}
	if (is_live(r))
		r->live_ms = wall_ms;
	return !r->incomplete;
}

static void assemble(struct replica *r)
{
	_cleanup_free_ const char **names = ju_keys(r->groups);
	json_t *groups = json_array();

	replace(&r->status, json_copy(r->head->json));
	replace(&r->explain, json_copy(r->explains));
	ju_set_new(r->status, "groups", groups);
	for (const char **name = names; *name; name++)
		ju_push(groups, json_incref(ju_obj(r->groups, *name)));
	if (is_live(r) && r->head->quorum.present >= r->head->quorum.needed) {
		replace(&r->sound_status, json_incref(r->status));
		replace(&r->sound_explain, json_incref(r->explain));
	}
}

/* objects: nodes, groups or resources. */
static void forget_states(json_t *objects)
{
	json_t *o;
	size_t i;

	json_array_foreach(objects, i, o) {
		if (ju_str(o, "state", NULL))
			ju_set_str(o, "state", "UNKNOWN");
		if (ju_str(o, "status", NULL))
			ju_set_str(o, "status", "UNKNOWN");
		json_object_del(o, "member");
		json_object_del(o, "admin_offline");
		forget_states(ju_arr(o, "nodes"));
		forget_states(ju_arr(o, "resources"));
	}
}

/* A node that has never been a member knows what is configured, but not what runs. */
static void assemble_unknown(struct replica *r)
{
	static const char *const lists[] = { "nodes", "containers", "groups", "device_groups" };

	assemble(r);
	replace(&r->status, json_deep_copy(r->status));
	json_object_clear(r->explain);
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		forget_states(ju_arr(r->status, lists[i]));
}

const struct mirror_state *replica_state(struct replica *r)
{
	const struct stale *stale = r->incomplete ? &no_stale : &r->head->stale;
	const char *why = r->incomplete ?: stale->what;
	_cleanup_shape_ const struct status_reply *status = NULL;
	_cleanup_json_ json_t *state = NULL;

	/* A node that is not a member shows all groups as offline.  So the last state from its time as a member is kept. */
	if (is_live(r))
		assemble(r);
	else if (!r->incomplete && r->head->json && !r->live_ms)
		assemble_unknown(r);
	if (!is_live(r) && r->sound_status) {
		replace(&r->status, json_incref(r->sound_status));
		replace(&r->explain, json_incref(r->sound_explain));
	}
	status = status_reply_read(r->status);
	state = ju_pack("{sb,sI,ss,ss,ss,sI,sI,sO,sO,sO*,so}", "live", is_live(r), "since", (json_int_t)r->live_ms, "why_not_live", why,
			"node", r->head->self, "stream", r->stream, "n", (json_int_t)r->n, "last_commit", (json_int_t)status->last_commit,
			"status", r->status, "explain", r->explain, "stale", stale->json, "problems",
			is_live(r) ? problems_find(status, r->explain) : problems_of_outsider(r->incomplete ? &no_status_reply : r->head, why));
	ju_set_new(state, "databases", is_live(r) ? database_forecasts(status, r->explain) : json_object());
	return mirror_state_read(state);
}

struct replica *replica_new(void)
{
	struct replica *r = xcalloc(1, sizeof *r);

	*r = (struct replica) { .head = status_reply_read(NULL), .stream = xstrdup(""), .groups = json_object(), .explains = json_object(),
				.status = json_object(), .explain = json_object() };
	replica_invalidate(r, "clusterd has not answered yet");
	return r;
}

struct replica *replica_free(struct replica *r)
{
	if (!r)
		return NULL;
	shape_free(r->head);
	free(r->stream);
	json_decref(r->explains);
	json_decref(r->groups);
	json_decref(r->status);
	json_decref(r->explain);
	json_decref(r->sound_status);
	json_decref(r->sound_explain);
	free(r->incomplete);
	free(r);
	return NULL;
}
