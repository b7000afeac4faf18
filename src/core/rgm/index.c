#include "core/rgm/index.h"

#include "core/rgm/data.h"
#include "core/rgm/deps.h"
#include "core/rgm/links.h"

static bool is_ordinary(const struct rgm_rs *rs)
{
	for (size_t i = 0; i < rs->dep_count; i++)
		if (!rg_rs_find(rs->rg, rs->deps[i].name))
			return false;
	return !rs->rt->is_filesystem && !rs->rt->is_device_group && !rs->rt->is_loghost;
}

bool rg_stands_alone(const struct rgm_rg *rg)
{
	if (!rg)
		return true;
	for (size_t i = 0; i < rg->rs_count; i++)
		if (!is_ordinary(rg->rs[i]))
			return false;
	return !rg->linked && !rg->link_count && !rg->factor_count && !rg->balances;
}

static bool names_missing_object(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->link_count; i++)
		if (!rg->links[i].target)
			return true;
	for (size_t i = 0; i < rg->rs_count; i++)
		for (size_t k = 0; k < rg->rs[i]->dep_count; k++)
			if (!rg->rs[i]->deps[k].target)
				return true;
	return false;
}

void deps_index(const struct rgm *constant)
{
	struct rgm *rgm = (struct rgm *)constant; /* a cache, no state */
	size_t n = 0;

	if (rgm->indexed == rgm->layout)
		return;
	deps_find_targets(rgm);
	links_index(rgm);
	rgm->special = xrealloc(rgm->special, (rgm->rg_count + 1) * sizeof(struct rgm_rg *));
	rgm->lacks_targets = false;
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (!rg_stands_alone(rgm->rgs[g])) {
			rgm->special[n++] = rgm->rgs[g];
			rgm->lacks_targets |= names_missing_object(rgm->rgs[g]);
		}
	rgm->special[n] = NULL;
	rgm->indexed = rgm->layout;
	rgm->undecided.any = true;
}

void index_follow(struct rgm *rgm, bool was_alone, struct rgm_rg *rg)
{
	rgm->by_priority_stale = true;
	if (rgm->indexed != rgm->layout || rgm->lacks_targets || !was_alone || !rg_stands_alone(rg)) {
		rgm->layout++;
	} else if (rg) {
		deps_find_own_targets(rg);
		rg->component = rg;
		rg->president.alone = true;
		data_follow(rg);
	}
}

struct rgm_rg *const *rgm_special_groups(const struct rgm *rgm)
{
	deps_index(rgm);
	return rgm->special;
}
