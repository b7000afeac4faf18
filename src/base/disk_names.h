/* The names of a disk that are the same on all nodes: /dev/did/dsk/d4, /dev/global/rdsk/d4s1 and the like. */
#pragma once
#include "base/buf.h"

#define PATH_GLOBAL         "/dev/global"
#define PATH_GLOBAL_DEVICES PATH_GLOBAL "/.devices"     /* d4 in it: cfsd mounts the files of this shared disk there */
#define PATH_GLOBAL_REMOTE  PATH_GLOBAL "/.remote"      /* globald mounts the tapes and unshared disks of other nodes there */
#define REMOTE_SLICES       7                           /* a disk of another node gets the names d4s1 to d4s7 until it is shared */
#define GLOBAL_DEVICE_TYPE  "device"                    /* FilesystemType of the resource that shares a disk */
#define GLOBAL_DEVICE_OPTIONS "forcedirectio"           /* its MountOptions */
#define GLOBAL_CDROM_OPTIONS  GLOBAL_DEVICE_OPTIONS ",ro"

/* ext4, xfs and btrfs know only one node, so cfs_serve must be between them and the others.  Every member can mount the other types by itself. */
bool cfs_needs_server(const char *fstype);

/* "/dev/global/rdsk/d4s1" -> "d4s1", a part of path.  NULL: it is another kind of path. */
const char *disk_name_in(const char *path);
bool disk_name_is_global(const char *path);
/* "d4s1" and "d4" -> "d4"; caller frees. */
char *disk_name_whole(const char *name);
/* The name in /dev/global/dsk of a shared disk or volume: "/dev/did/dsk/d4" -> "d4", "/dev/vg1/data" -> "vg1-data",
 * "/dev/md/mirror" -> "md-mirror", "/dev/drbd/by-res/r0/0" -> "drbd-r0-0".  NULL: it is another kind of path.  Caller frees. */
char *disk_name_shared(const char *device);
/* "d4s1" and "d4" -> "/dev/global/.devices/d4"; caller frees. */
char *disk_name_mount_point(const char *name);
/* Appends the paths of the partitions of "/dev/did/dsk/d4" that this node has. */
void disk_name_partitions(const char *path, struct strlist *paths);
