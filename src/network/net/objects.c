#include "network/net/objects.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/fib_rules.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/rtnetlink.h>
#include <netlink/msg.h>

#include "base/buf.h"
#include "network/net/netlink.h"
#include "network/net/tunnel.h"

#define DUMP_TRIES	  10   /* the kernel interrupts a dump when its objects change */
#define EVENTS_MAX	  1000 /* read in one call */
#define NFT_MESSAGE(type) (NFNL_SUBSYS_NFTABLES << 8 | (type))

const char *const net_object_names[NET_OBJECT_KIND_COUNT] = {
	[NET_FILTER] = "filter",   [NET_RULE] = "rule", [NET_ROUTE] = "route",
	[NET_ADDRESS] = "address", [NET_LINK] = "link",
};

struct dump {
	struct nl_msg **v;
	size_t n;
};

static void dump_done(struct dump *dump)
{
	for (size_t i = 0; i < dump->n; i++)
		nlmsg_free(dump->v[i]);
	free(dump->v);
	*dump = (struct dump){ 0 };
}

/* ---- each kind; false: the object is left out ---- */

static struct nlattr *attribute(struct nlmsghdr *h, size_t head, int type)
{
	return nlmsg_find_attr(h, (int)head, type);
}

static uint32_t number(const struct nlattr *a, uint32_t otherwise)
{
	return a ? nla_get_u32(a) : otherwise;
}

static struct net_ip ip_in(const struct nlattr *a, int family)
{
	struct net_ip ip = { .family = family };

	if (a)
		memcpy(ip.bytes, nla_data(a), MIN((size_t)nla_len(a), sizeof ip.bytes));
	return ip;
}

static bool is_ip(int family)
{
	return family == AF_INET || family == AF_INET6;
}

static bool is_autoconfigured(struct nlmsghdr *h)
{
	const struct ifaddrmsg *a = nlmsg_data(h);
	uint32_t flags = number(attribute(h, sizeof *a, IFA_FLAGS), a->ifa_flags);

	return a->ifa_scope == RT_SCOPE_LINK || (a->ifa_family == AF_INET6 && !(flags & IFA_F_PERMANENT) &&
						 (flags & (IFA_F_MANAGETEMPADDR | IFA_F_TEMPORARY)));
}

static bool read_address(const struct dump *all, struct nlmsghdr *h, struct net_object *ret)
{
	const struct ifaddrmsg *a = nlmsg_data(h);
	char text[NET_IP_TEXT];

	if (!is_ip(a->ifa_family) || is_autoconfigured(h))
		return false;
	ret->expires = !(a->ifa_flags & IFA_F_PERMANENT);
	ret->link = (int)a->ifa_index;
	ret->ip = ip_in(attribute(h, sizeof *a, IFA_LOCAL) ?: attribute(h, sizeof *a, IFA_ADDRESS),
			a->ifa_family);
	text_printf(ret->key, sizeof ret->key, "address %s", net_ip_text(&ret->ip, text));
	for (size_t i = 0; i < all->n && !ret->is_alias; i++) {
		const struct ifaddrmsg *other = nlmsg_data(nlmsg_hdr(all->v[i]));

		ret->is_alias = other != a && other->ifa_index == a->ifa_index &&
				other->ifa_family == a->ifa_family && other->ifa_scope != RT_SCOPE_LINK;
	}
	return true;
}

static bool read_route(const struct dump *all, struct nlmsghdr *h, struct net_object *ret)
{
	const struct rtmsg *r = nlmsg_data(h);
	const struct nlattr *gateway = attribute(h, sizeof *r, RTA_GATEWAY);
	struct net_ip to = ip_in(attribute(h, sizeof *r, RTA_DST), r->rtm_family),
		      via = ip_in(gateway, r->rtm_family);
	char to_text[NET_IP_TEXT], via_text[NET_IP_TEXT];

	if (!is_ip(r->rtm_family) || (r->rtm_flags & RTM_F_CLONED) ||
	    (r->rtm_protocol != RTPROT_BOOT && r->rtm_protocol != RTPROT_STATIC))
		return false;
	if (r->rtm_dst_len == net_ip_size(&to) * 8)
		ret->ip = to;
	text_printf(ret->key, sizeof ret->key, "route %s/%u%s%s table %u metric %u",
		    net_ip_text(&to, to_text), r->rtm_dst_len, gateway ? " via " : "",
		    gateway ? net_ip_text(&via, via_text) : "",
		    number(attribute(h, sizeof *r, RTA_TABLE), r->rtm_table),
		    number(attribute(h, sizeof *r, RTA_PRIORITY), 0));
	return true;
}

static bool read_rule(const struct dump *all, struct nlmsghdr *h, struct net_object *ret)
{
	const struct fib_rule_hdr *r = nlmsg_data(h);
	struct net_ip from = ip_in(attribute(h, sizeof *r, FRA_SRC), r->family),
		      to = ip_in(attribute(h, sizeof *r, FRA_DST), r->family);
	char from_text[NET_IP_TEXT], to_text[NET_IP_TEXT];

	if (!is_ip(r->family))
		return false;
	text_printf(ret->key, sizeof ret->key, "rule %u from %s/%u to %s/%u mark %u table %u",
		    number(attribute(h, sizeof *r, FRA_PRIORITY), 0), net_ip_text(&from, from_text),
		    r->src_len, net_ip_text(&to, to_text), r->dst_len,
		    number(attribute(h, sizeof *r, FRA_FWMARK), 0),
		    number(attribute(h, sizeof *r, FRA_TABLE), r->table));
	return true;
}

