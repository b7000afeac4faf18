/* Cluster configuration repository: named tables of keys and values, equal on every member.  Pure: the caller stores the files.
 * Commits are numbered in one sequence for the whole cluster.  The generation of a table (ccr_gennum) is the number of its last
 * commit, so of two valid copies the one with the higher generation is newer.  Design: src/core/ccr/README.md. */
#pragma once
#include <jansson.h>

#include "base/core.h"
#include "base/err.h"
#include "core/ccr/message.h"
#include "core/cmm/cmm.h"

#define CCR_TABLE_NAME_MAX 200
#define CCR_TX_MAX 127
#define CCR_TABLE_BYTES_MAX (64u << 20)
#define CCR_BYTES_MAX (48u << 20)       /* of all tables: a node joins by one message of at most 64 MiB, which also has the states */
#define PLAN_TABLE "change_plan"        /* exists between the commits of one request (core/ops/plan.h); the history leaves it out */
#define OPERATION_TABLE "operations"    /* core/ops/operation_table.h; the history leaves it out, too */
#define SERVICE_TABLE "service_state"   /* core/ops/service_state.h; the history leaves it out, too */
#define ROLL_RECORD "cluster.roll"      /* a key of that table; no resource can have this name */

/* The cluster keeps this table for itself, and it is no part of the configuration. */
static inline bool ccr_is_state(const char *table)
{
	return streq(table, PLAN_TABLE) || streq(table, OPERATION_TABLE) || streq(table, SERVICE_TABLE);
}

/* ---- the file format ---- */
/* "ccr_gennum\tN\nccr_checksum\tMD5\n", then a line "key\tvalue\n" for each pair, sorted; \n, \t and \\ in values are escaped.
 * data NULL writes the tombstone of a removed table.  Caller frees. */
char *ccr_format(uint64_t gen, const json_t *data);
/* -EBADMSG: the text is not a table, or its checksum is wrong; err says which.  *ret_data NULL: a tombstone. */
int ccr_parse(const char *text, size_t len, uint64_t *ret_gen, json_t **ret_data, struct err *err);
/* Reads a table for repair by hand: the first two lines may be missing or wrong.  *ret_gen: 0 if the generation cannot be read. */
int ccr_parse_lenient(const char *text, size_t len, uint64_t *ret_gen, json_t **ret_data, struct err *err);
bool ccr_table_name_ok(const char *name);

/* An override adds this number to the generation of a copy, so that no copy on another node can be newer.  In the next formation with this
 * node, all nodes then use this copy, because the newest copy always wins. */
#define CCR_OVERRIDE_STEP 1000000u

/* ---- the core ---- */
struct ccr;

extern const struct core_ops ccr_core;          /* for the engine */
/* The repository uses these fields of struct core_update: send, change, store and finished. */

struct ccr *ccr_new(uint32_t self);
struct ccr *ccr_free(struct ccr *ccr);

/* Call it at the start, for each table that is on the disk. */
void ccr_load(struct ccr *ccr, const char *table, uint64_t gen, const json_t *data);
/* Call it at the start, for each line of the history file, in any order.  entry NULL: the line is damaged.  bytes: length of the line. */
void ccr_load_history(struct ccr *ccr, const json_t *entry, size_t bytes);
/* A request to write the history has failed: the next one rewrites the whole file. */
void ccr_history_failed(struct ccr *ccr);
/* Requests the writes for a disk that lacks the commits from this number on. */
void ccr_rewrite(struct ccr *ccr, uint64_t from, json_t **store);
/* {table: gen} */
json_t *ccr_summary(const struct ccr *ccr);
/* ccr_summary() and the checksum of the history, for the hello message. */
json_t *ccr_hello(const struct ccr *ccr);
/* Borrowed: the newest commits, oldest first; an entry is described in ccr/history.h. */
const json_t *ccr_history(const struct ccr *ccr);
/* Borrowed; NULL: no such table. */
const json_t *ccr_table(const struct ccr *ccr, const char *table);
uint64_t ccr_table_gen(const struct ccr *ccr, const char *table);
bool ccr_has_room(const struct ccr *ccr, const json_t *tables);           /* for these, within CCR_BYTES_MAX; always if they shrink */
uint64_t ccr_tables_gen(const struct ccr *ccr, const json_t *tables);     /* the highest one of these: {name: anything} */
/* Each existing table once, in the order of the names. */
void ccr_each(const struct ccr *ccr, void (*fn)(const char *table, const json_t *data, void *ctx), void *ctx);
uint64_t ccr_last_commit(const struct ccr *ccr);
bool ccr_busy(const struct ccr *ccr);            /* a prepare message sent now would be refused */

/* The message that starts a commit; only the president sends it. */
json_t *ccr_prepare_message(const struct ccr *ccr, const struct table_commit *commit, int64_t wall_ms);
void ccr_apply(struct ccr *ccr, const struct message *message, struct core_update *u);         /* of ccr_messages */
/* A message of ccr_copies.  Its answers are sent outside the order of the log. */
void ccr_copy(struct ccr *ccr, const struct message *message, struct core_update *u);
/* A storage request with n > 0 has ended.  error NULL: success.  The caller deals with a commit that cannot be stored. */
void ccr_stored(struct ccr *ccr, uint64_t n, const char *op, const char *error, struct core_update *u);
/* Call it before ccr_members() when nodes join with this epoch.  Commits that are not stored on all members yet wait for the joiners,
 * too.  Otherwise, if a member left, the change could be on the disks of less than a majority. */
void ccr_await(struct ccr *ccr, nodeset joiners);
/* Sets the members, from this position of the log on.  Ready members vote.  Success is reported when all members have stored the commit. */
void ccr_members(struct ccr *ccr, nodeset members, nodeset ready, struct core_update *u);
/* Number of the last commit that some member has not stored yet; 0: none. */
uint64_t ccr_last_waiting(const struct ccr *ccr);
nodeset ccr_awaited(const struct ccr *ccr);             /* the members whose vote or `done` is missing */
bool ccr_is_stored(const struct ccr *ccr, uint64_t n);  /* all members have stored the commits up to this one */
/* Call it when the writes of ccr_restore() are on the disk.  upto: the result of ccr_last_waiting() after the last of them was requested. */
void ccr_synced(struct ccr *ccr, uint64_t upto, struct core_update *u);

/* The whole state, for joiners.  ccr_restore() requests the writes that make the disk equal to it. */
json_t *ccr_snapshot(const struct ccr *ccr);
int  ccr_restore(struct ccr *ccr, const json_t *snapshot, struct core_update *u, struct err *err);     /* -EBADMSG: not a snapshot */

/* Formation: the sponsor asks for the newest copy of each table, and for other histories, with the messages in update.send, outside the
 * order of the log.  hellos[id]: ccr_hello() of that node.  newest: nodes whose copies count (cmm_newest()). */
void ccr_gather(struct ccr *ccr, const json_t *const hellos[CMM_NODE_ID_MAX + 1], nodeset view, nodeset newest, struct core_update *u);
bool ccr_is_gathering(const struct ccr *ccr);   /* some copies are still missing */
void ccr_stop_gathering(struct ccr *ccr);       /* the formation was interrupted */
/* Makes a commit of the gathered tables, {name: content}.  The commit needs no vote: the snapshot carries it, and a node is ready
 * only after it has stored the snapshot. */
void ccr_amend(struct ccr *ccr, json_t *tables, const char *message, int64_t wall_ms, struct core_update *u);
