/* Is the disk of a file system still in use on this node?  After umount(2) it is, for example, if a container has mounted it, too. */
#pragma once
#include <sys/types.h>

#include "base/macros.h"

struct disk {
	char    *node;                  /* "/dev/sdb1"; NULL: the file system has no disk, such as nfs, or the disk is not there */
	dev_t    number;
	uint64_t file_device, file_inode;       /* of a loop device: the file behind it */
};

/* device: as in a mount table: a path, "UUID=...", "LABEL=...", or a disk image, which mount(8) attaches to a loop device. */
void disk_locate(const char *device, struct disk *ret);
void disk_done(struct disk *disk);
bool disk_is_free(const struct disk *disk);
/* The path for "UUID=..." and the like; other texts as they are.  NULL: this node has no such disk.  Caller frees. */
char *disk_path(const char *device);
