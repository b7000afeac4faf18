#include "storage/cfs/link.h"

#include <errno.h>
#include <nettle/hmac.h>
#include <nettle/memops.h>
#include <stdio.h>
#include <sys/random.h>

#include "base/digest.h"
#include "base/log.h"
#include "base/nodeset.h"
#include "base/psk.h"
#include "storage/cfs/records.h"

#define VERSION       3u
#define VERSION_TLS   4u        /* the same frames, inside TLS */
#define RECORDS_BYTES (256u * 1024)     /* of one read() with TLS */
#define HELLO_MS      3000      /* from the connection to the other side's hello */
#define ALIVE_MS      1000      /* each side says how much it has received, also when there is nothing else to send */
#define SILENT_MAX    4         /* such times without a byte from the other side: the path is broken, so make a new connection */
#define INPUT_BYTES   8192      /* one read() brings several small parts; larger parts are read to their place */
#define HELD_MAX      7         /* frames that wait for the next one */
#define STRIPE_BYTES  4096      /* smaller messages use no lane: they gain nothing, and could wait behind large ones */
#define NOTHING       UINT32_MAX

/* Little-endian; all fields are aligned, so there is no padding. */
struct link_frame {
	uint64_t number, received;      /* of this message; 0: there is none.  The last message of the other side */
	uint64_t id, oldest, file[CFS_FILES_MAX], change, offset, length, orphan;
	uint64_t lock_owner, lock_start, lock_end;
	int32_t  error;
	uint32_t kind, lock_pid, bytes, detail;         /* NOTHING: none */
	uint8_t  keep, lock_type, lock_flock, lock_wait, sync_follows, delegate, early, is_open, is_unsure, unused[3];
};

/* A node begins with CHALLENGE, a server with OPENING: it takes the first bytes of the node, which announce the HANDSHAKE of TLS. */
enum state { CHALLENGE, OPENING, HANDSHAKE, HELLO, READY, CLOSED };

struct link {
	uv_tcp_t   tcp;
	uv_timer_t timer;
	uv_connect_t connect;
	int        handles;
	const struct link_events *events;
	void      *owner;
	struct cluster_keys *keys;
	struct pmf_key key;             /* of the proofs on this connection */
	struct link_end *end;           /* the server: from the hello on */
	bool       is_server;
	enum state state;
	enum link_tls tls;
	struct records *records;        /* NULL: the next bytes are outside TLS */
	unsigned   silent;
	unsigned char challenge[PMF_PROOF_BYTES];       /* ours, or the one to answer */
	struct link_hello other;
	struct link_frame held[HELD_MAX];
	size_t     n_held;
	struct link *main;              /* of a lane */
	struct link *lane[LINK_LANES_MAX];
	size_t     turn;                /* the lane that has had the last large message; LINK_LANES_MAX: the link itself */
	/* What is being read: the place, and how much of it is there. */
	char      *to;
	size_t     want, have;
	struct link_frame frame;
	struct cfs_bytes *bytes, *detail;
	char       input[INPUT_BYTES];
};

struct sending {
	uv_write_t write;
	struct cfs_message message;
	struct buf encrypted;
	struct link_frame frame[];      /* the held ones, then that of the message */
};

/* ---- proofs ---- */

static void prove(const struct link *l, const struct link_hello *h, const unsigned char challenge[PMF_PROOF_BYTES], bool by_server,
	unsigned char proof[PMF_PROOF_BYTES])
{
	const char *purpose = by_server ? "parhelion cfs server" : "parhelion cfs node";
	struct hmac_sha256_ctx hmac;

	hmac_sha256_set_key(&hmac, l->key.len, l->key.bytes);
	hmac_sha256_update(&hmac, strlen(purpose) + 1, (const uint8_t *)purpose);
	hmac_sha256_update(&hmac, PMF_PROOF_BYTES, challenge);
	hmac_sha256_update(&hmac, sizeof *h - sizeof h->proof, h->nonce);
	hmac_sha256_finish(&hmac, PMF_PROOF_BYTES, proof);
}

