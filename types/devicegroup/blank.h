/* May the cluster overwrite a disk? */
#pragma once
#include "base/err.h"

/* 0: nothing uses the disk, it has no signature that wipefs knows, and it begins with 1 MiB of zeros.  Otherwise err has the reason. */
int blank_check(const char *disk, struct err *err);
/* -EBUSY: other nodes reach the disk, too, or a device group has it. */
int blank_check_unshared(const char *disk, struct err *err);
