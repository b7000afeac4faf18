/* The properties that say whether a database follows a peer: a server outside the cluster. */
#include <errno.h>

#include "databases/instance/database.h"

void peer_load_password(struct instance *in)
{
	const char *path = method_str(in->m, "Peer_password_file", "");
	struct peer *peer = &in->peer;

	if (peer->password && streq(peer->password_path, path))
		return;
	free(TAKE_PTR(peer->password));
	free(peer->password_path);
	peer->password_path = xstrdup(path);
	peer->trouble.code = 0;
	if (*path)
		(void)instance_secret(in, "Peer_password_file", &peer->password, &peer->trouble);
}

bool peer_may_have_written(const struct instance *in)
{
	return in->peer.follows || in->memory.promotion != in->peer.promotion.id;
}

bool peer_is_cluster(const struct instance *in)
{
	return *method_str(in->m, "Peer_password_file", "") &&
	       streq(method_str(in->m, "Peer_user", ""), PEER_USER);
}
