/* Rule 6: a node that has lost data must know it.  Compares the data with the memory, and keeps that up to
 * date. */
#include "databases/core/private.h"

void data_remember(struct keeper *k, struct memory memory, duty *next)
{
	memory.unchecked = k->data.unchecked;
	ORDER(k, next, DO_SAVE_MEMORY, .memory = memory);
}

void data_set_state(struct keeper *k, int state, duty *next)
{
	struct memory memory = k->facts.memory;

	memory.state = state;
	memory.progress = 0;
	memory.was_complete = false;
	data_remember(k, memory, next);
}

static void stands(struct keeper *k, enum standing standing, const char *why)
{
	if (why)
		(void)err_set(&k->err, -ENODATA, "%s %s", k->setup.data_dir, why);
	k->data.standing = standing;
	k->data.flaw = k->err;
}

/* An older memory only notices less, so a failure to save it does not count. */
static void stands_complete(struct keeper *k)
{
	k->data.standing = STANDING_COMPLETE;
	k->data.flaw.code = k->err.code = 0;
}

static void find_standing(struct keeper *k)
{
	const struct data_facts *facts = &k->data.facts;
	struct memory memory = k->facts.memory;
	bool is_stale = memory.progress != facts->progress || memory.unchecked != k->data.unchecked;

	memory.progress = facts->progress;
	if (k->err.code)
		stands(k, STANDING_UNREADABLE, NULL);
	else if (!facts->exists)
		stands(k, STANDING_EMPTY, "is empty");
	else if (!*memory.identity || (*facts->identity && !streq(facts->identity, memory.identity)))
		stands(k, STANDING_UNKNOWN, "has data that this resource does not know");
	else if (memory.state == DATA_BROKEN || !*facts->identity)
		stands(k, STANDING_BROKEN, "needs a new copy");
	else if (memory.state == DATA_BEHIND)
		stands(k, STANDING_BEHIND, "has not caught up with a primary");
	else if (is_stale)
		data_remember(k, memory, stands_complete);
	else
		stands_complete(k);
}

static void compare_with_memory(struct keeper *k)
{
	const struct data_facts *facts = &k->event->data;
	const struct memory *memory = &k->facts.memory;
	bool are_ours = streq(facts->identity, memory->identity) && !facts->is_backup;

	k->data.facts = *facts;
	if (k->err.code) {
		stands(k, STANDING_UNREADABLE, NULL);
	} else if (memory->state == DATA_COMPLETE && (!are_ours || facts->progress < memory->progress)) {
		keeper_note(k, NOTE_WARNING, "the data in %s are gone, or were replaced by older ones",
			    k->setup.data_dir);
		data_set_state(k, DATA_BEHIND, find_standing);
	} else if (memory->was_complete && !has_job(k) && are_ours && facts->progress == memory->progress) {
		keeper_note(k, NOTE_NOTICE, "the copy has not ended, so the old data stay in use");
		data_set_state(k, DATA_COMPLETE, find_standing);
	} else {
		find_standing(k);
	}
}

void data_judge(struct keeper *k)
{
	ORDER(k, compare_with_memory, DO_INSPECT);
}

static void judge_again(struct keeper *k)
{
	if (!k->err.code)
		data_judge(k);
}

static void accept_loss(struct keeper *k)
{
	if (k->data.standing == STANDING_BEHIND && k->role.record.began_with_loss &&
	    k->setup.traits.asks_for_position)
		data_count_as_complete(k);
}

void data_count_as_complete(struct keeper *k)
{
	data_set_state(k, DATA_COMPLETE, judge_again);
}

void data_judge_winner(struct keeper *k)
{
	keeper_chain(k, data_judge, accept_loss);
}

const char *data_copy_name(const struct keeper *k)
{
	if (k->data.standing >= STANDING_BEHIND)
		return k->facts.memory.identity;
	return k->data.standing == STANDING_EMPTY || k->data.standing == STANDING_BROKEN ? COPY_NONE
											 : COPY_UNKNOWN;
}
