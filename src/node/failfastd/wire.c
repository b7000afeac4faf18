#include "node/failfastd/wire.h"

#include <errno.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "base/macros.h"
#include "core/lease/silence.h"

#define LONG_EVERY  16u         /* one of this many beats is a long datagram */
#define LONG_LOST_NS 10000000000ull     /* no long datagram for this time: the path loses them */
#define GARBAGE_MAX 64          /* datagrams other than beats that one call reads; the rest waits for the next turn */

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

void wire_set_keys(struct wire *w, const uint8_t own[LEASE_KEY_BYTES], const uint8_t other[LEASE_KEY_BYTES], uint64_t number,
		   struct failfast_keying *shown)
{
	lease_key_set(&w->key, own);
	lease_key_set(&w->other_key, other);
	w->has_other_key = memcmp(own, other, LEASE_KEY_BYTES) != 0;
	atomic_store(&shown->signs_own, 0);
	atomic_store(&shown->signs_other, 0);
	atomic_store(&shown->number, number);
}

static unsigned all_links(const struct wire *w, uint32_t id)
{
	unsigned links = 0;

	static_assert(FAILFAST_LINKS_MAX <= TURNS_LINKS_MAX, "every link has a place");
	for (size_t i = 0; i < FAILFAST_LINKS_MAX; i++)
		links |= w->fd[i] >= 0 && w->node[id].link[i].family ? 1u << i : 0;
	return links;
}

static void send_on(const struct wire *w, unsigned links, uint32_t id, const uint8_t *data, size_t bytes)
{
	for (size_t i = 0; i < FAILFAST_LINKS_MAX; i++) {
		union address to;
		socklen_t len = links >> i & 1 ? address_of(&w->node[id], i, &to) : 0;

		if (len)
			(void)sendto(w->fd[i], data, bytes, MSG_DONTWAIT | MSG_NOSIGNAL, &to.any, len);
	}
}

/* A long datagram tests the MTU of each link. */
static void send_beat(struct wire *w, const struct lease *lease, uint32_t to, unsigned links)
{
	struct lease_beat beat = lease_beat_to(lease, to);
	uint8_t data[LEASE_LONG_BYTES] = { 0 };

	lease_encode(&w->key, &beat, data);
	if (beat.number % LONG_EVERY)
		send_on(w, links, to, data, LEASE_DATAGRAM_BYTES);
	else
		send_on(w, all_links(w, to), to, data, LEASE_LONG_BYTES);
}

void wire_send_beats(struct wire *w, const struct lease *lease)
{
	FOR_EACH_NODE(id, lease->setting.nodes) {
		w->links[id] = turns_links(&w->turns, lease, id, all_links(w, id));
		send_beat(w, lease, id, w->links[id]);
	}
}

void wire_answer(struct wire *w, const struct lease *lease, uint32_t to) { send_beat(w, lease, to, all_links(w, to)); }

void wire_say_farewell(struct wire *w, const struct lease *lease)
{
	FOR_EACH_NODE(id, lease->setting.nodes) {
		struct lease_beat beat = silence_farewell(lease, id);
		uint8_t data[LEASE_DATAGRAM_BYTES];

		lease_encode(&w->key, &beat, data);
		send_on(w, all_links(w, id), id, data, sizeof data);
	}
}

/* The nodes of the setting from which one of the last beats has arrived. */
static nodeset heard_within(const struct wire *w, const struct lease_setting *setting, uint64_t now_ns, unsigned beats)
{
	uint64_t since_ns = now_ns - MIN(now_ns, (uint64_t)NS_PER_MS * beats * setting->beat_ms);
	nodeset set = 0;

	FOR_EACH_NODE(id, setting->nodes)
		for (size_t i = 0; i < FAILFAST_LINKS_MAX; i++)
			if (w->heard[i][id].any_ns > since_ns)
				set |= node_bit(id);
	return set;
}

static void show_hearing(const struct wire *w, nodeset known, nodeset late, struct failfast_hearing *shown)
{
	nodeset leased = 0, voters = 0, relayed = 0;

	FOR_EACH_NODE(id, known) {
		const struct hearing_report *report = &w->hearing.report[id];

		leased |= report->has_lease ? node_bit(id) : 0;
		voters |= report->has_vote ? node_bit(id) : 0;
		relayed |= hearing_is_ahead(report, w->last_beat[id]) ? node_bit(id) & late : 0;
		atomic_store(&shown->hears[id], report->hears);
		atomic_store(&shown->watchdog_s[id], report->watchdog_s);
	}
	atomic_store(&shown->leased, leased);
	atomic_store(&shown->voters, voters);
	atomic_store(&shown->relayed, relayed);
	atomic_store(&shown->known, known);
}

static bool is_hearing_due(const struct wire *w, nodeset known, uint64_t now_ns)
{
	FOR_EACH_NODE(id, known)
		if (w->hearing.report[id].misses_beats)
			return true;
	return now_ns >= w->hearing_due_ns;
}