static bool is_genuine(const struct link *l, const struct link_hello *h)
{
	unsigned char proof[PMF_PROOF_BYTES];

	prove(l, h, l->challenge, !l->is_server, proof);
	return memeql_sec(proof, h->proof, sizeof proof) && memchr(h->name, 0, sizeof h->name);
}

/* The key may have been rotated since the last connection.  If it cannot be read, the last one stays. */
static void take_own_key(struct link *l)
{
	(void)cluster_keys_read(l->keys, NULL);
	l->key = l->keys->own;
}

/* A server answers with the key that the node has used. */
static bool finds_key(struct link *l, const struct link_hello *h)
{
	take_own_key(l);
	if (is_genuine(l, h))
		return true;
	l->key = l->keys->other;
	return l->key.len && is_genuine(l, h);
}

/* ---- the end of a link ---- */

static void on_closed(uv_handle_t *handle)
{
	struct link *l = handle->data;

	if (--l->handles)
		return;
	cfs_bytes_unref(l->bytes);
	cfs_bytes_unref(l->detail);
	records_free(l->records);
	free(l);
}

static void close_handles(struct link *l)
{
	l->state = CLOSED;
	uv_close((uv_handle_t *)&l->tcp, on_closed);
	uv_close((uv_handle_t *)&l->timer, on_closed);
}

void link_close(struct link *l, const char *why)
{
	struct link *main = l->main ?: l;
	bool ends_all = l == main || l->state == READY;         /* a lane that never got ready has carried nothing */

	if (l->state == CLOSED)
		return;
	for (size_t i = 0; i < LINK_LANES_MAX; i++)
		if (main->lane[i] && (ends_all || main->lane[i] == l))
			close_handles(TAKE_PTR(main->lane[i]));
	if (!ends_all)
		return;
	close_handles(main);
	main->events->closed(main->owner, main, why);
}

static void on_silence(uv_timer_t *timer) { link_close(timer->data, "the other side did not say who it is"); }

/* ---- sending ---- */

static void on_sent(uv_write_t *write, int status)
{
	struct sending *s = write->data;

	cfs_message_unref(&s->message);
	buf_done(&s->encrypted);
	free(s);
	(void)status;           /* an error also ends the reading */
}

/* Takes `s`.  uv_write() is only for what the socket does not accept at once: it costs another turn of the loop. */
static void write_parts(struct link *l, struct sending *s, uv_buf_t *parts, unsigned n)
{
	int r = uv_try_write((uv_stream_t *)&l->tcp, parts, n);
	size_t sent = r > 0 ? (size_t)r : 0;

	for (; n && sent >= parts->len; parts++, n--)
		sent -= parts->len;
	if (n)
		*parts = uv_buf_init(parts->base + sent, (unsigned)(parts->len - sent));
	if (!n || uv_write(&s->write, (uv_stream_t *)&l->tcp, parts, n, on_sent) < 0)
		on_sent(&s->write, 0);
}

static void flush_records(struct link *l)
{
	struct buf encrypted = records_flush(l->records);
	uv_buf_t part = uv_buf_init(encrypted.s, (unsigned)encrypted.len);
	struct sending *s;

	if (!encrypted.s)
		return;
	s = xcalloc(1, sizeof *s);
	s->write.data = s;
	s->encrypted = encrypted;
	write_parts(l, s, &part, 1);
}

/* Takes `s`. */
static void send_parts(struct link *l, struct sending *s, uv_buf_t *parts, unsigned n)
{
	if (!l->records) {
		write_parts(l, s, parts, n);
		return;
	}
	for (unsigned i = 0; i < n; i++)
		records_write(l->records, parts[i].base, parts[i].len);
	on_sent(&s->write, 0);
	flush_records(l);
}

