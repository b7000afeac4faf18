#include "base/psk.h"

#include <nettle/hmac.h>

#include "base/digest.h"

#define LABEL "parhelion tls"

const char psk_start_tls[PSK_START_BYTES] = "parhelion starts TLS 1";

bool psk_starts_tls(const void *first_bytes)
{
	return memcmp(first_bytes, psk_start_tls, sizeof psk_start_tls) == 0;
}

struct psk psk_derive(const struct pmf_key *key, const char *purpose)
{
	struct psk psk = { .identity = key_id_of(key) };
	struct hmac_sha256_ctx hmac;

	hmac_sha256_set_key(&hmac, key->len, key->bytes);
	hmac_sha256_update(&hmac, sizeof LABEL, (const uint8_t *)LABEL);
	hmac_sha256_update(&hmac, strlen(purpose), (const uint8_t *)purpose);
	hmac_sha256_finish(&hmac, sizeof psk.bytes, psk.bytes);
	return psk;
}

struct psk_pair psk_derive_pair(const struct cluster_keys *keys, const char *purpose)
{
	return (struct psk_pair){ psk_derive(&keys->own, purpose), psk_derive(&keys->other, purpose) };
}
