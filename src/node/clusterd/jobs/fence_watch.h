/* Asks the fence devices of the other nodes for their status: when their settings have changed, and once a
 * day. Each member does, because each may have to fence.  Private to src/node/clusterd. */
#pragma once
#include <stdint.h>

#include <jansson.h>
#include <uv.h>

struct fence_watch;
/* report: all answers, as engine_fence_answers() takes them. */
struct fence_watch *fence_watch_new(uv_loop_t *loop, uint32_t self,
				    void (*report)(void *ctx, const json_t *answers), void *ctx);
/* Call it after each event.  busy: this node is no member, or a node is lost; many devices allow only one
 * session, and fencing needs it. */
void fence_watch_look(struct fence_watch *watch, const json_t *infrastructure, uint64_t generation,
		      bool busy);
