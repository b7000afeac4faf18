/* The call Remains: are there still processes of this owner?  They get some time to end by themselves, and may then be killed.
 *
 *   called ──no process──> answered
 *     └──> waits ──all have ended──> answered
 *            └──timeout──> answered with the remaining processes; or killed ──all have ended──> answered with the killed processes
 *
 * Two events report that a process has ended: cgroup.events of the owner's cgroup, and tag_gone(). */
#include "node/pmfd/stale_owner.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "base/log.h"
#include "base/plain.h"
#include "base/scan.h"
#include "node/pmfd/tree.h"

#define KILLED_WITHIN_MS 2000           /* then the call is answered in any case, because a process may be in uninterruptible sleep */

struct stale_owner {
	struct stale_owner *next;           /* in pmf->remains */
	struct pmf     *pmf;
	struct vl_call *call;           /* NULL: the caller has disconnected */
	char           *of;
	struct tree     tree;           /* leftover processes that belong to no tag */
	int             events_fd;      /* cgroup.events of the tree; -1: there is no tree */
	uv_poll_t       events;
	struct pmf_limit limit;
	int             handles;
	bool            kill;
	json_t         *killed;         /* processes that were killed; NULL: none yet */
};

bool stale_owner_of_ok(const char *of)
{
	return *of && *of != '.' && strlen(of) <= REMAINS_OF_MAX && !strchr(of, '/') && !strchr(of, '\n');
}

json_t *process_json(pid_t pid)
{
	char comm[32], name[32];

	SCAN_LINE(comm, sizeof comm, "/proc/%d/comm", (int)pid);
	plain_copy(name, sizeof name, comm);
	return ju_pack("{s:i, s:s}", "pid", (int)pid, "name", name);
}

char *stale_owner_owner(const struct pmf *pmf, pid_t pid)
{
	char name[TREE_NAME_MAX];
	const char *of;

	for (tree_name_of(pid, name); !*name; tree_name_of(pid, name)) {       /* it may have left its cgroup */
		struct process_stat st;

		of = pmf_root_owner(pmf, pid);
		if (of || pid <= 1 || !scan_process(pid, &st))
			return of ? xstrdup(of) : NULL;
		pid = st.parent;
	}
	of = tree_is_left(name);
	if (!of)
		of = pmf_run_owner(pmf, name);
	if (!of)
		of = pmf_tag_owner(pmf, name);
	return of ? xstrdup(of) : NULL;
}

/* [{"pid","name"}]; the caller decrefs. */
static json_t *still_there(const struct stale_owner *r)
{
	pid_t *pids = xcalloc(TREE_PIDS_MAX, sizeof *pids);
	size_t n = r->tree.fd >= 0 ? tree_pids(&r->tree, 0, pids, TREE_PIDS_MAX) : 0;
	json_t *list = json_array();

	for (size_t i = 0; i < n; i++)
		ju_push(list, process_json(pids[i]));
	free(pids);
	pmf_tags_of(r->pmf, r->of, list);
	return list;
}

static void handle_closed(uv_handle_t *handle)
{
	struct stale_owner *r = handle->data;

	if (--r->handles > 0)
		return;
	if (r->events_fd >= 0)
		close(r->events_fd);
	tree_drop(&r->tree);
	json_decref(r->killed);
	free(r->of);
	free(r);
}

static void end_search(struct stale_owner *r)
{
	struct stale_owner **link = &r->pmf->remains;

	while (*link != r)
		link = &(*link)->next;
	*link = r->next;
	pmf_release(r->pmf);
	if (r->events_fd >= 0)
		uv_close((uv_handle_t *)&r->events, handle_closed);
	uv_close((uv_handle_t *)&r->limit, handle_closed);
}

static void answer_search(struct stale_owner *r, json_t *left /* taken */)
{
	struct vl_call *call = TAKE_PTR(r->call);

	if (call)
		vl_reply(call, ju_pack("{s:o}", "left", left));
	else
		json_decref(left);
	end_search(r);
}

