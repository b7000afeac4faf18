#include "node/quorum/qs_tls.h"

#include <errno.h>
#include <fcntl.h>

#include "base/secret.h"
#include "base/text.h"
#include "base/tls.h"

struct qs_credentials {
	gnutls_psk_server_credentials_t server;
	gnutls_psk_client_credentials_t client;
	const struct qs_secrets        *secrets;        /* server */
};

/* ---- the file ---- */

static int hex_digit(char c)
{
	const char *digits = "0123456789abcdef", *at = c ? strchr(digits, c | 0x20) : NULL;

	if (c >= '0' && c <= '9')
		return c - '0';
	return at ? (int)(at - digits) : -1;
}

static int parse_key(const char *hex, struct qs_secret *s)
{
	size_t len = strlen(hex);

	if (len % 2 || len / 2 < QS_SECRET_BYTES_MIN || len / 2 > QS_SECRET_BYTES_MAX)
		return -EINVAL;
	for (size_t i = 0; i < len; i += 2) {
		int high = hex_digit(hex[i]), low = hex_digit(hex[i + 1]);

		if (high < 0 || low < 0)
			return -EINVAL;
		s->key[i / 2] = (uint8_t)(high << 4 | low);
	}
	s->len = (unsigned)(len / 2);
	return 0;
}

static int parse_line(char *line, const char *path, size_t number, struct qs_secrets *secrets, struct err *err)
{
	char *colon = strrchr(line, ':');       /* the last one: the name of a cluster may contain colons */
	struct qs_secret *s = &secrets->v[secrets->n];

	if (secrets->n == QS_SECRETS_MAX)
		return err_set(err, -EINVAL, "%s has more than %d secrets", path, QS_SECRETS_MAX);
	if (!colon || colon == line || parse_key(colon + 1, s) < 0)
		return err_set(err, -EINVAL, "%s:%zu: a line is CLUSTER:SECRET, the secret %d to %d bytes in hexadecimal", path, number,
			       QS_SECRET_BYTES_MIN, QS_SECRET_BYTES_MAX);
	*colon = '\0';
	if (qs_secrets_find(secrets, line))
		return err_set(err, -EINVAL, "%s:%zu: there is a secret for this cluster already", path, number);
	s->cluster = xstrdup(line);
	secrets->n++;
	return 0;
}

static int parse_text(const char *text, const char *path, struct qs_secrets *secrets, struct err *err)
{
	FOR_TEXT_LINES(line, text) {
		text_cut_comment(line.text);
		if (parse_line(line.text, path, line.number, secrets, err) < 0)
			return -EINVAL;
	}
	return secrets->n ? 0 : err_set(err, -EINVAL, "%s has no secret", path);
}

int qs_secrets_load(const char *path, struct qs_secrets *secrets, struct err *err)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
	_cleanup_free_ char *bytes = xcalloc(1, SECRET_FILE_MAX), *text = xcalloc(1, TEXT_DECODED_SIZE(SECRET_FILE_MAX));
	ssize_t n;
	int r;

	if (fd < 0)
		return err_set(err, -errno, "cannot open %s: %s", path, strerror(errno));
	r = secret_file_check(fd, path, err);
	if (r < 0)
		return r;
	n = read(fd, bytes, SECRET_FILE_MAX);
	if (n < 0)
		return err_set(err, -errno, "cannot read %s: %s", path, strerror(errno));
	r = text_decode_into(bytes, (size_t)n, text, err) < 0 ? err_prefix(err, -EINVAL, "%s", path) : parse_text(text, path, secrets, err);
	explicit_bzero(bytes, (size_t)n);
	explicit_bzero(text, TEXT_DECODED_SIZE((size_t)n));
	return r;
}

void qs_secrets_done(struct qs_secrets *secrets)
{
	for (size_t i = 0; i < secrets->n; i++)
		free(secrets->v[i].cluster);
	explicit_bzero(secrets, sizeof *secrets);
}

const struct qs_secret *qs_secrets_find(const struct qs_secrets *secrets, const char *cluster)
{
	for (size_t i = 0; i < secrets->n; i++)
		if (streq(secrets->v[i].cluster, cluster))
			return &secrets->v[i];
	return NULL;
}

/* ---- sessions ---- */

static int on_server_key(gnutls_session_t session, const char *name, gnutls_datum_t *ret_key)
{
	const struct qs_credentials *c = gnutls_session_get_ptr(session);
	const struct qs_secret *s = qs_secrets_find(c->secrets, name);

	return s ? tls_give_key(s->key, s->len, ret_key) : -1;
}

int qs_credentials_server(const struct qs_secrets *secrets, struct qs_credentials **ret, struct err *err)
{
	struct qs_credentials *c = xcalloc(1, sizeof *c);
	int r = gnutls_psk_allocate_server_credentials(&c->server);

	if (r < 0) {
		free(c);
		return err_set(err, -ENOMEM, "cannot prepare TLS: %s", gnutls_strerror(r));
	}
	c->secrets = secrets;
	gnutls_psk_set_server_credentials_function(c->server, on_server_key);
	*ret = c;
	return 0;
}

int qs_credentials_client(const struct qs_secret *secret, struct qs_credentials **ret, struct err *err)
{
	gnutls_datum_t key = { (unsigned char *)secret->key, secret->len };     /* the library copies it */
	struct qs_credentials *c = xcalloc(1, sizeof *c);
	int r = gnutls_psk_allocate_client_credentials(&c->client);

	if (r == 0)
		r = gnutls_psk_set_client_credentials(c->client, secret->cluster, &key, GNUTLS_PSK_KEY_RAW);
	if (r < 0) {
		qs_credentials_free(c);
		return err_set(err, -ENOMEM, "cannot prepare TLS: %s", gnutls_strerror(r));
	}
	*ret = c;
	return 0;
}

void qs_credentials_free(struct qs_credentials *c)
{
	if (c && c->server)
		gnutls_psk_free_server_credentials(c->server);
	if (c && c->client)
		gnutls_psk_free_client_credentials(c->client);
	free(c);
}

int qs_session_new(const struct qs_credentials *c, unsigned flags, gnutls_session_t *ret, struct err *err)
{
	gnutls_session_t session;
	int r = c->server ? tls_session_new(c->server, flags | GNUTLS_SERVER, &session, err)
			  : tls_session_new(c->client, flags | GNUTLS_CLIENT, &session, err);

	if (r < 0)
		return r;
	gnutls_session_set_ptr(session, (void *)c);     /* only read, in on_server_key() */
	*ret = session;
	return 0;
}
