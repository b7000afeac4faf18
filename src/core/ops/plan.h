/* The request config_change; README.md has its design.  Private to src/core/ops.
 *
 * A set of tables is a JSON object {name: content, or null for no table}. */
#pragma once
#include "core/ops/op.h"

/* proposal.c: what the request asks for, checked as a whole.  Each table and each step is a part, which is an
 * ordinary request with its methods and its result. */
struct proposal {
	struct op **parts;
	size_t part_count;
	json_t *tables; /* that change */
	json_t *plan;	/* of plan_make() */
};
/* As op_start_fn.  With OP_LATER, op->rg is the group to wait for. */
int proposal_make(struct rgm *rgm, struct op *op, struct proposal *ret);
void proposal_done(struct proposal *p);
struct op *proposal_add(struct proposal *p, const struct op *op, json_t *request /* taken */);
/* Puts the failures and warnings of the parts into the answer.  Returns the first that has failed, or NULL.
 */
const struct op *proposal_report(const struct proposal *p, struct op *op);

void tables_drop_present(json_t *tables, const struct ccr *ccr); /* those that would change nothing */

/* plan.c: the commits that lead from the model to these tables.  Returns
 *
 *   stages  one for each commit: {tables, online: {group: bool}, moves: {group: [node]}}
 *   late    {resource: index of the stage before which its Validate runs}; 0 for the others
 *   steps   for people: what is stopped, moved or enabled again
 *
 * online: {group: true}, to start at the end.  may_stop: else nothing is in the way.  draft: the model with
 * the tables; NULL: no Validate method will run, so no resource waits for its storage. */
json_t *plan_make(struct rgm *rgm, const json_t *tables, const json_t *online, bool may_stop,
		  struct rgm *draft);
/* The resources that the tables remove, or that must be created anew for them: {resource: true}. */
json_t *plan_leaving(const struct rgm *rgm, const json_t *tables);
/* Does a property with this rule change, for all nodes or for one? */
bool plan_changes(const struct rgm_rs *rs, const json_t *tables, enum tunable rule);
/* Does the table remove the group (after NULL), or give it another RG_mode? */
bool group_is_replaced(const struct rgm_rg *rg, const json_t *after);
bool table_has_standbys(const json_t *group);
/* It becomes a failover group, and may still run on several nodes. */
bool group_loses_standbys(const struct rgm_rg *rg, const json_t *after);
#define LOSES_STANDBYS_TEXT \
	"resource group %s may have standbys: first set Maximum_primaries and Desired_primaries to 1"
/* The entry of this group in a set of tables; NULL: it has none. */
json_t *group_in(const json_t *tables, const char *group);
/* Does it replace the group, or leave it unmanaged? */
static inline bool group_goes_offline(const struct rgm_rg *rg, const json_t *after)
{
	return group_is_replaced(rg, after) || !rgm_table_is_managed(after);
}

static inline bool is_settled_now(struct rgm *rgm, const struct rgm_rg *rg /* may be NULL */)
{
	return !rg || is_settled(rgm, &(struct op){ .committed = rg->gen }, rg);
}

/* plan_ahead.c: those tables of the goal that can be committed now, and that start resources again.  The goal
 * has only tables that differ from the present ones. */
json_t *plan_ahead(struct rgm *rgm, const json_t *goal);

/* plan_guard.c */
/* Takes the nodes that were dropped during the open plan out of the Nodelists in these tables. */
void plan_keep_drops(const struct op *op, json_t *tables);
const json_t *plan_open(const struct op *op); /* the content of PLAN_TABLE; NULL: no plan is open */

/* plan_starts.c */
/* One group may release another one, so all must be at rest at the same moment.  *at: where to begin; it
 * stays at the first that is not. */
bool parts_are_at_rest(struct rgm *rgm, struct op *const *parts, size_t count, size_t *at);
/* A suspended group starts only by a decision, which lapses if a group that it needs is still offline.  So
 * there are rounds, until one starts no more groups.  *offline: their number before the last round.  False:
 * there is no further round. */
bool parts_start_suspended(struct rgm *rgm, struct op *const *parts, size_t count, size_t *offline,
			   struct core_update *u);
