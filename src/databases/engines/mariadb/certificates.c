#include "databases/engines/mariadb/certificates.h"

#include <arpa/inet.h>
#include <errno.h>
#include <gnutls/abstract.h>

#include "network/certificates/p256_key.h"

#define BEGINS	     1 /* a node with a wrong clock must replicate, too */
#define NO_END	     ((time_t)-1)
#define SERIAL_BYTES 16

struct subject {
	const char *name;
	char seed[DERIVED_BYTES];
	gnutls_x509_privkey_t key;
	gnutls_x509_crt_t certificate;
};

static void subject_done(struct subject *s)
{
	gnutls_x509_crt_deinit(s->certificate);
	gnutls_x509_privkey_deinit(s->key);
	explicit_bzero(s->seed, sizeof s->seed);
}

/* Without its first digit, each seed fits the curve. */
static int describe(struct subject *s, bool is_authority)
{
	int r = p256_key_from_number(s->seed + 1, &s->key) ?: gnutls_x509_crt_init(&s->certificate);
	gnutls_x509_crt_t c = s->certificate;
	unsigned char serial[64] = { 1 };
	size_t size = sizeof serial - 1;

	r = r ?: gnutls_x509_crt_set_version(c, 3) ?: gnutls_x509_crt_set_key(c, s->key);
	r = r ?: gnutls_x509_crt_get_key_id(c, 0, serial + 1, &size);
	r = r ?: gnutls_x509_crt_set_serial(c, serial, SERIAL_BYTES);
	r = r
		    ?: gnutls_x509_crt_set_dn_by_oid(c, GNUTLS_OID_X520_COMMON_NAME, 0, s->name,
						     (unsigned)strlen(s->name));
	r = r ?: gnutls_x509_crt_set_activation_time(c, BEGINS);
	r = r ?: gnutls_x509_crt_set_expiration_time(c, NO_END);
	return r ?: gnutls_x509_crt_set_basic_constraints(c, is_authority, is_authority ? 0 : -1);
}

static int name_host(gnutls_x509_crt_t c, const char *host)
{
	unsigned char address[16];
	unsigned size = inet_pton(AF_INET, host, address) ? 4 : inet_pton(AF_INET6, host, address) ? 16 : 0;

	if (size)
		return gnutls_x509_crt_set_subject_alt_name(c, GNUTLS_SAN_IPADDRESS, address, size,
							    GNUTLS_FSAN_APPEND);
	return gnutls_x509_crt_set_subject_alt_name(c, GNUTLS_SAN_DNSNAME, host, (unsigned)strlen(host),
						    GNUTLS_FSAN_APPEND);
}

static int add_signed(const struct subject *s, const struct subject *issuer, struct buf *text)
{
	char pem[2048];
	size_t size = sizeof pem;
	int r = gnutls_x509_crt_sign2(s->certificate, issuer->certificate, issuer->key, GNUTLS_DIG_SHA256,
				      GNUTLS_PRIVKEY_FLAG_REPRODUCIBLE);

	r = r ?: gnutls_x509_crt_export(s->certificate, GNUTLS_X509_FMT_PEM, pem, &size);
	if (r == 0)
		buf_add(text, pem, size);
	return r;
}

static int add_key(const struct subject *s, struct buf *text)
{
	char pem[1024];
	size_t size = sizeof pem;
	int r = gnutls_x509_privkey_export(s->key, GNUTLS_X509_FMT_PEM, pem, &size);

	if (r == 0)
		buf_add(text, pem, size);
	return r;
}

int certificates_derive(const struct instance *in, const char *host, const char *detour, char **ret_authority,
			char **ret_own, struct err *err)
{
	_cleanup_(subject_done) struct subject authority = { AUTHORITY_NAME }, own = { in->names[in->self] };
	_cleanup_free_ char *purpose = xasprintf("certificate for %s", host);
	_cleanup_(buf_done) struct buf authority_pem = { 0 }, own_pem = { 0 };
	int r = instance_derive(in, "authority", authority.seed, err)
			?: instance_derive(in, purpose, own.seed, err);

	if (r < 0)
		return r;
	r = describe(&authority, true) ?: add_signed(&authority, &authority, &authority_pem);
	r = r ?: describe(&own, false) ?: name_host(own.certificate, host);
	r = r ?: *detour ? name_host(own.certificate, detour) : 0;
	r = r ?: add_key(&own, &own_pem) ?: add_signed(&own, &authority, &own_pem);
	if (r)
		return err_set(err, -EIO, "cannot make the certificate for replication: %s",
			       gnutls_strerror(r));
	*ret_authority = buf_take(&authority_pem);
	*ret_own = buf_take(&own_pem);
	return 0;
}
