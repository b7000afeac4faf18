#include "network/wake/places.h"

#include <bpf/bpf.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <sched.h>

#include "base/paths.h"
#include "base/scan.h"
#include "network/net/addr.h"
#include "network/net/guard.h"
#include "network/net/segment.h"

/* Segments to a dead neighbour wait in the kernel for seconds, and must not hold up the others. */
#define SEND_BUFFER_BYTES (32 << 20)
#define WAITING_STATES	  (1 << TCP_ESTABLISHED | 1 << TCP_CLOSE_WAIT | 1 << TCP_FIN_WAIT1 | 1 << TCP_LAST_ACK)

struct place {
	uint32_t ip[4], network;
	int raw; /* a socket in its namespace; one of places.sockets */
};

struct places {
	int addresses, machine; /* descriptors: the table of the gate, the network namespace */
	bool known;
	struct place *v; /* sorted */
	int *sockets;
	size_t count, socket_count;
};

struct places *places_new(int addresses)
{
	struct places *p = xcalloc(1, sizeof *p);

	p->addresses = addresses;
	p->machine = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
	return p;
}

static void in_each_namespace(const struct places *p, void (*fn)(void *ctx), void *ctx)
{
	fn(ctx);
	FOR_NAMES(name, "%s", path_state(PATH_CONTAINERS_RUN)) {
		_cleanup_free_ char *path = xasprintf("%s/%s/net", path_state(PATH_CONTAINERS_RUN), name);
		_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);

		if (fd < 0 || setns(fd, CLONE_NEWNET) < 0)
			continue; /* the container does not run */
		fn(ctx);
		if (setns(p->machine, CLONE_NEWNET) < 0)
			abort();
	}
}

/* Of the present namespace.  Before Linux 5.14 they all count as one. */
static uint32_t network_cookie(void)
{
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	uint64_t cookie = 1;

	(void)getsockopt(fd, SOL_SOCKET, SO_NETNS_COOKIE, &cookie, &(socklen_t){ sizeof cookie });
	return (uint32_t)cookie;
}

static int open_raw(struct places *p, int family)
{
	int fd = segment_socket(family);

	if (fd < 0)
		return fd;
	(void)setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &(int){ SEND_BUFFER_BYTES }, sizeof(int));
	p->sockets = xrealloc(p->sockets, (p->socket_count + 1) * sizeof *p->sockets);
	p->sockets[p->socket_count++] = fd;
	return fd;
}

static void add_places(void *ctx)
{
	_cleanup_(net_freep) struct net *net = NULL;
	struct places *p = ctx;
	uint32_t network = network_cookie();
	int raw4 = -1, raw6 = -1;

	if (net_new(&net, NULL) < 0)
		return; /* the next reading tries again */
	p->v = xrealloc(p->v, (p->count + net_address_count(net) + 1) * sizeof *p->v);
	for (size_t i = 0; i < net_address_count(net); i++) {
		const struct net_ip *ip = &net_address_at(net, i)->ip;
		struct gate_key key = net_guard_key(GATE_ON_ADAPTER, ip);
		int *raw = ip->family == AF_INET ? &raw4 : &raw6;

		if (bpf_map_lookup_elem(p->addresses, &key, &(uint8_t){ 0 }) < 0)
			continue;
		if (*raw < 0)
			*raw = open_raw(p, ip->family);
		memcpy(p->v[p->count].ip, key.ip, sizeof key.ip);
		p->v[p->count].network = network;
		p->v[p->count++].raw = *raw;
	}
}

static bool guards_any(const struct places *p)
{
	return bpf_map_get_next_key(p->addresses, NULL, &(struct gate_key){ 0 }) == 0;
}

/* A place begins with its address. */
static int compare(const void *a, const void *b)
{
	return memcmp(a, b, sizeof((struct place *)0)->ip);
}

static const struct place *find(struct places *p, const struct connection *connection)
{
	if (!p->known && guards_any(p)) {
		in_each_namespace(p, add_places, p);
		if (p->count)
			qsort(p->v, p->count, sizeof *p->v, compare);
	}
	p->known = true;
	return p->count ? bsearch(connection->server, p->v, p->count, sizeof *p->v, compare) : NULL;
}

void places_expire(struct places *p)
{
	while (p->socket_count)
		close(p->sockets[--p->socket_count]);
	p->count = 0;
	p->known = false;
}

uint32_t places_network_of(struct places *p, const struct connection *connection)
{
	const struct place *place = find(p, connection);

	return place ? place->network : 0;
}

/* A stateful firewall lets the SYN-ACK pass without looking at its numbers.  The ACK is for clients that do
 * not answer a SYN-ACK.  An error is like a lost frame. */
void places_wake(struct places *p, const struct connection *connection, bool briefly)
{
	const struct place *place = find(p, connection);
	struct segment segment = { .from = net_ip_from_words(connection->server),
				   .to = net_ip_from_words(connection->client),
				   .from_port = connection->server_port,
				   .to_port = connection->client_port,
				   .flags = TH_SYN | TH_ACK };

	if (!place)
		return;
	(void)segment_send(place->raw, &segment, NULL);
	segment.flags = TH_ACK;
	if (!briefly)
		(void)segment_send(place->raw, &segment, NULL);
}

static void list_sockets(void *ctx)
{
	uint32_t network = network_cookie();

	(void)tcp_sockets_list(WAITING_STATES, *(tcp_socket_fn **)ctx,
			       &network); /* the next list tries again */
}

void places_list_sockets(const struct places *p, tcp_socket_fn *fn)
{
	if (guards_any(p))
		in_each_namespace(p, list_sockets, (void *)&fn);
}