static bool read_link(const struct dump *all, struct nlmsghdr *h, struct net_object *ret)
{
	struct nlattr *name = attribute(h, sizeof(struct ifinfomsg), IFLA_IFNAME);
	struct nlattr *info = attribute(h, sizeof(struct ifinfomsg), IFLA_LINKINFO);
	struct nlattr *kind = info ? nla_find(nla_data(info), nla_len(info), IFLA_INFO_KIND) : NULL;

	if (!name || !kind || strncmp(nla_get_string(name), TUNNEL_PREFIX, strlen(TUNNEL_PREFIX)) == 0)
		return false;
	text_printf(ret->key, sizeof ret->key, "link %s", nla_get_string(name));
	ret->is_for_guests = text_has_word("bridge veth tun", " ", nla_get_string(kind));
	ret->link = ((const struct ifinfomsg *)nlmsg_data(h))->ifi_index;
	return true;
}

static bool read_filter(const struct dump *all, struct nlmsghdr *h, struct net_object *ret)
{
	const struct nfgenmsg *f = nlmsg_data(h);
	struct nlattr *table = attribute(h, sizeof *f, NFTA_RULE_TABLE),
		      *chain = attribute(h, sizeof *f, NFTA_RULE_CHAIN),
		      *handle = attribute(h, sizeof *f, NFTA_RULE_HANDLE);

	if (!table || !chain || !handle)
		return false;
	text_printf(ret->key, sizeof ret->key, "filter rule %llu in %.70s %.70s (family %u)",
		    (unsigned long long)be64toh(nla_get_u64(handle)), nla_get_string(table),
		    nla_get_string(chain), f->nfgen_family);
	return true;
}

static const struct {
	int protocol, get, add, remove;
	size_t head;
	unsigned groups[2];
	bool (*read)(const struct dump *all, struct nlmsghdr *h, struct net_object *ret);
} kinds[NET_OBJECT_KIND_COUNT] = {
	[NET_FILTER] = { NETLINK_NETFILTER,
			 NFT_MESSAGE(NFT_MSG_GETRULE),
			 NFT_MESSAGE(NFT_MSG_NEWRULE),
			 NFT_MESSAGE(NFT_MSG_DELRULE),
			 sizeof(struct nfgenmsg),
			 { NFNLGRP_NFTABLES },
			 read_filter },
	[NET_RULE] = { NETLINK_ROUTE,
		       RTM_GETRULE,
		       RTM_NEWRULE,
		       RTM_DELRULE,
		       sizeof(struct fib_rule_hdr),
		       { RTNLGRP_IPV4_RULE, RTNLGRP_IPV6_RULE },
		       read_rule },
	[NET_ROUTE] = { NETLINK_ROUTE,
			RTM_GETROUTE,
			RTM_NEWROUTE,
			RTM_DELROUTE,
			sizeof(struct rtmsg),
			{ RTNLGRP_IPV4_ROUTE, RTNLGRP_IPV6_ROUTE },
			read_route },
	[NET_ADDRESS] = { NETLINK_ROUTE,
			  RTM_GETADDR,
			  RTM_NEWADDR,
			  RTM_DELADDR,
			  sizeof(struct ifaddrmsg),
			  { RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR },
			  read_address },
	[NET_LINK] = { NETLINK_ROUTE,
		       RTM_GETLINK,
		       RTM_NEWLINK,
		       RTM_DELLINK,
		       sizeof(struct ifinfomsg),
		       { RTNLGRP_LINK },
		       read_link },
};

/* ---- all kinds ---- */

struct dumping {
	enum net_object_kind kind;
	struct dump *dump;
};

/* Objects that are left out are dropped at once, because a router has a million routes. */
static int keep_message(struct nl_msg *message, void *ctx)
{
	const struct dumping *d = ctx;
	struct nlmsghdr *h = nlmsg_hdr(message);

	if (!nlmsg_valid_hdr(h, (int)kinds[d->kind].head) ||
	    (d->kind == NET_ROUTE && !read_route(NULL, h, &(struct net_object){ 0 })))
		return NL_OK;
	nlmsg_get(message);
	d->dump->v = xrealloc(d->dump->v, (d->dump->n + 1) * sizeof(struct nl_msg *));
	d->dump->v[d->dump->n++] = message;
	return NL_OK;
}

