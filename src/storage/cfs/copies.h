/* What the kernel keeps of a cluster file system, and how cfsd makes it drop that before a change.
 *
 *     attributes   dropped last, when no answer to a lookup can bring them back
 *     pages        dropped by a thread, because the kernel first finishes the reads of these pages, and writes changed ones back
 *     names        lent for a short time (loans.h); the drop waits until a thread has taken them back, or the loans have ended
 *
 * The thread needs the lock of the directory.  A program holds that lock while its own change waits for the server, and the server may be waiting
 * for this drop.  Then the drop blocks the directory instead, until its names are back: the kernel gets no attributes of it.  The kernel needs them
 * for the permission check before it uses a name, so no later system call finds an old one.
 *
 * A drop never waits for another drop, because that one may wait for another node.  Files are node ids of FUSE. */
#pragma once
#include <uv.h>

#include "storage/cfs/loans.h"
#include "storage/cfs/message.h"

struct copies;
struct fuse_session;

struct copy {
	uint64_t file;                  /* 0: not used */
	bool attributes, pages;         /* the kernel may have them */
	bool keeps_pages, keeps_names;  /* this drop leaves them alone */
	uint64_t offset, length;        /* of the pages; 0: all */
};

/* All are called from the loop. */
struct copies_events {
	void (*dropped)(void *owner, uint64_t tag);     /* once for each copies_drop() */
	void (*tick)(void *owner);                      /* every 5 ms while a drop or a loan is pending; see copies_tick_soon() */
	bool (*is_locked)(void *owner, uint64_t directory);     /* by a program whose change of it has no answer yet */
};

struct copies *copies_new(uv_loop_t *loop, const struct copies_events *events, void *owner);
/* Only when copies_is_dropping() is false.  The loop frees the memory later. */
void copies_free(struct copies *copies);
/* The session must exist as long as copies_is_dropping() is true.  It may be NULL if the kernel has nothing. */
void copies_drop(struct copies *copies, struct fuse_session *session, uint64_t tag, const struct copy copy[CFS_FILES_MAX]);
bool copies_is_dropping(const struct copies *copies);

void copies_tick_soon(struct copies *copies);

/* The kernel gives names back on request. */
void copies_allow_expiry(struct copies *copies, bool allowed);
/* For the answer to a lookup: seconds for which the kernel may keep the name.  If not 0, it may keep the attributes, too. */
double copies_lend_name(struct copies *copies, struct loan loan);
/* As loans_move(), loans_change() and loans_is_changing(). */
void copies_move_name(struct copies *copies, uint64_t from, uint64_t to, const char *name);
void copies_note_change(struct copies *copies, uint64_t directory, pid_t thread);
bool copies_is_changing(const struct copies *copies, uint64_t directory);
/* The kernel must have lost the attributes of the directory, and must get none while it is blocked. */
void copies_block(struct copies *copies, struct fuse_session *session, uint64_t directory);
bool copies_is_blocked(const struct copies *copies, uint64_t directory);
/* Programs may queue for the lock of the directory.  During a block the next one would hold it until the loans have ended.  So the directory gets
 * no long loans for a while. */
void copies_note_contention(struct copies *copies, uint64_t directory);
/* The thread has sent a request. */
void copies_note_request(struct copies *copies, pid_t thread);
/* The kernel has forgotten the file. */
void copies_forget(struct copies *copies, uint64_t file);
