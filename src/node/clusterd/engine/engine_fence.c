/* The orders of an engine for fence agents, and what its status says about absent nodes. */
#include "node/clusterd/engine/engine_state.h"

#include "base/shapes/cluster.h"
#include "core/dev/disktable.h"

void engine_fence_orders(const struct engine *e, const struct cmm_update *c, struct engine_update *u)
{
	FOR_EACH_NODE(id, c->fence)
		core_push(&u->fence, fence_order_json(&(struct fence_order){
					     .op = "fence",
					     .node = id,
					     .inc = (int64_t)cmm_lost_incarnation(e->cmm, id),
					     .has.inc = true }));
	if (c->unfence)
		core_push(&u->fence, fence_order_json(&(struct fence_order){
					     .op = "unfence",
					     .node = e->self,
					     .epoch = (int64_t)cmm_membership(e->cmm)->epoch,
					     .has.epoch = true }));
}

bool engine_fence_wanted(const struct engine *e, const json_t *request)
{
	_cleanup_shape_ const struct fence_order *order = fence_order_read(request);

	if (streq(order->op, "unfence"))
		return cmm_in_force(e->cmm) && (uint64_t)order->epoch == cmm_membership(e->cmm)->epoch;
	return cmm_fence_wanted(e->cmm, (uint32_t)order->node, (uint64_t)order->inc);
}

/* The texts stay borrowed from the JSON of the answer. */
static void add_answer(struct fence_device_status_list *devices, const struct fence_power *answer,
		       const char *asker)
{
	struct fence_device_status *device = (struct fence_device_status *)FIND(*devices, name, answer->name);

	if (!device) {
		device = xcalloc(1, sizeof *device);
		*device = (struct fence_device_status){ .name = answer->name,
							.agent = answer->agent,
							.power = "unknown" };
		LIST_ADD(*devices, device);
	}
	if (answer->answered_ms > device->answered_ms) {
		device->answered_ms = answer->answered_ms;
		device->power = answer->has.power ? answer->power : "unknown";
	}
	if (answer->has.unknown)
		device->unknown = answer->unknown;
	if (answer->has.error) {
		strlist_add(&device->failing, asker);
		device->message = answer->error;
	}
}

/* The devices of a node, as all reachable nodes have found them. */
static json_t *devices_of(const struct engine *e, uint32_t node)
{
	_cleanup_free_ char *key = xasprintf("%u", node);
	_cleanup_list_ struct fence_device_status_list devices = { 0 };
	json_t *list = json_array();

	FOR_EACH_NODE(id, cmm_view(e->cmm)) {
		const json_t *answers =
			ju_arr(id == e->self ? e->fence_answers : netview_get(e->net, id)->fence, key);

		FOR_EACH_READ(fence_power, answer, answers)
			add_answer(&devices, answer, rgm_node_name(e->rgm, id));
	}
	FOR_ALL(device, devices) {
		ju_push(list, fence_device_status_json(device));
		strlist_done((struct strlist *)&device->failing);
		free((void *)device);
	}
	return list;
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
