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
#include "network/net/tunnel.h"

#define BARRIER_METRIC 4096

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

static bool is_behind_router(const struct net_assigned *own, uint32_t other)
{
	const struct net_ip ip = ip_of(other);

	return other && net_is_behind_router(&ip, own);
}

struct next_hop {
	int      ifindex;
	uint32_t via;
	bool     is_tunnel;
};

/* The route to an address of another node.  own: the source address of connections to it. */
static int add_route(struct nl_sock *socket, uint32_t to, uint32_t own, const struct next_hop *next)
{
	_cleanup_(nl_addr_putp) struct nl_addr *dst = address(to), *src = address(own), *via = address(next->via);
	_cleanup_(rtnl_route_putp) struct rtnl_route *route = rtnl_route_alloc();
	struct rtnl_nexthop *hop = rtnl_route_nh_alloc();

	if (!dst || !src || !via || !route || !hop)
		return -NLE_NOMEM;
	rtnl_route_nh_set_ifindex(hop, next->ifindex);
	rtnl_route_set_flags(route, next->is_tunnel ? RTNH_F_ONLINK : 0);
	rtnl_route_nh_set_gateway(hop, via);
	rtnl_route_add_nexthop(route, hop);             /* the route owns it now */
	(void)rtnl_route_set_dst(route, dst);
	(void)rtnl_route_set_pref_src(route, src);
	rtnl_route_set_protocol(route, RTPROT_STATIC);
	rtnl_route_set_scope(route, RT_SCOPE_UNIVERSE);
	return rtnl_route_add(socket, route, NLM_F_CREATE | NLM_F_REPLACE);
}

static void remove_route(struct nl_sock *socket, uint32_t to)
{
	_cleanup_(nl_addr_putp) struct nl_addr *dst = address(to);
	_cleanup_(rtnl_route_putp) struct rtnl_route *route = rtnl_route_alloc();

	if (!dst || !route || rtnl_route_set_dst(route, dst) < 0)
		return;
	rtnl_route_set_protocol(route, RTPROT_STATIC);
	rtnl_route_set_scope(route, RT_SCOPE_UNIVERSE);
	(void)rtnl_route_delete(socket, route, 0);      /* it may be gone already */
}

