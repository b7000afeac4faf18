/* The part of a node in a major upgrade.  The command only changes the property Upgrade, and reads the value
 * upgrade_step.  The keeper derives its next step from that property and from the two data directories, so it
 * needs no record of its own after a power cut. */
#include <errno.h>
#include <inttypes.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/log.h"
#include "databases/shell/keeper.h"

#define STOP_MS	     60000
#define JOB_PAUSE_MS 3000

enum step { SERVING, STOPPING, STOPPED, CONVERTING, CONVERTED, WAITING, WORKING, FAILED, DONE };

static const struct {
	const char *name;
	const char *text; /* NULL: the keeper does its usual work */
} steps[] = {
	[SERVING] = { "serving" },
	[STOPPING] = { "stopping", "Applying the last log of the old version" },
	[STOPPED] = { "stopped", "Stopped for the upgrade" },
	[CONVERTING] = { "converting", "Converting the data" },
	[CONVERTED] = { "converted", "The data are converted, and wait for the switch" },
	[WAITING] = { "waiting", "Its data are of another version; waiting for a primary" },
	[WORKING] = { "working", "Replacing the data of the other version" },
	[FAILED] = { "failed", "The upgrade has failed here" },
	[DONE] = { "done" },
};

static struct copy_facts look_at_data(const struct instance *in)
{
	return in->db->upgrader->look(in, in->data_dir);
}

static struct copy_facts look_at_spare(const struct instance *in)
{
	_cleanup_free_ char *path = spare_path(in, "data");

	return in->db->upgrader->look(in, path);
}

static bool is_self(const struct keeper *k, const char *node)
{
	return instance_node(k->in, node) == k->in->self;
}

/* It has all commits of the old version, and no server has changed it since. */
static bool is_final_old_copy(const struct major_upgrade *u, const struct copy_facts *copy)
{
	return copy->version == u->from && streq(copy->identity, u->identity) && copy->checkpoint == u->end;
}

/* ---- jobs ---- */

static enum step fail(struct keeper *k)
{
	log_err("%s", k->upgrade.failure.text);
	k->upgrade.after_ms = monotonic_ms() + JOB_PAUSE_MS;
	return FAILED;
}

static enum step begin_job(struct keeper *k, enum upgrade_job job)
{
	pid_t pid;

	k->upgrade.job = job;
	pid = k->in->db->upgrader->begin_job(k->in, job, replica_primary(k), &k->upgrade.failure);
	if (pid < 0)
		return fail(k);
	k->job.kind = JOB_UPGRADE;
	k->job.pid = pid;
	return job == UPGRADE_CONVERT ? CONVERTING : WORKING;
}

/* Complete data get their memory first: after a crash in between, the same step comes again.  Others get it
 * last, so that the memory of an old copy stays true as long as that is in place. */
static enum step take_spare(struct keeper *k, int state)
{
	struct instance *in = k->in;
	const struct copy_facts spare = look_at_spare(in);
	struct memory memory = { .state = state,
				 .major_offset = in->memory.major_offset,
				 .promotion = in->memory.promotion };
	struct err *err = &k->upgrade.failure;

	text_printf(memory.identity, sizeof memory.identity, "%s",
		    *spare.identity ? spare.identity : k->replica.compared.identity);
	if (state == DATA_COMPLETE ? memory_save(in, &memory, err) < 0 || spare_swap(in, err) < 0
				   : spare_swap(in, err) < 0 || memory_save(in, &memory, err) < 0)
		return fail(k);
	log_notice("the data of version %" PRId64 " are in place", spare.version);
	k->answer = (struct log_position){ 0 };
	k->trouble.code = err->code = 0;
	k->failed_starts = 0;
	k->chores_ms = k->start_after_ms = k->replica.try_ms = k->replica.copied_in = 0;
	return state == DATA_BROKEN ? WORKING : DONE;
}

static enum step watch_job(struct keeper *k)
{
	enum upgrade_job job = k->upgrade.job;
	_cleanup_free_ char *why = NULL;
	int status = 0;

	if (waitpid(k->job.pid, &status, WNOHANG) == 0)
		return job == UPGRADE_CONVERT ? CONVERTING : WORKING;
	replica_end_job(k);
	k->upgrade.failure.code = 0;
	if (status == 0 && (job == UPGRADE_SEED || job == UPGRADE_VACATE))
		return take_spare(k, job == UPGRADE_SEED ? DATA_BEHIND : DATA_BROKEN);
	if (status == 0)
		return job == UPGRADE_CONVERT ? CONVERTED : DONE;
	why = server_last_error(k->in);
	if (job == UPGRADE_SEED) {
		log_warn("this replica needs a whole copy: %s", why);
		k->upgrade.seed_failed = true;
		return WORKING;
	}
	(void)err_set(&k->upgrade.failure, -EIO, "%s", why);
	return fail(k);
}

/* ---- before the switch ---- */

static enum step convert(struct keeper *k)
{
	const struct copy_facts data = look_at_data(k->in);

	if (k->upgrade.failure.code)
		return FAILED;
	if (k->upgrade.end)
		return CONVERTED;
	if (k->in->server || !data.shut_down) {
		(void)err_set(&k->upgrade.failure, -EIO, "its server has not stopped cleanly as the primary");
		return fail(k);
	}
	k->upgrade.end = data.checkpoint;
	return begin_job(k, UPGRADE_CONVERT);
}

/* A server that is stopped does not apply the log that it has. */
static enum step stop_at_end(struct keeper *k, const struct major_upgrade *u)
{
	uint64_t end = strtoull(node_value(k, instance_node(k->in, u->node), "upgrade_end"), NULL, 10);
	struct upstream look = { 0 };

