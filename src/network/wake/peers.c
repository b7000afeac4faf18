#include "network/wake/peers.h"

#include <errno.h>
#include <netdb.h>

#include "base/cluster_keys.h"
#include "base/log.h"
#include "network/wake/datagram.h"
#include "network/wake/notify.h"

#define ADDRESSES_MAX	     8
#define ASK_MS		     500   /* between two requests for a list */
#define KEYS_MS		     1000  /* between two looks for a new key, at least */
#define SILENT_MS	     60000 /* then a warning; a node sends a list every 10 s */
#define RECEIVE_BUFFER_BYTES (4 << 20)
#define RECEIVE_MAX	     256 /* datagrams at a time, so that a flood does not stop the waking */

struct peer {
	struct sockaddr_storage addresses[ADDRESSES_MAX];
	size_t address_count;
	uint64_t incarnation, heard_ms;
	bool warned;
};

struct peers {
	struct hints *hints;
	peers_held_fn *held;
	struct hmac_sha256_ctx key, other_key; /* the same, but during a rotation */
	uint64_t keys_due_ms;
	int fd;
	nodeset alive;
	uint64_t ask_ms;
	struct datagram out;
	struct peer self; /* only its addresses; none: they are not known */
	struct peer peer[NODE_ID_MAX + 1];
};

/* One socket for both families, if the kernel has IPv6. */
static int open_port(struct err *err)
{
	const int type = SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK;
	struct sockaddr_in6 any = { .sin6_family = AF_INET6, .sin6_port = htons(WAKE_PORT) };
	_cleanup_close_ int fd = socket(AF_INET6, type, 0);

	if (fd < 0) {
		any.sin6_family = AF_INET; /* struct sockaddr_in begins alike */
		fd = socket(AF_INET, type, 0);
	}
	(void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &(int){ 0 }, sizeof(int));
	(void)setsockopt(fd, IPPROTO_IPV6, IPV6_RECVORIGDSTADDR, &(int){ 1 }, sizeof(int));
	(void)setsockopt(fd, IPPROTO_IP, IP_RECVORIGDSTADDR, &(int){ 1 }, sizeof(int));
	(void)setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &(int){ RECEIVE_BUFFER_BYTES }, sizeof(int));
	(void)setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &(int){ RECEIVE_BUFFER_BYTES }, sizeof(int));
	if (fd < 0 || bind(fd, (struct sockaddr *)&any, sizeof any) < 0)
		return err_set(err, -errno, "cannot use UDP port %d: %s", WAKE_PORT, strerror(errno));
	return TAKE_FD(fd);
}

static void set_keys(struct peers *p, const struct cluster_keys *keys)
{
	const struct pmf_key *other = keys->other.len ? &keys->other : &keys->own;

	hmac_sha256_set_key(&p->key, keys->own.len, keys->own.bytes);
	hmac_sha256_set_key(&p->other_key, other->len, other->bytes);
}

static void renew_keys(struct peers *p, uint64_t now_ms)
{
	struct cluster_keys keys;

	if (now_ms < p->keys_due_ms)
		return;
	p->keys_due_ms = now_ms + KEYS_MS;
	if (cluster_keys_read(&keys, NULL) == 0)
		set_keys(p, &keys);
}

int peers_new(const struct waked_request *config, struct hints *hints, peers_held_fn *held,
	      struct peers **ret, struct err *err)
{
	struct cluster_keys keys;
	int fd = cluster_keys_read(&keys, err) ?: open_port(err);
	struct peers *p;

	if (fd < 0)
		return fd;
	p = xcalloc(1, sizeof *p);
	p->hints = hints;
	p->held = held;
	p->fd = fd;
	p->out.node = (uint32_t)config->self;
	p->out.incarnation = (uint64_t)config->incarnation;
	set_keys(p, &keys);
	*ret = p;
	return 0;
}

int peers_fd(const struct peers *p)
{
	return p->fd;
}

static void add_address(struct peer *peer, const char *text)
{
	const struct addrinfo numeric = { .ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_DGRAM };
	_cleanup_free_ char *port = xasprintf("%d", WAKE_PORT);
	struct addrinfo *found;

	if (peer->address_count == ADDRESSES_MAX || getaddrinfo(text, port, &numeric, &found) != 0)
		return;
	memcpy(&peer->addresses[peer->address_count++], found->ai_addr, found->ai_addrlen);
	freeaddrinfo(found);
}

void peers_configure(struct peers *p, const struct waked_request *config, uint64_t now_ms)
{
	nodeset before = p->alive;

	p->alive = 0;
	p->self.address_count = 0;
	FOR_ALL(text, config->addresses)
		add_address(&p->self, text);
	FOR_ALL(node, config->peers) {
		struct peer *peer = &p->peer[node->id];

		if (!nodeset_has(before, (uint32_t)node->id))
			*peer = (struct peer){ .heard_ms = now_ms };
		p->alive |= node_bit((uint32_t)node->id);
		peer->address_count = 0;
		FOR_ALL(text, node->addresses)
			add_address(peer, text);
	}
	p->out.wants_list = (p->out.wants_list | ~before) & p->alive;
	if (p->alive & ~before)
		p->ask_ms = 0;
	hints_nodes_died(p->hints, before & ~p->alive, now_ms);
}