static int dump_once(enum net_object_kind kind, struct dump *ret)
{
	_cleanup_(nl_socket_freep) struct nl_sock *socket = nl_socket_alloc();
	struct ifinfomsg any = { 0 }; /* the longest head */
	struct dumping dumping = { kind, ret };
	int r = socket ? nl_connect(socket, kinds[kind].protocol) : -NLE_NOMEM;

	dump_done(ret);
	if (r == 0)
		r = nl_socket_modify_cb(socket, NL_CB_VALID, NL_CB_CUSTOM, keep_message, &dumping);
	if (r == 0)
		r = nl_send_simple(socket, kinds[kind].get, NLM_F_DUMP, &any, kinds[kind].head);
	return r < 0 ? r : nl_recvmsgs_default(socket);
}

/* The kernel takes its own description of an object as the request to remove it. */
static int remove_object(enum net_object_kind kind, struct nlmsghdr *h)
{
	_cleanup_(nl_socket_freep) struct nl_sock *socket = nl_socket_alloc();
	int r = socket ? nl_connect(socket, NETLINK_ROUTE) : -NLE_NOMEM;

	if (r == 0)
		r = nl_send_simple(socket, kinds[kind].remove, 0, nlmsg_data(h),
				   kind == NET_LINK ? kinds[kind].head : (size_t)nlmsg_datalen(h));
	if (r >= 0)
		r = nl_wait_for_ack(socket);
	return r == -NLE_OBJ_NOTFOUND || r == -NLE_NODEV || r == -NLE_NOADDR ? 0 : r;
}

/* A kernel without nftables or without routing rules has no such objects. */
static bool is_unsupported(enum net_object_kind kind, int error)
{
	return (kind == NET_FILTER || kind == NET_RULE) &&
	       (error == -NLE_PROTO_MISMATCH || error == -NLE_OPNOTSUPP || error == -NLE_INVAL ||
		error == -NLE_AF_NOSUPPORT);
}

int net_objects_each(enum net_object_kind kind, bool (*found)(void *ctx, const struct net_object *object),
		     void *ctx, struct err *err)
{
	_cleanup_(dump_done) struct dump dump = { 0 };
	int r = -NLE_DUMP_INTR;

	for (int try = 0; try < DUMP_TRIES && r == -NLE_DUMP_INTR; try++)
		r = dump_once(kind, &dump);
	if (r < 0 && !is_unsupported(kind, r))
		return err_set(err, -EIO, "cannot list each %s of this node: %s", net_object_names[kind],
			       nl_geterror(r));
	for (size_t i = 0; i < dump.n; i++) {
		struct nlmsghdr *h = nlmsg_hdr(dump.v[i]);
		struct net_object object = { .kind = kind };

		if (!kinds[kind].read(&dump, h, &object) || !found(ctx, &object) || kind == NET_FILTER)
			continue;
		r = remove_object(kind, h);
		if (r < 0)
			return err_set(err, -EIO, "cannot remove the %s: %s", object.key, nl_geterror(r));
	}
	return 0;
}

int net_objects_subscribe(unsigned wanted)
{
	int protocol = wanted & 1u << NET_FILTER ? NETLINK_NETFILTER : NETLINK_ROUTE;
	_cleanup_close_ int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, protocol);
	struct sockaddr_nl address = { .nl_family = AF_NETLINK };

	for (enum net_object_kind kind = 0; kind < NET_OBJECT_KIND_COUNT; kind++)
		for (size_t i = 0; i < ARRAY_SIZE(kinds[kind].groups) && (wanted >> kind & 1); i++)
			address.nl_groups |= kinds[kind].groups[i] ? 1u << (kinds[kind].groups[i] - 1) : 0;
	return fd < 0 || bind(fd, (const struct sockaddr *)&address, sizeof address) < 0 ? -errno
											 : TAKE_FD(fd);
}

bool net_objects_changed(int fd)
{
	unsigned count = 0;
	char byte;

	while (count < EVENTS_MAX && (recv(fd, &byte, 1, MSG_DONTWAIT) >= 0 || errno == ENOBUFS))
		count++;
	return count;
}

/* Each change of a link is announced as a new link, but only its creation changes all flags. */
static bool creates(enum net_object_kind kind, const struct nlmsghdr *h)
{
	return h->nlmsg_type == kinds[kind].add &&
	       (kind != NET_LINK || ((const struct ifinfomsg *)nlmsg_data(h))->ifi_change == UINT32_MAX);
}

void net_objects_in_event(const void *messages, size_t size,
			  void (*found)(void *ctx, const struct net_object *object, bool is_removed),
			  void *ctx)
{
	_cleanup_free_ struct nlmsghdr *first = memcpy(xcalloc(1, size), messages, size);
	int left = (int)size;

	if (size >= sizeof *first)
		first->nlmsg_len = MIN(first->nlmsg_len, (uint32_t)size);
	for (struct nlmsghdr *h = first; nlmsg_ok(h, left); h = nlmsg_next(h, &left))
		for (enum net_object_kind kind = 0; kind < NET_OBJECT_KIND_COUNT; kind++) {
			struct net_object object = { .kind = kind };
			bool is_removed = h->nlmsg_type == kinds[kind].remove;

			if (nlmsg_valid_hdr(h, (int)kinds[kind].head) && (is_removed || creates(kind, h)) &&
			    kinds[kind].read(&(struct dump){ 0 }, h, &object))
				found(ctx, &object, is_removed);
		}
}
