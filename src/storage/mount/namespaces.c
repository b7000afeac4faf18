#include "base/scan.h"
#include "storage/mount/namespaces.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>

/* The number of the mount namespace of a process; 0: the process has ended. */
static ino_t namespace_of(const char *pid)
{
	_cleanup_free_ char *path = xasprintf("/proc/%s/ns/mnt", pid);
	struct stat st;

	return stat(path, &st) == 0 ? st.st_ino : 0;
}

void namespaces_find(struct namespaces *ret)
{
	_cleanup_free_ ino_t *seen = NULL;
	size_t seen_count = 0;

	*ret = (struct namespaces) { 0 };
	FOR_NAMES(name, "/proc") {
		pid_t pid = (pid_t)strtol(name, NULL, 10);
		ino_t id = pid > 0 ? namespace_of(name) : 0;
		bool known = id == 0 || id == namespace_of("self");

		for (size_t i = 0; i < seen_count && !known; i++)
			known = seen[i] == id;
		if (known)
			continue;
		seen = xrealloc(seen, (seen_count + 1) * sizeof *seen);
		seen[seen_count++] = id;
		ret->v = xrealloc(ret->v, (ret->n + 1) * sizeof *ret->v);
		ret->v[ret->n++] = pid;
	}
}

void namespaces_done(struct namespaces *all)
{
	free(all->v);
	*all = (struct namespaces) { 0 };
}

void namespace_unmount(pid_t pid, const struct strlist *points)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/ns/mnt", (int)pid);
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
	pid_t child = fd < 0 || points->n == 0 ? -1 : fork();

	if (child == 0) {
		if (setns(fd, CLONE_NEWNS) < 0)
			_exit(1);
		for (size_t i = 0; i < points->n; i++)
			(void)umount2(points->v[i], UMOUNT_NOFOLLOW);
		_exit(0);
	}
	while (child > 0 && waitpid(child, NULL, 0) < 0 && errno == EINTR)
		;
}
