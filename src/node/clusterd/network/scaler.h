/* Distributes the packets of scalable services: watches what the cluster decides, and has a worker thread put it into force. */
#pragma once
#include <uv.h>

#include "network/net/dispatch/kernel.h"
#include "core/rgm/rgm.h"

struct scaler;
/* Each second for each service: the result of the probe, as rgm_reach_message() takes it. */
typedef void scaler_probed_fn(void *ctx, const char *resource, uint32_t node, const char *fault);
/* changed: called when scaler_holds(), scaler_fault() or scaler_connections() may have a new answer.  Never freed. */
struct scaler *scaler_new(uv_loop_t *loop, uint32_t self, void (*changed)(void *ctx), scaler_probed_fn *probed, void *ctx);
/* Call it after each event, before methods run. */
void scaler_look(struct scaler *s, const struct rgm *rgm);
json_t *scaler_services(const struct scaler *s);        /* rgm_scalable() of the last look; borrowed */
/* The networks of this node have changed.  Copied. */
void scaler_paths(struct scaler *s, const struct dispatch_paths *paths);
/* This node leaves the cluster: it passes no packets on any more.  May take some milliseconds. */
void scaler_end(struct scaler *s);
/* Why the kernel of this node cannot be set up as the services need it; "": it is. */
const char *scaler_fault(const struct scaler *s);
/* {resource: its established TCP connections on this node}; borrowed, and never changed.  NULL: none is known. */
json_t *scaler_connections(const struct scaler *s);
/* Must a start method of this resource wait?  Its addresses are not on this node yet. */
bool scaler_holds(const struct scaler *s, const char *resource);
