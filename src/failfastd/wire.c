#include "failfastd/wire.h"

#include <errno.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "base/macros.h"

#define LONG_EVERY  16u         /* one of this many beats is a long datagram */
#define LONG_LOST_NS 10000000000ull     /* no long datagram for this time: the path loses them */
#define GARBAGE_MAX 64          /* foreign datagrams that one call skips; the rest waits for the next turn */

void wire_init(struct wire *w)
{
	*w = (struct wire) { 0 };
	for (size_t i = 0; i < FAILFAST_LINKS_MAX; i++)
		w->fd[i] = -1;
}

union address { struct sockaddr any; struct sockaddr_in v4; struct sockaddr_in6 v6; };

/* Returns the length of the address; 0: the node has no such link. */
static socklen_t address_of(const struct failfast_node *node, size_t link, union address *ret)
{
	*ret = (union address) { 0 };
	if (node->link[link].family == AF_INET) {
		ret->v4.sin_family = AF_INET;
		ret->v4.sin_port = htons(LEASE_PORT);
		memcpy(&ret->v4.sin_addr, node->link[link].address, sizeof ret->v4.sin_addr);
		return sizeof ret->v4;
	}
	if (node->link[link].family == AF_INET6) {
		ret->v6.sin6_family = AF_INET6;
		ret->v6.sin6_port = htons(LEASE_PORT);
		memcpy(&ret->v6.sin6_addr, node->link[link].address, sizeof ret->v6.sin6_addr);
		return sizeof ret->v6;
	}
	return 0;
}

/* FREEBIND, because the interface may not have the address yet, or may lose it while its cable is out. */
static int open_link(const struct failfast_node *self, size_t link)
{
	union address address;
	socklen_t len = address_of(self, link, &address);
	int fd, on = 1;

	if (!len)
		return -1;
	fd = socket(address.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return -errno;
	(void)setsockopt(fd, address.any.sa_family == AF_INET ? IPPROTO_IP : IPPROTO_IPV6,
			 address.any.sa_family == AF_INET ? IP_FREEBIND : IPV6_FREEBIND, &on, sizeof on);
	if (bind(fd, &address.any, len) < 0) {
		int r = -errno;

		close(fd);
		return r;
	}
	return fd;
}

int wire_set_node(struct wire *w, const struct failfast_node *node, bool is_self)
{
	int result = 0;

	if (node->id < 1 || node->id > NODE_ID_MAX)
		return -EINVAL;
	if (is_self && memcmp(&w->self, node, sizeof *node) != 0) {
		w->self = *node;
		for (size_t i = 0; i < FAILFAST_LINKS_MAX; i++) {
			if (w->fd[i] >= 0)
				close(w->fd[i]);
			w->fd[i] = open_link(node, i);
			if (w->fd[i] < -1)
				result = w->fd[i];
		}
	}
	w->node[node->id] = *node;
	return result;
}

void wire_send(struct wire *w, const struct lease_beat *beat)
{
	uint8_t data[LEASE_LONG_BYTES] = { 0 };
	size_t bytes = beat->number % LONG_EVERY ? LEASE_DATAGRAM_BYTES : LEASE_LONG_BYTES;

	lease_encode(&w->key, beat, data);
	for (size_t i = 0; i < FAILFAST_LINKS_MAX; i++) {
		union address to;
		socklen_t len = w->fd[i] >= 0 ? address_of(&w->node[beat->to], i, &to) : 0;

		if (len)
			(void)sendto(w->fd[i], data, bytes, MSG_DONTWAIT | MSG_NOSIGNAL, &to.any, len);
	}
}

static void note_heard(struct wire *w, size_t link, uint32_t from, bool is_long, uint64_t now_ns)
{
	uint64_t *any_ns = &w->heard[link][from].any_ns, *long_ns = &w->heard[link][from].long_ns;

	if (is_long || now_ns > *any_ns + LONG_LOST_NS / 2)    /* after a silence the time for long datagrams starts again */
		*long_ns = now_ns;
	*any_ns = now_ns;
}

nodeset wire_loses_long(const struct wire *w, size_t link, uint64_t now_ns)
{
	nodeset set = 0;

	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		if (w->heard[link][id].any_ns + LONG_LOST_NS > now_ns &&
		    w->heard[link][id].long_ns + LONG_LOST_NS < w->heard[link][id].any_ns)
			set |= node_bit(id);
	return set;
}

bool wire_receive(struct wire *w, size_t link, uint64_t now_ns, struct lease_beat *ret)
{
	for (unsigned i = 0; i < GARBAGE_MAX && w->fd[link] >= 0; i++) {
		uint8_t data[LEASE_LONG_BYTES + 1];
		ssize_t n = recv(w->fd[link], data, sizeof data, MSG_DONTWAIT);

		if (n < 0)
			return false;   /* nothing waits, or an ICMP error for a beat to a node that is down */
		if (!lease_decode(&w->key, data, (size_t)n, ret))
			continue;
		note_heard(w, link, ret->from, n > LEASE_DATAGRAM_BYTES, now_ns);
		return true;
	}
	return false;
}
