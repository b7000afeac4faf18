/* Continues a simulated cluster from a snapshot: derives the local state of each node from the replicated state.
 *
 * Two things are not in the snapshot.  A method that was running starts again; Init, Fini and Boot count as ended.  For simulations
 * only: a real member never guesses its own state. */
#include "core/rgm/boot.h"
#include "core/rgm/containers.h"
#include "core/rgm/deps.h"
#include "core/rgm/holdings.h"
#include "core/rgm/method_order.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/services.h"

static void continue_resource(struct rgm_rs *rs)
{
	uint32_t self = rs->rg->rgm->self;
	const struct rs_node *on = &rs->all.on[self];
	bool wanted = rs_enabled(rs, self) && rs->rg->here.directive == DIRECTIVE_ONLINE;
	struct rs_local *l = &rs->here;

	l->running = METHOD_COUNT;
	l->announced = RS_OFFLINE;
	l->told_state = on->state;
	l->status_set = true;
	l->start_failed = on->state == RS_START_FAILED;
	l->stop_failed = on->state == RS_STOP_FAILED;
	l->monitor_failed = on->state == RS_MONITOR_FAILED;
	l->proxy_online = on->state == RS_ONLINE || on->state == RS_ONLINE_NOT_MONITORED;
	switch (on->state) {
	case RS_ONLINE:
		l->phase = rs_monitored(rs, self) && rs_declares(rs, METHOD_MONITOR_START) ? PHASE_MONITORED : PHASE_UP;
		break;
	case RS_OFFLINE:        /* a proxy may be started while the service that it represents is down */
		l->phase = rs->rt->proxy && wanted ? PHASE_UP : PHASE_OFF;
		break;
	case RS_STARTING:
		l->phase = PHASE_OFF;
		break;
	default:
		l->phase = PHASE_UP;
		break;
	}
	l->ran = l->phase >= PHASE_UP;
	l->restart = on->state == RS_STOPPING && wanted;
}

/* After a failed stop: was the whole group to stop, or only one of its resources? */
static enum directive directive_of(const struct rgm_rg *rg, uint32_t self)
{
	switch (rg->all.on[self].state) {
	case RG_OFFLINE: case RG_UNMANAGED:
		return DIRECTIVE_NONE;
	case RG_PENDING_OFFLINE:
		return DIRECTIVE_OFFLINE;
	case RG_ERROR_STOP_FAILED:
		for (size_t i = 0; i < rg->rs_count; i++)
			if (IN(rg->rs[i]->all.on[self].state) & (IN(RS_ONLINE) | IN(RS_ONLINE_NOT_MONITORED)))
				return DIRECTIVE_ONLINE;
		return DIRECTIVE_OFFLINE;
	default:
		return DIRECTIVE_ONLINE;
	}
}

static void continue_group(struct rgm_rg *rg, uint32_t self)
{
	boot_forget(rg);
	FOR_EACH_NODE(id, rg->rgm->known) {
		rg->all.on[id].prepared = rg->all.on[id].owed;
		rg->all.on[id].asked = 0;
	}
	rg->here.directive = directive_of(rg, self);
	rg->here.told_state = rg->all.on[self].state;
	rg->here.told_settled = rg->all.on[self].settled;
	rg->here.told_prepared = rg->all.on[self].prepared;
	for (size_t i = 0; i < rg->rs_count; i++)
		continue_resource(rg->rs[i]);
}

void rgm_simulate(struct rgm *rgm)
{
	deps_index(rgm);
	holdings_simulate(rgm);
	for (size_t g = 0; g < rgm->rg_count; g++)
		continue_group(rgm->rgs[g], rgm->self);
	services_simulate(rgm);
	FOR_EACH_NODE(id, rgm->containers & rgm_up_nodes(rgm))
		if (rgm->node[id].machine == rgm->self)
			rgm_simulate(guest_new(rgm, id));
}

void rgm_go_on(struct rgm *rgm, struct core_update *u)
{
	for (size_t g = 0; g < rgm->rg_count; g++)
		exec_run_next(rgm, rgm->rgs[g], u);
	FOR_EACH_GUEST(guest, rgm) {
		struct core_update of_guest = { 0 };

		rgm_go_on(guest, &of_guest);
		guest_take(rgm, guest, &of_guest, u);
	}
}
