/* Starts the program fencer (src/node/fence) for each order.  Private to src/node/clusterd. */
#pragma once
#include <uv.h>

#include "base/shapes/effects.h"

struct fence;
/* The loop calls ended() once for each order, with the answer of fencer.  If there is none, the answer has an error. */
typedef void fence_ended_fn(void *ctx, const struct fence_order *order, const struct fencer_answer *answer);
struct fence *fence_new(uv_loop_t *loop, fence_ended_fn *ended, void *ctx);
/* order is a FenceOrder.  The caller must not change that JSON after the call. */
void fence_order(struct fence *fence, const json_t *infrastructure, const json_t *order);
/* Cancels the orders that is_wanted() rejects, and kills their agents.  ended is not called for them. */
void fence_cancel(struct fence *fence, bool (*is_wanted)(void *ctx, const struct fence_order *order), void *ctx);
