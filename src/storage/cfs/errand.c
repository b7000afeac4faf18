#include "storage/cfs/errand.h"

#include <errno.h>

#include "base/buf.h"
#include "base/clock.h"
#include "storage/cfs/upkeep.h"

struct errand {
	uv_loop_t *loop;
	struct link_end end;
	struct link *link;
	struct sockaddr_storage address[ERRAND_ADDRESSES_MAX];
	size_t addresses, tried;
	bool reached;
	void (*done)(void *owner, int error, const char *text); /* NULL: called, or cancelled */
	void *owner;
};

size_t errand_addresses(const struct cfsd_filesystem *fs, struct sockaddr_storage ret[ERRAND_ADDRESSES_MAX])
{
	size_t n = 0;

	memset(ret, 0, ERRAND_ADDRESSES_MAX * sizeof *ret); /* they are compared as memory */
	FOR_ALL(address, fs->addresses)
		if (n < ERRAND_ADDRESSES_MAX &&
		    (uv_ip4_addr(address, (int)fs->port, (struct sockaddr_in *)&ret[n]) == 0 ||
		     uv_ip6_addr(address, (int)fs->port, (struct sockaddr_in6 *)&ret[n]) == 0))
			n++;
	return n;
}

void errand_cancel(struct errand *e)
{
	e->done = NULL;
	link_close(e->link, "nobody waits for an answer");
}

static struct link_end *on_hello(void *owner, const struct link_hello *other)
{
	struct errand *e = owner;

	return streq(other->name, e->end.self.name) && other->epoch == e->end.self.epoch ? &e->end : NULL;
}

static void on_ready(void *owner, struct link *link, const struct link_hello *other)
{
	((struct errand *)owner)->reached = true;
}

static void on_message(void *owner, const struct link_hello *other, const struct cfs_message *m)
{
	_cleanup_free_ char *text =
		m->bytes ? xstrndup((const char *)m->bytes->data, m->bytes->length) : NULL;
	struct errand *e = owner;

	e->done(e->owner, m->error, text ?: "");
	errand_cancel(e);
}

static void try_next(struct errand *e);

static void on_closed(void *owner, struct link *link, const char *why)
{
	_cleanup_free_ char *text = NULL;
	struct errand *e = owner;

	if (e->done && !e->reached && e->tried < e->addresses) {
		try_next(e);
		return;
	}
	if (e->reached)
		text = xasprintf("the connection to its server has ended meanwhile (%s): repeat the command",
				 why);
	else
		text = xasprintf("its server does not take the request (%s): see clrs status %s", why,
				 e->end.self.name);
	if (e->done)
		e->done(e->owner, -ECONNRESET, text);
	stream_done(&e->end.stream);
	free(e);
}

static void try_next(struct errand *e)
{
	static const struct link_events events = {
		.hello = on_hello, .ready = on_ready, .message = on_message, .closed = on_closed
	};

	e->end.self.life = clock_ns(CLOCK_REALTIME);
	e->link =
		link_connect(e->loop, (const struct sockaddr *)&e->address[e->tried++], &e->end, &events, e);
}

struct errand *errand_start(uv_loop_t *loop, struct cluster_keys *keys, const struct cfsd_filesystem *fs,
			    const char *job, void (*done)(void *owner, int error, const char *text),
			    void *owner)
{
	struct errand *e = xcalloc(1, sizeof *e);
	struct cfs_message request = { .kind = CFS_LOOK };

	*e = (struct errand){
		.loop = loop, .end = { .keys = keys, .tls = LINK_TLS_ALL }, .done = done, .owner = owner
	};
	e->addresses = errand_addresses(fs, e->address);
	if (!e->addresses) {
		free(e);
		return NULL;
	}
	e->end.self = (struct link_hello){ .node = UPKEEP_NODE, .epoch = (uint32_t)fs->epoch };
	text_printf(e->end.self.name, sizeof e->end.self.name, "%s", fs->name);
	request.bytes = cfs_bytes_new(job, strlen(job));
	(void)stream_send(&e->end.stream, &request); /* it leaves when a connection is ready */
	cfs_message_unref(&request);
	try_next(e);
	return e;
}
