/* Requests that move groups and resources, including scha_control; and the results of requests. */
#include "core/ops/op.h"
#include "core/cmm/cmm.h"
#include "core/rgm/bindings.h"
#include "core/rgm/copies.h"
#include "core/rgm/decide.h"
#include "core/rgm/deps.h"
#include "core/rgm/election.h"
#include "core/rgm/file_users.h"
#include "core/rgm/links.h"
#include "core/rgm/last_wishes.h"
#include "core/rgm/load.h"
#include "core/rgm/placement.h"
#include "core/rgm/sites.h"
#include "core/rgm/standbys.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

#define NOT_A_MEMBER      "node %s is not a member of the cluster now"
#define HOLD_LEAST_S      1     /* even if 0 was requested, because groups leave the node only during a hold */

/* If the group or a user of its disks failed to stop, the request fails with this reason. */
bool stop_failed(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg)
{
	nodeset bad = rg_nodes_in(rg, IN(RG_ERROR_STOP_FAILED));

	if (bad)
		op_fail(op, SCHA_ERR_FAIL, "resource group %s failed to stop on %s (ERROR_STOP_FAILED)", rg->name,
			rgm_node_name(rgm, nodeset_next(bad, 0)));
	return bad || (rg_stuck_user(rg) && stop_failed(rgm, op, rg_stuck_user(rg)));
}

/* ---- switching groups ---- */

struct rgm_decision by_hand(const struct rgm_rg *rg, const struct op *op, enum decision_kind what, const char *text)
{
	struct rgm_decision d = decision(rg, what, REASON_BY_HAND, FIELDS(.detail = text, .by = op->by));

	d.by_hand = true;
	return d;
}

static bool is_worse_off(const struct rgm_rg *rg, uint32_t id)
{
	uint32_t here = nodeset_next(rg_nodes_in(rg, RG_MASK_ONLINE), 0);

	return here && front_grade(rg, id) < front_grade(rg, here);
}

/* A switch must respect the public networks, the group's own affinities and the load limits.  Affinities of other groups do not forbid it: those
 * groups move.  brings_disks: its device groups have yet to come. */
static int check_nodes(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg, nodeset nodes, bool brings_disks)
{
	char why[WHY_NOT_SIZE];

	for (uint32_t id = nodeset_next(nodes, 0); id; id = nodeset_next(nodes, id))
		if (rg_is_kept_off(rg, id))
			return op_fail(op, SCHA_ERR_STATE, "resource group %s is kept in site %s, and %s is not there; change its property Site",
				       rg->name, rg_prop(rg, "Site"), rgm_node_name(rgm, id));
		else if (rgm->node[id].cut_off && rg_needs_network(rg) && rg->all.on[id].state == RG_OFFLINE)
			return op_fail(op, SCHA_ERR_STATE, "%s has no public network now, so clients could not reach resource group %s there",
				       rgm_node_name(rgm, id), rg->name);
		else if (front_target(rg) && rgm->node[id].state != NODE_UP)
			continue;               /* check_destination() has the better reason */
		else if (brings_disks ? rg_excluded_with_disks(rgm, rg, id, why) : rg_excluded(rgm, rg, id, why))
			return op_fail(op, SCHA_ERR_STATE, "resource group %s may not be online on %s (RG_affinities %s)", rg->name,
				       rgm_node_name(rgm, id), why);
		else if (is_worse_off(rg, id) && !(op->args.force && front_grade(rg, id) == INSTANCE_DEGRADED))
			return op_fail(op, SCHA_ERR_STATE, "the instance of %s on %s is not well; repair it first, or choose another node",
				       front_target(rg)->name, rgm_node_name(rgm, id));
		else if (rg->all.on[id].state == RG_OFFLINE && load_exceeds(rgm, rg, id, true, why))
			return op_fail(op, SCHA_ERR_STATE, "resource group %s may not be online on %s (%s)", rg->name,
				       rgm_node_name(rgm, id), why);
	for (size_t i = 0; i < rg->link_count; i++)
		if (rg->links[i].kind == LINK_DEPENDENCY && rg->links[i].target && !rg_nodes_in(rg->links[i].target, ~IN(RG_OFFLINE)) &&
		    !(brings_disks && rg_comes_with_disks(rg, rg->links[i].target)))
			return op_fail(op, SCHA_ERR_DEPEND, "resource group %s depends on %s, which is offline: bring that group online first",
				       rg->name, rg->links[i].name);
	return 0;
}

