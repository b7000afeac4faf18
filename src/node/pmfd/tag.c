/* Tags: commands that pmfd restarts when they die.  Each tag has a supervisor process (super.c), which knows its process tree.  This file
 * holds the state of the tags, asks retry.c what to do after a death, and answers the clients that call, wait or watch.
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
#include <fcntl.h>
#include <fnmatch.h>
#include <signal.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>

#include "base/json.h"
#include "base/log.h"
#include "base/plain.h"
#include "base/service_clock.h"
#include "node/pmfd/keep.h"
#include "node/pmfd/parking.h"
#include "node/pmfd/pmf.h"
#include "node/pmfd/stale_owner.h"
#include "node/pmfd/retry.h"
#include "node/pmfd/super.h"

#define LIMIT_LOOK_MS 5                 /* shortest wait for a limit whose clock stands still */

enum tag_state { TAG_STARTING, TAG_RUNNING, TAG_WAITING, TAG_ACTION, TAG_STATE_COUNT };
static const char *const tag_state_names[TAG_STATE_COUNT] = {
	[TAG_STARTING] = "starting", [TAG_RUNNING] = "running", [TAG_WAITING] = "waiting", [TAG_ACTION] = "action",
};

/* A waiting call: Stop (GONE), Kill (DIED) or Watch. */
enum waiter_type { WAIT_GONE, WAIT_DIED, WAIT_WATCH };
struct waiter {
	struct waiter   *next;
	struct tag      *tag;           /* NULL after the answer */
	struct vl_call  *call;
	enum waiter_type type;
	struct pmf_limit limit;
};

struct tag {
	struct tag    *next;
	struct pmf    *pmf;
	char          *name, *action, *cwd;
	struct strlist argv, env, shown_env;    /* shown_env: the variables given with -e or -E */
	int            level;
	uid_t          owner;
	gid_t          gid;
	mode_t         umask;
	struct caller  caller;
	struct retry   retry;
	enum tag_state state;
	bool           stopping, gone, was_running;
	struct tree    tree;
	pid_t          super_pid, pid;          /* pid: of the command */
	int            ctl_fd, super_fd;
	uv_poll_t      ctl, super;
	uv_timer_t     delay;
	int            handles;
	uint64_t       started_ms;
	struct vl_call *start_call;
	struct waiter *waiters;
	char           id[KEEP_ID_LEN + 1];     /* names the state file and the socket, see keep.h */
	char          *of;              /* resource whose method has started the tag (stale_owner.h); NULL: none */
	char           said[SUPER_SAID_MAX];    /* last output of its processes; "": none */
};

uint64_t pmf_now_ms(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_MONOTONIC, &ts);
	return (uint64_t)ts.tv_sec * 1000 + (uint64_t)ts.tv_nsec / 1000000;
}

static void limit_look(uv_timer_t *timer)
{
	struct pmf_limit *limit = (struct pmf_limit *)timer;
	int64_t left_ms = limit->end_ms - service_clock_ms();

	if (left_ms > 0)
		(void)uv_timer_start(timer, limit_look, (uint64_t)MAX(left_ms, (int64_t)LIMIT_LOOK_MS), 0);
	else
		limit->reached(timer);
}

void pmf_limit_start(struct pmf_limit *limit, uv_timer_cb reached, uint64_t ms)
{
	limit->end_ms = service_clock_ms() + (int64_t)MIN(ms, (uint64_t)INT64_MAX / 2);
	limit->reached = reached;
	(void)uv_timer_start(&limit->timer, limit_look, ms, 0);         /* cannot fail */
}

bool pmf_strings(json_t *params, const char *key, struct strlist *list)
{
	json_t *array = json_object_get(params, key), *item;
	size_t i;

	if (!array || json_is_null(array))
		return true;
	if (!json_is_array(array))
		return false;
	json_array_foreach(array, i, item) {
		if (!json_is_string(item))
			return false;
		strlist_add(list, json_string_value(item));
	}
	return true;
}

/* ---- waiters ---- */

static void waiter_release(uv_handle_t *handle)
{
	free(handle->data);
}

static void waiter_unlink(struct waiter *w)
{
	for (struct waiter **p = &w->tag->waiters; *p; p = &(*p)->next)
		if (*p == w) {
			*p = w->next;
			break;
		}
	w->tag = NULL;
	uv_close((uv_handle_t *)&w->limit, waiter_release);
}

