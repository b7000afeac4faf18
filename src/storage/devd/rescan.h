/* A node that boots while the other one holds a SCSI-2 reservation may not read the size of that disk.  Linux
 * then takes it for empty, and does not ask again. */
#pragma once
#include "base/shapes/daemons.h"
#include "storage/devd/scan.h"

#define RESCAN_MS 2000U

/* Lets the kernel read size and partitions of such disks again, in a thread.  False: there is none. */
bool rescan_reserved(const struct named_disk_list *disks, const struct scan *scan);
