/* Load limits of nodes in the infrastructure table: cluster.nodes.ID.loadlimits.LIMIT.soft and .hard.  Pure. */
#pragma once
#include <jansson.h>
#include <stdint.h>

#include "base/err.h"

struct limit_wanted {
	const char *name;               /* a letter, then letters, digits, - and _; upper and lower case are the same */
	const char *soft, *hard;        /* numbers as text; "": none; NULL: not given, unchanged */
};

/* Creates a limit.  Default: soft 0, no hard limit.  Succeeds if the same limit exists already.  -EINVAL: the name or a number is invalid, or
 * soft is above hard; -EEXIST: the limit exists with other values.  On failure the table is unchanged. */
int limittable_create(json_t *table, uint32_t node, const struct limit_wanted *wanted, struct err *err);
/* -EINVAL as above; -ENOENT: the node has no such limit. */
int limittable_set(json_t *table, uint32_t node, const struct limit_wanted *wanted, struct err *err);
/* -ENOENT: the node has no such limit. */
int limittable_delete(json_t *table, uint32_t node, const char *name, struct err *err);
