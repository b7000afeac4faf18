/* The role of a caller, by its groups. */
#include "base/varlink.h"

#include "base/varlink/server.h"

static const char *const role_groups[VL_ROLE_COUNT] = {
	[VL_OPERATE] = "cluster-operate", [VL_ADMIN] = "cluster-admin"
};

/* Uses the group ids that the kernel has for the peer, so that this needs no query to a name service. */
static enum vl_role peer_role(const struct names *names, int fd, const struct vl_peer *peer)
{
	gid_t gids[1024];
	socklen_t len = sizeof gids;
	enum vl_role role = VL_READ;

	if (peer->uid == 0)
		return VL_ADMIN;
	if (!names)
		return VL_READ;
	if (getsockopt(fd, SOL_SOCKET, SO_PEERGROUPS, gids, &len) < 0)
		len = 0; /* more than 1024 groups: only the primary one counts */
	for (enum vl_role r = VL_OPERATE; r < VL_ROLE_COUNT; r++) {
		gid_t want = names_group(names, role_groups[r]);

		if (want == (gid_t)-1)
			continue;
		if (peer->gid == want)
			role = r;
		for (size_t i = 0; i < len / sizeof *gids; i++)
			if (gids[i] == want)
				role = r;
	}
	return role;
}

void conn_learn_role(struct conn *conn)
{
	conn->peer.role = peer_role(conn->server->config.names, conn->link.fd, &conn->peer);
	conn->link.in_max = conn->peer.role == VL_READ ? VL_REQUEST_MAX : VL_MESSAGE_MAX;
}

void roles_follow_groups(struct names *names)
{
	for (enum vl_role role = VL_OPERATE; role < VL_ROLE_COUNT; role++)
		names_follow_group(names, role_groups[role]);
}
