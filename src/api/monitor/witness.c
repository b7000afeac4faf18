#include "api/monitor/witness.h"

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/xattr.h>

#include "base/clock.h"
#include "base/scan.h"

#define LIST_AGAIN_MS 60000 /* the listeners, while nothing is suspected */
#define LEARN_MS      60000 /* after a start, short connections are watched for a first answer */
#define GREETING_MS   300   /* what a server sends so soon after a probe has begun may be for the probe */
#define AWAITED_MS    500   /* a shorter wait for another server is usual */
#define DUMP_SHARE    2000  /* glances list all connections in one part in so many of the time */
#define OPEN	      (1 << TCP_ESTABLISHED | 1 << TCP_CLOSE_WAIT)
#define CLOSING	      (1 << TCP_FIN_WAIT1 | 1 << TCP_FIN_WAIT2 | 1 << TCP_LAST_ACK)

struct look {
	struct witness *w;
	struct health_evidence *e;
	int64_t looked_ago_ms, probed_ago_ms, passed_ago_ms;
	uint64_t read_bytes;
	uint32_t unaccepted, udp_bytes;
};

static bool port_set_has(const struct port_set *set, uint16_t port)
{
	for (size_t i = 0; i < set->n; i++)
		if (set->v[i] == port)
			return true;
	return false;
}

void port_set_add(struct port_set *set, uint16_t port)
{
	if (set->n < WITNESS_PORTS_MAX && !port_set_has(set, port))
		set->v[set->n++] = port;
}

/* ---- which sockets are those of the service ---- */

static int by_number(const void *a, const void *b)
{
	return (*(const uint32_t *)a > *(const uint32_t *)b) - (*(const uint32_t *)a < *(const uint32_t *)b);
}

static void inodes_add(struct inodes *set, uint32_t inode)
{
	if (set->n == set->room)
		set->v = xrealloc(set->v, (set->room = 2 * set->room + 64) * sizeof *set->v);
	set->v[set->n++] = inode;
}

static void inodes_sort(struct inodes *set)
{
	if (set->n)
		qsort(set->v, set->n, sizeof *set->v, by_number);
}

static bool inodes_have(const struct inodes *set, uint32_t inode)
{
	return set->n && bsearch(&inode, set->v, set->n, sizeof *set->v, by_number);
}

static bool is_unix_socket(pid_t pid, const char *fd)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/fd/%s", (int)pid, fd);
	char protocol[32] = "";

	return getxattr(path, "system.sockprotoname", protocol, sizeof protocol - 1) > 0 &&
	       text_after(protocol, "UNIX");
}

/* Unix sockets have no counters.  But a server that closes one has finished something. */
static void list_inodes(struct witness *w, const struct processes *list)
{
	struct inodes before = w->unix_sockets;

	w->unix_sockets = (struct inodes){ 0 };
	w->sockets.n = 0;
	for (size_t i = 0; i < list->n; i++)
		FOR_NAMES(fd, "/proc/%d/fd", (int)list->v[i]) {
			char link[32] = "";
			uint32_t inode;

			if (readlinkat(dirfd(fd_loop.dir), fd, link, sizeof link - 1) < 0 ||
			    !text_after(link, "socket:["))
				continue;
			inode = (uint32_t)strtoul(text_after(link, "socket:["), NULL, 10);
			inodes_add(&w->sockets, inode);
			if (is_unix_socket(list->v[i], fd))
				inodes_add(&w->unix_sockets, inode);
		}
	inodes_sort(&w->sockets);
	w->has_closed_unix = false;
	for (size_t i = 0; i < before.n; i++)
		w->has_closed_unix |= !inodes_have(&w->sockets, before.v[i]);
	free(before.v);
}

static bool owns(const struct witness *w, const struct tcp_socket *socket)
{
	return inodes_have(&w->sockets, socket->inode);
}

static bool is_to_listener(const struct witness *w, const struct net_ip *ip, uint16_t port)
{
	for (const struct tcp_socket *l = w->listeners; l < w->listeners + w->listener_count; l++)
		if (l->local_port == port && (net_ip_equal(&l->local, ip) ||
					      net_ip_equal(&l->local, &(struct net_ip){ l->local.family })))
			return true;
	return false;
}

