/* What a program can leave in the network stack of this machine: addresses, routes, virtual links, routing
 * rules, and rules of nftables.  Uses netlink, and may block.
 *
 * What the kernel or a daemon keeps up by itself is left out: addresses from router advertisements, routes
 * of other protocols than "boot" and "static", and the tunnels of the interconnect. */
#pragma once
#include "base/err.h"
#include "network/net/ip.h"

/* In the order in which they can be removed. */
enum net_object_kind { NET_FILTER, NET_RULE, NET_ROUTE, NET_ADDRESS, NET_LINK, NET_OBJECT_KIND_COUNT };
extern const char *const net_object_names[NET_OBJECT_KIND_COUNT];

struct net_object {
	enum net_object_kind kind;
	char key[200];	    /* "address 10.0.0.5".  It names no adapter, because objects move between them */
	struct net_ip ip;   /* an address, or the host that a route leads to; family 0: none */
	bool is_alias;	    /* an address on the loopback, or not the first of its adapter */
	bool expires;	    /* an address with a lifetime */
	bool is_for_guests; /* a bridge, veth or tun: a link to containers, virtual machines or a VPN */
	int link;	    /* its index, or that of the link of an address */
};

/* Calls found() for each object of that kind.  True removes the object, except a filter. */
int net_objects_each(enum net_object_kind kind, bool (*found)(void *ctx, const struct net_object *object),
		     void *ctx, struct err *err);

/* A descriptor that becomes readable when an object of one of these kinds (bits) changes; the caller closes
 * it.  NET_FILTER must be the only kind.  -EPROTONOSUPPORT: the kernel has no such objects. */
int net_objects_subscribe(unsigned kinds);
/* Reads the waiting events without blocking.  True: there were some, or some were lost. */
bool net_objects_changed(int fd);
/* Calls found() for each object that these messages of such a descriptor create or remove.  The last message
 * may be cut. */
void net_objects_in_event(const void *messages, size_t size,
			  void (*found)(void *ctx, const struct net_object *object, bool is_removed),
			  void *ctx);
