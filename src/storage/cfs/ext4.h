/* What the superblock of ext4 says about serving it. */
#pragma once
#include "base/err.h"

/* These read the device, and return 0 if they cannot, or if it has another file system. */
/* -EINVAL: a crash could lose answered changes, or the blocks are too small. */
int ext4_check_features(const char *device, struct err *err);
/* Runs e2fsck if the kernel has recorded errors.  -EIO: some remain. */
int ext4_repair(const char *device, struct err *err);
