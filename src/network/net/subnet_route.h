/* The route to the subnet of an address.  May block. */
#pragma once
#include "network/net/addr.h"

/* 1: a table has a route to exactly this subnet, of any kind; 0: none has. */
int net_subnet_route_exists(const struct net_assigned *of, struct err *err);
/* Adds the route that the kernel makes for the address.  0: also if it exists. */
int net_subnet_route_add(const struct net_assigned *of, struct err *err);
/* Has this node a route to far networks in the family of the address?  Sends no packet. */
bool net_has_default_route(const struct net_ip *ip);
