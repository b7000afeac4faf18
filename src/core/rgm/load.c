/* Load limits: Load_factors of groups against the limits of nodes, and which groups make room for others.
 *
 * No group comes to a node where it would exceed a hard limit, neither by itself nor by hand.  If another group takes the room first,
 * on_decision() drops the decision.  Groups that are on the node already stay when a limit is lowered.  A node above a soft limit is less
 * preferred.  A group that finds no room displaces groups of lower Priority, on the node where that costs least.  Groups with
 * Preemption_mode Never or RG_system are not displaced, nor are suspended and quiesced groups.
 *
 * An NFS server that cannot share its node is a hard limit for the other NFS servers.  It is never displaced for them. */
#include "compat/known/nfs.h"
#include "core/rgm/links.h"
#include "core/rgm/load.h"
#include "core/rgm/nfs_servers.h"
#include "core/rgm/placement.h"

#include <stdio.h>
#include <strings.h>

#define NO_LIMIT (-1)

/* ---- tables ---- */

void loads_done(struct rgm_rg *rg)
{
	free(rg->factors);
	rg->factors = NULL;
	rg->factor_count = 0;
}

void loads_read(struct rgm_rg *rg)
{
	_cleanup_(strlist_done) struct strlist list = { 0 };

	loads_done(rg);
	rg->priority = rg_prop_int(rg, "Priority");
	strlist_split(&list, rg_prop(rg, "Load_factors"), ",");
	for (size_t i = 0; i < list.n; i++) {
		struct load_factor f = { 0 };
		long long value;

		if (sscanf(list.v[i], "%63[^@]@%lld", f.name, &value) != 2)
			continue;
		f.value = value;
		rg->factors = xrealloc(rg->factors, (rg->factor_count + 1) * sizeof *rg->factors);
		rg->factors[rg->factor_count++] = f;
	}
	rg->competes = rg->factor_count || rg_has_nfs_server(rg);
}

void limits_done(struct rgm *rgm)
{
	for (size_t i = 0; i < ARRAY_SIZE(rgm->node); i++) {
		free(rgm->node[i].limits);
		rgm->node[i].limits = NULL;
		rgm->node[i].limit_count = 0;
	}
}

static struct load_limit *limit_find(const struct rgm *rgm, uint32_t id, const char *name)
{
	for (size_t i = 0; i < rgm->node[id].limit_count; i++)
		if (strieq(rgm->node[id].limits[i].name, name))
			return &rgm->node[id].limits[i];
	return NULL;
}

static struct load_limit *limit_make(struct rgm *rgm, uint32_t id, const char *name)
{
	struct load_limit *limit = limit_find(rgm, id, name);
	size_t n = rgm->node[id].limit_count;

	if (limit)
		return limit;
	rgm->node[id].limits = xrealloc(rgm->node[id].limits, (n + 1) * sizeof *rgm->node[id].limits);
	rgm->node[id].limit_count++;
	limit = &rgm->node[id].limits[n];
	*limit = (struct load_limit) { .hard = NO_LIMIT };
	(void)snprintf(limit->name, sizeof limit->name, "%s", name);
	return limit;
}

static void limits_of_node(struct rgm *rgm, const json_t *infrastructure, uint32_t id)
{
	_cleanup_json_ json_t *limits = infra_below_node(infrastructure, id, "loadlimits");
	const char *key;
	json_t *v;

	json_object_foreach(limits, key, v) {
		char name[LIMIT_NAME], kind[8];

		if (sscanf(key, "%63[^.].%7s", name, kind) != 2)
			continue;
		if (streq(kind, "hard"))
			limit_make(rgm, id, name)->hard = strtoll(json_string_value(v), NULL, 10);
		else if (streq(kind, "soft"))
			limit_make(rgm, id, name)->soft = strtoll(json_string_value(v), NULL, 10);
	}
}

void limits_read(struct rgm *rgm, const json_t *infrastructure)
{
	limits_done(rgm);
	for (uint32_t id = infra_next_node(infrastructure, 0); id; id = infra_next_node(infrastructure, id))
		limits_of_node(rgm, infrastructure, id);
}

/* ---- sums ---- */

static int64_t factor_of(const struct rgm_rg *rg, const char *limit)
{
	for (size_t i = 0; i < rg->factor_count; i++)
		if (strieq(rg->factors[i].name, limit))
			return rg->factors[i].value;
	return 0;
}

/* Is the group certain to leave the node?  A group that was only switched to another node may stay, because it may be unable to start there. */
static bool is_leaving(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id)
{
	return rg->all.on[id].state == RG_PENDING_OFFLINE || rg->all.on[id].held_until > rgm->now_ms || rg->all.admin_offline;
}

static bool takes_room(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, bool settled)
{
	return rg->competes && rg->all.on[id].state != RG_OFFLINE && rg->all.on[id].state != RG_UNMANAGED && !(settled && is_leaving(rgm, rg, id));
}

static const struct rgm_rs *rival_on(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, bool settled)
{
	const struct rgm_rs *rival = NULL;

	if (!rg->competes || !rg_has_nfs_server(rg))
		return NULL;
	for (size_t g = 0; g < rgm->rg_count && !rival; g++)
		if (rgm->rgs[g] != rg && takes_room(rgm, rgm->rgs[g], id, settled))
			rival = nfs_rival(rg, rgm->rgs[g]);
	return rival;
}

bool load_has_rival(const struct rgm_rg *rg, uint32_t id)
{
	const struct rgm_rs *rival = rival_on(rg->rgm, rg, id, true);

	return rival && !rg_moves_with(rg, rival->rg);
}

