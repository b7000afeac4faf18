#include "network/net/dispatch/probe.h"

#include <bpf/bpf.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>

#include "base/clock.h"

#define FAILURES      3	   /* in a row make a fault */
#define ANSWER_MS     900  /* a probe has this long for its answer */
#define FORGET_MS     5000 /* after such a pause, earlier failures do not count */
#define TIME_TO_LIVE  64
#define SEGMENT_BYTES 1220 /* fits every link */

/* The first step of a probe. */
struct way {
	struct net_ip from, to, next;
	int ifindex;
	bool interconnect;
};

/* ---- sending ---- */

/* Some firewalls drop a SYN without the option for the size of a segment. */
struct segment {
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

static struct segment segment_of(const struct way *way, const struct dispatch_flow *flow, bool reset)
{
	struct segment s = { .option = TCPOPT_MAXSEG,
			     .length = TCPOLEN_MAXSEG,
			     .size = htons(SEGMENT_BYTES) };
	size_t size = net_ip_size(&way->to);
	uint32_t sum;

	s.head.th_sport = flow->from_port;
	s.head.th_dport = flow->to_port;
	s.head.th_seq = htonl(DISPATCH_PROBE_SEQ + reset);
	s.head.th_off = sizeof s / 4;
	s.head.th_flags = reset ? TH_RST : TH_SYN;
	s.head.th_win = htons(SEGMENT_BYTES);
	sum = sum_words(way->from.bytes, size) + sum_words(way->to.bytes, size) + IPPROTO_TCP + sizeof s +
	      sum_words(&s, sizeof s);
	while (sum >> 16)
		sum = (sum & 0xffff) + (sum >> 16);
	s.head.th_sum = htons((uint16_t)~sum);
	return s;
}

/* On a raw socket, the address of sendto() names the neighbour, whatever the header says. */
static bool send_ip4(int fd, const struct way *way, struct segment segment)
{
	struct sockaddr_in next = { .sin_family = AF_INET };
	struct {
		struct iphdr ip;
		struct segment tcp;
	} packet = { { .version = 4, .ihl = 5, .ttl = TIME_TO_LIVE, .protocol = IPPROTO_TCP }, segment };

	memcpy(&packet.ip.saddr, way->from.bytes, sizeof packet.ip.saddr);
	memcpy(&packet.ip.daddr, way->to.bytes, sizeof packet.ip.daddr);
	memcpy(&next.sin_addr, way->next.bytes, sizeof next.sin_addr);
	return sendto(fd, &packet, sizeof packet, 0, (struct sockaddr *)&next, sizeof next) > 0;
}

static bool send_ip6(int fd, const struct way *way, struct segment segment)
{
	struct sockaddr_in6 next = { .sin6_family = AF_INET6, .sin6_scope_id = (uint32_t)way->ifindex };
	struct {
		struct ip6_hdr ip;
		struct segment tcp;
	} packet = { .tcp = segment };

	packet.ip.ip6_vfc = 6 << 4;
	packet.ip.ip6_plen = htons(sizeof segment);
	packet.ip.ip6_nxt = IPPROTO_TCP;
	packet.ip.ip6_hlim = TIME_TO_LIVE;
	memcpy(&packet.ip.ip6_src, way->from.bytes, sizeof packet.ip.ip6_src);
	memcpy(&packet.ip.ip6_dst, way->to.bytes, sizeof packet.ip.ip6_dst);
	memcpy(&next.sin6_addr, way->next.bytes, sizeof next.sin6_addr);
	return sendto(fd, &packet, sizeof packet, 0, (struct sockaddr *)&next, sizeof next) > 0;
}

/* False: the probe has not left this node, for example because of its own firewall. */
static bool send_probe(const struct way *way, const struct dispatch_flow *flow)
{
	_cleanup_close_ int fd = socket(way->to.family, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_RAW);
	bool (*send_ip)(int, const struct way *, struct segment) =
		way->to.family == AF_INET ? send_ip4 : send_ip6;

	/* Bound to the adapter, the packet leaves although the loopback interface has its address. */
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_BINDTOIFINDEX, &way->ifindex, sizeof way->ifindex) < 0 ||
	    !send_ip(fd, way, segment_of(way, flow, false)))
		return false;
	(void)send_ip(fd, way, segment_of(way, flow, true)); /* else the half-open connection times out */
	return true;
}

/* ---- judging ---- */

