#include "core/rgm/nfs_servers.h"

#include "compat/known/nfs.h"

static const char *property(const struct rgm_rs *rs, const char *name)
{
	return rs_prop(rs, name) ?: "";
}

/* "": it has not started since the cluster formed. */
static const char *last_server(const struct rgm_rs *rs)
{
	return ju_str(rs->all.values, NFS_VALUE, "");
}

static bool has_chosen(const struct rgm_rs *rs, const char *server)
{
	return strieq(property(rs, "Server"), "AUTO") ? text_after(last_server(rs), server) != NULL
						      : strieq(property(rs, "Server"), server);
}

bool rg_has_nfs_server(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->rt->is_nfs)
			return true;
	return false;
}

bool rs_runs_ganesha(const struct rgm_rs *rs)
{
	return rs->rt->is_nfs && has_chosen(rs, NFS_GANESHA);
}

/* Before its first start, Server=AUTO counts as Ganesha.  If that is wrong, one start fails; the opposite
 * guess could keep the group offline. */
static struct nfs_server server_of(const struct rgm_rs *rs)
{
	return (struct nfs_server){ .is_kernel = has_chosen(rs, NFS_KERNEL),
				    .has_version_3 = strieq(property(rs, "Version_3"), "TRUE"),
				    .is_unbound = streq(last_server(rs), NFS_GANESHA_UNBOUND),
				    .port = strtol(property(rs, "Port_list"), NULL, 10) };
}

/* A disabled resource counts: the address of its group is up, so its clients would reach the other server,
 * and find their file handles stale. */
const struct rgm_rs *nfs_rival(const struct rgm_rg *rg, const struct rgm_rg *other)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		for (size_t k = 0; rg->rs[i]->rt->is_nfs && k < other->rs_count; k++)
			if (other->rs[k]->rt->is_nfs &&
			    nfs_servers_conflict(server_of(rg->rs[i]), server_of(other->rs[k])))
				return other->rs[k];
	return NULL;
}
