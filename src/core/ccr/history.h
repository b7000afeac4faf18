/* The history of the repository: one entry per commit, oldest first, limited in size.  Pure; part of the ccr core.
 *
 *   {"n":12, "was":7, "table":"rgm_rg_web", "at":wall ms, "by":"root@node1", "cmd":"scrgadm -c ...", "message":"why",
 *    "set":{"key":["old"|null, "new"|null]}, "made":true, "removed":true, "large":true}
 *
 * was: the generation of the table before the commit (0: the table is new).  So the entries of a table are a chain that ends at its
 * generation.  message, made (the table did not exist before) and removed (it does not exist after) are present when they apply.  An
 * entry that is too long has large instead of set.  A commit of several tables has table, was, set, made and removed of the others in "more". */
#pragma once
#include <jansson.h>

#include "core/ccr/message.h"

#define CCR_HISTORY_ENTRIES 512                 /* the history keeps the newest entries, at most this many, */
#define CCR_HISTORY_BYTES   (1u << 20)          /* and at most this many bytes of text */
#define CCR_HISTORY_ENTRY_BYTES (128u << 10)    /* a longer entry is kept without its values; of several tables: four times as long */
#define CCR_MESSAGE_MAX 500                     /* bytes of a message; a longer one is cut */

struct history {
	json_t  *entries;       /* array; its entries never change, so they may be shared */
	size_t   bytes;         /* of their text */
	uint64_t sum;           /* checksum of the entries */
};

void history_init(struct history *history);
void history_done(struct history *history);

/* The keys that differ: {key: [old|null, new|null]}.  NULL stands for no table.  The caller owns this and the following results. */
json_t *history_difference(const json_t *old_data, const json_t *new_data);
/* What a commit does to one table.  Every member makes it from the old and the new content. */
json_t *history_part(const char *table, uint64_t was, const json_t *old_data, const json_t *new_data);
json_t *history_entry(const struct ccr_prepare *prep, const json_t *parts);     /* of at least one part */
/* An array with an entry for each table of this one. */
json_t *history_by_table(const json_t *entry);
/* -EINVAL: not a valid entry. */
int  history_check(const json_t *entry);
/* Inserts an entry by its number and drops the oldest ones above the limits.  False: the number is there already, or the entry is too old. */
bool history_add(struct history *history, json_t *entry /* taken */);
/* Replaces all entries; invalid ones are left out. */
void history_set(struct history *history, const json_t *entries);
/* Drops commits that never came into force: those that are not in the chain of their table.  gen gives the generation in
 * force.  True: an entry was dropped. */
bool history_prune(struct history *history, uint64_t (*gen)(void *ctx, const char *table), void *ctx);
/* One line per entry; caller frees. */
char *history_text(const struct history *history);