/* False: this node cannot probe the address. */
static bool find_way(const struct probe_maps *maps, const struct net *net, uint32_t node, struct way *way)
{
	const struct net_assigned *own = NULL;
	struct dispatch_hop hop;

	for (size_t i = 0; i < net_address_count(net) && !own; i++)
		if (net_in_subnet(&way->to, net_address_at(net, i)) &&
		    !net_ip_equal(&way->to, &net_address_at(net, i)->ip))
			own = net_address_at(net, i);
	if (!own)
		return false;
	way->from = own->ip;
	way->next = way->to;
	way->ifindex = (int)own->ifindex;
	way->interconnect = net_find(net, &way->to);
	if (!way->interconnect)
		return true;
	if (bpf_map_lookup_elem(maps->hops, &node, &hop) < 0)
		return false;
	way->ifindex = (int)hop.ifindex;
	if (way->to.family == AF_INET)
		memcpy(way->next.bytes, &hop.ip4, sizeof hop.ip4);
	else
		memcpy(way->next.bytes, &hop.ip6, sizeof hop.ip6);
	return hop.ifindex && (hop.ip4 || way->to.family == AF_INET6);
}

/* Returns how the last FAILURES probes have failed, or DISPATCH_ACCEPTED. */
static unsigned probe_port(const struct probe_maps *maps, const struct way *way, uint16_t port, uint32_t node)
{
	const struct dispatch_flow flow = { dispatch_ip_from(&way->from), dispatch_ip_from(&way->to),
					    htons((uint16_t)(DISPATCH_PROBE_PORT + node)), port,
					    IPPROTO_TCP };
	uint64_t now_ms = clock_ms(CLOCK_MONOTONIC);
	struct dispatch_probe p;

	if (bpf_map_lookup_elem(maps->probes, &flow, &p) < 0 || now_ms > p.sent_ms + FORGET_MS)
		p = (struct dispatch_probe){ .answer = DISPATCH_ACCEPTED };
	if (now_ms >= p.sent_ms + ANSWER_MS) {
		p.failures = p.answer == DISPATCH_ACCEPTED ? 0 : (uint16_t)MIN(p.failures + 1, FAILURES);
		p.failure = (uint16_t)p.answer;
		p.answer = DISPATCH_SILENT;
		p.sent_ms = now_ms;
		if (bpf_map_update_elem(maps->probes, &flow, &p, BPF_ANY) < 0 || !send_probe(way, &flow)) {
			(void)bpf_map_delete_elem(maps->probes, &flow); /* fails if it is not there */
			return DISPATCH_ACCEPTED;
		}
	}
	return p.failures == FAILURES ? p.failure : DISPATCH_ACCEPTED;
}

static char *fault_text(const struct way *way, uint16_t port, unsigned failure)
{
	char from[NET_IP_TEXT], to[NET_IP_TEXT];

	return xasprintf(
		"Clients do not reach this instance at %s port %u: a probe from %s over the %s %s. "
		"Let the firewall of this node accept the port on all adapters, also from the other nodes.",
		net_ip_text(&way->to, to), ntohs(port), net_ip_text(&way->from, from),
		way->interconnect ? "interconnect" : "public network",
		failure == DISPATCH_SILENT ? "gets no answer" : "is refused");
}

/* An application need not listen on all its ports, so a refusal counts only if no port accepts. */
char *probe_service(const struct probe_maps *maps, const struct net *net, const struct dispatch_plan *plan,
		    size_t group)
{
	_cleanup_free_ char *silent = NULL, *refused = NULL;
	uint32_t node = plan->groups[group].probe;
	bool accepts = false;

	for (size_t i = 0; i < plan->row_count && node; i++) {
		const struct dispatch_service *service = &plan->rows[i].service;
		struct way way = { .to = net_ip_from_words(service->ip.word) };
		unsigned result;

		if (plan->rows[i].group != group || service->protocol != IPPROTO_TCP ||
		    !find_way(maps, net, node, &way))
			continue;
		result = probe_port(maps, &way, service->port, node);
		accepts |= result == DISPATCH_ACCEPTED;
		if (result == DISPATCH_SILENT && !silent)
			silent = fault_text(&way, service->port, result);
		else if (result == DISPATCH_REFUSED && !refused)
			refused = fault_text(&way, service->port, result);
	}
	return silent || accepts ? TAKE_PTR(silent) : TAKE_PTR(refused);
}
