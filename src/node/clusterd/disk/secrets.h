/* Fence passwords: moves them from requests into the store for secrets (base/secret_store.h), and fetches
 * from other nodes the files of the store that this node lacks.  Private to src/node/clusterd. */
#pragma once
#include <uv.h>

#include "base/err.h"
#include "base/shapes/daemons.h"

struct secrets;
struct secrets *secrets_new(uv_loop_t *loop, unsigned self);
/* Call it at the start, and with each new infrastructure table.  It tries until this node has all files. */
void secrets_update(struct secrets *secrets, const json_t *table);

/* Does the request set or remove a fence password? */
bool secrets_are_in(const struct client_request *request);
/* Calls done() from the loop with a copy of the request that has paths instead of passwords, or with NULL and
 * the reason.  table: the infrastructure table. */
typedef void secrets_done_fn(void *ctx, json_t *request, const char *error);
void secrets_take_out(uv_loop_t *loop, const json_t *table, const json_t *request, secrets_done_fn *done,
		      void *ctx);
