/* An election and its record, for agents and for people. */
#include <inttypes.h>

#include "core/rgm/election.h"
#include "core/rgm/placement.h"

const char *const answer_names[ANSWER_COUNT] = { "none", "given", "refused" };

static json_t *record_json(const struct rgm_rs *rs, const struct replica_record *r)
{
	const struct rgm *rgm = rs->rg->rgm;
	uint64_t floor = record_floor(rs, r).minor;
	json_t *json;

	if (!r->term)
		return NULL;
	json = ju_pack("{sI,sI,ss,so,sI,sI,sI,sI,sI,ss}", "serial", (json_int_t)r->serial, "term",
		       (json_int_t)r->term, "holder", rgm_node_name(rgm, r->holder), "members",
		       rgm_node_names(rgm, r->members), "acks", (json_int_t)r->acks, "at", (json_int_t)r->at,
		       "forced", (json_int_t)r->forced, "major", (json_int_t)r->position.major, "minor",
		       (json_int_t)r->position.minor, "position", r->text);
	if (floor)
		ju_set_int(json, "floor", (int64_t)floor);
	if (r->end_term) {
		ju_set_int(json, "end_term", (int64_t)r->end_term);
		ju_set_int(json, "end_major", (int64_t)r->end.major);
		ju_set_int(json, "end_minor", (int64_t)r->end.minor);
	}
	return json;
}

json_t *election_status(const struct rgm_rs *rs)
{
	const struct rgm_rg *rg = rs->rg;
	struct replica_record record;
	json_t *nodes;

	if (!rs_is_elected(rs))
		return NULL;
	record = record_of(rs);
	nodes = json_array();
	for (size_t i = 0; i < rg->node_count; i++) {
		const struct rg_node *on = &rg->all.on[rg->nodelist[i]];

		ju_push(nodes, ju_pack("{ss,ss,sI,sI,ss}", "node", rgm_node_name(rg->rgm, rg->nodelist[i]),
				       "answer", answer_names[on->answer], "major", (json_int_t)on->major,
				       "minor", (json_int_t)on->minor, "text", on->said ?: ""));
	}
	return ju_pack("{sI,sb,ss*,so*,so}", "term", (json_int_t)(rg->all.term ?: record.term), "open",
		       rg->all.term != 0, "primary",
		       rg->all.elected ? rgm_node_name(rg->rgm, rg->all.elected) : NULL, "record",
		       record_json(rs, &record), "answers", nodes);
}

static void tell_names(const struct rgm *rgm, nodeset nodes, struct buf *text)
{
	FOR_EACH_NODE(id, nodes) {
		nodeset later = nodes & ~(node_bit(id) | (node_bit(id) - 1));

		buf_printf(text, "%s%s", rgm_node_name(rgm, id),
			   !later		      ? ""
			   : nodeset_count(later) > 1 ? ", "
						      : " and ");
	}
}

static void tell_members(const struct rgm_rg *rg, const struct replica_record *record, nodeset missing,
			 struct buf *text)
{
	if (record->acks > 1)
		buf_printf(text, "%" PRId64 " of ", nodeset_count(missing) - record->acks + 1);
	tell_names(rg->rgm, missing, text);
}

static void tell_needed(const struct rgm_rs *rs, const struct replica_record *record, struct buf *text)
{
	const struct rgm_rg *rg = rs->rg;
	nodeset answered = election_nodes(rg, ANSWER_GIVEN), missing = record->members & ~answered;
	bool members_help = record->acks && nodeset_count(missing) >= record->acks;

	if (election_holder_lost_log(rs, record)) {
		members_help &= !(missing & election_candidates(rg));
		buf_printf(text, "%s has lost commits, as by a return to a snapshot, %s",
			   rgm_node_name(rg->rgm, record->holder),
			   members_help ? "so the election waits for "
					: "and no other node is known to have all; clresource accept-loss "
					  "takes the one with the most");
		if (members_help)
			tell_members(rg, record, missing, text);
		return;
	}
	buf_puts(text, "the election waits for ");
	if (!record->term) {
		tell_names(rg->rgm, rg_nodelist(rg) & ~answered, text);
		buf_puts(text, ", because the first one needs all nodes");
		return;
	}
	buf_puts(text, rgm_node_name(rg->rgm, record->holder));
	if (members_help) {
		buf_puts(text, ", or for ");
		tell_members(rg, record, missing, text);
	}
	buf_puts(text, ": the others may lack commits");
}

void election_tell_missing(const struct rgm_rs *rs, struct buf *text)
{
	const struct rgm_rg *rg = rs->rg;
	const struct replica_record record = record_of(rs);
	char why[WHY_NOT_SIZE];

	FOR_EACH_NODE(id, rg_nodelist(rg))
		if (election_is_safe(rs, &record, id))
			buf_printf(text, "%s%s has all commits, but: %s", text->len ? "; " : "",
				   rgm_node_name(rg->rgm, id),
				   rg_why_not(rg->rgm, rg, id, why) ? why
				   : rs_enabled(rs, id)		    ? "the group does not move by itself"
								    : "the resource is disabled there");
	if (!text->len && !election_nodes(rg, ANSWER_GIVEN))
		buf_puts(text, "no node has reported a position");
	else if (!text->len)
		tell_needed(rs, &record, text);
	FOR_EACH_NODE(id, election_nodes(rg, ANSWER_REFUSED))
		buf_printf(text, "; %s: %s", rgm_node_name(rg->rgm, id), rg->all.on[id].said ?: "");
}

void election_tell_result(const struct rgm_rs *rs, struct buf *text)
{
	const struct replica_record record = record_of(rs);

	buf_printf(text, "%s has won the election for term %" PRIu64 " at position %s%s",
		   rgm_node_name(rs->rg->rgm, record.holder), record.term, record.text,
		   record.forced == record.term ? ", with an accepted loss" : "");
}
