/* An election, step by step:
 *
 *   ask ──> each node runs Position ──> the president commits the record of the new term ──> online
 *
 * The open election is replicated, but on no disk: a cluster that forms begins it again.  The group starts
 * only when the president has seen the record reach every disk.  A new president has not, so it opens the
 * next term. tests/model/replicas.c searches these rules. */
#include "core/rgm/election.h"

#include <errno.h>
#include <inttypes.h>

#include "base/feature.h"
#include "base/plain.h"
#include "core/ccr/ccr.h"
#include "core/rgm/boot.h"
#include "core/rgm/copies.h"
#include "core/rgm/deps.h"
#include "core/rgm/method_exec.h"
#include "core/rgm/placement.h"
#include "core/rgm/sites.h"

#define TX_PREFIX	  "election-"
#define PATIENCE_MS	  500	       /* for further answers, once there is a safe choice */
#define WITNESS_MS	  10000	       /* the same if only the answer of the holder makes it safe */
#define FIRST_PAUSE_MS	  INT64_C(250) /* before a node without a position is asked again; it doubles */
#define PAUSE_DOUBLINGS	  7
#define POSITION_TEXT_MAX 200
#define STORED_LOOK_MS	  10

const struct rgm_rs *rg_elected_resource(const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++)
		if (rs_is_elected(rg->rs[i]))
			return rg->rs[i];
	return NULL;
}

int election_check(const struct rgm_rg *rg, struct err *err)
{
	const struct rgm_rs *rs = rg_elected_resource(rg);

	for (size_t i = 0; rs && i < rg->rs_count; i++)
		if (rg->rs[i] != rs && rs_is_elected(rg->rs[i]))
			return err_set(err, -EINVAL,
				       "resources %s and %s each elect their node: give them a group each",
				       rs->name, rg->rs[i]->name);
	if (rs && (rg_is_scalable(rg) || (rg_nodelist(rg) & rg->rgm->containers)))
		return err_set(err, -EINVAL,
			       "resource %s elects its node, so it needs a failover group without containers",
			       rs->name);
	return 0;
}

/* ---- the choice ---- */

static int compare_positions(const struct rg_node *a, const struct rg_node *b)
{
	if (a->major != b->major)
		return a->major > b->major ? 1 : -1;
	return (a->minor > b->minor) - (a->minor < b->minor);
}

nodeset election_nodes(const struct rgm_rg *rg, enum answer_kind answer)
{
	nodeset nodes = 0;

	FOR_EACH_NODE(id, rg_nodelist(rg) & rgm_up_nodes(rg->rgm))
		nodes |= rg->all.on[id].answer == answer ? node_bit(id) : 0;
	return nodes;
}

bool election_takes_any_answer(const struct rgm_rs *rs)
{
	return rs->rg->all.forced || strieq(rs_prop(rs, "Election_needs") ?: "", "ANY_ANSWER");
}

nodeset election_candidates(const struct rgm_rg *rg)
{
	nodeset nodes = election_nodes(rg, ANSWER_GIVEN);

	FOR_EACH_NODE(id, election_nodes(rg, ANSWER_REFUSED))
		nodes |= rg->all.on[id].major ? node_bit(id) : 0;
	return nodes;
}

static struct position position_of(const struct rgm_rg *rg, uint32_t id)
{
	return (struct position){ rg->all.on[id].major, rg->all.on[id].minor };
}

static bool holder_has_answered(const struct rgm_rg *rg, const struct replica_record *record)
{
	return record->holder && nodeset_has(election_nodes(rg, ANSWER_GIVEN), record->holder);
}

/* Only the holder has written a major position above the one that it was elected with. */
bool election_holder_lost_log(const struct rgm_rs *rs, const struct replica_record *record)
{
	const struct rgm_rg *rg = rs->rg;

	if (!holder_has_answered(rg, record) || rg->rgm->is_forecast)
		return false;
	FOR_EACH_NODE(id, election_candidates(rg))
		if (rg->all.on[id].major > record->position.major &&
		    compare_positions(&rg->all.on[id], &rg->all.on[record->holder]) > 0)
			return true;
	return position_falls_short(position_of(rg, record->holder), record->position) ||
	       position_falls_short(position_of(rg, record->holder), record_floor(rs, record));
}

