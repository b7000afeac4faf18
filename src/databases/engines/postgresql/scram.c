/* The stored form of a password (RFC 5802, RFC 7677). */
#include <nettle/base64.h>
#include <nettle/hmac.h>
#include <nettle/pbkdf2.h>
#include <sys/random.h>

#include "base/digest.h"
#include "databases/engines/postgresql/pg.h"

#define ITERATIONS 1
#define SALT_BYTES 16

static void add_base64(struct buf *text, const char *before, const uint8_t *data, size_t length)
{
	char encoded[BASE64_ENCODE_RAW_LENGTH(SHA256_DIGEST_SIZE)];

	base64_encode_raw(encoded, length, data);
	buf_puts(text, before);
	buf_add(text, encoded, BASE64_ENCODE_RAW_LENGTH(length));
}

static void derive(const uint8_t *salted, const char *label, uint8_t *ret)
{
	struct hmac_sha256_ctx hmac;

	hmac_sha256_set_key(&hmac, SHA256_DIGEST_SIZE, salted);
	hmac_sha256_update(&hmac, strlen(label), (const uint8_t *)label);
	hmac_sha256_finish(&hmac, SHA256_DIGEST_SIZE, ret);
}

/* libpq would take 4096 iterations, which each replica repeats in each failover.  They slow down the guessing
 * of a password, but this one has 256 random bits. */
static char *verifier_with(const char *secret, const uint8_t salt[static SALT_BYTES])
{
	uint8_t salted[SHA256_DIGEST_SIZE], key[SHA256_DIGEST_SIZE];
	struct sha256_ctx hash;
	struct buf text = { 0 };

	pbkdf2_hmac_sha256(strlen(secret), (const uint8_t *)secret, ITERATIONS, SALT_BYTES, salt,
			   sizeof salted, salted);
	buf_printf(&text, "SCRAM-SHA-256$%d", ITERATIONS);
	add_base64(&text, ":", salt, SALT_BYTES);
	derive(salted, "Client Key", key);
	sha256_init(&hash);
	sha256_update(&hash, sizeof key, key);
	sha256_finish(&hash, sizeof key, key);
	add_base64(&text, "$", key, sizeof key);
	derive(salted, "Server Key", key);
	add_base64(&text, ":", key, sizeof key);
	explicit_bzero(salted, sizeof salted);
	return buf_take(&text);
}

char *pg_scram_verifier(const char *secret)
{
	uint8_t salt[SALT_BYTES];

	return getrandom(salt, sizeof salt, 0) == sizeof salt ? verifier_with(secret, salt) : NULL;
}

char *pg_scram_fixed_verifier(const char *secret)
{
	return verifier_with(secret, (const uint8_t[SALT_BYTES]){ 0 });
}
