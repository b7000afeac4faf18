/* Ends the incarnation of this node without a reboot.  clusterd keeps its pid and its connection to
 * failfastd, which panics the node if the clean-up fails or takes too long.
 *
 *   rejoin_begin(): park for good, leave the log -> exec -> rejoin_finish(): clean up, open the gate
 *
 * It waits for a bad system disk after the clean-up, and without data also before the exec (waiting_room.h).
 *
 * The clean-up follows the exec, because then no thread is left that could add an address or a filter. */
#pragma once
#include "node/clusterd/node.h"

/* Call it first in main(); argv is borrowed for good. */
void rejoin_prepare(struct node *node, char **argv);
/* The node takes no more updates, and the process is replaced a moment later.  plan: an UndoPlan. */
void rejoin_begin(struct node *node, const char *reason, const json_t *plan);
/* If this process follows a rejoin_begin(), cleans up and sets node->failfast_fd. */
void rejoin_finish(struct node *node);
/* Call it when SIGTERM has a handler: it was blocked since rejoin_begin(). */
void rejoin_allow_signals(void);
/* For a node that runs no services, and could not join because its system disk is full.  Ends as node_exit()
 * does, but the next process waits for free space, and then starts anew. */
[[noreturn]] void rejoin_with_space(struct node *node);
