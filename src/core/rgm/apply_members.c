/* Nodes and containers join and leave (apply.h). */
#include "core/rgm/apply.h"
#include "core/rgm/boot.h"
#include "core/rgm/containers.h"
#include "core/rgm/election.h"
#include "core/rgm/holdings.h"
#include "core/rgm/method_exec.h"

static void clear_node(struct rgm *rgm, uint32_t id)
{
	rgm->all_states_changed = true;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rgm_rg *rg = rgm->rgs[g];

		if (rg->all.on[id].state != RG_OFFLINE || nodeset_has(rg->all.intent_nodes, id))
			rg_raise_version(rg);
		election_forget_node(rg, id);
		rg->all.on[id] = (struct rg_node){ .state = RG_OFFLINE };
		rg->all.restart &= ~node_bit(id);
		switch_without(rg, node_bit(id));
		for (size_t i = 0; i < rg->rs_count; i++)
			rs_node_clear(&rg->rs[i]->all.on[id]);
	}
}

void container_clear(struct rgm *rgm, uint32_t id)
{
	clear_node(rgm, id);
	rgm->node[id].state = NODE_DOWN;
	rgm->node[id].draining = rgm->node[id].stopped = false;
	set_text(&rgm->node[id].end_why, NULL);
	hosted_done(&rgm->hosted[id]);
}

/* All containers of a lost machine are lost, also those that were down: the machine may have read more of the
 * log. */
void containers_follow_machines(struct rgm *rgm)
{
	FOR_EACH_NODE(id, rgm->containers) {
		struct rgm_node *container = &rgm->node[id];
		const struct rgm_node *machine = &rgm->node[container->machine];

		container->cut_off = machine->cut_off;
		if (machine->state == NODE_LOST)
			container->state = NODE_LOST;
		else if (container->state == NODE_LOST ||
			 (container->state == NODE_UP && machine->state != NODE_UP))
			container_clear(rgm, id);
	}
}

/* A new cluster starts its groups when all members have joined and loaded the configuration. */
static void maybe_formed(struct rgm *rgm, struct core_update *u)
{
	for (uint32_t id = nodeset_next(rgm->configured, 0); id; id = nodeset_next(rgm->configured, id))
		if (rgm->node[id].state == NODE_JOINING)
			return;
	if (!rgm->forming)
		return;
	rgm->forming = false;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rgm_rg *rg = rgm->rgs[g];

		rg->all.admin_offline = !rg->managed || !rg_prop_bool(rg, "Auto_start_on_new_cluster");
		rg_raise_version(rg);
		if (!rg->all.admin_offline)
			rg_because(rg, REASON_STARTED, FIELDS(0));
		rg->all.fresh = !rg->all.admin_offline;
	}
	core_note(u, "notice", "the cluster has formed; resource groups start now");
}

void rgm_membership(struct rgm *rgm, const struct cmm_membership *m, struct core_update *u)
{
	bool has_same_members = true;

	rgm_know(rgm, m->members | m->ready | m->lost);
	rgm->epoch = m->epoch;
	rgm->moves++;
	rgm->forming |= m->formed;
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++) {
		enum node_state old = rgm->node[id].state, state;

		if (nodeset_has(rgm->containers, id))
			continue;
		state = nodeset_has(m->ready, id)     ? NODE_UP
			: nodeset_has(m->members, id) ? NODE_JOINING
			: nodeset_has(m->lost, id)    ? NODE_LOST
						      : NODE_DOWN;
		/* The node has rebooted, perhaps before the others noticed that it was gone. */
		if ((old == NODE_LOST && state == NODE_UP) ||
		    ((old == NODE_LOST || old == NODE_UP) && state == NODE_JOINING))
			clear_node(rgm, id);
		if (nodeset_has(m->members, id) && rgm->node[id].incarnation != m->member[id].incarnation)
			holdings_forget(rgm, id);
		if (state == NODE_LOST && m->formed)
			rgm->node[id].incarnation = 0; /* no member knows what the node runs */
		else if (nodeset_has(m->members, id))
			rgm->node[id].incarnation = m->member[id].incarnation;
		has_same_members &= state == old;
		rgm->node[id].state = state;
		rgm->node[id].draining &= state == NODE_UP;
		if (state != NODE_LOST && (state != NODE_UP || old != NODE_UP))
			set_text(&rgm->node[id].end_why, NULL);
	}
	for (size_t g = 0; g < rgm->rg_count && !has_same_members; g++)
		rgm->rgs[g]->all.quiesced = rgm->rgs[g]->all.fewer = false;
	containers_follow_machines(rgm);
	holdings_new_epoch(rgm);
	raise_all_versions(rgm);
	maybe_formed(rgm, u);
	rgm->all_states_changed = true;
	exec_wake_waiting(rgm, u);
}

