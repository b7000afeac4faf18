#include "network/net/ip.h"

#include <arpa/inet.h>
#include <ifaddrs.h>

#include "base/macros.h"

size_t net_ip_size(const struct net_ip *ip)
{
	return ip->family == AF_INET ? 4 : 16;
}

bool net_ip_equal(const struct net_ip *a, const struct net_ip *b)
{
	return a->family == b->family && memcmp(a->bytes, b->bytes, net_ip_size(a)) == 0;
}

bool net_ip_parse(const char *text, struct net_ip *ret)
{
	struct net_ip ip = { .family = strchr(text, ':') ? AF_INET6 : AF_INET };

	if (inet_pton(ip.family, text, ip.bytes) != 1)
		return false;
	*ret = ip;
	return true;
}

const char *net_ip_text(const struct net_ip *ip, char ret[NET_IP_TEXT])
{
	if (!inet_ntop(ip->family, ip->bytes, ret, NET_IP_TEXT))
		strcpy(ret, "?");
	return ret;
}

void net_ip_from_sockaddr(const struct sockaddr *sa, struct net_ip *ret)
{
	*ret = (struct net_ip) { .family = sa->sa_family };
	if (sa->sa_family == AF_INET)
		memcpy(ret->bytes, &((const struct sockaddr_in *)(const void *)sa)->sin_addr, 4);
	else
		memcpy(ret->bytes, &((const struct sockaddr_in6 *)(const void *)sa)->sin6_addr, 16);
}

struct net_ip net_ip_from_words(const uint32_t word[4])
{
	bool is_ip4 = !word[0] && !word[1] && word[2] == htonl(0xffff);
	struct net_ip ip = { .family = is_ip4 ? AF_INET : AF_INET6 };

	memcpy(ip.bytes, is_ip4 ? &word[3] : word, net_ip_size(&ip));
	return ip;
}

/* Does not use bind(2): it succeeds for any address if net.ipv4.ip_nonlocal_bind is set, which is common in clusters. */
bool net_ip_is_on(const struct net_ip *ip, const char *interface)
{
	struct ifaddrs *list;
	bool found = false;

	if (getifaddrs(&list) < 0)
		return false;
	for (const struct ifaddrs *i = list; i && !found; i = i->ifa_next) {
		struct net_ip have;

		if (!i->ifa_addr || i->ifa_addr->sa_family != ip->family || strcmp(i->ifa_name, interface) != 0)
			continue;
		net_ip_from_sockaddr(i->ifa_addr, &have);
		found = net_ip_equal(&have, ip);
	}
	freeifaddrs(list);
	return found;
}

uint16_t net_checksum(const void *data, size_t size)
{
	uint32_t sum = 0;
	uint16_t word;

	for (size_t i = 0; i < size; i += sizeof word) {
		memcpy(&word, (const char *)data + i, sizeof word);
		sum += word;
	}
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	return (uint16_t)~sum;
}
