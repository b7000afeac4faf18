/* Finds the disks, CD-ROM drives and tape drives of this machine in sysfs.  Does no I/O on the disks. */
#pragma once
#include "base/json.h"
#include "base/macros.h"
#include "core/dev/identity.h"

struct scanned_partition { unsigned number; char device[128]; };
struct scanned_disk {
	char name[64];                  /* "sdb", in /sys/class/block */
	char device[128];               /* "/dev/sdb" */
	char path[256];                 /* "/dev/disk/by-path/...": stays the same after a reboot, and when the disk is replaced; without udevd:
					 * device */
	char id[IDENTITY_MAX];
	const char *type;               /* identity_type() */
	uint64_t bytes;
	struct scanned_partition *part;
	size_t part_count;
};
struct scan {
	struct scanned_disk *v;         /* sorted by name */
	size_t n;
	json_t *empty;                  /* the disks of size 0, which v leaves out: {"sdb": identity} */
};

/* Leaves out disks that are only a path of a multipath device. */
void scan_disks(struct scan *ret);
void scan_done(struct scan *scan);
