/* The IP addresses of this node: choose the interface for an address, find it, add it, remove it.  Uses rtnetlink and may block.  The only
 * state is the snapshot in struct net, which the caller owns. */
#pragma once
#include <net/if.h>

#include "base/err.h"
#include "network/net/ip.h"

struct net_if {
	unsigned index, mtu;
	char     name[IF_NAMESIZE];
	bool     up, running;           /* running: the link has a carrier */
	bool     ethernet;              /* uses Ethernet addresses, so announcements are possible */
	uint8_t  mac[6];
};

struct net_assigned {                   /* an address of an interface */
	struct net_ip ip;
	unsigned prefix, ifindex;
	bool     secondary;             /* IPv4: another address of the interface is the first of this subnet */
	bool     has_route;             /* the kernel adds the route to its subnet */
	bool     expires;               /* it is from DHCP or from a router */
};

/* A snapshot of interfaces and addresses, and a socket for changes.  It has no addresses of the loopback interface: these do not count as
 * addresses of the node, because a scalable service has its address there on all its nodes. */
struct net;
int  net_new(struct net **ret, struct err *err);
struct net *net_free(struct net *net);
static inline void net_freep(struct net **net) { net_free(*net); }

size_t net_address_count(const struct net *net);
const struct net_assigned *net_address_at(const struct net *net, size_t i);
const struct net_if *net_if_find(const struct net *net, unsigned index);        /* NULL: there is none */
const struct net_if *net_if_named(const struct net *net, const char *name);
/* The entry of an address; NULL: this node does not have it. */
const struct net_assigned *net_find(const struct net *net, const struct net_ip *ip);
bool net_in_subnet(const struct net_ip *ip, const struct net_assigned *of);     /* false if `of` has a full prefix */
/* Is the address neither in the subnet of `own`, nor a neighbour by a route without gateway?  Sends no packet. */
bool net_is_behind_router(const struct net_ip *ip, const struct net_assigned *own);

/* Chooses the interface whose subnet contains the address.  It must be up and not the loopback.  If there are several, the one with the longest
 * prefix.  name: accept only this interface; NULL: any.  *ret_prefix: the prefix length for net_add(): that of the subnet for IPv4, 128 for
 * IPv6.  -ENODEV: there is no such interface. */
int net_choose(const struct net *net, const struct net_ip *ip, const char *name, const struct net_if **ret,
	       unsigned *ret_prefix, struct err *err);

/* Adds an address without a route and without the kernel's duplicate check.  Outgoing connections never use it as source.
 * metric: see metric.h; 0: none.  -EEXIST: the interface has it already. */
int net_add(struct net *net, const struct net_ip *ip, const struct net_if *to, unsigned prefix, uint32_t metric, struct err *err);
/* Removes the address from all adapters.  1: removed, 0: this node did not have it. */
int net_remove(struct net *net, const struct net_ip *ip, struct err *err);
/* The same from one interface, which may be the loopback.  0: also if it did not have the address. */
int net_remove_from(struct net *net, const struct net_ip *ip, unsigned ifindex, unsigned prefix, struct err *err);

/* Returns a descriptor that becomes readable when any address or route is removed from this node; the caller closes it. */
int  net_removals_open(struct err *err);
/* Reads the waiting events without blocking.  True: one of these addresses, a route to it or the first address of a subnet was removed,
 * or events were lost. */
bool net_removed(int fd, const struct net_ip *ips, size_t n);