void wire_send_hearing(struct wire *w, const struct lease *lease, uint64_t now_ns, unsigned watchdog_s, struct failfast_hearing *shown)
{
	const struct lease_setting *setting = &lease->setting;
	nodeset known = hearing_fresh(&w->hearing, now_ns, setting->beat_ms) & setting->nodes;
	nodeset late = known & ~heard_within(w, setting, now_ns, HEARING_LATE_BEATS);
	uint8_t data[HEARING_BYTES_MAX];
	size_t bytes;

	if (!setting->self)
		return;
	hearing_set_own(&w->hearing, now_ns, setting->self, &(struct hearing_report) {
		.hears = heard_within(w, setting, now_ns, HEARING_SILENT_BEATS), .misses_beats = late != 0,
		.has_lease = lease_until_ns(lease) > now_ns, .has_vote = lease->count.node[setting->self] > 0,
		.beat = (uint16_t)lease->beat, .watchdog_s = (uint16_t)MIN(watchdog_s, (unsigned)UINT16_MAX),
	});
	known |= node_bit(setting->self);
	show_hearing(w, known, late, shown);
	if (!is_hearing_due(w, known, now_ns))
		return;
	w->hearing_due_ns = now_ns + (hearing_period_ms(setting->beat_ms) - setting->beat_ms / 2) * NS_PER_MS;
	bytes = hearing_encode(&w->hearing, &w->key, now_ns, known, data);
	FOR_EACH_NODE(id, setting->nodes)
		send_on(w, w->links[id], id, data, bytes);
}

static void note_heard(struct wire *w, size_t link, uint32_t from, uint64_t number, bool is_long, uint64_t now_ns)
{
	uint64_t *any_ns = &w->heard[link][from].any_ns, *long_ns = &w->heard[link][from].long_ns;

	if (is_long || now_ns > *any_ns + LONG_LOST_NS / 2) {  /* after a silence the time for long datagrams starts again */
		*long_ns = now_ns;
		w->heard[link][from].long_number = number;
	}
	w->heard[link][from].any_number = number;
	*any_ns = now_ns;
}

nodeset wire_loses_long(const struct wire *w, size_t link, uint64_t now_ns)
{
	nodeset set = 0;

	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		if (w->heard[link][id].any_ns + LONG_LOST_NS > now_ns &&
		    w->heard[link][id].long_number + 2ull * LONG_EVERY < w->heard[link][id].any_number &&     /* beats may be slow */
		    w->heard[link][id].long_ns + LONG_LOST_NS < w->heard[link][id].any_ns)
			set |= node_bit(id);
	return set;
}

/* Anybody could send such a datagram, so this only serves to tell people. */
static void note_foreign_key(const struct wire *w, size_t link, const union address *from, uint64_t now_ns, struct failfast_keying *shown)
{
	bool is_v4 = from->any.sa_family == AF_INET;
	const void *bytes = is_v4 ? (const void *)&from->v4.sin_addr : &from->v6.sin6_addr;

	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		if (w->node[id].link[link].family == from->any.sa_family &&
		    memcmp(w->node[id].link[link].address, bytes, is_v4 ? sizeof from->v4.sin_addr : sizeof from->v6.sin6_addr) == 0)
			atomic_store(&shown->foreign_ns[id], now_ns);
}

static bool is_hearing(struct wire *w, uint64_t now_ns, const uint8_t *data, size_t bytes)
{
	return hearing_receive(&w->hearing, &w->key, now_ns, data, bytes) ||
	       (w->has_other_key && hearing_receive(&w->hearing, &w->other_key, now_ns, data, bytes));
}

static bool decode_beat(struct wire *w, const uint8_t *data, size_t bytes, struct failfast_keying *shown, struct lease_beat *ret)
{
	if (lease_decode(&w->key, data, bytes, ret))
		atomic_fetch_or(&shown->signs_own, node_bit(ret->from));
	else if (w->has_other_key && lease_decode(&w->other_key, data, bytes, ret))
		atomic_fetch_or(&shown->signs_other, node_bit(ret->from));
	else
		return false;
	atomic_store(&shown->foreign_ns[ret->from], 0);
	return true;
}

bool wire_receive(struct wire *w, size_t link, uint64_t now_ns, struct failfast_keying *shown, struct lease_beat *ret)
{
	for (unsigned i = 0; i < GARBAGE_MAX && w->fd[link] >= 0; i++) {
		uint8_t data[LEASE_LONG_BYTES + 1];
		union address from = { 0 };
		ssize_t n = recvfrom(w->fd[link], data, sizeof data, MSG_DONTWAIT, &from.any, &(socklen_t) { sizeof from });

		if (n < 0)
			return false;   /* nothing waits, or an ICMP error for a beat to a node that is down */
		if (is_hearing(w, now_ns, data, (size_t)n) || !lease_looks_like_beat(data, (size_t)n))
			continue;
		if (!decode_beat(w, data, (size_t)n, shown, ret)) {
			note_foreign_key(w, link, &from, now_ns, shown);
			continue;
		}
		note_heard(w, link, ret->from, ret->number, n > LEASE_DATAGRAM_BYTES, now_ns);
		turns_heard(&w->turns, now_ns, link, ret);
		w->last_beat[ret->from] = ret->number;
		return true;
	}
	return false;
}
