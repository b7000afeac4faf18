/* The public networks of this node: reads counters and carriers, sends pings, and moves addresses as pnm.h decides.
 *
 * Each public adapter belongs to a group.  An adapter that is in no group of /etc/cluster/pnmconfig gets one of its own.  Whatever may block runs on
 * a worker thread. */
#pragma once
#include <jansson.h>
#include <uv.h>

#include "base/buf.h"
#include "base/err.h"
#include "network/pnm/config.h"

struct publicnet;
struct publicnet_config {
	uv_loop_t *loop;
	/* Appends the public addresses of the other nodes, which answer pings. */
	void (*peers)(void *ctx, struct strlist *ret);
	/* The state has changed; see publicnet_state(). */
	void (*changed)(void *ctx);
	void *ctx;
};

/* Never freed. */
struct publicnet *publicnet_new(const struct publicnet_config *config);
/* The public adapters of this node, in the order of their interface indexes.  Call it when interfaces, addresses or carriers have changed. */
void publicnet_adapters(struct publicnet *p, const struct strlist *names);
/* [{"name":"eth0","group":"nafo0","status":"OK","active":true,"up":true,"moved":wall clock in ms}], one for each adapter.  status: of the group,
 * see pnm.h.  up: it has a carrier, and its group is not DOWN.  moved: 0 if the active adapter never changed.  Caller decrefs. */
json_t *publicnet_state(const struct publicnet *p);
/* Why an address or a route has not moved to the active adapter; it is tried each second.  NULL: all have. */
const char *publicnet_fault(const struct publicnet *p);
/* The first error in pnmconfig or pnmparams; then they are read each second.  NULL: none. */
const char *publicnet_file_fault(const struct publicnet *p);

/* Reads /etc/cluster/pnmconfig and pnmparams again.  Groups that did not change go on. */
void publicnet_reload(struct publicnet *p);
/* Makes a backup adapter active.  -EINVAL: err says why not. */
int  publicnet_switch(struct publicnet *p, const char *group, const char *adapter, struct err *err);
