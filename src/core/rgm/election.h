/* Elections: a group whose resource has the method Position starts only on a node that has all of its
 * acknowledged data.  README.md, "Elections".  Private to the resource group manager and src/core/ops. */
#pragma once
#include "core/rgm/decide.h"
#include "core/rgm/record.h"

#define POSITION_LINE "position: " /* in the output of Position: MAJOR MINOR [TEXT] */
#define PARTIAL_LINE \
	"at least: " /* the same from a node that may have lost log: it refuses, but is a witness */

static inline bool rs_is_elected(const struct rgm_rs *rs)
{
	return rs->rt->methods[METHOD_POSITION];
}
/* NULL: the group has none. */
const struct rgm_rs *rg_elected_resource(const struct rgm_rg *rg);
int election_check(const struct rgm_rg *rg, struct err *err); /* of a changed group */

/* ---- the president ---- */

/* The node where the group may start now.  0: `a` has the next step of the election, or `stuck` says why
 * there is none. */
uint32_t election_next(const struct rgm_rs *rs, struct rg_action *a, struct buf *stuck);
void election_commit(struct rgm_rg *rg, uint32_t winner, struct core_update *u);
void election_committed(struct rgm *rgm, const struct core_commit *commit);

/* ---- every member ---- */

void election_ask(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u);
void election_force(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u);
void election_on_position(struct rgm *rgm, const struct message *message, struct core_update *u);
void election_close(struct rgm_rg *rg, uint32_t starts_on);
void election_forget(struct rgm_rg *rg); /* with its answers and its winner */
void election_forget_node(struct rgm_rg *rg, uint32_t id);
/* A group has come online on the node.  The elections of the groups that follow it ask that node anew. */
void election_target_online(struct rgm_rg *target, uint32_t id);

/* ---- this node ---- */

/* The method has ended.  failure: its last words. */
void election_ran(const struct rgm *rgm, const char *rg, uint64_t asked, const struct method_result *result,
		  const char *failure, struct core_update *u);

/* ---- for people and agents: election_status.c ---- */

json_t *election_status(const struct rgm_rs *rs); /* NULL: the resource is not elected */
/* Appends what must happen before the group can start. */
void election_tell_missing(const struct rgm_rs *rs, struct buf *text);
void election_tell_result(const struct rgm_rs *rs, struct buf *text);
nodeset election_nodes(const struct rgm_rg *rg, enum answer_kind answer);
/* Those that have answered, and those that have refused with a position.  An accepted loss takes any. */
nodeset election_candidates(const struct rgm_rg *rg);
/* Rules 12 and 13: the holder has answered with less than it must have. */
bool election_holder_lost_log(const struct rgm_rs *rs, const struct replica_record *record);
/* The election is forced, or Election_needs is ANY_ANSWER. */
bool election_takes_any_answer(const struct rgm_rs *rs);
/* Is it known that the node has every acknowledged commit? */
bool election_is_safe(const struct rgm_rs *rs, const struct replica_record *record, uint32_t id);
