/* The socket between webd and webd-http: one JSON object in each line.  README.md lists the messages. */
#pragma once
#include <uv.h>

#include "base/json.h"

struct channel;
struct channel_config {
	size_t limit_bytes;             /* of a received line */
	void (*on_message)(void *ctx, const json_t *message);
	void (*on_end)(void *ctx);      /* the other side is gone, or has sent a line that is too long or is not JSON */
	void *ctx;
};

/* Takes over fd.  NULL: it is not a Unix socket. */
struct channel *channel_new(uv_loop_t *loop, int fd, const struct channel_config *config);
struct channel *channel_free(struct channel *channel);          /* also allowed in callbacks; NULL is fine; returns NULL */
/* Takes over the message.  It is dropped if channel is NULL. */
void channel_send(struct channel *channel, json_t *message);