static uint32_t version_of(const struct link *l) { return l->tls == LINK_TLS_ALL ? VERSION_TLS : VERSION; }

static struct link_frame frame_of(const struct link *l, uint64_t number, const struct cfs_message *m)
{
	struct link_frame frame = { .number = number, .received = l->end->stream.received, .id = m->id, .oldest = m->oldest,
		.change = m->number, .offset = m->offset, .length = m->length, .orphan = m->orphan, .lock_owner = m->lock.owner,
		.lock_start = m->lock.start, .lock_end = m->lock.end, .error = m->error, .kind = m->kind, .lock_pid = m->lock.pid,
		.bytes = m->bytes ? m->bytes->length : NOTHING, .detail = m->detail ? m->detail->length : NOTHING, .keep = m->keep,
		.lock_type = m->lock.type, .lock_flock = m->lock.flock, .lock_wait = m->lock.wait, .sync_follows = m->sync_follows,
		.delegate = m->delegate, .early = m->early, .is_open = m->is_open, .is_unsure = m->is_unsure };

	memcpy(frame.file, m->file, sizeof frame.file);
	return frame;
}

static struct link *choose_lane(struct link *l, const struct cfs_message *m)
{
	if (!m->bytes || m->bytes->length < STRIPE_BYTES)
		return l;
	for (;;) {
		l->turn = (l->turn + 1) % (LINK_LANES_MAX + 1);
		if (l->turn == LINK_LANES_MAX)
			return l;
		if (l->lane[l->turn] && l->lane[l->turn]->state == READY)
			return l->lane[l->turn];
	}
}

static void write_frame(struct link *l, uint64_t number, const struct cfs_message *m)
{
	size_t size = (l->n_held + 1) * sizeof(struct link_frame);
	struct sending *s = xcalloc(1, sizeof *s + size);
	uv_buf_t parts[3];
	unsigned n = 0;

	s->write.data = s;
	s->message = *m;
	cfs_message_ref(m);
	memcpy(s->frame, l->held, l->n_held * sizeof *l->held);
	s->frame[l->n_held] = frame_of(l, number, m);
	l->n_held = 0;
	parts[n++] = uv_buf_init((char *)s->frame, (unsigned)size);
	if (m->bytes && m->bytes->length)
		parts[n++] = uv_buf_init((char *)m->bytes->data, m->bytes->length);
	if (m->detail && m->detail->length)
		parts[n++] = uv_buf_init((char *)m->detail->data, m->detail->length);
	send_parts(choose_lane(l, m), s, parts, n);
}

void link_send(struct link *l, const struct stream_message *m)
{
	if (m->message.can_wait && !m->message.bytes && !m->message.detail && l->n_held < HELD_MAX)
		l->held[l->n_held++] = frame_of(l, m->number, &m->message);
	else
		write_frame(l, m->number, &m->message);
}

static void on_time(uv_timer_t *timer)
{
	struct link *l = timer->data;

	if (++l->silent > SILENT_MAX)
		link_close(l, "the other side is silent");
	else
		write_frame(l, 0, &(struct cfs_message){ 0 });
}

static void send_hello(struct link *l)
{
	struct sending *s = xcalloc(1, sizeof *s + sizeof(struct link_hello));
	struct link_hello *h = (struct link_hello *)(s + 1);
	uv_buf_t part = uv_buf_init((char *)h, sizeof *h);

	s->write.data = s;
	*h = l->end->self;
	h->version = version_of(l);
	h->lanes = l->main || l->events->lane;
	h->received = l->end->stream.received;
	if (l->is_server) {
		prove(l, h, l->other.nonce, true, h->proof);
	} else {
		take_own_key(l);
		if (getrandom(h->nonce, sizeof h->nonce, 0) != sizeof h->nonce) {
			free(s);
			link_close(l, "no random numbers");
			return;
		}
		prove(l, h, l->challenge, false, h->proof);
		memcpy(l->challenge, h->nonce, sizeof h->nonce);        /* the server must answer this one */
	}
	send_parts(l, s, &part, 1);
}

