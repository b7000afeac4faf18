/* What the kernel keeps of a cluster file system, and how cfsd makes it drop that before a change.
 *
 *     attributes   dropped last, when no answer to a lookup can bring them back
 *     pages        dropped by a thread, because the kernel first finishes the reads of these pages
 *     names        lent for a short time (loans.h); the drop waits for the end of the loans
 *
 * A drop never waits for another drop, because that one may wait for another node.  Files are node ids of FUSE. */
#pragma once
#include <uv.h>

#include "storage/cfs/message.h"

struct copies;
struct fuse_session;

struct copy {
	uint64_t file;                  /* 0: not used */
	bool attributes, pages;         /* the kernel may have them */
};

/* `dropped` is called from the loop, once for each copies_drop(). */
struct copies *copies_new(uv_loop_t *loop, void (*dropped)(void *owner, uint64_t tag), void *owner);
/* Only when copies_is_dropping() is false.  The loop frees the memory later. */
void copies_free(struct copies *copies);
/* The session must exist as long as copies_is_dropping() is true.  It may be NULL if the kernel has nothing. */
void copies_drop(struct copies *copies, struct fuse_session *session, uint64_t tag, const struct copy copy[CFS_FILES_MAX]);
bool copies_is_dropping(const struct copies *copies);

/* For the answer to a lookup of this thread: seconds for which the kernel may keep the name.  If not 0, it may keep the attributes, too. */
double copies_lend_name(struct copies *copies, uint64_t directory, uint64_t file, pid_t thread);
/* The thread has sent a request. */
void copies_note_request(struct copies *copies, pid_t thread);
/* The kernel has forgotten the file. */
void copies_forget(struct copies *copies, uint64_t file);
