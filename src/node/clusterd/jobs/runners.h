/* The president runs one operationd for each open operation of a database, and starts it again if it ends
 * early. */
#pragma once
#include <uv.h>

#include "node/clusterd/engine/engine.h"

struct runners;
struct runners *runners_new(uv_loop_t *loop, const struct engine *engine);
void runners_look(struct runners *runners); /* call it after each event */
