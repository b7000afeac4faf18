/* What the self-test of a node can find: its system disk is bad, or it runs out of a resource of the kernel.
 * An impaired node is the last choice for groups.  Pure. */
#pragma once

/* The worst comes first. */
enum impairment_kind {
	IMPAIRMENT_NONE,
	IMPAIRMENT_DISK_HUNG,
	IMPAIRMENT_DISK_FAILING,
	IMPAIRMENT_DISK_READ_ONLY,
	IMPAIRMENT_DISK_FULL,
	IMPAIRMENT_DISK_SLOW,
	IMPAIRMENT_MEMORY,
	IMPAIRMENT_PIDS,
	IMPAIRMENT_DESCRIPTORS,
	IMPAIRMENT_CONNTRACK,
	IMPAIRMENT_COUNT
};
extern const char *const impairment_codes[IMPAIRMENT_COUNT];

struct impairment_words {
	const char *state; /* follows the name of the node */
	const char *effect, *cure;
};
extern const struct impairment_words impairment_words[IMPAIRMENT_COUNT];

enum impairment_kind impairment_kind_of(const char *code); /* IMPAIRMENT_NONE: unknown */
/* The cluster cannot count on such a node to store an epoch or a commit. */
bool impairment_stops_writes(enum impairment_kind kind);
/* For the choice between nodes: 0 without an impairment, 2 if it stops writes, else 1. */
int impairment_weight(enum impairment_kind kind);
