/* Which nodes can run a group, and which of them should.
 *
 * The first check that fails rules a node out, and is the reason that people read: is the node up and open for groups, are the
 * resource types installed, do its Site and its strong affinities allow it, is there room (load.c), did starts fail there?  The other nodes are
 * ranked: where the group runs already, the best hot standby, fewest failed checks, not impaired, fewest failed starts, weak affinities, soft
 * load limits, the users of a device group, sites, an open roll, order of the Nodelist.
 *
 * rg_goal() is where a group will be when all pending moves are done.  An affinity looks at the goal of its target.  So a group
 * leaves before its target does, and does not wait for a target that will not come.  graph.c refuses circles of strong affinities;
 * `depth` ends the search if a table has one anyway. */
#include "core/rgm/boot.h"
#include "core/rgm/copies.h"
#include "core/rgm/decide.h"
#include "core/rgm/election.h"
#include "core/rgm/links.h"
#include "core/rgm/load.h"
#include "core/rgm/obstacles.h"
#include "core/rgm/placement.h"
#include "core/rgm/responders.h"
#include "core/rgm/sites.h"
#include "core/rgm/standbys.h"

#include <stdio.h>

#define LINK_DEPTH 16

static nodeset goal_at(const struct rgm *rgm, const struct rgm_rg *rg, unsigned depth);

/* gone: nodes that count as failed.  only_start: the question is whether the group may start, not whether it would serve. */
struct premise { nodeset gone; bool only_start; };
static enum reason_kind cannot_take_over(const struct rgm_rg *rg, uint32_t id, const struct premise *premise, unsigned depth, char *why);

enum reason_kind why_not(char *why, enum reason_kind kind, const struct reason *fields)
{
	_cleanup_free_ char *sentence = reason_sentence(kind, fields);

	text_printf(why, WHY_NOT_SIZE, "%s", sentence);
	return kind;
}

unsigned rg_recent_failures(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id)
{
	int64_t interval_ms = rg_prop_int(rg, "Pingpong_interval") * 1000;
	unsigned n = 0;

	for (size_t i = 0; i < FAILURES_PER_NODE; i++)
		if (rg->all.on[id].failures[i] && rg->all.on[id].failures[i] + interval_ms > rgm->now_ms)
			n++;
	return n;
}

static const struct rt *missing_type(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id)
{
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct strlist *nodes = &rg->rs[i]->rt->installed_nodes;

		if (nodes->n && !strlist_has(nodes, rgm_node_name(rgm, id)) && !strlist_has(nodes, rgm_node_name(rgm, rgm_machine_of(rgm, id))))
			return rg->rs[i]->rt;
	}
	return NULL;
}

/* Other groups can be online with disabled resources.  The users of a device group would then run without their disks. */
static bool has_disabled_disks(const struct rgm_rg *rg, uint32_t id) { return rg_is_device_group(rg) && !rs_enabled(rg->rs[0], id); }

static bool is_bound_elsewhere(const struct rgm_rg *rg, uint32_t id) { return rg->bound.node && rg->bound.node != id; }

/* Why the node cannot run the group. */
static enum reason_kind is_unable(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why)
{
	const struct rt *missing = missing_type(rgm, rg, id);
	enum node_state state = rgm->node[id].state;

	if (is_bound_elsewhere(rg, id))
		return why_not(why, REASON_BOUND, FIELDS(.detail = rg->bound.places, .node = rgm_node_name(rgm, rg->bound.node)));
	if (state != NODE_UP)
		return why_not(why, REASON_NODE_NOT_UP, FIELDS(.detail = state == NODE_JOINING ? "joining" : state == NODE_LOST ? "lost" : "down"));
	if (rgm->node[id].stopped)
		return why_not(why, REASON_NO_CONTAINER, NULL);
	if (rgm->node[id].draining)
		return why_not(why, REASON_LEAVING, NULL);
	if (rg->all.on[id].state == RG_ERROR_STOP_FAILED)
		return why_not(why, REASON_STOP_FAILED, NULL);
	if (has_disabled_disks(rg, id))
		return why_not(why, REASON_DISKS_DISABLED, NULL);
	return missing ? why_not(why, REASON_TYPE_MISSING, FIELDS(.detail = missing->name)) : REASON_NONE;
}

