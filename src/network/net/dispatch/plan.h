/* Which node gets which packets of a scalable service.  Pure: every node computes the same tables from the replicated state. */
#pragma once
#include <jansson.h>
#include <stddef.h>

#include "base/nodeset.h"
#include "network/net/dispatch/maps.h"
#include "network/net/ip.h"

struct dispatch_row { struct dispatch_service service; size_t group; };        /* group: index in dispatch_plan.groups */
struct dispatch_named_group {
	char    *name;
	struct dispatch_group map;
	uint32_t probe;                 /* the node whose instance this node probes; 0: none */
};

struct dispatch_plan {
	struct dispatch_named_group *groups;
	struct dispatch_row *rows;
	struct net_ip *own;             /* addresses that this node needs on its loopback interface, because it runs a service behind them */
	size_t group_count, row_count, own_count;
	uint32_t flows;                 /* connections to remember for Round_robin */
	bool strong;                    /* a service needs to know the clients of this node */
};

/* services: what rgm_scalable() returns.  No more than DISPATCH_GROUPS services are in the plan.  Never fails. */
struct dispatch_plan *dispatch_plan_new(const json_t *services, uint32_t self);
/* The same, but no packet goes to these nodes. */
struct dispatch_plan *dispatch_plan_without(const json_t *services, uint32_t self, nodeset apart);
struct dispatch_plan *dispatch_plan_free(struct dispatch_plan *plan);
static inline void dispatch_plan_freep(struct dispatch_plan **plan) { dispatch_plan_free(*plan); }

/* IPv4 addresses become ::ffff:a.b.c.d. */
struct dispatch_ip dispatch_ip_from(const struct net_ip *ip);

/* Gives each bucket to a node, in proportion to the weights.  0: the node gets none.  If the weight of one node changes, hardly any bucket
 * moves between the others. */
void dispatch_fill(const uint32_t weight[DISPATCH_NODES + 1], uint8_t ret_first[DISPATCH_BUCKETS]);
/* The order of round robin.  Nodes with more weight have their turn more often, and never more often in a row than necessary. */
void dispatch_take_turns(const uint32_t weight[DISPATCH_NODES + 1], uint8_t ret_turn[DISPATCH_TURNS]);
