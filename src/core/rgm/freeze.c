/* Frozen groups (Global_resources_used).  Programs wait while a cluster file system or global device has no
 * server.  A method that waits for it is not at fault, so its time limit stands still. */
#include "core/rgm/data.h"
#include "core/rgm/deps.h"
#include "core/rgm/file_users.h"
#include "core/rgm/links.h"
#include "core/rgm/placement.h"

/* True until the server runs again.  False if no node will run it, because the wait would not end. */
static bool fails_over(const struct rgm_rs *server)
{
	const unsigned settled = IN(RS_ONLINE) | IN(RS_ONLINE_NOT_MONITORED) | IN(RS_MONITOR_FAILED) |
				 IN(RS_START_FAILED) | IN(RS_STOP_FAILED);
	const struct rgm_rg *rg = server->rg;
	nodeset up = rgm_up_nodes(rg->rgm);

	if (!rg->managed)
		return false;
	FOR_EACH_NODE(id, rg_nodelist(rg) & up)
		if (settled & IN(server->all.on[id].state))
			return false;
	if (rg_nodes_in(rg, RG_MASK_HERE) & ~up)
		return true;
	return rg_want(rg->rgm, rg) & switch_nodes(server, &server->enabled);
}

static struct rgm_rg *root_of(struct rgm_rg *rg)
{
	while (rg->component != rg)
		rg = rg->component = rg->component->component;
	return rg;
}

/* Links connect groups.  So do load factors and NFS servers, because such groups compete. */
static void find_components(struct rgm *rgm)
{
	struct rgm_rg *loaded = NULL;

	for (size_t g = 0; g < rgm->rg_count; g++)
		rgm->rgs[g]->component = rgm->rgs[g];
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rgm_rg *rg = rgm->rgs[g];

		for (size_t i = 0; i < rg->linked_by_count; i++)
			root_of(rg->linked_by[i])->component = root_of(rg);
		if (rg->competes) {
			loaded = loaded ?: rg;
			root_of(rg)->component = root_of(loaded);
		}
	}
	rgm->components_stale = false;
}

/* A method that hangs in such a group must time out, or the server never comes back. */
static bool may_hold_up(struct rgm_rg *rg, const struct rgm_rs *server)
{
	for (size_t i = 0; i < server->user_count; i++)
		if (server->users[i]->rg == rg)
			return true;
	if (rg->rgm->components_stale)
		find_components(rg->rgm);
	return root_of(rg) == root_of(server->rg);
}

nodeset rgm_file_server_nodes(const struct rgm *rgm)
{
	nodeset nodes = 0;

	data_index(rgm);
	for (const struct rgm_rg *of = rgm->data.servers; of; of = of->next_server)
		nodes |= rg_nodes_in(of, RG_MASK_ONLINE);
	return nodes & rgm_up_nodes(rgm);
}

bool rgm_may_use_global_storage(const struct rgm *rgm, const char *group)
{
	const struct rgm_rg *rg = rg_find(rgm, group);

	return rg && *rg_prop(rg, "Global_resources_used") && !rg_is_device_group(rg) && !rg_file_server(rg);
}

bool rgm_is_frozen(const struct rgm *rgm, const char *group)
{
	struct rgm_rg *rg = group ? rg_find(rgm, group) : NULL;

	if (group && !rgm_may_use_global_storage(rgm, group))
		return false;
	data_index(rgm);
	if (rgm->data.servers)
		deps_index(rgm);
	for (const struct rgm_rg *of = rgm->data.servers; of; of = of->next_server) {
		const struct rgm_rs *server = rg_file_server(of);

		if (fails_over(server) && !(rg && may_hold_up(rg, server)))
			return true;
	}
	return false;
}
