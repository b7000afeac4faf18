/* Finds the past states of nodes, groups, resources and links, so that an incident can be replayed.
 *
 * The journal has only changes.  It lacks those before its first entry, and those while this node was no member.  At these two places the
 * later events tell where each group was. */
#include "cmd/timeline/timeline_story.h"

#include "base/buf.h"
#include "base/json.h"
#include "base/reason.h"

bool timeline_is_on(const char *node, const char *machine)
{
	size_t n = strlen(machine);

	return strncmp(node, machine, n) == 0 && (!node[n] || node[n] == ':');
}

void timeline_apply(json_t *states, const json_t *changes)
{
	_cleanup_json_ json_t *copy = json_deep_copy(changes);

	if (copy)
		(void)json_object_update_recursive(states, copy);
}

static json_t *child(json_t *parent, const char *key)
{
	json_t *found = ju_obj(parent, key);

	if (!found)
		ju_set_new(parent, key, found = json_object());
	return found;
}

static bool is_own_join(const struct timeline_fact *fact, const struct status_reply *status)
{
	return streq(fact->kind, "ready") && streq(fact->node, status->self);
}

/* Sets everything on the machine and in its containers to "".  machine NULL: on all machines. */
static void clear_machine(const json_t *states, json_t *changes, const char *machine)
{
	const char *node, *key;
	json_t *objects, *state;

	json_object_foreach((json_t *)states, node, objects)
		json_object_foreach(objects, key, state)
			if (machine ? timeline_is_on(node, machine) : !streq(key, "node"))
				ju_set_str(child(changes, node), key, streq(key, "node") ? "DOWN" : "");
}

/* The first evidence about a group on a node counts.  seen: the pairs that have one. */
static void place_group(json_t *changes, json_t *seen, const char *group, const char *node, bool online)
{
	if (online && !ju_bool(child(seen, node), group, false))
		ju_set_strf(child(changes, node), "ONLINE", "group %s", group);
	ju_set_bool(child(seen, node), group, true);
}

static void place_by_event(json_t *changes, json_t *seen, const struct timeline_fact *later)
{
	if (streq(later->kind, "group")) {
		place_group(changes, seen, later->group, later->node,
			    strncmp(later->state, "ONLINE", 6) == 0 || streq(later->state, "PENDING_OFFLINE"));
	} else if (streq(later->do_, "online")) {
		if (reason_kind(later->reason.code) == REASON_NODE_DIED)
			place_group(changes, seen, later->group, later->reason.node, true);
		place_group(changes, seen, later->group, later->node, false);
	}
}

/* Without other evidence, groups were where they are now.  complete: no event is missing between `at` and now. */
static void place_by_status(json_t *changes, json_t *seen, const struct group_status_list *groups, int64_t at, bool complete)
{
	FOR_ALL(group, *groups)
		FOR_ALL(on, group->nodes)
			if (complete || group->moved_at < at)
				place_group(changes, seen, group->name, on->node, strncmp(on->state, "ONLINE", 6) == 0);
}

/* Adds the places of all groups to the changes of facts[first]. */
static void place_groups(json_t *changes, const struct timeline_fact_list *facts, size_t first, const struct status_reply *status)
{
	_cleanup_json_ json_t *seen = json_object();
	size_t i = first;

	for (; i < facts->n && (i == first || !is_own_join(facts->v[i], status)); i++)
		place_by_event(changes, seen, facts->v[i]);
	place_by_status(changes, seen, &status->groups, facts->v[first]->at, i == facts->n);
	place_by_status(changes, seen, &status->device_groups, facts->v[first]->at, i == facts->n);
}

/* An epoch names all members.  A lost node stays lost until it is known to be dead. */
static void follow_epoch(const json_t *states, json_t *changes, const struct timeline_fact *fact, const struct status_reply *status)
{
	FOR_ALL(node, status->nodes) {
		const char *was = ju_str(ju_obj(states, node->name), "node", "");
		const char *state = ju_bool(fact->members, node->name, false) ? "UP" : streq(was, "LOST") ? was : "DOWN";

		if (!streq(state, was))
			ju_set_str(child(changes, node->name), "node", state);
	}
}

static void follow(const json_t *states, json_t *changes, const struct timeline_fact *fact)
{
	if (!*fact->state)
		return;
	if (streq(fact->state, "DOWN"))
		clear_machine(states, changes, fact->node);
	if (streq(fact->kind, "group"))
		ju_set_strf(child(changes, fact->node), fact->state, "group %s", fact->group);
	else if (streq(fact->kind, "path"))
		ju_set_strf(child(changes, fact->node), fact->state, "path %s %s", fact->adapter, fact->peer);
	else if (fact->has.resource)
		ju_set_strf(child(changes, fact->node), fact->state, "resource %s", fact->resource);
	else
		ju_set_str(child(changes, fact->node), "node", fact->state);
}

void timeline_add_changes(json_t *facts, const struct status_reply *status)
{
	_cleanup_shape_ const struct timeline_fact_list *all = timeline_fact_list_read(facts);
	_cleanup_json_ json_t *states = json_object();

	for (size_t i = 0; i < all->n; i++) {
		const struct timeline_fact *fact = all->v[i];
		_cleanup_json_ json_t *changes = json_object();

		if (i == 0 || is_own_join(fact, status)) {
			ju_set_bool(fact->json, "after_gap", true);
			clear_machine(states, changes, NULL);
			place_groups(changes, all, i, status);
		}
		if (streq(fact->kind, "epoch"))
			follow_epoch(states, changes, fact, status);
		follow(states, changes, fact);
		timeline_apply(states, changes);
		if (json_object_size(changes))
			ju_set_new(fact->json, "changes", json_incref(changes));
	}
}
