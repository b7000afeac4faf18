/* The metric of an address, which libnl does not know.  FRR 8 exports a routed address with it. */
#pragma once
#include <netlink/route/addr.h>

/* As rtnl_addr_add().  metric 0: none. */
int metric_add_address(struct nl_sock *socket, struct rtnl_addr *address, int flags, uint32_t metric);
/* 0: it has none, or the kernel has not answered. */
uint32_t metric_of_address(struct rtnl_addr *address);
