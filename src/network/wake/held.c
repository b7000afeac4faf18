#include "network/wake/held.h"

#include <bpf/libbpf.h>
#include <errno.h>

#include "network/net/syn_hold.h"

#define HELD_MAX      4096 /* further clients wait until they repeat their SYN */
#define FIRST_SYNS_MS 1000

static_assert(offsetof(struct syn_event, is_dropped) == sizeof(struct connection),
	      "a syn_event begins with a connection");

struct held {
	int table;
	struct ring_buffer *ring;
	held_fn *fn;
	size_t count;
	struct {
		struct connection connection;
		uint64_t since_ms;
	} clients[HELD_MAX];
};

static int on_event(void *ctx, void *data, size_t size)
{
	struct hint hint = { .kind = HINT_HELD };

	memcpy(&hint.connection, data, sizeof hint.connection);
	((const struct held *)ctx)->fn(&hint, ((const struct syn_event *)data)->is_dropped);
	return 0;
}

int held_new(const struct gate_page *page, held_fn *fn, struct held **ret, struct err *err)
{
	_cleanup_free_ struct held *held = xcalloc(1, sizeof *held);
	_cleanup_close_ int table = gate_page_syn_object(page, SYN_TABLE);
	_cleanup_close_ int ring = gate_page_syn_object(page, SYN_RING);
	int r = MIN(table, ring);

	held->ring = r < 0 ? NULL : ring_buffer__new(ring, on_event, held, NULL);
	if (!held->ring)
		return err_set(err, -EIO, "cannot open the eBPF tables for that: %s",
			       strerror(r < 0 ? -r : errno));
	(void)TAKE_FD(ring);
	held->table = TAKE_FD(table);
	held->fn = fn;
	*ret = TAKE_PTR(held);
	return 0;
}

int held_fd(const struct held *held)
{
	return ring_buffer__epoll_fd(held->ring);
}

void held_read(struct held *held)
{
	(void)ring_buffer__consume(held->ring);
}

void held_add(struct held *held, const struct connection *connection, uint64_t now_ms)
{
	if (held->count == HELD_MAX)
		return;
	held->clients[held->count].connection = *connection;
	held->clients[held->count++].since_ms = now_ms;
}

void held_release(struct held *held, const struct syn_release *release)
{
	struct net_ip ip;

	FOR_ALL(address, release->addresses) {
		if (!net_ip_parse(address, &ip))
			continue;
		if (release->hold_ms) /* after a failure, the clients come at once */
			(void)syn_hold_set(held->table, syn_key_of_address(&ip), SYN_ALL, release->hold_ms);
		else
			syn_hold_end(held->table, syn_key_of_address(&ip));
	}
	for (size_t i = 0; i < release->ports.n; i++)
		syn_hold_end(held->table, syn_key_of_port((int)release->ports.v[i]));
}

/* Clients of one address follow each other, so the last answer saves most questions to the kernel. */
void held_wake(struct held *held, struct places *places, uint64_t now_ms)
{
	struct syn_key key = { 0 };
	bool passes = false;
	size_t kept = 0;

	for (size_t i = 0; i < held->count; i++) {
		const struct connection *connection = &held->clients[i].connection;

		if (now_ms - held->clients[i].since_ms >= FIRST_SYNS_MS)
			continue;
		if (memcmp(key.ip, connection->server, sizeof key.ip) != 0) {
			memcpy(key.ip, connection->server, sizeof key.ip);
			passes = places_network_of(places, connection) &&
				 syn_hold_mode(held->table, key) == SYN_NONE;
		}
		if (passes)
			places_wake(places, connection, true);
		else
			held->clients[kept++] = held->clients[i];
	}
	held->count = kept;
}
