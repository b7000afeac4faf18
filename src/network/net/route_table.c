#include "network/net/route_table.h"

#include <errno.h>

#include "network/net/netlink.h"

#define PROTOCOL 250 /* marks our routes; net/objects.h does not list them */

/* A blackhole needs no adapter, so it stays when the address moves to another one. */
static int change(const struct net_ip *ip, uint32_t metric, bool adds)
{
	_cleanup_(nl_socket_freep) struct nl_sock *socket = nl_socket_alloc();
	_cleanup_(nl_addr_putp) struct nl_addr *to = nl_addr_build(ip->family, ip->bytes, net_ip_size(ip));
	_cleanup_(rtnl_route_putp) struct rtnl_route *route = rtnl_route_alloc();
	int r = socket && to && route ? nl_connect(socket, NETLINK_ROUTE) : -NLE_NOMEM;

	r = r ?: rtnl_route_set_dst(route, to) ?: rtnl_route_set_type(route, RTN_BLACKHOLE);
	if (r < 0)
		return r;
	rtnl_route_set_table(route, ROUTE_TABLE);
	rtnl_route_set_protocol(route, PROTOCOL);
	rtnl_route_set_scope(route, RT_SCOPE_UNIVERSE);
	rtnl_route_set_priority(route, metric);
	if (adds)
		return rtnl_route_add(socket, route, NLM_F_CREATE | NLM_F_EXCL);
	while (r == 0)
		r = rtnl_route_delete(socket, route, 0);
	return r == -NLE_OBJ_NOTFOUND || r == -NLE_OPNOTSUPP ? 0 : r; /* the kernel may have no IPv6 */
}

static int fail(const char *verb, const struct net_ip *ip, int r, struct err *err)
{
	char text[NET_IP_TEXT];

	return err_set(err, -EHOSTUNREACH, "cannot %s the route of %s in table %d: %s", verb,
		       net_ip_text(ip, text), ROUTE_TABLE, nl_geterror(r));
}

int route_table_add(const struct net_ip *ip, uint32_t metric, struct err *err)
{
	int r = change(ip, metric, true);

	return r == 0 || r == -NLE_EXIST ? r == 0 : fail("add", ip, r, err);
}

int route_table_remove_metric(const struct net_ip *ip, uint32_t metric, struct err *err)
{
	int r = change(ip, metric, false);

	return r < 0 ? fail("remove", ip, r, err) : 0;
}

int route_table_remove(const struct net_ip *ip, struct err *err)
{
	return route_table_remove_metric(ip, 0, err);
}
