/* Frees objects of libnl, for _cleanup_(). */
#pragma once
#include <netlink/cache.h>
#include <netlink/netlink.h>
#include <netlink/route/route.h>

static inline void nl_socket_freep(struct nl_sock **socket)
{
	nl_socket_free(*socket);
}

static inline void nl_cache_putp(struct nl_cache **cache)
{
	nl_cache_free(*cache);
}

static inline void nl_addr_putp(struct nl_addr **address)
{
	nl_addr_put(*address);
}

static inline void rtnl_route_putp(struct rtnl_route **route)
{
	rtnl_route_put(*route);
}
