#include "network/net/segment.h"

#include <errno.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>

#include "base/macros.h"

#define TIME_TO_LIVE  64
#define SEGMENT_BYTES 1220 /* fits every link */

/* Some firewalls drop a SYN without the option for the size of a segment. */
struct tcp_header {
	struct tcphdr head;
	uint8_t option, length;
	uint16_t size;
};

static uint32_t sum_words(const void *data, size_t size)
{
	const uint8_t *bytes = data;
	uint32_t sum = 0;

	for (size_t i = 0; i < size; i += 2)
		sum += (uint32_t)(bytes[i] << 8 | bytes[i + 1]);
	return sum;
}

static struct tcp_header header_of(const struct segment *s)
{
	struct tcp_header h = { 0 };
	size_t size = net_ip_size(&s->to);
	uint32_t sum;

	if (s->flags & TH_SYN)
		h = (struct tcp_header){ .option = TCPOPT_MAXSEG,
					 .length = TCPOLEN_MAXSEG,
					 .size = htons(SEGMENT_BYTES) };
	h.head.th_sport = s->from_port;
	h.head.th_dport = s->to_port;
	h.head.th_seq = htonl(s->sequence);
	h.head.th_off = sizeof h / 4;
	h.head.th_flags = s->flags;
	h.head.th_win = htons(SEGMENT_BYTES);
	sum = sum_words(s->from.bytes, size) + sum_words(s->to.bytes, size) + IPPROTO_TCP + sizeof h +
	      sum_words(&h, sizeof h);
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	h.head.th_sum = htons((uint16_t)~sum);
	return h;
}

/* On a raw socket, msg_name names the neighbour, whatever the header says.  The routes do not see the source
 * in the header either, but rules may ask for it; so it is repeated in a control message. */
static bool send_packet(int fd, struct msghdr message, const struct cmsghdr *kind, const void *source,
			size_t size)
{
	alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(struct in6_pktinfo))] = { 0 };

	if (source) {
		struct cmsghdr head = *kind;

		head.cmsg_len = CMSG_LEN(size);
		memcpy(control, &head, sizeof head);
		memcpy(control + CMSG_LEN(0), source, size);
		message.msg_control = control;
		message.msg_controllen = CMSG_SPACE(size);
	}
	return sendmsg(fd, &message, 0) > 0;
}

static bool send_ip4(int fd, const struct segment *s, const struct net_ip *next)
{
	static const struct cmsghdr kind = { .cmsg_level = IPPROTO_IP, .cmsg_type = IP_PKTINFO };
	struct sockaddr_in to = { .sin_family = AF_INET };
	struct in_pktinfo source = { 0 };
	struct {
		struct iphdr ip;
		struct tcp_header tcp;
	} packet = { { .version = 4, .ihl = 5, .ttl = TIME_TO_LIVE, .protocol = IPPROTO_TCP }, header_of(s) };
	struct iovec data = { &packet, sizeof packet };
	struct msghdr message = {
		.msg_name = &to, .msg_namelen = sizeof to, .msg_iov = &data, .msg_iovlen = 1
	};

	memcpy(&packet.ip.saddr, s->from.bytes, sizeof packet.ip.saddr);
	memcpy(&packet.ip.daddr, s->to.bytes, sizeof packet.ip.daddr);
	memcpy(&to.sin_addr, (next ?: &s->to)->bytes, sizeof to.sin_addr);
	source.ipi_spec_dst.s_addr = packet.ip.saddr;
	return send_packet(fd, message, &kind, next ? NULL : &source, sizeof source);
}

static bool send_ip6(int fd, const struct segment *s, const struct net_ip *next)
{
	static const struct cmsghdr kind = { .cmsg_level = IPPROTO_IPV6, .cmsg_type = IPV6_PKTINFO };
	struct sockaddr_in6 to = { .sin6_family = AF_INET6 };
	struct in6_pktinfo source = { 0 };
	struct {
		struct ip6_hdr ip;
		struct tcp_header tcp;
	} packet = { .tcp = header_of(s) };
	struct iovec data = { &packet, sizeof packet };
	struct msghdr message = {
		.msg_name = &to, .msg_namelen = sizeof to, .msg_iov = &data, .msg_iovlen = 1
	};

	packet.ip.ip6_vfc = 6 << 4;
	packet.ip.ip6_plen = htons(sizeof packet.tcp);
	packet.ip.ip6_nxt = IPPROTO_TCP;
	packet.ip.ip6_hlim = TIME_TO_LIVE;
	memcpy(&packet.ip.ip6_src, s->from.bytes, sizeof packet.ip.ip6_src);
	memcpy(&packet.ip.ip6_dst, s->to.bytes, sizeof packet.ip.ip6_dst);
	memcpy(&to.sin6_addr, (next ?: &s->to)->bytes, sizeof to.sin6_addr);
	source.ipi6_addr = packet.ip.ip6_src;
	return send_packet(fd, message, &kind, next ? NULL : &source, sizeof source);
}

int segment_socket(int family)
{
	int fd = socket(family, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_RAW);

	return fd < 0 ? -errno : fd;
}

bool segment_send(int fd, const struct segment *segment, const struct net_ip *next)
{
	return segment->to.family == AF_INET ? send_ip4(fd, segment, next) : send_ip6(fd, segment, next);
}
