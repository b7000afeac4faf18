/* The datagrams in which the nodes exchange hints.  Pure.  Numbers are big-endian.
 *
 *   magic "PHW" 3 | version 1 | node 1 | begins_list 1 | with_orphans 1 | 0 1
 *   incarnation 8 | wants_list 8
 *   for each hint:  struct connection 36 | kind 1
 *   the first 16 bytes of the HMAC-SHA256 of all that, by the key of the cluster */
#pragma once
#include <nettle/hmac.h>

#include "base/nodeset.h"
#include "network/wake/event.h"

#define DATAGRAM_HINTS 32
#define DATAGRAM_MAX   1224 /* fits the smallest MTU of IPv6 */

struct datagram {
	uint32_t node;
	bool begins_list, with_orphans;
	uint64_t incarnation;
	nodeset wants_list; /* the sender asks these nodes for a list with the orphans */
	size_t count;
	struct hint hints[DATAGRAM_HINTS];
};

/* Returns the length. */
size_t datagram_write(const struct datagram *datagram, const struct hmac_sha256_ctx *key,
		      uint8_t ret[DATAGRAM_MAX]);
/* False: it is not from a node of this cluster, or of another version. */
bool datagram_read(const uint8_t *bytes, size_t size, const struct hmac_sha256_ctx *key,
		   struct datagram *ret);
