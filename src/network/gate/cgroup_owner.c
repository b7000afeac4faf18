#include "network/gate/cgroup_owner.h"

#include <inttypes.h>
#include <limits.h>
#include <sys/stat.h>

#include "base/paths.h"
#include "base/scan.h"

#define DIRECTORY "/run/cluster/cgroup-owners"

static char *link_of(uint64_t id)
{
	return xasprintf("%s/%" PRIu64, path_state(DIRECTORY), id);
}

static char *target_of(const char *link)
{
	char target[PATH_MAX];
	ssize_t n = readlink(link, target, sizeof target);

	return n > 0 ? xstrndup(target, (size_t)n) : NULL;
}

void cgroup_owners_begin(void)
{
	(void)path_mkdirs(path_state(DIRECTORY), 0700);
}

void cgroup_owner_set(int cgroup_fd, const char *owner)
{
	struct stat st;

	if (!owner || cgroup_fd < 0 || fstat(cgroup_fd, &st) < 0)
		return;
	const char *comma = strchr(owner, ',');
	_cleanup_free_ char *of_fd = xasprintf("/proc/self/fd/%d", cgroup_fd), *path = target_of(of_fd);
	_cleanup_free_ char *link = link_of(st.st_ino);
	_cleanup_free_ char *target = xasprintf("%s %s", comma ? comma + 1 : owner, path ?: "");

	(void)!symlink(target, link); /* it may exist already */
}

char *cgroup_owner(uint64_t id)
{
	_cleanup_free_ char *link = link_of(id), *target = target_of(link);

	return target ? xstrndup(target, strcspn(target, " ")) : NULL;
}

void cgroup_owners_list_removed(struct strlist *ret)
{
	FOR_NAMES(name, "%s", path_state(DIRECTORY)) {
		uint64_t id = strtoull(name, NULL, 10);
		_cleanup_free_ char *link = link_of(id), *target = target_of(link);
		const char *blank = target ? strchr(target, ' ') : NULL;
		struct stat st;

		if (blank && (stat(blank + 1, &st) < 0 || st.st_ino != id))
			strlist_add(ret, link);
	}
}

void cgroup_owners_forget(const struct strlist *removed)
{
	for (size_t i = 0; i < removed->n; i++)
		(void)unlink(removed->v[i]);
}

char *cgroup_owner_of_process(pid_t pid)
{
	static const char top[] = "/sys/fs/cgroup";
	_cleanup_free_ char *path = NULL;
	char *resource = NULL;
	struct stat st;

	FOR_LINES(line, "/proc/%d/cgroup", (int)pid)
		if (text_after(line, "0::/") && !path)
			path = xasprintf("%s%s", top, line + strlen("0::"));
	for (; path && !resource && strlen(path) > strlen(top); *strrchr(path, '/') = '\0')
		if (stat(path, &st) == 0)
			resource = cgroup_owner(st.st_ino);
	return resource;
}