static void take(struct peers *p, const struct datagram *d, uint64_t now_ms)
{
	struct peer *peer = &p->peer[d->node];

	if (peer->incarnation && peer->incarnation != d->incarnation)
		hints_nodes_died(p->hints, node_bit(d->node), now_ms);
	peer->incarnation = d->incarnation;
	peer->heard_ms = now_ms;
	peer->warned = false;
	if (d->begins_list)
		hints_list_begins(p->hints, d->node, now_ms);
	if (d->begins_list && d->with_orphans)
		p->out.wants_list &= ~node_bit(d->node);
	for (size_t i = 0; i < d->count; i++)
		if (d->hints[i].kind == HINT_HELD)
			p->held(&d->hints[i].connection);
		else
			hints_take(p->hints, d->node, &d->hints[i], now_ms);
}

/* The scope of an IPv6 address does not count. */
static bool has_address(const struct peer *peer, const struct cmsghdr *destination)
{
	size_t size = destination->cmsg_level == IPPROTO_IP ? offsetof(struct sockaddr_in, sin_zero)
							    : offsetof(struct sockaddr_in6, sin6_scope_id);

	for (size_t i = 0; i < peer->address_count; i++)
		if (memcmp(&peer->addresses[i], CMSG_DATA(destination), size) == 0)
			return true;
	return false;
}

/* A datagram counts as empty if it was sent to an address that the nodes do not use, such as a public one. */
static ssize_t receive(const struct peers *p, struct iovec room)
{
	alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(struct sockaddr_in6))];
	struct msghdr message = {
		.msg_iov = &room, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control
	};
	ssize_t size = recvmsg(p->fd, &message, 0);
	const struct cmsghdr *destination = CMSG_FIRSTHDR(&message);

	return size < 0 || !p->self.address_count || (destination && has_address(&p->self, destination))
		       ? size
		       : 0;
}

bool peers_receive(struct peers *p, uint64_t now_ms)
{
	uint8_t bytes[DATAGRAM_MAX + 1];
	bool asks = false;
	struct datagram d;
	ssize_t size;

	renew_keys(p, now_ms);
	for (int i = 0; i < RECEIVE_MAX && (size = receive(p, (struct iovec){ bytes, sizeof bytes })) >= 0;
	     i++)
		if ((datagram_read(bytes, (size_t)size, &p->key, &d) ||
		     datagram_read(bytes, (size_t)size, &p->other_key, &d)) &&
		    nodeset_has(p->alive, d.node)) {
			take(p, &d, now_ms);
			asks |= nodeset_has(d.wants_list, p->out.node);
		}
	return asks;
}

/* An error is like a lost datagram: the next list makes up for it. */
static void send_to(struct peers *p, nodeset nodes)
{
	uint8_t bytes[DATAGRAM_MAX];
	size_t size = datagram_write(&p->out, &p->key, bytes);

	FOR_EACH_NODE(id, nodes)
		for (size_t i = 0; i < p->peer[id].address_count; i++)
			(void)!sendto(p->fd, bytes, size, 0, (struct sockaddr *)&p->peer[id].addresses[i],
				      sizeof p->peer[id].addresses[i]);
	p->out.count = 0;
	p->out.begins_list = false;
}

void peers_tell(struct peers *p, const struct hint *hint)
{
	p->out.hints[p->out.count++] = *hint;
	if (p->out.count == DATAGRAM_HINTS)
		send_to(p, p->alive);
}

void peers_begin_list(struct peers *p, bool with_orphans)
{
	p->out.begins_list = true;
	p->out.with_orphans = with_orphans;
}

static void warn_of_silence(struct peers *p, uint64_t now_ms)
{
	FOR_EACH_NODE(id, p->alive) {
		struct peer *peer = &p->peer[id];

		if (peer->warned || now_ms < peer->heard_ms + SILENT_MS)
			continue;
		peer->warned = true;
		log_warn("Nothing arrives from node %u on UDP port %d, so its clients are not woken if it "
			 "fails. "
			 "Let the firewalls accept that port between the nodes",
			 id, WAKE_PORT);
	}
}

uint64_t peers_flush(struct peers *p, uint64_t now_ms)
{
	renew_keys(p, now_ms);
	if (p->out.count || p->out.begins_list)
		send_to(p, p->alive);
	if (p->out.wants_list && now_ms >= p->ask_ms) {
		send_to(p, p->out.wants_list);
		p->ask_ms = now_ms + ASK_MS;
	}
	warn_of_silence(p, now_ms);
	return p->out.wants_list ? p->ask_ms : HINTS_NEVER;
}
