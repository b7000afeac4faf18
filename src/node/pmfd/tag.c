/* Tags: commands that pmfd restarts when they die.  Each tag has a supervisor process (super.c), which knows its process tree.  This file
 * holds the state of the tags, and asks retry.c what to do after a death.
 *
 *                 STARTED         FAILED            DIED              ACTION_DONE 0   other        timer
 *   starting      -> running      gone (*)          -                 -               -            -
 *   running       -               -                 after_death       -               -            -
 *   waiting       -               -                 -                 -               -            -> starting
 *   action        -               -                 -                 -> starting     gone         -
 *
 * after_death: stopping -> gone; retries left -> starting or waiting; an action is defined -> action; else gone.
 * (*) If the first start fails, the caller gets an error and the tag is removed.  A later failure counts as a death.
 * "stopping" is a flag, not a state.  "pmfadm -s" sets it.  Then the tag goes to gone instead of starting.
 *
 * Invariants
 *  1. A tag is in pmf->tags from Start to gone.  After that only its own closing handles refer to it.
 *  2. Each user has at most one tag of a name.  Different users may have tags of the same name.
 *  3. A supervisor runs either the command or the action, so its events need no numbers. */
#include <errno.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/json.h"
#include "base/log.h"
#include "base/portable.h"
#include "node/pmfd/guard.h"
#include "node/pmfd/keep.h"
#include "node/pmfd/parking.h"
#include "node/pmfd/pmf.h"
#include "node/pmfd/stale_owner.h"
#include "node/pmfd/retry.h"
#include "node/pmfd/super.h"
#include "node/pmfd/tag.h"

const char *const tag_state_names[TAG_STATE_COUNT] = {
	[TAG_STARTING] = "starting", [TAG_RUNNING] = "running", [TAG_WAITING] = "waiting", [TAG_ACTION] = "action",
};

void tag_free(struct tag *tag)
{
	free(tag->name);
	free(tag->action);
	free(tag->cwd);
	free(tag->of);
	strlist_done(&tag->argv);
	strlist_done(&tag->env);
	strlist_done(&tag->shown_env);
	free(tag);
}

static void tag_handle_closed(uv_handle_t *handle)
{
	struct tag *tag = handle->data;

	if (--tag->handles == 0)
		tag_free(tag);
}

/* Remembers the death of a tag that a method started.  The fault monitor of the resource must learn of it, but may not be running now. */
static void remember_death(const struct tag *tag)
{
	json_t *dead;

	if (!tag->of || !tag->was_running || tag->stopping)
		return;
	if (!tag->pmf->dead)
		tag->pmf->dead = json_array();
	if (json_array_size(tag->pmf->dead) == PMF_DEAD_MAX)
		json_array_remove(tag->pmf->dead, 0);
	dead = tag_json(tag, 0);
	ju_set_str(dead, "of", tag->of);
	ju_set_str(dead, "state", "dead");
	ju_push(tag->pmf->dead, dead);
}

void forget_dead(struct pmf *pmf, const char *key, const char *value)
{
	for (size_t i = json_array_size(pmf->dead); i; i--)
		if (streq(ju_str(json_array_get(pmf->dead, i - 1), key, ""), value))
			json_array_remove(pmf->dead, i - 1);
}

void tag_gone(struct tag *tag)
{
	assert(!tag->gone);
	remember_death(tag);
	last_output_keep(tag);
	tag->gone = true;
	for (struct tag **p = &tag->pmf->tags; *p; p = &(*p)->next)
		if (*p == tag) {
			*p = tag->next;
			break;
		}
	tag->pmf->tag_count--;
	waiters_wake(tag, WAIT_DIED);
	waiters_wake(tag, WAIT_GONE);
	waiters_wake(tag, WAIT_WATCH);
	tree_leave(&tag->tree, tag->super_pid, tag->of);
	keep_remove(tag->id);
	(void)send(tag->ctl_fd, &(struct super_order) { .type = SUPER_GOODBYE }, sizeof(struct super_order), MSG_NOSIGNAL);
	uv_close((uv_handle_t *)&tag->ctl, tag_handle_closed);
	uv_close((uv_handle_t *)&tag->delay, tag_handle_closed);
	close(tag->ctl_fd);                     /* the supervisor exits now, or with the last process of the tag */
	stale_owner_changed(tag->pmf);
}

