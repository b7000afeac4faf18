/* The state of a promotable clone: each instance publishes its part as values of its resource, so every
 * node can read all of it.  The values of a node vanish when its instance goes offline, or the node dies. */
#pragma once
#include "api/lib/ask.h"

#define CLONE_ENV	    "PARHELION_CLONE" /* tells the stand-ins for the tools of Pacemaker the resource */
#define CLONE_INSTANCES_MAX 32		      /* the ids of their events must fit into one value */
#define CLONE_VALUE_BYTES   256

/* The names of the values.  The other ten that a resource may have are for clone_attributes.h. */
#define CLONE_ROLE     "role"
#define CLONE_SCORE    "score"	  /* the promotion score, as a decimal number */
#define CLONE_EVENT    "event"	  /* "ID pre|post ACTION": the last thing that this instance has announced */
#define CLONE_ACKS     "acks"	  /* the ids of the present events that this instance is done with */
#define CLONE_FOLLOWED "followed" /* since its start, this instance has seen a promoted one */
#define CLONE_STRAY    "stray"	  /* it may be promoted, whatever its role says */

enum clone_role { ROLE_NONE, ROLE_STARTING, ROLE_UNPROMOTED, ROLE_PROMOTED, ROLE_STOPPING, ROLE_COUNT };
extern const char *const clone_role_names[ROLE_COUNT];

/* The caller calls shape_free(). */
int clone_read(const char *rs, const struct get_resource_reply **ret, struct err *err);
const struct resource_instance *clone_here(const struct get_resource_reply *clone);
/* NULL: none is promoted. */
const struct resource_instance *clone_promoted(const struct get_resource_reply *clone);
enum clone_role clone_role(const struct resource_instance *on);
/* Has it started, and not begun to stop? */
bool clone_is_active(const struct resource_instance *on);
bool clone_has_failed(const struct resource_instance *on);

/* A file of the resource in /run; caller frees. */
char *clone_run_path(const char *rs, const char *suffix);
/* Takes a lock of the resource on this node, and waits for it until `end` (clock_ms).  Returns the
 * descriptor, or a negative errno. */
int clone_lock(const char *rs, const char *suffix, int64_t end);

/* Agents discard the errors of the tools.  So from the first call that a stand-in refuses until the next
 * start, the instance is DEGRADED instead of OK. */
void clone_record_refusal(const char *rs, const char *tool, const char *why);
void clone_forget_refusal(const char *rs);
/* text, followed by the refusal.  NULL: there was none.  Caller frees. */
char *clone_with_refusal(const char *rs, const char *text);

/* A change of the values of this node.  Several processes make them, so one waits for the other. */
struct clone_edit {
	int lock;
	const struct get_resource_reply *clone;
	json_t *values;		   /* to be changed */
	const char *status, *text; /* the same; status: a keyword such as "OK" */
};
/* Call clone_edit_done() also after an error. */
int clone_edit_begin(struct clone_edit *edit, const char *rs, struct err *err);
/* Returns when this node has applied the change. */
int clone_edit_commit(const struct clone_edit *edit, struct err *err);
void clone_edit_done(struct clone_edit *edit);
/* A whole change.  changes is taken, and "" in it removes a value.  status NULL: status and text stay. */
int clone_publish(const char *rs, json_t *changes, const char *status, const char *text, struct err *err);
