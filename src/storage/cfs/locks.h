/* The advisory locks of one file system: byte ranges of fcntl, whole files of flock.  Pure.
 *
 * The server has the locks of all nodes.  A node has a table with its own locks, to tell them to a new server. */
#pragma once
#include "base/macros.h"

enum cfs_lock_type { CFS_UNLOCK, CFS_SHARED, CFS_EXCLUSIVE };

struct cfs_lock {
	uint64_t owner;                 /* on its node: the table of open files for fcntl, the open file for flock */
	uint64_t start, end;            /* bytes, end included; UINT64_MAX: to the end of the file.  flock: the whole file */
	uint32_t pid;                   /* for F_GETLK */
	uint8_t  type;                  /* enum cfs_lock_type */
	bool     flock;                 /* fcntl and flock do not see each other */
	bool     wait;                  /* a request waits until it is granted */
};

struct locks;

struct locks_waiter { uint32_t node; uint64_t id; };

struct locks *locks_new(void);
struct locks *locks_free(struct locks *locks);

/* 0: done.  -EINPROGRESS: waits; locks_next() returns the request when it is granted.  -EAGAIN: a lock of another owner is in the way.
 * -EDEADLK: the owner would wait for itself. */
int  locks_request(struct locks *locks, uint32_t node, uint64_t id, uint64_t file, const struct cfs_lock *lock);
/* A request that waited and has the lock now.  Call it until it returns false, after each call that can remove a lock. */
bool locks_next(struct locks *locks, struct locks_waiter *ret_waiter);
/* False: the request does not wait (any more). */
bool locks_cancel(struct locks *locks, uint32_t node, uint64_t id);
/* Removes all locks and requests of a node that is gone. */
void locks_remove_node(struct locks *locks, uint32_t node);
/* A lock of another owner that is in the way of this one; type CFS_UNLOCK: there is none. */
struct cfs_lock locks_test(const struct locks *locks, uint32_t node, uint64_t file, const struct cfs_lock *lock);

/* For the table of a node, when it sends a request: from now on it cannot count on what the request gives up.  The server may have carried it
 * out, and then others may have these locks. */
void locks_weaken(struct locks *locks, uint32_t node, uint64_t file, const struct cfs_lock *lock);
/* Calls `visit` for each lock that is held, in no order. */
void locks_each(const struct locks *locks, void (*visit)(void *arg, uint32_t node, uint64_t file, const struct cfs_lock *lock), void *arg);
/* No two locks are in conflict, and no neighbours could be merged.  For tests. */
void locks_check(const struct locks *locks);
