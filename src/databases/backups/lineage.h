/* The majors that a log has gone through.  Pure.  The text is that of a history file of PostgreSQL; MariaDB
 * gets the same. */
#pragma once
#include <stddef.h>
#include <stdint.h>

/* A line of the text.  The majors above it belong to the database as it was before a restore. */
#define LINEAGE_RESTORED "# restored"
#define LINEAGE_OPEN	 UINT64_MAX

struct branch {
	uint64_t major, end; /* `minor` at which the next major began; of the last one: LINEAGE_OPEN */
};

/* Since the last restore, the oldest first.  It has at least one branch. */
struct lineage {
	struct branch *v;
	size_t n;
	char *text;
};

void lineage_parse(const char *text, uint64_t major, struct lineage *ret);
void lineage_done(struct lineage *lineage);
uint64_t lineage_major(const struct lineage *lineage); /* the newest major */
/* The `minor` at which this major ends; 0: the lineage lacks the major. */
uint64_t lineage_end_of(const struct lineage *lineage, uint64_t major);
bool lineage_has(const struct lineage *lineage, uint64_t major, uint64_t minor);
/* The major that wrote the log at this `minor`. */
uint64_t lineage_major_at(const struct lineage *lineage, uint64_t minor);
