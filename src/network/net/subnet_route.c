#include "network/net/subnet_route.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netlink/route/route.h>

#include "network/net/netlink.h"

#define KERNEL_METRIC_IP6 256

static struct nl_addr *subnet_of(const struct net_assigned *of)
{
	struct net_ip ip = of->ip;
	struct nl_addr *subnet;

	for (size_t bit = of->prefix; bit < net_ip_size(&ip) * 8; bit++)
		ip.bytes[bit / 8] &= (uint8_t) ~(0x80 >> bit % 8);
	subnet = nl_addr_build(ip.family, ip.bytes, net_ip_size(&ip));
	if (subnet)
		nl_addr_set_prefixlen(subnet, (int)of->prefix);
	return subnet;
}

int net_subnet_route_exists(const struct net_assigned *of, struct err *err)
{
	_cleanup_(nl_socket_freep) struct nl_sock *socket = nl_socket_alloc();
	_cleanup_(nl_addr_putp) struct nl_addr *subnet = subnet_of(of);
	_cleanup_(nl_cache_putp) struct nl_cache *routes = NULL;
	int r = socket && subnet ? nl_connect(socket, NETLINK_ROUTE) : -NLE_NOMEM;

	if (r == 0)
		r = rtnl_route_alloc_cache(socket, of->ip.family, 0, &routes);
	if (r < 0)
		return err_set(err, -EIO, "cannot read the routes: %s", nl_geterror(r));
	for (struct nl_object *o = nl_cache_get_first(routes); o; o = nl_cache_get_next(o))
		if (nl_addr_cmp(rtnl_route_get_dst((struct rtnl_route *)o), subnet) == 0)
			return 1;
	return 0;
}

static int add_route(struct nl_sock *socket, const struct net_assigned *of)
{
	_cleanup_(nl_addr_putp) struct nl_addr *subnet = subnet_of(of);
	_cleanup_(nl_addr_putp) struct nl_addr *source =
		nl_addr_build(of->ip.family, of->ip.bytes, net_ip_size(&of->ip));
	_cleanup_(rtnl_route_putp) struct rtnl_route *route = rtnl_route_alloc();
	struct rtnl_nexthop *hop = subnet && source && route ? rtnl_route_nh_alloc() : NULL;

	if (!hop)
		return -NLE_NOMEM;
	rtnl_route_nh_set_ifindex(hop, (int)of->ifindex);
	rtnl_route_add_nexthop(route, hop); /* the route owns it now */
	rtnl_route_set_protocol(route, RTPROT_KERNEL);
	(void)rtnl_route_set_dst(route, subnet); /* these two fail only for another family */
	if (of->ip.family == AF_INET)
		(void)rtnl_route_set_pref_src(route, source);
	else
		rtnl_route_set_priority(route, KERNEL_METRIC_IP6);
	return rtnl_route_add(socket, route, NLM_F_CREATE | NLM_F_EXCL);
}

int net_subnet_route_add(const struct net_assigned *of, struct err *err)
{
	_cleanup_(nl_socket_freep) struct nl_sock *socket = nl_socket_alloc();
	int r = socket ? nl_connect(socket, NETLINK_ROUTE) ?: add_route(socket, of) : -NLE_NOMEM;
	char text[NET_IP_TEXT];

	if (r < 0 && r != -NLE_EXIST)
		return err_set(err, -EHOSTUNREACH,
			       "the route to the subnet of %s is gone and cannot be added: %s",
			       net_ip_text(&of->ip, text), nl_geterror(r));
	return 0;
}

/* These addresses are reserved for documentation, so only a default route leads there. */
bool net_has_default_route(const struct net_ip *ip)
{
	struct sockaddr_in far = { .sin_family = AF_INET, .sin_port = htons(9) };
	struct sockaddr_in6 far6 = { .sin6_family = AF_INET6, .sin6_port = htons(9) };
	_cleanup_close_ int fd = socket(ip->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	(void)inet_pton(AF_INET, "203.0.113.254", &far.sin_addr);
	(void)inet_pton(AF_INET6, "2001:db8:ffff::fe", &far6.sin6_addr);
	if (ip->family == AF_INET)
		return connect(fd, (struct sockaddr *)&far, sizeof far) == 0;
	return connect(fd, (struct sockaddr *)&far6, sizeof far6) == 0;
}
