/* The end of a certificate.  Times are seconds since 1970. */
#pragma once
#include <stdint.h>

struct expiry {
	int64_t at; /* 0: unknown */
	int64_t warn_at;
};

enum expiry_state { EXPIRY_FAR, EXPIRY_NEAR, EXPIRY_PAST };
extern const char *const expiry_state_names[]; /* ends with NULL */

struct expiry expiry_of(int64_t begins, int64_t ends);
enum expiry_state expiry_state(struct expiry expiry, int64_t now);
/* "expires on 2030-01-31 14:05 UTC", or "expired on ...".  Caller frees. */
char *expiry_text(int64_t at, enum expiry_state state);
