/* A raw socket routes by the address of sendto(), not by the header, so the ping does not stay on this node.
 * It comes back with our own source address.  The IPv4 stack drops such a packet, so a packet socket gets it.
 */
#include "network/net/hairpin.h"

#include <arpa/inet.h>
#include <linux/filter.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <netinet/icmp6.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/ip_icmp.h>
#include <poll.h>
#include <sys/random.h>

#include "base/macros.h"

#define HOPS 16

union endpoint {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

/* ICMP and ICMPv6 have the same layout. */
struct echo {
	uint8_t type, code;
	uint16_t checksum;
	uint32_t token; /* identifier and sequence number */
};

/* A reserved address that only the default route covers.  It is in no packet. */
static union endpoint far_away(int family)
{
	if (family == AF_INET)
		return (union endpoint){ .v4 = { .sin_family = AF_INET, .sin_addr = { htonl(0xf0000001) } } };
	return (union endpoint){ .v6 = { .sin6_family = AF_INET6, .sin6_addr.s6_addr = { 1, [15] = 1 } } };
}

static bool send_ping4(int fd, const struct net_ip *ip, uint32_t token)
{
	union endpoint gateway = far_away(AF_INET);
	struct {
		struct iphdr head; /* the kernel fills in the source, the length and the checksum */
		struct echo echo;
	} ping = { { .version = 4, .ihl = 5, .ttl = HOPS, .protocol = IPPROTO_ICMP },
		   { .type = ICMP_ECHO, .token = token } };

	memcpy(&ping.head.daddr, ip->bytes, sizeof ping.head.daddr);
	ping.echo.checksum = net_checksum(&ping.echo, sizeof ping.echo);
	return sendto(fd, &ping, sizeof ping, 0, &gateway.any, sizeof gateway.v4) > 0;
}

static bool send_ping6(int fd, const struct net_ip *ip, uint32_t token)
{
	union endpoint gateway = far_away(AF_INET6), own;
	socklen_t size = sizeof own;
	struct {
		struct ip6_hdr head;
		struct echo echo;
	} ping = { .echo = { .type = ICMP6_ECHO_REQUEST, .token = token } };

	if (connect(fd, &gateway.any, size) < 0 || getsockname(fd, &own.any, &size) < 0)
		return false;
	ping.head.ip6_src = own.v6.sin6_addr;
	memcpy(&ping.head.ip6_dst, ip->bytes, sizeof ping.head.ip6_dst);
	/* For the moment the header has the same sum as the pseudo header of RFC 8200, 8.1. */
	ping.head.ip6_plen = htons(sizeof ping.echo);
	ping.head.ip6_hlim = IPPROTO_ICMPV6;
	ping.echo.checksum = net_checksum(&ping, sizeof ping);
	ping.head.ip6_vfc = 6 << 4;
	ping.head.ip6_nxt = IPPROTO_ICMPV6;
	ping.head.ip6_hlim = HOPS;
	return send(fd, &ping, sizeof ping, 0) > 0;
}

/* From now on only packets for this machine that have the token make the socket readable. */
static bool listen_for(int fd, int family, uint32_t token)
{
	size_t head = family == AF_INET ? sizeof(struct iphdr) : sizeof(struct ip6_hdr);
	struct sockaddr_ll all = { AF_PACKET,
				   .sll_protocol = htons(family == AF_INET ? ETH_P_IP : ETH_P_IPV6) };
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(head + offsetof(struct echo, token))),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ntohl(token), 0, 3),
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)(SKF_AD_OFF + SKF_AD_PKTTYPE)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, PACKET_HOST, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, 1),
		BPF_STMT(BPF_RET | BPF_K, 0),
	};
	struct sock_fprog filter = { .len = ARRAY_SIZE(code), .filter = code };

	return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) == 0 &&
	       bind(fd, (struct sockaddr *)&all, sizeof all) == 0;
}

enum hairpin hairpin_try(const struct net_ip *ip, int wait_ms)
{
	_cleanup_close_ int in = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	_cleanup_close_ int out = socket(ip->family, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_RAW);
	uint32_t token;

	if (in < 0 || out < 0 || getrandom(&token, sizeof token, 0) < 0 ||
	    !listen_for(in, ip->family, token) ||
	    !(ip->family == AF_INET ? send_ping4 : send_ping6)(out, ip, token))
		return HAIRPIN_NOT_SENT;
	return poll(&(struct pollfd){ in, POLLIN, 0 }, 1, wait_ms) > 0 ? HAIRPIN_BACK : HAIRPIN_LOST;
}