/* The nodes whose answers count, and are not ahead of this one. */
static nodeset not_ahead_of(const struct rgm_rs *rs, const struct replica_record *record, uint32_t id)
{
	const struct rgm_rg *rg = rs->rg;
	nodeset nodes = 0;

	FOR_EACH_NODE(other, election_nodes(rg, ANSWER_GIVEN))
		nodes |= compare_positions(&rg->all.on[other], &rg->all.on[id]) <= 0 ? node_bit(other) : 0;
	return election_holder_lost_log(rs, record) ? nodes & ~node_bit(record->holder) : nodes;
}

/* A node that is further ahead may only have commits that nobody has acknowledged. */
bool election_is_safe(const struct rgm_rs *rs, const struct replica_record *record, uint32_t id)
{
	const struct rgm_rg *rg = rs->rg;

	if (!nodeset_has(rg->all.forced ? election_candidates(rg) : election_nodes(rg, ANSWER_GIVEN), id))
		return false;
	return election_takes_any_answer(rs) ||
	       (!position_falls_short(position_of(rg, id), record_floor(rs, record)) &&
		record_is_covered(record, not_ahead_of(rs, record, id), rg_nodelist(rg)));
}

/* The group would not stay there. */
static bool is_last_resort(const struct rgm_rg *rg, const struct replica_record *record, uint32_t id)
{
	return (rg->rgm->node[id].cut_off && rg_needs_network(rg)) || rg->all.on[id].gave_over > record->at;
}

static bool is_kept_free(const struct rgm_rg *rg, uint32_t id)
{
	return rg->rgm->node[id].standby || rg->all.on[id].held_until > rg->rgm->now_ms;
}

static bool is_switched_to(const struct rgm_rg *rg, uint32_t id)
{
	return rg->all.intent == INTENT_SWITCH && nodeset_has(rg->all.intent_nodes, id);
}

static bool has_obstacle(const struct rgm_rg *rg, uint32_t id)
{
	_cleanup_free_ char *obstacle = rg_replica_obstacle(rg, id);

	return obstacle;
}

static bool is_better(const struct rgm_rg *rg, const struct replica_record *record, uint32_t a, uint32_t b)
{
	int r = is_switched_to(rg, a) - is_switched_to(rg, b);

	r = r ?: is_last_resort(rg, record, b) - is_last_resort(rg, record, a);
	r = r ?: is_kept_free(rg, b) - is_kept_free(rg, a);
	if (!r &&
	    !election_takes_any_answer(rg_elected_resource(rg))) /* both have every acknowledged commit */
		r = has_obstacle(rg, b) - has_obstacle(rg, a) ?: node_impairment_weight(rg->rgm, b) - node_impairment_weight(rg->rgm, a)
 ?: site_count(rg->rgm, a, rg_home(rg)) - site_count(rg->rgm, b, rg_home(rg))
			    ?: node_awaits_roll(rg->rgm, b) - node_awaits_roll(rg->rgm, a);
	r = r ?: compare_positions(&rg->all.on[a], &rg->all.on[b]);
	r = r ?: (rg->all.on[a].answer == ANSWER_GIVEN) - (rg->all.on[b].answer == ANSWER_GIVEN);
	r = r ?: (a == record->holder) - (b == record->holder); /* it may have what its log does not carry */
	return r ? r > 0 : rg_is_preferred(rg->rgm, rg, a, b);
}

static bool may_start(const struct rgm_rg *rg, uint32_t id)
{
	char why[WHY_NOT_SIZE];

	if (!rs_enabled(rg_elected_resource(rg), id))
		return false;
	if (is_switched_to(rg, id) && nodeset_has(rg_want(rg->rgm, rg), id))
		return true;
	return rg_recovers(rg) && nodeset_has(rg_nodelist(rg), id) && !rg_why_not(rg->rgm, rg, id, why);
}

static uint32_t best_choice(const struct rgm_rs *rs, const struct replica_record *record)
{
	const struct rgm_rg *rg = rs->rg;
	uint32_t best = 0;

	for (size_t i = 0; i < rg->node_count; i++) {
		uint32_t id = rg->nodelist[i];

		if (election_is_safe(rs, record, id) && may_start(rg, id) &&
		    (!best || is_better(rg, record, id, best)))
			best = id;
	}
	return best;
}

/* ---- the president ---- */

static void wake_at(struct rg_action *a, int64_t at_ms)
{
	a->wake_ms = a->wake_ms ? MIN(a->wake_ms, at_ms) : at_ms;
}

