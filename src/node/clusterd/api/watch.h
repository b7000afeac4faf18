/* The method Watch: gives the tracker (tracker.h) a limited share of the loop, and sends its feed to the clients.  Private to src/node/clusterd. */
#pragma once
#include "base/varlink.h"
#include "node/clusterd/api/stale.h"

#define WATCH_USER_CALLS 16             /* of one user other than root; further ones are refused */

struct node;
struct watch;
struct watch *watch_new(struct node *node);             /* never freed */
void watch_look(struct watch *watch, const json_t *journal);    /* after each event of the engine; journal: of its update */
void watch_call(struct watch *watch, struct vl_call *call, const json_t *params);
void watch_call_for_groups(struct watch *watch, struct vl_call *call, const json_t *params);
/* For stale.h.  *ret_waiting_for is the text in the result; caller frees. */
struct stale_facts watch_stale_facts(struct node *node, char **ret_waiting_for);
