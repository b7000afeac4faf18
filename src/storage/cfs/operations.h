/* The requests of the kernel for one mounted file system.  Only for mount.c, which has the FUSE session and the connection. */
#pragma once
#define FUSE_USE_VERSION 314
#include <fuse3/fuse_lowlevel.h>

#include "storage/cfs/catalog.h"
#include "storage/cfs/copies.h"
#include "storage/cfs/extensions.h"
#include "storage/cfs/inflight.h"
#include "storage/cfs/map.h"
#include "storage/cfs/mount.h"
#include "storage/cfs/names.h"

#define TRANSFER_BYTES (1u << 20)       /* of one read or write */
#define ADDRESSES_MAX  LINK_LANES_MAX

struct mount {
	uv_loop_t *loop;
	const struct mount_events *events;
	char      *path;
	struct cfs_options options;
	bool       retired;             /* see mount_retire() */
	bool       parked;              /* see mount_park() */
	uint64_t  *stale;               /* node ids whose copies in the kernel are still to be dropped, because of that */
	size_t     stale_count;
	unsigned   closing;             /* handles that libuv has not closed yet */
	struct link_end end;
	struct link *connecting, *link; /* the connection; the same when it is ready */
	struct sockaddr_storage address[ADDRESSES_MAX];
	size_t     addresses, next_address;
	size_t     stripes;             /* how many of the first addresses are used at a time; 0: no striping */
	struct inflight *inflight;
	struct fuse_session *session;   /* NULL: not mounted */
	struct extensions extensions;
	uv_poll_t *poll;
	pid_t      undertaker;          /* while there is `poll` */
	bool       mounting;            /* waits for the first answer of a server */
	bool       ended;               /* the file system was unmounted; the session is freed after the last drop */
	uv_timer_t commit, retry;
	unsigned failures;                      /* connections in a row that did not get ready */
	struct fuse_buf buffer;
	struct call *calls;             /* that have no reply yet */
	struct map inodes;
	struct names *names;
	struct catalog catalog;         /* only of a global device */
	uint64_t   root;                /* inode number */
	struct copies *copies;
	void (*found_root)(struct mount *mount, int error);     /* error: 0 or a negative errno */
};

/* The user data of the session must be the mount. */
extern const struct fuse_lowlevel_ops operations_table;

/* Asks the server for the root directory.  Calls `found_root` when the answer is there. */
void operations_find_root(struct mount *mount);
/* Carries out what the core has decided, and empties `out`. */
void operations_carry_out(struct mount *mount, struct cfs_output *out);
/* Makes the kernel drop all its copies, some at a time.  Call operations_drop_next() for each drop with the tag DROP_OF_PARKING that has ended. */
#define DROP_OF_PARKING UINT64_MAX
void operations_drop_all(struct mount *mount);
void operations_drop_next(struct mount *mount);
/* Goes on with the requests that wait for the kernel.  Call it at each tick of `copies`. */
void operations_go_on(struct mount *mount);
/* Does a change of this directory wait for its answer?  Its program holds the lock of the directory. */
bool operations_has_change(const struct mount *mount, uint64_t directory);
/* Ends the waiting requests of programs that were killed, unless they change something: such a request must not take effect after the end of its
 * program, when another one may have taken over.  Call it once a second. */
void operations_release_killed(struct mount *mount);
/* After an unmount: closes and forgets all files. */
void operations_forget_inodes(struct mount *mount);