static void waiter_caller_gone(struct vl_call *call, void *ctx)
{
	waiter_unlink(ctx);
}

static void waiter_expired(uv_timer_t *timer)
{
	struct waiter *w = timer->data;

	vl_reply(w->call, ju_pack("{s:b}", "expired", 1));
	waiter_unlink(w);
}

static void waiter_add(struct tag *tag, struct vl_call *call, enum waiter_type type, int64_t wait_ms)
{
	struct waiter *w = xcalloc(1, sizeof *w);
	int r;

	w->tag = tag;
	w->call = call;
	w->type = type;
	w->next = tag->waiters;
	tag->waiters = w;
	w->limit.timer.data = w;
	r = uv_timer_init(tag->pmf->loop, &w->limit.timer);
	assert(r == 0);
	if (wait_ms > 0)
		pmf_limit_start(&w->limit, waiter_expired, (uint64_t)wait_ms);
	vl_call_on_close(call, waiter_caller_gone, w);
}

static json_t *event_json(const struct tag *tag, const char *event, int status)
{
	return ju_pack("{s:s, s:s, s:i, s:i}", "event", event, "tag", tag->name, "pid", (int)tag->pid, "status", status);
}

static void publish(struct tag *tag, const char *event, int status)
{
	for (struct waiter *w = tag->waiters; w; w = w->next)
		if (w->type == WAIT_WATCH)
			vl_reply_continues(w->call, event_json(tag, event, status));
}

/* Sends the final answer to all waiters of a type. */
static void wake(struct tag *tag, enum waiter_type type)
{
	for (struct waiter *w = tag->waiters, *next; w; w = next) {
		next = w->next;
		if (w->type != type)
			continue;
		vl_reply(w->call, type == WAIT_WATCH ? event_json(tag, "gone", 0) : ju_pack("{s:b}", "expired", 0));
		waiter_unlink(w);
	}
}

/* ---- the life of a tag ---- */

static void tag_free(struct tag *tag)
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

static json_t *tag_json(const struct tag *tag, uid_t caller);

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

/* key: "tag" or "of". */
static void forget_dead(struct pmf *pmf, const char *key, const char *value)
{
	for (size_t i = json_array_size(pmf->dead); i; i--)
		if (streq(ju_str(json_array_get(pmf->dead, i - 1), key, ""), value))
			json_array_remove(pmf->dead, i - 1);
}

static void tag_gone(struct tag *tag)
{
	assert(!tag->gone);
	remember_death(tag);
	tag->gone = true;
	for (struct tag **p = &tag->pmf->tags; *p; p = &(*p)->next)
		if (*p == tag) {
			*p = tag->next;
			break;
		}
	tag->pmf->tag_count--;
	wake(tag, WAIT_DIED);
	wake(tag, WAIT_GONE);
	wake(tag, WAIT_WATCH);
	tree_leave(&tag->tree, tag->of);
	keep_remove(tag->id);
	(void)send(tag->ctl_fd, &(struct super_order) { .type = SUPER_GOODBYE }, sizeof(struct super_order), MSG_NOSIGNAL);
	uv_close((uv_handle_t *)&tag->ctl, tag_handle_closed);
	uv_close((uv_handle_t *)&tag->delay, tag_handle_closed);
	close(tag->ctl_fd);                     /* the supervisor exits now, or with the last process of the tag */
	stale_owner_changed(tag->pmf);
}

static void tag_order(struct tag *tag, enum super_order_type type, int signal)
{
	struct super_order order = { .type = type, .signal = signal };

	if (send(tag->ctl_fd, &order, sizeof order, MSG_NOSIGNAL) < 0)
		log_err("cannot send an order to supervisor %d of tag %s: %s", (int)tag->super_pid, tag->name, strerror(errno));
}

static json_t *strings_json(const struct strlist *list)
{
	json_t *array = json_array();

	for (size_t i = 0; i < list->n; i++)
		ju_push(array, ju_string(list->v[i]));
	return array;
}

/* Saves everything that tag_adopt() needs.  The supervisor knows the rest, which is needed to start the command again. */
static void tag_keep(const struct tag *tag)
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

static void tag_start(struct tag *tag)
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
		retry_count(&tag->retry, pmf_now_ms()), tag->action ? "; running " : "", tag->action ? tag->action : "");
	if (!tag->action) {
		tag_gone(tag);
		return;
	}
	tag->state = TAG_ACTION;
	publish(tag, "action", 0);
	tag_order(tag, SUPER_ACTION, 0);
	tag_keep(tag);
}