int need_no_file_user(struct op *op, const struct rgm_rs *filesystem)
{
	const struct rgm_rs *user = filesystem ? rs_file_user(filesystem->rg->rgm, filesystem) : NULL;

	return user ? op_fail(op, SCHA_ERR_DEPEND, FILE_USER_TEXT, user->rg->name, rs_prop(filesystem, "MountPoint")) : 0;
}

void decide_best_nodes(struct op *op, const struct rgm_rg *rg, nodeset nodes, const char *text, struct core_update *u)
{
	bool too_few = nodes && nodeset_count(nodes) < rg_prop_int(rg, "Desired_primaries");
	struct rgm_decision d;

	if (too_few) {          /* the administrator has not chosen this number, so the group takes more nodes when it can */
		d = by_hand(rg, op, DECIDE_AUTO, text);
		op_decide(op, &d, u);
	}
	d = by_hand(rg, op, DECIDE_SWITCH, text);
	d.by_hand = !too_few;
	d.nodes = nodes;
	op_decide(op, &d, u);
}

static int check_off(struct op *op, const struct rgm_rg *rg)
{
	if (need_not_system(op, rg) < 0 || need_no_file_user(op, rg_file_server(rg)) < 0)
		return -EINVAL;
	for (size_t i = 0; i < rg->linked_by_count; i++)
		if (rg_has_link(rg->linked_by[i], rg, IN(LINK_DEPENDENCY)) && rg_nodes_in(rg->linked_by[i], RG_MASK_ONLINE | IN(RG_PENDING_ONLINE)))
			return op_fail(op, SCHA_ERR_DEPEND, "resource group %s is online and depends on %s: switch it off first",
				       rg->linked_by[i]->name, rg->name);
	return 0;
}

/* The best nodes.  If there are none, the first member of the Nodelist: an administrator may retry where a start failed. */
static nodeset preferred_nodes(const struct rgm *rgm, const struct rgm_rg *rg)
{
	nodeset nodes = rg_ideal(rgm, rg);

	for (size_t i = 0; i < rg->node_count && !nodes; i++)
		if (nodeset_has(rgm_up_nodes(rgm), rg->nodelist[i]) && !rgm->node[rg->nodelist[i]].standby &&
		    (!rg->bound.node || rg->bound.node == rg->nodelist[i]))
			nodes = node_bit(rg->nodelist[i]);
	return nodes;
}

static bool is_at(const struct rgm *rgm, const struct rgm_rg *rg, nodeset nodes)
{
	return rg_nodes_in(rg, ~IN(RG_OFFLINE)) && (!nodes || rg_goal(rgm, rg) == nodes);
}

static nodeset machines_of(const struct rgm *rgm, nodeset nodes)
{
	FOR_EACH_NODE(id, rgm->containers & nodes)
		nodes = (nodes & ~node_bit(id)) | node_bit(rgm_machine_of(rgm, id));
	return nodes;
}

static bool must_bring(const struct rgm *rgm, const struct rg_link *link, nodeset machines)
{
	return link->kind == LINK_DELEGATED && link->target && rg_is_device_group(link->target) && !is_at(rgm, link->target, machines);
}

static int check_device_group(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg, const struct rgm_rg *disks, nodeset nodes)
{
	uint32_t stranger = nodeset_next(nodes & ~rg_nodelist(disks), 0), down = nodeset_next(nodes & ~rgm_up_nodes(rgm), 0);

	if (!disks->managed || !switch_nodes(disks->rs[0], &disks->rs[0]->enabled))
		return op_fail(op, SCHA_ERR_STATE, "device group %s, which resource group %s uses, is in maintenance: cldevicegroup enable %s first",
			       disks->name, rg->name, disks->name);
	if (stranger)
		return op_fail(op, SCHA_ERR_NODE, "device group %s, which resource group %s uses, cannot be on %s: cldevicegroup add-node -n %s %s "
			       "first", disks->name, rg->name, rgm_node_name(rgm, stranger), rgm_node_name(rgm, stranger), disks->name);
	if (down)       /* scripts know this code; a group without disks has SCHA_ERR_NODE */
		return op_fail(op, SCHA_ERR_STATE, NOT_A_MEMBER, rgm_node_name(rgm, down));
	return 0;
}

static int check_device_groups(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg, nodeset nodes)
{
	nodeset machines = machines_of(rgm, nodes);
	int r = 0;

	for (size_t i = 0; i < rg->link_count && r == 0; i++)
		if (must_bring(rgm, &rg->links[i], machines))
			r = check_device_group(rgm, op, rg, rg->links[i].target, machines);
	return r;
}

