#include "core/rgm/file_users.h"

#include "base/disk_names.h"
#include "core/rgm/links.h"
#include "core/rgm/placement.h"

#define DEPTH 8 /* ends the search if a table has a circle */

const struct rgm_rs *rg_file_server(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rg->rs[i]->rt->is_filesystem &&
		    cfs_needs_server(rs_prop(rg->rs[i], "FilesystemType") ?: ""))
			return rg->rs[i];
	return NULL;
}

static bool names_point(const struct rgm_rs *rs, const char *point)
{
	return text_has_word(rs_prop(rs, "FilesystemMountPoints") ?: "", ",", point) ||
	       text_has_word(rs_prop(rs, "ServicePaths") ?: "", ",", point);
}

const struct rgm_rs *rs_file_user(const struct rgm *rgm, const struct rgm_rs *filesystem)
{
	const char *point = filesystem->rt->is_filesystem ? rs_prop(filesystem, "MountPoint") : NULL;

	for (size_t g = 0; point && *point && g < rgm->rg_count; g++) {
		const struct rgm_rg *rg = rgm->rgs[g];
		nodeset nodes =
			rg == filesystem->rg || rg->all.admin_offline ? 0 : rg_nodes_in(rg, RG_MASK_HERE);

		for (size_t i = 0; nodes && i < rg->rs_count; i++)
			if ((switch_nodes(rg->rs[i], &rg->rs[i]->enabled) & nodes) &&
			    names_point(rg->rs[i], point))
				return rg->rs[i];
	}
	return NULL;
}

/* Is `rg` a server, or may its stop wait for that of a server? */
static bool stops_with_servers(const struct rgm_rg *rg, unsigned depth)
{
	const unsigned kinds = IN(LINK_DEPENDENCY) | IN(LINK_POSITIVE) | IN(LINK_DELEGATED);

	if (!depth || rg_file_server(rg))
		return true;
	for (size_t i = 0; i < rg->linked_by_count; i++)
		if (rg_has_link(rg->linked_by[i], rg, kinds) &&
		    stops_with_servers(rg->linked_by[i], depth - 1))
			return true;
	for (size_t i = 0; i < rg->rs_count; i++)
		for (size_t k = 0; k < rg->rs[i]->user_count; k++)
			if (stops_with_servers(rg->rs[i]->users[k]->rg, depth - 1))
				return true;
	return false;
}

const struct rgm_rg *rg_stops_before_server(const struct rgm_rg *server, uint32_t *ret_node)
{
	const struct rgm *rgm = server->rgm;

	if (!rg_file_server(server) || rg_want(rgm, server))
		return NULL;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rg *rg = rgm->rgs[g];
		nodeset here = rg_nodes_in(rg, RG_MASK_HERE);
		nodeset going =
			rg_nodes_in(rg, IN(RG_PENDING_OFFLINE)) | (here ? here & ~rg_goal(rgm, rg) : 0);

		*ret_node = nodeset_next(going & rgm_up_nodes(rgm), 0);
		if (*ret_node && !stops_with_servers(rg, DEPTH))
			return rg;
	}
	return NULL;
}
