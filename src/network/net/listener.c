/* Without libnl, because libdsdev needs it. */
#include "network/net/listener.h"

#include <ifaddrs.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <string.h>

#include "base/macros.h"

/* The kernel looks up the socket that a packet would reach.  For UDP it swaps the two ends. */
static bool finds_listener(uint8_t protocol, const struct net_ip *ip, int port)
{
	_cleanup_close_ int fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
	struct {
		struct nlmsghdr header;
		struct inet_diag_req_v2 body;
	} request = { { sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST },
		      { (uint8_t)ip->family, protocol,
			.id.idiag_cookie = { INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE } } };
	struct {
		struct nlmsghdr header;
		struct inet_diag_msg body;
	} reply;
	struct inet_diag_sockid *id = &request.body.id;
	bool is_udp = protocol == IPPROTO_UDP;

	*(is_udp ? &id->idiag_dport : &id->idiag_sport) = htons((uint16_t)port);
	memcpy(is_udp ? id->idiag_dst : id->idiag_src, ip->bytes, net_ip_size(ip));
	if (fd < 0 || send(fd, &request, sizeof request, 0) < 0 ||
	    recv(fd, &reply, sizeof reply, MSG_DONTWAIT) != sizeof reply ||
	    reply.header.nlmsg_type != SOCK_DIAG_BY_FAMILY)
		return false;
	if (reply.body.idiag_family == ip->family)
		return memcmp(reply.body.id.idiag_src, ip->bytes, net_ip_size(ip)) == 0;
	return memcmp(&reply.body.id.idiag_src[3], ip->bytes, net_ip_size(ip)) == 0; /* ::ffff:a.b.c.d */
}

bool net_has_listener_on(const struct net_ip *ip, int port)
{
	return finds_listener(IPPROTO_TCP, ip, port) || finds_listener(IPPROTO_UDP, ip, port);
}

/* bind() cannot tell, if ip_nonlocal_bind is on. */
bool net_ip_is_local(const struct net_ip *ip)
{
	struct ifaddrs *all = NULL;
	bool is_local = false;

	(void)getifaddrs(&all); /* after an error the list is empty */
	for (const struct ifaddrs *a = all; a && !is_local; a = a->ifa_next)
		if (a->ifa_addr && a->ifa_addr->sa_family == ip->family) {
			struct net_ip own;

			net_ip_from_sockaddr(a->ifa_addr, &own);
			is_local = net_ip_equal(&own, ip);
		}
	freeifaddrs(all);
	return is_local;
}
