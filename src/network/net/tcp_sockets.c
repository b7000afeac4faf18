/* Asks sock_diag(7), which is much faster than /proc/net/tcp. */
#include "network/net/tcp_sockets.h"

#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netlink/msg.h>

#include "base/macros.h"
#include "network/net/netlink.h"

struct caller {
	tcp_socket_fn *fn;
	void *ctx;
};

static int on_socket(struct nl_msg *message, void *ctx)
{
	const struct nlmsghdr *header = nlmsg_hdr(message);
	const struct inet_diag_msg *sock = nlmsg_data(header);
	const struct caller *caller = ctx;
	struct tcp_socket socket;

	if (!nlmsg_valid_hdr(header, sizeof *sock))
		return NL_OK;
	socket = (struct tcp_socket){
		{ sock->idiag_family }, { sock->idiag_family }, sock->id.idiag_sport, sock->id.idiag_dport
	};
	memcpy(socket.local.bytes, sock->id.idiag_src, net_ip_size(&socket.local));
	memcpy(socket.remote.bytes, sock->id.idiag_dst, net_ip_size(&socket.remote));
	caller->fn(&socket, caller->ctx);
	return NL_OK;
}

/* Returns 0, or a negative error of libnl. */
static int list_family(struct nl_sock *netlink, uint8_t family, uint32_t states)
{
	struct inet_diag_req_v2 request = { .sdiag_family = family,
					    .sdiag_protocol = IPPROTO_TCP,
					    .idiag_states = states };
	int r = nl_send_simple(netlink, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, &request, sizeof request);

	return r < 0 ? r : nl_recvmsgs_default(netlink);
}

int tcp_sockets_list(uint32_t states, tcp_socket_fn *fn, void *ctx)
{
	_cleanup_(nl_socket_freep) struct nl_sock *netlink = nl_socket_alloc();
	struct caller caller = { fn, ctx };
	int r;

	if (!netlink)
		return -ENOMEM;
	nl_socket_disable_auto_ack(netlink);
	r = nl_socket_modify_cb(netlink, NL_CB_VALID, NL_CB_CUSTOM, on_socket, &caller)
		    ?: nl_connect(netlink, NETLINK_SOCK_DIAG)
		    ?: list_family(netlink, AF_INET, states)
		    ?: list_family(netlink, AF_INET6, states);
	return r < 0 ? -EIO : 0;
}
