/* Looks at the free space of the file systems that the cluster and the resources on this node need, and puts
 * the full ones into the report of this node.  Its rounds also run the self-test (../self_test).  Private to
 * src/node/clusterd. */
#pragma once

struct node;
struct space_watch;
struct space_watch *space_watch_start(struct node *node);
/* Tests the system disk now, not in the next round.  watch may be NULL. */
void space_watch_test_disk(struct space_watch *watch);
