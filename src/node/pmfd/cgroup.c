#include "node/pmfd/cgroup.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>

#include "base/scan.h"
#include "storage/mount/mountinfo.h"

char *cgroup_of(pid_t pid)
{
	FOR_LINES(line, "/proc/%d/cgroup", (int)pid)
		if (text_after(line, "0::"))
			return xstrdup(line + 3);
	return NULL;
}

bool cgroup_contains(const char *outer, const char *inner)
{
	const char *rest = inner ? text_after(inner, outer) : NULL;

	return rest && (!*rest || *rest == '/' || streq(outer, "/"));
}

int cgroup_open(const char *cgroup)
{
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };

	(void)mountinfo_load(0, &info); /* if it fails, none is found */
	for (size_t i = 0; i < info.n; i++) {
		const struct mount_entry *m = &info.v[i];
		_cleanup_free_ char *path = xasprintf("%s%s", m->point, cgroup);

		if (streq(m->type, "cgroup2") && streq(m->root, "/") && mountinfo_at(&info, m->point) == m) {
			int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

			return fd < 0 ? -errno : fd;
		}
	}
	return -ENOENT;
}

static void fts_closep(FTS **walk)
{
	if (*walk)
		(void)fts_close(*walk);
}

static FTS *begin_walk(int fd)
{
	_cleanup_free_ char *link = xasprintf("/proc/self/fd/%d", fd), *path = realpath(link, NULL);

	return path ? fts_open((char *[]){ path, NULL }, FTS_PHYSICAL | FTS_NOCHDIR, NULL) : NULL;
}

/* The path of the next cgroup, inner ones first; NULL: none is left. */
static const char *next_cgroup(FTS *walk)
{
	for (const FTSENT *entry; walk && (entry = fts_read(walk));)
		if (entry->fts_info == FTS_DP)
			return entry->fts_path;
	return NULL;
}

bool cgroup_has_only(int fd, bool (*is_wanted)(pid_t pid, const void *ctx), const void *ctx)
{
	_cleanup_(fts_closep) FTS *walk = begin_walk(fd);
	int pid;

	for (const char *path; (path = next_cgroup(walk));)
		FOR_LINES(line, "%s/cgroup.procs", path)
			if (number_parse(line, 1, INT32_MAX, &pid) < 0 || !is_wanted(pid, ctx))
				return false;
	return walk != NULL;
}

static bool write_digit(int fd, const char *file, char digit)
{
	_cleanup_close_ int to = openat(fd, file, O_WRONLY | O_CLOEXEC);

	return to >= 0 && write(to, &digit, 1) == 1;
}

bool cgroup_kill(int fd)
{
	return write_digit(fd, "cgroup.kill", '1');
}

bool cgroup_freeze(int fd, bool frozen)
{
	return write_digit(fd, "cgroup.freeze", frozen ? '1' : '0');
}

bool cgroup_is_gone(int fd)
{
	return fd < 0 || (faccessat(fd, "cgroup.procs", F_OK, 0) < 0 && errno == ENOENT);
}

bool cgroup_is_empty(int fd)
{
	char events[128];

	(void)scan_text(events, sizeof events, "/proc/self/fd/%d/cgroup.events", fd);
	return strstr(events, "populated 0") || cgroup_is_gone(fd);
}

/* Thaws the cgroups first.  After the removal of frozen ones, the kernel may never report the cgroups above
 * as frozen again. */
bool cgroup_remove(int fd)
{
	_cleanup_(fts_closep) FTS *walk = NULL;

	if (cgroup_is_empty(fd) && cgroup_freeze(fd, false))
		walk = begin_walk(fd);
	for (const char *path; (path = next_cgroup(walk));)
		(void)rmdir(path); /* the result shows a failure */
	return cgroup_is_gone(fd);
}
