/* The names of the disks that are the same on all nodes: /dev/did/dsk/d4 and /dev/did/rdsk/d4, and d4s1 for a partition.  Linux has no character
 * devices for disks, so both names lead to the same device.
 *
 * The same names in /dev/global lead to the files of cfsd if the disk is shared (src/storage/cfs/device.h), else to the device.
 * For a device that only other nodes have, they lead to the files of globald.
 *
 * devd makes the links.  Where udevd runs, udevd makes them, too, so that systemd knows devices by these names: the rule
 * packaging/udev/60-parhelion.rules asks `devd --name`, which reads the list that devd has left in /var/cluster/did. */
#pragma once
#include "base/shapes/daemons.h"
#include "storage/devd/scan.h"

/* The entry of the scanned disk; empty: it has no device id, or it is the replacement of another disk and not accepted yet. */
const struct named_disk *names_find(const struct named_disk_list *disks, const struct scanned_disk *scanned);
/* Makes the links, removes others, and keeps the list for udevd. */
void names_apply(const struct devd_request *config, const struct scan *scan);
/* For udevd: prints "DID_NAME=d4s1" for the device sdb1.  The result is an exit code. */
int names_print(const char *device);
