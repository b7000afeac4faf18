/* Which absent nodes a start has to wait for, by what they have said that they hold.  Decisions,
 * explanations and simulations all use this.
 *
 * A node is in the way if it holds something for the same group, or the same thing for any group.  What is
 * not known counts as the same: a disk without identity may be any disk, and a resource that was never seen
 * to start may take anything.  A node that has not said what it holds may hold all that its groups need. That
 * is so for the nodes that are absent when a cluster forms. */
#include "core/rgm/containers.h"
#include "core/rgm/data.h"
#include "core/rgm/guards.h"
#include "core/rgm/holdings.h"
#include "core/rgm/things.h"

/* ---- the facts ---- */

void holdings_forget(struct rgm *rgm, uint32_t node)
{
	FOR_EACH_NODE(id, rgm_with_containers(rgm, node_bit(node)))
		json_decref(TAKE_PTR(rgm->node[id].holdings));
}

void holdings_apply(struct rgm *rgm, uint32_t node, const struct rgm_holds *holds)
{
	json_t **holdings = &rgm->node[node].holdings, *v;
	const char *name;

	*holdings = *holdings ?: json_object();
	json_object_foreach((json_t *)holds->groups, name, v)
		if (json_object_size(v))
			ju_set_new(*holdings, name, json_deep_copy(v));
		else
			json_object_del(*holdings, name);
	json_object_foreach((json_t *)holds->seen, name, v) {
		struct rgm_rs *rs = rs_find(rgm, name);

		if (!rs || !json_is_object(v))
			continue;
		json_decref(rs->all.seen);
		rs->all.seen = json_deep_copy(v);
		data_index(rgm);
		data_follow(rs->rg);
	}
}

void holdings_write(const struct rgm *rgm, json_t *snapshot)
{
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++)
		if (rgm->node[id].holdings) {
			_cleanup_free_ char *key = xasprintf("holdings{%u}", id);

			ju_set_new(snapshot, key, json_copy(rgm->node[id].holdings));
		}
}

void holdings_read(struct rgm *rgm, const json_t *snapshot)
{
	for (uint32_t id = 1; id <= CMM_NODE_ID_MAX; id++) {
		_cleanup_free_ char *key = xasprintf("holdings{%u}", id);

		json_decref(rgm->node[id].holdings);
		rgm->node[id].holdings = json_deep_copy(ju_obj(snapshot, key));
	}
	rgm->data.indexed = false;
}

/* ---- who is in the way ---- */

struct question {
	const struct rgm_rg *rg;
	const json_t *wanted;
	bool own_group; /* what is held for this group counts */
	bool exposed;	/* the holder may still write to fenced disks */
	bool is_late;	/* its second deadline is over, so only evidence of unfenced data counts */
};

static bool makes_wait(const struct question *q, enum data_kind kind)
{
	if (q->is_late)
		return data_need_fencing(kind);
	return kind > DATA_FENCED_DISK || (kind == DATA_FENCED_DISK && q->exposed);
}

static bool may_be_wanted(const struct question *q, const char *key, enum data_kind kind)
{
	const char *wanted_key;
	json_t *v;

	json_object_foreach((json_t *)q->wanted, wanted_key, v) {
		bool is_vague = !thing_has_identity(key) || !thing_has_identity(wanted_key);

		if (thing_kind(v) != DATA_NONE &&
		    (streq(key, wanted_key) || (thing_kind(v) == DATA_UNSEEN && !q->is_late) ||
		     (is_vague && thing_is_disk(kind) && thing_is_disk(thing_kind(v)))))
			return true;
	}
	return false;
}

/* of_group: {resource: things}. */
static bool group_is_in_the_way(const struct question *q, const json_t *of_group, bool is_own)
{
	const char *resource, *key;
	json_t *things, *v;

	json_object_foreach((json_t *)of_group, resource, things)
		json_object_foreach(things, key, v) {
			enum data_kind kind = MAX(thing_kind(v), thing_kind_now(q->rg->rgm, key, v));

			if (makes_wait(q, kind) && (is_own || may_be_wanted(q, key, kind)))
				return true;
		}
	return false;
}

static bool node_is_in_the_way(const struct question *q, json_t *holdings)
{
	const char *group;
	json_t *of_group;

	if (q->own_group && group_is_in_the_way(q, json_object_get(holdings, q->rg->name), true))
		return true;
	json_object_foreach(json_object_size(q->wanted) ? holdings : NULL, group, of_group)
		if (!streq(group, q->rg->name) && group_is_in_the_way(q, of_group, false))
			return true;
	return false;
}

