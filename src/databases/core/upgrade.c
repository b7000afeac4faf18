/* The part of a node in a major upgrade.  The keeper derives its next step from the property Upgrade and from
 * the two data directories, so it needs no record of its own after a power cut. */
#include "databases/core/private.h"

const char *upgrade_doing(const struct keeper *k)
{
	static const char *const texts[UPGRADE_STEP_DONE + 1] = {
		[UPGRADE_STEP_STOPPING] = "Replaying the last WAL of the old version",
		[UPGRADE_STEP_STOPPED] = "Stopped for the upgrade",
		[UPGRADE_STEP_CONVERTING] = "Converting the data",
		[UPGRADE_STEP_CONVERTED] = "The data are converted, and wait for the switch",
		[UPGRADE_STEP_WAITING] = "Its data are of another version; waiting for a primary",
		[UPGRADE_STEP_WORKING] = "Replacing the data of the other version",
		[UPGRADE_STEP_FAILED] = "The upgrade has failed here",
	};

	return texts[k->upgrade.step];
}

static void reach(struct keeper *k, enum upgrade_step step)
{
	if (step != k->upgrade.step)
		keeper_hurry(k);
	if (step == UPGRADE_STEP_DONE || step == UPGRADE_STEP_WAITING)
		k->upgrade.failure.code = 0;
	k->upgrade.step = step;
}

static void fail_step(struct keeper *k)
{
	keeper_note(k, NOTE_ERROR, "%s", k->err.text);
	k->upgrade.failure = k->err;
	k->upgrade.after_ms = k->now_ms + JOB_PAUSE_MS;
	reach(k, UPGRADE_STEP_FAILED);
}

/* ---- the two data directories ---- */

static void take_copies(struct keeper *k)
{
	k->upgrade.data = k->event->copies.data;
	k->upgrade.spare = k->event->copies.spare;
}

static void inspect_copies(struct keeper *k)
{
	ORDER(k, take_copies, DO_INSPECT_COPIES);
}

static void check_data(struct keeper *k)
{
	(void)upgrade_check_copy(&k->view.upgrade, k->upgrade.data.version, k->upgrade.data.disabled,
				 &k->err);
}

void upgrade_admit_data(struct keeper *k)
{
	if (k->view.upgrade.phase)
		keeper_chain(k, inspect_copies, check_data);
}

/* It has all commits of the old version, and no server has changed it since. */
static bool is_final_old_copy(const struct keeper *k, const struct copy_facts *copy)
{
	const struct major_upgrade *u = &k->view.upgrade;

	return copy->version == u->from && streq(copy->identity, u->identity) && copy->checkpoint == u->end;
}

static bool keeps_old_copy(const struct keeper *k)
{
	return upgrade_may_go_back(&k->view.upgrade) && k->view.upgrade_kept == k->setup.self;
}

bool upgrade_has_old_copy(const struct keeper *k)
{
	return keeps_old_copy(k) &&
	       (is_final_old_copy(k, &k->upgrade.data) || is_final_old_copy(k, &k->upgrade.spare));
}

/* ---- the spare data take the place of the others ----
 *
 * Complete data get their memory first: after a crash in between, the same step comes again.  Others get it
 * last, so that the memory of an old copy stays true as long as that is in place. */

static void remember_spare(struct keeper *k, int state, duty *next)
{
	const char *identity =
		*k->upgrade.spare.identity ? k->upgrade.spare.identity : k->replica.compared.identity;
	struct memory memory = { .state = state,
				 .major_offset = k->facts.memory.major_offset,
				 .promotion = k->facts.memory.promotion };

	memcpy(memory.identity, identity, sizeof memory.identity);
	k->data.unchecked = false;
	data_remember(k, memory, next);
}

static void spare_is_in_place(struct keeper *k)
{
	if (k->err.code) {
		fail_step(k);
		return;
	}
	keeper_note(k, NOTE_NOTICE, "the data of version %" PRId64 " are in place", k->upgrade.spare.version);
	k->answer = (struct log_position){ 0 };
	k->trouble.code = k->upgrade.failure.code = 0;
	k->server.failed_starts = 0;
	k->chores_ms = k->server.start_after_ms = k->replica.try_ms = k->replica.copied_in = 0;
	reach(k, k->facts.memory.state == DATA_BROKEN ? UPGRADE_STEP_WORKING : UPGRADE_STEP_DONE);
}

