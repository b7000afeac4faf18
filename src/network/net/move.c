#include "network/net/move.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <netlink/netlink.h>
#include <netlink/route/addr.h>
#include <netlink/route/link.h>
#include <netlink/route/nexthop.h>
#include <netlink/route/route.h>

#include "network/net/announce.h"

#define ANNOUNCED_MAX 256               /* addresses of one interface */

struct move {
	struct nl_sock  *socket;
	struct nl_cache *addresses, *routes;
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
	int r;

	if (!copy)
		return err_set(err, -ENOMEM, "no memory for an address");
	rtnl_addr_set_ifindex(copy, m->to);
	rtnl_addr_set_label(copy, to->name);            /* the old label may name the old interface */
	if (rtnl_addr_get_family(a) == AF_INET6)
		rtnl_addr_set_flags(copy, IFA_F_NODAD);
	r = rtnl_addr_add(m->socket, copy, NLM_F_REPLACE);
	rtnl_addr_put(copy);
	return r < 0 ? err_set(err, -EIO, "cannot add an address to %s: %s", to->name, nl_geterror(r)) : 0;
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

/* direct: those without a gateway.  The kernel makes the routes to the subnets by itself. */
static int move_routes(struct move *m, bool direct, struct err *err)
{
	int r = 0;

	for (struct nl_object *o = nl_cache_get_first(m->routes); o; o = nl_cache_get_next(o)) {
		struct rtnl_route *route = (struct rtnl_route *)o, *copy;
		char to[64];
		int one = 0;

		if (rtnl_route_get_protocol(route) == RTPROT_KERNEL || rtnl_route_get_table(route) == RT_TABLE_LOCAL ||
		    !rtnl_route_get_nnexthops(route) || direct != !rtnl_route_nh_get_gateway(rtnl_route_nexthop_n(route, 0)))
			continue;
		copy = (struct rtnl_route *)nl_object_clone(o);
		if (!copy)
			return err_set(err, -ENOMEM, "no memory for a route");
		if (redirect(m, copy)) {
			(void)rtnl_route_delete(m->socket, route, 0);   /* it may be gone with its source address */
			one = rtnl_route_add(m->socket, copy, NLM_F_CREATE | NLM_F_REPLACE);
		}
		rtnl_route_put(copy);
		if (one < 0)
			r = err_set(err, -EIO, "cannot move the route to %s: %s", nl_addr2str(rtnl_route_get_dst(route), to, sizeof to),
				    nl_geterror(one));
	}
	return r;
}

static void remove_from_old(struct move *m)
{
	for (struct nl_object *o = nl_cache_get_first(m->addresses); o; o = nl_cache_get_next(o))
		if (is_to_move(m, (struct rtnl_addr *)o))
			(void)rtnl_addr_delete(m->socket, (struct rtnl_addr *)o, 0);
}

int net_move(const char *from, const char *to, struct err *err)
{
	_cleanup_(move_done) struct move m = { 0 };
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
	for (struct nl_object *o = r == 0 ? nl_cache_get_first(m.addresses) : NULL; o && r == 0; o = nl_cache_get_next(o))
		if (is_to_move(&m, (struct rtnl_addr *)o))
			r = add_to_new(&m, (struct rtnl_addr *)o, new, err);
	if (r < 0)
		return r;
	remove_from_old(&m);
	r = move_routes(&m, true, err);         /* a gateway may need one of them */
	return move_routes(&m, false, err) ?: r;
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