/* ---- receiving ---- */

static void expect(struct link *l, void *to, size_t want)
{
	l->to = to;
	l->want = want;
	l->have = 0;
}

static void begin_frames(struct link *l)
{
	l->state = READY;
	if (l->tls != LINK_TLS_ALL)
		l->records = records_free(l->records);
	(void)uv_timer_start(&l->timer, on_time, ALIVE_MS, ALIVE_MS);
	expect(l, &l->frame, sizeof l->frame);
}

static void begin(struct link *l)
{
	begin_frames(l);
	stream_confirm(&l->end->stream, l->other.received);
	for (const struct stream_message *m = l->end->stream.first; m; m = m->next)
		link_send(l, m);
	l->events->ready(l->owner, l, &l->other);
}

/* The numbers of the messages count only between the same two processes. */
static bool is_same_side(const struct link_hello *a, const struct link_hello *b)
{
	return streq(a->name, b->name) && a->node == b->node && a->epoch == b->epoch && a->life == b->life && a->version == b->version;
}

static void accept_lane(struct link *l)
{
	struct link *main = l->events->lane ? l->events->lane(l->owner, &l->other) : NULL;
	size_t i = 0;

	while (main && i < LINK_LANES_MAX && main->lane[i])
		i++;
	if (!main || i == LINK_LANES_MAX || !is_same_side(&l->other, &main->other)) {
		link_close(l, "refused");
		return;
	}
	l->events->closed(l->owner, l, "it has become a lane");
	main->lane[i] = l;
	l->main = main;
	l->end = main->end;
	send_hello(l);
	begin_frames(l);
}

/* The other side tries again ten times a second, so the log has each node once. */
static void refuse_version(struct link *l)
{
	static nodeset told;
	uint32_t node = l->other.node;

	if (node >= 1 && node <= NODE_ID_MAX && !nodeset_has(told, node)) {
		told |= node_bit(node);
		log_err("%s: node %u speaks version %u of the file system protocol, and this node version %u; install the same release",
			l->other.name, node, l->other.version, version_of(l));
	}
	link_close(l, "the other side has another version of the protocol");
}

static void handle_hello(struct link *l)
{
	if (!(l->is_server ? finds_key(l, &l->other) : is_genuine(l, &l->other))) {
		link_close(l, "the other side does not have the key of this cluster");
		return;
	}
	if (l->is_server && l->other.version == VERSION_TLS)
		l->tls = LINK_TLS_ALL;
	if (l->other.version != version_of(l)) {
		refuse_version(l);
		return;
	}
	if (l->is_server && l->other.lanes) {
		accept_lane(l);
		return;
	}
	if (l->main) {
		if (is_same_side(&l->other, &l->main->other))
			begin_frames(l);
		else
			link_close(l, "refused");
		return;
	}
	struct link_end *end = l->events->hello(l->owner, &l->other);

	if (l->state == CLOSED)
		return;
	if (!end) {
		link_close(l, "refused");
		return;
	}
	l->end = end;
	if (l->is_server)
		send_hello(l);
	begin(l);
}

static bool is_striped(const struct link *l)
{
	for (size_t i = 0; i < LINK_LANES_MAX; i++)
		if (l->lane[i])
			return true;
	return l->main;
}

/* Also the messages that have overtaken this one. */
static void deliver(struct link *l, const struct cfs_message *m)
{
	struct cfs_message early;

	l->events->message(l->owner, &l->other, m);
	while (l->state != CLOSED && stream_take_early(&l->end->stream, &early)) {
		l->events->message(l->owner, &l->other, &early);
		cfs_message_unref(&early);
	}
}