void tag_order(struct tag *tag, enum super_order_type type, int signal)
{
	struct super_order order = { .type = type, .signal = signal };

	if (send(tag->ctl_fd, &order, sizeof order, MSG_NOSIGNAL) < 0)
		log_err("cannot send an order to supervisor %d of tag %s: %s", (int)tag->super_pid, tag->name, strerror(errno));
}

/* There is no order for this, because the supervisor may be one of the last release.  A command that is just being started gets the signal
 * only from its supervisor. */
void tag_signal_all(struct tag *tag, int signal)
{
	assert(tag->stopping);
	if (tag->level != SUPER_ALL_LEVELS)
		tree_signal(&tag->tree, tag->super_pid, signal);
	if (tag->level == SUPER_ALL_LEVELS || tag->state == TAG_STARTING || signal == SIGKILL)
		tag_order(tag, SUPER_SIGNAL, signal);
}

void tag_keep(const struct tag *tag)
{
	json_t *notes = json_array();

	for (uint32_t i = 0; i < tag->retry.noted; i++)
		ju_push(notes, json_integer((json_int_t)tag->retry.notes_ms[i]));
	keep_write(tag->id, ju_pack("{s:s, s:s?, s:o, s:o, s:s?, s:i, s:I, s:I, s:s, s:i, s:s, s:b, s:b, s:I, s:i, s:i, s:o, s:i, s:i}",
				    "tag", tag->name, "of", tag->of, "argv", strings_json(&tag->argv), "env", strings_json(&tag->shown_env),
				    "action", tag->action, "level", tag->level, "owner", (json_int_t)tag->owner, "gid", (json_int_t)tag->gid,
				    "tree", tag->tree.name, "super", (int)tag->super_pid, "state", tag_state_names[tag->state],
				    "stopping", tag->stopping, "was_running", tag->was_running,
				    "started_ms", (json_int_t)tag->started_ms, "retries", tag->retry.retries,
				    "period", tag->retry.period_min, "notes", notes, "beyond", (int)tag->retry.beyond,
				    "delay_s", (int)tag->retry.delay_s));
}

void tag_start(struct tag *tag)
{
	tag->state = TAG_STARTING;
	tag_order(tag, SUPER_START, 0);
}

static void tag_delay_over(uv_timer_t *timer)
{
	tag_start(timer->data);
}

static void tag_give_up(struct tag *tag)
{
	log_err("tag %s failed too often (%u times) and is not restarted%s%s", tag->name,
		retry_count(&tag->retry, clock_ms(CLOCK_MONOTONIC)), tag->action ? "; running " : "", tag->action ? tag->action : "");
	if (!tag->action) {
		tag_gone(tag);
		return;
	}
	tag->state = TAG_ACTION;
	waiters_publish(tag, "action", 0);
	tag_order(tag, SUPER_ACTION, 0);
	tag_keep(tag);
}

static void tag_died(struct tag *tag, int status)
{
	uint64_t now = clock_ms(CLOCK_MONOTONIC);
	struct retry_update update;

	waiters_publish(tag, "died", status);
	waiters_wake(tag, WAIT_DIED);
	tag->pid = 0;
	if (tag->stopping) {
		tag_gone(tag);
		return;
	}
	retry_step(&tag->retry, now, now - tag->started_ms, &update);
	if (!update.restart) {
		tag_give_up(tag);
		return;
	}
	if (update.delay_ms == 0) {
		tag_start(tag);                 /* before the log message, because the log may be slow */
	} else {
		tag->state = TAG_WAITING;
		(void)uv_timer_start(&tag->delay, tag_delay_over, update.delay_ms, 0);  /* cannot fail */
	}
	tag_keep(tag);
	log_notice("tag %s died (%s %d) and is restarted in %u s", tag->name,
		   WIFSIGNALED(status) ? "signal" : "exit status",
		   WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status), (unsigned)(update.delay_ms / 1000));
}

static void tag_started(struct tag *tag, pid_t pid)
{
	struct vl_call *call = TAKE_PTR(tag->start_call);

	tag->pid = pid;
	tag->state = TAG_RUNNING;
	tag->started_ms = clock_ms(CLOCK_MONOTONIC);
	waiters_publish(tag, tag->was_running ? "restarted" : "started", 0);
	tag->was_running = true;
	parking_look_soon(tag->pmf);
	tag_keep(tag);
	if (call)
		vl_reply(call, NULL);
}

