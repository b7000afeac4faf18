#include "storage/cfs/records.h"

#include <errno.h>

#include "base/tls.h"

struct records {
	struct tls *tls;
	struct arrival *arrival; /* during a call that reads */
	struct buf output;
	bool has_failed;
};

static ssize_t pull(gnutls_transport_ptr_t transport, void *to, size_t room)
{
	struct records *r = transport;
	size_t n = r->arrival ? MIN(room, r->arrival->len) : 0;

	if (!n) {
		gnutls_transport_set_errno(r->tls->session, EAGAIN);
		return -1;
	}
	memcpy(to, r->arrival->data, n);
	r->arrival->data += n;
	r->arrival->len -= n;
	return (ssize_t)n;
}

static ssize_t push(gnutls_transport_ptr_t transport, const void *data, size_t len)
{
	buf_add(&((struct records *)transport)->output, data, len);
	return (ssize_t)len;
}

struct records *records_new(const struct cluster_keys *keys, bool is_server)
{
	const struct psk_pair pair = psk_derive_pair(keys, "cfs");
	struct records *r = xcalloc(1, sizeof *r);

	r->tls = tls_new(&pair, GNUTLS_NONBLOCK | (is_server ? GNUTLS_SERVER : GNUTLS_CLIENT));
	if (!r->tls)
		return records_free(r);
	gnutls_transport_set_ptr(r->tls->session, r);
	gnutls_transport_set_pull_function(r->tls->session, pull);
	gnutls_transport_set_push_function(r->tls->session, push);
	gnutls_handshake_set_timeout(r->tls->session, 0); /* the link has a timer */
	return r;
}

struct records *records_free(struct records *r)
{
	if (r) {
		tls_free(r->tls);
		buf_done(&r->output);
	}
	free(r);
	return NULL;
}

int records_handshake(struct records *r, struct arrival *arrival)
{
	int result;

	r->arrival = arrival;
	do
		result = gnutls_handshake(r->tls->session);
	while (result == GNUTLS_E_AGAIN && arrival->len);
	r->arrival = NULL;
	return result == 0 ? 0 : result == GNUTLS_E_AGAIN ? -EAGAIN : -EPROTO;
}

/* GnuTLS also says "again" after a record without data, such as a key update. */
ssize_t records_read(struct records *r, struct arrival *arrival, void *to, size_t room)
{
	ssize_t n;

	if (r->has_failed)
		return -EPROTO;
	r->arrival = arrival;
	do
		n = gnutls_record_recv(r->tls->session, to, room);
	while (n == GNUTLS_E_AGAIN && arrival->len);
	r->arrival = NULL;
	return n > 0 ? n : n == GNUTLS_E_AGAIN ? -EAGAIN : -EPROTO;
}

void records_write(struct records *r, const void *data, size_t len)
{
	gnutls_record_cork(r->tls->session);
	r->has_failed = r->has_failed || gnutls_record_send(r->tls->session, data, len) != (ssize_t)len;
}

struct buf records_flush(struct records *r)
{
	struct buf output;

	if (gnutls_record_check_corked(r->tls->session))
		r->has_failed =
			r->has_failed || gnutls_record_uncork(r->tls->session, GNUTLS_RECORD_WAIT) < 0;
	output = r->output;
	r->output = (struct buf){ 0 };
	return output;
}
