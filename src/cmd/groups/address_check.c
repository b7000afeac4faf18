#include "cmd/groups/address_check.h"

#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>

#include "network/net/ip.h"

static bool is_adapter(const struct ifaddrs *a, int family)
{
	return a->ifa_addr && a->ifa_netmask && a->ifa_addr->sa_family == family && a->ifa_flags & IFF_UP &&
	       !(a->ifa_flags & IFF_LOOPBACK);
}

static bool is_on_subnet(const struct net_ip *ip, const struct net_ip *own, const struct net_ip *mask)
{
	for (size_t i = 0; i < net_ip_size(ip); i++)
		if ((ip->bytes[i] ^ own->bytes[i]) & mask->bytes[i])
			return false;
	return true;
}

/* 1: an adapter is on its subnet. */
static int check_ip(const struct net_ip *ip, const struct ifaddrs *adapters, struct err *err)
{
	char text[NET_IP_TEXT];
	bool has_subnet = false;

	for (const struct ifaddrs *a = adapters; a; a = a->ifa_next) {
		struct net_ip own, mask;

		if (!is_adapter(a, ip->family))
			continue;
		net_ip_from_sockaddr(a->ifa_addr, &own);
		net_ip_from_sockaddr(a->ifa_netmask, &mask);
		if (net_ip_equal(ip, &own))
			return err_set(err, -EADDRINUSE,
				       "%s is already up on %s of this node: choose a free address",
				       net_ip_text(ip, text), a->ifa_name);
		has_subnet |= is_on_subnet(ip, &own, &mask);
	}
	return has_subnet;
}

int address_check(const char *name, bool runs_here, struct err *err)
{
	struct ifaddrs *adapters;
	struct addrinfo *list;
	bool has_subnet = false;
	int r = getaddrinfo(name, NULL, &(struct addrinfo){ .ai_socktype = SOCK_STREAM }, &list);

	if (r != 0)
		return err_set(err, -ENOENT, "host name %s has no address: %s", name, gai_strerror(r));
	if (getifaddrs(&adapters) < 0) {
		r = err_set(err, -errno, "cannot read the addresses of this node: %s", strerror(errno));
		freeaddrinfo(list);
		return r;
	}
	for (const struct addrinfo *ai = list; ai && r >= 0; ai = ai->ai_next) {
		struct net_ip ip;

		net_ip_from_sockaddr(ai->ai_addr, &ip);
		r = check_ip(&ip, adapters, err);
		has_subnet |= r > 0;
	}
	freeifaddrs(adapters);
	freeaddrinfo(list);
	if (r >= 0 && runs_here && !has_subnet)
		return err_set(err, -ENODEV, "no interface that is up is on the subnet of %s", name);
	return MIN(r, 0);
}