void rgm_node_ready(struct rgm *rgm, uint32_t id, struct core_update *u)
{
	rgm_know(rgm, node_bit(id));
	rgm->node[id].state = NODE_UP;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rgm_rg *rg = rgm->rgs[g];

		rg_raise_version(rg);
		rg->data_left_on &= ~node_bit(id);
		election_forget_node(rg, id);
		if (nodeset_has(rgm->containers & ~rg_nodelist(rg), id))
			continue;
		if (rg->managed && !rgm->forming && rg_prop_bool(rg, "Failback"))
			rg->all.failback_due = true;
	}
	boot_joined(rgm, id, u);
	maybe_formed(rgm, u);
	rgm->all_states_changed = true;
	exec_wake_waiting(rgm, u);
}

void rgm_node_dead(struct rgm *rgm, uint32_t id, const char *how, struct core_update *u)
{
	if (id < 1 || id > CMM_NODE_ID_MAX || rgm->node[id].state != NODE_LOST)
		return;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rgm_rg *rg = rgm->rgs[g];

		if (rg_nodes_in(rg, ~IN(RG_OFFLINE)) & rgm_with_containers(rgm, node_bit(id)))
			rg_because(rg, rgm->node[id].end_why ? REASON_NODE_ENDED : REASON_NODE_DIED,
				   FIELDS(.node = rgm_node_name(rgm, id),
					  .detail = rgm->node[id].end_why ?: how));
	}
	clear_node(rgm, id);
	set_text(&rgm->node[id].end_why, NULL);
	rgm->node[id].state = NODE_DOWN;
	rgm->node[id].incarnation = 0;
	containers_follow_machines(rgm);
	raise_all_versions(rgm);
	exec_wake_waiting(rgm, u);
}

static void container_up(struct rgm *rgm, uint32_t id, struct core_update *u)
{
	uint32_t machine = rgm->node[id].machine;

	holdings_forget(rgm, id);
	if (machine == rgm->self)
		(void)guest_new(rgm, id); /* it gets this message next */
	rgm->node[id].draining = rgm->node[machine].draining;
	for (size_t g = 0; g < rgm->rg_count; g++) {
		struct rg_node *on = rgm->rgs[g]->all.on;

		on[id].held_until = on[machine].held_until;
		on[id].held_strictly = on[machine].held_strictly;
	}
	core_note(u, "notice", "container %s has joined the cluster", rgm_node_name(rgm, id));
	rgm_node_ready(rgm, id, u);
}

static void container_stopped(struct rgm *rgm, uint32_t id, struct core_update *u)
{
	struct rgm_node *node = &rgm->node[id];
	enum reason_kind kind = node->end_why ? REASON_CONTAINER_ENDED : REASON_CONTAINER_STOPPED;
	const struct reason fields = { .node = node->name, .detail = node->end_why };
	_cleanup_free_ char *why = reason_sentence(kind, &fields);

	node->stopped = node->draining = true;
	core_note(u, "notice", "%s", why);
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (rgm->rgs[g]->all.on[id].state != RG_OFFLINE)
			rg_because(rgm->rgs[g], kind, &fields);
}

void on_container(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_container *c = message_body(message);
	const struct rgm_node *node = &rgm->node[c->node];

	if (!nodeset_has(rgm->containers, c->node) || !streq(node->name, c->name) ||
	    rgm->node[node->machine].state != NODE_UP ||
	    node->state != (c->event == CONTAINER_UP ? NODE_DOWN : NODE_UP))
		return;
	if (c->event == CONTAINER_UP)
		container_up(rgm, c->node, u);
	else if (c->event == CONTAINER_STOPPED)
		container_stopped(rgm, c->node, u);
	else
		container_clear(rgm, c->node);
	for (size_t g = 0; g < rgm->rg_count; g++)
		if (nodeset_has(rg_nodelist(rgm->rgs[g]), c->node))
			rgm->rgs[g]->all.quiesced = rgm->rgs[g]->all.fewer = false;
	raise_all_versions(rgm);
}
