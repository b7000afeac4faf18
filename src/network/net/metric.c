#include "network/net/metric.h"

#include <linux/if_addr.h>
#include <netlink/msg.h>

#include "base/macros.h"
#include "network/net/netlink.h"

int metric_add_address(struct nl_sock *socket, struct rtnl_addr *address, int flags, uint32_t metric)
{
	struct nl_msg *message;
	int r = rtnl_addr_build_add_request(address, flags, &message);

	if (r < 0)
		return r;
	if (!metric || nla_put_u32(message, IFA_RT_PRIORITY, metric) == 0)
		return nl_send_sync(socket, message); /* frees it */
	nlmsg_free(message);
	return -NLE_MSGSIZE;
}

struct search {
	struct rtnl_addr *address;
	uint32_t metric;
};

static int compare(struct nl_msg *message, void *ctx)
{
	struct search *search = ctx;
	struct nlmsghdr *h = nlmsg_hdr(message);
	const struct ifaddrmsg *head = nlmsg_data(h);
	const struct nl_addr *wanted = rtnl_addr_get_local(search->address);
	const struct nlattr *local = nlmsg_find_attr(h, sizeof *head, IFA_ADDRESS),
			    *metric = nlmsg_find_attr(h, sizeof *head, IFA_RT_PRIORITY);

	if (local && metric && (int)head->ifa_index == rtnl_addr_get_ifindex(search->address) &&
	    nla_memcmp(local, nl_addr_get_binary_addr(wanted), nl_addr_get_len(wanted)) == 0)
		search->metric = nla_get_u32(metric);
	return NL_OK;
}

uint32_t metric_of_address(struct rtnl_addr *address)
{
	_cleanup_(nl_socket_freep) struct nl_sock *socket = nl_socket_alloc();
	struct ifaddrmsg head = { .ifa_family = (uint8_t)rtnl_addr_get_family(address) };
	struct search search = { address, 0 };

	if (socket && nl_connect(socket, NETLINK_ROUTE) == 0 &&
	    nl_socket_modify_cb(socket, NL_CB_VALID, NL_CB_CUSTOM, compare, &search) == 0 &&
	    nl_send_simple(socket, RTM_GETADDR, NLM_F_DUMP, &head, sizeof head) >= 0)
		(void)nl_recvmsgs_default(socket);
	return search.metric;
}
