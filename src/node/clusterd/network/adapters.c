#include "node/clusterd/network/adapters.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netlink/route/addr.h>
#include <stdio.h>

#include "base/buf.h"
#include "network/net/netlink.h"

/* NULL: it is not an address of the interconnect. */
static const struct private_address *find_private(const struct adapter_scan *scan, const struct nl_addr *addr)
{
	for (size_t i = 0; i < scan->private_count; i++)
		if (scan->private[i].family == nl_addr_get_family(addr) &&
		    scan->private[i].len == nl_addr_get_len(addr) &&
		    memcmp(scan->private[i].raw, nl_addr_get_binary_addr(addr), scan->private[i].len) == 0)
			return &scan->private[i];
	return NULL;
}

/* A public adapter has a global address, and no address of a private link. */
static bool is_public(const struct adapter_scan *scan, struct nl_cache *addrs, int index)
{
	bool global = false;

	for (struct nl_object *o = nl_cache_get_first(addrs); o; o = nl_cache_get_next(o)) {
		struct rtnl_addr *a = (struct rtnl_addr *)o;
		const struct private_address *private;

		if (rtnl_addr_get_ifindex(a) != index || !rtnl_addr_get_local(a))
			continue;
		private = find_private(scan, rtnl_addr_get_local(a));
		if (private && !private->is_public)
			return false;
		global |= rtnl_addr_get_scope(a) == RT_SCOPE_UNIVERSE;
	}
	return global;
}

/* Containers and virtual machines of this node have networks of their own, which no client uses: bridges
 * without a real adapter, tunnels, dummies. */
static bool is_virtual(struct rtnl_link *link)
{
	static const char *const types[] = { "veth", "tun", "dummy", "wireguard" };
	const char *type = rtnl_link_get_type(link);

	return type && IS_ONE_OF(type, types);
}

static bool is_inside(struct nl_cache *links, struct rtnl_link *link)
{
	const char *type = rtnl_link_get_type(link);

	if (!type || !streq(type, "bridge"))
		return type && !streq(type, "veth") &&
		       is_virtual(link); /* the only adapter of a container is a veth */
	for (struct nl_object *o = nl_cache_get_first(links); o; o = nl_cache_get_next(o))
		if (rtnl_link_get_master((struct rtnl_link *)o) == rtnl_link_get_ifindex(link) &&
		    !is_virtual((struct rtnl_link *)o))
			return false;
	return true;
}

/* Its first address, which is its own: those that move with services come later. */
static void read_address(struct nl_cache *addrs, int index, char *ret, size_t size)
{
	for (struct nl_object *o = nl_cache_get_first(addrs); o; o = nl_cache_get_next(o)) {
		const struct nl_addr *local = rtnl_addr_get_local((struct rtnl_addr *)o);

		if (rtnl_addr_get_ifindex((struct rtnl_addr *)o) != index || !local ||
		    rtnl_addr_get_scope((struct rtnl_addr *)o) != RT_SCOPE_UNIVERSE)
			continue;
		(void)inet_ntop(nl_addr_get_family(local), nl_addr_get_binary_addr(local), ret,
				(socklen_t)size);
		return;
	}
}

static int by_index(const void *a, const void *b)
{
	int x = rtnl_link_get_ifindex(*(struct rtnl_link *const *)a),
	    y = rtnl_link_get_ifindex(*(struct rtnl_link *const *)b);

	return (x > y) - (x < y);
}

static void collect_adapters(struct adapter_scan *scan, struct nl_cache *links, struct nl_cache *addrs)
{
	size_t n = (size_t)nl_cache_nitems(links), count = 0;
	_cleanup_free_ struct rtnl_link **found = xcalloc(n + 1, sizeof(struct rtnl_link *));

	for (struct nl_object *o = nl_cache_get_first(links); o && count < n; o = nl_cache_get_next(o)) {
		struct rtnl_link *link = (struct rtnl_link *)o;

		if (!(rtnl_link_get_flags(link) & IFF_LOOPBACK) && rtnl_link_get_name(link) &&
		    !is_inside(links, link) && is_public(scan, addrs, rtnl_link_get_ifindex(link)))
			found[count++] = link;
	}
	qsort(found, count, sizeof(struct rtnl_link *), by_index);
	scan->adapter_count = MIN(count, (size_t)NET_ADAPTERS_MAX);
	for (size_t i = 0; i < scan->adapter_count; i++) {
		struct adapter *a = &scan->adapters[i];

		*a = (struct adapter){ 0 };
		(void)snprintf(a->name, sizeof a->name, "%s", rtnl_link_get_name(found[i]));
		read_address(addrs, rtnl_link_get_ifindex(found[i]), a->address, sizeof a->address);
	}
}

