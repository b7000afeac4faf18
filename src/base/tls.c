#include "base/tls.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>

/* Only key exchanges with forward secrecy: recorded traffic stays secret even if the key is stolen later. */
#define PRIORITY                                                                                          \
	"NONE:+VERS-TLS1.3:+AES-256-GCM:+AES-128-GCM:+CHACHA20-POLY1305:+AEAD:+SHA384:+SHA256:+SIGN-ALL:" \
	"+GROUP-ALL:+ECDHE-PSK:+DHE-PSK"
#define HANDSHAKE_MS 3000
#define RECORD_BYTES 16384

int tls_session_new(void *psk_credentials, unsigned flags, gnutls_session_t *ret, struct err *err)
{
	gnutls_session_t session;
	int r = gnutls_init(&session, flags | GNUTLS_NO_SIGNAL | GNUTLS_NO_TICKETS);

	if (r < 0)
		return err_set(err, -ENOMEM, "cannot begin TLS: %s", gnutls_strerror(r));
	r = gnutls_priority_set_direct(session, PRIORITY, NULL);
	if (r == 0)
		r = gnutls_credentials_set(session, GNUTLS_CRD_PSK, psk_credentials);
	if (r < 0) {
		gnutls_deinit(session);
		return err_set(err, -EINVAL, "cannot set up TLS: %s", gnutls_strerror(r));
	}
	*ret = session;
	return 0;
}

int tls_give_key(const uint8_t *bytes, unsigned len, gnutls_datum_t *ret)
{
	ret->data = gnutls_malloc(len);
	if (!ret->data)
		return -1;
	memcpy(ret->data, bytes, len);
	ret->size = len;
	return 0;
}

/* ---- between nodes ---- */

static int find_key(gnutls_session_t session, const char *identity, gnutls_datum_t *ret)
{
	const struct psk_pair *keys = gnutls_session_get_ptr(session);
	const struct psk *key = streq(identity, keys->own.identity.text) ? &keys->own : &keys->other;

	if (!*identity || !streq(identity, key->identity.text))
		return -1;
	return tls_give_key(key->bytes, sizeof key->bytes, ret);
}

static void *make_server_credentials(struct tls *tls)
{
	if (gnutls_psk_allocate_server_credentials(&tls->server) < 0)
		return NULL;
	gnutls_psk_set_server_credentials_function(tls->server, find_key);
	return tls->server;
}

static void *make_client_credentials(struct tls *tls)
{
	const gnutls_datum_t key = { tls->keys.own.bytes, PSK_BYTES };

	if (gnutls_psk_allocate_client_credentials(&tls->client) < 0 ||
	    gnutls_psk_set_client_credentials(tls->client, tls->keys.own.identity.text, &key,
					      GNUTLS_PSK_KEY_RAW) < 0)
		return NULL;
	return tls->client;
}

struct tls *tls_new(const struct psk_pair *keys, unsigned flags)
{
	struct tls *tls = xcalloc(1, sizeof *tls);
	void *credentials;

	tls->keys = *keys;
	credentials = flags & GNUTLS_SERVER ? make_server_credentials(tls) : make_client_credentials(tls);
	if (!credentials || tls_session_new(credentials, flags, &tls->session, NULL) < 0)
		return tls_free(tls);
	gnutls_session_set_ptr(tls->session, &tls->keys);
	return tls;
}

struct tls *tls_free(struct tls *tls)
{
	if (!tls)
		return NULL;
	if (tls->session)
		gnutls_deinit(tls->session);
	if (tls->server)
		gnutls_psk_free_server_credentials(tls->server);
	if (tls->client)
		gnutls_psk_free_client_credentials(tls->client);
	explicit_bzero(tls, sizeof *tls);
	free(tls);
	return NULL;
}

/* ---- on a socket that blocks ---- */

struct tls *tls_handshake(int fd, const struct psk_pair *keys, unsigned flags)
{
	struct tls *tls = tls_new(keys, flags);
	int r;

	if (!tls)
		return NULL;
	gnutls_transport_set_int(tls->session, fd);
	gnutls_handshake_set_timeout(tls->session, HANDSHAKE_MS);
	do
		r = gnutls_handshake(tls->session);
	while (r == GNUTLS_E_INTERRUPTED);
	if (r == 0)
		return tls;
	(void)gnutls_alert_send_appropriate(tls->session, r); /* without it, the other end waits longer */
	return tls_free(tls);
}

/* These two return false at the end of the connection. */
static bool relay_inward(gnutls_session_t session, int plain)
{
	char data[RECORD_BYTES];
	ssize_t n = gnutls_record_recv(session, data, sizeof data);

	for (ssize_t sent = 0, part; sent < n; sent += part)
		if ((part = send(plain, data + sent, (size_t)(n - sent), MSG_NOSIGNAL)) < 0)
			return false;
	return n > 0 || n == GNUTLS_E_AGAIN || n == GNUTLS_E_INTERRUPTED;
}

static bool relay_outward(gnutls_session_t session, int plain)
{
	char data[RECORD_BYTES];
	ssize_t n = recv(plain, data, sizeof data, 0);

	if (n == 0)
		(void)gnutls_bye(session, GNUTLS_SHUT_WR); /* the other end may be gone */
	if (n <= 0)
		return false;
	gnutls_record_cork(session);
	return gnutls_record_send(session, data, (size_t)n) == n &&
	       gnutls_record_uncork(session, GNUTLS_RECORD_WAIT) >= 0;
}

/* GnuTLS reads one record at a time, and each fits the buffer.  So poll() sees all that is left to read. */
void tls_relay(struct tls *tls, int plain)
{
	struct pollfd ends[] = { { gnutls_transport_get_int(tls->session), POLLIN }, { plain, POLLIN } };
	bool is_open = true;

	while (is_open)
		if (poll(ends, ARRAY_SIZE(ends), -1) < 0)
			is_open = errno == EINTR;
		else
			is_open = ends[0].revents ? relay_inward(tls->session, plain)
						  : relay_outward(tls->session, plain);
}
