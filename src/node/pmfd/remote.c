/* Life of a client (visitor): accepted -> gets a challenge -> starts TLS -> sends its question -> the proof is valid: gets the
 * answer, connection closed.
 *
 * A client without TLS or without a valid proof gets no answer, and its connection stays open until the timeout.  So clients without the key
 * cost pmfd at most VISITORS_MAX connections and VISITORS_MAX checks of a proof in QUESTION_MS, however fast they connect.
 *
 * Each client gets a process for TLS (base/tunnel.h), within the same limits.  Question and answer then pass through it. */
#include "node/pmfd/remote.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/random.h>

#include "base/cluster_keys.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/pmf_wire.h"
#include "base/secret.h"
#include "base/secret_store.h"
#include "base/tunnel.h"
#include "node/pmfd/spawn.h"
#include "observe/web/logout_list.h"

#define VISITORS_MAX 16                 /* at a time; further ones wait in the backlog */
#define BACKLOG      16
#define QUESTION_MS  2000               /* time for the question */
#define ANSWER_MS    10000              /* time to read the answer */

struct remote {
	uv_tcp_t       listener;
	struct pmf    *pmf;
	size_t         visitors;
	bool           one_waits;       /* one client waits to be accepted; libuv stops listening until then */
};

struct visitor {
	struct remote      *remote;
	uv_tcp_t            tcp;
	uv_pipe_t           tunnel;
	uv_timer_t          limit;
	int                 handles;
	unsigned char       challenge[PMF_PROOF_BYTES], proof[PMF_PROOF_BYTES];
	struct pmf_question question;
	size_t              len;        /* received bytes of the question */
	char               *text;       /* the answer */
	uv_write_t          write;
	uv_work_t           reading;    /* of the keys, then of a secret; counts as a handle */
	struct cluster_keys keys;
	const struct pmf_key *key;      /* the one of the question */
	char                secret[SECRET_LINE_MAX + 2];
};

static void visitor_accept(struct remote *remote);

static void visitor_release(struct visitor *v)
{
	struct remote *remote = v->remote;

	if (--v->handles > 0)
		return;
	explicit_bzero(v->secret, sizeof v->secret);
	explicit_bzero(&v->keys, sizeof v->keys);
	free(v->text);
	free(v);
	remote->visitors--;
	if (remote->one_waits && !uv_is_closing((uv_handle_t *)&remote->listener))
		visitor_accept(remote);
}

static void visitor_closed(uv_handle_t *handle)
{
	visitor_release(handle->data);
}

static void visitor_close(struct visitor *v)
{
	if (uv_is_closing((uv_handle_t *)&v->tcp))
		return;
	uv_close((uv_handle_t *)&v->tcp, visitor_closed);
	uv_close((uv_handle_t *)&v->tunnel, visitor_closed);
	uv_close((uv_handle_t *)&v->limit, visitor_closed);
}

static void time_is_over(uv_timer_t *timer)
{
	visitor_close(timer->data);
}

static void on_written(uv_write_t *write, int status)
{
	visitor_close(write->data);
}

static void send_text(struct visitor *v)
{
	uv_buf_t parts[2];

	pmf_answer_prove(&v->question, v->key, v->text, strlen(v->text), v->proof);
	parts[0] = uv_buf_init((char *)v->proof, sizeof v->proof);
	parts[1] = uv_buf_init(v->text, (unsigned)strlen(v->text));
	v->write.data = v;
	(void)uv_timer_start(&v->limit, time_is_over, ANSWER_MS, 0);    /* cannot fail */
	if (uv_write(&v->write, (uv_stream_t *)&v->tunnel, parts, ARRAY_SIZE(parts), on_written) < 0)
		visitor_close(v);
}

/* On a worker, because the disk may be slow.  It must not allocate memory: pmfd may fork at any time. */
static void read_secret(uv_work_t *work)
{
	struct visitor *v = work->data;

	if (!secret_store_has_path(v->question.tag) || secret_file_line(v->question.tag, v->secret, NULL) < 0)
		v->secret[0] = '\0';
}

static void on_secret_read(uv_work_t *work, int status)
{
	struct visitor *v = work->data;
	_cleanup_json_ json_t *o = secret_store_answer(&v->question, v->key, *v->secret ? v->secret : NULL);

	v->text = ju_dump(o);
	if (!uv_is_closing((uv_handle_t *)&v->tcp))
		send_text(v);
	visitor_release(v);
}

