/* What this node does by itself a moment after the state of the cluster has changed. */
#include "base/feature.h"
#include "base/scan.h"
#include "core/rgm/bindings.h"
#include "core/rgm/guards.h"
#include "node/clusterd/api/api.h"

#define UPKEEP_MS 500

struct upkeep {
	uv_timer_t timer;
	uint64_t changes; /* of the rgm, at the last turn */
	bool is_virtual;
};

void node_request(struct node *node, json_t *request)
{
	api_submit(node, (struct client){ 0 }, request, "clusterd");
	json_decref(request);
}

static bool has_hypervisor(void)
{
	FOR_LINES(line, "/proc/cpuinfo")
		if (text_after(line, "flags"))
			return text_has_word(line, " ", "hypervisor");
	return access("/sys/hypervisor/type", F_OK) == 0;
}

/* False: the cluster does not know it yet. */
static bool tell_guard(struct node *node)
{
	const struct cmm *cmm = engine_cmm(node->engine);
	const char *guard = !cmm_shown_lease(cmm)->watchdog_lead_ms ? ""
			    : node->upkeep->is_virtual		    ? GUARD_VIRTUAL
								    : GUARD_WATCHDOG;

	if (!level_has(cmm_level(cmm), FEATURE_GUARDS) ||
	    streq(guard, guard_of(engine_rgm(node->engine), node->self)))
		return true;
	node_request(node, ju_pack("{ss,ss}", "op", "node_guard", "kind", guard));
	return false;
}

/* A binding that has ended must not come back when Local_files is changed again. */
static void forget_bindings(struct node *node)
{
	const struct ccr *ccr = engine_ccr(node->engine);
	_cleanup_json_ json_t *table = NULL;

	if (!cmm_is_president(engine_cmm(node->engine)) || ccr_table(ccr, PLAN_TABLE))
		return;
	table = json_copy((json_t *)ccr_table(ccr, SERVICE_TABLE));
	if (bindings_prune(engine_rgm(node->engine), table))
		node_request(node, ju_pack("{ss}", "op", "service_forget"));
}

static void on_turn(uv_timer_t *timer)
{
	struct node *node = timer->data;

	if (!engine_is_ready(node->engine) || node->off)
		return;
	node->upkeep->changes = rgm_changes(engine_rgm(node->engine));
	forget_bindings(node);
	copies_look(node);
	if (!tell_guard(node))
		(void)uv_timer_start(timer, on_turn, 10 * (uint64_t)UPKEEP_MS, 0);
}

void upkeep_look(struct node *node)
{
	if (!node->upkeep) {
		node->upkeep = xcalloc(1, sizeof *node->upkeep);
		*node->upkeep = (struct upkeep){ .timer.data = node, .is_virtual = has_hypervisor() };
		(void)uv_timer_init(node->loop, &node->upkeep->timer); /* cannot fail */
	}
	if (engine_is_ready(node->engine) && node->upkeep->changes != rgm_changes(engine_rgm(node->engine)) &&
	    !uv_is_active((uv_handle_t *)&node->upkeep->timer))
		(void)uv_timer_start(&node->upkeep->timer, on_turn, UPKEEP_MS, 0);
}
