/* When a file system counts as full, or nearly so.  Pure. */
#pragma once
#include "base/shapes/cluster.h"

struct space_use {
	uint64_t bytes, free_bytes;   /* free: for users other than root */
	uint64_t inodes, free_inodes; /* 0, 0: it has no limit */
};

/* Sets lacks, full and free_percent.  False: there is enough room.  was_low: then it takes more room to be
 * enough, so that the problem does not come and go. */
bool space_is_low(const struct space_use *use, bool was_low, struct low_space *ret);
/* So little is left that a failover could use it up. */
bool space_is_exhausted(const struct space_use *use, bool was_exhausted);
