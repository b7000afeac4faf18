/* The network state of this node: interconnect links as corosync reports them, and the adapters of the public network.
 * Corosync has no event for its links, so they are read once a second.  Adapters are read again when the kernel reports a
 * change, so a link whose adapter loses its carrier is down at once.  Both may block, so a
 * worker thread reads them.  src/network/pnm decides which adapters work. */
#pragma once
#include <jansson.h>
#include <uv.h>

#include "base/err.h"
#include "node/clusterd/ring/delay_watch.h"
#include "network/net/dispatch/kernel.h"
#include "network/pnm/publicnet.h"

#define NETSTATE_INTERVAL_MS 1000       /* between two readings of the links */
#define NETSTATE_MEASURE_MS  30000      /* new round trips alone cause a report only this often */
#define NETSTATE_SETTLE_MS   2000       /* a link stays down this long after its carrier is back: corosync may report the failure only now */
#define NETSTATE_GATHER_MS   50         /* wait this long after an event of the kernel, because more events usually follow */

struct netstate;
struct netstate_config {
	uv_loop_t *loop;
	uint32_t self;
	bool corosync;                                  /* false: there is no interconnect */
	const json_t *(*infrastructure)(void *ctx);     /* the table as it is now; borrowed, NULL: none */
	void (*peers)(void *ctx, struct strlist *ret);  /* appends the public addresses of the other nodes */
	/* Called when the report (netview.h) has changed; borrowed. */
	void (*changed)(void *ctx, const json_t *report);
	void (*paths)(void *ctx, const struct dispatch_paths *paths);   /* called after each look; borrowed */
	const struct delay_watch *delays;
	void *ctx;
};

/* Blocks until the adapters have been read, so call it once, before the node joins.  The result is never freed.
 * *ret is set on success only.  -errno: no netlink socket. */
int netstate_new(const struct netstate_config *config, struct netstate **ret, struct err *err);
struct publicnet *netstate_public(struct netstate *state);      /* the public networks; owned by state */
/* Call it when the infrastructure table has changed: other adapters may be private now. */
void netstate_configured(struct netstate *state);
/* Call it when corosync's ring has changed: reads the links now, and then every second. */
void netstate_links(struct netstate *state);
/* Adds scaler_fault() and scaler_connections() to the report. */
void netstate_scaled(struct netstate *state, const char *fault, json_t *connections);
/* The same for an error in a mount table; "": none. */
void netstate_mount_fault(struct netstate *state, const char *text);
/* The same for file systems that are full: an array of LowSpace; and for an array of Impairment. */
void netstate_self_test(struct netstate *state, json_t *low_space, json_t *impairments);
/* The same for shares, processor sets and projects without effect: an array of sentences. */
void netstate_cpu_faults(struct netstate *state, json_t *list);
void netstate_read_manager_certificate(struct netstate *state);                  /* what webd says about it */
void netstate_alerts_digest(struct netstate *state, const char *digest);        /* "": none */
/* Removes the private addresses and their routes.  Blocks; the loop must not run after it. */
void netstate_end(struct netstate *state);
