/* The copies of a replicated database, as its instances report them: which are ready, and which its commits
 * cannot do without. */
#pragma once
#include "core/rgm/model.h"

/* Is the group the primary role of a database whose instance on this node reports that it is not ready? */
bool rg_lacks_replica(const struct rgm_rg *rg, uint32_t id);
const struct rgm_rg *rg_instances_group(const struct rgm_rg *rg); /* of such a role; else NULL */
/* The same, but only for a fault: why that instance says that it cannot take over, or NULL.  Caller frees. */
char *rg_replica_obstacle(const struct rgm_rg *rg, uint32_t id);
/* The last holder of an elected group, also while that is offline; 0: it is not up. */
uint32_t rg_last_primary(const struct rgm_rg *rg);
/* What a planned move of such a role would lose, and the cure; NULL: it may move.  Caller frees. */
char *rg_why_primary_stays(const struct rgm_rg *rg);
char *rgm_why_primary_stays(const struct rgm *rgm, nodeset nodes); /* of the first one on these nodes */
/* The same for a stop of the instances of this group on these nodes, which would move the role. */
char *rg_why_no_stop(const struct rgm_rg *rg, nodeset nodes);
/* values: those of the status of a database instance, or NULL. */
bool instance_is_ready(const json_t *values);
/* For the primary role of a database with Durability=ALWAYS: its nodes with a ready instance.  Else none. */
nodeset rg_awaited_copies(const struct rgm_rg *rg);
/* These copies were enough for commits.  Are they too few without `gone`, and without those that have stopped
 * since? */
bool rg_loses_last_replica(const struct rgm_rg *rg, nodeset copies, nodeset gone);
/* Does the group run an instance on this node, without which commits would wait? */
bool rg_runs_needed_copy(const struct rgm_rg *rg, uint32_t id);
