/* pmfd adopts the orphans of its methods.  So each process that it has started stays a descendant of pmfd or
 * of a supervisor, in whatever cgroup it is. */
#include "node/pmfd/parking.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "base/log.h"
#include "base/scan.h"
#include "network/gate/cgroup.h"
#include "node/failfastd/failfast.h"
#include "node/pmfd/keep.h"
#include "node/pmfd/tree.h"

#define LOOK_FIRST_MS 250   /* the pause between two looks doubles ... */
#define LOOK_LAST_MS  64000 /* ... up to this */
#define END_WITHIN_MS 3000  /* a process in uninterruptible sleep does not end */

struct parking {
	struct pmf *pmf;
	struct gate_page *page;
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

/* 0: there is none. */
static pid_t find_escaped(const struct pmf *pmf)
{
	_cleanup_free_ pid_t *pids = xcalloc(TREE_PIDS_MAX, sizeof *pids);
	size_t n = list_descendants(pmf, pids);

	for (size_t i = 0; i < n; i++)
		if (tree_has_left(pids[i]) && is_alive(pids[i]))
			return pids[i];
	return 0;
}

static void on_look(uv_timer_t *timer)
{
	struct parking *p = timer->data;
	pid_t pid = find_escaped(p->pmf);
	_cleanup_json_ json_t *json = pid ? process_json(pid) : NULL;
	_cleanup_shape_ const struct pmf_left *process = pmf_left_read(json);
	_cleanup_free_ char *why = NULL;

	if (pid)
		why = xasprintf(
			"%s[%d] has left the cgroup of pmfd; start it with runuser -u or setpriv, not "
			"with su",
			process->name, (int)pid);
	gate_page_set_gap(p->page, GATE_GAP_PROCESSES, why);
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
	freezer = openat(tree_place_fd(), "cgroup.freeze", O_WRONLY | O_CLOEXEC);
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
	p->look.data = p;
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	(void)uv_timer_init(pmf->loop, &p->look); /* cannot fail on a fresh handle */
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
	r = gate_cgroup_shut(p->page, tree_place_fd(), err);
	if (r < 0)
		return r;
	for (unsigned waited_ms = 0;; waited_ms++) {
		pid_t pid = kill_descendants(pmf);

		tree_kill_place();
		if (!pid && tree_remove_place())
			break;
		if (waited_ms == END_WITHIN_MS)
			return err_set(err, -ETIMEDOUT, "a process of a service does not end (pid %d)",
				       (int)pid);
		(void)poll(NULL, 0, 1);
	}
	forget_tags(pmf);
	gate_page_set_gap(p->page, GATE_GAP_PROCESSES, NULL);
	return 0;
}