/* A server in the kernel, such as that of NFS, has sockets that no process owns. */
static void note_listener(const struct tcp_socket *socket, void *ctx)
{
	struct witness *w = ctx;
	bool is_named = port_set_has(&w->tcp, socket->local_port);

	if (w->listener_count < WITNESS_PORTS_MAX && !is_to_listener(w, &socket->local, socket->local_port) &&
	    (owns(w, socket) ? is_named || !w->only_these_ports : is_named && !w->listens_itself))
		w->listeners[w->listener_count++] = *socket;
}

static void find_sockets(struct witness *w, const struct processes *list, int64_t now_ms)
{
	list_inodes(w, list);
	w->listener_count = 0;
	w->listens_itself = true;
	(void)tcp_sockets_list(1 << TCP_LISTEN, note_listener, w); /* after an error there is no evidence */
	w->listens_itself = w->listener_count;
	if (!w->listens_itself && w->tcp.n)
		(void)tcp_sockets_list(1 << TCP_LISTEN, note_listener, w);
	w->listed_ms = now_ms;
}

/* ---- what they show ---- */

static void count_answer(const struct tcp_socket *socket, void *ctx)
{
	const struct tcp_traffic *t = &socket->traffic;
	struct look *l = ctx;
	int64_t after_probe_ms = l->probed_ago_ms - t->sent_ago_ms;

	if (!t->segments_out || t->retransmits || !is_to_listener(l->w, &socket->local, socket->local_port))
		return;
	l->w->has_answered |= t->segments_in;
	if (t->sent_ago_ms < l->looked_ago_ms && llabs(after_probe_ms) > GREETING_MS)
		l->e->answers = true;
}

/* A client that has closed its side waits for nothing, whatever it has left unread. */
static void count_client(struct look *l, const struct tcp_socket *socket)
{
	const struct tcp_traffic *t = &socket->traffic;

	count_answer(socket, l);
	if (socket->state != TCP_ESTABLISHED || !t->is_accepted)
		return;
	l->read_bytes += t->bytes_in - t->unread_bytes;
	if (t->unread_bytes)
		l->e->unread++;
	else if (t->segments_in && t->received_ago_ms <= t->sent_ago_ms &&
		 (!t->segments_out || t->received_ago_ms < t->sent_ago_ms))
		l->e->unanswered_ms = MAX(l->e->unanswered_ms, (int64_t)t->received_ago_ms + 1);
}

/* A sender of logs has always spoken last, and expects no answer. */
static bool awaits_answer(const struct look *l, const struct tcp_socket *socket)
{
	const struct tcp_traffic *t = &socket->traffic;

	if (socket->state == TCP_SYN_SENT)
		return t->retransmits;
	if (socket->state != TCP_ESTABLISHED || t->unread_bytes || !t->segments_out ||
	    t->sent_ago_ms < AWAITED_MS || t->sent_ago_ms > l->passed_ago_ms)
		return false;
	return t->segments_in ? t->sent_ago_ms <= t->received_ago_ms : t->segments_out <= 2;
}

static bool is_to_itself(const struct witness *w, const struct tcp_socket *socket)
{
	return net_ip_equal(&socket->local, &socket->remote) &&
	       is_to_listener(w, &socket->remote, socket->remote_port);
}

static void count_socket(const struct tcp_socket *socket, void *ctx)
{
	struct look *l = ctx;
	bool is_ours = is_to_listener(l->w, &socket->local, socket->local_port);
	char ip[NET_IP_TEXT];

	if (socket->state == TCP_LISTEN) {
		l->unaccepted += is_ours ? socket->traffic.unread_bytes : 0;
	} else if (is_ours) {
		count_client(l, socket);
	} else if (l->e->is_close && owns(l->w, socket) && awaits_answer(l, socket) &&
		   !is_to_itself(l->w, socket)) {
		l->e->awaits_server = true;
		text_printf(l->w->awaited, sizeof l->w->awaited,
			    socket->remote.family == AF_INET ? "%s:%d" : "[%s]:%d",
			    net_ip_text(&socket->remote, ip), ntohs(socket->remote_port));
	}
}

static void count_datagrams(const struct tcp_socket *socket, void *ctx)
{
	struct look *l = ctx;

	if (port_set_has(&l->w->udp, socket->local_port) && owns(l->w, socket))
		l->udp_bytes += socket->traffic.unread_bytes;
}