/* On a worker, as read_secret().  The file is JSON already. */
static void read_bundle(uv_work_t *work)
{
	struct visitor *v = work->data;
	char path[sizeof PATH_FILES + sizeof v->question.tag];
	int fd;

	(void)snprintf(path, sizeof path, PATH_FILES "/%s", v->question.tag);
	fd = text_has_word(v->question.tag, "/", "..") ? -1 : open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	if (read(fd, v->text, PMF_BUNDLE_MAX) <= 0)
		memcpy(v->text, "{}", sizeof "{}");
	closep(&fd);
}

static void on_bundle_read(uv_work_t *work, int status)
{
	struct visitor *v = work->data;

	if (!uv_is_closing((uv_handle_t *)&v->tcp))
		send_text(v);
	visitor_release(v);
}

static void answer_visitor(struct visitor *v)
{
	const char *owner = v->question.owner;
	_cleanup_json_ json_t *o = NULL;

	if (streq(owner, SECRET_QUESTION)) {
		v->handles++;
		(void)uv_queue_work(v->remote->pmf->loop, &v->reading, read_secret, on_secret_read);    /* fails only without a callback */
		return;
	}
	if (streq(owner, BUNDLE_QUESTION)) {
		v->handles++;
		v->text = xcalloc(1, PMF_BUNDLE_MAX + 1);
		(void)uv_queue_work(v->remote->pmf->loop, &v->reading, read_bundle, on_bundle_read);
		return;
	}
	if (streq(owner, LOGOUT_QUESTION))
		o = ju_pack("{s:b}", "logout", logout_list_add(v->question.tag) == 0);  /* the list is in /run: no disk can block */
	else
		o = ju_pack("{s:o}", "tags", pmf_look(v->remote->pmf, v->question.tag, *owner ? strtoll(owner, NULL, 10) : -1));
	v->text = ju_dump(o);
	send_text(v);
}

/* On a worker, as read_secret().  The key may have been rotated. */
static void read_keys(uv_work_t *work)
{
	struct visitor *v = work->data;

	(void)cluster_keys_read(&v->keys, NULL);        /* without a key no question is genuine */
}

static void on_keys_read(uv_work_t *work, int status)
{
	struct visitor *v = work->data;

	v->key = !v->keys.own.len ? NULL : cluster_keys_signer(&v->keys, &v->question, v->challenge);
	if (v->key && !uv_is_closing((uv_handle_t *)&v->tcp))
		answer_visitor(v);
	visitor_release(v);
}

/* The first bytes come alone: what follows them may belong to the tunnel. */
static void give_room(uv_handle_t *handle, size_t suggested, uv_buf_t *ret)
{
	struct visitor *v = handle->data;
	size_t wanted = handle == (uv_handle_t *)&v->tcp ? PSK_START_BYTES : sizeof v->question;

	*ret = uv_buf_init((char *)&v->question + v->len, (unsigned)(wanted - v->len));
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf);

/* The process ends with its sockets, and run.c reaps it.  After an error the visitor waits for its timeout. */
static void start_tunnel(struct visitor *v)
{
	_cleanup_close_ int other = -1;
	_cleanup_close_ int own = tunnel_prepare(&v->keys, true, &other);
	int connection;

	if (own < 0 || uv_fileno((uv_handle_t *)&v->tcp, &connection) < 0 || uv_pipe_open(&v->tunnel, own) < 0)
		return;
	(void)TAKE_FD(own);
	v->len = 0;
	if (uv_read_start((uv_stream_t *)&v->tunnel, give_room, on_read) == 0)
		(void)spawn_helper(TUNNEL_PROGRAM, connection, other);
}

static void on_tunnel_keys_read(uv_work_t *work, int status)
{
	struct visitor *v = work->data;

	if (!uv_is_closing((uv_handle_t *)&v->tcp))
		start_tunnel(v);
	visitor_release(v);
}

