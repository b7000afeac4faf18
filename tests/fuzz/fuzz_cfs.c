/* libFuzzer target: the server's side of a link of the cluster file system must survive any frames of a node
 * that has proved the key.  It passes on only messages within the limits, and only names without a slash. */
#include <errno.h>
#include <nettle/hmac.h>
#include <sys/un.h>

#include "base/digest.h"
#include "base/psk.h"
#include "storage/cfs/fileop.h"
#include "storage/cfs/link.h"
#include "storage/cfs/records.h"
#include "stream_peer.h"

#define VERSION 3

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static struct cluster_keys keys = { .own = { .bytes = { 1 }, .len = 1 } };
static struct sockaddr_un address = { .sun_family = AF_UNIX };
static socklen_t address_len = sizeof address;
static struct link_end end;
static bool was_ready;

static struct link_end *on_hello(void *owner, const struct link_hello *other)
{
	return &end;
}
static void on_ready(void *owner, struct link *link, const struct link_hello *other)
{
	was_ready = true;
}
static void on_closed(void *owner, struct link *link, const char *why)
{
	assert(*why);
}

static void on_message(void *owner, const struct link_hello *other, const struct cfs_message *m)
{
	const char *name = NULL, *text = NULL;
	const struct file_request *request = file_request_check(m->detail, &name, &text);

	assert(m->kind < CFS_KIND_COUNT && m->lock.start <= m->lock.end);
	assert(!m->bytes || m->bytes->length <= LINK_BYTES_MAX);
	assert(!request || (!strchr(name, '/') && strlen(name) == request->name_length &&
			    strlen(text) <= request->text_length));
}

static void on_connection(uv_stream_t *listener, int status)
{
	static const struct link_events events = { on_hello, on_ready, on_message, on_closed, NULL };

	(void)link_accept(listener, &keys, &events, NULL);
}

/* A Unix socket with a name that the kernel chooses: TCP would run out of ports. */
static void start_server(void)
{
	static uv_tcp_t listener;
	int fd = socket(AF_UNIX, SOCK_STREAM, 0);

	assert(bind(fd, (struct sockaddr *)&address, sizeof address.sun_family) == 0);
	assert(getsockname(fd, (struct sockaddr *)&address, &address_len) == 0);
	assert(uv_tcp_init(uv_default_loop(), &listener) == 0 && uv_tcp_open(&listener, fd) == 0);
	assert(uv_listen((uv_stream_t *)&listener, 1, on_connection) == 0);
}

static struct arrival await_bytes(int fd)
{
	static char bytes[4096];
	ssize_t n;

	while ((n = recv(fd, bytes, sizeof bytes, 0)) < 0)
		(void)uv_run(uv_default_loop(), UV_RUN_ONCE);
	assert(n > 0);
	return (struct arrival){ bytes, (size_t)n };
}

static void send_records(int fd, struct records *records)
{
	_cleanup_(buf_done) struct buf bytes = records_flush(records);

	assert(!bytes.len || send(fd, bytes.s, bytes.len, 0) == (ssize_t)bytes.len);
}

static struct records *start_tls(int fd)
{
	struct records *records = records_new(&keys, false);
	struct arrival arrival = { 0 };
	int r;

	assert(records && send(fd, psk_start_tls, PSK_START_BYTES, 0) == PSK_START_BYTES);
	while ((r = records_handshake(records, &arrival)) == -EAGAIN) {
		send_records(fd, records);
		arrival = await_bytes(fd);
	}
	assert(r == 0);
	return records;
}

/* With this version the frames follow outside TLS. */
static void say_hello(int fd)
{
	static const char purpose[] = "parhelion cfs node";
	struct link_hello hello = { .name = "fs", .version = VERSION, .node = 1 };
	unsigned char challenge[PMF_PROOF_BYTES];
	struct hmac_sha256_ctx hmac;
	struct records *records;

	while (recv(fd, challenge, sizeof challenge, 0) != sizeof challenge)
		(void)uv_run(uv_default_loop(), UV_RUN_ONCE);
	hmac_sha256_set_key(&hmac, keys.own.len, keys.own.bytes);
	hmac_sha256_update(&hmac, sizeof purpose, (const uint8_t *)purpose);
	hmac_sha256_update(&hmac, sizeof challenge, challenge);
	hmac_sha256_update(&hmac, sizeof hello - sizeof hello.proof,
			   (const uint8_t *)&hello + sizeof hello.proof);
	hmac_sha256_finish(&hmac, sizeof hello.proof, hello.proof);
	records = start_tls(fd);
	records_write(records, &hello, sizeof hello);
	send_records(fd, records);
	records_free(records);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
	_cleanup_(buf_done) struct buf replies = { 0 };

	if (!end.keys)
		start_server();
	stream_done(&end.stream);
	end = (struct link_end){ .keys = &keys };
	was_ready = false;
	assert(connect(fd, (struct sockaddr *)&address, address_len) == 0);
	say_hello(fd);
	peer_talk(fd, data, size, &replies);
	assert(was_ready);
	return 0;
}
