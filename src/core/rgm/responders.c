#include "core/rgm/responders.h"

#include "core/rgm/drain.h"
#include "core/rgm/index.h"
#include "core/rgm/placement.h"

bool rg_is_responder(const struct rgm_rg *rg)
{
	return rg->rs_count == 1 && streq(rg->rs[0]->rt->base, "health_check") &&
	       streq(rg->rs[0]->rt->vendor, "PARHELION");
}

static const struct rgm_rg *service_of(const struct rgm_rg *rg)
{
	const struct rgm_rs *rs =
		rg_is_responder(rg) ? rs_find(rg->rgm, rs_prop(rg->rs[0], "Resource") ?: "") : NULL;

	return rs && rs->rg != rg ? rs->rg : NULL;
}

bool responder_is_needed(const struct rgm_rg *rg, uint32_t node)
{
	const struct rgm_rg *service = service_of(rg);

	return service && (RG_MASK_HERE & IN(service->all.on[node].state));
}

const struct rgm_rg *responder_awaits(const struct rgm_rg *rg, uint32_t node)
{
	const struct rgm_rg *service = service_of(rg);
	enum rg_state state = service ? service->all.on[node].state : RG_OFFLINE;
	bool leaves = state == RG_PENDING_OFFLINE ||
		      (state == RG_ONLINE && !nodeset_has(rg_goal(rg->rgm, service), node));

	return leaves && rg_has_drain_timeout(service) && !rg->linked_by_count ? service : NULL;
}

/* The group that moves: for the instances of a database, that of its primary. */
static const struct rgm_rg *mover_of(const struct rgm_rg *rg)
{
	const struct rgm_rs *named = rs_find(rg->rgm, rs_prop(rg->rs[0], "Resource") ?: "");
	const struct rgm_rs *role = named ? rs_find(rg->rgm, rs_prop(named, "Role") ?: "") : NULL;

	return role && role->rt->methods[METHOD_POSITION] ? role->rg : service_of(rg);
}

bool responder_has_failed(const struct rgm_rg *service, uint32_t node)
{
	FOR_EACH_SPECIAL(rg, service->rgm)
	if (rg_is_responder(rg) && rg->rs[0]->all.on[node].status == STATUS_FAULTED &&
	    mover_of(rg) == service)
		return true;
	return false;
}

bool rg_has_responder(const struct rgm_rg *service)
{
	FOR_EACH_SPECIAL(rg, service->rgm)
	if (service_of(rg) == service)
		return true;
	return false;
}

void responders_reconsider(const struct rgm_rg *service)
{
	FOR_EACH_SPECIAL(rg, service->rgm)
	if (service_of(rg) == service)
		rg_enqueue(rg, QUEUE_UNDECIDED);
}
