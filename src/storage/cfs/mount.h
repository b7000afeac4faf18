/* A cluster file system on one node: the kernel (FUSE) on one side, the server on the other, inflight.c between them. */
#pragma once
#include <uv.h>

#include "storage/cfs/link.h"
#include "storage/cfs/options.h"

struct mount;

struct mount_events {
	void (*mounted)(const char *name);
	void (*unmounted)(const char *name);                    /* by "umount", or after mount_end() */
	void (*failed)(const char *name, const char *text);     /* it could not be mounted */
};

/* Waits for a server, then mounts the file system on `path`. */
struct mount *mount_new(uv_loop_t *loop, struct cluster_keys *keys, const struct link_hello *self, const char *path,
	struct cfs_options options, const struct mount_events *events);
/* After it was unmounted.  -EBUSY: it is mounted. */
int mount_again(struct mount *mount, const char *path);
/* Who serves the file system from now on.  addresses: tried one after the other, until one works.  When another one
 * becomes the first, the connection moves there.  working: how many of the first ones are on links that work. */
void mount_set_server(struct mount *mount, uint32_t epoch, const struct sockaddr_storage *addresses, size_t n, size_t working);
/* While this node is parked, other nodes may change any file.  So programs wait, and the kernel drops its copies. */
void mount_park(struct mount *mount, bool parked);
/* Where the server runs.  A connection whose data must be encrypted now, or no longer, is made anew. */
void mount_choose_tls(struct mount *mount, bool is_local, bool is_exposed);
const char *mount_name(const struct mount *mount);
/* -EBUSY: a program uses it. */
int mount_end(struct mount *mount);
/* Unmounts it for good, also if programs use it: they get errors.  No later server hears of its requests and kept writes.  Frees `mount`. */
void mount_retire(struct mount *mount);
