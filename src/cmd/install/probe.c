#include "cmd/install/probe.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <poll.h>
#include <time.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/scan.h"
#include "cmd/install/networks.h"

#define QUIET_MS       500
#define DATAGRAMS_MAX  4096 /* in one call: the traffic of others must not keep it busy */
#define DATAGRAM_BYTES 96
#define ROUTES_MAX     (1u << 20)

/* ---- addresses ---- */

static void address_text(const struct sockaddr *address, char text[INET_ADDRSTRLEN])
{
	(void)inet_ntop(AF_INET, &((const struct sockaddr_in *)(const void *)address)->sin_addr, text,
			INET_ADDRSTRLEN);
}

/* Lists the signs of a public network: the addresses of the host name, the address that ssh came in on, and
 * the adapters with a default route. */
static void find_public(const char *name, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	const char *connection = getenv("SSH_CONNECTION");
	_cleanup_free_ char *routes = NULL;
	struct addrinfo *found = NULL;
	char text[INET_ADDRSTRLEN];
	size_t length;

	if (connection)
		strlist_split(ret, connection, " ");
	if (getaddrinfo(name, NULL, &(struct addrinfo){ .ai_family = AF_INET }, &found) == 0) {
		for (const struct addrinfo *a = found; a; a = a->ai_next) {
			address_text(a->ai_addr, text);
			strlist_add(ret, text);
		}
		freeaddrinfo(found);
	}
	if (file_read("/proc/net/route", ROUTES_MAX, &routes, &length, NULL) == 0)
		strlist_split(&lines, routes, "\n");
	for (size_t i = 0; i < lines.n; i++) {
		size_t adapter = strcspn(lines.v[i], "\t");

		if (strncmp(lines.v[i] + adapter, "\t00000000\t", 10) == 0)
			strlist_take(ret, xstrndup(lines.v[i], adapter));
	}
}

static json_t *describe(const struct ifaddrs *a, const struct strlist *public)
{
	const struct sockaddr_in *mask = (const void *)a->ifa_netmask;
	_cleanup_free_ char *adapter = xstrndup(a->ifa_name, strcspn(a->ifa_name, ":")); /* without a label */
	_cleanup_free_ char *with_prefix = NULL, *network = NULL;
	char address[INET_ADDRSTRLEN];

	address_text(a->ifa_addr, address);
	with_prefix = xasprintf("%s/%d", address, __builtin_popcount(mask->sin_addr.s_addr));
	network = network_parse(with_prefix);
	return ju_pack("{ss, ss, ss, sb}", "adapter", adapter, "address", address, "network",
		       network ? network : with_prefix, "public",
		       strlist_has(public, address) || strlist_has(public, adapter));
}

static int add_addresses(const struct strlist *public, json_t *to, struct err *err)
{
	struct ifaddrs *list;

	if (getifaddrs(&list) < 0)
		return err_set(err, -errno, "cannot read the addresses of this machine: %s", strerror(errno));
	for (const struct ifaddrs *a = list; a; a = a->ifa_next)
		if (a->ifa_addr && a->ifa_addr->sa_family == AF_INET &&
		    (a->ifa_flags & (IFF_UP | IFF_LOOPBACK)) == IFF_UP)
			ju_push(to, describe(a, public));
	freeifaddrs(list);
	return 0;
}

int probe_addresses(const char *name, json_t **ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist public = { 0 };

	find_public(name, &public);
	*ret = json_array();
	return add_addresses(&public, *ret, err);
}

static void add_routes(struct strlist *ret)
{
	enum { DESTINATION = 1, MASK = 7, SHORTEST = 8 }; /* a VPN replaces the default route by two halves */

	FOR_LINES(line, "/proc/net/route") {
		_cleanup_(strlist_done) struct strlist fields = { 0 };
		char text[INET_ADDRSTRLEN];
		struct in_addr to;
		int bits;

		strlist_split(&fields, line, "\t");
		bits = fields.n > MASK ? __builtin_popcountl(strtoul(fields.v[MASK], NULL, 16)) : 0;
		if (bits < SHORTEST || bits >= 32)
			continue;
		to.s_addr = (in_addr_t)strtoul(fields.v[DESTINATION], NULL, 16);
		strlist_take(ret, xasprintf("%s/%d", inet_ntop(AF_INET, &to, text, sizeof text), bits));
	}
}

