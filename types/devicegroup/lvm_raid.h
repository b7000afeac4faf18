/* The RAID volumes of a volume group that lacks disks. */
#pragma once
#include "base/err.h"

/* -EIO: a missing leg may have newer data than the others.  LVM itself would activate the volume. */
int lvm_raid_check_current(const char *vg, struct err *err);
