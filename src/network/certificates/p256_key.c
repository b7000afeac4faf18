/* GnuTLS cannot compute the public point for a given secret number, so nettle does. */
#include "network/certificates/p256_key.h"

#include <nettle/bignum.h>
#include <nettle/ecc-curve.h>
#include <nettle/ecc.h>

#define P256_BYTES 32

int p256_key_from_number(const char *hex, gnutls_x509_privkey_t *ret)
{
	enum { X, Y, SECRET, PARTS };
	unsigned char bytes[PARTS][P256_BYTES];
	gnutls_datum_t parts[PARTS];
	struct ecc_scalar scalar;
	struct ecc_point point;
	mpz_t numbers[PARTS];
	bool fits;

	mpz_inits(numbers[X], numbers[Y], numbers[SECRET], NULL);
	ecc_scalar_init(&scalar, nettle_get_secp_256r1());
	ecc_point_init(&point, nettle_get_secp_256r1());
	fits = mpz_set_str(numbers[SECRET], hex, 16) == 0 && ecc_scalar_set(&scalar, numbers[SECRET]);
	if (fits) {
		ecc_point_mul_g(&point, &scalar);
		ecc_point_get(&point, numbers[X], numbers[Y]);
	}
	for (int i = 0; i < PARTS; i++) {
		nettle_mpz_get_str_256(P256_BYTES, bytes[i], numbers[i]);
		parts[i] = (gnutls_datum_t){ bytes[i], P256_BYTES };
		mpz_clear(numbers[i]);
	}
	ecc_point_clear(&point);
	ecc_scalar_clear(&scalar);
	if (!fits)
		return GNUTLS_E_ILLEGAL_PARAMETER;
	return gnutls_x509_privkey_init(ret)
		       ?: gnutls_x509_privkey_import_ecc_raw(*ret, GNUTLS_ECC_CURVE_SECP256R1, &parts[X],
							     &parts[Y], &parts[SECRET]);
}
