#include "core/rgm/moves.h"

#include "core/rgm/data.h"
#include "core/rgm/links.h"
#include "core/rgm/placement.h"

#define BESIDE (IN(LINK_POSITIVE) | IN(LINK_DELEGATED))

void rg_list_add_once(struct rg_list *list, const struct rgm_rg *rg)
{
	FOR_ALL(other, *list)
		if (other == rg)
			return;
	LIST_ADD(*list, rg);
}

/* all_targets false: of the groups that they follow only the device groups. */
static struct rg_list tied_groups(const struct rgm_rg *first, bool all_targets)
{
	struct rg_list list = { 0 };

	LIST_ADD(list, first);
	for (size_t at = 0; at < list.n; at++) {
		const struct rgm_rg *rg = list.v[at];

		for (size_t i = 0; i < rg->link_count; i++) {
			const struct rgm_rg *target = rg->links[i].target;

			if (target && (IN(rg->links[i].kind) & BESIDE) &&
			    (all_targets || (rg == first && rg_is_device_group(target))))
				rg_list_add_once(&list, target);
		}
		for (size_t i = 0; i < rg->linked_by_count; i++)
			if (rg_has_link(rg->linked_by[i], rg, BESIDE))
				rg_list_add_once(&list, rg->linked_by[i]);
	}
	return list;
}

struct rg_list rg_switched_along(const struct rgm_rg *rg)
{
	return tied_groups(rg, false);
}

/* A group that has failed, or makes room for another one, must not wait. */
static bool is_sent_away(const struct rgm_rg *rg, uint32_t id)
{
	enum reason_kind kind = rg_reason_kind(rg);

	if (kind == REASON_BY_HAND && rg->all.intent == INTENT_SWITCH)
		return true;
	return rg->rgm->node[id].standby || (kind == REASON_EVACUATED && rg->all.on[id].held_until);
}

/* The nodes among these where the group is online, and must stop. */
static nodeset nodes_to_leave(const struct rgm_rg *rg, nodeset among)
{
	nodeset online = rg_nodes_in(rg, RG_MASK_ONLINE) & among;

	return online && rg->managed ? online & ~rg_want(rg->rgm, rg) : 0;
}

static bool has_new_node(const struct rgm_rg *rg)
{
	return rg_want(rg->rgm, rg) & ~rg_nodes_in(rg, RG_MASK_HERE);
}

/* An absent node that the group would wait for after it has left the machine; 0: none. */
static uint32_t awaited_node(const struct rgm_rg *rg, nodeset machine)
{
	nodeset unsure = rg_might_run(rg) | rg_data_holders(rg), staying;

	if (!unsure || !nodes_to_leave(rg, machine) || !has_new_node(rg))
		return 0;
	staying = rg_nodes_in(rg, RG_MASK_ONLINE) & rg_want(rg->rgm, rg);
	if (nodeset_count(unsure | staying) < rg_prop_int(rg, "Maximum_primaries"))
		return 0;
	return nodeset_next(unsure, 0);
}

static bool any_is_sent_away(const struct rg_list *groups, nodeset machine)
{
	FOR_ALL(rg, *groups)
		FOR_EACH_NODE(id, nodes_to_leave(rg, machine))
			if (is_sent_away(rg, id))
				return true;
	return false;
}

uint32_t rg_stop_awaits(const struct rgm_rg *rg, uint32_t id)
{
	const struct rgm *rgm = rg->rgm;
	nodeset machine = rgm_with_containers(rgm, node_bit(rgm_machine_of(rgm, id))) & rgm_up_nodes(rgm);
	_cleanup_list_ struct rg_list tied = { 0 };
	uint32_t awaited = 0;

	if (!(rgm->configured & ~rgm_up_nodes(rgm)) || rgm->node[id].draining ||
	    !(RG_MASK_ONLINE & IN(rg->all.on[id].state)))
		return 0;
	tied = tied_groups(rg, true);
	FOR_ALL(other, tied)
		awaited = awaited ?: awaited_node(other, machine);
	return awaited && has_new_node(rg) && any_is_sent_away(&tied, machine) ? awaited : 0;
}
