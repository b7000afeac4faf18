/* Asks sock_diag(7), which is much faster than /proc/net/tcp. */
#include "network/net/dispatch/connections.h"

#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>

#include "base/macros.h"

struct tally {
	const struct dispatch_plan *plan;
	uint32_t *counts;
};

/* The row of the port, else the one for all ports of the address, as in the kernel program.  NULL: none. */
static const struct dispatch_row *row_of(const struct dispatch_plan *plan, const struct inet_diag_msg *sock)
{
	struct net_ip local = { .family = sock->idiag_family };
	const struct dispatch_row *all_ports = NULL;
	struct dispatch_ip ip;

	memcpy(local.bytes, sock->id.idiag_src, net_ip_size(&local));
	ip = dispatch_ip_from(&local);
	for (size_t i = 0; i < plan->row_count; i++) {
		const struct dispatch_service *service = &plan->rows[i].service;

		if (memcmp(&service->ip, &ip, sizeof ip) != 0)
			continue;
		if (service->protocol == IPPROTO_TCP && service->port == sock->id.idiag_sport)
			return &plan->rows[i];
		if (!service->protocol && !service->port)
			all_ports = &plan->rows[i];
	}
	return all_ports;
}

static int on_socket(struct nl_msg *message, void *ctx)
{
	const struct nlmsghdr *header = nlmsg_hdr(message);
	const struct tally *tally = ctx;
	const struct dispatch_row *row = nlmsg_valid_hdr(header, sizeof(struct inet_diag_msg))
						 ? row_of(tally->plan, nlmsg_data(header))
						 : NULL;

	if (row)
		tally->counts[row->group]++;
	return NL_OK;
}

/* Returns 0, or a negative error of libnl. */
static int count_family(struct nl_sock *netlink, uint8_t family)
{
	struct inet_diag_req_v2 request = { .sdiag_family = family,
					    .sdiag_protocol = IPPROTO_TCP,
					    .idiag_states = 1 << TCP_ESTABLISHED };
	int r = nl_send_simple(netlink, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, &request, sizeof request);

	return r < 0 ? r : nl_recvmsgs_default(netlink);
}

int connections_count(const struct dispatch_plan *plan, uint32_t ret[DISPATCH_GROUPS])
{
	struct tally tally = { plan, ret };
	struct nl_sock *netlink = nl_socket_alloc();
	int r;

	if (!netlink)
		return -ENOMEM;
	memset(ret, 0, DISPATCH_GROUPS * sizeof *ret);
	nl_socket_disable_auto_ack(netlink);
	r = nl_socket_modify_cb(netlink, NL_CB_VALID, NL_CB_CUSTOM, on_socket, &tally)
		    ?: nl_connect(netlink, NETLINK_SOCK_DIAG)
		    ?: count_family(netlink, AF_INET)
		    ?: count_family(netlink, AF_INET6);
	nl_socket_free(netlink);
	return r < 0 ? -EIO : 0;
}
