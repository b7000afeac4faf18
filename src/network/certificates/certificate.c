#include "network/certificates/certificate.h"

#include <errno.h>
#include <gnutls/x509.h>
#include <netdb.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/shape.h"

#define HANDSHAKE_MS 500
#define RELOAD_MS    500 /* that a server gets for it */
#define AGAIN_MS     10000
#define RELOADS	     2 /* for one change; the files may also have changed before the first look */

static void add_to_chain(struct certificate *chain, gnutls_x509_crt_t one)
{
	time_t ends = gnutls_x509_crt_get_expiration_time(one);

	if (!chain->expiry.at)
		(void)gnutls_x509_crt_get_fingerprint(one, GNUTLS_DIG_SHA256, chain->fingerprint,
						      &(size_t){ sizeof chain->fingerprint });
	if (ends > 0 && (!chain->expiry.at || ends < chain->expiry.at))
		chain->expiry = expiry_of(gnutls_x509_crt_get_activation_time(one), ends);
}

/* ---- files ---- */

int certificate_parse(const char *pem, struct certificate *ret)
{
	const gnutls_datum_t text = { (unsigned char *)pem, (unsigned)strlen(pem) };
	gnutls_x509_crt_t *list;
	unsigned count;

	*ret = (struct certificate){ 0 };
	if (gnutls_x509_crt_list_import2(&list, &count, &text, GNUTLS_X509_FMT_PEM, 0) < 0)
		return -EINVAL;
	for (unsigned i = 0; i < count; i++) {
		add_to_chain(ret, list[i]);
		gnutls_x509_crt_deinit(list[i]);
	}
	gnutls_free(list);
	return 0;
}

int certificate_read(const char *path, struct certificate *ret)
{
	_cleanup_free_ char *pem = NULL;
	size_t len;

	return file_read(path, CERTIFICATE_FILE_MAX, &pem, &len, NULL) ?: certificate_parse(pem, ret);
}

bool certificate_has_other_key(const char *path, const char *key_path)
{
	gnutls_certificate_credentials_t pair;
	int r;

	if (gnutls_certificate_allocate_credentials(&pair) < 0)
		return false;
	r = gnutls_certificate_set_x509_key_file(pair, path, key_path, GNUTLS_X509_FMT_PEM);
	gnutls_certificate_free_credentials(pair);
	return r == GNUTLS_E_CERTIFICATE_KEY_MISMATCH;
}

uint64_t certificate_files_stamp(const struct strlist *paths)
{
	uint64_t stamp = HASH_START;

	FOR_ALL(path, *paths) {
		struct stat st = { 0 };
		char text[96];

		(void)stat(path, &st); /* a missing file has a stamp, too */
		text_printf(text, sizeof text, "%llu %lld %lld.%ld", (unsigned long long)st.st_ino,
			    (long long)st.st_size, (long long)st.st_ctim.tv_sec, st.st_ctim.tv_nsec);
		stamp = hash_text(stamp, text);
	}
	return stamp;
}

/* ---- what a server presents ---- */

static int connect_to(const struct tls_server *server)
{
	const struct addrinfo hints = { .ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM };
	const struct timeval limit = { .tv_usec = HANDSHAKE_MS * 1000L };
	_cleanup_free_ char *port = xasprintf("%d", server->port);
	_cleanup_close_ int fd = -1;
	struct addrinfo *to;
	bool is_ready;

	if (getaddrinfo(server->address, port, &hints, &to) != 0)
		return -1;
	fd = socket(to->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
	is_ready = fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0 &&
		   setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) == 0 &&
		   connect(fd, to->ai_addr, to->ai_addrlen) == 0 && server->ask_for_tls(fd);
	freeaddrinfo(to);
	return is_ready ? TAKE_FD(fd) : -1;
}

static int shake_hands(gnutls_session_t session, struct certificate *ret)
{
	const gnutls_datum_t *chain;
	unsigned count = 0;

	gnutls_handshake_set_timeout(session, HANDSHAKE_MS);
	if (gnutls_handshake(session) < 0)
		return -EIO;
	chain = gnutls_certificate_get_peers(session, &count);
	for (unsigned i = 0; i < count; i++) {
		gnutls_x509_crt_t one = NULL;

		if (gnutls_x509_crt_init(&one) == 0 &&
		    gnutls_x509_crt_import(one, &chain[i], GNUTLS_X509_FMT_DER) == 0)
			add_to_chain(ret, one);
		gnutls_x509_crt_deinit(one);
	}
	(void)gnutls_bye(session, GNUTLS_SHUT_RDWR);
	return 0;
}

static int fetch_presented(const struct tls_server *server, struct certificate *ret)
{
	_cleanup_close_ int fd = connect_to(server);
	gnutls_certificate_credentials_t none;
	gnutls_session_t session = NULL;
	int r;

	if (fd < 0 || gnutls_certificate_allocate_credentials(&none) < 0)
		return -EIO;
	r = gnutls_init(&session, GNUTLS_CLIENT | GNUTLS_NO_SIGNAL) ?: gnutls_set_default_priority(session);
	r = r ?: gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, none);
	if (r == 0) {
		gnutls_transport_set_int(session, fd);
		r = shake_hands(session, ret);
	}
	gnutls_deinit(session);
	gnutls_certificate_free_credentials(none);
	return r;
}

/* ---- the watch ---- */

bool certificate_watch_look(struct certificate_watch *watch, const struct strlist *files,
			    const struct tls_server *server)
{
	struct certificate presented = { 0 }, stored = { 0 };
	uint64_t stamp = certificate_files_stamp(files);

	if (watch->stamp && stamp != watch->stamp) {
		*watch = (struct certificate_watch){ watch->expiry, stamp, monotonic_ms() + RELOAD_MS };
		return true;
	}
	watch->stamp = stamp;
	if (monotonic_ms() < watch->due_ms)
		return false;
	watch->due_ms = monotonic_ms() + AGAIN_MS;
	if (fetch_presented(server, &presented) < 0)
		return false;
	watch->expiry = presented.expiry;
	if (certificate_read(files->v[0], &stored) == 0 &&
	    memcmp(stored.fingerprint, presented.fingerprint, sizeof stored.fingerprint) == 0) {
		*watch = (struct certificate_watch){ presented.expiry, stamp, INT64_MAX };
		return false;
	}
	if (++watch->mismatches >= RELOADS)
		return false;
	watch->due_ms = monotonic_ms() + RELOAD_MS;
	return true;
}

char *certificate_watch_problem(const struct certificate_watch *watch, const char *path)
{
	enum expiry_state state = expiry_state(watch->expiry, realtime_ms() / 1000);
	_cleanup_free_ char *ends = expiry_text(watch->expiry.at, state);

	if (watch->mismatches >= RELOADS)
		return xasprintf("it cannot load the certificate %s or its key, so a restart would fail; it "
				 "keeps one that %s",
				 path, ends);
	return state ? xasprintf("its certificate %s; renew %s", ends, path) : xstrdup("");
}
