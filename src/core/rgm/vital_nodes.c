#include "core/rgm/vital_nodes.h"

#include "base/shapes/cluster.h"
#include "core/rgm/copies.h"
#include "core/rgm/deps.h"
#include "core/rgm/placement.h"
#include "core/rgm/waits.h"

#define CHAIN_MAX 16 /* longer chains of dependencies are not followed */

static nodeset only_machine(const struct rgm_rg *rg)
{
	nodeset machines = rg_machines(rg);

	return nodeset_count(machines) == 1 ? machines : 0;
}

static bool can_move(const struct rgm_rg *rg, nodeset lost_machines)
{
	nodeset spares = rg_nodelist(rg) & ~rgm_with_containers(rg->rgm, lost_machines) &
			 ~rg_nodes_in(rg, RG_MASK_HERE);
	char why[WHY_NOT_SIZE];

	FOR_EACH_NODE(id, spares)
		if (!rg_cannot_take_over(rg->rgm, rg, id, why))
			return !rg_prop_bool(rg, "Suspend_automatic_recovery");
	return false;
}

/* The machine of the group, if no other one can take it. */
static nodeset bound_to(const struct rgm_rg *rg)
{
	nodeset machine = only_machine(rg);

	return machine && !can_move(rg, machine) ? machine : 0;
}

/* The machine of a rival, if its failover would leave the group without a node. */
static nodeset fatal_by_rival(const struct rgm_rg *rg, const struct rg_link *link)
{
	nodeset machine = link->kind == LINK_NEGATIVE && link->target ? only_machine(link->target) : 0;
	uint32_t next = machine && can_move(link->target, machine)
				? rg_best_node_without(link->target, rgm_with_containers(rg->rgm, machine))
				: 0;

	return next && rg_nodes_in(rg, RG_MASK_HERE) == node_bit(next) && !can_move(rg, machine) ? machine
												 : 0;
}

static nodeset fatal_for(const struct rgm_rs *rs, json_t *known, unsigned depth);

/* A running resource outlives its target, unless the dependency is offline-restart.  But it cannot start
 * again. */
static nodeset fatal_by_dependency(const struct rgm_rs *rs, const struct rs_dep *dep, json_t *known,
				   unsigned depth)
{
	nodeset fatal;

	if (!dep->target || dep->kind < DEP_STRONG || !switch_nodes(rs, &rs->enabled))
		return 0;
	fatal = fatal_for(dep->target, known, depth);
	if (dep->node)
		FOR_EACH_NODE(id, rg_nodes_in(rs->rg, RG_MASK_HERE))
			fatal &= dep_applies(rs->rg->rgm, dep, id) ? ~rg_machines(rs->rg) : 0;
	if (dep->kind == DEP_OFFLINE_RESTART || (rs->rg->balances && dep->target->rt->is_shared_address))
		return fatal;
	return fatal & only_machine(rs->rg);
}

/* The machines whose loss leaves the resource offline.  known: the result for each visited resource. */
static nodeset fatal_for(const struct rgm_rs *rs, json_t *known, unsigned depth)
{
	nodeset fatal;

	if (!depth || json_object_get(known, rs->name))
		return (nodeset)ju_int(known, rs->name, 0);
	fatal = bound_to(rs->rg);
	for (size_t i = 0; i < rs->rg->link_count; i++)
		fatal |= fatal_by_rival(rs->rg, &rs->rg->links[i]);
	for (size_t i = 0; i < rs->dep_count; i++)
		fatal |= fatal_by_dependency(rs, &rs->deps[i], known, depth - 1);
	ju_set_int(known, rs->name, (int64_t)fatal);
	return fatal;
}

struct vital_list {
	json_t *json;
	nodeset told; /* each machine gets its first reason */
};

static void add(struct vital_list *list, nodeset machines, enum reason_kind kind, const struct rgm_rg *cause)
{
	FOR_EACH_NODE(id, machines & ~list->told) {
		_cleanup_free_ char *why = reason_sentence(kind, FIELDS(.group = cause->name));

		ju_push(list->json,
			vital_node_json(&(struct vital_node){ .node = rgm_node_name(cause->rgm, id),
							      .why = why,
							      .code = reason_rows[kind].code }));
	}
	list->told |= machines;
}

static void add_dependencies(struct vital_list *list, const struct rgm_rg *rg)
{
	_cleanup_json_ json_t *known = json_object();

	for (size_t i = 0; i < rg->rs_count; i++)
		for (size_t k = 0; k < rg->rs[i]->dep_count; k++) {
			const struct rs_dep *dep = &rg->rs[i]->deps[k];

			if (dep->target && dep->target->rg != rg)
				add(list, fatal_by_dependency(rg->rs[i], dep, known, CHAIN_MAX),
				    REASON_NEEDS_GROUP, dep->target->rg);
		}
}

json_t *rg_vital_nodes(const struct rgm_rg *rg)
{
	struct vital_list list = { json_array(), bound_to(rg) };
	_cleanup_list_ struct rg_list servers = rg_file_servers(rg);
	nodeset copies = rg_awaited_copies(rg);

	if (!rg_nodes_in(rg, RG_MASK_ONLINE))
		return list.json;
	FOR_EACH_NODE(id, copies) {
		nodeset machine = node_bit(rgm_machine_of(rg->rgm, id));

		if (rg_loses_last_replica(rg, copies, rgm_with_containers(rg->rgm, machine)))
			add(&list, machine, REASON_LAST_REPLICA, rg);
	}
	for (size_t i = 0; i < rg->link_count; i++)
		add(&list, fatal_by_rival(rg, &rg->links[i]), REASON_RIVAL_COMES, rg->links[i].target);
	FOR_ALL(server, servers)
		add(&list, bound_to(server), REASON_NEEDS_GROUP, server);
	add_dependencies(&list, rg);
	return list.json;
}