static void collect_ports(struct adapter_scan *scan, struct nl_cache *links, struct nl_cache *addrs)
{
	memset(scan->ports, 0, sizeof scan->ports);
	for (struct nl_object *o = nl_cache_get_first(addrs); o; o = nl_cache_get_next(o)) {
		struct rtnl_addr *a = (struct rtnl_addr *)o;
		const struct private_address *private =
			rtnl_addr_get_local(a) ? find_private(scan, rtnl_addr_get_local(a)) : NULL;
		struct rtnl_link *adapter = private ? rtnl_link_get(links, rtnl_addr_get_ifindex(a)) : NULL;

		if (!adapter)
			continue;
		scan->ports[private->link] = (struct port){ !(rtnl_link_get_flags(adapter) & IFF_RUNNING),
							    rtnl_link_get_mtu(adapter) };
		rtnl_link_put(adapter);
	}
}

/* Only of bonds that still work: the failure of a whole bond is that of an adapter. */
static void collect_lost_ports(struct adapter_scan *scan, struct nl_cache *links)
{
	scan->lost_count = 0;
	for (struct nl_object *o = nl_cache_get_first(links); o; o = nl_cache_get_next(o)) {
		struct rtnl_link *port = (struct rtnl_link *)o, *bond;

		if (!streq(rtnl_link_get_slave_type(port) ?: "", "bond") ||
		    rtnl_link_get_flags(port) & IFF_RUNNING)
			continue;
		bond = rtnl_link_get(links, rtnl_link_get_master(port));
		if (bond && rtnl_link_get_flags(bond) & IFF_RUNNING && scan->lost_count < LOST_PORTS_MAX) {
			struct lost_port *lost = &scan->lost[scan->lost_count++];

			text_printf(lost->name, sizeof lost->name, "%s", rtnl_link_get_name(port));
			text_printf(lost->bond, sizeof lost->bond, "%s", rtnl_link_get_name(bond));
		}
		rtnl_link_put(bond);
	}
}

int adapter_scan_read(struct adapter_scan *scan)
{
	_cleanup_(nl_socket_freep) struct nl_sock *socket = nl_socket_alloc();
	_cleanup_(nl_cache_putp) struct nl_cache *links = NULL, *addrs = NULL;

	if (!socket)
		return -ENOMEM;
	if (nl_connect(socket, NETLINK_ROUTE) < 0 || rtnl_link_alloc_cache(socket, AF_UNSPEC, &links) < 0 ||
	    rtnl_addr_alloc_cache(socket, &addrs) < 0)
		return -EAGAIN;
	collect_adapters(scan, links, addrs);
	collect_ports(scan, links, addrs);
	collect_lost_ports(scan, links);
	return 0;
}

size_t adapter_scan_prepare(struct adapter_scan *scan, const json_t *table, uint32_t self)
{
	size_t links = 0;

	scan->private_count = 0;
	for (size_t link = 0; link < NET_LINKS_MAX; link++) {
		const char *text = net_link_address(table, self, link);
		struct private_address *a = &scan->private[scan->private_count];

		if (!text)
			continue;
		a->link = link;
		a->is_public = infra_link_is_public(table, link);
		a->family = strchr(text, ':') ? AF_INET6 : AF_INET;
		a->len = a->family == AF_INET6 ? 16 : 4;
		scan->private_count += inet_pton(a->family, text, a->raw) == 1;
		links = link + 1;
	}
	return links;
}
