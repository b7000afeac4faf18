/* drain ORDER [-Z CONTAINER]: holds the new clients of a group back, and waits until its requests have ended.
 * ORDER is a DrainOrder.  The RGM runs it like a method (core/rgm/drain.h), and ends the hold later. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/paths.h"
#include "network/drain/activity.h"
#include "network/drain/tool.h"
#include "network/net/syn_hold.h"

#define STOP_MS	   60000 /* the hold outlasts the limit by this time, for the stop methods */
#define OPENING_MS 200	 /* the tools wait so long for connections that the server has not accepted yet */
#define SESSION_MS 500	 /* sessions get so long for a moment in which none has a request */
#define LOOK_MS	   2
#define STATES                                                                                 \
	(1 << TCP_SYN_RECV | 1 << TCP_ESTABLISHED | 1 << TCP_CLOSE_WAIT | 1 << TCP_FIN_WAIT1 | \
	 1 << TCP_LAST_ACK | 1 << TCP_CLOSING)

struct drain {
	const struct drain_order *order;
	struct syn_key *addresses;
	struct tool *tools;
	int64_t began_ms;
	int64_t busy_ms; /* the last time with other work than that of sessions */
	int64_t now_ms;
	unsigned count[ACTIVITY_COUNT]; /* at the last look */
};

static bool has_port(struct intlist ports, const struct tcp_socket *socket)
{
	for (size_t i = 0; i < ports.n; i++)
		if (ports.v[i] == ntohs(socket->local_port))
			return true;
	return false;
}

static bool is_of_group(const struct drain *d, const struct tcp_socket *socket)
{
	const struct syn_key local = syn_key_of_address(&socket->local);
	bool has_address = !d->order->addresses.n;

	for (size_t i = 0; i < d->order->addresses.n; i++)
		has_address |= memcmp(&d->addresses[i], &local, sizeof local) == 0;
	return has_address && (d->order->ports.n ? has_port(d->order->ports, socket) : d->order->addresses.n);
}

static bool has_tool(const struct drain *d, const struct tcp_socket *socket)
{
	for (size_t i = 0; i < d->order->tools.n; i++)
		if (!d->tools[i].has_failed && has_port(d->tools[i].order->ports, socket))
			return true;
	return false;
}

static void count_socket(const struct tcp_socket *socket, void *ctx)
{
	struct drain *d = ctx;
	enum activity activity =
		is_of_group(d, socket) ? activity_of(socket, (uint32_t)d->order->limit_ms) : ACTIVITY_IDLE;

	if (activity >= ACTIVITY_REQUEST && has_tool(d, socket))
		return;
	if (activity == ACTIVITY_SESSION &&
	    d->now_ms - socket->traffic.received_ago_ms > d->busy_ms + SESSION_MS)
		return;
	d->count[activity]++;
}

/* Returns the number of requests that still run.  A tool that runs counts as one. */
static unsigned look(struct drain *d)
{
	unsigned busy = 0;

	for (size_t i = 0; i < d->order->tools.n; i++)
		busy += tool_runs(&d->tools[i]);
	memset(d->count, 0, sizeof d->count);
	d->now_ms = monotonic_ms();
	if (tcp_sockets_list_traffic(STATES, count_socket, d) < 0)
		return busy + 1;
	if (!d->count[ACTIVITY_OPENING] || d->now_ms >= d->began_ms + OPENING_MS)
		for (size_t i = 0; i < d->order->tools.n; i++)
			tool_begin(&d->tools[i]);
	busy += d->count[ACTIVITY_OPENING] + d->count[ACTIVITY_CLOSING] + d->count[ACTIVITY_REQUEST];
	if (busy)
		d->busy_ms = d->now_ms;
	return busy + d->count[ACTIVITY_SESSION];
}

/* A list of many sockets takes long, so the pause is at least as long as the look. */
static void await_requests(struct drain *d)
{
	int64_t end_ms = d->began_ms + d->order->limit_ms;

	d->busy_ms = monotonic_ms();
	while (look(d)) {
		if (monotonic_ms() >= end_ms) {
			(void)printf("requests still run after Drain_timeout; they are cut off\n");
			return;
		}
		(void)poll(NULL, 0, (int)MAX(monotonic_ms() - d->now_ms, (int64_t)LOOK_MS));
	}
}

static void hold_clients(const struct drain *d)
{
	_cleanup_close_ int table = syn_holds_open();
	int64_t duration_ms = d->order->limit_ms + STOP_MS;
	int r = 0;

	for (size_t i = 0; i < d->order->addresses.n; i++)
		r = r ?: syn_hold_set(table, d->addresses[i], SYN_ALL, duration_ms);
	for (size_t i = 0; i < d->order->ports.n; i++)
		r = r
			    ?: syn_hold_set(table, syn_key_of_port((int)d->order->ports.v[i]), SYN_ALL,
					    duration_ms);
	if (r < 0)
		(void)printf(
			"cannot hold new clients back, because this node has no eBPF table for that: %s\n",
			strerror(-r));
}

static void drain(const struct drain_order *order)
{
	_cleanup_free_ struct syn_key *addresses = xcalloc(order->addresses.n + 1, sizeof *addresses);
	_cleanup_free_ struct tool *tools = xcalloc(order->tools.n + 1, sizeof *tools);
	struct drain d = { order, addresses, tools };
	int64_t prepared_ms = monotonic_ms() + order->prepare_ms;
	struct net_ip ip;

	for (size_t i = 0; i < order->addresses.n; i++)
		if (net_ip_parse(order->addresses.v[i], &ip))
			addresses[i] = syn_key_of_address(&ip);
	for (size_t i = 0; i < order->tools.n; i++)
		tool_start(&tools[i], order->tools.v[i]);
	for (size_t i = 0; i < order->tools.n; i++)
		tool_await_prepared(&tools[i], prepared_ms);
	d.began_ms = monotonic_ms();
	(void)poll(NULL, 0, (int)order->notice_ms);
	if (order->holds) {
		hold_clients(&d);
		d.began_ms = monotonic_ms();
	}
	await_requests(&d);
	for (size_t i = 0; i < order->tools.n; i++)
		tool_kill(&tools[i]);
}

static bool enter_container(const char *name)
{
	_cleanup_free_ char *path = xasprintf("%s/%s/net", path_state(PATH_CONTAINERS_RUN), name);
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);

	return fd >= 0 && setns(fd, CLONE_NEWNET) == 0;
}

int main(int argc, char **argv)
{
	_cleanup_json_ json_t *json = argc == 2 || argc == 4 ? json_loads(argv[1], 0, NULL) : NULL;
	_cleanup_shape_ const struct drain_order *order = drain_order_read(json);

	log_open("Cluster.drain");
	if (!order->has.limit_ms) {
		(void)fputs("usage: drain ORDER [-Z CONTAINER]; only the cluster starts it\n", stderr);
		return 2;
	}
	if (argc == 4 && !enter_container(argv[3])) {
		(void)printf("cannot enter the network of container %s: %s\n", argv[3], strerror(errno));
		return 1;
	}
	drain(order);
	return 0;
}
