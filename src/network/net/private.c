#include "network/net/private.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netlink/route/addr.h>
#include <netlink/route/nexthop.h>
#include <netlink/route/route.h>
#include <stdio.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/paths.h"
#include "network/net/addr.h"
#include "network/net/netlink.h"

static void rtnl_addr_putp(struct rtnl_addr **a) { rtnl_addr_put(*a); }

/* ---- numbers ---- */

uint32_t private_host(uint32_t network, uint32_t node) { return network + (193u << 8) + node; }

uint32_t private_pair(uint32_t network, uint32_t node, uint32_t other)
{
	uint32_t low = MIN(node, other), high = MAX(node, other);

	return network + (194u << 8) + 4 * ((high - 1) * (high - 2) / 2 + low - 1) + (node == low ? 1 : 2);
}

bool private_has(uint32_t network, const struct net_ip *ip)
{
	uint32_t host;

	memcpy(&host, ip->bytes, sizeof host);
	return ip->family == AF_INET && ntohl(host) > private_host(network, 0) && ntohl(host) - network <= UINT16_MAX;
}

/* ---- the kernel ---- */

static struct net_ip ip_of(uint32_t host)
{
	struct net_ip ip = { .family = AF_INET };
	uint32_t net = htonl(host);

	memcpy(ip.bytes, &net, sizeof net);
	return ip;
}

static struct nl_addr *address(uint32_t host)
{
	uint32_t net = htonl(host);
	struct nl_addr *a = nl_addr_build(AF_INET, &net, sizeof net);

	if (a)
		nl_addr_set_prefixlen(a, 32);
	return a;
}

/* An address of this node. */
static int change_own(struct nl_sock *socket, uint32_t host, bool add)
{
	_cleanup_(nl_addr_putp) struct nl_addr *local = address(host);
	_cleanup_(rtnl_addr_putp) struct rtnl_addr *a = rtnl_addr_alloc();

	if (!local || !a || rtnl_addr_set_local(a, local) < 0)
		return -NLE_NOMEM;
	rtnl_addr_set_ifindex(a, (int)if_nametoindex("lo"));
	return add ? rtnl_addr_add(socket, a, NLM_F_REPLACE) : rtnl_addr_delete(socket, a, 0);
}

/* The route to an address of another node.  own: the source address of connections to it. */
static int change_route(struct nl_sock *socket, const struct net *net, uint32_t to, uint32_t own, const struct private_peer *peer, bool add)
{
	const struct net_ip from = ip_of(peer->from);
	const struct net_assigned *on = net_find(net, &from);
	_cleanup_(nl_addr_putp) struct nl_addr *dst = address(to), *src = address(own), *via = address(peer->via);
	_cleanup_(rtnl_route_putp) struct rtnl_route *route = rtnl_route_alloc();
	struct rtnl_nexthop *hop = rtnl_route_nh_alloc();

	if (!dst || !src || !via || !route || !hop)
		return -NLE_NOMEM;
	if (!on)                                        /* the link has lost its address; the next report of the links knows */
		return 0;
	rtnl_route_nh_set_ifindex(hop, (int)on->ifindex);
	rtnl_route_nh_set_gateway(hop, via);
	rtnl_route_add_nexthop(route, hop);             /* the route owns it now */
	(void)rtnl_route_set_dst(route, dst);
	(void)rtnl_route_set_pref_src(route, src);
	rtnl_route_set_protocol(route, RTPROT_STATIC);
	rtnl_route_set_scope(route, RT_SCOPE_UNIVERSE);
	return add ? rtnl_route_add(socket, route, NLM_F_CREATE | NLM_F_REPLACE) : rtnl_route_delete(socket, route, 0);
}

static const struct private_peer *find(const struct private_net *net, uint32_t node)
{
	for (size_t i = 0; i < net->n; i++)
		if (net->peer[i].node == node)
			return &net->peer[i];
	return NULL;
}

