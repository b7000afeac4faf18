/* Shared by the files that serve the socket. */
#pragma once
#include "node/clusterd/node.h"

#define API_REFUSED "org.parhelion.Cluster.Refused"

struct client {
	struct client *next;
	int64_t token;
	struct vl_call *call; /* NULL: the caller has gone */
	struct sequel *sequels;
	bool continues; /* it is part of a sequel, so it is not withdrawn */
};

/* Passes a request to the engine.  client: is copied, and gets its token. */
void api_submit(struct node *node, struct client client, const json_t *request, const char *by);

void api_refuse(struct vl_call *call, int64_t code, const char *text);
/* op: of a request; NULL: the call needs a current state.  True: the call has been answered with an error. */
bool api_refuse_if_stale(struct vl_call *call, struct node *node, const char *op);
/* The rgm of this machine, or of the container that the call is for.  NULL: the call has been answered with
 * an error. */
const struct rgm *api_rgm_of_call(const struct node *node, struct vl_call *call, const char *zone,
				  const char *resource);
/* An old infrastructure table may hold secrets.  Caller decrefs. */
json_t *api_without_secrets(const json_t *o);

/* Methods; ctx is the node. */
void api_request(struct vl_call *call, json_t *json, void *ctx);
int64_t api_lease_left_ms(struct node *node); /* 0: none, or the node is no member */
void api_public_networks(struct vl_call *call, json_t *params, void *ctx);
void api_change_networks(struct vl_call *call, json_t *json, void *ctx);
