#include "network/net/move.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <netlink/netlink.h>
#include <netlink/route/addr.h>
#include <netlink/route/link.h>
#include <netlink/route/nexthop.h>
#include <netlink/route/route.h>

#include "network/net/announce.h"
#include "network/net/metric.h"

#define ANNOUNCED_MAX 256               /* addresses of one interface */

struct move {
	struct nl_sock  *socket;
	struct nl_cache *addresses, *routes;
	struct net_lost_routes *lost;
	int              from, to;      /* interface indexes */
};

static void move_done(struct move *m)
{
	nl_cache_free(m->addresses);
	nl_cache_free(m->routes);
	nl_socket_free(m->socket);
}

static int read_all(struct move *m, struct err *err)
{
	int r;

	m->socket = nl_socket_alloc();
	r = m->socket ? nl_connect(m->socket, NETLINK_ROUTE) : -NLE_NOMEM;
	if (r == 0)
		r = rtnl_addr_alloc_cache(m->socket, &m->addresses);
	if (r == 0)
		r = rtnl_route_alloc_cache(m->socket, AF_UNSPEC, 0, &m->routes);
	return r == 0 ? 0 : err_set(err, -EIO, "cannot read addresses and routes: %s", nl_geterror(r));
}

static bool is_to_move(const struct move *m, struct rtnl_addr *a)
{
	return rtnl_addr_get_ifindex(a) == m->from && rtnl_addr_get_local(a) && rtnl_addr_get_scope(a) != RT_SCOPE_LINK;
}

static int add_to_new(struct move *m, struct rtnl_addr *a, const struct net_if *to, struct err *err)
{
	struct rtnl_addr *copy = (struct rtnl_addr *)nl_object_clone((struct nl_object *)a);
	char text[64];
	int r;

	if (!copy)
		return err_set(err, -ENOMEM, "no memory for an address");
	rtnl_addr_set_ifindex(copy, m->to);
	rtnl_addr_set_label(copy, to->name);            /* the old label may name the old interface */
	if (rtnl_addr_get_family(a) == AF_INET6)
		rtnl_addr_set_flags(copy, IFA_F_NODAD);
	r = metric_add_address(m->socket, copy, NLM_F_REPLACE, rtnl_addr_get_flags(a) & IFA_F_NOPREFIXROUTE ? metric_of_address(a) : 0);
	rtnl_addr_put(copy);
	return r < 0 ? err_set(err, -EIO, "cannot add %s to %s: %s", nl_addr2str(rtnl_addr_get_local(a), text, sizeof text), to->name,
			       nl_geterror(r)) : 0;
}

/* False: no hop of the route uses the old interface.  The kernel refuses a route with the flags that it sets for a link without carrier. */
static bool redirect(const struct move *m, struct rtnl_route *route)
{
	bool found = false;

	rtnl_route_unset_flags(route, RTNH_COMPARE_MASK);
	for (int i = 0; i < rtnl_route_get_nnexthops(route); i++) {
		struct rtnl_nexthop *hop = rtnl_route_nexthop_n(route, i);

		rtnl_route_nh_unset_flags(hop, RTNH_COMPARE_MASK);
		if (rtnl_route_nh_get_ifindex(hop) == m->from) {
			rtnl_route_nh_set_ifindex(hop, m->to);
			found = true;
		}
	}
	return found;
}

static bool uses(struct rtnl_route *route, int ifindex)
{
	for (int i = 0; i < rtnl_route_get_nnexthops(route); i++)
		if (rtnl_route_nh_get_ifindex(rtnl_route_nexthop_n(route, i)) == ifindex)
			return true;
	return false;
}

static void keep_lost(struct net_lost_routes *lost, struct rtnl_route *route)
{
	lost->v = xrealloc(lost->v, (lost->n + 1) * sizeof(struct rtnl_route *));
	lost->v[lost->n++] = route;
}

/* Takes the route, and keeps it if the kernel refuses it. */
static int add_route(struct move *m, struct rtnl_route *route, int flags, struct err *err)
{
	int r = rtnl_route_add(m->socket, route, NLM_F_CREATE | flags);
	struct nl_addr *to = rtnl_route_get_dst(route);
	char text[64];

	if (r == 0 || r == -NLE_EXIST) {
		rtnl_route_put(route);
		return 0;
	}
	keep_lost(m->lost, route);
	return err_set(err, -EIO, "cannot move the route to %s: %s", nl_addr_get_prefixlen(to) ? nl_addr2str(to, text, sizeof text) : "default",
		       nl_geterror(r));
}

