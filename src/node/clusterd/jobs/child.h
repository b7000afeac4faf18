/* A child process of clusterd that does work which may block: quorumd, devd.  Private to src/node/clusterd.
 *
 * Both sides send one JSON object a line.  Each request has an "id", and gets one answer with the same id.  If the child dies, the open requests
 * fail, and the child is started again with the last configuration. */
#pragma once
#include <jansson.h>
#include <uv.h>

struct child;
/* path: absolute, borrowed for good.  ended runs in the loop, once for each request; request and result (DeviceResult) are borrowed. */
struct child *child_new(uv_loop_t *loop, const char *path, void (*ended)(void *ctx, const json_t *request, const json_t *result), void *ctx);
void child_watch(struct child *child);  /* sends it the request "ping" each second, and kills it if it hangs */
/* Sends the configuration if it has changed.  The first one starts the child.  Takes config. */
void child_configure(struct child *child, json_t *config);
bool child_is_needed(const struct child *child);        /* it has a configuration */
/* request: for `ended`.  message: what the child gets; taken.  May call ended before it returns. */
void child_request(struct child *child, const json_t *request, json_t *message);