/* The time until which the node is kept free of groups.  0: it is not kept free; INT64_MAX: it is on standby, which only an administrator ends. */
static int64_t kept_free(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, bool *ret_strictly)
{
	const struct rg_node *on = &rg->all.on[id];
	bool held = on->held_until > rgm->now_ms || (on->held_until && nodeset_has(rgm->holds_overdue, id));

	*ret_strictly = rgm->node[id].standby == STANDBY_STRICT || (held && on->held_strictly);
	return rgm->node[id].standby ? INT64_MAX : held ? on->held_until : 0;
}

/* Does an election need this node, because the others may lack acknowledged commits? */
static bool holds_only_copy(const struct rgm_rg *rg, uint32_t id)
{
	const struct rgm_rs *rs = rg_elected_resource(rg);
	struct replica_record record;

	if (!rs || election_takes_any_answer(rs))
		return false;
	record = record_of(rs);
	return record.term && record.holder == id && !record_is_covered(&record, rgm_up_nodes(rg->rgm) & ~node_bit(id), rg_nodelist(rg));
}

int node_impairment_weight(const struct rgm *rgm, uint32_t id) { return impairment_weight(node_impairment(rgm, id)); }

/* A group that serves does not leave for a node that is more impaired than its own. */
static bool would_be_worse_off(const struct rgm_rg *rg, uint32_t id, uint32_t other)
{
	return rg->all.on[id].state == RG_ONLINE && rg->all.on[other].state == RG_OFFLINE &&
	       node_impairment_weight(rg->rgm, other) > node_impairment_weight(rg->rgm, id);
}

static bool has_no_other_node(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, int64_t until)
{
	char why[WHY_NOT_SIZE];
	bool is_no_better = rg->all.on[id].state != RG_ONLINE && rg_obstacle(rg, id, 0, why);
	bool starts_nowhere = (RG_MASK_HERE & IN(rg->all.on[id].state)) && rg_prop_bool(rg, "Suspend_automatic_recovery");

	for (size_t i = 0; i < rg->node_count; i++) {
		uint32_t other = rg->nodelist[i];
		struct premise premise = { .only_start = is_no_better || rg->all.on[other].state != RG_OFFLINE };
		bool strictly;

		if ((starts_nowhere && !(RG_MASK_HERE & IN(rg->all.on[other].state))) || would_be_worse_off(rg, id, other))
			continue;
		if (other != id && kept_free(rgm, rg, other, &strictly) < until && !cannot_take_over(rg, other, &premise, LINK_DEPTH, why))
			return holds_only_copy(rg, id);
	}
	return true;
}

/* If no other node can run the group, it may start on a node that is kept free.  If there are several such nodes, it starts on the one that is kept
 * free for the shortest time.  So may a group that such a group must run beside.  The last replica that commits need stays, too. */
static bool may_come_all_the_same(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, int64_t until, unsigned depth)
{
	char why[WHY_NOT_SIZE];

	if (has_no_other_node(rgm, rg, id, until) || rg_runs_needed_copy(rg, id))
		return true;
	for (size_t i = 0; i < rg->linked_by_count && depth; i++) {
		const struct rgm_rg *follower = rg->linked_by[i];

		if (!follower->managed || follower->all.admin_offline || !rg_has_link(follower, rg, IN(LINK_POSITIVE) | IN(LINK_DELEGATED)))
			continue;
		FOR_EACH_NODE(there, link_sources(rg, id) & rg_nodelist(follower)) {
			bool strictly;
			int64_t its = kept_free(rgm, follower, there, &strictly);

			if (its && !strictly && !is_unable(rgm, follower, there, why) &&
			    ((RG_MASK_HERE & IN(follower->all.on[there].state)) || holds_only_copy(follower, there)) &&
			    may_come_all_the_same(rgm, follower, there, its, depth - 1))
				return true;
		}
	}
	return false;
}

bool rg_stays_all_the_same(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id)
{
	bool strictly;
	int64_t until = kept_free(rgm, rg, id, &strictly);

	return until && !strictly && (RG_MASK_ONLINE & IN(rg->all.on[id].state)) && may_come_all_the_same(rgm, rg, id, until, LINK_DEPTH);
}

