/* The table OPERATION_TABLE has the last operation of each replicated database, and the last roll.  It is
 * no configuration.
 *
 *     DATABASE          an OperationStatus, as JSON
 *     DATABASE.work     a text that only src/databases/operations understands; it may quote a server
 *     cluster.roll      ROLL_RECORD, in the place of a database
 *     cluster.identity  a random name.  It is here because no export has this table
 *
 * A table that is only read may be NULL. */
#pragma once
#include "base/shapes/cluster.h"
#include "core/ccr/ccr.h"

#define OPERATION_OF_OPERATORS "restart" /* the one kind that the group cluster-operate may begin */
#define OPERATION_VERIFY       "verify"	 /* routine work, and no problem of the status */
#define OPERATION_ROLL	       "roll"

#define CLUSTER_IDENTITY "cluster.identity"

#define OPERATION_RUNNING "running"
#define OPERATION_UNDOING "undoing"
#define OPERATION_DONE	  "done"
#define OPERATION_UNDONE  "undone"
#define OPERATION_FAILED  "failed"

/* With the kind, the user and the database. */
#define OPERATION_BUSY_TEXT \
	"the operation %s of %s has not ended; run cluster operation wait %s, or cancel it"

static inline bool operation_is_open(const struct operation_status *operation)
{
	return streq(operation->state, OPERATION_RUNNING) || streq(operation->state, OPERATION_UNDOING);
}

static inline bool operation_is_roll(const struct operation_status *operation)
{
	return streq(operation->database, ROLL_RECORD);
}

/* An empty record if there is none.  The caller calls shape_free(). */
const struct operation_status *operation_table_get(const json_t *table, const char *database);
const char *operation_table_work(const json_t *table, const char *database);
json_t *operation_table_list(const json_t *table); /* of OperationStatus, by database; caller decrefs */
/* A copy without the work that only administrators may read; caller decrefs. */
json_t *operation_table_excerpt(const json_t *table, bool for_operator);

/* work NULL: it stays. */
void operation_table_put(json_t *table, const struct operation_status *operation, const char *work);
/* Applies a request operation_write. */
void operation_table_write(json_t *table, const json_t *request, int64_t serial, int64_t now_ms);
void operation_table_drop(json_t *table, const char *database);
