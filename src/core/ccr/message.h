/* Messages between the repositories of the members.  The top of ccr.c shows their order. */
#pragma once
#include "base/message.h"

enum ccr_message_type { CCR_PREPARE, CCR_VOTE, CCR_DONE, CCR_MESSAGE_COUNT };
extern const struct message_kind ccr_messages[CCR_MESSAGE_COUNT + 1];
/* Outside the order of the log. */
enum ccr_copy_type { CCR_PULL, CCR_PUSH, CCR_COPY_COUNT };
extern const struct message_kind ccr_copies[CCR_COPY_COUNT + 1];

/* Sent by the president: the new content of one table, or of several. */
struct ccr_prepare {
	const char *tx;                 /* identifies the change for the caller that waits for its result */
	uint64_t n;                     /* number of the commit */
	const char *table;
	const json_t *data;             /* NULL: the table is removed */
	const json_t *tables;           /* if `table` is BUNDLE: {name: content, or null} */
	const json_t *online;           /* {group: bool}: they are brought online or taken offline with this commit; NULL: none */
	uint64_t base;                  /* ccr_tables_gen() of the old tables; if another commit comes between, this one is refused as stale */
	const char *by, *cmd, *message; /* for the history; message NULL: none */
	int64_t  at, run;               /* wall clock; the same number for all changes by one run of a command, or 0 */
	/* The ready members when the change was checked.  If one of them leaves before all have voted, the change is refused as stale.  Changes
	 * of votes need this: whether the cluster keeps its quorum depends on its members.  0: the members do not matter. */
	nodeset  among;
};
struct ccr_vote { uint64_t n; const char *error; };     /* sent by each voter; error NULL: the intent is on its disk */
struct ccr_done { uint64_t n; };                        /* sent by each member: the change is on its disk */

/* Formation: the sponsor asks one node for its copy of a table, or for its history. */
struct ccr_pull { const char *table; uint32_t from; };
struct ccr_push { const char *table; uint64_t gen; const json_t *data, *entries; };     /* the answer; entries: of the history */
