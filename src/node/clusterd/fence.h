/* Starts the program fencer (src/node/fence) for each order.  Private to src/node/clusterd. */
#pragma once
#include <stdbool.h>

#include <jansson.h>
#include <uv.h>

struct fence;
/* The loop calls ended() once for each order, with the answer of fencer.  If there is none, the answer is {"error"}. */
struct fence *fence_new(uv_loop_t *loop, void (*ended)(void *ctx, const json_t *order, const json_t *answer), void *ctx);
/* order: {"op","node",...} */
void fence_order(struct fence *fence, const json_t *infrastructure, const json_t *order);
/* Cancels the orders that is_wanted() rejects, and kills their agents.  ended is not called for them. */
void fence_cancel(struct fence *fence, bool (*is_wanted)(void *ctx, const json_t *order), void *ctx);
