#include "observe/events/replica.h"

#include "observe/events/problems.h"
#include "observe/events/status.h"

struct replica {
	json_t  *begin, *head, *groups; /* from the replies; groups: by name */
	int64_t  n, live_ms;            /* live_ms: the last reply from a member; 0: none */
	char    *incomplete;            /* why the above are not the present state; NULL: they are */
	json_t  *status, *explain;      /* what the state shows */
};

void replica_disconnect(struct replica *r, const char *why)
{
	free(r->incomplete);
	r->incomplete = xstrdup(why);
}

static void replace(json_t **slot, json_t *value /* taken */)
{
	json_decref(*slot);
	*slot = value;
}

static bool is_live(const struct replica *r) { return !r->incomplete && ju_bool(r->head, "ready", false); }

bool replica_apply(struct replica *r, const json_t *reply, int64_t wall_ms)
{
	if (ju_str(reply, "begin", NULL)) {
		replace(&r->begin, json_deep_copy(reply));
		r->n = ju_int(reply, "n", 0);
		json_object_clear(r->groups);
		replica_disconnect(r, "the state of the cluster is being read");
	} else if (ju_bool(reply, "complete", false)) {
		free(TAKE_PTR(r->incomplete));
	} else if (ju_obj(reply, "head")) {
		replace(&r->head, json_incref(ju_obj(reply, "head")));
	} else if (*name_of(reply)) {
		ju_set_new(r->groups, name_of(reply), json_incref((json_t *)reply));
	} else if (ju_str(reply, "removed", NULL)) {
		json_object_del(r->groups, ju_str(reply, "removed", ""));
	} else if (ju_obj(reply, "event")) {
		r->n = ju_int(ju_obj(reply, "event"), "n", 0);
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

	replace(&r->status, json_copy(r->head));
	replace(&r->explain, json_object());
	ju_set_new(r->status, "groups", groups);
	for (const char **name = names; *name; name++) {
		const json_t *reply = ju_obj(r->groups, *name);

		if (ju_obj(reply, "group"))
			ju_push(groups, json_incref(ju_obj(reply, "group")));
		if (ju_obj(reply, "explain"))
			ju_set_new(r->explain, *name, json_incref(ju_obj(reply, "explain")));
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

json_t *replica_state(struct replica *r)
{
	const char *waiting = ju_str(r->head, "waiting_for", "");
	const char *why = is_live(r) ? "" : r->incomplete ? r->incomplete : *waiting ? waiting : "this node is leaving the cluster";

	/* A node that is not a member shows all groups as offline.  So the last state from its time as a member is kept. */
	if (is_live(r))
		assemble(r);
	else if (!r->incomplete && r->head && !r->live_ms)
		assemble_unknown(r);
	return ju_pack("{sb,sI,ss,ss,ss,sI,sI,sO,sO,so}", "live", is_live(r), "since", (json_int_t)r->live_ms, "why_not_live", why,
		       "node", ju_str(r->head, "self", ""), "stream", ju_str(r->begin, "stream", ""), "n", (json_int_t)r->n,
		       "last_commit", (json_int_t)ju_int(r->status, "last_commit", 0), "status", r->status, "explain", r->explain,
		       "problems", is_live(r) ? problems_find(r->status, r->explain) : problems_of_outsider(r->incomplete ? NULL : r->head, why));
}

struct replica *replica_new(void)
{
	struct replica *r = xcalloc(1, sizeof *r);

	*r = (struct replica) { .groups = json_object(), .status = json_object(), .explain = json_object() };
	replica_disconnect(r, "clusterd has not answered yet");
	return r;
}

struct replica *replica_free(struct replica *r)
{
	if (!r)
		return NULL;
	json_decref(r->begin);
	json_decref(r->head);
	json_decref(r->groups);
	json_decref(r->status);
	json_decref(r->explain);
	free(r->incomplete);
	free(r);
	return NULL;
}