static void tag_failed(struct tag *tag, const struct super_event *event)
{
	struct vl_call *call = TAKE_PTR(tag->start_call);
	_cleanup_free_ char *why = xasprintf("%s %.900s: %s", spawn_step_text(event->step), tag->argv.v[0], strerror(event->error));

	if (call)
		vl_error(call, PMF_ERROR("Failed"), ju_pack("{so}", "message", ju_string(why)));
	else
		log_err("tag %s: %s %s: %s", tag->name, spawn_step_text(event->step), tag->argv.v[0],
			strerror(event->error));
	if (!tag->was_running) {
		tag_gone(tag);
		return;
	}
	tag->started_ms = clock_ms(CLOCK_MONOTONIC);
	tag_died(tag, 127 << 8);
}

static void tag_action_done(struct tag *tag, int status)
{
	if (tag->state != TAG_ACTION)
		return;
	if (tag->stopping || status != 0) {
		tag_gone(tag);
		return;
	}
	log_notice("tag %s is restarted because its action succeeded", tag->name);
	retry_init(&tag->retry, tag->retry.retries, tag->retry.period_min);
	tag_start(tag);
}

/* For a new pmfd: the supervisor reports the state of the tag, and what happened while there was no pmfd. */
static void tag_adopted(struct tag *tag, const struct super_event *event)
{
	tag->pid = event->pid;
	if (event->running && !tag->was_running)
		tag_started(tag, event->pid);
	else if (event->running)
		tag->state = TAG_RUNNING;
	else if (event->acting)
		tag->state = TAG_ACTION;
	else if (!tag->was_running)
		tag_gone(tag);                  /* the start order was lost with the old pmfd, and the caller has gone */
	else if (tag->state == TAG_ACTION)
		tag_action_done(tag, event->action_status);
	else if (tag->state == TAG_WAITING)
		tag_start(tag);                 /* the old pmfd has counted this death already */
	else
		tag_died(tag, event->status);
}

static void tag_event(struct tag *tag, const struct super_event *event)
{
	switch (event->type) {
	case SUPER_STARTED:
		tag_started(tag, event->pid);
		break;
	case SUPER_FAILED:
		tag_failed(tag, event);
		break;
	case SUPER_DIED:
		memcpy(tag->said, event->said, sizeof tag->said - 1);
		tag_died(tag, event->status);
		break;
	case SUPER_ACTION_DONE:
		tag_action_done(tag, event->status);
		break;
	case SUPER_STATE:
		memcpy(tag->said, event->said, sizeof tag->said - 1);
		tag_adopted(tag, event);
		break;
	case SUPER_OUTPUT:
		memcpy(tag->said, event->said, sizeof tag->said - 1);
		break;
	case SUPER_EVENT_COUNT:
		break;
	}
}

/* The supervisor was killed, so the process tree is unknown.  The remaining processes must not run without supervision, so kill them. */
static void tag_super_lost(struct tag *tag)
{
	struct vl_call *call = TAKE_PTR(tag->start_call);

	log_err("the supervisor of tag %s died; the tag is gone and its processes are killed", tag->name);
	if (tag->tree.fd >= 0)
		tree_signal(&tag->tree, 0, SIGKILL);
	if (call)
		vl_error_text(call, PMF_ERROR("Failed"), "the supervisor died");
	tag_gone(tag);
}

static void ctl_readable(uv_poll_t *handle, int status, int events)
{
	struct tag *tag = handle->data;

	while (!tag->gone) {
		struct super_event event;
		ssize_t n = recv(tag->ctl_fd, &event, sizeof event, MSG_DONTWAIT);

		if (n == sizeof event)
			tag_event(tag, &event);
		else if (n < 0 && (errno == EAGAIN || errno == EINTR))
			return;
		else
			tag_super_lost(tag);
	}
}

/* May come long after tag_gone(), when the last process that the tag left behind has ended. */
static void super_ended(uv_poll_t *handle, int status, int events)
{
	struct tag *tag = handle->data;

	(void)waitpid(tag->super_pid, NULL, WNOHANG);
	uv_close((uv_handle_t *)handle, tag_handle_closed);
	close(tag->super_fd);
}

