/* One node's side of a cluster file system, between its kernel and the server.  Pure.
 *
 * It hides the death of a server: the kernel only sees that an answer takes longer.  And it makes sure that the kernel has no old copies.  A read
 * can be overtaken: while its answer is on the way, the node drops its copies, and the file changes.  Then the old data must not stay in the
 * kernel, so the read is sent again.
 *
 * Items of the output with CFS_TO_KERNEL: CFS_ANSWER ends the request with this tag.  CFS_DROP: remove all copies of the files,
 * after the answers before it have reached the kernel; then call inflight_dropped().  With a `length`, only these pages go.  The
 * kernel may first wait for its reads, and write changed pages back.  CFS_FAILED: the programs that have the file open for writing must get
 * this error. */
#pragma once
#include "storage/cfs/answers.h"

struct inflight;

/* first_id: higher than all ids that this node has used before a restart.  limit: bytes of writes that are kept; more have to wait.
 * window: bytes of early writes that the server has not answered yet; more have to wait. */
struct inflight *inflight_new(uint64_t first_id, size_t limit, size_t window);
struct inflight *inflight_free(struct inflight *inflight);

/* There is a connection to a new server.  From now on only its messages may come. */
void inflight_server(struct inflight *inflight, uint32_t epoch, struct cfs_output *out);
void inflight_receive(struct inflight *inflight, const struct cfs_message *message, struct cfs_output *out);

/* A request or CFS_CLOSE, CFS_FORGET.  tag: any number except 0, not used by another request without an answer.  The kernel must not keep a copy
 * of what it writes.  A write with `delegate`, or a change with CFS_SETS_ATTRIBUTES, may be answered before the server has it; then its answer has
 * `early`.  If the answer to a create has `delegate`, CFS_OPEN of the new file must follow at once. */
void inflight_request(struct inflight *inflight, uint64_t tag, const struct cfs_message *request, struct cfs_output *out);
/* Has this node created the file, and has nothing but its early writes and early attributes changed it since? */
bool inflight_is_new(const struct inflight *inflight, uint64_t file);
/* The process that waits for a lock got a signal.  Other requests go on. */
void inflight_cancel(struct inflight *inflight, uint64_t tag, struct cfs_output *out);
/* The file system was unmounted, perhaps by force.  Answers all requests with -ENOTCONN, and gives up all locks.  Changes are still carried out. */
void inflight_abort(struct inflight *inflight, struct cfs_output *out);
void inflight_dropped(struct inflight *inflight, uint64_t tag, struct cfs_output *out);
/* Call it a few milliseconds after the kernel has got a page, and as often while it drops pages: a drop without progress waits for a read that was
 * held back.  Also call it once a second.  True: call it again as soon. */
bool inflight_nudge(struct inflight *inflight, struct cfs_output *out);
/* Asks the server to write everything to the disk, if writes are kept here.  Call it once a second, so that a crash costs little time. */
void inflight_commit(struct inflight *inflight, struct cfs_output *out);

size_t inflight_kept(const struct inflight *inflight);         /* bytes */
size_t inflight_waiting(const struct inflight *inflight);      /* requests without an answer */
