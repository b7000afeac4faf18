/* The ordered log: every member receives the same messages in the same order, and between them, at the same places, the
 * same views (which nodes hear each other).  Back ends: corosync (bus_cpg.c), local (one node, bus_local.c); the simulator has its own. */
#pragma once
#include <uv.h>

#include "base/err.h"
#include "base/nodeset.h"

#define BUS_MESSAGE_MAX (64u << 20)     /* a larger message is refused */
#define BUS_QUEUE_MAX   (256u << 20)    /* bytes that may wait for the ring; with more, the node is too slow, and down() is called */

struct bus;

struct bus_callbacks {
	/* A new ring, or a change of the members in it.  ring: its id, unique and the same on all members.  If the ring is new but has
	 * the same members, some of them may have missed the last messages of the old ring. */
	void (*view)(void *ctx, const uint32_t *nodes, size_t n, uint64_t ring);
	void (*deliver)(void *ctx, uint32_t from, const char *data, size_t len);
	/* The log has ended for this node: corosync died, hangs, or has excluded it.  No further callback. */
	void (*down)(void *ctx, const char *why);
};

#define BUS_GROUP         "parhelion"           /* the log of the cluster, in all releases */
#define BUS_GROUP_OUTSIDE "parhelion.outside"   /* for a node that only wants to know of new rings */

/* -errno; err has the reason, for example that corosync does not answer. */
int bus_cpg_new(uv_loop_t *loop, uint32_t self, const char *group_name, const struct bus_callbacks *callbacks, void *ctx, struct bus **ret,
		struct err *err);
int bus_local_new(uv_loop_t *loop, uint32_t self, const struct bus_callbacks *callbacks, void *ctx, struct bus **ret,
		  struct err *err);

/* Queues the message; never blocks.  It is also delivered to this node, in the common order.  -EMSGSIZE. */
int bus_send(struct bus *bus, const void *data, size_t len);
/* Corosync has not answered for seconds, so leaving would block.  bus may be NULL. */
bool bus_hangs(const struct bus *bus);
/* The nodes whose corosync is in the ring; the view has only those with a clusterd.  bus may be NULL. */
nodeset bus_ring_nodes(const struct bus *bus);
/* Leaves the log without a word, and never blocks.  No further callback.  bus may be NULL. */
void bus_abandon(struct bus *bus);
/* leave: tell the other members first that this node leaves.  bus may be NULL. */
void bus_free(struct bus *bus, bool leave);

/* ---- for back ends ---- */
struct bus_ops {
	int  (*send)(struct bus *bus, const void *data, size_t len);
	void (*free)(struct bus *bus, bool leave);
	bool (*hangs)(const struct bus *bus);   /* may be NULL */
	void (*abandon)(struct bus *bus);       /* may be NULL */
};
struct bus { const struct bus_ops *ops; nodeset ring_nodes; /* 0: not known yet */ };
/* Blocks until corosync has accepted or refused a connection. */
void bus_cpg_await_corosync(void);
