/* Without its cluster, a node cannot know whether its copy of a database is the newest. */
#pragma once
#include "base/err.h"

/* Keeps its server from starting, and prints how to go on.  primary: the last one that this node has known.
 */
[[nodiscard]] int database_lock(const char *directory, const char *primary, struct err *err);
