/* Which nodes can run a group, which of them should, and why not the others.  Private to the resource group manager and src/core/ops. */
#pragma once
#include "core/rgm/model.h"

#define WHY_NOT_SIZE 160
enum reason_kind why_not(char *why, enum reason_kind kind, const struct reason *fields);        /* writes the sentence; returns kind */
/* These return REASON_NONE, or a reason with its sentence in `why`.
 * Why the group could not serve there even if the nodes that run it failed.  Groups that it must run with would move, too. */
enum reason_kind rg_cannot_take_over(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why);
enum reason_kind rg_why_not(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why);    /* it may not run there */
enum reason_kind rg_excluded(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why);   /* by Site or a strong affinity */
/* The same, if its device groups were there already. */
enum reason_kind rg_excluded_with_disks(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why);
bool rg_must_leave(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id, char *why);    /* the group is there, and may not stay */
/* The node is evacuated or on standby, but the group runs there, because no other node can take it. */
bool rg_stays_all_the_same(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id);
/* Why `node` is preferred to `other`, if both can run the group; borrowed. */
const char *rg_preferred_because(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t node, uint32_t other);
bool rg_is_preferred(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t node, uint32_t other);  /* but for the order of the Nodelist */
unsigned rg_recent_failures(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t id);
nodeset rg_ideal(const struct rgm *rgm, const struct rgm_rg *rg);       /* the best nodes if the group were offline */
uint32_t rg_best_node_without(const struct rgm_rg *rg, nodeset gone);   /* 0: none */
nodeset rg_want(const struct rgm *rgm, const struct rgm_rg *rg);
nodeset rg_goal(const struct rgm *rgm, const struct rgm_rg *rg);        /* rg_want() without nodes where it restarts */
struct giveover {
	nodeset refused;                /* nodes whose Monitor_check has refused */
	const struct rgm_rs *by;        /* NULL: no resource has asked */
};
/* The best node that could run the group after it leaves `from`.  0: there is none. */
uint32_t rg_giveover_target(const struct rgm *rgm, const struct rgm_rg *rg, uint32_t from, const struct giveover *giveover);
/* Appends why the group does not go to the nodes that were not chosen: "not on node1, node3: node is down; not on node4: ...".
 * giveover: NULL for other moves. */
void rg_tell_others(const struct rgm *rgm, const struct rgm_rg *rg, nodeset chosen, const struct giveover *giveover, struct buf *text);
/* Is one of these nodes left for the group?  A node is not if starts have failed there, or if it is a container that does not run. */
bool rg_has_chance(const struct rgm *rgm, const struct rgm_rg *rg, nodeset nodes);
/* The number of groups that use the device group, should be online, and have a chance on this node. */
int rg_possible_users(const struct rgm *rgm, const struct rgm_rg *disks, uint32_t id);
int node_impairment_weight(const struct rgm *rgm, uint32_t id);         /* see impairment_weight() */
bool rs_has_outage_limit(const struct rgm_rs *rs);      /* see api/dsdl/outage.h */
/* An open roll will move the groups of this node away. */
bool node_awaits_roll(const struct rgm *rgm, uint32_t id);
uint32_t rg_best_node_among(const struct rgm_rg *rg, nodeset nodes);    /* 0: none of them can run it */
bool rg_gave_over_lately(const struct rgm_rg *rg, uint32_t id);         /* within Pingpong_interval */
