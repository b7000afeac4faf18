/* Asks sock_diag(7), which is much faster than /proc/net/tcp. */
#include "network/net/tcp_sockets.h"

#include <errno.h>
#include <linux/filter.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <netlink/attr.h>
#include <netlink/msg.h>

#include "base/clock.h"
#include "base/macros.h"
#include "network/net/netlink.h"

#define ENDS_MAX 1000 /* of one read; more may keep coming */

struct caller {
	tcp_socket_fn *fn;
	void *ctx;
};

/* The kernel's struct tcp_info.  How much of it the C library has depends on its version, and libnl rules
 * out <linux/tcp.h>. */
struct long_tcp_info {
	uint8_t states_and_options[8];
	uint32_t rto, ato, snd_mss, rcv_mss, unacked, sacked, lost, retrans, fackets;
	uint32_t last_data_sent, last_ack_sent, last_data_recv, last_ack_recv;
	uint32_t metrics[11];
	uint64_t pacing_rate, max_pacing_rate, bytes_acked, bytes_received;
	uint32_t segs_out, segs_in, notsent_bytes, min_rtt, data_segs_in, data_segs_out;
};
static_assert(offsetof(struct long_tcp_info, last_data_recv) ==
		      offsetof(struct tcp_info, tcpi_last_data_recv),
	      "as in the C library");
static_assert(offsetof(struct long_tcp_info, bytes_acked) == 120, "as in the kernel");

static struct tcp_traffic traffic_of(struct nlmsghdr *header)
{
	const struct inet_diag_msg *sock = nlmsg_data(header);
	const struct nlattr *attribute = nlmsg_find_attr(header, sizeof *sock, INET_DIAG_INFO);
	struct long_tcp_info info = { 0 };

	if (attribute)
		(void)nla_memcpy(&info, attribute, sizeof info);
	return (struct tcp_traffic){ .unread_bytes = sock->idiag_rqueue,
				     .unacknowledged_bytes = sock->idiag_wqueue,
				     .received_ago_ms = info.last_data_recv,
				     .sent_ago_ms = info.last_data_sent,
				     .segments_in = info.data_segs_in,
				     .segments_out = info.data_segs_out,
				     .bytes_in = info.bytes_received,
				     .bytes_out = info.bytes_acked,
				     .retransmits = sock->idiag_retrans,
				     .is_accepted = sock->idiag_inode };
}

static int on_socket(struct nl_msg *message, void *ctx)
{
	struct nlmsghdr *header = nlmsg_hdr(message);
	const struct inet_diag_msg *sock = nlmsg_data(header);
	const struct caller *caller = ctx;
	struct tcp_socket socket;

	if (!nlmsg_valid_hdr(header, sizeof *sock))
		return NL_OK;
	socket = (struct tcp_socket){ .local.family = sock->idiag_family,
				      .remote.family = sock->idiag_family,
				      .local_port = sock->id.idiag_sport,
				      .remote_port = sock->id.idiag_dport,
				      .state = sock->idiag_state,
				      .inode = sock->idiag_inode,
				      .traffic = traffic_of(header) };
	memcpy(socket.local.bytes, sock->id.idiag_src, net_ip_size(&socket.local));
	memcpy(socket.remote.bytes, sock->id.idiag_dst, net_ip_size(&socket.remote));
	caller->fn(&socket, caller->ctx);
	return NL_OK;
}

/* Returns 0, or a negative error of libnl. */
static int list_family(struct nl_sock *netlink, uint8_t family, uint8_t protocol, uint32_t states,
		       uint8_t extensions)
{
	struct inet_diag_req_v2 request = { .sdiag_family = family,
					    .sdiag_protocol = protocol,
					    .idiag_ext = extensions,
					    .idiag_states = states };
	int r = nl_send_simple(netlink, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, &request, sizeof request);

	return r < 0 ? r : nl_recvmsgs_default(netlink);
}

static int list(uint8_t protocol, uint32_t states, uint8_t extensions, tcp_socket_fn *fn, void *ctx)
{
	_cleanup_(nl_socket_freep) struct nl_sock *netlink = nl_socket_alloc();
	struct caller caller = { fn, ctx };
	int r;

	if (!netlink)
		return -ENOMEM;
	nl_socket_disable_auto_ack(netlink);
	r = nl_socket_modify_cb(netlink, NL_CB_VALID, NL_CB_CUSTOM, on_socket, &caller)
		    ?: nl_connect(netlink, NETLINK_SOCK_DIAG)
		    ?: list_family(netlink, AF_INET, protocol, states, extensions)
		    ?: list_family(netlink, AF_INET6, protocol, states, extensions);
	return r < 0 ? -EIO : 0;
}

