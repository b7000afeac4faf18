/* Log that waits for the archive, and what the disk needs then.  Pure. */
#pragma once
#include <stdint.h>

#define BACKLOG_RECENT_S 300

struct backlog {
	uint64_t file_bytes;
	uint64_t bytes, recent_bytes; /* of the finished files; of those from the last BACKLOG_RECENT_S */
	int64_t waited_s;	      /* by the oldest one */
	uint64_t disk_bytes, free_bytes;
	uint64_t limit_bytes; /* Backup_max_backlog; 0: none */
};

/* The newest file may be unfinished, so it stays while no server runs. */
static inline bool backlog_is_pending(const struct backlog *b)
{
	return b->bytes > b->file_bytes;
}

uint64_t backlog_full_reserve(const struct backlog *b);
/* The size that the reserve should have.  held: its present one. */
uint64_t backlog_reserve(const struct backlog *b, uint64_t held);
bool backlog_fills_disk(const struct backlog *b);
bool backlog_must_be_dropped(const struct backlog *b);
/* Until the disk is full or the limit is reached, if nothing is archived. */
int64_t backlog_seconds_left(const struct backlog *b);
/* "about 3 hours": so coarse that the status seldom changes.  Caller frees. */
char *backlog_time_text(int64_t seconds);