static int64_t next_question_ms(const struct rg_node *on)
{
	return on->asked_ms + (FIRST_PAUSE_MS << MIN(on->refusals, (int64_t)PAUSE_DOUBLINGS));
}

/* Nodes without a position whose instance is still starting. */
static nodeset starting_nodes(const struct rgm_rg *rg)
{
	nodeset nodes = 0;

	for (size_t i = 0; i < rg->link_count; i++)
		if (rg->links[i].target && rg->links[i].kind == LINK_POSITIVE)
			nodes |= rg_nodes_in(rg->links[i].target, IN(RG_PENDING_ONLINE));
	return nodes & election_nodes(rg, ANSWER_REFUSED);
}

static nodeset nodes_to_ask(const struct rgm_rg *rg, struct rg_action *a)
{
	nodeset nodes = 0;

	FOR_EACH_NODE(id, election_nodes(rg, ANSWER_NONE) | election_nodes(rg, ANSWER_REFUSED)) {
		const struct rg_node *on = &rg->all.on[id];

		if (on->asked || rg_unprepared(rg, id))
			continue;
		if (on->answer == ANSWER_NONE || next_question_ms(on) <= rg->rgm->now_ms)
			nodes |= node_bit(id);
		else
			wake_at(a, next_question_ms(on));
	}
	return nodes;
}

static uint32_t wait_because(struct rg_action *a, const char *why)
{
	a->what = ACTION_WAIT;
	text_printf(a->why, sizeof a->why, "%s", why);
	return 0;
}

/* Until when the election waits for silent nodes, although it has a choice.  If that rests on the answer of
 * the holder, a member may still show that the holder has lost log. */
static int64_t end_of_patience(const struct rgm_rs *rs, const struct replica_record *record, uint32_t best,
			       nodeset silent)
{
	const struct rgm_rg *rg = rs->rg;
	bool needs_witness =
		best && (silent & record->members) && !election_takes_any_answer(rs) &&
		holder_has_answered(rg, record) &&
		!record_is_covered(record, not_ahead_of(rs, record, best) & ~node_bit(record->holder),
				   rg_nodelist(rg));

	return needs_witness ? rg->all.on[record->holder].asked_ms + WITNESS_MS
			     : rg->all.election_ms + PATIENCE_MS;
}

static uint32_t count_answers(const struct rgm_rs *rs, const struct replica_record *record,
			      struct rg_action *a, struct buf *stuck)
{
	const struct rgm_rg *rg = rs->rg;
	nodeset silent = election_nodes(rg, ANSWER_NONE) | starting_nodes(rg);
	uint32_t best = best_choice(rs, record);
	int64_t patient_until = end_of_patience(rs, record, best, silent), now_ms = rg->rgm->now_ms;

	/* The node that an administrator has named gets all the time that its method has. */
	if (silent & (rg->all.intent == INTENT_SWITCH ? rg->all.intent_nodes : 0))
		best = 0;
	if (best && (!silent || now_ms >= patient_until || is_switched_to(rg, best))) {
		if (now_ms < rg->president.commit_after_ms) {
			wake_at(a, rg->president.commit_after_ms);
			buf_puts(stuck, "a member cannot store the record of the election; its log says why");
			return 0;
		}
		a->what = ACTION_CHOOSE;
		a->node = best;
		return 0;
	}
	if ((a->nodes = nodes_to_ask(rg, a))) {
		a->what = ACTION_ASK;
		return 0;
	}
	if (best)
		wake_at(a, patient_until);
	if (silent)
		return wait_because(a, "an election waits for the positions of the nodes");
	election_tell_missing(rs, stuck);
	return 0;
}

/* A power cut of all nodes takes back a record that is on no disk.  A node that had answered in the term
 * after it would then follow no primary (rule 5). */
static bool may_lose_term(const struct rgm_rg *rg, const struct replica_record *record)
{
	return rg->president.stored_term != record->term && rg->rgm->ccr &&
	       !ccr_is_stored(rg->rgm->ccr, record->serial);
}