static int send_device_group(struct op *op, const struct rgm_rg *rg, struct rgm_rg *disks, nodeset nodes, struct core_update *u)
{
	_cleanup_free_ char *text = xasprintf("brought with resource group %s", rg->name);
	struct rgm_decision d = by_hand(disks, op, nodes ? DECIDE_SWITCH : DECIDE_AUTO, text);

	d.nodes = nodes;
	op_decide(op, &d, u);
	return OP_LATER;
}

int bring_device_groups(struct rgm *rgm, struct op *op, const struct rgm_rg *rg, nodeset nodes, struct core_update *u)
{
	int result = op->moves_disks ? 0 : check_device_groups(rgm, op, rg, nodes);

	nodes = machines_of(rgm, nodes);
	for (size_t i = 0; i < rg->link_count && result >= 0; i++) {
		struct rgm_rg *disks = rg->links[i].target;

		if (!must_bring(rgm, &rg->links[i], nodes))
			continue;
		if (!op->moves_disks)
			result = send_device_group(op, rg, disks, nodes, u);
		else if (op->in_flight || (nodes ? rg_goal(rgm, disks) == nodes : rg_goal(rgm, disks) != 0))
			result = OP_LATER;
		else if (rg_goal(rgm, disks))   /* else they cannot come at all, and the caller finds out why */
			result = op_fail(op, SCHA_ERR_STATE, "device group %s, which resource group %s uses, does not come to %s: see "
					 "clresourcegroup explain %s", disks->name, rg->name, rgm_node_name(rgm, nodeset_next(nodes, 0)),
					 disks->name);
	}
	op->moves_disks |= result == OP_LATER;
	return result;
}

static int check_destination(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg, nodeset nodes)
{
	bool preferred = op->args.preferred;
	nodeset down = nodes & ~rgm_up_nodes(rgm), leaving = preferred ? 0 : nodes & rgm_draining_nodes(rgm);

	if (down)
		return op_fail(op, SCHA_ERR_NODE, NOT_A_MEMBER, rgm_node_name(rgm, nodeset_next(down, 0)));
	if (leaving)
		return op_fail(op, SCHA_ERR_NODE, "node %s is leaving the cluster", rgm_node_name(rgm, nodeset_next(leaving, 0)));
	for (uint32_t id = preferred ? 0 : nodeset_next(nodes, 0); id; id = nodeset_next(nodes, id))
		if (rgm->node[id].standby)
			return op_fail(op, SCHA_ERR_NODE, "node %s is on standby: clnode unstandby %s first", rgm_node_name(rgm, id),
				       rgm_node_name(rgm, id));
	if (nodeset_count(nodes) > rg_prop_int(rg, "Maximum_primaries"))
		return op_fail(op, SCHA_ERR_INVAL, "resource group %s may be online on %s at a time (Maximum_primaries is %lld)", rg->name,
			       rg_is_scalable(rg) ? "no more nodes" : "one node", (long long)rg_prop_int(rg, "Maximum_primaries"));
	return 0;
}

int start_group_switch(struct rgm *rgm, struct op *op, struct core_update *u)
{
	bool preferred = op->args.preferred;
	struct rgm_rg *rg = need_rg(rgm, op);
	nodeset nodes, down;
	struct rgm_decision d;
	int r;

	if (!rg || need_steady(rgm, op, rg) < 0 || parse_nodes(rgm, op, rg, &nodes) < 0)
		return -EINVAL;
	if (!rg->managed)
		return op_fail(op, SCHA_ERR_STATE, "resource group %s is unmanaged: scswitch -o -g %s first", rg->name,
			       rg->name);
	/* A node that is named here would win the election, whatever its position. */
	if (!nodes && preferred && !(rg_elected_resource(rg) && !rg_nodes_in(rg, ~IN(RG_OFFLINE))))
		nodes = preferred_nodes(rgm, rg);
	down = nodes & rgm->containers & ~rgm_running_nodes(rgm);
	if (down && !preferred)
		return op_fail(op, SCHA_ERR_NODE, "container %s does not run, or sc_ng_zones does not run in it",
			       rgm_node_name(rgm, nodeset_next(down, 0)));
	/* Run all checks before the device groups move, because their move stops the resource group. */
	if (nodes && (r = need_fit_nodes(op, rg, nodes, u) ?: check_device_groups(rgm, op, rg, nodes) ?: check_nodes(rgm, op, rg, nodes, true)
			  ?: check_destination(rgm, op, rg, nodes) ?: bring_device_groups(rgm, op, rg, nodes, u)))
		return r;
	if (nodes ? check_nodes(rgm, op, rg, nodes, false) < 0 : (!preferred && check_off(op, rg) < 0))
		return -EINVAL;
	warn_if_system(op, rg);
	if (nodes && preferred && !json_array_size(op->args.nodes)) {
		decide_best_nodes(op, rg, nodes, "switched", u);
		return 0;
	}
	if (!nodes && preferred)        /* an election decides; or no node of its Nodelist is up, and the group starts when one joins */
		d = by_hand(rg, op, DECIDE_AUTO, "brought online");
	else
		d = by_hand(rg, op, nodes ? DECIDE_SWITCH : DECIDE_OFF, nodes ? "switched" : "switched off");
	d.nodes = nodes;
	op_decide(op, &d, u);
	return 0;
}

