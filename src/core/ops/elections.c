/* Requests about elected resources: the primary changes its record; a restore skips terms; an administrator
 * accepts a loss. */
#include <errno.h>
#include <inttypes.h>

#include "core/ops/op.h"
#include "core/rgm/election.h"

static const struct rgm_rs *need_elected(struct rgm *rgm, struct op *op)
{
	const struct rgm_rs *rs = need_rs(rgm, op);

	if (!rs || rs_is_elected(rs))
		return rs;
	op_fail(op, SCHA_ERR_RSRC, "resource %s has no elections, because its type has no method Position",
		rs->name);
	return NULL;
}

int need_primary_of_term(struct rgm *rgm, struct op *op, const struct rgm_rs *rs)
{
	if (rs->rg->all.elected == op->from && (int64_t)record_of(rs).term == op->args.term)
		return 0;
	return op_fail(op, SCHA_ERR_STATE, "%s is not the primary of resource %s in term %" PRId64,
		       rgm_node_name(rgm, op->from), rs->name, op->args.term);
}

int start_record_write(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rs *rs = need_elected(rgm, op);
	struct replica_record record;
	nodeset members;

	op->rg[0] = '\0'; /* a method may wait for the answer, so the answer cannot wait for the group */
	if (!rs || parse_nodes(rgm, op, NULL, &members) < 0 || need_primary_of_term(rgm, op, rs) < 0)
		return -EINVAL;
	record = record_of(rs);
	if ((int64_t)record.serial != op->args.base)
		return op_fail(op, SCHA_ERR_SEQID, "the record of resource %s has changed; read it again",
			       rs->name);
	if (nodeset_has(members, op->from) || op->args.acks > nodeset_count(members) ||
	    op->args.acks < (members ? 1 : 0))
		return op_fail(
			op, SCHA_ERR_INVAL,
			"the members of a record are other nodes than the primary, and acks is between 1 "
			"and their number, or 0 without members");
	record.members = members;
	record.acks = op->args.acks;
	record.at = rgm->now_ms;
	op->table = record_table(rs->name);
	op->data = record_to_table(&record);
	return 0;
}

/* As if the holder had won each election up to that term, and had never started. */
int start_record_skip(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rs *rs = need_elected(rgm, op);
	struct replica_record record;

	op->rg[0] = '\0'; /* nothing changes for the group, so the answer does not wait for it */
	if (!rs)
		return -EINVAL;
	record = record_of(rs);
	if (!record.term || !rs->rg->all.admin_offline || rs->rg->all.elected ||
	    rs->rg->president.election_tx[0])
		return op_fail(op, SCHA_ERR_STATE,
			       "resource %s must have had a primary, and its group must be offline",
			       rs->name);
	record.term = MAX(record.term, rs->rg->all.term);
	if (op->args.term <= (int64_t)record.term || op->args.term > INT32_MAX)
		return op_fail(op, SCHA_ERR_INVAL, "the new term must be between %" PRIu64 " and %d",
			       record.term + 1, INT32_MAX);
	record.term = (uint64_t)op->args.term;
	record.is_skipped = level_has(rgm->level, FEATURE_FLOOR);
	op->table = record_table(rs->name);
	op->data = record_to_table(&record);
	return 0;
}

int start_accept_loss(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rgm_rs *rs = need_elected(rgm, op);
	struct replica_record record;
	struct rgm_decision d;

	if (!rs)
		return -EINVAL;
	record = record_of(rs);
	if (!rs->rg->all.term || rs->rg->all.admin_offline || (int64_t)rs->rg->all.term != op->args.term)
		return op_fail(op, SCHA_ERR_STATE, "no election of resource %s waits in term %" PRId64,
			       rs->name, op->args.term);
	if (election_nodes(rs->rg, ANSWER_NONE))
		return op_fail(op, SCHA_ERR_RECONF,
			       "%s is still reading its position; try again when it has answered",
			       rgm_node_name(rgm, nodeset_next(election_nodes(rs->rg, ANSWER_NONE), 0)));
	if (!election_candidates(rs->rg))
		return op_fail(op, SCHA_ERR_STATE, "no node has usable data of resource %s", rs->name);
	FOR_EACH_NODE(id, rg_nodelist(rs->rg))
		if (election_is_safe(rs, &record, id))
			return op_fail(op, SCHA_ERR_STATE,
				       "%s has all commits, so there is no loss to accept; see "
				       "clresourcegroup explain %s",
				       rgm_node_name(rgm, id), rs->rg->name);
	d = by_hand(rs->rg, op, DECIDE_ACCEPT_LOSS, "a loss of data was accepted");
	op_decide(op, &d, u);
	return 0;
}