static void on_read(uv_stream_t *stream, ssize_t n, const uv_buf_t *buf)
{
	struct visitor *v = stream->data;
	bool is_opening = stream == (uv_stream_t *)&v->tcp;

	if (n > 0)
		v->len += (size_t)n;
	if (n >= 0 && v->len < (is_opening ? PSK_START_BYTES : sizeof v->question))
		return;
	(void)uv_read_stop(stream);             /* always succeeds */
	if (n < 0 || (is_opening && !psk_starts_tls(&v->question)))
		return;
	v->handles++;
	v->reading.data = v;
	/* It fails only without a callback. */
	(void)uv_queue_work(v->remote->pmf->loop, &v->reading, read_keys, is_opening ? on_tunnel_keys_read : on_keys_read);
}

static void visitor_accept(struct remote *remote)
{
	struct visitor *v = xcalloc(1, sizeof *v);
	uv_buf_t challenge = uv_buf_init((char *)v->challenge, sizeof v->challenge);
	int r;

	remote->one_waits = false;
	remote->visitors++;
	v->remote = remote;
	v->handles = 3;
	v->tcp.data = v->tunnel.data = v->limit.data = v;
	r = uv_pipe_init(remote->pmf->loop, &v->tunnel, 0);
	assert(r == 0);
	r = uv_tcp_init(remote->pmf->loop, &v->tcp);
	assert(r == 0);
	r = uv_timer_init(remote->pmf->loop, &v->limit);
	assert(r == 0);
	(void)uv_timer_start(&v->limit, time_is_over, QUESTION_MS, 0);
	if (uv_accept((uv_stream_t *)&remote->listener, (uv_stream_t *)&v->tcp) < 0 ||
	    getrandom(v->challenge, sizeof v->challenge, GRND_NONBLOCK) != sizeof v->challenge ||
	    uv_try_write((uv_stream_t *)&v->tcp, &challenge, 1) != sizeof v->challenge ||
	    uv_read_start((uv_stream_t *)&v->tcp, give_room, on_read) < 0)
		visitor_close(v);
}

static void on_visitor(uv_stream_t *listener, int status)
{
	struct remote *remote = listener->data;

	if (status < 0)
		return;
	if (remote->visitors < VISITORS_MAX)
		visitor_accept(remote);
	else
		remote->one_waits = true;
}

static void remote_closed(uv_handle_t *handle)
{
	struct remote *remote = handle->data;

	if (remote->visitors == 0)              /* else not freed, which is fine: pmfd is exiting */
		free(remote);
}

/* "::" listens on IPv6 and IPv4; without IPv6 in the kernel only "0.0.0.0" works. */
static const char *any_address(void)
{
	_cleanup_close_ int fd = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);

	return fd >= 0 ? "::" : "0.0.0.0";
}

static int listen_on(struct remote *remote, const char *address)
{
	struct sockaddr_storage a;
	int r;

	r = uv_tcp_init(remote->pmf->loop, &remote->listener);
	assert(r == 0);
	remote->listener.data = remote;
	r = uv_ip6_addr(address, PORT_PMFD, (struct sockaddr_in6 *)&a);
	if (r < 0)
		r = uv_ip4_addr(address, PORT_PMFD, (struct sockaddr_in *)&a);
	if (r == 0)
		r = uv_tcp_bind(&remote->listener, (struct sockaddr *)&a, 0);
	if (r == 0)
		r = uv_listen((uv_stream_t *)&remote->listener, BACKLOG, on_visitor);
	if (r < 0)
		uv_close((uv_handle_t *)&remote->listener, remote_closed);
	return r;
}

int remote_new(struct pmf *pmf, const char *address, struct remote **ret, struct err *err)
{
	struct cluster_keys keys;
	struct remote *remote;
	int r = cluster_keys_read(&keys, err);

	explicit_bzero(&keys, sizeof keys);
	if (r < 0)
		return r;
	remote = xcalloc(1, sizeof *remote);
	remote->pmf = pmf;
	r = listen_on(remote, address ? address : any_address());
	if (r < 0)
		return err_set(err, r, "\"pmfadm -h\" cannot reach this node: cannot listen on %s, TCP port %d: %s",
			       address ? address : "all addresses", PORT_PMFD, strerror(-r));
	*ret = remote;
	return 0;
}

void remote_close(struct remote *remote)
{
	if (remote)
		uv_close((uv_handle_t *)&remote->listener, remote_closed);
}
