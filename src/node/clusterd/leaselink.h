/* clusterd's side of the lease: sends the membership to failfastd, and reads the lease and the reports of failfastd. */
#pragma once
#include <uv.h>

#include "node/clusterd/engine/engine.h"

struct cluster_keys;
struct failfast_shown;
struct leaselink;
struct pmf_key;
typedef void (*leaselink_report_fn)(void *ctx, const struct lease_report *report);
typedef void (*leaselink_over_fn)(void *ctx, const char *reason);
/* lost: packets of 1500 bytes from that node no longer arrive on this link (0 is the first); false: they arrive again. */
typedef void (*leaselink_long_fn)(void *ctx, size_t link, uint32_t node, bool lost);

/* fd: of failfast_register(); -1: there is no failfastd (tests), and the lease never expires.  over: the caller must panic this node now,
 * because failfastd is dead, or hangs and has not panicked it. */
int  leaselink_new(uv_loop_t *loop, int fd, const struct pmf_key *cluster_key, leaselink_report_fn report, leaselink_over_fn over,
		   leaselink_long_fn long_packets, void *ctx, struct leaselink **ret, struct err *err);
void leaselink_tell_keys(struct leaselink *link, const struct cluster_keys *keys, uint64_t number);     /* see struct failfast_keys */
/* table: the infrastructure table, for the addresses of the nodes. */
void leaselink_take(struct leaselink *link, const struct cmm *cmm, const json_t *table, uint64_t generation,
		    const struct engine_update *update);
/* The lease as it is now, on CLOCK_MONOTONIC.  If it has expired and this node does not park, this waits for at most 24 ms, while failfastd asks
 * the other nodes whether this node may go on. */
const struct cmm_lease *leaselink_show(struct leaselink *link);
bool leaselink_holds_data(const struct leaselink *link);        /* then the node has a second deadline */
/* Nodes that are not in the configuration, but send beats with the key of the cluster: they were removed, and still run. */
nodeset leaselink_strangers(const struct leaselink *link);
const struct failfast_shown *leaselink_shown(const struct leaselink *link);     /* NULL: there is no failfastd */
void leaselink_set_outside(struct leaselink *link, nodeset outside);            /* see struct cmm_lease */
/* Why the gate or the freezer of this node does not work: a sentence without a period; NULL: they work.  Valid until the next call. */
const char *leaselink_why_unparkable(struct leaselink *link);
void leaselink_stop(struct leaselink *link);            /* call it before an orderly exit of this process */