/* Why the group may not run there. */
static enum reason_kind is_unfit(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why)
{
	enum reason_kind unable = is_unable(rgm, rg, id, why);
	int64_t until;
	bool strictly;

	if (unable)
		return unable;
	until = kept_free(rgm, rg, id, &strictly);
	if (!until || (!strictly && (responder_is_needed(rg, id) || may_come_all_the_same(rgm, rg, id, until, LINK_DEPTH))))
		return REASON_NONE;
	return why_not(why, rgm->node[id].standby ? REASON_STANDBY : REASON_HELD, NULL);
}

static enum reason_kind exclusion(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, unsigned depth, bool brings_disks, char *why)
{
	if (rg_is_kept_off(rg, id))
		return why_not(why, REASON_OTHER_SITE, FIELDS(.detail = rg_prop(rg, "Site")));
	for (size_t i = 0; i < rg->link_count && depth; i++) {
		const struct rg_link *link = &rg->links[i];
		const struct rgm_rg *leader = link->target && link->kind != LINK_NEGATIVE ? standbys_leader(rg, link->target) : link->target;
		nodeset goal = leader && IN(link->kind) & LINK_STRONG ? goal_at(rgm, leader, depth - 1) : 0;
		uint32_t there = link_node(link->target, id);

		if (IN(link->kind) & (IN(LINK_POSITIVE) | IN(LINK_DELEGATED)) && !nodeset_has(goal, there) &&
		    !(brings_disks && rg_comes_with_disks(rg, link->target)))
			return why_not(why, REASON_MUST_SHARE, FIELDS(.group = link->name, .detail = link_prefixes[link->kind]));
		if (link->kind == LINK_NEGATIVE && link->target && (nodeset_has(goal, there) || link->target->all.on[there].state != RG_OFFLINE))
			return why_not(why, REASON_MUST_NOT_SHARE, FIELDS(.group = link->name));
	}
	/* A group that must not run beside this one, and failed to stop. */
	for (size_t i = 0; i < rg->linked_by_count && !(RG_MASK_HERE & IN(rg->all.on[id].state)); i++) {
		const struct rgm_rg *other = rg->linked_by[i];

		if (rg_has_link(other, rg, IN(LINK_NEGATIVE)) && (rg_nodes_in(other, IN(RG_ERROR_STOP_FAILED)) & link_sources(rg, id)))
			return why_not(why, REASON_RIVAL_STUCK, FIELDS(.group = other->name, .detail = rg->name));
	}
	return REASON_NONE;
}

static enum reason_kind is_excluded(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, unsigned depth, char *why)
{
	return exclusion(rgm, rg, id, depth, false, why);
}

enum reason_kind rg_excluded(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why)
{
	return is_excluded(rgm, rg, id, LINK_DEPTH, why);
}

enum reason_kind rg_excluded_with_disks(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why)
{
	return exclusion(rgm, rg, id, LINK_DEPTH, true, why);
}

static enum reason_kind failed_too_often(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why)
{
	unsigned failures = rg_recent_failures(rgm, rg, id);

	if (failures < FAILURES_PER_NODE)
		return REASON_NONE;
	return why_not(why, REASON_FAILED_STARTS, FIELDS(.count = failures, .seconds = rg_prop_int(rg, "Pingpong_interval")));
}

enum reason_kind rg_why_not(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why)
{
	enum reason_kind kind = is_unfit(rgm, rg, id, why) ?: rg_excluded(rgm, rg, id, why);

	if (kind || load_exceeds(rgm, rg, id, true, why))
		return kind ?: REASON_NO_ROOM;
	if (rg_unprepared(rg, id))
		return why_not(why, REASON_UNPREPARED, NULL);
	return failed_too_often(rgm, rg, id, why);
}

static bool can_come_along(const struct rgm_rg *target, uint32_t id, const struct premise *premise, unsigned depth)
{
	char why[WHY_NOT_SIZE];

	return target && nodeset_has(rg_nodelist(target), id) && !rg_prop_bool(target, "Suspend_automatic_recovery") &&
	       !cannot_take_over(target, id, premise, depth, why);
}

static enum reason_kind cannot_take_over(const struct rgm_rg *rg, uint32_t id, const struct premise *premise, unsigned depth, char *why)
{
	const struct rgm *rgm = rg->rgm;
	enum reason_kind kind;
	struct room room;
	bool strictly;