static void swap_complete_spare(struct keeper *k)
{
	if (k->err.code)
		fail_step(k);
	else
		ORDER(k, spare_is_in_place, DO_SWAP_COPIES);
}

static void remember_made_spare(struct keeper *k)
{
	if (k->err.code)
		fail_step(k);
	else
		remember_spare(k, k->upgrade.job == UPGRADE_SEED ? DATA_BEHIND : DATA_BROKEN,
			       spare_is_in_place);
}

static void swap_made_spare(struct keeper *k)
{
	ORDER(k, remember_made_spare, DO_SWAP_COPIES);
}

/* ---- jobs ---- */

static void begun(struct keeper *k)
{
	if (k->err.code) {
		fail_step(k);
		return;
	}
	keeper_enter(k, KEEPER_UPGRADING);
	reach(k, k->upgrade.job == UPGRADE_CONVERT ? UPGRADE_STEP_CONVERTING : UPGRADE_STEP_WORKING);
}

static void begin_job(struct keeper *k, enum upgrade_job job)
{
	k->upgrade.job = job;
	ORDER(k, begun, DO_BEGIN_JOB, .job = JOB_UPGRADE, .upgrade_job = job, .node = replica_upstream(k));
}

static void job_succeeded(struct keeper *k)
{
	if (k->upgrade.job == UPGRADE_SEED || k->upgrade.job == UPGRADE_VACATE)
		keeper_chain(k, inspect_copies, swap_made_spare);
	else
		reach(k, k->upgrade.job == UPGRADE_CONVERT ? UPGRADE_STEP_CONVERTED : UPGRADE_STEP_DONE);
}

static void watched(struct keeper *k)
{
	if (!k->err.code && k->event->job.runs)
		return;
	k->upgrade.failure.code = 0;
	if (k->err.code && k->upgrade.job == UPGRADE_SEED) {
		keeper_note(k, NOTE_WARNING, "this replica needs a whole copy: %s", k->err.text);
		k->upgrade.seed_failed = true;
	} else if (k->err.code) {
		fail_step(k);
	}
	keeper_chain(k, job_end, k->err.code ? NULL : job_succeeded);
}

/* ---- before the switch ---- */

static void convert(struct keeper *k)
{
	if (k->upgrade.failure.code || k->upgrade.end)
		return;
	if (k->state != KEEPER_STOPPED || !k->upgrade.data.shut_down) {
		(void)err_set(&k->err, -EIO, "its server has not stopped cleanly as the primary");
		fail_step(k);
		return;
	}
	k->upgrade.end = k->upgrade.data.checkpoint;
	begin_job(k, UPGRADE_CONVERT);
}

static void note_end(struct keeper *k)
{
	take_copies(k);
	k->upgrade.end = k->upgrade.data.checkpoint;
	reach(k, UPGRADE_STEP_STOPPED);
}

static void read_end(struct keeper *k)
{
	ORDER(k, note_end, DO_INSPECT_COPIES);
}

static int64_t end_of_primary(const struct keeper *k)
{
	return k->view.reports[k->view.upgrade_node].upgrade_end;
}

static void stop_if_applied(struct keeper *k)
{
	if (k->err.code || k->event->upstream.applied <= (uint64_t)end_of_primary(k))
		reach(k, UPGRADE_STEP_STOPPING);
	else
		keeper_chain(k, server_shut_down, read_end);
}

/* A server that is stopped does not apply the log that it has. */
static void stop_at_end(struct keeper *k)
{
	if (k->state == KEEPER_STOPPED)
		read_end(k);
	else if (has_job(k) || !end_of_primary(k))
		reach(k, UPGRADE_STEP_SERVING);
	else
		ORDER(k, stop_if_applied, DO_LOOK_UPSTREAM);
}

/* ---- after the switch, in either direction ---- */