static void handle_frame(struct link *l)
{
	const struct link_frame *f = &l->frame;
	struct cfs_message m = { .kind = f->kind, .error = f->error, .id = f->id, .oldest = f->oldest, .number = f->change, .offset = f->offset,
		.length = f->length, .keep = f->keep, .orphan = f->orphan, .bytes = TAKE_PTR(l->bytes), .detail = TAKE_PTR(l->detail),
		.sync_follows = f->sync_follows, .delegate = f->delegate, .early = f->early, .is_open = f->is_open, .is_unsure = f->is_unsure,
		.lock = { .owner = f->lock_owner, .start = f->lock_start, .end = f->lock_end, .pid = f->lock_pid, .type = f->lock_type,
		          .flock = f->lock_flock, .wait = f->lock_wait } };
	int r = f->number ? stream_receive(&l->end->stream, f->number) : 0;

	memcpy(m.file, f->file, sizeof m.file);
	stream_confirm(&l->end->stream, f->received);
	expect(l, &l->frame, sizeof l->frame);
	if ((r < 0 && !is_striped(l)) || m.kind >= CFS_KIND_COUNT || m.lock.type > CFS_EXCLUSIVE || m.lock.start > m.lock.end)
		link_close(l, "an invalid message");
	else if (r < 0)
		stream_keep_early(&l->end->stream, f->number, &m);
	else if (r > 0)
		deliver(l, &m);
	cfs_message_unref(&m);
}

static void begin_hello(struct link *l)
{
	l->state = HELLO;
	expect(l, &l->other, sizeof l->other);
	if (!l->is_server)
		send_hello(l);
}

static void begin_handshake(struct link *l)
{
	uv_buf_t start = uv_buf_init((char *)psk_start_tls, PSK_START_BYTES);

	l->state = HANDSHAKE;
	take_own_key(l);
	l->records = records_new(l->keys, l->is_server);
	if (!l->records || (!l->is_server && uv_try_write((uv_stream_t *)&l->tcp, &start, 1) != PSK_START_BYTES))
		link_close(l, "cannot start TLS");
}

/* The part that was expected is complete. */
static void advance(struct link *l)
{
	const struct link_frame *f = &l->frame;

	if (l->state == CHALLENGE || (l->state == OPENING && psk_starts_tls(&l->other))) {
		begin_handshake(l);
	} else if (l->state == OPENING) {
		link_close(l, "the other side does not start TLS");
	} else if (l->state == HELLO) {
		handle_hello(l);
	} else if (l->to == (char *)&l->frame && ((f->bytes != NOTHING && f->bytes > LINK_BYTES_MAX) ||
	                                          (f->detail != NOTHING && f->detail > LINK_DETAIL_MAX))) {
		link_close(l, "a message is too long");
	} else if (f->bytes != NOTHING && !l->bytes) {
		l->bytes = cfs_bytes_allocate(f->bytes);
		expect(l, l->bytes->data, f->bytes);
	} else if (f->detail != NOTHING && !l->detail) {
		l->detail = cfs_bytes_allocate(f->detail);
		expect(l, l->detail->data, f->detail);
	} else {
		handle_frame(l);
	}
}

static void give_room(uv_handle_t *handle, size_t suggested, uv_buf_t *ret)
{
	static char records[RECORDS_BYTES];     /* for all links: on_read() leaves nothing in it */
	struct link *l = handle->data;
	size_t missing = l->want - l->have;

	if (l->records)
		*ret = uv_buf_init(records, sizeof records);
	else
		*ret = missing < sizeof l->input ? uv_buf_init(l->input, sizeof l->input) : uv_buf_init(l->to + l->have, (unsigned)missing);
}

/* These three return false when they need the next arrival. */
static bool take_handshake(struct link *l, struct arrival *arrival)
{
	int r = records_handshake(l->records, arrival);

	flush_records(l);
	if (r == 0)
		begin_hello(l);
	else if (r != -EAGAIN)
		link_close(l, "the other side does not have the key of this cluster");
	return r == 0;
}

