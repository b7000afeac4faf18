#include "devicegroup/drbd_connect.h"

#include <errno.h>
#include <linux/genetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <netlink/netlink.h>

/* The kernel does not install its header with these numbers, linux/drbd_genl.h. */
enum { INTERFACE_VERSION = 1, COMMAND_CONNECT = 10, COMMAND_SET_NET = 29, STATE_CHANGED = 1, NO_ERROR = 101 };
enum { PART_CONTEXT = 2, PART_NET = 5 };
enum { CONTEXT_RESOURCE = 2, CONTEXT_OWN = 3, CONTEXT_PEER = 4 };
enum { NET_SECRET = 1, NET_HMAC = 2, NET_CONNECT = 7, NET_PING = 9, NET_PING_TIMEOUT = 10 };
struct header { struct genlmsghdr generic; uint32_t minor; int32_t result; };

static void message_freep(struct nl_msg **message) { nlmsg_free(*message); }

/* The answer, which has at least `size` bytes after the header of netlink; caller frees.  NULL: the kernel has refused the request. */
static struct nlmsghdr *exchange(struct nl_msg *request, int size)
{
	struct nl_sock *socket = nl_socket_alloc();
	_cleanup_free_ struct nlmsghdr *answer = NULL;
	unsigned char *bytes = NULL;
	struct sockaddr_nl from;
	int n = 0;

	if (socket && nl_connect(socket, NETLINK_GENERIC) == 0 && nl_send_auto(socket, request) >= 0)
		n = nl_recv(socket, &from, &bytes, NULL);
	nl_socket_free(socket);
	answer = (void *)bytes;
	return n > 0 && nlmsg_ok(answer, n) && answer->nlmsg_type != NLMSG_ERROR && nlmsg_datalen(answer) >= size ? TAKE_PTR(answer) : NULL;
}

/* The number of DRBD in generic netlink; 0: there is none with our version. */
static int find_family(void)
{
	_cleanup_(message_freep) struct nl_msg *request = nlmsg_alloc_simple(GENL_ID_CTRL, 0);
	_cleanup_free_ struct nlmsghdr *answer = NULL;
	struct genlmsghdr header = { .cmd = CTRL_CMD_GETFAMILY, .version = 1 };
	struct nlattr *id, *version;

	if (request && !nlmsg_append(request, &header, sizeof header, NLMSG_ALIGNTO) && !nla_put_string(request, CTRL_ATTR_FAMILY_NAME, "drbd"))
		answer = exchange(request, sizeof header);
	if (!answer)
		return 0;
	id = nlmsg_find_attr(answer, sizeof header, CTRL_ATTR_FAMILY_ID);
	version = nlmsg_find_attr(answer, sizeof header, CTRL_ATTR_VERSION);
	return id && version && nla_get_u32(version) == INTERFACE_VERSION ? nla_get_u16(id) : 0;
}

static bool put_context(struct nl_msg *m, const char *resource, const struct drbd_link *link)
{
	struct nlattr *part = nla_nest_start(m, PART_CONTEXT | NLA_F_NESTED);

	return part && (!resource || !nla_put_string(m, CONTEXT_RESOURCE, resource)) && !nla_put(m, CONTEXT_OWN, sizeof link->own, &link->own) &&
	       !nla_put(m, CONTEXT_PEER, sizeof link->peer, &link->peer) && !nla_nest_end(m, part);
}

/* The default protocol is C: a write ends when it is on both disks. */
static bool put_options(struct nl_msg *m, const struct drbd_link *link)
{
	struct nlattr *part = nla_nest_start(m, PART_NET | NLA_F_NESTED);

	return part && !nla_put_string(m, NET_SECRET, link->secret) && !nla_put_string(m, NET_HMAC, DRBD_HMAC) &&
	       !nla_put_u32(m, NET_CONNECT, DRBD_CONNECT_S) && !nla_put_u32(m, NET_PING, DRBD_PING_S) &&
	       !nla_put_u32(m, NET_PING_TIMEOUT, DRBD_PING_TIMEOUT_DS) && !nla_nest_end(m, part);
}

/* An existing connection is named only by its addresses. */
static int send_link(const char *resource, const struct drbd_link *link, bool is_new, struct err *err)
{
	int family = find_family();
	_cleanup_(message_freep) struct nl_msg *request = nlmsg_alloc_simple(family, 0);
	_cleanup_free_ struct nlmsghdr *answer = NULL;
	struct header header = { .generic = { .cmd = is_new ? COMMAND_CONNECT : COMMAND_SET_NET, .version = INTERFACE_VERSION },
				 .minor = UINT32_MAX };

	if (!family)
		return err_set(err, -EIO, "the kernel of this node does not have DRBD 8.4; with another version, set up the resource by hand");
	if (request && !nlmsg_append(request, &header, sizeof header, NLMSG_ALIGNTO) &&
	    put_context(request, is_new ? resource : NULL, link) && put_options(request, link))
		answer = exchange(request, sizeof header);
	if (!answer)
		return err_set(err, -EIO, "the kernel does not accept the request to connect DRBD resource %s", resource);
	memcpy(&header, nlmsg_data(answer), sizeof header);
	if (header.result != (is_new ? STATE_CHANGED : NO_ERROR))
		return err_set(err, -EIO, "DRBD does not connect resource %s: error %d; see dmesg", resource, header.result);
	return 0;
}

int drbd_connect(const char *resource, const struct drbd_link *link, struct err *err)    { return send_link(resource, link, true, err); }
int drbd_set_secret(const char *resource, const struct drbd_link *link, struct err *err) { return send_link(resource, link, false, err); }
