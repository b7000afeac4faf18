/* The kernel table with a route for each routed address of this node.  No packet uses these routes: a
 * routing daemon exports them, with their metric.  Uses netlink, and may block. */
#pragma once
#include "base/err.h"
#include "network/net/ip.h"

#define ROUTE_TABLE 250

/* 1: added; 0: it was there. */
int route_table_add(const struct net_ip *ip, uint32_t metric, struct err *err);
/* Removes the routes of this address with any metric.  It is no error if there is none. */
int route_table_remove(const struct net_ip *ip, struct err *err);
int route_table_remove_metric(const struct net_ip *ip, uint32_t metric, struct err *err);
