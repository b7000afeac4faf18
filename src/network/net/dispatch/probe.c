#include "network/net/dispatch/probe.h"

#include <bpf/bpf.h>
#include <netinet/tcp.h>

#include "base/clock.h"
#include "network/net/segment.h"

#define FAILURES  3    /* in a row make a fault */
#define ANSWER_MS 900  /* a probe has this long for its answer */
#define FORGET_MS 5000 /* after such a pause, earlier failures do not count */

/* The first step of a probe. */
struct way {
	struct net_ip from, to, next;
	int ifindex;
	bool interconnect;
};

/* ---- sending ---- */

/* False: the probe has not left this node, for example because of its own firewall. */
static bool send_probe(const struct way *way, const struct dispatch_flow *flow)
{
	_cleanup_close_ int fd = segment_socket(way->to.family);
	struct segment segment = { way->from,	       way->to, flow->from_port, flow->to_port,
				   DISPATCH_PROBE_SEQ, TH_SYN };

	/* Bound to the adapter, the packet leaves although the loopback interface has its address. */
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_BINDTOIFINDEX, &way->ifindex, sizeof way->ifindex) < 0 ||
	    !segment_send(fd, &segment, &way->next))
		return false;
	segment.sequence++;
	segment.flags = TH_RST;
	(void)segment_send(fd, &segment, &way->next); /* else the half-open connection times out */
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