void after_bring(struct rgm_rg *rg, struct op *op, struct core_update *u)
{
	bool suspended = rg_prop_bool(rg, "Suspend_automatic_recovery");
	struct rgm_decision d = by_hand(rg, op, suspended ? DECIDE_SWITCH : DECIDE_AUTO, "brought online");

	if (suspended)          /* a suspended group does not start by itself */
		d.nodes = rg_ideal(rg->rgm, rg);
	op_decide(op, &d, u);
}

int start_group_offline(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rg *rg = need_rg(rgm, op);
	struct rgm_decision d;

	if (!rg || need_steady(rgm, op, rg) < 0 || check_off(op, rg) < 0)
		return -EINVAL;
	d = by_hand(rg, op, DECIDE_OFF, "switched off");
	op_decide(op, &d, u);
	return 0;
}

int start_group_restart(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rg *rg = need_rg(rgm, op);
	struct rgm_decision d;
	nodeset nodes;

	if (!rg || need_steady(rgm, op, rg) < 0 || parse_nodes(rgm, op, rg, &nodes) < 0)
		return -EINVAL;
	if (!nodes || (nodes & ~rg_nodes_in(rg, RG_MASK_ONLINE)))
		return op_fail(op, SCHA_ERR_STATE, "resource group %s is not online on %s", rg->name,
			       nodes ? rgm_node_name(rgm, nodeset_next(nodes & ~rg_nodes_in(rg, RG_MASK_ONLINE), 0)) : "any node");
	if (need_no_loss_by_stop(op, rg, NULL, nodes) < 0)
		return -EINVAL;
	d = by_hand(rg, op, DECIDE_RESTART, "restarted");
	d.nodes = nodes;
	op_decide(op, &d, u);
	return 0;
}

int start_evacuate(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const char *name = op->args.node;
	uint32_t node = rgm_node_id(rgm, name);
	bool yields = op->args.yields;
	_cleanup_free_ char *why = xasprintf("%s was %s by %s", name, yields ? "put on standby" : "evacuated", op->by);
	int64_t seconds = MAX((int64_t)HOLD_LEAST_S, op->args.seconds);
	const struct rgm_rg *staying = op->args.strict ? NULL : rg_bound_to(rgm, node, true);
	_cleanup_free_ char *bound = staying ? binding_text(staying) : NULL, *loss = node ? rgm_why_primary_stays(rgm, node_bit(node)) : NULL;

	if (!node)
		return op_fail(op, SCHA_ERR_NODE, "node %s is not in the configuration", name);
	if (bound)
		return op_fail(op, SCHA_ERR_STATE, BOUND_TO_NODE_TEXT, bound, yields ? "standby" : "evacuate");
	if (loss)
		return op_fail(op, SCHA_ERR_STATE, "%s", loss);
	op_send(op, RGM_HOLD, &(struct rgm_hold) { .node = node, .until = rgm->now_ms + seconds * 1000, .yields = true, .why = why,
						    .strict = op->args.strict, .op = op->id }, u);
	return 0;
}

bool node_is_settled(struct rgm *rgm, struct op *op)
{
	return rgm->node[rgm_node_id(rgm, op->args.node)].state != NODE_UP || all_are_settled(rgm, op);
}

/* Standby promises that such groups stay.  An evacuation has failed then. */
static void tell_staying(const struct rgm *rgm, struct op *op, uint32_t node)
{
	_cleanup_free_ char *text = NULL, *more = NULL;
	const struct rgm_rg *first = NULL;
	size_t n = 0;

	for (size_t g = 0; g < rgm->rg_count; g++)
		FOR_EACH_NODE(id, rgm_with_containers(rgm, node_bit(node)))
			if (rg_stays_all_the_same(rgm, rgm->rgs[g], id) && n++ == 0)
				first = rgm->rgs[g];
	if (!first)
		return;
	more = n > 1 ? xasprintf(" (and %zu more)", n - 1) : xstrdup("");
	text = xasprintf("resource group %s%s keeps running on %s, because no other node can take it: see clresourcegroup explain %s; "
			 "clnode %s --strict stops it", first->name, more, op->args.node, first->name, op->args.yields ? "standby" : "evacuate");
	if (op->args.yields)
		set_text(&op->text, text);
	else
		op_fail(op, SCHA_ERR_STATE, "%s", text);
}

