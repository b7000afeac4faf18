/* Would a file system mount on this node?  Nothing is mounted to find out. */
#pragma once
#include "storage/mount/table.h"

/* The type as blkid names it, "" for a disk with partitions; caller frees.  -ENODATA: the disk has no file
 * system; another error: this node cannot tell. */
int fs_type_on(const char *device, char **ret);
/* Asks the kernel for the driver, and for each option that mount(2) would pass to it.  Many drivers of older
 * kernels accept any option here. */
int fs_check_driver(const char *type, const struct strlist *options, struct err *err);
/* Refuses only what would certainly fail.  A disk without a file system passes: it may get one later. */
int fs_check_line(const struct mount_line *line, struct err *err);
