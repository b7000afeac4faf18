/* Frees objects of libnl, for _cleanup_(). */
#pragma once
#include <netlink/cache.h>
#include <netlink/netlink.h>

static inline void nl_socket_freep(struct nl_sock **socket)
{
	nl_socket_free(*socket);
}

static inline void nl_cache_putp(struct nl_cache **cache)
{
	nl_cache_free(*cache);
}
