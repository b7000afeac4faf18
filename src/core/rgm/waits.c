#include "core/rgm/waits.h"

#include "base/disk_names.h"
#include "core/rgm/deps.h"
#include "core/rgm/file_users.h"
#include "core/rgm/index.h"
#include "core/rgm/moves.h"

/* ---- cluster file systems ---- */

static bool names_point(const struct rgm_rs *rs, const char *point)
{
	static const char *const props[] = { "FilesystemMountPoints", "ServicePaths", "GlobalDevicePaths" };
	_cleanup_(strlist_done) struct strlist paths = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(props); i++)
		strlist_split(&paths, rs_prop(rs, props[i]) ?: "", ",");
	FOR_ALL(path, paths) {
		_cleanup_free_ char *of_device =
			disk_name_is_global(path) ? disk_name_mount_point(disk_name_in(path)) : NULL;

		if (streq(of_device ?: path, point))
			return true;
	}
	return false;
}

static struct rg_list all_servers(const struct rgm *rgm)
{
	struct rg_list servers = { 0 };

	FOR_EACH_SPECIAL(rg, rgm)
	if (rg_file_server(rg))
		LIST_ADD(servers, rg);
	return servers;
}

static bool uses(const struct rgm_rs *rs, const struct rgm_rg *server)
{
	return server != rs->rg && switch_nodes(rs, &rs->enabled) &&
	       names_point(rs, rs_prop(rg_file_server(server), "MountPoint") ?: "");
}

static struct rg_list servers_of(const struct rgm_rg *rg, const struct rg_list *all)
{
	struct rg_list servers = { 0 };

	FOR_ALL(server, *all)
		for (size_t i = 0; i < rg->rs_count; i++)
			if (uses(rg->rs[i], server))
				LIST_ADD(servers, server);
	return servers;
}

struct rg_list rg_file_servers(const struct rgm_rg *rg)
{
	_cleanup_list_ struct rg_list all = all_servers(rg->rgm);

	return servers_of(rg, &all);
}

const struct rgm_rg *rs_missing_server(const struct rgm_rs *rs)
{
	_cleanup_list_ struct rg_list servers = rg_file_servers(rs->rg);

	FOR_ALL(server, servers)
		if (!(rg_nodes_in(server, RG_MASK_ONLINE) & rgm_up_nodes(server->rgm)) && !uses(rs, server) &&
		    !rs_is_address(rs))
			return server;
	return NULL;
}

json_t *rgm_file_servers(const struct rgm *rgm)
{
	_cleanup_list_ struct rg_list candidates = all_servers(rgm);
	json_t *all = json_object();

	for (size_t g = 0; g < rgm->rg_count; g++) {
		_cleanup_list_ struct rg_list servers = servers_of(rgm->rgs[g], &candidates);

		if (servers.n)
			ju_set_new(all, rgm->rgs[g]->name, json_array());
		FOR_ALL(server, servers)
			ju_push(ju_arr(all, rgm->rgs[g]->name), ju_string(server->name));
	}
	return all;
}

/* ---- the longest wait ---- */

nodeset rg_machines(const struct rgm_rg *rg)
{
	nodeset machines = 0;

	FOR_EACH_NODE(id, rg_nodes_in(rg, RG_MASK_HERE))
		machines |= node_bit(rgm_machine_of(rg->rgm, id));
	return machines;
}

/* A group that runs on another machine is there when `rg` needs it. */
static bool may_fail_together(const struct rgm_rg *rg, const struct rgm_rg *target)
{
	nodeset own = rg_machines(rg), its = rg_machines(target);

	return !own || !its || ((own & its) && nodeset_count(its) == 1);
}

/* The users of a cluster file system stand still without its server, wherever they run. */
static struct rg_list awaited_groups(const struct rgm_rg *rg, const struct rg_list *servers)
{
	struct rg_list groups = servers_of(rg, servers);

	for (size_t i = 0; i < rg->link_count; i++) {
		const struct rg_link *link = &rg->links[i];

		if (link->target && (link->kind == LINK_POSITIVE || link->kind == LINK_DELEGATED ||
				     (link->kind == LINK_DEPENDENCY && may_fail_together(rg, link->target))))
			LIST_ADD(groups, link->target);
	}
	for (size_t i = 0; i < rg->rs_count; i++)
		for (size_t k = 0; k < rg->rs[i]->dep_count; k++) {
			const struct rs_dep *dep = &rg->rs[i]->deps[k];

			if (dep->target && dep->target->rg != rg && dep->kind >= DEP_STRONG &&
			    may_fail_together(rg, dep->target->rg))
				LIST_ADD(groups, dep->target->rg);
		}
	return groups;
}

/* known: the result for each visited group.  A group is entered before its targets, so a cycle ends. */
static const struct rgm_rg *slowest(const struct rgm_rg *rg, const struct rg_list *servers,
				    const struct rgm_rg **known)
{
	const struct rgm_rg **own = &known[rg_position(rg->rgm, rg->name)];
	_cleanup_list_ struct rg_list groups = { 0 };

	if (*own)
		return *own;
	*own = rg;
	groups = awaited_groups(rg, servers);
	FOR_ALL(other, groups)
		if (slowest(other, servers, known)->data.kind > (*own)->data.kind)
			*own = slowest(other, servers, known);
	return *own;
}

const struct rgm_rg **rgm_slowest_groups(const struct rgm *rgm)
{
	const struct rgm_rg **known = xcalloc(rgm->rg_count + 1, sizeof(void *));
	_cleanup_list_ struct rg_list servers = all_servers(rgm);

	deps_index(rgm);
	for (size_t g = 0; g < rgm->rg_count; g++)
		(void)slowest(rgm->rgs[g], &servers, known);
	return known;
}