	if (rg_is_kept_off(rg, id))
		return is_excluded(rgm, rg, id, 0, why);
	(void)kept_free(rgm, rg, id, &strictly);
	kind = (strictly ? is_unfit(rgm, rg, id, why) : is_unable(rgm, rg, id, why)) ?:
	       (premise->only_start ? REASON_NONE : rg_obstacle(rg, id, premise->gone, why)) ?: failed_too_often(rgm, rg, id, why);
	if (kind)
		return kind;
	for (size_t i = 0; i < rg->link_count && depth; i++) {
		const struct rg_link *link = &rg->links[i];
		uint32_t there = link_node(link->target, id);
		bool is_there = link->target && (RG_MASK_HERE & IN(link->target->all.on[there].state));

		if (link->kind == LINK_NEGATIVE && is_there)
			return why_not(why, REASON_RIVAL_RUNS, FIELDS(.group = link->name));
		if (IN(link->kind) & (IN(LINK_POSITIVE) | IN(LINK_DELEGATED)) && !is_there &&
		    !can_come_along(link->target, there, premise, depth - 1))
			return why_not(why, REASON_TARGET_UNABLE, FIELDS(.group = link->name));
	}
	if (RG_MASK_HERE & IN(rg->all.on[id].state))    /* a running group stays when a load limit is lowered */
		return REASON_NONE;
	return load_exceeds(rgm, rg, id, true, why) && !load_make_room(rgm, rg, id, &room) ? REASON_NO_ROOM : REASON_NONE;
}

enum reason_kind rg_cannot_take_over(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why)
{
	nodeset here = rg_nodes_in(rg, RG_MASK_HERE);
	struct premise premise = { .gone = rgm_with_containers(rgm, here & ~node_bit(rgm_machine_of(rgm, id))) };
	enum reason_kind kind = cannot_take_over(rg, id, &premise, LINK_DEPTH, why);

	if (!kind && here && holds_only_copy(rg, nodeset_next(here, 0)))
		return why_not(why, REASON_LACKS_COMMITS, FIELDS(.node = rgm_node_name(rgm, nodeset_next(here, 0))));
	return kind ?: node_is_impaired(rgm, id, why);
}

bool rg_only_lacks_room(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id)
{
	char why[WHY_NOT_SIZE];

	return !is_unfit(rgm, rg, id, why) && !rg_excluded(rgm, rg, id, why) && !rg_unprepared(rg, id) &&
	       rg_recent_failures(rgm, rg, id) < FAILURES_PER_NODE && load_exceeds(rgm, rg, id, true, why);
}

bool rg_has_chance(const struct rgm *rgm, const struct rgm_rg *rg, nodeset nodes)
{
	FOR_EACH_NODE(id, nodes & rg_nodelist(rg) & rgm_running_nodes(rgm) & ~(rgm->containers & rgm_draining_nodes(rgm)))
		if (rg_recent_failures(rgm, rg, id) < FAILURES_PER_NODE && !rg_is_kept_off(rg, id) && !load_has_rival(rg, id) &&
		    !is_bound_elsewhere(rg, id))
			return true;
	return false;
}

int rg_possible_users(const struct rgm *rgm, const struct rgm_rg *disks, uint32_t id)
{
	int n = 0;

	for (size_t i = 0; i < disks->linked_by_count; i++) {
		const struct rgm_rg *user = disks->linked_by[i];

		n += rg_has_link(user, disks, IN(LINK_DELEGATED)) && user->managed && !user->all.admin_offline &&
		     rg_has_chance(rgm, user, link_sources(disks, id));
	}
	return n;
}

/* How well the node meets the weak affinities, by where their targets are now. */
static int liking(const struct rgm_rg *rg, uint32_t id)
{
	int n = 0;

	for (size_t i = 0; i < rg->link_count; i++) {
		const struct rg_link *link = &rg->links[i];

		if (link->target && (RG_MASK_HERE & IN(link->target->all.on[link_node(link->target, id)].state)))
			n += link->kind == LINK_WEAK_POSITIVE ? 1 : link->kind == LINK_WEAK_NEGATIVE ? -1 : 0;
	}
	return n;
}

