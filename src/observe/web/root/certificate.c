/* GnuTLS returns 0 or an error, so "a() ?: b()" stops at the first error. */
#include "observe/web/root/certificate.h"

#include <errno.h>
#include <gnutls/abstract.h>
#include <gnutls/x509.h>

#include "network/certificates/p256_key.h"
#include "observe/web/host.h"
#include "observe/web/root/token.h"

#define DAY_S		 86400
#define AUTHORITY_BEGINS 1577836800 /* 2020-01-01 */
#define NO_END		 ((time_t)-1)
#define SERIAL_BYTES	 20

static void certificate_freep(gnutls_x509_crt_t *certificate)
{
	gnutls_x509_crt_deinit(*certificate);
}
static void key_freep(gnutls_x509_privkey_t *key)
{
	gnutls_x509_privkey_deinit(*key);
}

#define DATUM(text) (&(gnutls_datum_t){ (unsigned char *)(text), (unsigned)strlen(text) })

static int read_certificate(const char *pem, gnutls_x509_crt_t *ret)
{
	return gnutls_x509_crt_init(ret) ?: gnutls_x509_crt_import(*ret, DATUM(pem), GNUTLS_X509_FMT_PEM);
}

static int derive_key(const struct pmf_key *cluster_key, gnutls_x509_privkey_t *ret)
{
	struct token seed = token_derive(cluster_key, "authority", "");
	int r;

	while ((r = p256_key_from_number(seed.text, ret)) == GNUTLS_E_ILLEGAL_PARAMETER)
		seed = token_derive(cluster_key, "authority", seed.text);
	return r;
}

struct subject {
	const char *name;
	struct token serial;
	time_t begins, ends;
	bool is_authority;
};

static int describe_subject(gnutls_x509_crt_t certificate, gnutls_x509_privkey_t key, const struct subject *s)
{
	unsigned char id[64];
	size_t id_size = sizeof id;

	return gnutls_x509_crt_set_version(certificate, 3) ?:
	       gnutls_x509_crt_set_serial(certificate, s->serial.text, SERIAL_BYTES) ?:
	       gnutls_x509_crt_set_dn_by_oid(certificate, GNUTLS_OID_X520_COMMON_NAME, 0, s->name, (unsigned)strlen(s->name)) ?:
	       gnutls_x509_crt_set_activation_time(certificate, s->begins) ?:
	       gnutls_x509_crt_set_expiration_time(certificate, s->ends) ?:
	       gnutls_x509_crt_set_key(certificate, key) ?:
	       gnutls_x509_crt_get_key_id(certificate, 0, id, &id_size) ?:
	       gnutls_x509_crt_set_subject_key_id(certificate, id, id_size) ?:
	       gnutls_x509_crt_set_basic_constraints(certificate, s->is_authority, s->is_authority ? 0 : -1) ?:
	       gnutls_x509_crt_set_key_usage(certificate, s->is_authority ? GNUTLS_KEY_KEY_CERT_SIGN : GNUTLS_KEY_DIGITAL_SIGNATURE) ?:
	       gnutls_x509_crt_set_key_purpose_oid(certificate, GNUTLS_KP_TLS_WWW_SERVER, 0);
}

/* A permitted name includes all names below it.  Those are excluded for a name without a dot: a node "app"
 * must not stand for the domain ".app". */
static int permit_host(gnutls_x509_name_constraints_t constraints, const char *host)
{
	_cleanup_free_ char *below = xasprintf(".%s", host);
	unsigned char range[32]; /* address and mask */
	size_t size = host_address(host, range);

	memset(range + size, 0xff, size);
	if (size)
		return gnutls_x509_name_constraints_add_permitted(
			constraints, GNUTLS_SAN_IPADDRESS, &(gnutls_datum_t){ range, 2 * (unsigned)size });
	return gnutls_x509_name_constraints_add_permitted(constraints, GNUTLS_SAN_DNSNAME, DATUM(host))
		       ?: strchr(host, '.') ? 0
					    : gnutls_x509_name_constraints_add_excluded(
						      constraints, GNUTLS_SAN_DNSNAME, DATUM(below));
}

static int limit_to_hosts(gnutls_x509_crt_t certificate, const struct strlist *hosts)
{
	gnutls_x509_name_constraints_t constraints;
	int r = gnutls_x509_name_constraints_init(&constraints);

	if (r < 0)
		return r;
	for (size_t i = 0; r == 0 && i < hosts->n; i++)
		r = permit_host(constraints, hosts->v[i]);
	r = r ?: gnutls_x509_crt_set_name_constraints(certificate, constraints, true);
	gnutls_x509_name_constraints_deinit(constraints);
	return r;
}

static int name_hosts(gnutls_x509_crt_t certificate, const struct strlist *hosts)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < hosts->n; i++) {
		const char *host = hosts->v[i];
		unsigned char address[16];
		size_t size = host_address(host, address);

		r = size ? gnutls_x509_crt_set_subject_alt_name(certificate, GNUTLS_SAN_IPADDRESS, address,
								(unsigned)size, GNUTLS_FSAN_APPEND)
			 : gnutls_x509_crt_set_subject_alt_name(certificate, GNUTLS_SAN_DNSNAME, host,
								(unsigned)strlen(host), GNUTLS_FSAN_APPEND);
	}
	return r;
}

