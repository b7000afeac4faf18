/* Secrets of 256 bits as hexadecimal text: random ones, and those that each node derives from the key of the cluster. */
#pragma once
#include "base/pmf_wire.h"

#define TOKEN_BYTES 32

struct token { char text[2 * TOKEN_BYTES + 1]; };

struct token token_random(void);
/* HMAC-SHA256.  A token for one purpose tells nothing about the key, or about a token for another purpose. */
struct token token_derive(const struct pmf_key *key, const char *purpose, const char *text);
/* Its run time does not depend on where the texts differ. */
bool token_matches(const char *secret, const char *given);