/* The load on the node, without the group `but`.  settled: also without the groups that are about to leave. */
static int64_t load_on(const struct rgm *rgm, const struct rgm_rg *but, uint32_t id, const char *limit, bool settled)
{
	int64_t sum = 0;

	for (size_t g = 0; g < rgm->rg_count; g++) {
		const struct rgm_rg *rg = rgm->rgs[g];

		if (rg != but && takes_room(rgm, rg, id, settled))
			sum += factor_of(rg, limit);
	}
	return sum;
}

bool load_exceeds(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, bool settled, char *why)
{
	const struct rgm_rs *rival = rival_on(rgm, rg, id, settled);

	if (rival) {
		text_printf(why, WHY_NOT_SIZE, "%s is there, and " NFS_SHARING_RULE, rival->name);
		return true;
	}
	for (size_t i = 0; i < rg->factor_count; i++) {
		const struct load_limit *limit = limit_find(rgm, id, rg->factors[i].name);
		int64_t load;

		if (!limit || limit->hard == NO_LIMIT)
			continue;
		load = load_on(rgm, rg, id, limit->name, settled);
		if (load + rg->factors[i].value <= limit->hard)
			continue;
		(void)snprintf(why, WHY_NOT_SIZE, "load limit %s: load %lld plus %lld exceeds %lld", limit->name, (long long)load,
			       (long long)rg->factors[i].value, (long long)limit->hard);
		return true;
	}
	return false;
}

unsigned load_soft_exceeded(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id)
{
	unsigned n = 0;

	for (size_t i = 0; i < rg->factor_count; i++) {
		const struct load_limit *limit = limit_find(rgm, id, rg->factors[i].name);

		n += limit && limit->soft && load_on(rgm, rg, id, limit->name, true) + rg->factors[i].value > limit->soft;
	}
	return n;
}

/* ---- making room ---- */

static bool costs_nothing(const struct rgm_rg *rg) { return strieq(rg_prop(rg, "Preemption_mode"), "No_cost"); }

static bool may_be_displaced(const struct rgm *rgm, const struct rgm_rg *rg, const struct rgm_rg *by, uint32_t id)
{
	return rg != by && rg->factor_count && (RG_MASK_ONLINE & IN(rg->all.on[id].state)) && !is_leaving(rgm, rg, id) &&
	       rg->priority < by->priority && !strieq(rg_prop(rg, "Preemption_mode"), "Never") &&
	       rg_recovers(rg) && !rg_prop_bool(rg, "RG_system");
}

/* Positive: displace a rather than b. */
static int64_t goes_first(const struct rgm_rg *a, const struct rgm_rg *b)
{
	int cost = (int)costs_nothing(a) - (int)costs_nothing(b);

	return cost ? cost : b->priority - a->priority;
}

static bool is_among(const struct room *room, const struct rgm_rg *rg)
{
	for (size_t i = 0; i < room->count; i++)
		if (room->victims[i] == rg)
			return true;
	return false;
}

/* Is there room when all victims except `but` have left? */
static bool has_room(const struct rgm *rgm, const struct rgm_rg *rg, const struct room *room, const struct rgm_rg *but)
{
	for (size_t i = 0; i < rg->factor_count; i++) {
		const struct load_limit *limit = limit_find(rgm, room->node, rg->factors[i].name);
		int64_t load;

		if (!limit || limit->hard == NO_LIMIT)
			continue;
		load = load_on(rgm, rg, room->node, limit->name, true) + rg->factors[i].value;
		for (size_t k = 0; k < room->count; k++)
			load -= room->victims[k] == but ? 0 : factor_of(room->victims[k], limit->name);
		if (load > limit->hard)
			return false;
	}
	return true;
}

static struct rgm_rg *next_victim(const struct rgm *rgm, const struct rgm_rg *by, const struct room *room)
{
	struct rgm_rg *best = NULL;

	for (size_t g = 0; g < rgm->rg_count; g++)
		if (may_be_displaced(rgm, rgm->rgs[g], by, room->node) && !is_among(room, rgm->rgs[g]) &&
		    (!best || goes_first(rgm->rgs[g], best) > 0))
			best = rgm->rgs[g];
	return best;
}

bool load_make_room(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, struct room *ret)
{
	struct rgm_rg *victim;

	*ret = (struct room) { .node = id };
	if (rival_on(rgm, rg, id, true))
		return false;
	while (!has_room(rgm, rg, ret, NULL)) {
		victim = ret->count < ROOM_VICTIMS ? next_victim(rgm, rg, ret) : NULL;
		if (!victim)
			return false;
		ret->victims[ret->count++] = victim;
	}
	for (size_t i = 0; i < ret->count;)     /* a victim that need not go stays */
		if (has_room(rgm, rg, ret, ret->victims[i]))
			ret->victims[i] = ret->victims[--ret->count];
		else
			i++;
	for (size_t i = 0; i < ret->count; i++)
		ret->cost += costs_nothing(ret->victims[i]) ? 0 : 1;
	return true;
}

bool load_make_best_room(const struct rgm *rgm, const struct rgm_rg *rg, struct room *ret)
{
	struct room room;
	bool found = false;
	int worse;

	for (size_t i = 0; i < rg->node_count && rg->factor_count; i++) {
		if (!rg_only_lacks_room(rgm, rg, rg->nodelist[i]) || !load_make_room(rgm, rg, rg->nodelist[i], &room))
			continue;
		worse = found ? node_impairment_weight(rgm, room.node) - node_impairment_weight(rgm, ret->node) : -1;
		if (worse ? worse < 0 : room.cost < ret->cost || (room.cost == ret->cost && room.count < ret->count))
			*ret = room;
		found = true;
	}
	return found;
}
