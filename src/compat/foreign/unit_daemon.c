#include "compat/foreign/unit_daemon.h"

#include "api/dsdl/work.h"
#include "base/scan.h"

static bool has_process(const struct processes *list, pid_t pid)
{
	for (size_t i = 0; i < list->n; i++)
		if (list->v[i] == pid)
			return true;
	return false;
}

static struct unit_daemon find_daemon(const struct processes *list)
{
	struct unit_daemon found = { 0 };
	struct process_stat st;

	for (size_t i = 0; i < list->n; i++) {
		if (!scan_process(list->v[i], &st) || has_process(list, st.parent))
			continue;
		if (found.pid)
			return (struct unit_daemon){ 0 };
		found = (struct unit_daemon){ list->v[i], getsid(list->v[i]), st.start };
	}
	return found;
}

/* A daemon that replaces itself begins a new session. */
static bool are_workers(const struct processes *list, pid_t session)
{
	for (size_t i = 0; i < list->n; i++) {
		pid_t own = getsid(list->v[i]);

		if (own > 0 && own != session)
			return false;
	}
	return list->n;
}

bool unit_daemon_has_died(struct unit *unit, struct unit_daemon *daemon)
{
	_cleanup_(processes_done) struct processes list = { 0 };
	_cleanup_free_ char *cgroup = NULL, *state = NULL;
	struct process_stat st;

	if (daemon->pid && scan_process(daemon->pid, &st) && st.start == daemon->start) {
		daemon->is_steady = true;
		return false;
	}
	if (daemon->is_known || (daemon->is_known = !unit_lacks_main_process(unit)))
		return false;
	cgroup = unit_kind_property(unit, "ControlGroup");
	if (*cgroup)
		FOR_LINES(pid, "/sys/fs/cgroup%s/cgroup.procs", cgroup)
			processes_add(&list, (pid_t)strtol(pid, NULL, 10));
	state = unit_property(unit, "ActiveState");
	if (daemon->is_steady && streq(state, "active") && are_workers(&list, daemon->session))
		return true;
	*daemon = find_daemon(&list);
	return false;
}
