/* A certificate that nobody checks: channel binding ties the encryption to the password. */
#include <errno.h>
#include <gnutls/x509.h>
#include <time.h>

#include "databases/engines/postgresql/pg.h"

#define CERTIFICATE "peer.pem"
#define NEVER	    ((time_t)-1)

static int describe(gnutls_x509_crt_t certificate, gnutls_x509_privkey_t key)
{
	static const char name[] = "Parhelion database";
	time_t now = time(NULL);
	int r = gnutls_x509_crt_set_version(certificate, 3);

	r = r ?: gnutls_x509_crt_set_serial(certificate, "\1", 1);
	r = r
		    ?: gnutls_x509_crt_set_dn_by_oid(certificate, GNUTLS_OID_X520_COMMON_NAME, 0, name,
						     strlen(name));
	r = r ?: gnutls_x509_crt_set_activation_time(certificate, now);
	r = r ?: gnutls_x509_crt_set_expiration_time(certificate, NEVER);
	return r ?: gnutls_x509_crt_set_key(certificate, key);
}

static int certificate_make(char **ret_pem, struct err *err)
{
	gnutls_x509_crt_t certificate = NULL;
	gnutls_x509_privkey_t key = NULL;
	char key_pem[1024] = "", pem[2048] = "";
	size_t key_size = sizeof key_pem, size = sizeof pem;
	int r = gnutls_x509_privkey_init(&key) ?: gnutls_x509_crt_init(&certificate);

	r = r
		    ?: gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA,
						    GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1), 0);
	r = r ?: describe(certificate, key);
	r = r ?: gnutls_x509_crt_sign2(certificate, certificate, key, GNUTLS_DIG_SHA256, 0);
	r = r ?: gnutls_x509_privkey_export(key, GNUTLS_X509_FMT_PEM, key_pem, &key_size);
	r = r ?: gnutls_x509_crt_export(certificate, GNUTLS_X509_FMT_PEM, pem, &size);
	gnutls_x509_crt_deinit(certificate);
	gnutls_x509_privkey_deinit(key);
	if (r)
		return err_set(err, -EIO, "cannot make a certificate for the server: %s", gnutls_strerror(r));
	*ret_pem = xasprintf("%.*s%.*s", (int)key_size, key_pem, (int)size, pem);
	explicit_bzero(key_pem, sizeof key_pem);
	return 0;
}

int pg_own_certificate(const struct instance *in, char **ret_path, struct err *err)
{
	_cleanup_free_ char *pem = NULL;

	*ret_path = xasprintf("%s/" CERTIFICATE, in->run_dir);
	if (access(*ret_path, F_OK) == 0)
		return 0;
	return certificate_make(&pem, err) ?: MIN(instance_write(in, CERTIFICATE, pem, err), 0);
}

int pg_add_own_certificate(const struct instance *in, struct buf *text, struct err *err)
{
	_cleanup_free_ char *path = NULL;
	int r = pg_own_certificate(in, &path, err);

	pg_add_line(text, "ssl_cert_file", path);
	pg_add_line(text, "ssl_key_file", path);
	return r;
}
