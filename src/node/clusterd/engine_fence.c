/* The orders of an engine for fence agents, and what its status says about absent nodes. */
#include "node/clusterd/engine_state.h"

#include "base/json.h"
#include "core/dev/disktable.h"

void engine_fence_orders(const struct engine *e, const struct cmm_update *c, struct engine_update *u)
{
	FOR_EACH_NODE(id, c->fence)
		core_push(&u->fence, ju_pack("{ss, si, sI}", "op", "fence", "node", (int)id, "inc",
					     (json_int_t)cmm_lost_incarnation(e->cmm, id)));
	if (c->unfence)
		core_push(&u->fence, ju_pack("{ss, si, sI}", "op", "unfence", "node", (int)e->self, "epoch",
					     (json_int_t)cmm_membership(e->cmm)->epoch));
}

bool engine_fence_wanted(const struct engine *e, const json_t *order)
{
	if (streq(ju_str(order, "op", ""), "unfence"))
		return cmm_in_force(e->cmm) &&
		       (uint64_t)ju_int(order, "epoch", 0) == cmm_membership(e->cmm)->epoch;
	return cmm_fence_wanted(e->cmm, (uint32_t)ju_int(order, "node", 0),
				(uint64_t)ju_int(order, "inc", 0));
}

static json_t *find_or_add(json_t *devices, const json_t *answer)
{
	const char *name = ju_str(answer, "name", "");
	json_t *device;
	size_t i;

	json_array_foreach(devices, i, device)
		if (streq(ju_str(device, "name", ""), name))
			return device;
	device = ju_pack("{ss, ss, ss, si, s[], ss}", "name", name, "agent", ju_str(answer, "agent", ""),
			 "power", "unknown", "answered_ms", 0, "failing", "message", "");
	ju_push(devices, device);
	return device;
}

static void add_answer(json_t *devices, const json_t *answer, const char *asker)
{
	json_t *device = find_or_add(devices, answer);

	if (ju_int(answer, "answered_ms", 0) > ju_int(device, "answered_ms", 0)) {
		ju_set_int(device, "answered_ms", ju_int(answer, "answered_ms", 0));
		ju_set_str(device, "power", ju_str(answer, "power", "unknown"));
	}
	if (ju_str(answer, "error", NULL)) {
		ju_push(ju_arr(device, "failing"), ju_string(asker));
		ju_set_str(device, "message", ju_str(answer, "error", ""));
	}
}

/* The devices of a node, as all reachable nodes have found them. */
static json_t *devices_of(const struct engine *e, uint32_t node)
{
	_cleanup_free_ char *key = xasprintf("%u", node);
	json_t *devices = json_array(), *answer;
	size_t i;

	FOR_EACH_NODE(id, cmm_view(e->cmm)) {
		const json_t *all =
			id == e->self ? e->fence_answers : ju_obj(netview_get(e->net, id), "fence");

		json_array_foreach(ju_arr(all, key), i, answer)
			add_answer(devices, answer, rgm_node_name(e->rgm, id));
	}
	return devices;
}

static const char *fencing_state(const struct engine *e, uint32_t id)
{
	if (cmm_config_votes(e->cmm)->fence_required && !nodeset_has(cmm_clean(e->cmm), id) &&
	    !fencing_is_possible(ccr_table(e->ccr, "infrastructure"), ccr_table(e->ccr, DISKTABLE), id))
		return "IMPOSSIBLE";
	if (!cmm_is_ready(e->cmm) || !nodeset_has(cmm_unfenced(e->cmm), id))
		return NULL;
	return cmm_fencing_is_delayed(e->cmm, id) ? "DELAYED" : "PENDING";
}

static const char *forced_epoch(const struct engine *e)
{
	return infra_cluster(ccr_table(e->ccr, "infrastructure"), CLUSTER_FORCED_EPOCH);
}

/* The sender has seen an epoch that the node of "cluster force-quorum" has not. */
bool engine_is_forked(const struct engine *e, const struct cmm_hello *hello)
{
	uint64_t forced = strtoull(forced_epoch(e), NULL, 10);

	return *forced_epoch(e) && hello->seen > forced && hello->seen < forced + FORCED_EPOCH_STEP;
}

void engine_fence_status(const struct engine *e, uint32_t id, json_t *node)
{
	const char *state = fencing_state(e, id);

	if (*forced_epoch(e) && !cmm_votes(e->cmm, id))
		ju_set_str(node, "forced_out", nodeset_has(e->forked, id) ? "FORKED" : "YES");
	if (state)
		ju_set_str(node, "fencing", state);
	if (nodeset_has(cmm_membership(e->cmm)->parked, id))
		ju_set_bool(node, "may_hold_data", true);
	if (nodeset_has(cmm_config_votes(e->cmm)->fence, id))
		ju_set_new(node, "fence_devices", devices_of(e, id));
}
