/* Ends a hash or an HMAC, and resets its context.  ret gets the first `length` bytes.  Use these functions
 * instead of Nettle's own, whose arguments differ between its versions 3 and 4. */
#pragma once
#include <assert.h>
#include <nettle/hmac.h>
#include <nettle/md5.h>
#include <nettle/sha1.h>
#include <nettle/sha2.h>
#include <nettle/version.h>
#include <string.h>

#if NETTLE_VERSION_MAJOR >= 4
#define DIGEST_OUTPUT(array) (array)
#else
#define DIGEST_OUTPUT(array) sizeof(array), (array)
#endif

#define DEFINE_FINISH(name, size)                                                             \
	static inline void name##_finish(struct name##_ctx *ctx, size_t length, uint8_t *ret) \
	{                                                                                     \
		uint8_t whole[size];                                                          \
		assert(length <= sizeof whole);                                               \
		name##_digest(ctx, DIGEST_OUTPUT(whole));                                     \
		memcpy(ret, whole, length);                                                   \
		explicit_bzero(whole, sizeof whole);                                          \
	}

DEFINE_FINISH(md5, MD5_DIGEST_SIZE)	       /* md5_finish() */
DEFINE_FINISH(sha1, SHA1_DIGEST_SIZE)	       /* sha1_finish() */
DEFINE_FINISH(sha256, SHA256_DIGEST_SIZE)      /* sha256_finish() */
DEFINE_FINISH(hmac_sha256, SHA256_DIGEST_SIZE) /* hmac_sha256_finish() */