/* With the deterministic signature of RFC 6979. */
static int sign_and_print(gnutls_x509_crt_t certificate, gnutls_x509_crt_t issuer, gnutls_x509_privkey_t key,
			  char **ret)
{
	gnutls_datum_t pem = { 0 };
	int r = gnutls_x509_crt_sign2(certificate, issuer, key, GNUTLS_DIG_SHA256,
				      GNUTLS_PRIVKEY_FLAG_REPRODUCIBLE)
			?: gnutls_x509_crt_export2(certificate, GNUTLS_X509_FMT_PEM, &pem);

	if (r == 0)
		*ret = xstrndup((char *)pem.data, pem.size);
	gnutls_free(pem.data);
	return r;
}

int certificate_authority(const struct pmf_key *key, const struct strlist *hosts, char **ret, struct err *err)
{
	/* The name stays when nodes are added, so a browser that trusts the old authority still accepts the
	 * old nodes. */
	_cleanup_free_ char *name = xasprintf("Parhelion cluster %.8s", token_derive(key, "name", "").text),
			    *list = strlist_join(hosts, " ");
	const struct subject subject = { name, token_derive(key, "serial", list), AUTHORITY_BEGINS, NO_END,
					 .is_authority = true };
	_cleanup_(certificate_freep) gnutls_x509_crt_t authority = NULL;
	_cleanup_(key_freep) gnutls_x509_privkey_t signer = NULL;
	int r = derive_key(key, &signer) ?:
		gnutls_x509_crt_init(&authority) ?:
		describe_subject(authority, signer, &subject) ?:
		limit_to_hosts(authority, hosts) ?:
		sign_and_print(authority, authority, signer, ret);

	return r ? err_set(err, -EIO, "cannot make the certificate of the cluster: %s", gnutls_strerror(r))
		 : 0;
}

int certificate_issue(const struct pmf_key *key, const char *authority, const struct strlist *hosts,
		      char **ret, struct err *err)
{
	time_t yesterday = time(NULL) - DAY_S; /* the clock of a browser may be late */
	const struct subject subject = { "Parhelion manager", token_random(), yesterday,
					 yesterday + CERTIFICATE_DAYS * DAY_S };
	_cleanup_(certificate_freep) gnutls_x509_crt_t issuer = NULL, certificate = NULL;
	_cleanup_(key_freep) gnutls_x509_privkey_t signer = NULL, own = NULL;
	_cleanup_free_ char *certificate_pem = NULL;
	char key_pem[1024], id[64];
	size_t key_size = sizeof key_pem, id_size = sizeof id;
	int r = derive_key(key, &signer) ?:
		read_certificate(authority, &issuer) ?:
		gnutls_x509_privkey_init(&own) ?:
		gnutls_x509_privkey_generate(own, GNUTLS_PK_ECDSA, GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1), 0) ?:
		gnutls_x509_privkey_export(own, GNUTLS_X509_FMT_PEM, key_pem, &key_size) ?:
		gnutls_x509_crt_init(&certificate) ?:
		describe_subject(certificate, own, &subject) ?:
		name_hosts(certificate, hosts) ?:
		gnutls_x509_crt_get_subject_key_id(issuer, id, &id_size, NULL) ?:
		gnutls_x509_crt_set_authority_key_id(certificate, id, id_size) ?:
		sign_and_print(certificate, issuer, signer, &certificate_pem);

	if (r)
		return err_set(err, -EIO, "cannot make the certificate of this node: %s", gnutls_strerror(r));
	*ret = xasprintf("%.*s%s", (int)key_size, key_pem, certificate_pem);
	return 0;
}

bool certificate_is_current(const char *pem, const char *authority, const struct strlist *hosts)
{
	_cleanup_(certificate_freep) gnutls_x509_crt_t issuer = NULL, certificate = NULL;
	unsigned faults;

	if (certificate_check_pair(pem, NULL) < 0 || read_certificate(pem, &certificate) < 0 ||
	    read_certificate(authority, &issuer) < 0 ||
	    gnutls_x509_crt_verify(certificate, &issuer, 1, 0, &faults) < 0 || faults)
		return false;
	for (size_t i = 0; i < hosts->n; i++)
		if (!gnutls_x509_crt_check_hostname(certificate, hosts->v[i]))
			return false;
	return gnutls_x509_crt_get_expiration_time(certificate) > time(NULL) + CERTIFICATE_RENEW_DAYS * DAY_S;
}

int certificate_check_pair(const char *pem, struct err *err)
{
	gnutls_certificate_credentials_t credentials;
	int r = gnutls_certificate_allocate_credentials(&credentials);

	if (r == 0) {
		r = gnutls_certificate_set_x509_key_mem(credentials, DATUM(pem), DATUM(pem),
							GNUTLS_X509_FMT_PEM);
		gnutls_certificate_free_credentials(credentials);
	}
	return r < 0 ? err_set(err, -EINVAL,
			       "give a certificate and its key in PEM format, without a passphrase (%s)",
			       gnutls_strerror(r))
		     : 0;
}

char *certificate_fingerprint(const char *pem)
{
	_cleanup_(certificate_freep) gnutls_x509_crt_t certificate = NULL;
	unsigned char digest[32];
	size_t size = sizeof digest;
	struct buf text = { 0 };

	if (read_certificate(pem, &certificate) == 0 &&
	    gnutls_x509_crt_get_fingerprint(certificate, GNUTLS_DIG_SHA256, digest, &size) == 0)
		for (size_t i = 0; i < size; i++)
			buf_printf(&text, "%s%02X", i ? ":" : "", digest[i]);
	return buf_take(&text);
}
