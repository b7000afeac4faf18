/* Pre-shared keys (PSK) for TLS between nodes, and how a connection turns to TLS.
 *
 * A client sends psk_start_tls as its first bytes, and then begins TLS.  A server refuses all other
 * clients. */
#pragma once
#include "base/cluster_keys.h"

#define PSK_BYTES	32
#define PSK_START_BYTES 32

struct psk {
	struct key_id identity; /* "": there is no key */
	uint8_t bytes[PSK_BYTES];
};

/* A client uses `own`.  A server accepts both, because of rotations. */
struct psk_pair {
	struct psk own, other;
};

extern const char psk_start_tls[PSK_START_BYTES];
bool psk_starts_tls(const void *first_bytes);

/* purpose: a text for each protocol, so that its keys are of no use in another one. */
struct psk psk_derive(const struct pmf_key *key, const char *purpose);
struct psk_pair psk_derive_pair(const struct cluster_keys *keys, const char *purpose);
