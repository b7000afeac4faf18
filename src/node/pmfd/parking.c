/* pmfd adopts the orphans of its methods.  So each process that it has started stays a descendant of pmfd or
 * of a supervisor, in whatever cgroup it is. */
#include "node/pmfd/parking.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "base/disk_trial.h"
#include "base/log.h"
#include "base/scan.h"
#include "network/gate/cgroup.h"
#include "node/failfastd/failfast.h"
#include "node/pmfd/cgroup.h"
#include "node/pmfd/covers.h"
#include "node/pmfd/keep.h"
#include "node/pmfd/tree.h"

#define LOOK_FIRST_MS 250   /* the pause between two looks doubles ... */
#define LOOK_LAST_MS  64000 /* ... up to this */
#define END_WITHIN_MS 3000  /* a process in uninterruptible sleep does not end */

#define SCOPES_DIR "/run/systemd/transient" /* systemd writes a file there for each new scope */

struct parking {
	struct pmf *pmf;
	struct gate_page *page;
	struct covers *covers;
	char *escaped; /* about a process that is in no covered cgroup; NULL: none */
	uv_fs_event_t scopes;
	uv_timer_t look;
	uint64_t pause_ms;
};

/* ---- processes outside the cgroup ---- */

/* The descendants of pmfd, and of the supervisors that an earlier pmfd has started. */
static size_t list_descendants(const struct pmf *pmf, pid_t pids[TREE_PIDS_MAX])
{
	_cleanup_free_ pid_t *supers = xcalloc(PMF_TAGS_MAX, sizeof *supers);
	size_t super_count = pmf_supervisors(pmf, supers),
	       n = descendants_list(getpid(), pids, TREE_PIDS_MAX);

	for (size_t i = 0; i < super_count; i++) {
		struct process_stat st;

		if (scan_process(supers[i], &st) && st.parent != getpid())
			n += descendants_list(supers[i], pids + n, TREE_PIDS_MAX - n);
	}
	return n;
}

static bool is_alive(pid_t pid)
{
	struct process_stat st;

	return scan_process(pid, &st) && st.state != 'Z' && st.state != 'X';
}

/* Does the process descend from pmfd or a supervisor?  One that has just ended counts, too. */
static bool is_ours(pid_t pid, const void *ctx)
{
	struct process_stat st;

	if (!scan_process(pid, &st))
		return true;
	while (st.parent != getpid() && !pmf_is_supervisor(ctx, st.parent))
		if (st.parent <= 1 || !scan_process(st.parent, &st))
			return false;
	return true;
}

/* Only a scope is covered: it was made for its processes, and ends with them.  Cuts cgroup. */
static bool cover_scope(struct parking *p, char *cgroup)
{
	_cleanup_close_ int fd = -1;
	char *inner = strstr(cgroup, ".scope/");

	if (inner)
		inner[strlen(".scope")] = '\0';
	if (text_ends_with(cgroup, ".scope"))
		fd = cgroup_open(cgroup);
	if (fd < 0 || !cgroup_has_only(fd, is_ours, p->pmf))
		return false;
	covers_add_scope(p->covers, cgroup);
	if (!covers_include(p->covers, cgroup))
		return false;
	log_info("processes have left the cgroup of pmfd; their cgroup %s parks, too", cgroup);
	return true;
}

static void show_gap(const struct parking *p)
{
	gate_page_set_gap(p->page, GATE_GAP_PROCESSES, p->escaped ? p->escaped : covers_gap(p->covers));
}

static void look(struct parking *p)
{
	_cleanup_free_ pid_t *pids = xcalloc(TREE_PIDS_MAX, sizeof *pids);
	size_t n = list_descendants(p->pmf, pids);

	free(TAKE_PTR(p->escaped));
	covers_drop_ended_scopes(p->covers);
	for (size_t i = 0; i < n && !p->escaped; i++) {
		_cleanup_free_ char *cgroup = cgroup_of(pids[i]);
		_cleanup_json_ json_t *json = NULL;
		_cleanup_shape_ const struct pmf_left *process = NULL;

		if (!tree_is_foreign(cgroup) || covers_include(p->covers, cgroup) || cover_scope(p, cgroup) ||
		    !is_alive(pids[i]))
			continue;
		json = process_json(pids[i]);
		process = pmf_left_read(json);
		p->escaped =
			xasprintf("%s[%d] has left the cgroup of pmfd for %.80s, which pmfd cannot freeze",
				  process->name, (int)pids[i], cgroup);
	}
	show_gap(p);
}

static void on_look(uv_timer_t *timer)
{
	struct parking *p = timer->data;

	look(p);
	p->pause_ms = MIN(2 * p->pause_ms, (uint64_t)LOOK_LAST_MS);
	(void)uv_timer_start(timer, on_look, p->pause_ms, 0);
}

void parking_look_soon(struct pmf *pmf)
{
	struct parking *p = pmf->parking;

	if (!p || p->pause_ms == LOOK_FIRST_MS)
		return;
	p->pause_ms = LOOK_FIRST_MS;
	(void)uv_timer_start(&p->look, on_look, p->pause_ms, 0);
}

static void on_scopes_changed(uv_fs_event_t *handle, const char *file, int events, int status)
{
	if (!file || text_ends_with(file, ".scope"))
		parking_look_soon(handle->data);
}

/* ---- units and containers ---- */

