#include "network/net/tunnel.h"

#include <arpa/inet.h>
#include <net/ethernet.h>
#include <net/if.h>
#include <netlink/route/link/vxlan.h>
#include <netlink/route/neighbour.h>

#include "base/buf.h"
#include "base/infrastructure.h"
#include "network/net/netlink.h"

#define OVERHEAD_BYTES 50 /* IPv4, UDP, VXLAN, Ethernet */
#define VNI_COUNT      (1u << 24)

static void rtnl_link_putp(struct rtnl_link **link)
{
	rtnl_link_put(*link);
}

static void rtnl_neigh_putp(struct rtnl_neigh **neighbour)
{
	rtnl_neigh_put(*neighbour);
}

static struct nl_addr *ip_of(uint32_t address)
{
	return nl_addr_build(AF_INET, &(uint32_t){ htonl(address) }, sizeof address);
}

static struct nl_addr *mac_of(uint32_t address)
{
	uint8_t mac[ETH_ALEN] = { 2, 0 }; /* locally administered */

	memcpy(mac + 2, &(uint32_t){ htonl(address) }, sizeof address);
	return nl_addr_build(AF_LLC, mac, sizeof mac);
}

/* NULL: there is none. */
static struct rtnl_link *find(struct nl_sock *socket, unsigned link)
{
	struct rtnl_link *found = NULL;
	char name[IF_NAMESIZE];

	text_printf(name, sizeof name, TUNNEL_PREFIX "%u", link);
	return rtnl_link_get_kernel(socket, 0, name, &found) == 0 ? found : NULL;
}

static uint32_t vni_of(const struct tunnel *tunnel)
{
	return (tunnel->cluster_id * LINKS_MAX + tunnel->link) % VNI_COUNT;
}

static bool fits(struct rtnl_link *link, const struct tunnel *tunnel)
{
	_cleanup_(nl_addr_putp) struct nl_addr *mac = mac_of(tunnel->own);
	uint32_t vni = 0;

	return rtnl_link_is_vxlan(link) && rtnl_link_vxlan_get_id(link, &vni) == 0 && vni == vni_of(tunnel) &&
	       nl_addr_cmp(rtnl_link_get_addr(link), mac) == 0;
}

static int create(struct nl_sock *socket, const struct tunnel *tunnel)
{
	_cleanup_(nl_addr_putp) struct nl_addr *local = ip_of(tunnel->own), *mac = mac_of(tunnel->own);
	_cleanup_(rtnl_link_putp) struct rtnl_link *link = rtnl_link_vxlan_alloc();
	char name[IF_NAMESIZE];

	if (!local || !mac || !link)
		return -NLE_NOMEM;
	text_printf(name, sizeof name, TUNNEL_PREFIX "%u", tunnel->link);
	rtnl_link_set_name(link, name);
	rtnl_link_set_addr(link, mac);
	return rtnl_link_vxlan_set_id(link, vni_of(tunnel)) ?: rtnl_link_vxlan_set_local(link, local) ?:
	       rtnl_link_vxlan_set_port(link, TUNNEL_PORT) ?: rtnl_link_vxlan_set_learning(link, 0) ?:
	       rtnl_link_add(socket, link, NLM_F_CREATE | NLM_F_EXCL);
}

static int bring_up(struct nl_sock *socket, struct rtnl_link *link, unsigned mtu)
{
	_cleanup_(rtnl_link_putp) struct rtnl_link *change = rtnl_link_alloc();

	if (!change)
		return -NLE_NOMEM;
	if ((rtnl_link_get_flags(link) & IFF_UP) && rtnl_link_get_mtu(link) == mtu)
		return 0;
	rtnl_link_set_mtu(change, mtu);
	rtnl_link_set_flags(change, IFF_UP);
	return rtnl_link_change(socket, link, change, 0);
}

int tunnel_open(struct nl_sock *socket, const struct tunnel *tunnel)
{
	_cleanup_(rtnl_link_putp) struct rtnl_link *link = find(socket, tunnel->link);
	int r;

	if (!link || !fits(link, tunnel)) {
		rtnl_link_put(TAKE_PTR(link));
		tunnel_close(socket, tunnel->link);
		r = create(socket, tunnel);
		link = find(socket, tunnel->link);
		if (r < 0 || !link)
			return r ?: -NLE_NODEV;
	}
	return bring_up(socket, link, tunnel->adapter_mtu - OVERHEAD_BYTES) ?: rtnl_link_get_ifindex(link);
}

/* family AF_INET: the Ethernet address of the gateway.  AF_BRIDGE: where frames for that address go. */
static int add_entry(struct nl_sock *socket, int ifindex, uint32_t address, int family)
{
	_cleanup_(nl_addr_putp) struct nl_addr *ip = ip_of(address), *mac = mac_of(address);
	_cleanup_(rtnl_neigh_putp) struct rtnl_neigh *entry = rtnl_neigh_alloc();

	if (!ip || !mac || !entry || rtnl_neigh_set_dst(entry, ip) < 0)
		return -NLE_NOMEM;
	rtnl_neigh_set_family(entry, family);
	rtnl_neigh_set_ifindex(entry, ifindex);
	rtnl_neigh_set_lladdr(entry, mac);
	rtnl_neigh_set_state(entry, NUD_PERMANENT);
	rtnl_neigh_set_flags(entry, family == AF_BRIDGE ? NTF_SELF : 0);
	return rtnl_neigh_add(socket, entry, NLM_F_CREATE | NLM_F_REPLACE);
}

int tunnel_add_peer(struct nl_sock *socket, int ifindex, uint32_t address)
{
	return add_entry(socket, ifindex, address, AF_BRIDGE) ?: add_entry(socket, ifindex, address, AF_INET);
}

void tunnel_close(struct nl_sock *socket, unsigned link)
{
	_cleanup_(rtnl_link_putp) struct rtnl_link *found = find(socket, link);

	if (found)
		(void)rtnl_link_delete(socket, found); /* if it stays, no route uses it */
}
