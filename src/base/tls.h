/* TLS 1.3 with a pre-shared key, by GnuTLS: between nodes, and to the quorum server. */
#pragma once
#include <gnutls/gnutls.h>

#include "base/psk.h"

/* A session without a transport.  flags: GNUTLS_SERVER or GNUTLS_CLIENT, as the credentials, and others. */
int tls_session_new(void *psk_credentials, unsigned flags, gnutls_session_t *ret, struct err *err);
/* For the callback in which a server finds the key of a client. */
int tls_give_key(const uint8_t *bytes, unsigned len, gnutls_datum_t *ret);

/* One end of a connection between nodes. */
struct tls {
	gnutls_session_t session;
	gnutls_psk_server_credentials_t server;
	gnutls_psk_client_credentials_t client;
	struct psk_pair keys;
};

struct tls *tls_new(const struct psk_pair *keys, unsigned flags); /* NULL: GnuTLS cannot be used */
struct tls *tls_free(struct tls *tls);

/* These two block.  NULL: the other end has not proved the key in time. */
struct tls *tls_handshake(int fd, const struct psk_pair *keys, unsigned flags);
/* Copies between the connection and a socket until either ends.  Only one side may send at a time. */
void tls_relay(struct tls *tls, int plain);
