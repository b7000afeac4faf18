/* What must be true after every event.  The numbers are those of README.md, "Invariants".  The simulator (tests/sim/checks.c) checks what
 * one node cannot see by itself. */
#include "core/rgm/containers.h"
#include "core/rgm/model.h"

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
		check_resource(rg->rs[i]);
	}
}

void rgm_check(const struct rgm *rgm, bool all)
{
	assert(rgm->indexed <= rgm->layout);
	FOR_EACH_GUEST(guest, rgm)
		rgm_check(guest, all);
	for (size_t i = 0; all && i < rgm->rg_count; i++) {
		assert(i == 0 || strcmp(rgm->rgs[i - 1]->name, rgm->rgs[i]->name) < 0);
		check_group(rgm->rgs[i]);
	}
}
