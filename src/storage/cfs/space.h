/* The space of a mounted ext4, xfs or btrfs: makes it as large as its device, and gives free blocks back. */
#pragma once
#include "base/err.h"

struct space {
	const char *device, *fstype;
	const char *directory; /* where this process has mounted it */
};

/* Both block, maybe for minutes.  *ret: a sentence that says what has happened; caller frees. */
/* -ENOSPC: the device has no more room. */
int space_grow(const struct space *space, char **ret, struct err *err);
int space_trim(const struct space *space, char **ret, struct err *err);
