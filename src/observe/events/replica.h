/* Builds the state of the cluster from the replies of Watch.  Pure; mirror.h connects it to clusterd. */
#pragma once
#include "base/shapes/events.h"

struct replica;
struct replica *replica_new(void);
struct replica *replica_free(struct replica *replica);

/* reply: parts of it are kept by reference.  True: the state is complete and may have changed. */
bool replica_apply(struct replica *replica, const struct watch_reply *reply, int64_t wall_ms);
/* No more replies come, until one with "begin". */
void replica_invalidate(struct replica *replica, const char *why);
const struct mirror_state *replica_state(struct replica *replica);      /* the caller calls shape_free() */
