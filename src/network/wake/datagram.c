#include "network/wake/datagram.h"

#include <nettle/macros.h>
#include <nettle/memops.h>

#include "base/digest.h"
#include "base/macros.h"

enum { NODE_AT = 4, BEGINS_AT = 5, ORPHANS_AT = 6, INCARNATION_AT = 8, WANTS_AT = 16 };
enum { HEAD_SIZE = 24, PROOF_SIZE = 16, HINT_SIZE = sizeof(struct connection) + 1 };
static_assert(HEAD_SIZE + DATAGRAM_HINTS * HINT_SIZE + PROOF_SIZE == DATAGRAM_MAX, "see the header");

static const uint8_t magic[4] = { 'P', 'H', 'W', 1 };

static void prove(struct hmac_sha256_ctx key, const uint8_t *bytes, size_t size, uint8_t ret[PROOF_SIZE])
{
	hmac_sha256_update(&key, size, bytes);
	hmac_sha256_finish(&key, PROOF_SIZE, ret);
}

size_t datagram_write(const struct datagram *d, const struct hmac_sha256_ctx *key, uint8_t ret[DATAGRAM_MAX])
{
	size_t size = HEAD_SIZE;

	memset(ret, 0, HEAD_SIZE);
	memcpy(ret, magic, sizeof magic);
	ret[NODE_AT] = (uint8_t)d->node;
	ret[BEGINS_AT] = d->begins_list;
	ret[ORPHANS_AT] = d->with_orphans;
	WRITE_UINT64(ret + INCARNATION_AT, d->incarnation);
	WRITE_UINT64(ret + WANTS_AT, d->wants_list);
	for (size_t i = 0; i < d->count; i++, size += HINT_SIZE) {
		memcpy(ret + size, &d->hints[i].connection, sizeof(struct connection));
		ret[size + HINT_SIZE - 1] = (uint8_t)d->hints[i].kind;
	}
	prove(*key, ret, size, ret + size);
	return size + PROOF_SIZE;
}

bool datagram_read(const uint8_t *bytes, size_t size, const struct hmac_sha256_ctx *key, struct datagram *ret)
{
	uint8_t proof[PROOF_SIZE];

	if (size < HEAD_SIZE + PROOF_SIZE || size > DATAGRAM_MAX || memcmp(bytes, magic, sizeof magic) != 0)
		return false;
	size -= PROOF_SIZE;
	prove(*key, bytes, size, proof);
	if (!memeql_sec(proof, bytes + size, sizeof proof))
		return false;
	*ret = (struct datagram){ .node = bytes[NODE_AT],
				  .begins_list = bytes[BEGINS_AT],
				  .with_orphans = bytes[ORPHANS_AT],
				  .incarnation = READ_UINT64(bytes + INCARNATION_AT),
				  .wants_list = READ_UINT64(bytes + WANTS_AT) };
	for (size_t at = HEAD_SIZE; at + HINT_SIZE <= size; at += HINT_SIZE) {
		memcpy(&ret->hints[ret->count].connection, bytes + at, sizeof(struct connection));
		ret->hints[ret->count++].kind = bytes[at + HINT_SIZE - 1];
	}
	return true;
}
