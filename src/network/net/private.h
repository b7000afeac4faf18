/* The private addresses of the nodes, for applications.  They live on the loopback interface, and a route leads to those of each other node over a
 * link of the interconnect that works.  So a connection between them outlives the loss of a link.
 *
 * Each node has one address that is the same for all (per-node), and one more towards each other node (pairwise).  Numbers are those of Sun Cluster
 * 3.0: 172.16.193.N, and a /30 network for each pair from 172.16.194.0 on.
 *
 * A link is routed if some node is behind a router.  The routes then lead through a tunnel (tunnel.h), also those to the nodes of the same
 * subnet: a cloud drops foreign addresses there, too. */
#pragma once
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/infrastructure.h"
#include "network/net/ip.h"

#define PRIVATE_PEERS_MAX 64
#define PORT_OF_MINOR_0   7700                          /* DRBD pairs use the private addresses, with this TCP port plus their minor */
#define PRIVATE_HOSTS "/run/cluster/private-hosts"      /* names and addresses as in /etc/hosts, for libnss_cluster */
/* The same for the public link: this node, and each node that only this link reaches.  It may carry only what is encrypted. */
#define PRIVATE_DETOURS "/run/cluster/private-detours"

/* All addresses in host byte order.  Filled with 0 first, so that two of them can be compared as memory. */
struct private_peer {
	uint32_t node;
	uint32_t own_pair, pair;        /* pairwise: of this node, of the other node */
	uint32_t host;                  /* per-node address of the other node */
	uint32_t on_link[LINKS_MAX];    /* its addresses on the interconnect; 0: none */
	int      link;                  /* the one to use; -1: no link works, the last route stays */
	char     name[64];              /* clusternode2-priv */
	char     detour[NET_IP_TEXT];   /* its address on the public link, if only that works; else "" */
};
struct private_net {
	uint32_t host;                  /* per-node address of this node; 0: no private addresses */
	char     name[64];
	uint32_t on_link[LINKS_MAX];
	uint32_t cluster_id;
	bool     has_public_link;       /* the nodes stay members without a private link */
	char     public_address[NET_IP_TEXT];   /* of this node, on that link */
	size_t   n;
	struct private_peer peer[PRIVATE_PEERS_MAX];
};

/* network: 172.16.0.0.  Pure. */
uint32_t private_host(uint32_t network, uint32_t node);
uint32_t private_pair(uint32_t network, uint32_t node, uint32_t other);        /* the address of `node` for `other` */
bool private_has(uint32_t network, const struct net_ip *ip);    /* is it one of these addresses? */

/* Adds addresses and routes, and removes those of `old` that are not wanted any more.  Writes both files.  Blocks.  -EADDRINUSE: another
 * network of this node has these addresses; nothing has changed.  Returns the routed links, as bits. */
int private_apply(const struct private_net *old, const struct private_net *want, struct err *err);
/* Does the kernel have these addresses and routes?  Cheap enough for each second. */
bool private_is_in_force(const struct private_net *want);
