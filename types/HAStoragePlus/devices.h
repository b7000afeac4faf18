/* The disks of storage resources.  Everything that concerns device groups belongs here: which disks exist, and how they come to this node. */
#pragma once
#include "base/buf.h"
#include "base/err.h"

struct mount_line;

/* Entries of GlobalDevicePaths or ServicePaths: names of device groups, and paths of block devices.  The RGM brings the device groups to this node
 * before the resource starts.  -ENOENT, -ENOTBLK: an entry is neither. */
int devices_check(const struct strlist *entries, struct err *err);
/* AffinityOn of a resource with a file system that only the node of its group mounts.  -EINVAL. */
int devices_check_affinity(bool affinity, const char *point, struct err *err);
/* The disk of a file system.  0 also if it has none, such as nfs or a bind mount, and if it is on a device group that another node has now. */
int devices_check_file_system(const struct mount_line *line, struct err *err);
/* -EINVAL: the file system is on a device group that is not among the entries. */
int devices_check_group(const struct mount_line *line, const struct strlist *entries, struct err *err);
/* The name of the device group that the device is on; caller frees.  NULL: none. */
char *devices_group_of(const char *device);
/* member: a disk ("d4"), a volume group or a DRBD resource, depending on the kind of its device group. */
bool devices_is_on(const char *device, const char *kind, const char *member);
