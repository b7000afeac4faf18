#include "databases/backups/backlog.h"

#include <inttypes.h>

#include "base/macros.h"

#define RESERVE_MAX_BYTES (UINT64_C(256) << 20)
#define PLENTY_BYTES	  (UINT64_C(4) << 30) /* a disk with so much room needs no reserve yet */
#define PROMOTION_FILES	  4
#define STUCK_S		  5

uint64_t backlog_full_reserve(const struct backlog *b)
{
	uint64_t share = MIN(b->disk_bytes / 20, RESERVE_MAX_BYTES);

	return MAX(share, PROMOTION_FILES * b->file_bytes);
}

/* While the archive fails, clients would only use it up.  Without a backlog the data may have all of the
 * disk. */
uint64_t backlog_reserve(const struct backlog *b, uint64_t held)
{
	uint64_t full = backlog_full_reserve(b), room = b->free_bytes + held;

	if (room < 2 * full)
		return backlog_is_pending(b) ? held : 0;
	return room < PLENTY_BYTES + full ? full : 0;
}

bool backlog_fills_disk(const struct backlog *b)
{
	return backlog_is_pending(b) && b->free_bytes < PROMOTION_FILES * b->file_bytes;
}

bool backlog_must_be_dropped(const struct backlog *b)
{
	return b->limit_bytes && backlog_is_pending(b) && b->waited_s >= STUCK_S &&
	       (b->bytes > b->limit_bytes || b->free_bytes < backlog_full_reserve(b));
}

int64_t backlog_seconds_left(const struct backlog *b)
{
	uint64_t mean = b->bytes / (uint64_t)MAX(b->waited_s, INT64_C(1)), room = b->free_bytes;
	uint64_t to_limit = b->limit_bytes - MIN(b->bytes, b->limit_bytes);

	if (b->limit_bytes)
		room = MIN(room, to_limit);
	return (int64_t)(room / (MAX(mean, b->recent_bytes / BACKLOG_RECENT_S) ?: 1));
}

char *backlog_time_text(int64_t seconds)
{
	static const struct {
		int64_t seconds;
		const char *name;
	} units[] = { { 86400, "days" }, { 3600, "hours" }, { 60, "minutes" } };

	for (size_t i = 0; i < ARRAY_SIZE(units); i++) {
		int64_t count = seconds / units[i].seconds, step = 1;

		while (count >= 10 * step)
			step *= 10;
		if (count >= 2)
			return xasprintf("about %" PRId64 " %s", count / step * step, units[i].name);
	}
	return xstrdup("less than 2 minutes");
}