void parking_call_cover(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_cover_params *params = pmf_cover_params_read(json);
	const struct cover_request request = { .name = params->name,
					       .cgroup = params->has.cgroup ? params->cgroup : NULL,
					       .network = params->has.network ? params->network : NULL,
					       .why_not = params->has.why_not ? params->why_not : NULL };
	struct parking *p = ((struct pmf *)ctx)->parking;

	if (!*request.name || *request.name == '/' || (request.cgroup && *request.cgroup != '/')) {
		vl_error_text(call, PMF_ERROR("BadArgument"),
			      "cgroup must begin with a slash, and name with another character");
		return;
	}
	if (p) {
		covers_add(p->covers, &request);
		show_gap(p);
	}
	vl_reply(call, NULL);
}

void parking_call_uncover(struct vl_call *call, json_t *json, void *ctx)
{
	_cleanup_shape_ const struct pmf_uncover_params *params = pmf_uncover_params_read(json);
	struct parking *p = ((struct pmf *)ctx)->parking;

	if (p && *params->name != '/') {
		covers_remove(p->covers, params->name);
		show_gap(p);
	}
	vl_reply(call, NULL);
}

/* ---- start ---- */

static int hand_over_cgroup(const struct gate_page *page, int failfast_fd, struct err *err)
{
	_cleanup_close_ int freezer = -1;
	int r;

	if (tree_place_fd() < 0)
		return err_set(err, -ENOENT, "pmfd has no usable cgroup2");
	r = gate_cgroup_guard(page, tree_place_fd(), err);
	if (r < 0)
		return r;
	freezer = openat(tree_place_fd(), "cgroup.freeze", O_RDWR | O_CLOEXEC);
	r = freezer < 0 ? -errno : failfast_give_freezer(failfast_fd, freezer);
	return r < 0 ? err_set(err, r, "pmfd cannot give failfastd its cgroup.freeze: %s", strerror(-r)) : 0;
}

void parking_begin(struct pmf *pmf, int failfast_fd)
{
	struct gate_page *page = NULL;
	struct err err = { 0 };
	struct parking *p;

	if (failfast_fd < 0 || gate_page_open(true, &page, NULL) < 0)
		return;
	if (hand_over_cgroup(page, failfast_fd, &err) < 0) {
		gate_page_set_gap(page, GATE_GAP_CGROUP, err.text);
		gate_page_closep(&page);
		return;
	}
	p = pmf->parking = xcalloc(1, sizeof *p);
	p->pmf = pmf;
	p->page = page;
	p->covers = covers_new(page, failfast_fd);
	p->look.data = p;
	p->scopes.data = pmf;
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	(void)uv_timer_init(pmf->loop, &p->look); /* cannot fail on a fresh handle */
	(void)uv_fs_event_init(pmf->loop, &p->scopes);
	(void)uv_fs_event_start(&p->scopes, on_scopes_changed, SCOPES_DIR, 0); /* fails without systemd */
	look(p);
	parking_look_soon(pmf);
}

/* ---- the end of an incarnation ---- */

/* Returns one of the processes that it has killed; 0: none was left.  The supervisors of an earlier pmfd
 * stay, because the orphans below them could not be found without them. */
static pid_t kill_descendants(const struct pmf *pmf)
{
	_cleanup_free_ pid_t *pids = xcalloc(TREE_PIDS_MAX, sizeof *pids);
	size_t n = list_descendants(pmf, pids);
	pid_t found = 0, reaped;

	for (size_t i = 0; i < n; i++) {
		(void)kill(pids[i], SIGKILL); /* also a zombie, which may have living threads */
		found = pids[i];
	}
	do
		reaped = waitpid(-1, NULL, WNOHANG);
	while (reaped > 0);
	return found ? found : reaped == 0 ? getpid() : 0;
}

static void forget_tags(const struct pmf *pmf)
{
	_cleanup_(strlist_done) struct strlist ids = { 0 };

	pmf_kill_supervisors(pmf);
	keep_list(&ids);
	for (size_t i = 0; i < ids.n; i++)
		keep_remove(ids.v[i]);
}

int parking_end_all(struct pmf *pmf, struct err *err)
{
	struct parking *p = pmf->parking;
	int r;

	if (!p || !atomic_load(&p->page->for_good))
		return err_set(err, -EBUSY, "this node is not parked for good");
	look(p);
	r = gate_cgroup_shut(p->page, tree_place_fd(), err);
	if (r == 0)
		r = covers_shut(p->covers, err);
	if (r < 0)
		return r;
	for (unsigned waited_ms = 0;; waited_ms += waited_ms < DISK_STALL_MS || !disk_trial_ask().stalls) {
		pid_t pid = kill_descendants(pmf);
		const char *covered = covers_kill(p->covers);

		(void)cgroup_kill(tree_place_fd()); /* if this fails, cgroup_remove() does, too */
		if (!pid && !covered && cgroup_remove(tree_place_fd()))
			break;
		if (waited_ms == END_WITHIN_MS && covered)
			return err_set(err, -ETIMEDOUT, "a process of %s does not end", covered);
		if (waited_ms == END_WITHIN_MS)
			return err_set(err, -ETIMEDOUT, "a process of a service does not end (pid %d)",
				       (int)pid);
		(void)poll(NULL, 0, 1);
	}
	forget_tags(pmf);
	r = covers_finish(p->covers, err);
	if (r < 0)
		return r;
	gate_page_set_gap(p->page, GATE_GAP_PROCESSES, NULL);
	return 0;
}