/* A route that somebody has added meanwhile stays as it is. */
static int add_lost_routes(struct move *m, struct err *err)
{
	struct net_lost_routes old = *m->lost;
	int r = 0;

	*m->lost = (struct net_lost_routes) { 0 };
	for (size_t i = 0; i < old.n; i++)
		if (redirect(m, old.v[i]) || uses(old.v[i], m->to))
			r = add_route(m, old.v[i], NLM_F_EXCL, err) ?: r;
		else
			keep_lost(m->lost, old.v[i]);
	free(old.v);
	return r;
}

/* direct: those without a gateway.  The kernel makes the routes to the subnets by itself. */
static int move_routes(struct move *m, bool direct, struct err *err)
{
	int r = 0;

	for (struct nl_object *o = nl_cache_get_first(m->routes); o; o = nl_cache_get_next(o)) {
		struct rtnl_route *route = (struct rtnl_route *)o, *copy;

		if (rtnl_route_get_protocol(route) == RTPROT_KERNEL || rtnl_route_get_table(route) == RT_TABLE_LOCAL ||
		    !uses(route, m->from) || direct != !rtnl_route_nh_get_gateway(rtnl_route_nexthop_n(route, 0)))
			continue;
		copy = (struct rtnl_route *)nl_object_clone(o);
		if (!copy)
			return err_set(err, -ENOMEM, "no memory for a route");
		(void)redirect(m, copy);
		(void)rtnl_route_delete(m->socket, route, 0);   /* it may be gone with its source address */
		r = add_route(m, copy, NLM_F_REPLACE, err) ?: r;
	}
	return r;
}

/* An address that the new interface refuses stays on the old one. */
static int move_addresses(struct move *m, const struct net_if *to, struct err *err)
{
	int r = 0;

	for (struct nl_object *o = nl_cache_get_first(m->addresses); o; o = nl_cache_get_next(o)) {
		int one = is_to_move(m, (struct rtnl_addr *)o) ? add_to_new(m, (struct rtnl_addr *)o, to, err) : 1;

		if (one == 0)
			nl_object_mark(o);
		r = one < 0 ? one : r;
	}
	for (struct nl_object *o = nl_cache_get_first(m->addresses); o; o = nl_cache_get_next(o))
		if (nl_object_is_marked(o))
			(void)rtnl_addr_delete(m->socket, (struct rtnl_addr *)o, 0);
	return r;
}

int net_move(const char *from, const char *to, struct net_lost_routes *lost, struct err *err)
{
	_cleanup_(move_done) struct move m = { .lost = lost };
	_cleanup_(net_freep) struct net *net = NULL;
	const struct net_if *old, *new;
	int r = net_new(&net, err);

	if (r < 0)
		return r;
	old = net_if_named(net, from);
	new = net_if_named(net, to);
	if (!old || !new)
		return err_set(err, -ENODEV, "there is no interface %s", old ? to : from);
	m.from = (int)old->index;
	m.to = (int)new->index;
	r = read_all(&m, err);
	if (r < 0)
		return r;
	/* The first error is reported: it is the cause of the others.  A gateway may need a direct route. */
	r = move_addresses(&m, new, err);
	r = add_lost_routes(&m, r ? NULL : err) ?: r;
	r = move_routes(&m, true, r ? NULL : err) ?: r;
	return move_routes(&m, false, r ? NULL : err) ?: r;
}

void net_announce(const char *name)
{
	_cleanup_free_ struct announce_target *targets = xcalloc(ANNOUNCED_MAX, sizeof *targets);
	_cleanup_(announce_freep) struct announce *announce = NULL;
	_cleanup_(net_freep) struct net *net = NULL;
	const struct net_if *on;
	size_t n = 0;

	on = net_new(&net, NULL) == 0 ? net_if_named(net, name) : NULL;
	for (size_t i = 0; on && i < net_address_count(net) && n < ANNOUNCED_MAX; i++)
		if (net_address_at(net, i)->ifindex == on->index)
			targets[n++] = (struct announce_target) { .ip = net_address_at(net, i)->ip, .on = *on };
	if (n && announce_new(targets, n, &announce, NULL) == 0)
		announce_send(announce);
}
