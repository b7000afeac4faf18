/* Ends tickets on all nodes.  One job at a time tells the other nodes their ids, and it is repeated until
 * each node has answered or the tickets have expired. */
#pragma once
#include <uv.h>

#include "base/buf.h"
#include "base/json.h"

struct logouts;
/* Each node that answers has listed the ids.  request: as given to logouts_add(); borrowed. */
typedef void logouts_told_fn(void *ctx, const json_t *request);

struct logouts *logouts_new(uv_loop_t *loop, logouts_told_fn *told, void *ctx);
/* The ids are listed on this node at once.  Takes over request; told runs once for it. */
void logouts_add(struct logouts *logouts, const struct strlist *ids, json_t *request);
/* Removes the ids whose tickets have expired from the list of this node. */
void logouts_expire(void);
