/* A beat as a datagram: fixed length, authenticated.  Big-endian.
 *
 *      offset 0   uint32 magic                 0x50484c01, the last byte is the version
 *             4   uint8  from, to
 *             6   uint8  flags                 1: urgent; 2: rejoined
 *             7   uint8  zero
 *             8   uint32 lease_ms
 *            12   uint32 grace_ms              0: the node does not park
 *            16   uint64 incarnation
 *            24   uint64 number
 *            32   uint64 confirms_incarnation
 *            40   uint64 confirms
 *            48   HMAC-SHA256 over all bytes before it, with the key of the cluster
 *
 * A long datagram is filled with zeros up to a packet of 1500 bytes.  It shows whether the path still takes packets of that size.
 * An old or duplicate datagram does no harm: it proves only an old beat.  No memory is allocated. */
#pragma once
#include <nettle/hmac.h>

#include "core/lease/lease.h"

#define LEASE_DATAGRAM_BYTES 80
#define LEASE_PACKET_BYTES   1500       /* a long datagram with the headers of IP and UDP */
#define LEASE_LONG_BYTES     (LEASE_PACKET_BYTES - 48)  /* without the headers of IPv6 and UDP */
#define LEASE_KEY_BYTES      32

struct lease_key { struct hmac_sha256_ctx mac; };

void lease_key_set(struct lease_key *key, const uint8_t secret[LEASE_KEY_BYTES]);
void lease_encode(struct lease_key *key, const struct lease_beat *beat, uint8_t ret[LEASE_DATAGRAM_BYTES]);
bool lease_looks_like_beat(const uint8_t *data, size_t bytes);  /* by length and magic; the signature is not checked */
/* False: not a beat of this cluster; ret is unchanged. */
bool lease_decode(struct lease_key *key, const uint8_t *data, size_t bytes, struct lease_beat *ret);