static nodeset machines_of(const struct rgm_rg *rg)
{
	nodeset machines = 0;

	for (size_t i = 0; i < rg->node_count; i++)
		machines |= node_bit(rgm_machine_of(rg->rgm, rg->nodelist[i]));
	return machines;
}

static bool may_hold_wanted(const struct question *q, uint32_t machine)
{
	const char *key;
	json_t *kind;

	if (nodeset_has(machines_of(q->rg) | q->rg->data_left_on, machine))
		json_object_foreach((json_t *)q->wanted, key, kind)
			if (makes_wait(q, thing_kind(kind)))
				return true;
	return false;
}

static nodeset holders(struct question q, nodeset machines, nodeset exposed)
{
	const struct rgm *rgm = q.rg->rgm;
	nodeset found = 0;

	if (strieq(rg_prop(q.rg, "Takeover_after"), "Lease"))
		return 0;
	FOR_EACH_NODE(machine, machines) {
		q.exposed = nodeset_has(exposed, machine);
		q.is_late = nodeset_has(rgm->data.unconfirmed & ~rgm->data.parked, machine);
		if (!rgm->node[machine].holdings && (q.own_group || !rg_is_scalable(q.rg)) &&
		    may_hold_wanted(&q, machine))
			found |= node_bit(machine);
		FOR_EACH_NODE(id, rgm_with_containers(rgm, node_bit(machine)))
			if (node_is_in_the_way(&q, rgm->node[id].holdings))
				found |= node_bit(machine);
	}
	return found;
}

nodeset rg_holders_among(const struct rgm_rg *rg, nodeset machines, nodeset exposed)
{
	_cleanup_(taken_done) struct taken wanted = { 0 };

	if (!machines)
		return 0;
	data_index(rg->rgm);
	for (size_t i = 0; i < rg->rs_count; i++)
		things_add_wanted(rg->rs[i], &wanted);
	return holders((struct question){ .rg = rg, .wanted = wanted.things, .own_group = true }, machines,
		       exposed);
}

nodeset rg_data_holders(const struct rgm_rg *rg)
{
	return rg_holders_among(rg, rg->rgm->data.parked | rg->rgm->data.unconfirmed, rg->rgm->data.exposed);
}

nodeset rg_unconfirmed_holders(const struct rgm_rg *rg)
{
	return rg_holders_among(rg, rg->rgm->data.unconfirmed & ~rg->rgm->data.parked, 0);
}

nodeset rgm_lost_machines(const struct rgm *rgm)
{
	nodeset lost = 0;

	FOR_EACH_NODE(id, rgm->configured)
		lost |= rgm->node[id].state == NODE_LOST ? node_bit(id) : 0;
	return lost;
}

nodeset rs_other_holders(const struct rgm_rs *rs)
{
	_cleanup_(taken_done) struct taken wanted = { 0 };
	const struct rgm *rgm = rs->rg->rgm;
	nodeset lost = rgm_lost_machines(rgm), absent = lost | rgm->data.parked | rgm->data.unconfirmed;

	if (!absent)
		return 0;
	things_add_wanted(rs, &wanted);
	return holders((struct question){ .rg = rs->rg, .wanted = wanted.things }, absent,
		       lost | rgm->data.exposed);
}

void rgm_set_parked(struct rgm *rgm, nodeset parked, nodeset exposed)
{
	rgm->data.parked = parked;
	rgm->data.exposed = exposed;
}

void rgm_set_unconfirmed(struct rgm *rgm, nodeset unconfirmed)
{
	rgm->data.unconfirmed = unconfirmed;
}

nodeset rgm_awaited(const struct rgm *rgm)
{
	nodeset awaited = 0, up = rgm_up_nodes(rgm), absent = rgm_lost_machines(rgm) | rgm->data.parked;

	for (size_t g = 0; g < rgm->rg_count && absent & ~awaited; g++) {
		const struct rgm_rg *rg = rgm->rgs[g];
		int64_t here = nodeset_count(rg_nodes_in(rg, RG_MASK_HERE) & up);

		if (rg->managed && !rg->all.admin_offline &&
		    (!here || here < rg_prop_int(rg, "Desired_primaries")))
			awaited |= rg_holders_among(rg, absent & ~awaited, rgm->data.exposed);
	}
	return awaited;
}