void outcome_evacuate(struct rgm *rgm, struct op *op, struct core_update *u)
{
	uint32_t node = rgm_node_id(rgm, op->args.node);

	for (size_t g = 0; g < rgm->rg_count && op->code == SCHA_ERR_NOERR; g++)
		if (node && (rg_nodes_in(rgm->rgs[g], IN(RG_ERROR_STOP_FAILED)) & rgm_with_containers(rgm, node_bit(node))))
			(void)stop_failed(rgm, op, rgm->rgs[g]);
	if (node && op->code == SCHA_ERR_NOERR)
		tell_staying(rgm, op, node);
}

int start_reconfigure(struct rgm *rgm, struct op *op, struct core_update *u)
{
	(void)rgm;
	op_send(op, RGM_RECONFIGURE, &(struct rgm_reconfigure) { .op = op->id }, u);
	return 0;
}

/* ---- leaving: a node that has left must not run any group, so no group may start there meanwhile ---- */

static void drain(struct op *op, nodeset nodes, struct core_update *u)
{
	op_send(op, RGM_DRAIN, &(struct rgm_drain) { .nodes = nodes, .on = true, .op = op->id }, u);
}

/* If a group is still on these nodes, fails the request and cancels the draining. */
static void check_drained(struct rgm *rgm, struct op *op, nodeset nodes, struct core_update *u)
{
	for (size_t g = 0; g < rgm->rg_count; g++) {
		nodeset left = rg_nodes_in(rgm->rgs[g], ~IN(RG_OFFLINE) & ~IN(RG_UNMANAGED)) & rgm_with_containers(rgm, nodes) & rgm_up_nodes(rgm);

		if (!left)
			continue;
		op_fail(op, SCHA_ERR_STATE, "resource group %s could not be taken offline on %s", rgm->rgs[g]->name,
			rgm_node_name(rgm, nodeset_next(left, 0)));
		u_send(u, RGM_DRAIN, &(struct rgm_drain) { .nodes = nodes });
		return;
	}
}

static nodeset nodes_asking_to_leave(const struct rgm *rgm, const struct ops *ops)
{
	nodeset set = 0;

	for (const struct op *op = ops->first; op; op = op->next)
		if (op->kind && op->kind->start == start_node_leave && op->args.node && rgm_node_id(rgm, op->args.node))
			set |= node_bit(rgm_node_id(rgm, op->args.node));
	return set;
}

/* Nodes that have begun to leave.  Their mark may still be on its way through the log. */
static nodeset nodes_leaving(const struct rgm *rgm, const struct ops *ops)
{
	nodeset set = rgm_draining_nodes(rgm);

	for (const struct op *op = ops->first; op; op = op->next)
		if (op->kind && op->kind->start == start_node_leave && op->phase == OP_SETTLING)
			set |= node_bit(rgm_node_id(rgm, op->args.node));
	return set;
}

/* Without this node the others would lose the quorum and panic.  A node that is only rebooting may prevent that, so this one stays for a while.
 * It does not if all members are being stopped. */
static bool waits_for_absent_nodes(const struct rgm *rgm, struct op *op, uint32_t node, struct core_update *u)
{
	const struct core_context *c = op->ops->context;
	nodeset leaving = nodes_leaving(rgm, op->ops), members;

	if (!c->cmm || !cmm_leaving_ends_quorum(c->cmm, leaving | node_bit(node)))
		return false;
	members = cmm_membership(c->cmm)->ready & ~leaving;
	if (!(members & ~nodes_asking_to_leave(rgm, op->ops)))
		return false;
	if (!op->patient_until_ms) {
		op->patient_until_ms = c->now_ms + (uint64_t)op->args.seconds * 1000;
		op->incarnation = rgm->node[node].incarnation;
		core_note(u, "warning", "node %s is being stopped, and the cluster would lose its quorum without it", rgm_node_name(rgm, node));
	}
	if (c->now_ms < op->patient_until_ms && cmm_config_votes(c->cmm)->configured != members) {
		core_wake(u, op->patient_until_ms);
		return true;
	}
	set_text(&op->text, "the other nodes lose the quorum without this one, and stop");
	return false;
}

