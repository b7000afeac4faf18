/* libFuzzer target: a lease must keep its rules, whatever datagrams come.  The input is tried as a datagram
 * of a stranger.  Then each piece of it is signed, as by a node with the key. */
#include "base/digest.h"
#include "base/macros.h"
#include "core/lease/datagram.h"

#define SIGNED_BYTES (LEASE_DATAGRAM_BYTES - SHA256_DIGEST_SIZE)
#define LONGEST_MS   60000 /* no node asks for a longer lease */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Node 1 of three, all of incarnation 1. */
static void join(struct lease *lease, uint64_t now_ns)
{
	const nodeset all = node_bit(1) | node_bit(2) | node_bit(3);

	lease_init(lease, now_ns);
	lease_set(lease, now_ns,
		  &(struct lease_setting){ .incarnation = 1,
					   .nodes = all,
					   .self = 1,
					   .beat_ms = 20,
					   .lease_ms = 177,
					   .margin_ms = 43,
					   .grace_ms = 1000 });
	lease_stop_others(
		lease, &(struct lease_members){ .epoch = 1, .members = all, .incarnation = { 0, 1, 1, 1 } });
	lease_recount(lease, now_ns,
		      &(struct lease_count){ .number = 1, .needed = 2, .node = { 0, 1, 1, 1 } });
	lease_set_load(lease, LEASE_LOAD_DATA);
	lease_act(lease, true);
}

static bool sign_and_decode(struct lease_key *key, const uint8_t *piece, struct lease_beat *ret)
{
	uint8_t datagram[LEASE_DATAGRAM_BYTES];

	memcpy(datagram, piece, SIGNED_BYTES);
	hmac_sha256_update(&key->mac, SIGNED_BYTES, datagram);
	hmac_sha256_finish(&key->mac, SHA256_DIGEST_SIZE, datagram + SIGNED_BYTES);
	return lease_decode(key, datagram, sizeof datagram, ret);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const uint8_t secret[LEASE_KEY_BYTES] = { 1 };
	static struct lease lease;
	char reason[LEASE_REASON_MAX];
	uint64_t now_ns = NS_PER_MS;
	struct lease_beat beat;
	struct lease_key key;

	lease_key_set(&key, secret);
	assert(!lease_decode(&key, data, size, &beat));
	join(&lease, now_ns);
	for (; size >= SIGNED_BYTES; data += SIGNED_BYTES, size -= SIGNED_BYTES) {
		now_ns += data[7] * NS_PER_MS; /* a datagram does not use this byte */
		if (lease_beat_due(&lease, now_ns))
			lease_begin_beat(&lease, now_ns);
		if (sign_and_decode(&key, data, &beat) && beat.lease_ms <= LONGEST_MS)
			(void)lease_receive(&lease, now_ns, &beat);
		lease_check(&lease);
		assert(lease_until_ns(&lease) <= now_ns + lease.setting.lease_ms * NS_PER_MS);
		if (lease_judge(&lease, now_ns, reason) == LEASE_OVER)
			break;
	}
	return 0;
}
