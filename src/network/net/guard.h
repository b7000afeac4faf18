/* The addresses behind the gate (src/network/gate): no packet of them leaves a parked node.  May block.
 *
 * Without a gate the node does not park, and these functions do nothing. */
#pragma once
#include "base/buf.h"
#include "base/err.h"
#include "network/gate/maps.h"
#include "network/net/ip.h"

/* Call it before the addresses are added.  It also guards all adapters.
 * If the kernel refuses, the node becomes unparkable, and the result is still 0.  After an error the caller
 * must not add the addresses: the node is parked now, or failfastd could not be told. */
int net_guard(enum gate_holder holder, const struct net_ip *ips, size_t n, struct err *err);
int net_guard_adapters(struct err *err); /* the same without an address */
/* Call it after the address is removed. */
void net_unguard(enum gate_holder holder, const struct net_ip *ip);

struct gate_key net_guard_key(enum gate_holder holder,
			      const struct net_ip *ip); /* in the table of the gate */
/* Appends the guarded addresses as texts.  Negative errno: there is no gate. */
int net_guarded_list(struct strlist *ret);
/* Tells the neighbours that this node has the guarded addresses that are on its adapters. */
void net_guarded_announce(void);
/* Removes the guarded addresses from the adapters of this network namespace.  They stay guarded. */
int net_guarded_withdraw(struct err *err);
/* Removes all guarded addresses from this node, and from the gate. */
int net_guarded_remove(struct err *err);