int start_node_leave(struct rgm *rgm, struct op *op, struct core_update *u)
{
	uint32_t node = rgm_node_id(rgm, op->args.node);

	if (!node)
		return op_fail(op, SCHA_ERR_NODE, "node %s is not in the configuration", op->args.node);
	if (op->args.seconds < 0 || op->args.seconds > LEAVE_WAIT_MAX_S)
		return op_fail(op, SCHA_ERR_INVAL, "a node can wait for 0 to %d seconds", LEAVE_WAIT_MAX_S);
	if (op->patient_until_ms && op->incarnation != rgm->node[node].incarnation)
		return op_fail(op, SCHA_ERR_STATE, "node %s has restarted while it waited to leave, so it stays", op->args.node);
	if (waits_for_absent_nodes(rgm, op, node, u))
		return OP_LATER;
	drain(op, node_bit(node), u);
	return 0;
}

void outcome_node_leave(struct rgm *rgm, struct op *op, struct core_update *u)
{
	check_drained(rgm, op, node_bit(rgm_node_id(rgm, op->args.node)), u);
}

/* After the answer, every member leaves at the same place in the log (engine.c). */
int start_cluster_shutdown(struct rgm *rgm, struct op *op, struct core_update *u)
{
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (need_steady(rgm, op, rgm->rgs[g]) < 0)
			return -EINVAL;
	drain(op, rgm_up_nodes(rgm), u);
	return 0;
}

void outcome_shutdown(struct rgm *rgm, struct op *op, struct core_update *u)
{
	check_drained(rgm, op, rgm_up_nodes(rgm), u);
}

int start_resource_clear(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rs *rs = need_rs(rgm, op);
	struct rgm_decision d;
	nodeset nodes;

	if (!rs || parse_nodes(rgm, op, rs->rg, &nodes) < 0)
		return -EINVAL;
	for (uint32_t id = nodeset_next(nodes, 0); id; id = nodeset_next(nodes, id))
		if (rs->all.on[id].state != RS_STOP_FAILED)
			return op_fail(op, SCHA_ERR_STATE, "resource %s is not in STOP_FAILED on %s", rs->name,
				       rgm_node_name(rgm, id));
	d = by_hand(rs->rg, op, DECIDE_CLEAR, "STOP_FAILED cleared");
	d.rs = rs->name;
	d.nodes = nodes;
	op_decide(op, &d, u);
	return 0;
}

/* ---- scha_control ---- */

/* Failover_mode of the resource may forbid the request. */
int control_mode(struct rgm *rgm, struct op *op, const struct rgm_rs *rs, const char *tag)
{
	const char *mode = rs_prop(rs, "Failover_mode"), *count = rs_prop(rs, "Retry_count"), *interval = rs_prop(rs, "Retry_interval");

	if (!mode || (!strieq(mode, "RESTART_ONLY") && !strieq(mode, "LOG_ONLY")))
		return 0;
	if (strieq(mode, "RESTART_ONLY") && (strieq(tag, "RESOURCE_IS_RESTARTED") || strieq(tag, "RESOURCE_DISABLE")))
		return 0;
	/* Allowed in both modes: a failed start does not move the group anyway, and a proxy only reports its state. */
	if (strieq(tag, "IGNORE_FAILED_START") || strncmp(tag, "CHANGE_STATE", strlen("CHANGE_STATE")) == 0)
		return 0;
	if (strieq(mode, "RESTART_ONLY") && strieq(tag, "RESOURCE_RESTART")) {
		if (!count || !interval || restarts_after(rs->all.on[op->from].restarts, rgm->now_ms - strtoll(interval, NULL, 10) * 1000) <
					   (unsigned)MAX(0, strtoll(count, NULL, 10)))
			return 0;
	}
	return op_fail(op, SCHA_ERR_CHECKS, "Failover_mode of resource %s is %s", rs->name, mode);
}

static int control_restart(struct rgm *rgm, struct op *op, struct rgm_rs *rs, struct core_update *u)
{
	bool whole = strieq(op->args.tag, "RESTART");
	struct rgm_decision d = decision(rs->rg, whole ? DECIDE_RESTART : DECIDE_RS_RESTART, REASON_ASKED_RESTART,
					 FIELDS(.resource = rs->name, .node = rgm_node_name(rgm, op->from)));

	d.rs = rs->name;
	d.node = op->from;
	d.nodes = node_bit(op->from);
	d.done = strieq(op->args.tag, "RESOURCE_IS_RESTARTED");
	d.fail_over = op->args.fail_over && rg_giveover_target(rgm, rs->rg, op->from, &(struct giveover) { .by = rs });
	op_decide(op, &d, u);
	return 0;
}

