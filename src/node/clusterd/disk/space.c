#include "node/clusterd/disk/space.h"

#define LOW_PERCENT    5u
#define ENOUGH_PERCENT 7u
/* On a large file system a percent counts as no more than this. */
#define PERCENT_BYTES_MAX  (UINT64_C(2) << 30)
#define PERCENT_INODES_MAX UINT64_C(100000)
#define FULL_BYTES	   (UINT64_C(64) << 10) /* most file systems refuse writes before the last block */
/* Exhausted: less than 1 % is left, and less than this. */
#define LAST_BYTES  (UINT64_C(100) << 20)
#define LAST_INODES UINT64_C(1000)

static bool is_low(uint64_t all, uint64_t left, uint64_t percent_max, bool was_low)
{
	return left * 100 < MIN(all, percent_max * 100) * (was_low ? ENOUGH_PERCENT : LOW_PERCENT);
}

bool space_is_low(const struct space_use *use, bool was_low, struct low_space *ret)
{
	uint64_t free_bytes = MIN(use->free_bytes, UINT64_MAX / 100);
	uint64_t free_inodes = MIN(use->free_inodes, UINT64_MAX / 100);
	bool blocks = is_low(use->bytes, free_bytes, PERCENT_BYTES_MAX, was_low);
	bool inodes = is_low(use->inodes, free_inodes, PERCENT_INODES_MAX, was_low);

	if (inodes && (!blocks || !free_inodes)) {
		ret->lacks = "inodes";
		ret->full = !free_inodes;
		ret->free_percent = (int64_t)(free_inodes * 100 / use->inodes);
	} else if (blocks) {
		ret->lacks = "blocks";
		ret->full = free_bytes < FULL_BYTES;
		ret->free_percent = (int64_t)(free_bytes * 100 / use->bytes);
	}
	return blocks || inodes;
}

bool space_is_exhausted(const struct space_use *use, bool was_exhausted)
{
	uint64_t factor = was_exhausted ? 2 : 1;

	return use->free_bytes < MIN(use->bytes / 100, LAST_BYTES) * factor ||
	       use->free_inodes < MIN(use->inodes / 100, LAST_INODES) * factor;
}
