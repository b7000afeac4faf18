#include "core/lease/datagram.h"

#include <endian.h>
#include <nettle/memops.h>

#include "base/digest.h"
#include "base/macros.h"

#define MAGIC     0x50484c01u
#define MAC_AT    (LEASE_DATAGRAM_BYTES - SHA256_DIGEST_SIZE)
#define IS_URGENT 1
#define REJOINED  2

static void put32(uint8_t *at, uint32_t value) { value = htobe32(value); memcpy(at, &value, sizeof value); }
static void put64(uint8_t *at, uint64_t value) { value = htobe64(value); memcpy(at, &value, sizeof value); }

static uint32_t get32(const uint8_t *at)
{
	uint32_t value;

	memcpy(&value, at, sizeof value);
	return be32toh(value);
}

static uint64_t get64(const uint8_t *at)
{
	uint64_t value;

	memcpy(&value, at, sizeof value);
	return be64toh(value);
}

void lease_key_set(struct lease_key *key, const uint8_t secret[LEASE_KEY_BYTES])
{
	hmac_sha256_set_key(&key->mac, LEASE_KEY_BYTES, secret);
}

static void sign(struct lease_key *key, const uint8_t *data, uint8_t mac[SHA256_DIGEST_SIZE])
{
	hmac_sha256_update(&key->mac, MAC_AT, data);
	hmac_sha256_finish(&key->mac, SHA256_DIGEST_SIZE, mac);         /* also resets the context for the next message */
}

void lease_encode(struct lease_key *key, const struct lease_beat *beat, uint8_t ret[LEASE_DATAGRAM_BYTES])
{
	memset(ret, 0, LEASE_DATAGRAM_BYTES);
	put32(ret, MAGIC);
	ret[4] = (uint8_t)beat->from;
	ret[5] = (uint8_t)beat->to;
	ret[6] = (beat->urgent ? IS_URGENT : 0) | (beat->rejoined ? REJOINED : 0);
	put32(ret + 8, beat->lease_ms);
	put32(ret + 12, beat->grace_ms);
	put64(ret + 16, beat->incarnation);
	put64(ret + 24, beat->number);
	put64(ret + 32, beat->confirms_incarnation);
	put64(ret + 40, beat->confirms);
	sign(key, ret, ret + MAC_AT);
}

bool lease_looks_like_beat(const uint8_t *data, size_t bytes)
{
	return (bytes == LEASE_DATAGRAM_BYTES || bytes == LEASE_LONG_BYTES) && get32(data) == MAGIC;
}

bool lease_decode(struct lease_key *key, const uint8_t *data, size_t bytes, struct lease_beat *ret)
{
	uint8_t mac[SHA256_DIGEST_SIZE];

	if (!lease_looks_like_beat(data, bytes))
		return false;
	sign(key, data, mac);
	if (!memeql_sec(mac, data + MAC_AT, sizeof mac))
		return false;
	*ret = (struct lease_beat) {
		.from = data[4], .to = data[5], .urgent = data[6] & IS_URGENT, .lease_ms = get32(data + 8), .grace_ms = get32(data + 12),
		.incarnation = get64(data + 16), .number = get64(data + 24), .rejoined = data[6] & REJOINED,
		.confirms_incarnation = get64(data + 32), .confirms = get64(data + 40),
	};
	return ret->from >= 1 && ret->from <= NODE_ID_MAX;
}