void probe_networks(struct strlist *ret)
{
	_cleanup_json_ json_t *addresses = json_array();

	(void)add_addresses(&(struct strlist){ 0 }, addresses, NULL); /* the routes have most of them, too */
	FOR_EACH_READ(machine_address, own, addresses)
		strlist_add(ret, own->network);
	add_routes(ret);
}

char *probe_private_clash(const char *private_net, const json_t *table)
{
	_cleanup_(strlist_done) struct strlist used = { 0 };
	const char *clash;

	probe_networks(&used);
	networks_of_links(table, &used);
	clash = private_network_clash(private_net, &used);
	return clash ? xstrdup(clash) : NULL;
}

/* ---- datagrams ---- */

static bool endpoint(const char *address, uint16_t port, struct sockaddr_in *ret)
{
	*ret = (struct sockaddr_in){ .sin_family = AF_INET, .sin_port = htons(port) };
	return inet_pton(AF_INET, address, &ret->sin_addr) == 1;
}

int probe_listen(struct probe *probe, const char *address, uint16_t port, struct err *err)
{
	_cleanup_close_ int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct sockaddr_in own;
	socklen_t size = sizeof own;

	if (probe->links == LINKS_MAX || !endpoint(address, port, &own))
		return err_set(err, -EINVAL, "\"%s\" cannot be link %zu", address, probe->links);
	if (fd < 0 || setsockopt(fd, SOL_SOCKET, SO_TIMESTAMPNS, &(int){ 1 }, sizeof(int)) < 0 ||
	    bind(fd, (struct sockaddr *)&own, size) < 0 ||
	    getsockname(fd, (struct sockaddr *)&own, &size) < 0)
		return err_set(err, -errno,
			       "cannot use UDP port %u of %s: %s; ss -ulpn shows which program has it", port,
			       address, strerror(errno));
	probe->sockets[probe->links++] = TAKE_FD(fd);
	return ntohs(own.sin_port);
}

static long long microseconds(const struct timespec *time)
{
	return time->tv_sec * 1000000ll + time->tv_nsec / 1000;
}

/* A datagram is the token, a blank, and the time of sending. */
void probe_send(const struct probe *probe, size_t link, const char *address, uint16_t port, const char *token)
{
	_cleanup_free_ char *text = NULL;
	struct timespec now = { 0 };
	struct sockaddr_in to;

	(void)clock_gettime(CLOCK_REALTIME, &now);
	text = xasprintf("%s %lld", token, microseconds(&now));
	if (link < probe->links && endpoint(address, port, &to))
		(void)sendto(probe->sockets[link], text, strlen(text), 0, (struct sockaddr *)&to, sizeof to);
}

/* The kernel has noted the time of arrival, so it does not matter when the datagram is read. */
static void receive(int fd, const char *token, json_t *heard)
{
	union {
		struct cmsghdr header;
		char room[CMSG_SPACE(sizeof(struct timespec))];
	} control = { 0 };
	char data[DATAGRAM_BYTES + 1] = "", address[INET_ADDRSTRLEN];
	struct sockaddr_in from = { 0 };
	struct iovec part = { data, DATAGRAM_BYTES };
	struct msghdr message = { .msg_name = &from,
				  .msg_namelen = sizeof from,
				  .msg_iov = &part,
				  .msg_iovlen = 1,
				  .msg_control = &control,
				  .msg_controllen = sizeof control };
	size_t length = strlen(token);
	struct timespec arrival;
	long long sent_us;

	if (recvmsg(fd, &message, 0) <= (ssize_t)length || memcmp(data, token, length) != 0 ||
	    data[length] != ' ')
		return;
	memcpy(&arrival, CMSG_DATA(&control.header), sizeof arrival);
	sent_us = strtoll(data + length, NULL, 10);
	address_text((struct sockaddr *)&from, address);
	if (sent_us >= 0)
		ju_set_int(heard, address, microseconds(&arrival) - sent_us);
}

void probe_hear(const struct probe *probe, const char *token, size_t expected, json_t *heard)
{
	struct pollfd fds[LINKS_MAX];

	for (size_t k = 0; k < probe->links; k++)
		fds[k] = (struct pollfd){ .fd = probe->sockets[k], .events = POLLIN };
	for (int n = 0;
	     n < DATAGRAMS_MAX && json_object_size(heard) < expected && poll(fds, probe->links, QUIET_MS) > 0;
	     n++)
		for (size_t k = 0; k < probe->links; k++)
			if (fds[k].revents)
				receive(fds[k].fd, token, heard);
}

void probe_done(struct probe *probe)
{
	while (probe->links)
		(void)close(probe->sockets[--probe->links]);
}
