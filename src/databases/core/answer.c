/* The answer of this node in an election. */
#include "databases/core/private.h"

#define YIELD_MS 400 /* a node with writes of its own waits so long for the answers of the others */
#define LOOK_MS	 10

bool keeper_is_first(const struct keeper *k)
{
	return !k->role.record.term && k->view.first == k->setup.self;
}

void answer_promise(struct keeper *k)
{
	k->promised = k->role.term;
	k->answer = (struct log_position){ 0 };
	if (k->state == KEEPER_CREATING || (has_job(k) && replica_upstream(k) == PEER))
		(void)err_set(&k->err, -EBUSY, "the database is being created");
	else
		job_end(k);
}

static void say_position(struct keeper *k, bool yields)
{
	k->err.code = 0;
	text_printf(k->agenda.answer, sizeof k->agenda.answer, "position: %" PRIu64 " %" PRIu64 " %s%s",
		    k->answer.major, k->answer.minor - yields, k->answer.text,
		    k->answer.differs ? ", and writes of its own" : "");
}

/* ---- a node with writes of its own should lose a tie ---- */

static bool member_is_as_far(const struct keeper *k)
{
	FOR_EACH_NODE(id, k->role.record.set.members & ~node_bit(k->setup.self))
		if (k->role.answers[id].major == k->answer.major &&
		    k->role.answers[id].minor >= k->answer.minor)
			return true;
	return false;
}

static duty look_at_answers;

/* A node that is not behind this member is not behind this node either, so rule 3 holds whatever this node
 * answers.  But the answer of the holder is enough by itself, and must be exact. */
static void consider_yielding(struct keeper *k)
{
	const struct record_view *record = &k->role.record;

	keeper_take_view(k);
	if (k->err.code || k->role.term != k->promised || record->set.acks != 1 || record->has_strangers ||
	    record->holder == k->setup.self)
		say_position(k, false);
	else if (member_is_as_far(k) || k->now_ms >= k->agenda.patient_until_ms)
		say_position(k, member_is_as_far(k));
	else
		ORDER(k, look_at_answers, DO_SLEEP, .end_ms = k->now_ms + LOOK_MS);
}

static void look_at_answers(struct keeper *k)
{
	ORDER(k, consider_yielding, DO_LOOK_AT_ROLE);
}

/* ---- the position ---- */

static void take_position(struct keeper *k)
{
	if (k->err.code)
		return;
	k->answer = k->event->position;
	k->agenda.patient_until_ms = k->now_ms + YIELD_MS;
	if (k->answer.differs && k->answer.minor)
		look_at_answers(k);
	else
		say_position(k, false);
}

static void say_partial_position(struct keeper *k)
{
	const struct log_position *has = &k->event->position;

	if (k->err.code)
		k->err = k->data.flaw;
	else
		text_printf(k->agenda.answer, sizeof k->agenda.answer,
			    "at least: %" PRIu64 " %" PRIu64 " %s, but it has not caught up with a primary",
			    has->major, has->minor, has->text);
}

/* Rule 13.  A server that has finished its start has consistent data, so a person may choose them. */
static bool is_witness(const struct keeper *k)
{
	return k->data.standing == STANDING_BEHIND && k->setup.traits.asks_for_position && k->facts.server &&
	       k->role.record.term;
}

/* The first election needs an answer of each node.  But an empty node must not win it. */
static bool may_answer_empty(const struct keeper *k)
{
	return !k->role.record.term && ((k->view.has_first && !keeper_is_first(k)) || k->role.with_data);
}

void answer_with_position(struct keeper *k)
{
	if (streq(data_copy_name(k), COPY_NONE) && may_answer_empty(k))
		text_printf(k->agenda.answer, sizeof k->agenda.answer, "position: 0 0 none (no data yet)");
	else if (is_complete(k))
		ORDER(k, take_position, DO_READ_POSITION);
	else if (is_witness(k))
		ORDER(k, say_partial_position, DO_READ_POSITION);
	else
		k->err = k->data.flaw; /* rule 6 */
}