/* With Pingpong_interval 0 failed starts do not count, but the node where the last start failed is tried last. */
static bool failed_last(const struct rgm_rg *rg, uint32_t id)
{
	int64_t at = rg->all.on[id].failures[0];

	if (rg_prop_int(rg, "Pingpong_interval") || !at)
		return false;
	for (size_t i = 0; i < rg->node_count; i++)
		if (rg->all.on[rg->nodelist[i]].failures[0] > at)
			return false;
	return true;
}

/* here: where the group runs.  taken: the nodes that are chosen already.  home: rg_home(), or empty. */
struct choice { nodeset here, taken, home; };

/* Each returns a positive number if node a is better than node b.  The first that is not 0 decides; else the order of the Nodelist does. */
static int by_place(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	(void)rgm;
	(void)rg;
	return (int)nodeset_has(c->here, a) - (int)nodeset_has(c->here, b);
}

/* A group with an address that runs on a node without public network is moved by the monitor of the address, not by this. */
static int by_network(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	(void)c;
	return rg_needs_network(rg) ? (int)rgm->node[b].cut_off - (int)rgm->node[a].cut_off : 0;
}

static int by_clients(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	nodeset nodes = standbys_client_nodes(rg);

	return (int)nodeset_has(nodes, a) - (int)nodeset_has(nodes, b);
}

static int by_instance(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	return front_compare(rg, a, b);
}

/* A group also takes along those that must run beside it. */
static int failed_checks(const struct rgm_rg *rg, uint32_t id)
{
	int n = nodeset_has(rg->all.unfit, id);

	for (size_t i = 0; i < rg->linked_by_count; i++) {
		const struct rgm_rg *follower = rg->linked_by[i];

		n += (follower->all.unfit & link_sources(rg, id)) && rg_has_link(follower, rg, IN(LINK_POSITIVE) | IN(LINK_DELEGATED));
	}
	return n;
}

static int by_checks(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	(void)rgm;
	(void)c;
	return failed_checks(rg, b) - failed_checks(rg, a);
}

/* An impairment drives no group away, not even at a failback. */
static int repulsion(const struct rgm_rg *rg, uint32_t id)
{
	return RG_MASK_HERE & IN(rg->all.on[id].state) ? 0 : node_impairment_weight(rg->rgm, id);
}

/* With Pingpong_interval 0 no failure rules a node out, so the last resort would never get its turn. */
static int by_impairment(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	int r = repulsion(rg, b) - repulsion(rg, a);

	return r && !failed_last(rg, r > 0 ? a : b) ? r : 0;
}

static int by_responder(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	return (int)responder_has_failed(rg, b) - (int)responder_has_failed(rg, a);
}

static int by_failures(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	(void)c;
	return (int)rg_recent_failures(rgm, rg, b) - (int)rg_recent_failures(rgm, rg, a);
}

bool rs_has_outage_limit(const struct rgm_rs *rs) { return !streq(rs_prop(rs, "Outage_limit") ?: "0", "0"); }

bool rg_gave_over_lately(const struct rgm_rg *rg, uint32_t id)
{
	return rg->all.on[id].gave_over && rg->all.on[id].gave_over + rg_prop_int(rg, "Pingpong_interval") * 1000 > rg->rgm->now_ms;
}

/* With Outage_limit a giveover takes the place of a failed restart.  Other groups keep the order that Sun Cluster has. */
static int by_giveover(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	int r = (int)rg_gave_over_lately(rg, b) - (int)rg_gave_over_lately(rg, a);

	for (size_t i = 0; r && i < rg->rs_count; i++)
		if (rs_has_outage_limit(rg->rs[i]) && !rg_nodes_in(rg, RG_MASK_ONLINE))
			return r;
	return 0;
}

static int by_last_failure(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	(void)rgm;
	(void)c;
	return (int)failed_last(rg, b) - (int)failed_last(rg, a);
}

static int by_liking(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	(void)rgm;
	(void)c;
	return liking(rg, a) - liking(rg, b);
}

static int by_soft_limits(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	(void)c;
	return rg->factor_count ? (int)load_soft_exceeded(rgm, rg, b) - (int)load_soft_exceeded(rgm, rg, a) : 0;
}

