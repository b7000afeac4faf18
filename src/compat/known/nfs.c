#include "compat/known/nfs.h"

static bool listens_on_all_addresses(struct nfs_server server)
{
	return server.is_kernel || server.has_version_3 || server.is_unbound;
}

/* A node has one server in its kernel, and one rpc.statd. */
bool nfs_servers_conflict(struct nfs_server a, struct nfs_server b)
{
	return (a.is_kernel && b.is_kernel) || (a.has_version_3 && b.has_version_3) ||
	       (a.port == b.port && (listens_on_all_addresses(a) || listens_on_all_addresses(b)));
}