/* The new primary begins with these data. */
static bool spare_is_complete(const struct keeper *k)
{
	const struct copy_facts *spare = &k->upgrade.spare;

	if (k->view.upgrade.phase == UPGRADE_BACK)
		return k->view.upgrade_kept == k->setup.self && is_final_old_copy(k, spare);
	return k->view.upgrade_node == k->setup.self && spare->version == k->view.upgrade.to &&
	       *spare->identity;
}

/* A node gives up its data only when a primary runs with the right ones. */
static void give_up_data(struct keeper *k)
{
	const struct major_upgrade *u = &k->view.upgrade;
	bool seeds = is_final_old_copy(k, &k->upgrade.data) && !k->upgrade.seed_failed;

	if (k->err.code || streq(k->event->compared.identity, u->identity) != (u->phase == UPGRADE_BACK)) {
		reach(k, UPGRADE_STEP_WAITING);
		return;
	}
	k->replica.compared = k->event->compared;
	begin_job(k, seeds ? UPGRADE_SEED : UPGRADE_VACATE);
}

static void replace_data(struct keeper *k)
{
	const char *identity = k->upgrade.data.identity;

	k->data.standing = STANDING_BROKEN;
	if (spare_is_complete(k)) {
		remember_spare(k, DATA_COMPLETE, swap_complete_spare);
	} else if (*identity && !streq(identity, k->facts.memory.identity) &&
		   !streq(identity, k->view.upgrade.identity)) {
		(void)err_set(&k->err, -EEXIST, "%s has another database; move it away", k->setup.data_dir);
		fail_step(k);
	} else if (replica_upstream(k)) {
		ORDER(k, give_up_data, DO_COMPARE, .node = replica_upstream(k));
	} else {
		reach(k, UPGRADE_STEP_WAITING);
	}
}

static void settle(struct keeper *k)
{
	const struct copy_facts *data = &k->upgrade.data;
	bool copy_needs_room =
		data->version && !*data->identity && k->upgrade.spare.version && !keeps_old_copy(k);

	if (k->upgrade.failure.code && k->now_ms < k->upgrade.after_ms)
		return;
	if (data->version && data->version != upgrade_version(&k->view.upgrade))
		keeper_chain(k, has_job(k) ? job_end : server_shut_down, replace_data);
	else if (k->state == KEEPER_STOPPED && (data->disabled || copy_needs_room))
		begin_job(k, data->disabled ? UPGRADE_ENABLE : UPGRADE_DROP);
	else
		reach(k, UPGRADE_STEP_DONE);
}

/* ---- each tick ---- */

static void take_step(struct keeper *k)
{
	take_copies(k);
	if (is_promoted(k)) {
		check_data(k);
		reach(k, k->err.code ? UPGRADE_STEP_SERVING : UPGRADE_STEP_DONE);
	} else if (k->state == KEEPER_UPGRADING) {
		ORDER(k, watched, DO_WATCH_JOB);
	} else if (k->view.upgrade.phase != UPGRADE_CONVERTING) {
		settle(k);
	} else if (k->view.upgrade_node == k->setup.self) {
		convert(k);
	} else {
		stop_at_end(k);
	}
}

static void begin_step(struct keeper *k)
{
	if (k->view.upgrade.phase)
		ORDER(k, take_step, DO_INSPECT_COPIES);
}

/* What the keeper has begun for one goal is of no use for the next. */
static void notice_new_goal(struct keeper *k)
{
	const struct major_upgrade *u = &k->view.upgrade;
	bool converts = u->phase == UPGRADE_CONVERTING;
	bool is_new = k->upgrade.began != u->began || k->upgrade.version != upgrade_version(u) ||
		      k->upgrade.converts != converts;

	if (is_new) {
		k->upgrade = (struct upgrade_state){ u->began, upgrade_version(u), converts };
		k->chores_ms = 0;
	}
	k->upgrade.phase = u->phase;
	keeper_chain(k, is_new && k->state == KEEPER_UPGRADING ? job_end : NULL, begin_step);
}

static void end_step(struct keeper *k)
{
	k->err.code = upgrade_doing(k) ? -EINPROGRESS : 0;
}

void upgrade_tend(struct keeper *k)
{
	keeper_chain(k, notice_new_goal, end_step);
}