static bool take_encrypted(struct link *l, struct arrival *arrival)
{
	ssize_t n = records_read(l->records, arrival, l->to + l->have, l->want - l->have);

	if (n > 0)
		l->have += (size_t)n;
	else if (n != -EAGAIN)
		link_close(l, "an invalid TLS record");
	return n > 0;
}

static bool take_plain(struct link *l, struct arrival *arrival)
{
	size_t part = MIN(arrival->len, l->want - l->have);

	if (arrival->data != l->to + l->have)
		memcpy(l->to + l->have, arrival->data, part);
	l->have += part;
	arrival->data += part;
	arrival->len -= part;
	return part > 0;
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
	struct link *l = stream->data;
	struct arrival arrival = { buf->base, (size_t)n };

	if (n < 0) {
		link_close(l, n == UV_EOF ? "the other side has closed it" : uv_strerror((int)n));
		return;
	}
	l->silent = 0;
	for (bool goes_on = true; goes_on && l->state != CLOSED; )
		if (l->state == HANDSHAKE)
			goes_on = take_handshake(l, &arrival);
		else if (l->have == l->want)
			advance(l);
		else
			goes_on = l->records ? take_encrypted(l, &arrival) : take_plain(l, &arrival);
}

static struct link *link_new(uv_loop_t *loop, struct cluster_keys *keys, const struct link_events *events, void *owner)
{
	struct link *l = xcalloc(1, sizeof *l);
	int r = uv_tcp_init(loop, &l->tcp);

	assert(r == 0);
	r = uv_timer_init(loop, &l->timer);
	assert(r == 0);
	l->tcp.data = l->timer.data = l->connect.data = l;
	l->handles = 2;
	l->keys = keys;
	l->events = events;
	l->owner = owner;
	(void)uv_timer_start(&l->timer, on_silence, HELLO_MS, 0);
	return l;
}

static void start_reading(struct link *l)
{
	(void)uv_tcp_nodelay(&l->tcp, 1);       /* slower without, nothing else */
	if (uv_read_start((uv_stream_t *)&l->tcp, give_room, on_read) < 0)
		link_close(l, "cannot read");
}

struct link *link_accept(uv_stream_t *listener, struct cluster_keys *keys, const struct link_events *events, void *owner)
{
	struct link *l = link_new(listener->loop, keys, events, owner);
	uv_buf_t challenge = uv_buf_init((char *)l->challenge, sizeof l->challenge);

	l->is_server = true;
	l->state = OPENING;
	expect(l, &l->other, PSK_START_BYTES);
	if (uv_accept(listener, (uv_stream_t *)&l->tcp) < 0 || getrandom(l->challenge, sizeof l->challenge, 0) != sizeof l->challenge ||
	    uv_try_write((uv_stream_t *)&l->tcp, &challenge, 1) != sizeof l->challenge)
		link_close(l, "cannot accept");
	else
		start_reading(l);
	return l;
}

static void on_connected(uv_connect_t *connect, int status)
{
	struct link *l = connect->data;

	if (status == UV_ECANCELED)
		return;
	if (status < 0)
		link_close(l, uv_strerror(status));
	else
		start_reading(l);
}

struct link *link_connect(uv_loop_t *loop, const struct sockaddr *address, struct link_end *end, const struct link_events *events, void *owner)
{
	struct link *l = link_new(loop, end->keys, events, owner);

	l->end = end;
	l->tls = end->tls;
	expect(l, l->challenge, sizeof l->challenge);
	/* An error is reported later, as that of a connection. */
	if (uv_tcp_connect(&l->connect, &l->tcp, address, on_connected) < 0)
		(void)uv_timer_start(&l->timer, on_silence, 0, 0);
	return l;
}

void link_add_lane(struct link *l, size_t number, const struct sockaddr *address)
{
	assert(number < LINK_LANES_MAX);
	if (l->lane[number])
		return;
	l->lane[number] = link_connect(l->tcp.loop, address, l->end, l->events, l->owner);
	l->lane[number]->main = l;
}
