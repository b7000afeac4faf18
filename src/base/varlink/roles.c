/* The role of a caller, by its groups. */
#include "base/varlink.h"

#include "base/varlink/server.h"

static const char *const role_groups[VL_ROLE_COUNT] = {
	[VL_OPERATE] = "cluster-operate", [VL_ADMIN] = "cluster-admin"
};
/* They have a role, but no more rights than VL_READ.  The manager reads for its users, as "cluster-web". */
static const char *const reader_groups[] = { "cluster-read", "cluster-web" };

struct peer_groups {
	gid_t all[1 + 1024];
	size_t count;
};

/* Uses the group ids that the kernel has for the peer, so that this needs no query to a name service. */
static void read_groups(int fd, const struct vl_peer *peer, struct peer_groups *ret)
{
	socklen_t len = sizeof ret->all - sizeof *ret->all;

	ret->all[0] = peer->gid;
	if (getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, ret->all + 1, &len) < 0)
		len = 0; /* more than 1024 groups: only the primary one counts */
	ret->count = 1 + len / sizeof *ret->all;
}

static bool is_member(const struct names *names, const struct peer_groups *groups, const char *group)
{
	gid_t want = names_group(names, group);

	for (size_t i = 0; want != (gid_t)-1 && i < groups->count; i++)
		if (groups->all[i] == want)
			return true;
	return false;
}

static void find_role(const struct names *names, int fd, struct vl_peer *peer)
{
	struct peer_groups groups;

	peer->has_role = peer->uid == 0;
	peer->role = peer->uid == 0 ? VL_ADMIN : VL_READ;
	if (peer->uid == 0 || !names)
		return;
	read_groups(fd, peer, &groups);
	for (enum vl_role role = VL_OPERATE; role < VL_ROLE_COUNT; role++)
		if (is_member(names, &groups, role_groups[role]))
			peer->role = role;
	peer->has_role = peer->role > VL_READ;
	for (size_t i = 0; i < ARRAY_SIZE(reader_groups); i++)
		peer->has_role |= is_member(names, &groups, reader_groups[i]);
}

void conn_learn_role(struct conn *conn)
{
	find_role(conn->server->config.names, conn->link.fd, &conn->peer);
	conn->link.in_max = conn->peer.role == VL_READ ? VL_REQUEST_MAX : VL_MESSAGE_MAX;
}

bool vl_call_has_role(const struct vl_call *call)
{
	struct vl_peer peer = call->peer;

	if (!peer.has_role && call->conn)
		find_role(call->conn->server->config.names, call->conn->link.fd, &peer);
	return peer.has_role;
}

void roles_follow_groups(struct names *names)
{
	for (enum vl_role role = VL_OPERATE; role < VL_ROLE_COUNT; role++)
		names_follow_group(names, role_groups[role]);
	for (size_t i = 0; i < ARRAY_SIZE(reader_groups); i++)
		names_follow_group(names, reader_groups[i]);
}
