/* Keeps the registered copies of the resource types that come with the software up to date.
 *
 * The president asks for it when the cluster has the level of this software.  Until then a node may run the
 * last release, which lacks the new methods, and as president would take new properties away. */
#pragma once
#include "node/clusterd/engine/engine.h"

struct shipped_types;
/* Reads the registration files; blocks. */
struct shipped_types *shipped_types_new(const char *directory);
/* {name: {path, rtr}}; borrowed. */
const json_t *shipped_types_tables(const struct shipped_types *types);
/* The next request that refreshes a type; NULL: there is nothing to do now.  Caller decrefs. */
json_t *shipped_types_request(struct shipped_types *types, const struct engine *engine);