int tcp_sockets_list(uint32_t states, tcp_socket_fn *fn, void *ctx)
{
	return list(IPPROTO_TCP, states, 0, fn, ctx);
}

int tcp_sockets_list_traffic(uint32_t states, tcp_socket_fn *fn, void *ctx)
{
	return list(IPPROTO_TCP, states, 1 << (INET_DIAG_INFO - 1), fn, ctx);
}

int udp_sockets_list(tcp_socket_fn *fn, void *ctx)
{
	return list(IPPROTO_UDP, UINT32_MAX, 0, fn, ctx);
}

struct reset {
	const struct net_ip *local;
	size_t count;
	int64_t end_ms;
	int fd;
};

static void reset_one(const struct tcp_socket *socket, void *ctx)
{
	const struct reset *r = ctx;
	struct {
		struct nlmsghdr header;
		struct inet_diag_req_v2 body;
	} request = { { sizeof request, SOCK_DESTROY, NLM_F_REQUEST },
		      { (uint8_t)socket->local.family, IPPROTO_TCP,
			.id = { socket->local_port, socket->remote_port,
				.idiag_cookie = { INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE } } } };
	struct net_ip local = socket->local;

	memcpy(request.body.id.idiag_src, socket->local.bytes, net_ip_size(&socket->local));
	memcpy(request.body.id.idiag_dst, socket->remote.bytes, net_ip_size(&socket->remote));
	if (local.family == AF_INET6)
		local = net_ip_from_words(request.body.id.idiag_src);
	for (size_t i = 0; i < r->count; i++)
		if (net_ip_equal(&local, &r->local[i]) && monotonic_ms() < r->end_ms)
			(void)send(r->fd, &request, sizeof request, 0); /* it may have ended meanwhile */
}

void tcp_sockets_reset(const struct net_ip *local, size_t count, int64_t limit_ms)
{
	_cleanup_close_ int fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);

	if (fd >= 0)
		(void)tcp_sockets_list(1 << TCP_ESTABLISHED | 1 << TCP_CLOSE_WAIT, reset_one,
				       &(struct reset){ local, count, monotonic_ms() + limit_ms, fd });
}

struct tcp_ends {
	struct nl_sock *netlink;
	struct caller caller;
};

/* Else the connections of another service could fill the buffer. */
static int keep_only(int fd, const uint16_t *ports, size_t count)
{
	_cleanup_free_ struct sock_filter *code = xcalloc(count + 3, sizeof *code);
	const struct sock_fprog program = { (unsigned short)(count + 3), code };

	assert(count <= UINT8_MAX);
	code[0] = (struct sock_filter)BPF_STMT(BPF_LD | BPF_H | BPF_ABS,
					       NLMSG_HDRLEN + offsetof(struct inet_diag_msg, id.idiag_sport));
	for (size_t i = 0; i < count; i++)
		code[1 + i] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ntohs(ports[i]),
							   (uint8_t)(count - i), 0);
	code[count + 1] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, 0);
	code[count + 2] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, UINT32_MAX);
	return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program);
}

struct tcp_ends *tcp_ends_open(const uint16_t *ports, size_t count)
{
	struct tcp_ends *ends = xcalloc(1, sizeof *ends);
	struct nl_sock *netlink = ends->netlink = nl_socket_alloc();

	if (!netlink)
		return tcp_ends_close(ends);
	nl_socket_disable_seq_check(netlink);
	if (nl_socket_modify_cb(netlink, NL_CB_VALID, NL_CB_CUSTOM, on_socket, &ends->caller) ||
	    nl_connect(netlink, NETLINK_SOCK_DIAG) || nl_socket_set_nonblocking(netlink) ||
	    keep_only(nl_socket_get_fd(netlink), ports, count) ||
	    nl_socket_add_memberships(netlink, SKNLGRP_INET_TCP_DESTROY, SKNLGRP_INET6_TCP_DESTROY, 0))
		return tcp_ends_close(ends);
	return ends;
}

void tcp_ends_read(struct tcp_ends *ends, tcp_socket_fn *fn, void *ctx)
{
	int r = 0;

	if (ends)
		ends->caller = (struct caller){ fn, ctx };
	/* NLE_NOMEM: the buffer was full. */
	for (int i = 0; ends && i < ENDS_MAX && (r == 0 || r == -NLE_NOMEM); i++)
		r = nl_recvmsgs_default(ends->netlink);
}

struct tcp_ends *tcp_ends_close(struct tcp_ends *ends)
{
	if (ends)
		nl_socket_free(ends->netlink);
	free(ends);
	return NULL;
}
