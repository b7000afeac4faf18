/* A private key that all nodes can compute from a secret. */
#pragma once
#include <gnutls/x509.h>

/* hex: the secret number, of up to 64 digits.  Returns 0 or an error of GnuTLS; GNUTLS_E_ILLEGAL_PARAMETER
 * for the one number in 2^32 that is too large for the curve. */
int p256_key_from_number(const char *hex, gnutls_x509_privkey_t *ret);
