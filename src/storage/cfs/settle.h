/* What a new server learns from the nodes before it opens: who must be heard, and which writes must be repeated, in which order.  Pure.
 *
 * Nobody waits for a time here.  The members of the cluster are known, so the server waits until each has told everything or is gone. */
#pragma once
#include "storage/cfs/answers.h"

struct settle;

/* answers: those that were on the disk; not copied. */
struct settle *settle_new(nodeset members, const struct answers *answers);
struct settle *settle_free(struct settle *settle);

/* A write that the node has kept, with its number; or one without an answer and so without a number, which was perhaps carried out. */
void settle_add(struct settle *settle, uint32_t node, const struct cfs_message *write);
/* The node knows that all writes to the file up to this number are on the disk; file 0: to all files.  Another node may have kept an older one,
 * because it has not heard of it.  That must not be repeated: it would overwrite a newer one that nobody has kept. */
void settle_committed(struct settle *settle, uint64_t file, uint64_t number);
void settle_told(struct settle *settle, uint32_t node);
/* The node is gone.  What it has told is dropped: it may be only a part. */
void settle_remove_node(struct settle *settle, uint32_t node);
bool settle_heard_all(const struct settle *settle);
nodeset settle_missing(const struct settle *settle);    /* the nodes that have not told everything yet; for messages */

bool settle_is_committed(const struct settle *settle, const struct cfs_message *write);
/* When all nodes have been heard: the next write that the server must repeat, in the order of their numbers.  Then the writes without a number, which
 * have no answer yet.  False: there is none left. */
bool settle_next(struct settle *settle, uint32_t *ret_node, struct cfs_message *ret_write /* borrowed */);
