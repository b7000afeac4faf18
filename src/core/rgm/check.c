/* What must be true after every event.  The numbers are those of README.md, "Invariants".  The simulator (tests/sim/checks.c) checks what
 * one node cannot see by itself. */
#include "core/rgm/containers.h"
#include "core/rgm/index.h"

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

/* Has a shortcut for groups that stand alone (index.h) left something out? */
static void check_shortcuts(const struct rgm_rg *rg)
{
	const struct rgm *rgm = rg->rgm;

	if (rgm->indexed != rgm->layout || !rg_stands_alone(rg))
		return;
	for (size_t i = 0; i < rg->rs_count; i++)
		for (size_t k = 0; k < rg->rs[i]->dep_count; k++)
			assert(rg->rs[i]->deps[k].target == rg_rs_find(rg, rg->rs[i]->deps[k].name));
	assert(!rgm->presiding || rgm->undecided.any || rgm->undecided.one == rg || rg->president.decided_ver == rg->all.ver ||
	       rg->president.idle_ver == rg->all.ver);
}

void rgm_check(const struct rgm *rgm, bool all)
{
	assert(rgm->indexed <= rgm->layout);
	FOR_EACH_GUEST(guest, rgm)
		rgm_check(guest, all);
	for (size_t i = 0; all && i < rgm->rg_count; i++) {
		assert(i == 0 || strcmp(rgm->rgs[i - 1]->name, rgm->rgs[i]->name) < 0);
		check_group(rgm->rgs[i]);
		check_shortcuts(rgm->rgs[i]);
	}
}