static const struct { const char *tag; bool check_only, giveover; } control_tags[] = {
	{ "GIVEOVER",              false, true },
	{ "RESTART",               false, false },
	{ "RESOURCE_RESTART",      false, false },
	{ "RESOURCE_IS_RESTARTED", false, false },
	{ "CHECK_GIVEOVER",        true,  true },
	{ "CHECK_RESTART",         true,  false },
};

int start_control(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const char *tag = op->args.tag;
	struct rgm_rg *rg = need_rg(rgm, op);
	struct rgm_rs *rs = rg ? rg_rs_find(rg, op->args.rs) : NULL;
	size_t i;
	int r;

	if (!rg)
		return -EINVAL;
	if (!rs)
		return op_fail(op, SCHA_ERR_RSRC, "resource group %s has no resource %s", rg->name, op->args.rs);
	if (op->args.fail_over && !strieq(tag, "RESOURCE_RESTART"))
		return op_fail(op, SCHA_ERR_INVAL, "fail_over applies only to RESOURCE_RESTART; leave it out");
	if (control_resource(rgm, op, rs, u, &r))
		return r;
	for (i = 0; i < ARRAY_SIZE(control_tags); i++)
		if (strieq(control_tags[i].tag, tag))
			break;
	if (i == ARRAY_SIZE(control_tags))
		return op_fail(op, SCHA_ERR_TAG, "scha_control %s is unknown", tag);
	if (!(RG_MASK_ONLINE & IN(rg->all.on[op->from].state)))
		return op_fail(op, SCHA_ERR_STATE, "resource group %s is not online on %s", rg->name, rgm_node_name(rgm, op->from));
	if (rg_prop_bool(rg, "Suspend_automatic_recovery") && !strieq(tag, "RESOURCE_IS_RESTARTED"))
		return op_fail(op, SCHA_ERR_CHECKS, "automatic recovery of resource group %s is suspended (scswitch -r -g %s resumes it)",
			       rg->name, rg->name);
	if (control_mode(rgm, op, rs, tag) < 0)
		return -EINVAL;
	if (control_tags[i].giveover && rs_is_address(rs) && wishes_to_come(rgm, op->from))
		return op_fail(op, SCHA_ERR_CHECKS, "%s has no public network and is about to end, after its services have cleaned up",
			       rgm_node_name(rgm, op->from));
	if (control_tags[i].giveover) {
		begin_giveover(op, rs, u);
		return 0;
	}
	return control_tags[i].check_only ? 0 : control_restart(rgm, op, rs, u);
}

bool control_is_settled(struct rgm *rgm, struct op *op)
{
	const struct rgm_rs *rs = strieq(op->args.tag, "RESOURCE_RESTART") ? rs_find(rgm, op->args.rs) : NULL;

	return !rs || (rs->all.on[op->from].state != RS_STARTING && rs->all.on[op->from].state != RS_STOPPING);
}

/* ---- outcomes ---- */

void outcome_none(struct rgm *rgm, struct op *op, struct core_update *u)
{
	(void)rgm;
	(void)op;
}

/* Does a resource not run because it depends on one that cannot run?  That does not change by itself, so the request fails. */
static bool left_out(const struct rgm *rgm, struct op *op, const struct rgm_rg *rg)
{
	nodeset blocked = rg_nodes_in(rg, IN(RG_PENDING_ONLINE_BLOCKED));

	deps_index(rgm);
	for (uint32_t id = nodeset_next(blocked, 0); id; id = nodeset_next(blocked, id))
		for (size_t i = 0; i < rg->rs_count; i++) {
			const struct rgm_rs *rs = rg->rs[i];
			const struct rs_dep *dep = rs_enabled(rs, id) && rs->all.on[id].state == RS_OFFLINE ? rs_waits_for(rs, id) : NULL;

			if (!dep || !dep->target || (switch_nodes(dep->target, &dep->target->enabled) & dep_scope(rs, dep, id)))
				continue;
			op_fail(op, SCHA_ERR_DEPEND, "resource group %s is online on %s, but resource %s does not run: it depends on %s, "
				"%s", rg->name, rgm_node_name(rgm, id), rs->name, dep->name,
				rg_nodelist(dep->target->rg) & dep_scope(rs, dep, id) ? "which is disabled" : "whose Nodelist lacks this node");
			return true;
		}
	return false;
}

/* If the group needs another one that is not online, the request fails with this reason. */
static bool lacks_group(struct op *op, const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->link_count; i++) {
		const struct rg_link *link = &rg->links[i];

		if (!(IN(link->kind) & (IN(LINK_DEPENDENCY) | IN(LINK_POSITIVE) | IN(LINK_DELEGATED))) || link->implicit || !link->target ||
		    rg_nodes_in(link->target, RG_MASK_ONLINE))
			continue;
		op_fail(op, SCHA_ERR_DEPEND, "resource group %s did not come online: it needs %s, so bring that group online, too; then it starts",
			rg->name, link->name);
		return true;
	}
	return false;
}