uint32_t election_next(const struct rgm_rs *rs, struct rg_action *a, struct buf *stuck)
{
	const struct rgm_rg *rg = rs->rg;
	const struct replica_record record = record_of(rs);
	bool decided = rg->all.term && record.term == rg->all.term;

	if (rg->president.election_tx[0] || (decided && !rg->rgm->presiding))
		return wait_because(a, "the members store the result of the election");
	if (decided && rg->president.stored_term == record.term && may_start(rg, record.holder) &&
	    nodeset_has(record.forced == record.term ? election_candidates(rg)
						     : election_nodes(rg, ANSWER_GIVEN),
			record.holder))
		return record.holder;
	if (rg->all.term && record.serial == rg->all.election_base)
		return count_answers(rs, &record, a, stuck);
	if (may_lose_term(rg, &record)) {
		wake_at(a, rg->rgm->now_ms + STORED_LOOK_MS);
		return wait_because(a, "the members store the result of the last election");
	}
	a->what = ACTION_ASK;
	return 0;
}

void election_commit(struct rgm_rg *rg, uint32_t winner, struct core_update *u)
{
	const struct rgm_rs *rs = rg_elected_resource(rg);
	const struct rg_node *on = &rg->all.on[winner];
	const struct replica_record old = record_of(rs);
	bool holder_counts = !election_holder_lost_log(rs, &old);
	struct replica_record record = record_handed_over(&old, winner, rg->all.forced, holder_counts);
	_cleanup_free_ char *what = xasprintf("elect %s for resource %s%s", rgm_node_name(rg->rgm, winner),
					      rs->name, rg->all.forced ? ", with an accepted loss" : "");

	record.term = rg->all.term;
	record.at = rg->rgm->now_ms;
	record.forced = rg->all.forced ? record.term : record.forced;
	record.position = (struct position){ on->major, on->minor };
	record.text = on->said;
	if (!old.term && level_has(rg->rgm->level, FEATURE_FLOOR))
		record.first_term = record.term;
	if (holder_has_answered(rg, &old) && holder_counts && !election_takes_any_answer(rs) &&
	    !old.is_skipped && level_has(rg->rgm->level, FEATURE_FLOOR)) {
		record.end_term = old.term;
		record.end = position_of(rg, old.holder);
	}
	text_printf(rg->president.election_tx, sizeof rg->president.election_tx,
		    TX_PREFIX "%u-%" PRId64 "-%" PRIu64, rg->rgm->self, record.at, ++rg->rgm->run_counter);
	rg->president.stored_term = record.term; /* counts only when election_tx is empty again */
	record_commit(rg->rgm, rs->name, rg->president.election_tx, what, record_to_table(&record), u);
}

void election_committed(struct rgm *rgm, const struct core_commit *commit)
{
	for (size_t g = 0; text_after(commit->tx, TX_PREFIX) && g < rgm->rg_count; g++) {
		struct rgm_rg *rg = rgm->rgs[g];

		if (!streq(rg->president.election_tx, commit->tx))
			continue;
		rg->president.election_tx[0] = '\0';
		if (commit->error)
			rg->president.stored_term = 0;
		if (commit->error && !commit->stale)
			rg->president.commit_after_ms = rgm->now_ms + RECORD_PAUSE_MS;
		rg_reconsider(rg);
	}
}

/* ---- every member ---- */

static void forget_answer(struct rg_node *on)
{
	on->answer = ANSWER_NONE;
	on->asked = on->major = on->minor = 0;
	on->asked_ms = on->refusals = 0;
	set_text(&on->said, NULL);
}

void election_forget_node(struct rgm_rg *rg, uint32_t id)
{
	forget_answer(&rg->all.on[id]);
	if (rg->all.elected == id)
		rg->all.elected = 0;
}

void election_forget(struct rgm_rg *rg)
{
	FOR_EACH_NODE(id, rg->rgm->known)
		forget_answer(&rg->all.on[id]);
	election_close(rg, 0);
}

void election_target_online(struct rgm_rg *target, uint32_t id)
{
	deps_index(target->rgm);
	for (size_t i = 0; i < target->linked_by_count; i++) {
		struct rgm_rg *rg = target->linked_by[i];

		if (!rg->all.term || rg->all.on[id].answer == ANSWER_GIVEN)
			continue;
		forget_answer(&rg->all.on[id]);
		rg_raise_version(rg);
		set_text(&rg->rgm->changed_group, NULL); /* this event has changed two */
	}
}

