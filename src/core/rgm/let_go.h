/* Has this node let go of a resource?  Its stop is finished only when a look shows that it has left nothing
 * that the next node would take, too.  Private to src/core/rgm.
 *
 *   the last stop method succeeds ──> something is left ──> the program let_go ──> OFFLINE, or STOP_FAILED */
#pragma once
#include "core/rgm/model.h"

#define LET_GO "Let_go" /* the name of that run */

/* The first such thing, for people.  NULL: there is none.  Caller frees. */
char *let_go_obstacle(const struct rgm_rs *rs);
/* A MethodRun of the program, for the things that are proven to be the resource's.  Caller decrefs. */
json_t *let_go_run(const struct rgm_rs *rs);
/* Warns of all else that its last stop method has left. */
void let_go_note_rest(struct rgm_rs *rs, struct core_update *u);
