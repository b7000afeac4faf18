/* Finds the past states of nodes, groups, resources and links, so that an incident can be replayed.
 *
 * The journal has only changes.  It lacks those before its first entry, and those while this node was no member.  At these two places the
 * later events tell where each group was. */
#include "cmd/timeline/timeline_story.h"

#include "base/buf.h"
#include "base/json.h"

bool timeline_is_on(const char *node, const char *machine)
{
	size_t n = strlen(machine);

	return strncmp(node, machine, n) == 0 && (!node[n] || node[n] == ':');
}

void timeline_apply(json_t *states, const json_t *fact)
{
	json_t *changes = ju_obj(fact, "changes");

	if (changes) {
		_cleanup_json_ json_t *copy = json_deep_copy(changes);

		(void)json_object_update_recursive(states, copy);
	}
}

static json_t *child(json_t *parent, const char *key)
{
	if (!ju_obj(parent, key))
		ju_set_new(parent, key, json_object());
	return ju_obj(parent, key);
}

static json_t *changes_on(json_t *fact, const char *node) { return child(child(fact, "changes"), node); }
static bool is_kind(const json_t *fact, const char *kind) { return streq(ju_str(fact, "kind", ""), kind); }

static bool is_own_join(const json_t *fact, const json_t *status)
{
	return is_kind(fact, "ready") && streq(ju_str(fact, "node", ""), ju_str(status, "self", ""));
}

/* Sets everything on the machine and in its containers to "".  machine NULL: on all machines. */
static void clear_machine(const json_t *states, json_t *fact, const char *machine)
{
	const char *node, *key;
	json_t *objects, *state;

	json_object_foreach((json_t *)states, node, objects)
		json_object_foreach(objects, key, state)
			if (machine ? timeline_is_on(node, machine) : !streq(key, "node"))
				ju_set_str(changes_on(fact, node), key, streq(key, "node") ? "DOWN" : "");
}

/* The first evidence about a group on a node counts.  seen: the pairs that have one. */
static void place_group(json_t *fact, json_t *seen, const char *group, const char *node, bool online)
{
	if (online && !ju_bool(child(seen, node), group, false))
		ju_set_strf(changes_on(fact, node), "ONLINE", "group %s", group);
	ju_set_bool(child(seen, node), group, true);
}

static void place_by_event(json_t *fact, json_t *seen, const json_t *later)
{
	const char *group = ju_str(later, "group", ""), *node = ju_str(later, "node", "");
	const char *state = ju_str(later, "state", ""), *why = ju_str(later, "why", "");

	if (is_kind(later, "group")) {
		place_group(fact, seen, group, node, strncmp(state, "ONLINE", 6) == 0 || streq(state, "PENDING_OFFLINE"));
	} else if (streq(ju_str(later, "do", ""), "online")) {
		_cleanup_free_ char *first_word = xasprintf("%.*s", (int)strcspn(why, " "), why);

		if (strncmp(why + strlen(first_word), " died ", 6) == 0)
			place_group(fact, seen, group, first_word, true);
		place_group(fact, seen, group, node, false);
	}
}

/* Without other evidence, groups were where they are now.  complete: no event is missing between the fact and now. */
static void place_by_status(json_t *fact, json_t *seen, const json_t *groups, bool complete)
{
	json_t *group, *on;
	size_t i, k;

	json_array_foreach(groups, i, group)
		json_array_foreach(ju_arr(group, "nodes"), k, on)
			if (complete || ju_int(group, "moved_at", 0) < ju_int(fact, "at", 0))
				place_group(fact, seen, ju_str(group, "name", ""), ju_str(on, "node", ""),
					    strncmp(ju_str(on, "state", ""), "ONLINE", 6) == 0);
}

/* Adds the places of all groups to the changes of facts[first]. */
static void place_groups(const json_t *facts, size_t first, const json_t *status)
{
	_cleanup_json_ json_t *seen = json_object();
	json_t *fact = json_array_get(facts, first), *later;

	for (size_t i = first; (later = json_array_get(facts, i)) && (i == first || !is_own_join(later, status)); i++)
		place_by_event(fact, seen, later);
	place_by_status(fact, seen, ju_arr(status, "groups"), !later);
	place_by_status(fact, seen, ju_arr(status, "device_groups"), !later);
}

/* An epoch names all members.  A lost node stays lost until it is known to be dead. */
static void follow_epoch(const json_t *states, json_t *fact, const json_t *status)
{
	json_t *node;
	size_t i;

	json_array_foreach(ju_arr(status, "nodes"), i, node) {
		const char *name = ju_str(node, "name", ""), *was = ju_str(ju_obj(states, name), "node", "");
		const char *state = ju_bool(ju_obj(fact, "members"), name, false) ? "UP" : streq(was, "LOST") ? was : "DOWN";

		if (!streq(state, was))
			ju_set_str(changes_on(fact, name), "node", state);
	}
}

static void follow(const json_t *states, json_t *fact)
{
	const char *node = ju_str(fact, "node", ""), *state = ju_str(fact, "state", "");

	if (!*state)
		return;
	if (streq(state, "DOWN"))
		clear_machine(states, fact, node);
	if (is_kind(fact, "group"))
		ju_set_strf(changes_on(fact, node), state, "group %s", ju_str(fact, "group", ""));
	else if (is_kind(fact, "path"))
		ju_set_strf(changes_on(fact, node), state, "path %s %s", ju_str(fact, "adapter", ""), ju_str(fact, "peer", ""));
	else if (ju_str(fact, "resource", NULL))
		ju_set_strf(changes_on(fact, node), state, "resource %s", ju_str(fact, "resource", ""));
	else
		ju_set_str(changes_on(fact, node), "node", state);
}

void timeline_add_changes(json_t *facts, const json_t *status)
{
	_cleanup_json_ json_t *states = json_object();
	json_t *fact;
	size_t i;

	json_array_foreach(facts, i, fact) {
		if (i == 0 || is_own_join(fact, status)) {
			ju_set_bool(fact, "after_gap", true);
			clear_machine(states, fact, NULL);
			place_groups(facts, i, status);
		}
		if (is_kind(fact, "epoch"))
			follow_epoch(states, fact, status);
		follow(states, fact);
		timeline_apply(states, fact);
	}
}