static int by_users(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	(void)c;
	return rg_is_device_group(rg) ? rg_possible_users(rgm, rg, a) - rg_possible_users(rgm, rg, b) : 0;
}

static int by_home(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	int r = site_count(rgm, a, c->home) - site_count(rgm, b, c->home);

	return r && !rg_is_scalable(rg) ? r : 0;
}

static int by_spread(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	(void)rg;
	return site_count(rgm, b, c->taken) - site_count(rgm, a, c->taken);
}

bool node_awaits_roll(const struct rgm *rgm, uint32_t id) { return nodeset_has(rgm->roll_pending, rgm_machine_of(rgm, id)); }

/* On a node that the roll has finished, the group need not move again. */
static int by_roll(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	return (int)node_awaits_roll(rgm, b) - (int)node_awaits_roll(rgm, a);
}

/* The position of the node in the Nodelist of a group that uses the disks; the length of that list if it is not there. */
static int user_rank(const struct rgm_rg *user, const struct rgm_rg *disks, uint32_t id)
{
	size_t i = 0;

	while (i < user->node_count && link_node(disks, user->nodelist[i]) != id)
		i++;
	return (int)i;
}

/* A device group without a preference of its own goes where its users would start. */
static int by_user_order(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c)
{
	const char *preferenced = rg_is_device_group(rg) ? rs_prop(rg->rs[0], "Preferenced") : NULL;
	int n = 0;

	(void)rgm;
	(void)c;
	for (size_t i = 0; i < rg->linked_by_count && preferenced && strieq(preferenced, "FALSE"); i++)
		if (rg_has_link(rg->linked_by[i], rg, IN(LINK_DELEGATED)))
			n += user_rank(rg->linked_by[i], rg, b) - user_rank(rg->linked_by[i], rg, a);
	return n;
}

static const struct {
	int (*compare)(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c);
	const char *text;
} criteria[] = {
	{ by_place,        "the group already runs there" },
	{ by_clients,      "that instance has the clients" },
	{ by_network,      "the other node has no public network" },
	{ by_instance,     "the instance on the other node is less well" },
	{ by_checks,       "cluster check has found that the other node is not fit" },
	{ by_impairment,   "the other node is impaired" },
	{ by_responder,    "the other node does not answer its health checks" },
	{ by_failures,     "fewer failed starts there within Pingpong_interval" },
	{ by_giveover,     "the group has failed on the other node within Pingpong_interval" },
	{ by_last_failure, "the last failed start was on the other node" },
	{ by_liking,       "it fits the weak affinities of the group better" },
	{ by_soft_limits,  "fewer soft load limits are exceeded there" },
	{ by_users,        "more of the resource groups that use the disks can run there" },
	{ by_home,         "it is in the site where the group ran last" },
	{ by_spread,       "its site has fewer instances" },
	{ by_roll,         "the roll has yet to empty the other node" },
	{ by_user_order,   "the resource groups that use the disks prefer it" },
};

static int compare_nodes(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t a, uint32_t b, const struct choice *c, const char **ret_text)
{
	for (size_t i = 0; i < ARRAY_SIZE(criteria); i++) {
		int r = criteria[i].compare(rgm, rg, a, b, c);

		*ret_text = criteria[i].text;
		if (r)
			return r;
	}
	*ret_text = "it comes earlier in the Nodelist";
	return 0;
}

const char *rg_preferred_because(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t node, uint32_t other)
{
	nodeset here = rg_nodes_in(rg, RG_MASK_HERE);
	const char *text;

	(void)compare_nodes(rgm, rg, node, other, &(struct choice) { here, rg_is_scalable(rg) ? here & ~node_bit(node) : 0, rg_home(rg) }, &text);
	return text;
}

bool rg_is_preferred(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t node, uint32_t other)
{
	const char *text;

	return compare_nodes(rgm, rg, node, other, &(struct choice) { .home = rg_home(rg) }, &text) > 0;
}

