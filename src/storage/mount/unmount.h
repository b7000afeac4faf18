/* Unmounts a file system whose disk another node may mount next.  So afterwards nothing on this node uses the disk.
 *
 * Processes that use the file system get SIGTERM and later SIGKILL.  File systems that are mounted below it are unmounted, too, and so are its other
 * mounts, also those in other mount namespaces, such as containers. */
#pragma once
#include "storage/mount/table.h"

#define UNMOUNT_KILL_MS    10000        /* time between SIGTERM and SIGKILL, but never more than a third of the time limit */
#define UNMOUNT_GIVE_UP_MS 90000        /* a process that has not ended by now waits for a disk that does not answer */
#define UNMOUNT_QUIET_MS   60000        /* the kernel writes for as long as it takes, but not if the disk completes no access for this time */

struct unmount_options {
	int64_t timeout_ms;
	/* May be NULL.  Gets a sentence when the file system is busy: "/data is in use: process 12 (postgres)". */
	void  (*report)(void *ctx, const char *text);
	void   *ctx;
};

/* keep_disk: another mount of the same file system stays, as with bind mounts; only this mount goes.
 * -EBUSY: something still uses the file system at the end of the time; err names it.  -ETIMEDOUT: the disk does not answer. */
int fs_unmount(const struct mount_line *line, bool keep_disk, const struct unmount_options *options, struct err *err);

/* Unmounts the file systems of a table, the last one first, but not those that are also in `stay` (NULL: none).  Continues after a failure. */
int fs_unmount_all(const struct mount_table *table, const struct mount_table *stay, const struct unmount_options *options, struct err *err);

/* What to do with the processes at this time since the beginning.  Pure. */
enum patience { PATIENCE_ASK, PATIENCE_KILL, PATIENCE_GIVE_UP };
enum patience patience_at(int64_t elapsed_ms, int64_t timeout_ms);
