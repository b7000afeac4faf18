/* Checks and mounts a file system. */
#pragma once
#include "storage/mount/table.h"

/* Does nothing if a file system is mounted there already.  Creates the directory of the mount point if it is missing.
 * check: NULL: with fsck, if the type needs it; "": not at all; else a command, with the mount point as its argument. */
int fs_mount(const struct mount_line *line, const char *check, struct err *err);
/* The option with which fsck repairs this type after a crash.  NULL: the kernel does that when it mounts the file system, or there is nothing to
 * check. */
const char *fs_check_option(const char *type);
/* Forgets what this node has read from the disk, because another node may have changed it.  The kernel keeps it while any process has the disk
 * open. */
void fs_drop_cache(const char *device);
bool fs_is_mounted(const char *point);
/* It is mounted and answers; may block.  GlusterFS, for example, is mounted for a moment even if the mount fails. */
bool fs_is_ready(const char *point);
/* Waits, without a time limit, until fs_is_ready().  A wait begins with told(ctx, sentence) and ends with told(ctx, NULL). */
int fs_wait(const char *point, void (*told)(void *ctx, const char *text), void *ctx, struct err *err);