/* True: no process is left; the call has been answered and r is invalid. */
static bool look_for_processes(struct stale_owner *r)
{
	json_t *left = still_there(r);
	bool none = json_array_size(left) == 0;

	json_decref(left);
	if (none)
		answer_search(r, r->killed ? TAKE_PTR(r->killed) : json_array());
	return none;
}

static void something_ended(uv_poll_t *handle, int status, int events)
{
	struct stale_owner *r = handle->data;
	char text[128];

	(void)status;
	(void)events;
	(void)!pread(r->events_fd, text, sizeof text, 0);       /* must be read, or the next change causes no event */
	(void)look_for_processes(r);
}

/* The cgroup of the owner may appear during the call: a tag that ends leaves the processes below its level there. */
static void watch_left(struct stale_owner *r)
{
	int e;

	if (r->tree.fd >= 0)
		close(r->tree.fd);
	tree_left_by(&r->tree, r->of);
	if (r->events_fd >= 0)
		return;
	r->events_fd = r->tree.fd >= 0 ? openat(r->tree.fd, "cgroup.events", O_RDONLY | O_CLOEXEC) : -1;
	if (r->events_fd < 0)
		return;
	e = uv_poll_init(r->pmf->loop, &r->events, r->events_fd);
	assert(e == 0);
	(void)uv_poll_start(&r->events, UV_PRIORITIZED, something_ended);
	r->handles++;
}

void stale_owner_changed(struct pmf *pmf)
{
	for (struct stale_owner *r = pmf->remains, *next; r; r = next) {
		next = r->next;
		watch_left(r);
		(void)look_for_processes(r);
	}
}

static void time_is_up(uv_timer_t *timer)
{
	struct stale_owner *r = timer->data;
	json_t *left = still_there(r);

	if (!r->kill || r->killed) {
		answer_search(r, r->killed ? TAKE_PTR(r->killed) : json_incref(left));
		json_decref(left);
		return;
	}
	log_notice("%s: killing %zu processes that its methods have left", r->of, json_array_size(left));
	r->killed = left;
	pmf_limit_start(&r->limit, time_is_up, KILLED_WITHIN_MS);
	if (r->tree.fd >= 0)
		tree_kill_left(&r->tree);
	pmf_tags_of_kill(r->pmf, r->of);        /* may already have answered the call */
}

static void caller_gone(struct vl_call *call, void *ctx)
{
	struct stale_owner *r = ctx;

	(void)call;
	r->call = NULL;
	end_search(r);
}

static void watch(struct stale_owner *r, int64_t wait_ms)
{
	int e;

	r->handles = 1;
	r->events.data = r->limit.timer.data = r;
	e = uv_timer_init(r->pmf->loop, &r->limit.timer);
	assert(e == 0);
	pmf_limit_start(&r->limit, time_is_up, (uint64_t)MAX(wait_ms, (int64_t)0));
	r->tree.fd = r->events_fd = -1;
	watch_left(r);
}

void pmf_call_remains(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_remains_params *params = pmf_remains_params_read(json);
	const char *of = params->of;
	struct stale_owner *r;

	if (!stale_owner_of_ok(of)) {
		vl_error_text(call, PMF_ERROR("BadArgument"), "of must be the name of an owner");
		return;
	}
	r = xcalloc(1, sizeof *r);
	r->pmf = ctx;
	r->of = xstrdup(of);
	r->kill = params->kill;
	r->call = call;
	r->next = r->pmf->remains;
	r->pmf->remains = r;
	pmf_hold(r->pmf);
	pmf_forget_dead_of(r->pmf, of);         /* the resource is stopped, so deaths before that do not matter any more */
	pmf_retire_runs(r->pmf, of);
	watch(r, params->wait_ms);
	vl_call_on_close(call, caller_gone, r);
	(void)look_for_processes(r);
}
