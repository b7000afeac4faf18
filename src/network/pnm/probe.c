/* The documented pings go to all routers, all hosts and the broadcast address.  Linux answers such pings only for IPv6.  So ARP requests and
 * neighbour solicitations for single machines go with them: every machine answers these, also behind a firewall, and they need no source
 * address. */
#include "network/pnm/probe.h"

#include <arpa/inet.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <stdio.h>
#include <unistd.h>

#include "base/scan.h"
#include "network/net/announce.h"

#define TARGETS_MAX 64

/* ---- single machines ---- */

static void add_target(const struct net *net, const struct net_if *on, const char *text, struct announce_target *targets, size_t *n)
{
	struct net_ip ip;

	if (*n < TARGETS_MAX && net_ip_parse(text, &ip) && !net_find(net, &ip))
		targets[(*n)++] = (struct announce_target) { .ip = ip, .on = *on };
}

/* The gateways of IPv4 routes.  A backup adapter has no routes, so the gateways of all adapters count. */
static void add_routers(const struct net *net, const struct net_if *on, struct announce_target *targets, size_t *n)
{
	char text[INET_ADDRSTRLEN];
	struct in_addr gateway;

	FOR_LINES(line, "/proc/thread-self/net/route")
		if (sscanf(line, "%*s %*s %x", &gateway.s_addr) == 1 && gateway.s_addr)
			add_target(net, on, inet_ntop(AF_INET, &gateway, text, sizeof text), targets, n);
}

/* Machines that this node has talked to. */
static void add_neighbours(const struct net *net, const struct net_if *on, struct announce_target *targets, size_t *n)
{
	FOR_LINES(line, "/proc/thread-self/net/arp")
		add_target(net, on, strsep(&line, " "), targets, n);
}

static void ask_machines(enum pnm_ping ping, const char *adapter, const struct strlist *hosts)
{
	_cleanup_free_ struct announce_target *targets = xcalloc(TARGETS_MAX, sizeof *targets);
	_cleanup_(announce_freep) struct announce *announce = NULL;
	_cleanup_(net_freep) struct net *net = NULL;
	const struct net_if *on = net_new(&net, NULL) == 0 ? net_if_named(net, adapter) : NULL;
	size_t n = 0;

	if (!on || !on->ethernet)
		return;
	add_routers(net, on, targets, &n);
	for (size_t i = 0; i < hosts->n && ping != PNM_PING_ROUTERS; i++)
		add_target(net, on, hosts->v[i], targets, &n);
	if (ping != PNM_PING_ROUTERS)
		add_neighbours(net, on, targets, &n);
	if (n && announce_new(targets, n, &announce, NULL) == 0)
		(void)announce_probe(announce, 0, NULL);
}

/* ---- all machines ---- */

static void ping4(const char *adapter, const char *to)
{
	struct icmphdr echo = { .type = ICMP_ECHO };
	struct sockaddr_in address = { .sin_family = AF_INET };
	_cleanup_close_ int fd = socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMP);
	int one = 1;

	echo.checksum = net_checksum(&echo, sizeof echo);
	if (fd >= 0 && inet_pton(AF_INET, to, &address.sin_addr) == 1 && setsockopt(fd, SOL_SOCKET, SO_BROADCAST, &one, sizeof one) == 0 &&
	    setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, adapter, (socklen_t)strlen(adapter)) == 0)
		(void)sendto(fd, &echo, sizeof echo, 0, (struct sockaddr *)&address, sizeof address);
}

static void ping6(const char *adapter, const char *to)
{
	struct icmp6_hdr echo = { .icmp6_type = ICMP6_ECHO_REQUEST };
	struct sockaddr_in6 address = { .sin6_family = AF_INET6, .sin6_scope_id = if_nametoindex(adapter) };
	_cleanup_close_ int fd = socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_ICMPV6);

	if (fd >= 0 && inet_pton(AF_INET6, to, &address.sin6_addr) == 1)
		(void)sendto(fd, &echo, sizeof echo, 0, (struct sockaddr *)&address, sizeof address);
}

void probe_send(enum pnm_ping ping, const char *adapter, const struct strlist *hosts)
{
	static const struct { const char *v4, *v6; } all[] = {
		[PNM_PING_ROUTERS] = { "224.0.0.2", "ff02::2" }, [PNM_PING_HOSTS] = { "224.0.0.1", "ff02::1" },
		[PNM_PING_BROADCAST] = { "255.255.255.255", "ff02::1" },
	};

	if (ping == PNM_PING_NONE)
		return;
	ping4(adapter, all[ping].v4);
	ping6(adapter, all[ping].v6);
	ask_machines(ping, adapter, hosts);
}