static void count_sockets(struct look *l, uint32_t states)
{
	if (l->w->listener_count || l->e->is_close)
		(void)tcp_sockets_list_traffic(states, count_socket, l);
	if (l->w->udp.n)
		(void)udp_sockets_list(count_datagrams, l);
	l->e->unread += l->unaccepted + (l->udp_bytes ? UNREAD_CLIENTS : 0);
}

/* Short connections end between two looks, so the kernel has to report them. */
static void watch_ends(struct witness *w, bool is_needed)
{
	struct port_set ports = { 0 };

	for (size_t i = 0; i < w->listener_count; i++)
		port_set_add(&ports, w->listeners[i].local_port);
	if (!is_needed)
		w->ends = tcp_ends_close(w->ends);
	else if (!w->ends && ports.n)
		w->ends = tcp_ends_open(ports.v, ports.n);
}

/* A list of all connections takes time in proportion to those of the whole node. */
static void glance(struct look *l, int64_t now_ms)
{
	struct witness *w = l->w;
	bool dumps = now_ms >= w->next_dump_ms;
	uint64_t began_ns = clock_ns(CLOCK_THREAD_CPUTIME_ID);

	count_sockets(l, 1 << TCP_LISTEN | (dumps ? 1 << TCP_ESTABLISHED : 0));
	if (dumps)
		w->next_dump_ms = now_ms + (int64_t)((clock_ns(CLOCK_THREAD_CPUTIME_ID) - began_ns) *
						     DUMP_SHARE / 1000000);
	tcp_ends_read(w->ends, count_answer, l);
	watch_ends(w, w->only_these_ports && !w->has_answered && now_ms < w->began_ms + LEARN_MS);
}

static void look_closely(struct look *l, const struct processes *list, int64_t now_ms)
{
	struct witness *w = l->w;
	struct health_evidence *e = l->e;

	e->is_close = true;
	e->is_first = !w->was_close;
	if (e->is_first)
		w->meter = (struct work_meter){ .counts_waits = true };
	count_sockets(l, 1 << TCP_LISTEN | 1 << TCP_SYN_SENT | OPEN | CLOSING);
	tcp_ends_read(w->ends, count_answer, l);
	watch_ends(w, true);
	e->work = work_measure(&w->meter, list, now_ms);
	e->answers = !e->is_first && (e->answers || w->has_closed_unix);
	e->reads = !e->is_first && (l->read_bytes > w->read_bytes || l->unaccepted < w->unaccepted ||
				    l->udp_bytes < w->udp_bytes);
	w->read_bytes = l->read_bytes;
	w->unaccepted = l->unaccepted;
	w->udp_bytes = l->udp_bytes;
}

void witness_look(struct witness *w, const struct health_state *health, int64_t now_ms, bool closely,
		  struct health_evidence *ret)
{
	const struct look empty = { w, ret, now_ms - w->looked_ms, now_ms - health->probe.began_ms,
				    now_ms - health->probe.passed_ms };
	_cleanup_(processes_done) struct processes list = { 0 };
	bool is_stale = !w->listed_ms || now_ms >= w->listed_ms + LIST_AGAIN_MS;
	struct look l = empty;

	*ret = (struct health_evidence){ 0 };
	w->began_ms = w->began_ms ?: now_ms;
	if (!closely && w->only_these_ports && !w->tcp.n && !w->udp.n)
		return;
	if (!closely && !is_stale)
		glance(&l, now_ms);
	if (closely || is_stale || ret->unread) {
		w->list(w->ctx, &list);
		find_sockets(w, &list, now_ms);
		l = empty;
		*ret = (struct health_evidence){ 0 };
		w->was_close &= closely;
		look_closely(&l, &list, now_ms);
	}
	ret->has_answered = w->has_answered;
	w->was_close = ret->is_close;
	w->looked_ms = now_ms;
}

void witness_relax(struct witness *w)
{
	w->was_close = false;
	watch_ends(w, w->only_these_ports && !w->has_answered && w->looked_ms < w->began_ms + LEARN_MS);
}

void witness_done(struct witness *w)
{
	w->ends = tcp_ends_close(w->ends);
	free(w->sockets.v);
	free(w->unix_sockets.v);
	w->sockets = w->unix_sockets = (struct inodes){ 0 };
}