/* True: the resource failed to start on a node where its group is online. */
static bool failed_to_start(struct rgm *rgm, struct op *op, const char *name)
{
	const struct rgm_rs *rs = rs_find(rgm, name);
	nodeset here = rs ? rg_nodes_in(rs->rg, RG_MASK_ONLINE) : 0;

	for (uint32_t id = nodeset_next(here, 0); id; id = nodeset_next(here, id)) {
		const char *said = rs->all.on[id].message ?: "";

		if (rs->all.on[id].state != RS_START_FAILED)
			continue;
		op_fail(op, SCHA_ERR_FAIL, "the change was made, but resource %s failed to start on %s%s%s", name, rgm_node_name(rgm, id),
			*said ? ": " : "", said);
		return true;
	}
	return false;
}

/* A resource that fails to start may have taken its whole group offline. */
void outcome_enable(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rg *rg = rg_find(rgm, op->rg);
	json_t *v;
	size_t i;

	if (!rg || !op->was_online || stop_failed(rgm, op, rg) || (op->args.rs && failed_to_start(rgm, op, op->args.rs)))
		return;
	json_array_foreach(op->args.names, i, v)
		if (failed_to_start(rgm, op, json_string_value(v)))
			return;
	if (!rg_nodes_in(rg, RG_MASK_ONLINE))
		op_fail(op, SCHA_ERR_FAIL, "the change was made, but resource group %s is no longer online%s%s", rg->name,
			rg->all.why ? ": " : "", rg->all.why ? rg->all.why : "");
}

/* Is the group online on the nodes of the request?  only_there: and on no others. */
static void check_online(struct rgm *rgm, struct op *op, bool only_there)
{
	struct rgm_rg *rg = rg_find(rgm, op->rg);
	nodeset wanted = 0, online;

	if (!rg)
		return;
	(void)parse_nodes(rgm, op, NULL, &wanted);
	online = rg_nodes_in(rg, IN(RG_ONLINE) | IN(RG_PENDING_ONLINE_BLOCKED));        /* PENDING_ONLINE_BLOCKED: it waits for other groups, */
	if (stop_failed(rgm, op, rg) || (!online && lacks_group(op, rg)))
		return;
	if (rg->bound.node && only_there && (wanted & ~node_bit(rg->bound.node))) {
		_cleanup_free_ char *text = binding_text(rg);

		op_fail(op, SCHA_ERR_FAIL, "its stop has shown that %s", text);
		return;
	}
	if (rg_nodes_in(rg, IN(RG_ONLINE_FAULTED)))
		op_fail(op, SCHA_ERR_FAIL, "resource group %s is online on %s, but faulted: %s", rg->name,
			rgm_node_name(rgm, nodeset_next(rg_nodes_in(rg, IN(RG_ONLINE_FAULTED)), 0)), "a resource failed to start");
	else if (left_out(rgm, op, rg))         /* or for a disabled resource */
		return;
	else if (!online)
		op_fail(op, SCHA_ERR_FAIL, "resource group %s did not come online%s%s", rg->name, rg->all.why ? ": " : "",
			rg->all.why ? rg->all.why : "");
	else if ((wanted & ~online) || (only_there && wanted && online != wanted))
		op_fail(op, SCHA_ERR_FAIL, "resource group %s is online on %s instead: %s", rg->name,
			rgm_node_name(rgm, nodeset_next(online, 0)), rg->all.why ? rg->all.why : "");
}

void outcome_online(struct rgm *rgm, struct op *op, struct core_update *u) { check_online(rgm, op, true); }
void outcome_restart(struct rgm *rgm, struct op *op, struct core_update *u) { check_online(rgm, op, false); }

void outcome_switch(struct rgm *rgm, struct op *op, struct core_update *u)
{
	if (json_array_size(op->args.nodes) || op->args.preferred)      /* else it was switched off */
		check_online(rgm, op, true);
}

void outcome_offline(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rg *rg = rg_find(rgm, op->rg);

	if (rg)
		(void)stop_failed(rgm, op, rg);
}

void outcome_control(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rg *rg = rg_find(rgm, op->rg);

	if (rg && strieq(op->args.tag, "GIVEOVER") && !rg_nodes_in(rg, RG_MASK_ONLINE))
		op_fail(op, SCHA_ERR_FAIL, "resource group %s did not come online elsewhere", rg->name);
}
