/* The threads that wait for the disk.  One carries out the changes, in their order; some read, some sync.
 *
 * Waking a thread takes longer than most requests.  So the loop carries out a request itself if no other one waits, and the last ones of its kind
 * were quick.  If it is slow after all, other requests wait for it once; then the threads take over again. */
#pragma once
#include <uv.h>

#include "storage/cfs/disk.h"

struct pool;

/* done: called on the loop; the results of changes come in their order. */
struct pool *pool_new(uv_loop_t *loop, struct disk *disk, void (*done)(uint64_t tag, const struct cfs_message *result));
/* An item of the server with CFS_TO_DISK. */
void pool_add(struct pool *pool, const struct cfs_item *item);
