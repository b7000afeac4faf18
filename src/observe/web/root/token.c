#include "observe/web/root/token.h"

#include <nettle/base16.h>
#include <nettle/hmac.h>
#include <nettle/memops.h>
#include <sys/random.h>

#include "base/digest.h"

static struct token token_of(const uint8_t bytes[TOKEN_BYTES])
{
	struct token token = { 0 };

	base16_encode_update(token.text, TOKEN_BYTES, bytes);
	return token;
}

struct token token_random(void)
{
	uint8_t bytes[TOKEN_BYTES];

	if (getentropy(bytes, sizeof bytes) < 0)
		abort();
	return token_of(bytes);
}

struct token token_derive(const struct pmf_key *key, const char *purpose, const char *text)
{
	_cleanup_free_ char *input = xasprintf("parhelion webd %s\n%s", purpose, text);
	struct hmac_sha256_ctx hmac;
	uint8_t bytes[TOKEN_BYTES];

	hmac_sha256_set_key(&hmac, key->len, key->bytes);
	hmac_sha256_update(&hmac, strlen(input), (const uint8_t *)input);
	hmac_sha256_finish(&hmac, sizeof bytes, bytes);
	return token_of(bytes);
}

bool token_matches(const char *secret, const char *given)
{
	return strlen(secret) == strlen(given) && memeql_sec(secret, given, strlen(secret));
}
