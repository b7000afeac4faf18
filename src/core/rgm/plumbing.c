#include "core/rgm/plumbing.h"

#include "core/rgm/deps.h"
#include "core/rgm/method_order.h"

/* Anybody can register another version of these types, with methods that do not know BOTH_STEPS. */
bool rs_is_shipped_address(const struct rgm_rs *rs)
{
	const char *method = rs->rt->methods[METHOD_PRENET_START] ?: "";

	return rs_is_address(rs) && (streq(method, "lh_prenet_start") || streq(method, "sa_prenet_start"));
}

static bool may_start_before(const struct rgm_rs *other, const struct rgm_rs *address)
{
	return !rs_is_shipped_address(other) &&
	       (rs_declares(other, METHOD_PRENET_START) || rs_dep_to_start(other, address) < DEP_STRONG);
}

static bool may_stop_after_addresses(const struct rgm_rs *other)
{
	return !rs_is_shipped_address(other) &&
	       (other->here.running != METHOD_COUNT || other->here.phase >= PHASE_UP ||
		(other->here.phase == PHASE_PRENET && rs_declares(other, METHOD_POSTNET_STOP)));
}

bool rs_skips_prenet_start(const struct rgm_rs *rs)
{
	bool skips = rs_is_shipped_address(rs);

	for (size_t i = 0; skips && i < rs->rg->rs_count; i++)
		skips = !may_start_before(rs->rg->rs[i], rs);
	return skips;
}

bool rs_skips_postnet_stop(const struct rgm_rs *rs)
{
	bool skips = rs_is_shipped_address(rs) && rs->rg->here.directive == DIRECTIVE_OFFLINE;

	for (size_t i = 0; skips && i < rs->rg->rs_count; i++)
		skips = !may_stop_after_addresses(rs->rg->rs[i]);
	return skips;
}
