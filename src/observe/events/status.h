/* Questions about a reply of Status that the modules of this folder share.  Pure.  Results are borrowed. */
#pragma once
#include "base/json.h"

/* In the "why" of a group for which the cluster has found no node: CAUSE STAYS_OFFLINE REASONS (src/core/rgm/decide.c). */
#define STAYS_OFFLINE "; stays offline: "

/* A loop over the array that is the member `key` of an object. */
#define FOR_EACH_IN(item, object, key) \
	for (size_t item##_i = 0; ((item) = json_array_get(ju_arr(object, key), item##_i)); item##_i++)

static inline bool field_is(const json_t *o, const char *key, const char *value) { return streq(ju_str(o, key, ""), value); }
static inline const char *name_of(const json_t *o) { return ju_str(o, "name", ""); }
static inline const char *node_of(const json_t *o) { return ju_str(o, "node", ""); }

/* The first object in the array o[list] whose member `key` has this value; NULL: none. */
const json_t *find_in(const json_t *o, const char *list, const char *key, const char *value);
/* name: of a machine, of a container on it ("node1:web") or of an adapter ("node1:priv0").  NULL: unknown. */
const json_t *status_machine(const json_t *status, const char *name);
bool status_is_member(const json_t *status, const char *name);          /* that machine */
bool path_joins_members(const json_t *status, const json_t *path);
bool status_needs_quorum_device(const json_t *status);                  /* one of two nodes has no majority */
bool status_nodes_park(const json_t *status);                           /* they have a second deadline */

struct upgrade {
	int64_t level, highest;         /* of the cluster; the highest that a member supports */
	const json_t *waits_for;        /* a node that prevents the commit, because it is absent or old; NULL: none */
};
struct upgrade status_upgrade(const json_t *status);

/* The argument `on` is the state of a group or resource on one node: an item of its array "nodes". */
bool group_runs_on(const json_t *status, const json_t *on);     /* online there, perhaps in part, and the machine answers */
bool resource_runs_on(const json_t *on);
unsigned group_primaries(const json_t *status, const json_t *group);    /* number of nodes where it runs */
bool group_is_wanted(const json_t *group);                      /* managed, and not switched off */
