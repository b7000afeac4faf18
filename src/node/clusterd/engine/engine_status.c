/* The replies of Status and Split. */
#include "node/clusterd/engine/engine.h"

#include "base/shapes/cluster.h"
#include "core/ops/operation_table.h"
#include "node/clusterd/engine/engine_state.h"
#include "node/clusterd/engine/status.h"

#define OVERDUE_MS 60000 /* a node that is still lost this long after takeover_time needs a person */

static int64_t wall_ahead(const struct engine *e, uint32_t id)
{
	const struct net_report *report =
		id <= CMM_NODE_ID_MAX && id != e->self ? netview_get(e->net, id) : &no_net_report;

	return report->json ? report->clock : e->wall_ahead_ms; /* a report leaves out a clock of 0 */
}

static void add_quorum_needs(const struct engine *e, const json_t *nodes)
{
	nodeset staying = 0;

	FOR_EACH_READ(node_status, node, nodes)
		staying |= node->member && !node->leaving ? node_bit((uint32_t)node->id) : 0;
	FOR_EACH_READ(node_status, node, nodes) {
		nodeset rest = staying & ~node_bit((uint32_t)node->id);

		if (node->member)
			ju_set_bool(node->json, "needed_for_quorum",
				    cmm_side(e->cmm, rest, 0).fate == FATE_ENDS);
	}
}