/* Without nodes, the decision opens a new election. */
void election_ask(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	const struct rgm_rs *rs = rg_elected_resource(rg);
	nodeset nodes = d->nodes;

	if (!rs)
		return;
	if (!nodes) {
		const struct replica_record record = record_of(rs);

		FOR_EACH_NODE(id, rg->rgm->known)
			forget_answer(&rg->all.on[id]);
		rg->all.forced &= record.term < rg->all.term;
		rg->all.term = record_next_term(&record);
		rg->all.election_base = record.serial;
		rg->all.election_ms = d->at;
		rg->all.elected = 0;
		nodes = rg_nodelist(rg) & ~rg_unprepared_nodes(rg);
		core_note(u, "notice", "resource %s: election for term %" PRIu64, rs->name, rg->all.term);
	}
	FOR_EACH_NODE(id, nodes & rgm_up_nodes(rgm)) {
		rg->all.on[id].asked = rg->all.ver;
		rg->all.on[id].asked_ms = d->at;
		if (id == rgm->self)
			exec_position(rgm, rs, rg->all.ver, u);
	}
}

void election_force(struct rgm *rgm, struct rgm_rg *rg, const struct rgm_decision *d, struct core_update *u)
{
	rg->all.forced = rg->all.term != 0;
}

void election_on_position(struct rgm *rgm, const struct message *message, struct core_update *u)
{
	const struct rgm_position *position = message_body(message);
	struct rgm_rg *rg = rg_find(rgm, position->rg);
	struct rg_node *on = rg ? &rg->all.on[message->from] : NULL;

	if (!on || !on->asked || on->asked != position->asked)
		return;
	on->asked = 0;
	on->answer = position->given ? ANSWER_GIVEN : ANSWER_REFUSED;
	on->refusals += !position->given;
	on->major = position->major;
	on->minor = position->minor;
	set_text(&on->said, position->text);
	rg_raise_version(rg);
}

/* The answers stay until the next election, for "explain". */
void election_close(struct rgm_rg *rg, uint32_t starts_on)
{
	const struct rgm_rs *rs = rg_elected_resource(rg);
	const struct replica_record record = rs ? record_of(rs) : (struct replica_record){ 0 };
	bool won = rg->all.term && record.term == rg->all.term && record.holder == starts_on;

	rg->all.elected = won ? starts_on : 0;
	rg->all.term = rg->all.election_base = 0;
	rg->all.election_ms = 0;
	rg->all.forced = false;
}

/* ---- this node ---- */

static bool read_number(const char **text, uint64_t *ret)
{
	size_t digits = strspn(*text, "0123456789");

	*ret = strtoull(*text, NULL, 10);
	*text += digits;
	if (!digits || *ret > INT64_MAX || !strchr(" \t\r\n", **text))
		return false;
	*text += strspn(*text, " \t");
	return true;
}

/* beginning: of the line, with the newline before it. */
static bool read_position(const char *output, const char *beginning, struct rgm_position *ret,
			  char text[POSITION_TEXT_MAX])
{
	const char *line = text_after(output, beginning + 1) ?: strstr(output, beginning);
	_cleanup_free_ char *rest = NULL;

	line = line ? text_after(line, beginning) ?: line : NULL;
	if (!line || !read_number(&line, &ret->major) || !read_number(&line, &ret->minor))
		return false;
	rest = strcspn(line, "\r\n") ? xstrndup(line, strcspn(line, "\r\n"))
				     : xasprintf("%" PRIu64 " %" PRIu64, ret->major, ret->minor);
	plain_copy(text, POSITION_TEXT_MAX, rest);
	return true;
}

void election_ran(const struct rgm *rgm, const char *rg, uint64_t asked, const struct method_result *result,
		  const char *failure, struct core_update *u)
{
	char text[POSITION_TEXT_MAX];
	struct rgm_position position = { .rg = rg, .asked = asked, .text = text };
	bool ok = result_exit(result) == 0 && !result->timed_out;

	position.given = ok && read_position(result->output, "\n" POSITION_LINE, &position, text);
	if (ok && !position.given && read_position(result->output, "\n" PARTIAL_LINE, &position, text)) {
		if (!level_has(rgm->level, FEATURE_FLOOR))
			position.major = position.minor = 0;
	} else if (!position.given) {
		position.major = position.minor = 0;
		plain_copy(text, sizeof text,
			   ok ? "its method Position printed no line \"" POSITION_LINE "MAJOR MINOR\""
			   : result->timed_out ? "its method Position timed out"
			   : *failure	       ? failure
					       : "its method Position failed");
	}
	u_send(u, RGM_POSITION, &position);
}