static void tag_died(struct tag *tag, int status)
{
	uint64_t now = pmf_now_ms();
	struct retry_update update;

	publish(tag, "died", status);
	wake(tag, WAIT_DIED);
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
	tag->started_ms = pmf_now_ms();
	publish(tag, tag->was_running ? "restarted" : "started", 0);
	tag->was_running = true;
	parking_look_soon(tag->pmf);
	if (call)
		vl_reply(call, NULL);
	tag_keep(tag);
}

static void tag_failed(struct tag *tag, const struct super_event *event)
{
	struct vl_call *call = TAKE_PTR(tag->start_call);

	if (call)
		vl_error_text(call, PMF_ERROR("Failed"), "%s %s: %s", spawn_step_text(event->step), tag->argv.v[0],
			      strerror(event->error));
	else
		log_err("tag %s: %s %s: %s", tag->name, spawn_step_text(event->step), tag->argv.v[0],
			strerror(event->error));
	if (!tag->was_running) {
		tag_gone(tag);
		return;
	}
	tag->started_ms = pmf_now_ms();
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
	if (event->running)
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
		(void)tree_signal(&tag->tree, tag->super_pid, SIGKILL);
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

static void tag_watch_super(struct tag *tag)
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

static int tag_fork(struct tag *tag)
{
	struct super_spec spec = {
		.tag = tag->name, .argv = tag->argv.v, .envp = tag->env.v, .action = tag->action, .cwd = tag->cwd,
		.umask = tag->umask, .set_ids = tag->pmf->set_ids, .uid = tag->owner, .gid = tag->gid,
		.caller = &tag->caller, .level = tag->level, .out_fd = tag->pmf->out_fd,
		.journal = tag->pmf->journal,
	};
	int r;

	keep_id(tag->id);
	spec.listen_fd = keep_listen(tag->id);
	if (spec.listen_fd < 0)
		return spec.listen_fd;
	tree_new(&tag->tree);
	spec.tree = tag->tree;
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

/* ---- taking over the tags of the previous pmfd ---- */

static enum tag_state state_of(const char *name)
{
	for (enum tag_state s = 0; s < TAG_STATE_COUNT; s++)
		if (streq(name, tag_state_names[s]))
			return s;
	return TAG_STARTING;
}

static void retry_read(struct retry *retry, const json_t *state)
{
	const json_t *note;
	size_t i;
	int64_t retries = ju_int(state, "retries", 0);

	retry_init(retry, (int)MIN(retries, (int64_t)RETRY_MAX), (int)ju_int(state, "period", RETRY_FOREVER));
	json_array_foreach(ju_arr(state, "notes"), i, note)
		if (i < RETRY_NOTES)
			retry->notes_ms[retry->noted++] = (uint64_t)json_integer_value(note);
	retry->beyond = (uint32_t)ju_int(state, "beyond", 0);
	retry->delay_s = (uint32_t)ju_int(state, "delay_s", 0);
}

/* The supervisor has died while there was no pmfd; see tag_super_lost(). */
static void tag_lost(struct tag *tag, const char *id)
{
	log_err("the supervisor of tag %s died while there was no pmfd; the tag is gone and its processes are killed", tag->name);
	if (tag->tree.fd >= 0)
		(void)tree_signal(&tag->tree, tag->super_pid, SIGKILL);
	tree_free(&tag->tree);
	keep_remove(id);
	tag_free(tag);
}

/* The supervisor sends the rest of the state: SUPER_STATE. */
static void tag_adopt(struct pmf *pmf, const char *id, json_t *state)
{
	struct tag *tag = xcalloc(1, sizeof *tag);

	tag->pmf = pmf;
	tag->name = xstrdup(ju_str(state, "tag", ""));
	tag->action = ju_str(state, "action", NULL) ? xstrdup(ju_str(state, "action", "")) : NULL;
	tag->of = ju_str(state, "of", NULL) ? xstrdup(ju_str(state, "of", "")) : NULL;
	(void)pmf_strings(state, "argv", &tag->argv);           /* written by tag_keep() */
	(void)pmf_strings(state, "env", &tag->shown_env);
	tag->level = (int)ju_int(state, "level", SUPER_ALL_LEVELS);
	tag->owner = (uid_t)ju_int(state, "owner", 0);
	tag->gid = (gid_t)ju_int(state, "gid", 0);
	tag->state = state_of(ju_str(state, "state", ""));
	tag->stopping = ju_bool(state, "stopping", false);
	tag->was_running = ju_bool(state, "was_running", false);
	tag->started_ms = (uint64_t)ju_int(state, "started_ms", 0);
	tag->super_pid = (pid_t)ju_int(state, "super", 0);
	retry_read(&tag->retry, state);
	(void)snprintf(tag->id, sizeof tag->id, "%s", id);
	tree_adopt(&tag->tree, ju_str(state, "tree", ""));
	tag->ctl_fd = keep_connect(id);
	tag->super_fd = tag->ctl_fd >= 0 ? (int)syscall(SYS_pidfd_open, tag->super_pid, 0) : -1;
	if (tag->super_fd >= 0) {
		tag_watch_super(tag);
		return;
	}
	if (tag->ctl_fd >= 0)
		close(tag->ctl_fd);
	tag_lost(tag, id);
}

/* A state that cannot be read matters only while its supervisor lives: then processes run that pmfd would not know. */
static int check_state(const char *id, struct err *err)
{
	_cleanup_json_ json_t *state = NULL;
	_cleanup_close_ int fd = -1;
	int r = keep_read(id, &state, err);

	if (r == 0 && (!ju_str(state, "tag", NULL) || ju_int(state, "super", 0) <= 0 || ju_int(state, "owner", -1) < 0))
		r = err_set(err, -EBADMSG, KEEP_DIR "/%s.json is damaged: it names no tag, owner or supervisor", id);
	if (r == 0)
		return 0;
	fd = keep_connect(id);
	if (fd != -ENOENT && fd != -ECONNREFUSED)
		return err_prefix(err, r, "pmfd does not start, because it would not know a tag that still runs; start the pmfd that "
				  "wrote the file, or reboot");
	log_err("%s; the supervisor of that tag has ended, so the file is removed", err->text);
	keep_remove(id);
	return 0;
}

int pmf_adopt(struct pmf *pmf, struct err *err)
{
	_cleanup_(strlist_done) struct strlist ids = { 0 };
	int r = 0;

	keep_list(&ids);
	for (size_t i = 0; r == 0 && i < ids.n; i++)
		r = check_state(ids.v[i], err);
	for (size_t i = 0; r == 0 && i < ids.n; i++) {
		_cleanup_json_ json_t *state = NULL;

		if (keep_read(ids.v[i], &state, NULL) == 0)
			tag_adopt(pmf, ids.v[i], state);
	}
	return r < 0 ? r : (int)pmf->tag_count;
}

/* ---- calls ---- */

#define ANY_OWNER (-1)

static struct tag *tag_find(struct pmf *pmf, const char *name, int64_t owner)
{
	for (struct tag *tag = pmf->tags; tag; tag = tag->next)
		if ((owner == ANY_OWNER || owner == (int64_t)tag->owner) && streq(tag->name, name))
			return tag;
	return NULL;
}

/* Is this a method, a monitored process or an action, or a descendant of one? */
static bool runs_under_pmfd(const struct pmf *pmf, pid_t pid)
{
	char tree[TREE_NAME_MAX], state;
	unsigned long long start;

	tree_name_of(pid, tree);
	while (!*tree && pid > 1 && tree_stat(pid, &pid, &state, &start)) {
		if (pid == getpid())
			return true;
		for (const struct tag *tag = pmf->tags; tag; tag = tag->next)
			if (tag->super_pid == pid)
				return true;
	}
	return *tree;
}

/* The tag with this name, if only one user has such a tag.  Never a name as libdsdev makes it for a resource: "GROUP,RESOURCE,0.svc". */
static struct tag *tag_of_any_user(struct pmf *pmf, const char *name)
{
	struct tag *first = fnmatch("*,*,[0-9]*.*", name, 0) == 0 ? NULL : tag_find(pmf, name, ANY_OWNER);

	for (const struct tag *tag = first ? first->next : NULL; tag; tag = tag->next)
		if (streq(tag->name, name))
			return NULL;
	return first;
}

/* Tags of different users may have the same name.  A call without "owner" means the caller's own tag, or else the tag of root.  For root it
 * may also mean the tag of another user, but not in an agent: a user could give a tag the name that the agent asks for. */
static struct tag *tag_named(struct pmf *pmf, struct vl_call *call, json_t *params, const char *name)
{
	const struct vl_peer *peer = vl_call_peer(call);
	int64_t owner = ju_int(params, "owner", ANY_OWNER);
	struct tag *tag;

	if (owner != ANY_OWNER)
		return tag_find(pmf, name, owner);
	tag = tag_find(pmf, name, (int64_t)peer->uid) ?: tag_find(pmf, name, 0);
	if (tag || peer->uid != 0)
		return tag;
	tag = tag_of_any_user(pmf, name);
	return tag && !runs_under_pmfd(pmf, peer->pid) ? tag : NULL;
}

static void reply_no_tag(struct pmf *pmf, struct vl_call *call, json_t *params, const char *name)
{
	const struct tag *other = tag_find(pmf, name, ANY_OWNER);

	if (other && !json_object_get(params, "owner"))
		vl_error_text(call, PMF_ERROR("NoSuchTag"), "you have no tag %s; user id %u has a tag %s: use --owner to select the user",
			      name, other->owner, name);
	else
		vl_error_text(call, PMF_ERROR("NoSuchTag"), "there is no tag %s", name);
}

/* The tag that the call names; NULL: the call has been answered with an error. */
static struct tag *tag_of_call(struct pmf *pmf, struct vl_call *call, json_t *params, bool to_change)
{
	const char *name = ju_str(params, "tag", NULL);
	struct tag *tag = name ? tag_named(pmf, call, params, name) : NULL;
	uid_t uid = vl_call_peer(call)->uid;

	if (!name)
		vl_error_text(call, PMF_ERROR("BadArgument"), "tag must be given");
	else if (!tag)
		reply_no_tag(pmf, call, params, name);
	else if (to_change && uid != 0 && uid != tag->owner)
		vl_error_text(call, PMF_ERROR("NotPermitted"), "tag %s belongs to another user", name);
	else
		return tag;
	return NULL;
}

static bool tag_name_ok(const char *name)
{
	char plain[PMF_TAG_LEN + 1];

	if (!name || !*name || strlen(name) > PMF_TAG_LEN || strchr(name, ' '))
		return false;
	plain_copy(plain, sizeof plain, name);
	return streq(plain, name);              /* no control characters */
}

/* Does the list define the variable of b, which is "NAME=..."? */
static bool env_defines(const struct strlist *a, const char *b)
{
	size_t n = strcspn(b, "=") + 1;

	for (size_t i = 0; i < a->n; i++)
		if (strncmp(a->v[i], b, n) == 0)
			return true;
	return false;
}

static void tag_environment(struct tag *tag, json_t *params)
{
	const char *path = ju_str(params, "path", NULL);

	for (size_t i = 0; i < tag->shown_env.n; i++)
		strlist_add(&tag->env, tag->shown_env.v[i]);
	if (!ju_bool(params, "all_env", false)) {
		if (path && !env_defines(&tag->env, "PATH="))
			strlist_take(&tag->env, xasprintf("PATH=%s", path));
		for (char **e = environ; *e; e++)
			if (!env_defines(&tag->env, *e))
				strlist_add(&tag->env, *e);
	}
	if (tag->env.n == 0)                    /* execve() needs a list, but an empty strlist has a NULL pointer */
		strlist_add(&tag->env, "PATH=/usr/bin:/bin");
}

/* NULL: the arguments are valid; else a message with the error. */
static const char *start_arguments(struct tag *tag, json_t *params, int *ret_retries, int *ret_period)
{
	int64_t retries = ju_int(params, "retries", 0), period = ju_int(params, "period_min", RETRY_FOREVER);
	int64_t level = ju_int(params, "level", SUPER_ALL_LEVELS);
	const char *action = ju_str(params, "action", NULL);

	if (!tag_name_ok(ju_str(params, "tag", NULL)))
		return "a tag must have 1 to 255 characters and no blanks";
	if (!pmf_strings(params, "argv", &tag->argv) || tag->argv.n == 0 || !*tag->argv.v[0])
		return "a command must be given";
	if (!pmf_strings(params, "env", &tag->shown_env))
		return "env must be a list of strings";
	for (size_t i = 0; i < tag->shown_env.n; i++)
		if (tag->shown_env.v[i][strcspn(tag->shown_env.v[i], "=")] != '=' || tag->shown_env.v[i][0] == '=')
			return "a variable must look like NAME=value";
	if (retries < RETRY_UNLIMITED || retries > RETRY_MAX)
		return "retries must be from -1 to 100";
	if (period < RETRY_FOREVER || period == 0 || period > INT32_MAX / 60000)
		return "the period must be -1 or at least 1 minute";
	if (level < SUPER_ALL_LEVELS || level > INT16_MAX)
		return "the level must not be negative";
	tag->level = (int)level;
	tag->action = action && *action ? xstrdup(action) : NULL;
	tag->cwd = xstrdup(ju_str(params, "cwd", "/"));
	tag->umask = (mode_t)ju_int(params, "umask", 022) & 0777;
	*ret_retries = (int)retries;
	*ret_period = (int)period;
	return NULL;
}

/* False: a limit of the number of tags is reached, and the call has been answered with an error. */
static bool tag_has_room(const struct pmf *pmf, struct vl_call *call, uid_t uid)
{
	size_t own = 0, others = 0;

	for (const struct tag *tag = pmf->tags; tag; tag = tag->next) {
		own += tag->owner == uid;
		others += tag->owner != 0;
	}
	if (pmf->tag_count >= PMF_TAGS_MAX)
		vl_error_text(call, PMF_ERROR("Failed"), "there are %d tags already", PMF_TAGS_MAX);
	else if (uid != 0 && own >= PMF_USER_TAGS_MAX)
		vl_error_text(call, PMF_ERROR("Failed"), "user id %u has %d tags already", uid, PMF_USER_TAGS_MAX);
	else if (uid != 0 && others >= PMF_OTHERS_TAGS_MAX)
		vl_error_text(call, PMF_ERROR("Failed"), "all users except root together have %d tags already", PMF_OTHERS_TAGS_MAX);
	else
		return true;
	return false;
}

static void start_caller_gone(struct vl_call *call, void *ctx)
{
	struct tag *tag = ctx;

	tag->start_call = NULL;                 /* keep the tag: its command may be running already */
}

void pmf_call_start(struct vl_call *call, json_t *params, void *ctx)
{
	struct pmf *pmf = ctx;
	const struct vl_peer *peer = vl_call_peer(call);
	const char *name = ju_str(params, "tag", ""), *wrong;
	struct err err = { 0 };
	int retries, period, r;
	struct tag *tag;

	if (tag_find(pmf, name, (int64_t)peer->uid)) {
		vl_error_text(call, PMF_ERROR("TagExists"), "tag %s exists already", name);
		return;
	}
	if (!tag_has_room(pmf, call, peer->uid))
		return;
	tag = xcalloc(1, sizeof *tag);
	wrong = start_arguments(tag, params, &retries, &period);
	if (wrong) {
		vl_error_text(call, PMF_ERROR("BadArgument"), "%s", wrong);
		tag_free(tag);
		return;
	}
	tag->pmf = pmf;
	tag->name = xstrdup(name);
	tag->owner = peer->uid;
	tag->gid = peer->gid;
	tag->of = stale_owner_owner(pmf, peer->pid);
	retry_init(&tag->retry, retries, period);
	tag_environment(tag, params);
	if (caller_read(peer->pid, peer->uid, &tag->caller, &err) < 0) {
		vl_error_text(call, PMF_ERROR("Failed"), "%s", err.text);
		tag_free(tag);
		return;
	}
	r = tag_fork(tag);
	if (r < 0) {
		vl_error_text(call, PMF_ERROR("Failed"), "cannot start a supervisor: %s", strerror(-r));
		tag_free(tag);
		return;
	}
	if (tag->of)
		forget_dead(pmf, "tag", tag->name);
	tag->start_call = call;
	vl_call_on_close(call, start_caller_gone, tag);
	tag_start(tag);
}

void pmf_call_modify(struct vl_call *call, json_t *params, void *ctx)
{
	struct tag *tag = tag_of_call(ctx, call, params, true);
	int64_t retries, period;

	if (!tag)
		return;
	retries = ju_int(params, "retries", tag->retry.retries);
	period = ju_int(params, "period", tag->retry.period_min);
	if (retries < RETRY_UNLIMITED || retries > RETRY_MAX || period < RETRY_FOREVER || period == 0 ||
	    period > INT32_MAX / 60000) {
		vl_error_text(call, PMF_ERROR("BadArgument"), "retries must be from -1 to 100, the period -1 or at least 1");
		return;
	}
	retry_init(&tag->retry, (int)retries, (int)period);
	tag_keep(tag);
	vl_reply(call, NULL);
}

static void reply_expired(struct vl_call *call, bool expired)
{
	vl_reply(call, ju_pack("{s:b}", "expired", expired));
}

static bool signal_ok(struct vl_call *call, int64_t sig)
{
	if (sig >= 0 && sig <= SIGRTMAX)
		return true;
	vl_error_text(call, PMF_ERROR("BadArgument"), "there is no signal %lld", (long long)sig);
	return false;
}

static bool tag_has_processes(const struct tag *tag)
{
	return tag->state != TAG_WAITING;
}

/* Must CONT follow this signal?  A stopped process handles no signal but KILL until it gets CONT. */
static bool needs_wakening(int sig)
{
	static const int without[] = { 0, SIGKILL, SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU, SIGCONT };

	for (size_t i = 0; i < ARRAY_SIZE(without); i++)
		if (sig == without[i])
			return false;
	return true;
}

void pmf_call_stop(struct vl_call *call, json_t *params, void *ctx)
{
	struct tag *tag = tag_of_call(ctx, call, params, true);
	int64_t sig = ju_int(params, "signal", 0), wait_ms = ju_int(params, "wait_ms", 0);

	if (!tag || !signal_ok(call, sig))
		return;
	tag->stopping = true;
	if (!tag_has_processes(tag)) {
		reply_expired(call, false);
		tag_gone(tag);
		return;
	}
	if (sig)
		tag_order(tag, SUPER_SIGNAL, (int)sig);
	if (needs_wakening((int)sig))
		tag_order(tag, SUPER_SIGNAL, SIGCONT);
	tag_keep(tag);
	if (wait_ms == 0)
		reply_expired(call, false);
	else
		waiter_add(tag, call, WAIT_GONE, wait_ms);
}

void pmf_call_kill(struct vl_call *call, json_t *params, void *ctx)
{
	struct tag *tag = tag_of_call(ctx, call, params, true);
	int64_t sig = ju_int(params, "signal", SIGKILL), wait_ms = ju_int(params, "wait_ms", 0);

	if (!tag || !signal_ok(call, sig))
		return;
	if (tag_has_processes(tag) && sig)
		tag_order(tag, SUPER_SIGNAL, (int)sig);
	if (wait_ms == 0 || !tag_has_processes(tag))
		reply_expired(call, false);
	else
		waiter_add(tag, call, WAIT_DIED, wait_ms);
}

static json_t *tag_pids(const struct tag *tag)
{
	pid_t *pids = xcalloc(TREE_PIDS_MAX, sizeof *pids);
	size_t n = tree_descendants(tag->super_pid, pids, TREE_PIDS_MAX);
	json_t *list = json_array();

	for (size_t i = 0; i < n; i++) {
		unsigned long long start;
		pid_t parent;
		char state;

		if (tree_stat(pids[i], &parent, &state, &start) && state != 'Z')
			ju_push(list, json_integer(pids[i]));
	}
	free(pids);
	return list;
}

/* ---- owners of tags (stale_owner.c) ---- */

const char *pmf_tag_owner(const struct pmf *pmf, const char *tree)
{
	for (const struct tag *tag = pmf->tags; tag; tag = tag->next)
		if (tag->tree.fd >= 0 && streq(tag->tree.name, tree))
			return tag->of;
	return NULL;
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
		if (tag_has_processes(tag))
			tag_order(tag, SUPER_SIGNAL, SIGKILL);
		else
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

void pmf_kill_supervisors(const struct pmf *pmf)
{
	for (const struct tag *tag = pmf->tags; tag; tag = tag->next)
		(void)syscall(SYS_pidfd_send_signal, tag->super_fd, SIGKILL, NULL, 0);  /* may have ended */
}

static json_t *tag_json(const struct tag *tag, uid_t caller)
{
	bool may_see = caller == 0 || caller == tag->owner;     /* environment and output may contain a password */
	_cleanup_free_ char *said = xstrdup(may_see ? tag->said : "");

	return ju_pack("{s:s, s:o, s:i, s:i, s:s?, s:i, s:o, s:I, s:i, s:o, s:s, s:o}", "tag", tag->name,
		       "argv", strings_json(&tag->argv), "retries", tag->retry.retries, "period", tag->retry.period_min,
		       "action", tag->action, "level", tag->level,
		       "env", may_see ? strings_json(&tag->shown_env) : json_array(), "owner", (json_int_t)tag->owner,
		       "failures", (int)retry_count(&tag->retry, pmf_now_ms()), "pids", tag_pids(tag),
		       "state", tag->stopping ? "stopping" : tag_state_names[tag->state],
		       "said", ju_text(said, strlen(said)));
}

/* Tags may end while the client reads the list, so the list holds names, not pointers. */
struct tag_key { uid_t owner; char *name; };
struct status_reader { struct pmf *pmf; struct tag_key *keys; size_t n, at; uid_t caller; json_t *dead; };

static bool next_tag(void *ctx, struct buf *out)
{
	struct status_reader *r = ctx;
	const struct tag *tag = r->at < r->n ? tag_find(r->pmf, r->keys[r->at].name, (int64_t)r->keys[r->at].owner) : NULL;

	if (tag) {
		json_t *status = tag_json(tag, r->caller);
		_cleanup_free_ char *text = ju_dump(status);

		json_decref(status);
		buf_puts(out, text);
	} else if (r->at >= r->n && r->at - r->n < json_array_size(r->dead)) {
		_cleanup_free_ char *text = ju_dump(json_array_get(r->dead, r->at - r->n));

		buf_puts(out, text);
	}
	return ++r->at < r->n + json_array_size(r->dead);
}

static void status_read(void *ctx)
{
	struct status_reader *r = ctx;

	while (r->n)
		free(r->keys[--r->n].name);
	free(r->keys);
	json_decref(r->dead);
	free(r);
}

/* The dead tags whose names begin with prefix.  Only root gets them, because tags of methods belong to root. */
static json_t *dead_with_prefix(const struct pmf *pmf, const char *prefix, uid_t caller)
{
	json_t *found = json_array(), *v;
	size_t i;

	json_array_foreach(pmf->dead, i, v)
		if (caller == 0 && strncmp(ju_str(v, "tag", ""), prefix, strlen(prefix)) == 0)
			json_array_append(found, v);
	return found;
}

void pmf_call_status(struct vl_call *call, json_t *params, void *ctx)
{
	static const struct vl_list list = { next_tag, status_read };
	struct pmf *pmf = ctx;
	const char *prefix = ju_str(params, "prefix", "");
	int64_t owner = ju_int(params, "owner", ANY_OWNER);
	bool all = !ju_str(params, "tag", NULL);
	struct tag *one = all ? NULL : tag_of_call(pmf, call, params, false);
	struct status_reader *r;

	if (!all && !one)
		return;         /* the error has released call and params */
	r = xcalloc(1, sizeof *r);
	r->pmf = pmf;
	r->caller = vl_call_peer(call)->uid;
	r->dead = all && ju_bool(params, "dead", false) ? dead_with_prefix(pmf, prefix, r->caller) : NULL;
	r->keys = xcalloc(all ? pmf->tag_count + 1 : 1, sizeof *r->keys);
	for (struct tag *tag = all ? pmf->tags : one; tag; tag = all ? tag->next : NULL)
		if (!all || ((owner == ANY_OWNER || owner == (int64_t)tag->owner) && strncmp(tag->name, prefix, strlen(prefix)) == 0))
			r->keys[r->n++] = (struct tag_key) { .owner = tag->owner, .name = xstrdup(tag->name) };
	vl_reply_list(call, NULL, "tags", &list, r);
}

#define NOBODY ((uid_t)-1)              /* owns no tag and sees no environment */

json_t *pmf_look(struct pmf *pmf, const char *name, int64_t owner)
{
	const struct tag *theirs = owner == ANY_OWNER ? tag_of_any_user(pmf, name) : NULL;
	json_t *tags = json_array();

	owner = theirs ? (int64_t)theirs->owner : owner;
	for (struct tag *tag = pmf->tags; tag; tag = tag->next)
		if (*name ? streq(tag->name, name) && (int64_t)tag->owner == MAX(owner, (int64_t)0)
			  : owner == ANY_OWNER || owner == (int64_t)tag->owner)
			ju_push(tags, tag_json(tag, NOBODY));
	return tags;
}

void pmf_call_query(struct vl_call *call, json_t *params, void *ctx)
{
	const char *name = ju_str(params, "tag", "");

	vl_reply(call, ju_pack("{s:b}", "present", tag_named(ctx, call, params, name) != NULL));
}

void pmf_call_watch(struct vl_call *call, json_t *params, void *ctx)
{
	struct tag *tag;

	if (!vl_call_more(call)) {
		vl_error(call, "org.varlink.service.ExpectedMore", NULL);
		return;
	}
	tag = tag_of_call(ctx, call, params, false);
	if (!tag)
		return;
	waiter_add(tag, call, WAIT_WATCH, 0);
	vl_reply_continues(call, event_json(tag, "present", 0));
}