static uint32_t best_node(const struct rgm *rgm, const struct rgm_rg *rg, const struct choice *c, unsigned depth)
{
	char why[WHY_NOT_SIZE];
	const char *because;
	uint32_t best = 0;

	for (size_t i = 0; i < rg->node_count; i++) {
		uint32_t id = rg->nodelist[i];

		if (nodeset_has(c->taken, id) || is_unfit(rgm, rg, id, why) || is_excluded(rgm, rg, id, depth, why) ||
		    (!nodeset_has(c->here, id) && (rg_unprepared(rg, id) || rg_recent_failures(rgm, rg, id) >= FAILURES_PER_NODE ||
						load_exceeds(rgm, rg, id, true, why))))
			continue;
		if (!best || compare_nodes(rgm, rg, id, best, c, &because) > 0)
			best = id;
	}
	return best;
}

uint32_t rg_best_node_among(const struct rgm_rg *rg, nodeset nodes)
{
	return best_node(rg->rgm, rg, &(struct choice) { .taken = ~nodes, .home = rg_home(rg) }, LINK_DEPTH);
}

/* The targets of its strong affinities would move, too, so best_node() must not look at where they are now. */
uint32_t rg_best_node_without(const struct rgm_rg *rg, nodeset gone)
{
	char why[WHY_NOT_SIZE];

	FOR_EACH_NODE(id, rg_nodelist(rg))
		if (cannot_take_over(rg, id, &(struct premise) { .only_start = true }, LINK_DEPTH, why))
			gone |= node_bit(id);
	return best_node(rg->rgm, rg, &(struct choice) { .taken = gone, .home = rg_home(rg) }, 0);
}

/* On how many nodes should the group run?  If an administrator started it on more nodes, it stays there.  If on fewer nodes, the number stays until a
 * node joins or leaves. */
static int64_t wanted_number(const struct rgm_rg *rg, nodeset here)
{
	int64_t desired = rg_prop_int(rg, "Desired_primaries"), now = nodeset_count(here);

	if (!rg_is_scalable(rg) || !desired)
		return desired;
	if (rg->all.fewer && now)
		return MIN(now, desired);
	desired = MAX(now, desired);
	return MIN(desired, rg_prop_int(rg, "Maximum_primaries"));
}

static nodeset best_nodes(const struct rgm *rgm, const struct rgm_rg *rg, struct choice c, unsigned depth)
{
	int64_t desired = wanted_number(rg, c.here);

	for (uint32_t id; desired > 0 && (id = best_node(rgm, rg, &c, depth)); desired--)
		c.taken |= node_bit(id);
	return c.taken;
}

nodeset rg_ideal(const struct rgm *rgm, const struct rgm_rg *rg)
{
	return best_nodes(rgm, rg, (struct choice) { 0 }, LINK_DEPTH);
}

/* The nodes that the group was switched to, without those that a strong affinity or a load limit forbids.  None: the choice is automatic. */
static nodeset switched_nodes(const struct rgm *rgm, const struct rgm_rg *rg, unsigned depth)
{
	nodeset nodes = rg->all.intent_nodes & rgm_up_nodes(rgm) & ~rgm_draining_nodes(rgm), left = nodes;
	char why[WHY_NOT_SIZE];

	for (uint32_t id = nodeset_next(nodes, 0); id; id = nodeset_next(nodes, id))
		if (is_excluded(rgm, rg, id, depth, why) || has_disabled_disks(rg, id) || is_bound_elsewhere(rg, id) ||
		    (rg->all.on[id].state == RG_OFFLINE && load_exceeds(rgm, rg, id, true, why)))
			left &= ~node_bit(id);
	return left;
}

/* A suspended or quiesced group does not move to other nodes.  It only leaves a node where it may not run. */
static nodeset still_nodes(const struct rgm *rgm, const struct rgm_rg *rg, nodeset here, unsigned depth)
{
	char why[WHY_NOT_SIZE];

	for (uint32_t id = nodeset_next(here, 0); id; id = nodeset_next(here, id))
		if (is_unfit(rgm, rg, id, why) || is_excluded(rgm, rg, id, depth, why))
			here &= ~node_bit(id);
	return here;
}

bool rg_must_leave(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why)
{
	return is_unfit(rgm, rg, id, why) || rg_excluded(rgm, rg, id, why);
}

