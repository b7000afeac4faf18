/* The table OPERATION_TABLE has the last operation of each subject.  It is no configuration.
 *
 *     SUBJECT           an OperationStatus, as JSON: the name of a database, service:NAME, node:NAME,
 *                       ROLL_RECORD or APPLY_RECORD
 *     SUBJECT.work      a text that only src/operations understands; it may quote a server
 *     cluster.identity  a random name.  It is here because no export has this table
 *
 * A table that is only read may be NULL. */
#pragma once
#include "base/shapes/cluster.h"
#include "core/ccr/ccr.h"

#define OPERATION_RESTART	 "restart"
#define OPERATION_ELECT		 "elect"
#define OPERATION_VERIFY	 "verify" /* routine work, and no problem of the status */
#define OPERATION_ROLL		 "roll"
#define OPERATION_APPLY		 "apply"
#define OPERATION_RESTORE_EXPORT "restore"
#define OPERATION_CREATE	 "create" /* begins the name of each kind that makes its database */

#define APPLY_RECORD	 "cluster.apply"
#define SERVICE_SUBJECT	 "service:"
#define NODE_SUBJECT	 "node:"
#define CLUSTER_IDENTITY "cluster.identity"

#define APPLY_MAX_BYTES (8u << 20) /* of the work of APPLY_RECORD, which has an export */

#define OPERATION_RUNNING "running"
#define OPERATION_UNDOING "undoing"
#define OPERATION_DONE	  "done"
#define OPERATION_UNDONE  "undone"
#define OPERATION_FAILED  "failed"

/* With the kind, the user and the name of the subject. */
#define OPERATION_BUSY_TEXT \
	"the operation %s of %s has not ended; run cluster operation wait %s, or cancel it"

static inline bool operation_is_open(const struct operation_status *operation)
{
	return streq(operation->state, OPERATION_RUNNING) || streq(operation->state, OPERATION_UNDOING);
}

/* May the group cluster-operate begin and watch it? */
static inline bool operation_is_of_operators(const char *kind)
{
	return streq(kind, OPERATION_RESTART) || streq(kind, OPERATION_ELECT);
}

struct subject {
	enum { SUBJECT_DATABASE, SUBJECT_SERVICE, SUBJECT_NODE, SUBJECT_CLUSTER } sort;
	const char *name; /* as users give it to "cluster operation" */
	const char *noun;
};

static inline struct subject subject_of(const char *key)
{
	if (streq(key, ROLL_RECORD) || streq(key, APPLY_RECORD))
		return (struct subject){ SUBJECT_CLUSTER, key, "cluster" };
	if (text_after(key, SERVICE_SUBJECT))
		return (struct subject){ SUBJECT_SERVICE, text_after(key, SERVICE_SUBJECT), "service" };
	if (text_after(key, NODE_SUBJECT))
		return (struct subject){ SUBJECT_NODE, text_after(key, NODE_SUBJECT), "node" };
	return (struct subject){ SUBJECT_DATABASE, key, "database" };
}

char *subject_title(const char *key); /* such as "service web"; caller frees */

/* The member `database` is the key. */
static inline struct subject operation_subject(const struct operation_status *operation)
{
	return subject_of(operation->database);
}

/* An empty record if there is none.  The caller calls shape_free(). */
const struct operation_status *operation_table_get(const json_t *table, const char *subject);
const char *operation_table_work(const json_t *table, const char *subject);
json_t *operation_table_list(const json_t *table); /* of OperationStatus, by subject; caller decrefs */
/* A copy without the work that only administrators may read; caller decrefs. */
json_t *operation_table_excerpt(const json_t *table, bool for_operator);

/* work NULL: it stays. */
void operation_table_put(json_t *table, const struct operation_status *operation, const char *work);
/* Applies a request operation_write. */
void operation_table_write(json_t *table, const json_t *request, int64_t serial, int64_t now_ms);
void operation_table_drop(json_t *table, const char *subject);