	if (k->job.kind != JOB_NONE || (k->in->server && !end))
		return SERVING;
	if (k->in->server && (k->in->db->look_upstream(k->in, &look, NULL) < 0 || look.applied <= end))
		return STOPPING;
	keeper_stop_server(k, monotonic_ms() + STOP_MS);
	k->upgrade.end = look_at_data(k->in).checkpoint;
	return STOPPED;
}

/* ---- after the switch, in either direction ---- */

/* The new primary begins with these data. */
static bool spare_is_complete(const struct keeper *k, const struct major_upgrade *u)
{
	const struct copy_facts spare = look_at_spare(k->in);

	if (u->phase == UPGRADE_BACK)
		return is_self(k, u->kept) && is_final_old_copy(u, &spare);
	return is_self(k, u->node) && spare.version == u->to && *spare.identity;
}

static bool primary_has_right_data(struct keeper *k, const struct major_upgrade *u)
{
	struct comparison *compared = &k->replica.compared;

	return replica_primary(k) &&
	       k->in->db->compare(k->in, replica_primary(k), false, compared, NULL) == 0 &&
	       streq(compared->identity, u->identity) == (u->phase == UPGRADE_BACK);
}

/* A node gives up its data only when a primary runs with the right ones. */
static enum step replace_data(struct keeper *k, const struct major_upgrade *u, const struct copy_facts *data)
{
	bool seeds = is_final_old_copy(u, data) && !k->upgrade.seed_failed;

	replica_end_job(k);
	keeper_stop_server(k, monotonic_ms() + STOP_MS);
	k->standing = STANDING_BROKEN;
	if (spare_is_complete(k, u))
		return take_spare(k, DATA_COMPLETE);
	if (*data->identity && !streq(data->identity, k->in->memory.identity) &&
	    !streq(data->identity, u->identity)) {
		(void)err_set(&k->upgrade.failure, -EEXIST, "%s has another database; move it away",
			      k->in->data_dir);
		return fail(k);
	}
	if (!primary_has_right_data(k, u))
		return WAITING;
	return begin_job(k, seeds ? UPGRADE_SEED : UPGRADE_VACATE);
}

static enum step settle(struct keeper *k, const struct major_upgrade *u)
{
	const struct copy_facts data = look_at_data(k->in);

	if (k->upgrade.failure.code && k->now_ms < k->upgrade.after_ms)
		return FAILED;
	if (data.version && data.version != upgrade_version(u))
		return replace_data(k, u, &data);
	if (k->in->server || k->job.kind != JOB_NONE)
		return DONE;
	if (data.disabled)
		return begin_job(k, UPGRADE_ENABLE);
	/* The copy may need the room. */
	if (data.version && !*data.identity && look_at_spare(k->in).version &&
	    !upgrade_keeps_old_copy(k->in, u))
		return begin_job(k, UPGRADE_DROP);
	return DONE;
}

/* ---- the step of the keeper ---- */

static enum step take_step(struct keeper *k, const struct major_upgrade *u)
{
	if (k->primary.term)
		return upgrade_check_data(k->in, NULL) < 0 ? SERVING : DONE;
	if (k->job.kind == JOB_UPGRADE)
		return watch_job(k);
	if (u->phase != UPGRADE_CONVERTING)
		return settle(k, u);
	return is_self(k, u->node) ? convert(k) : stop_at_end(k, u);
}

static void set_value(const struct keeper *k, const char *name, const char *text)
{
	if (*text)
		ju_set_str(k->in->values, name, text);
	else
		(void)json_object_del(k->in->values, name);
}

static void set_number(const struct keeper *k, const char *name, int64_t number)
{
	_cleanup_free_ char *text = xasprintf("%" PRId64, number);

	set_value(k, name, number ? text : "");
}

static bool has_old_copy(const struct keeper *k, const struct major_upgrade *u)
{
	struct copy_facts data, spare;

	if (!upgrade_keeps_old_copy(k->in, u))
		return false;
	data = look_at_data(k->in);
	spare = look_at_spare(k->in);
	return is_final_old_copy(u, &data) || is_final_old_copy(u, &spare);
}

static void set_values(const struct keeper *k, const struct major_upgrade *u, enum step step)
{
	set_value(k, "upgrade", upgrade_phase_name(u->phase));
	set_value(k, "upgrade_step", u->phase ? steps[step].name : "");
	set_number(k, "upgrade_end", k->upgrade.end);
	set_number(k, "old_copy", has_old_copy(k, u) ? u->from : 0);
}

/* What the keeper has begun for one goal is of no use for the next. */
static void notice_new_goal(struct keeper *k, const struct major_upgrade *u)
{
	bool converts = u->phase == UPGRADE_CONVERTING;

	if (k->upgrade.began == u->began && k->upgrade.version == upgrade_version(u) &&
	    k->upgrade.converts == converts)
		return;
	if (k->job.kind == JOB_UPGRADE)
		replica_end_job(k);
	memset(&k->upgrade, 0, sizeof k->upgrade);
	k->upgrade.began = u->began;
	k->upgrade.version = upgrade_version(u);
	k->upgrade.converts = converts;
	k->chores_ms = 0;
}

bool upgrade_step(struct keeper *k)
{
	const struct major_upgrade u = upgrade_read(k->in);
	enum step step;

	notice_new_goal(k, &u);
	step = u.phase ? take_step(k, &u) : DONE;
	if (u.phase && !streq(ju_str(k->in->values, "upgrade_step", ""), steps[step].name))
		keeper_hurry(k);
	if (step == DONE || step == WAITING)
		k->upgrade.failure.code = 0;
	k->upgrade.doing = steps[step].text;
	k->upgrade.bars_takeover = step != DONE && !k->primary.term;
	set_values(k, &u, step);
	return k->upgrade.doing;
}