/* A route ends with its adapter.  This one then keeps the packets from taking the default route, to the public network. */
static int change_barrier(struct nl_sock *socket, uint32_t to, bool add)
{
	_cleanup_(nl_addr_putp) struct nl_addr *dst = address(to);
	_cleanup_(rtnl_route_putp) struct rtnl_route *route = rtnl_route_alloc();

	if (!dst || !route || rtnl_route_set_dst(route, dst) < 0)
		return -NLE_NOMEM;
	(void)rtnl_route_set_type(route, RTN_UNREACHABLE);
	rtnl_route_set_priority(route, BARRIER_METRIC);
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

static void remove_old(struct nl_sock *socket, const struct private_net *old, const struct private_net *want)
{
	for (size_t i = 0; i < old->n; i++) {
		const struct private_peer *peer = &old->peer[i], *now = find(want, peer->node);
		bool stays = now && now->host == peer->host;

		if (old->has_public_link && !(stays && want->has_public_link)) {
			(void)change_barrier(socket, peer->host, false);        /* it may be gone already */
			(void)change_barrier(socket, peer->pair, false);
		}
		if (stays)
			continue;
		remove_route(socket, peer->host);
		remove_route(socket, peer->pair);
		(void)change_own(socket, peer->own_pair, false);
	}
	if (old->host && old->host != want->host)
		(void)change_own(socket, old->host, false);
}

static int add_own(struct nl_sock *socket, const struct private_net *want)
{
	int r = want->host ? change_own(socket, want->host, true) : 0;

	for (size_t i = 0; i < want->n && r == 0; i++)
		r = change_own(socket, want->peer[i].own_pair, true);
	for (size_t i = 0; i < want->n && r == 0 && want->has_public_link; i++)
		r = change_barrier(socket, want->peer[i].host, true) ?: change_barrier(socket, want->peer[i].pair, true);
	return r;
}

/* Returns the index of the tunnel; 0: the link is not routed. */
static int open_tunnel(struct nl_sock *socket, const struct net *net, const struct private_net *want, unsigned link, const struct net_assigned *own)
{
	const struct net_if *adapter = net_if_find(net, own->ifindex);

	for (size_t i = 0; adapter && i < want->n; i++)
		if (is_behind_router(own, want->peer[i].on_link[link]))
			return tunnel_open(socket, &(struct tunnel) { link, want->cluster_id, want->on_link[link], adapter->mtu });
	return 0;
}

/* Sets the routes that use this link.  1: the link is routed. */
static int use_link(struct nl_sock *socket, const struct net *net, const struct private_net *want, unsigned link, struct err *err)
{
	const struct net_ip ip = ip_of(want->on_link[link]);
	const struct net_assigned *own = net_find(net, &ip);
	int tunnel = own ? open_tunnel(socket, net, want, link, own) : 0, r = 0;

	if (tunnel < 0)
		return err_set(err, -EIO, "cannot create the tunnel " TUNNEL_PREFIX "%u to the nodes in other subnets: %s; "
			       "it needs the kernel module "
			       "vxlan, and UDP port %d must be free", link, nl_geterror(tunnel), TUNNEL_PORT);
	for (size_t i = 0; own && i < want->n && r == 0; i++) {         /* no address: the next report of the links knows */
		const struct private_peer *peer = &want->peer[i];
		struct next_hop next = { (int)own->ifindex, peer->on_link[link], false };

		if (peer->link != (int)link)
			continue;
		if (tunnel) {
			next = (struct next_hop) { tunnel, next.via, true };
			r = tunnel_add_peer(socket, tunnel, next.via);
		}
		r = r ?: add_route(socket, peer->host, want->host, &next) ?: add_route(socket, peer->pair, peer->own_pair, &next);
	}
	if (r < 0)
		return err_set(err, -EIO, "cannot set the routes to the private addresses: %s", nl_geterror(r));
	return tunnel > 0;
}

/* A link that fails does not keep the others from their routes. */
static int use_links(struct nl_sock *socket, const struct net *net, const struct private_net *want, struct err *err)
{
	int routed = 0, failure = 0;

	for (unsigned link = 0; link < LINKS_MAX; link++) {
		int r = use_link(socket, net, want, link, failure ? NULL : err);

		failure = failure ?: MIN(r, 0);
		routed |= (r > 0) << link;
	}
	for (unsigned link = 0; link < LINKS_MAX && !failure; link++)
		if (!(routed >> link & 1))
			tunnel_close(socket, link);
	return failure ?: routed;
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

static int write_detours(const struct private_net *want, struct err *err)
{
	_cleanup_free_ char *path = xstrdup(path_state(PRIVATE_DETOURS));
	_cleanup_(buf_done) struct buf text = { 0 };

	if (*want->public_address)
		buf_printf(&text, "%s %s\n", want->public_address, want->name);
	for (size_t i = 0; i < want->n; i++)
		if (*want->peer[i].detour)
			buf_printf(&text, "%s %s\n", want->peer[i].detour, want->peer[i].name);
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
	remove_old(socket, old, want);
	r = add_own(socket, want);
	if (r < 0)
		return err_set(err, -EIO, "cannot set the private addresses: %s", nl_geterror(r));
	r = use_links(socket, net, want, err);
	return r < 0 ? r : write_hosts(want, err) ?: write_detours(want, err) ?: r;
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

		if (peer->link >= 0 && !(has_source(peer->host, want->host) && has_source(peer->pair, peer->own_pair)))
			return false;
	}
	return !want->host || has_source(want->host, want->host);
}
