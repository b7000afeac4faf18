#include "core/rgm/sites.h"

#include <errno.h>

#include "base/infrastructure.h"
#include "core/rgm/election.h"

static const char *site_of(const struct rgm *rgm, uint32_t id)
{
	return rgm->node[rgm_machine_of(rgm, id)].site;
}

int site_count(const struct rgm *rgm, uint32_t id, nodeset nodes)
{
	int count = 0;

	FOR_EACH_NODE(other, *site_of(rgm, id) ? nodes : 0)
		count += streq(site_of(rgm, id), site_of(rgm, other));
	return count;
}

nodeset rg_home(const struct rgm_rg *rg)
{
	return rg->all.ran_on && !rg->all.fresh ? node_bit(rg->all.ran_on) : 0;
}

bool rg_is_kept_off(const struct rgm_rg *rg, uint32_t id)
{
	const char *site = ju_str(rg->props, "Site", "");

	return *site && !streq(site, site_of(rg->rgm, id));
}

int site_check_group(const struct rgm_rg *rg, struct err *err)
{
	const char *site = rg_prop(rg, "Site");

	if (!*site)
		return 0;
	if (rg_elected_resource(rg)) /* a replica elsewhere may be the only one with all commits */
		return err_set(err, -EINVAL,
			       "resource group %s elects its node, so it cannot have a Site: name the nodes "
			       "of that site in its Nodelist",
			       rg->name);
	FOR_EACH_NODE(id, rg_nodelist(rg))
		if (!rg_is_kept_off(rg, id))
			return 0;
	return err_set(err, -EINVAL,
		       "no node of resource group %s is in site %s; clnode show lists the sites", rg->name,
		       site);
}

int site_check_nodes(const struct rgm *rgm, const json_t *infrastructure, struct err *err)
{
	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rg *rg = rgm->rgs[g];
		const char *site = rg_prop(rg, "Site");
		bool has_node = site_check_group(rg, NULL) < 0 || !*site; /* it loses nothing */

		FOR_EACH_NODE(id, has_node ? 0 : rg_nodelist(rg))
			has_node |=
				streq(infra_node(infrastructure, rgm_machine_of(rgm, id), NODE_SITE), site);
		if (!has_node)
			return err_set(err, -EINVAL,
				       "resource group %s would have no node in its site %s; first run: "
				       "clresourcegroup set -p Site= %s",
				       rg->name, site, rg->name);
	}
	return 0;
}
