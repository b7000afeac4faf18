/* Where clusterd waits for its system disk during a rejoin.  It is out of the log, and has no engine that
 * could answer.  So it refuses each call with the reason, and keeps failfastd from its deadline. */
#pragma once
#include "node/clusterd/node.h"

/* Returns when a synced write succeeds, or when SIGTERM comes; then node->stopping is set.  If it has to
 * wait, it frees node->server and kills the children of clusterd.  node->loop does not run meanwhile. */
void waiting_room_await_disk(struct node *node);
/* The same for a system disk that is full, before the registration with failfastd. */
void waiting_room_await_space(struct node *node);
bool waiting_room_lacks_space(void);
