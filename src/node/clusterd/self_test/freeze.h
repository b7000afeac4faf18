/* Notices that the file system of the system disk is frozen.  A snapshot begins so, and then pauses the
 * machine.  Private to src/node/clusterd. */
#pragma once

struct node;
struct freeze_watch;
struct freeze_watch *freeze_watch_new(struct node *node); /* never freed */
/* Call it every few seconds.  It watches only while a freeze would raise the patience for this node. */
void freeze_watch_review(struct freeze_watch *watch);
