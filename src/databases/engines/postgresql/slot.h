/* One replication slot: whether it can follow the primary, and whether a copy of it is good.  Pure. */
#pragma once
#include "base/buf.h"

#define SLOT_SYNC_VERSION 170000
#define SLOT_COPIES_MAX	  31 /* marks in one value of an instance */

/* A row of pg_replication_slots.  The texts are borrowed. */
struct slot {
	const char *name, *database, *plugin; /* a physical slot has neither of the last two */
	bool active, temporary, failover, synced;
	bool lost;		     /* it has lost log or rows that it needs */
	bool losing;		     /* it is beyond the bound: the next checkpoint takes its log */
	bool extended;		     /* it keeps more than max_wal_size */
	uint64_t restart, confirmed; /* 0: none */
	int user;		     /* the process that has it; 0: none */
	int64_t idle_s;		     /* 0 before PostgreSQL 17 */
};

static inline bool slot_is_logical(const struct slot *slot)
{
	return *slot->plugin;
}

bool slot_can_follow(const struct slot *slot);
/* A consumer of `slot` could go on with `copy`, which may be NULL, after its server was promoted. */
bool slot_copy_is_good(const struct slot *slot, const struct slot *copy, uint64_t segment_bytes);

/* A value has no room for names.  So a replica tells its good copies by marks of 8 digits: first the sum of
 * all, then the first SLOT_COPIES_MAX.  With more slots, only the sum says that it has each of them. */
struct slot_marks {
	uint32_t sum, first[SLOT_COPIES_MAX];
	size_t n;
};
void slot_marks_add(struct slot_marks *marks, const struct slot *slot);
char *slot_marks_text(const struct slot_marks *marks); /* caller frees */
/* all: the marks of each slot of the primary that can follow. */
bool slot_marks_have(const char *text, const struct slot_marks *all, const struct slot *slot);