static void remove_old(struct nl_sock *socket, const struct net *net, const struct private_net *old, const struct private_net *want)
{
	for (size_t i = 0; i < old->n; i++) {
		const struct private_peer *peer = &old->peer[i], *now = find(want, peer->node);

		if (now && now->host == peer->host)
			continue;
		(void)change_route(socket, net, peer->host, old->host, peer, false);
		(void)change_route(socket, net, peer->pair, peer->own_pair, peer, false);
		(void)change_own(socket, peer->own_pair, false);
	}
	if (old->host && old->host != want->host)
		(void)change_own(socket, old->host, false);
}

static int add_new(struct nl_sock *socket, const struct net *net, const struct private_net *want)
{
	int r = want->host ? change_own(socket, want->host, true) : 0;

	for (size_t i = 0; i < want->n && r == 0; i++) {
		const struct private_peer *peer = &want->peer[i];

		r = change_own(socket, peer->own_pair, true);
		if (r == 0 && peer->via)
			r = change_route(socket, net, peer->host, want->host, peer, true);
		if (r == 0 && peer->via)
			r = change_route(socket, net, peer->pair, peer->own_pair, peer, true);
	}
	return r;
}

/* Does another network of this node contain the address? */
static int check_free(const struct net *net, uint32_t host, struct err *err)
{
	const struct net_ip ip = ip_of(host);
	const struct net_if *on;
	char text[NET_IP_TEXT];
	unsigned prefix;

	if (net_choose(net, &ip, NULL, &on, &prefix, NULL) < 0)
		return 0;
	return err_set(err, -EADDRINUSE, "the private address %s is on the network of %s; choose another one: cluster set -p private_netaddr=NETWORK",
		       net_ip_text(&ip, text), on->name);
}

/* ---- names ---- */

static void write_line(struct buf *b, uint32_t host, const char *name)
{
	struct in_addr a = { htonl(host) };
	char text[INET_ADDRSTRLEN];

	if (*name)
		buf_printf(b, "%s %s\n", inet_ntop(AF_INET, &a, text, sizeof text), name);
}

/* The pairwise address comes first, as documented. */
static int write_hosts(const struct private_net *want, struct err *err)
{
	_cleanup_free_ char *path = xstrdup(path_state(PRIVATE_HOSTS));
	_cleanup_(buf_done) struct buf text = { 0 };

	write_line(&text, want->host, want->name);
	for (size_t i = 0; i < want->n; i++) {
		write_line(&text, want->peer[i].pair, want->peer[i].name);
		write_line(&text, want->peer[i].host, want->peer[i].name);
	}
	return file_replace(path, text.len ? text.s : "", err);
}

int private_apply(const struct private_net *old, const struct private_net *want, struct err *err)
{
	_cleanup_(nl_socket_freep) struct nl_sock *socket = nl_socket_alloc();
	_cleanup_(net_freep) struct net *net = NULL;
	int r = net_new(&net, err);

	if (r == 0 && want->host)
		r = check_free(net, want->host, err);
	if (r < 0)
		return r;
	r = socket ? nl_connect(socket, NETLINK_ROUTE) : -NLE_NOMEM;
	if (r < 0)
		return err_set(err, -EIO, "cannot open a netlink socket: %s", nl_geterror(r));
	remove_old(socket, net, old, want);
	r = add_new(socket, net, want);
	return r < 0 ? err_set(err, -EIO, "cannot set the private addresses: %s", nl_geterror(r)) : write_hosts(want, err);
}

/* The source address that the kernel chooses shows both the route and our own address.  No packet is sent. */
static bool has_source(uint32_t to, uint32_t source)
{
	_cleanup_close_ int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct sockaddr_in a = { .sin_family = AF_INET, .sin_port = htons(9), .sin_addr = { htonl(to) } };
	socklen_t size = sizeof a;

	return fd >= 0 && connect(fd, (struct sockaddr *)&a, size) == 0 && getsockname(fd, (struct sockaddr *)&a, &size) == 0 &&
	       ntohl(a.sin_addr.s_addr) == source;
}

bool private_is_in_force(const struct private_net *want)
{
	for (size_t i = 0; i < want->n; i++) {
		const struct private_peer *peer = &want->peer[i];

		if (peer->via && !(has_source(peer->host, want->host) && has_source(peer->pair, peer->own_pair)))
			return false;
	}
	return !want->host || has_source(want->host, want->host);
}