static json_t *add_cluster(const struct engine *e, json_t *status)
{
	const json_t *infrastructure = ccr_table(e->ccr, "infrastructure");
	const struct cmm_membership *ms = cmm_membership(e->cmm);
	_cleanup_free_ char *waiting = cmm_waiting_for(e->cmm);
	json_t *mastered = rgm_mastered(e->rgm);

	FOR_EACH_READ(node_status, node, ju_arr(status, "nodes")) {
		uint32_t id = (uint32_t)node->id;
		json_t *v = node->json;

		status_add_votes(v, e->cmm, infrastructure, id);
		status_add_release(v, e->cmm, id);
		engine_fence_status(e, id, v);
		if (nodeset_has(ms->behind & cmm_view(e->cmm), id))
			ju_set_bool(v, "disk_behind", true);
		if (nodeset_has(engine_stalled_disks(e), id))
			ju_set_bool(v, "disk_awaited", true);
		if (id <= CMM_NODE_ID_MAX && cmm_is_deaf(e->cmm, id))
			ju_set_bool(v, "deaf", true);
		ju_set_str(v, "fenced", id <= CMM_NODE_ID_MAX ? e->fenced[id] : "");
		if (nodeset_has(ms->lost, id) && e->lost_ms[id] &&
		    e->context.now_ms > e->lost_ms[id] + cmm_timers(e->cmm)->takeover_ms + OVERDUE_MS)
			ju_set_bool(v, "overdue", true);
		if (id <= CMM_NODE_ID_MAX && netview_get(e->net, id)->has.dispatch_fault)
			ju_set_str(v, "dispatch_fault", netview_get(e->net, id)->dispatch_fault);
		if (id <= CMM_NODE_ID_MAX && netview_get(e->net, id)->has.network_fault)
			ju_set_str(v, "network_fault", netview_get(e->net, id)->network_fault);
		if (id <= CMM_NODE_ID_MAX && netview_get(e->net, id)->has.file_fault)
			ju_set_str(v, "file_fault", netview_get(e->net, id)->file_fault);
		if (id <= CMM_NODE_ID_MAX && netview_get(e->net, id)->connections)
			ju_set_new(v, "connections", json_copy(netview_get(e->net, id)->connections));
		if (id <= CMM_NODE_ID_MAX && netview_get(e->net, id)->low_space)
			ju_set_new(v, "low_space", json_copy(netview_get(e->net, id)->low_space));
		if (id <= CMM_NODE_ID_MAX && netview_get(e->net, id)->impairments)
			ju_set_new(v, "impairments", json_copy(netview_get(e->net, id)->impairments));
		if (id <= CMM_NODE_ID_MAX && netview_get(e->net, id)->cpu_faults)
			ju_set_new(v, "cpu_faults", json_copy(netview_get(e->net, id)->cpu_faults));
		if (id <= CMM_NODE_ID_MAX && netview_get(e->net, id)->lost_bond_ports)
			ju_set_new(v, "lost_bond_ports", json_copy(netview_get(e->net, id)->lost_bond_ports));
		if (id <= CMM_NODE_ID_MAX && netview_get(e->net, id)->manager_certificate)
			ju_set_new(v, "manager_certificate",
				   json_copy(netview_get(e->net, id)->manager_certificate));
		if (id <= CMM_NODE_ID_MAX && netview_get(e->net, id)->has.alerts_digest)
			ju_set_str(v, "alerts_digest", netview_get(e->net, id)->alerts_digest);
		ju_set_int(v, "clock_ms", wall_ahead(e, id) - wall_ahead(e, e->self));
	}
	/* The RGM learns of a lost machine only with the next epoch, which may wait for a disk. */
	FOR_EACH_READ(container, container, ju_arr(status, "containers"))
		if (!nodeset_has(cmm_view(e->cmm), (uint32_t)container->node_id))
			ju_set_bool(container->json, "member", false);
	add_quorum_needs(e, ju_arr(status, "nodes"));
	ju_set_new(status, "quorum", status_quorum(e->cmm, infrastructure, e->rgm));
	ju_set_new(status, "disks", status_disks(e->cmm, e->ccr, e->fencing, e->inventory, e->rgm, e->self));
	ju_set_new(status, "paths", netview_paths(e->net, infrastructure, engine_is_ready(e) ? 0 : e->self));
	ju_set_new(status, "delays", netview_delays(e->net, infrastructure));
	ju_set_new(status, "ipmp", netview_ipmp(e->net, infrastructure));
	ju_set_str(status, "self", rgm_node_name(e->rgm, e->self));
	/* Between a new view and its epoch there is no president. */
	ju_set_str(status, "president",
		   nodeset_has(cmm_view(e->cmm), ms->president) ? rgm_node_name(e->rgm, ms->president) : "");
	ju_set_int(status, "epoch", (int64_t)ms->epoch);
	ju_set_int(status, "level", cmm_level(e->cmm));
	ju_set_bool(status, "fencing_required", cmm_config_votes(e->cmm)->fence_required);
	ju_set_bool(status, "ready", engine_is_ready(e));
	ju_set_str(status, "waiting_for", waiting ? waiting : "");
	ju_set_int(status, "takeover_time_ms", cmm_timers(e->cmm)->takeover_ms);
	ju_set_int(status, "heartbeat_timeout_ms", cmm_heartbeat_ms(e->cmm));
	if (mastered)
		ju_set_new(status, "mastered", mastered);
	ju_set_bool(status, "parked", e->park.parked);
	ju_set_bool(status, "device_race", cmm_has_race(cmm_config_votes(e->cmm)));
	if (ccr_table(e->ccr, OPERATION_TABLE))
		ju_set_new(status, "operations", operation_table_list(ccr_table(e->ccr, OPERATION_TABLE)));
	engine_patience_status(e, status);
	return status;
}

json_t *engine_status(const struct engine *e)
{
	return add_cluster(e, rgm_status(e->rgm));
}
json_t *engine_status_head(const struct engine *e)
{
	return add_cluster(e, rgm_status_head(e->rgm));
}

static bool has_quorum(const json_t *split)
{
	return !streq(ju_str(split, "fate", ""), cmm_fate_names[FATE_ENDS]);
}

/* An epoch must be durable on a majority.  So the nodes that can write need a quorum of their own. */
json_t *engine_split(const struct engine *e, nodeset side, nodeset others, const struct strlist *lost)
{
	json_t *split = status_split(e->cmm, engine_stakes(e), side, others, lost);
	_cleanup_json_ json_t *of_writers = NULL, *names = json_array();
	nodeset writers = side;

	FOR_EACH_NODE(id, side)
		if (impairment_stops_writes(netview_impairments(e->net)[id])) {
			writers &= ~node_bit(id);
			ju_push(names, ju_string(rgm_node_name(e->rgm, id)));
		}
	of_writers = status_split(e->cmm, engine_stakes(e), writers, others, lost);
	if (has_quorum(split) && !has_quorum(of_writers))
		ju_set_new(split, "waits_for_disks", TAKE_PTR(names));
	return split;
}