void tag_watch_super(struct tag *tag)
{
	int r;

	tag->handles = 3;
	tag->ctl.data = tag->super.data = tag->delay.data = tag;
	r = uv_poll_init(tag->pmf->loop, &tag->ctl, tag->ctl_fd);
	assert(r == 0);
	r = uv_poll_init(tag->pmf->loop, &tag->super, tag->super_fd);
	assert(r == 0);
	r = uv_timer_init(tag->pmf->loop, &tag->delay);
	assert(r == 0);
	(void)uv_poll_start(&tag->ctl, UV_READABLE, ctl_readable);      /* cannot fail on fresh handles */
	(void)uv_poll_start(&tag->super, UV_READABLE, super_ended);
	tag->next = tag->pmf->tags;
	tag->pmf->tags = tag;
	tag->pmf->tag_count++;
}

int tag_fork(struct tag *tag, const char *project)
{
	struct super_spec spec = {
		.tag = tag->name, .argv = tag->argv.v, .envp = tag->env.v, .action = tag->action, .cwd = tag->cwd,
		.umask = tag->umask, .set_ids = tag->pmf->set_ids, .uid = tag->owner, .gid = tag->gid,
		.caller = &tag->caller, .level = tag->level, .out_fd = tag->pmf->out_fd,
		.journal = tag->pmf->journal, .output_of = text_ends_with(tag->name, ".mon") ? NULL : tag->of,
	};
	int r;

	keep_id(tag->id);
	spec.listen_fd = keep_listen(tag->id);
	if (spec.listen_fd < 0)
		return spec.listen_fd;
	tree_new(&tag->tree, project, tag->of);
	spec.tree = tag->tree;
	guard_progress(tag->pmf);
	r = super_fork(&spec, &tag->ctl_fd, &tag->super_fd);
	close(spec.listen_fd);
	if (r < 0) {
		tree_free(&tag->tree);
		keep_remove(tag->id);
		return r;
	}
	tag->super_pid = r;
	tag_watch_super(tag);
	return 0;
}

/* ---- owners of tags (stale_owner.c) ---- */

const char *pmf_tag_owner(const struct pmf *pmf, const char *tree)
{
	for (const struct tag *tag = pmf->tags; tag; tag = tag->next)
		if (tag->tree.fd >= 0 && streq(tag->tree.name, tree))
			return tag->of;
	return NULL;
}

const char *pmf_root_owner(const struct pmf *pmf, pid_t root)
{
	for (const struct tag *tag = pmf->tags; tag; tag = tag->next)
		if (tag->super_pid == root)
			return tag->of;
	return pmf_reaper_owner(pmf, root);
}

static bool tag_is_of(const struct tag *tag, const char *of) { return tag->of && streq(tag->of, of); }

void pmf_forget_dead_of(struct pmf *pmf, const char *of) { forget_dead(pmf, "of", of); }

void pmf_tags_of(const struct pmf *pmf, const char *of, json_t *list)
{
	for (const struct tag *tag = pmf->tags; tag; tag = tag->next) {
		json_t *pids = tag_is_of(tag, of) ? tag_pids(tag) : NULL, *pid;
		size_t i;

		json_array_foreach(pids, i, pid)
			ju_push(list, process_json((pid_t)json_integer_value(pid)));
		if (pids && !json_array_size(pids) && !tag_has_processes(tag))
			ju_push(list, ju_pack("{s:i, s:s}", "pid", 0, "name", tag->name));
		json_decref(pids);
	}
}

void pmf_tags_of_kill(struct pmf *pmf, const char *of)
{
	for (struct tag *tag = pmf->tags, *next; tag; tag = next) {
		next = tag->next;
		if (!tag_is_of(tag, of))
			continue;
		tag->stopping = true;
		tag_signal_all(tag, SIGKILL);
		if (!tag_has_processes(tag))
			tag_gone(tag);
	}
}

size_t pmf_supervisors(const struct pmf *pmf, pid_t ret[PMF_TAGS_MAX])
{
	size_t n = 0;

	for (const struct tag *tag = pmf->tags; tag && n < PMF_TAGS_MAX; tag = tag->next)
		ret[n++] = tag->super_pid;
	return n;
}

bool pmf_is_supervisor(const struct pmf *pmf, pid_t pid)
{
	for (const struct tag *tag = pmf->tags; tag; tag = tag->next)
		if (tag->super_pid == pid)
			return true;
	return false;
}

void pmf_kill_supervisors(const struct pmf *pmf)
{
	for (const struct tag *tag = pmf->tags; tag; tag = tag->next)
		(void)pidfd_send_signal(tag->super_fd, SIGKILL, NULL, 0);  /* may have ended */
}
