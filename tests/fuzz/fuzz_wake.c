/* libFuzzer target: datagrams of waked, and what their hints do to its table.  The input is a series of
 * struct step, each followed by a datagram without its HMAC.  This file signs it, as a node with the key
 * does. Hints in the name of this node stand for those of its kernel. */
#include <arpa/inet.h>

#include "base/digest.h"
#include "input.h"
#include "network/wake/datagram.h"
#include "network/wake/hints.h"

enum { SELF = 1, NODES = 0x7, NETWORK = 7, HMAC_BYTES = 16, WAKE_ROUNDS = 5, BATCH = 4 };

struct step {
	uint16_t size; /* of the datagram; big-endian */
	uint8_t pause_log2_ms, died;
};

static bool has_all_addresses;

static uint32_t network_of(const struct connection *connection)
{
	return has_all_addresses || ntohl(connection->server[3]) % 2 ? NETWORK : 0;
}

static bool is_scalable(const struct connection *connection)
{
	return ntohs(connection->server_port) % 2;
}

/* This node serves it until the end.  No datagram may make the node reset it. */
static struct connection live_connection(void)
{
	return (struct connection){ .server[3] = htonl(1) };
}

static bool is_live(const struct connection *connection)
{
	const struct connection live = live_connection();

	return !has_all_addresses && memcmp(connection, &live, sizeof live) == 0;
}

static void tell(const struct hint *hint)
{
	assert(hint->kind == HINT_OPEN || !is_live(&hint->connection));
}

static void wake(const struct connection *connection, bool briefly)
{
	assert(network_of(connection) && !is_live(connection));
}

static void check_round_trip(const struct datagram *d, const struct hmac_sha256_ctx *key)
{
	uint8_t bytes[DATAGRAM_MAX];
	size_t size = datagram_write(d, key, bytes);
	struct datagram again;

	assert(datagram_read(bytes, size, key, &again));
	assert(again.node == d->node && again.incarnation == d->incarnation &&
	       again.wants_list == d->wants_list);
	assert(again.begins_list == d->begins_list && again.with_orphans == d->with_orphans);
	assert(again.count == d->count && memcmp(again.hints, d->hints, d->count * sizeof *d->hints) == 0);
	bytes[d->incarnation % size] ^= 1;
	assert(!datagram_read(bytes, size, key, &again));
}

static bool sign_and_read(struct input *in, size_t size, struct datagram *ret)
{
	_cleanup_free_ uint8_t *bytes = xcalloc(1, size + HMAC_BYTES);
	struct hmac_sha256_ctx key;

	hmac_sha256_set_key(&key, 3, (const uint8_t *)"key");
	(void)input_take(in, bytes, size);
	assert(!datagram_read(bytes, size + HMAC_BYTES, &key, ret));
	hmac_sha256_update(&key, size, bytes);
	hmac_sha256_finish(&key, HMAC_BYTES, bytes + size);
	if (!datagram_read(bytes, size + HMAC_BYTES, &key, ret))
		return false;
	assert(ret->count <= DATAGRAM_HINTS);
	check_round_trip(ret, &key);
	return true;
}

static void take_hints(struct hints *hints, struct datagram *d, uint64_t now_ms)
{
	if (d->begins_list)
		hints_list_begins(hints, d->node, now_ms);
	for (size_t i = 0; i < d->count; i++) {
		d->hints[i].network = d->node == SELF ? NETWORK : 0;
		if (d->node != SELF || !is_live(&d->hints[i].connection))
			hints_take(hints, d->node, &d->hints[i], now_ms);
	}
	for (size_t position = 0; d->wants_list && hints_tell_list(hints, &position, d->with_orphans, BATCH);)
		;
}

/* When all connections are orphans and all addresses are here, waking must empty the table. */
static void check_all_are_woken(struct hints *hints, uint64_t now_ms)
{
	has_all_addresses = true;
	hints_nodes_died(hints, NODES, now_ms);
	for (int round = 0; round <= WAKE_ROUNDS; round++) /* the first call may only finish a pass */
		hints_wake(hints, now_ms += 60000, SIZE_MAX);
	assert(hints_count(hints) == 0);
	has_all_addresses = false;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct hints *hints = hints_new(&(struct hints_config){ .self = SELF,
								.network_of = network_of,
								.is_scalable = is_scalable,
								.tell = tell,
								.wake = wake });
	struct input in = { data, size };
	uint64_t now_ms = 0;
	struct datagram d;

	for (struct step step; input_take(&in, &step, sizeof step);) {
		now_ms += UINT64_C(1) << step.pause_log2_ms % 32;
		hints_take(hints, SELF, &(struct hint){ live_connection(), HINT_OPEN, NETWORK }, now_ms);
		if (sign_and_read(&in, ntohs(step.size) % (2 * DATAGRAM_MAX), &d) &&
		    nodeset_has(NODES, d.node))
			take_hints(hints, &d, now_ms);
		if (step.died)
			hints_nodes_died(hints, step.died & ~node_bit(SELF), now_ms);
		hints_tell_new(hints);
		hints_wake(hints, now_ms, BATCH);
	}
	check_all_are_woken(hints, now_ms);
	hints_free(hints);
	return 0;
}
