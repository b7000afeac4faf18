/* What must be true after every event.  The numbers are those of README.md, "Invariants".  The simulator (tests/sim/checks.c) checks what
 * one node cannot see by itself. */
#include "core/rgm/containers.h"
#include "core/rgm/links.h"

static void check_resource(const struct rgm_rs *rs)
{
	assert(rs->here.running == METHOD_COUNT || rs->here.run);                             /* 2 */
}

static void check_group(const struct rgm_rg *rg)
{
	nodeset here = rg_nodes_in(rg, RG_MASK_HERE);

	assert(rg_is_scalable(rg) || nodeset_count(here) <= 1);                                 /* 1 */
	assert(rg->president.decided_ver <= rg->all.ver);
	for (size_t i = 0; i < rg->rs_count; i++) {
		assert(rg->rs[i]->rg == rg);
		assert(rs_find(rg->rgm, rg->rs[i]->name));
		assert(type_resource_count(rg->rgm, rg->rs[i]->rt));
		check_resource(rg->rs[i]);
	}
}

/* Are the pointers what a new index would make them? */
static void check_index(const struct rgm_rg *rg)
{
	if (rg->rgm->queues[QUEUE_UNLINKED].n)
		return;
	for (size_t i = 0; i < rg->link_count; i++)
		assert(rg->links[i].target == rg_find(rg->rgm, rg->links[i].name));
	for (size_t i = 0; i < rg->linked_by_count; i++)
		assert(rg_has_link(rg->linked_by[i], rg, ~0U) && (i == 0 || strcmp(rg->linked_by[i - 1]->name, rg->linked_by[i]->name) < 0));
	for (size_t i = 0; i < rg->rs_count; i++)
		for (const struct rs_dep *dep = rg->rs[i]->deps; dep && dep < rg->rs[i]->deps + rg->rs[i]->dep_count; dep++)
			assert(dep->target == (rg_rs_find(rg, dep->name) ?: rs_find(rg->rgm, dep->name)));
}

void rgm_check(const struct rgm *rgm, bool all)
{
	FOR_EACH_GUEST(guest, rgm)
		rgm_check(guest, all);
	for (size_t i = 0; all && i < rgm->rg_count; i++) {
		assert(i == 0 || strcmp(rgm->rgs[i - 1]->name, rgm->rgs[i]->name) < 0);
		check_group(rgm->rgs[i]);
		check_index(rgm->rgs[i]);
	}
}