static nodeset want_at(const struct rgm *rgm, const struct rgm_rg *rg, unsigned depth)
{
	nodeset nodes = rg->all.intent == INTENT_SWITCH ? switched_nodes(rgm, rg, depth) : 0;

	if (nodes)
		return nodes;
	if (rg->all.admin_offline)
		return 0;
	return rg_recovers(rg) ? best_nodes(rgm, rg, (struct choice) { .here = rg_nodes_in(rg, RG_MASK_HERE), .home = rg_home(rg) }, depth)
			       : still_nodes(rgm, rg, rg_nodes_in(rg, RG_MASK_HERE), depth);
}

nodeset rg_want(const struct rgm *rgm, const struct rgm_rg *rg)
{
	return want_at(rgm, rg, LINK_DEPTH);
}

static nodeset goal_at(const struct rgm *rgm, const struct rgm_rg *rg, unsigned depth)
{
	if (!rg->managed)
		return 0;
	if (rg_nodes_in(rg, IN(RG_ERROR_STOP_FAILED)) || rg_stuck_user(rg))
		return rg_nodes_in(rg, RG_MASK_HERE);
	return want_at(rgm, rg, depth) & ~standbys_restarting(rg);
}

nodeset rg_goal(const struct rgm *rgm, const struct rgm_rg *rg)
{
	return goal_at(rgm, rg, LINK_DEPTH);
}

/* The first giveover of a resource within Pingpong_interval may go back to a node that another resource has left. */
static bool may_go_back(const struct rgm_rs *by, long long interval_s)
{
	return by && (!by->all.gave_over || by->rg->rgm->now_ms - by->all.gave_over >= interval_s * 1000);
}

/* True: the group may not move to this node, and `why` says the reason.  giveover: NULL for other moves. */
static bool why_not_go(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, const struct giveover *giveover, char *why)
{
	long long interval_s = rg_prop_int(rg, "Pingpong_interval"), ago_ms = rgm->now_ms - rg->all.on[id].gave_over;

	if (rg_why_not(rgm, rg, id, why))
		return true;
	if (!giveover)
		return false;
	if (nodeset_has(giveover->refused, id))
		return why_not(why, REASON_CHECK_REFUSED, NULL);
	if (!rg->all.on[id].gave_over || ago_ms >= interval_s * 1000 || may_go_back(giveover->by, interval_s))
		return false;
	return why_not(why, REASON_GAVE_OVER_LATELY, FIELDS(.count = ago_ms / 1000, .seconds = interval_s));
}

uint32_t rg_giveover_target(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t from, const struct giveover *giveover)
{
	const struct choice c = { .home = node_bit(from) };
	char why[WHY_NOT_SIZE];
	uint32_t best = 0;

	for (size_t i = 0; i < rg->node_count; i++) {
		uint32_t id = rg->nodelist[i];

		if (id != from && rg->all.on[id].state == RG_OFFLINE && !why_not_go(rgm, rg, id, giveover, why) &&
		    (!best || (by_instance(rgm, rg, id, best, &c) ?: by_checks(rgm, rg, id, best, &c) ?: by_impairment(rgm, rg, id, best, &c) ?:
			       ((int)rg_gave_over_lately(rg, best) - (int)rg_gave_over_lately(rg, id)) ?:
			       by_responder(rgm, rg, id, best, &c) ?: by_home(rgm, rg, id, best, &c)) > 0))
			best = id;
	}
	return best;
}

void rg_tell_others(const struct rgm *rgm, const struct rgm_rg *rg, nodeset chosen, const struct giveover *giveover, struct buf *text)
{
	nodeset told = chosen;
	char why[WHY_NOT_SIZE], other[WHY_NOT_SIZE];

	for (size_t i = 0; i < rg->node_count; i++) {
		if (nodeset_has(told, rg->nodelist[i]) || !why_not_go(rgm, rg, rg->nodelist[i], giveover, why))
			continue;
		buf_printf(text, "%snot on %s", text->len ? "; " : "", rgm_node_name(rgm, rg->nodelist[i]));
		for (size_t k = i + 1; k < rg->node_count; k++)
			if (!nodeset_has(told, rg->nodelist[k]) && why_not_go(rgm, rg, rg->nodelist[k], giveover, other) &&
			    streq(why, other)) {
				buf_printf(text, ", %s", rgm_node_name(rgm, rg->nodelist[k]));
				told |= node_bit(rg->nodelist[k]);
			}
		buf_printf(text, ": %s", why);
	}
}
