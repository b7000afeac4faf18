/* The jobs that make and repair the data.  No server runs meanwhile. */
#include "databases/core/private.h"

/* ---- the beginning ---- */

/* After a failed rewind a copy follows at once. */
static void fail_job(struct keeper *k, const struct err *why)
{
	k->trouble = *why;
	keeper_note(k, NOTE_ERROR, "%s", why->text);
	k->job.after_ms = k->job.wanted == KEEPER_REWINDING ? 0 : k->now_ms + JOB_PAUSE_MS;
	k->chores_ms = 0;
}

static void begun(struct keeper *k)
{
	if (k->err.code) {
		fail_job(k, &k->err);
		return;
	}
	keeper_enter(k, k->job.wanted);
	keeper_note(k, NOTE_NOTICE, "%s", keeper_states[k->state].meaning);
	k->answer = (struct log_position){ 0 };
	k->job.percent = -1;
	k->job.term = k->role.term;
	k->job.after_ms = k->now_ms + JOB_PAUSE_MS;
	k->server.failed_starts = 0;
	if (k->state == KEEPER_COPYING)
		k->replica.recopy_ms = 0;
}

static void launch(struct keeper *k)
{
	if (k->err.code)
		fail_job(k, &k->err);
	else
		ORDER(k, begun, DO_BEGIN_JOB, .job = keeper_states[k->job.wanted].job,
		      .node = replica_upstream(k), .compared = &k->replica.compared);
}

/* If the peer dies during the copy, the old data are all that this site has. */
static bool keeps_old_data(const struct keeper *k)
{
	return k->job.wanted == KEEPER_COPYING && k->setup.traits.copies_beside &&
	       replica_upstream(k) == PEER && is_complete(k) && !k->replica.recopy_ms;
}

/* Invariant 4. */
static void mark_broken(struct keeper *k)
{
	struct memory memory = keeps_old_data(k) ? k->facts.memory : (struct memory){ 0 };

	memory.state = DATA_BROKEN;
	memory.was_complete = keeps_old_data(k);
	memcpy(memory.identity, k->replica.compared.identity, sizeof memory.identity);
	k->data.standing = MIN(k->data.standing, (enum standing)STANDING_BROKEN);
	data_remember(k, memory, launch);
}

static void prepare(struct keeper *k)
{
	if (k->job.wanted == KEEPER_CREATING && k->data.standing == STANDING_EMPTY)
		data_remember(k, (struct memory){ DATA_BROKEN, .creating = true }, launch);
	else if (keeper_states[k->job.wanted].job < JOB_REWIND)
		launch(k);
	else if (keeps_old_data(k))
		keeper_chain(k, data_judge, mark_broken); /* the stop may have raised their progress */
	else
		mark_broken(k);
}

void job_begin(struct keeper *k, enum keeper_state state)
{
	k->job.wanted = state;
	keeper_chain(k, server_shut_down, prepare);
}

/* ---- the end ---- */

static void ended(struct keeper *k)
{
	keeper_enter(k, KEEPER_STOPPED);
	k->chores_ms = 0;
}

void job_end(struct keeper *k)
{
	if (has_job(k))
		ORDER(k, ended, DO_END_JOB);
}

static void remembered(struct keeper *k)
{
	keeper_note_trouble(k);
	if (!k->err.code)
		k->replica.copied_in = k->job.wanted == KEEPER_CREATING ? 0 : k->job.term;
	k->replica.try_ms = 0;
	keeper_hurry(k);
}

static void remember_new_data(struct keeper *k)
{
	struct memory memory = { .state = k->job.wanted == KEEPER_CREATING ? DATA_COMPLETE : DATA_BEHIND,
				 .major_offset = INT32_MIN }; /* the first promotion sets it */

	memcpy(memory.identity, k->event->data.identity, sizeof memory.identity);
	k->data.unchecked = false;
	if (k->err.code)
		remembered(k);
	else
		data_remember(k, memory, remembered);
}

static void succeed(struct keeper *k)
{
	k->trouble.code = 0;
	k->job.after_ms = 0;
	k->job.failures = 0;
	if (k->job.wanted != KEEPER_SAVING_LOG)
		ORDER(k, remember_new_data, DO_INSPECT);
	else
		job_begin(k, k->replica.compared.fit == FIT_DIVERGED && is_complete(k) ? KEEPER_REWINDING
										       : KEEPER_COPYING);
}

static void watched(struct keeper *k)
{
	if (k->err.code) {
		k->job.failure = k->err;
		k->job.failures++;
		fail_job(k, &k->err);
		job_end(k);
	} else if (!k->event->job.runs) {
		keeper_chain(k, job_end, succeed);
	} else if (k->done.node) {
		k->job.percent = k->event->job.percent;
	}
}

void job_watch(struct keeper *k)
{
	bool wants_percent = k->state == KEEPER_COPYING && !keeper_hurries(k, k->now_ms);

	if (k->state != KEEPER_CREATING && (!replica_upstream(k) || k->role.term != k->job.term))
		job_end(k);
	else
		ORDER(k, watched, DO_WATCH_JOB, .node = wants_percent ? replica_upstream(k) : 0);
}
