#include "node/container/inspect.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include "base/paths.h"
#include "base/portable.h"
#include "base/scan.h"
#include "base/varlink.h"

static int open_proc(pid_t pid, const char *file, int flags)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/%s", (int)pid, file);

	return open(path, flags | O_CLOEXEC);
}

/* 0: there is no such process. */
static ino_t pid_namespace_of(pid_t pid)
{
	_cleanup_close_ int fd = open_proc(pid, "ns/pid", O_PATH);
	struct stat st;

	return fd < 0 || fstat(fd, &st) < 0 ? 0 : st.st_ino;
}

/* Deeper namespaces do not count: each user of a container can make one, and be its root. */
static bool is_init(pid_t pid, uid_t *ret_uid)
{
	_cleanup_free_ char *wanted = xasprintf("NSpid:\t%d\t1", (int)pid);

	FOR_LINES(line, "/proc/%d/status", (int)pid)
		if (sscanf(line, "Uid: %u", ret_uid) != 1 && streq(line, wanted))
			return true;
	return false;
}

static int open_container(pid_t init, ino_t pid_namespace, struct container *ret)
{
	_cleanup_close_ int pidfd = pidfd_open(init, 0);        /* first: the pid may get another process */
	uid_t root = 0;

	if (pidfd < 0)
		return -errno;
	if (pid_namespace_of(init) != pid_namespace || !is_init(init, &root))
		return -ESRCH;
	*ret = (struct container) { .init = init, .pid_namespace = pid_namespace, .root = root, .pidfd = TAKE_FD(pidfd),
				    .network = open_proc(init, "ns/net", O_RDONLY), .pmfd = -1 };
	return 0;
}

/* A symbolic link of the container must not lead to a socket of the machine. */
static int open_pmfd(pid_t pid)
{
	struct open_how how = { .flags = O_PATH | O_CLOEXEC, .resolve = RESOLVE_IN_ROOT | RESOLVE_NO_SYMLINKS };
	_cleanup_close_ int root = open_proc(pid, "root", O_PATH);

	return (int)syscall(SYS_openat2, root, PATH_PMFD_SOCK VL_ROOT_SUFFIX, &how, sizeof how);
}

int container_of_caller(pid_t pid, uid_t uid, struct container *ret, struct err *err)
{
	ino_t pid_namespace = pid_namespace_of(pid);
	struct container c = { 0 };
	int candidate;

	FOR_NAMES(name, "/proc")
		if (pid_namespace && !c.init && number_parse(name, 1, INT32_MAX, &candidate) == 0)
			(void)open_container(candidate, pid_namespace, &c);
	if (!c.init)
		return err_set(err, -ESRCH, "a container needs a pid namespace of its own, directly below that of its machine");
	if (uid != c.root) {
		container_done(&c);
		return err_set(err, -EPERM, "only root of the container can make it a node");
	}
	c.pmfd = open_pmfd(pid);
	if (c.pmfd < 0) {
		container_done(&c);
		return err_set(err, -ENOENT, "pmfd does not run in the container");
	}
	*ret = c;
	return 0;
}

char *container_identity(const struct container *c) { return xasprintf("%d %llu", (int)c->init, (unsigned long long)c->pid_namespace); }

int container_find(const char *identity, struct container *ret)
{
	unsigned long long pid_namespace;
	int init;

	return sscanf(identity, "%d %llu", &init, &pid_namespace) == 2 ? open_container(init, (ino_t)pid_namespace, ret) : -EINVAL;
}

/* ---- its cgroup ---- */

/* Ends with a slash.  "": the process is gone. */
static char *cgroup_dir_of(pid_t pid)
{
	FOR_LINES(line, "/proc/%d/cgroup", (int)pid)
		if (text_after(line, "0::"))
			return xasprintf("%s%s", line + 3, streq(line, "0::/") ? "" : "/");
	return xstrdup("");
}

/* Its processes may make further pid namespaces.  A process that has ended counts as inside. */
static bool is_inside(const struct container *c, pid_t pid)
{
	struct process_stat st;

	for (; pid > 1 && pid_namespace_of(pid) != c->pid_namespace; pid = st.parent)
		if (!scan_process(pid, &st) || st.state == 'Z')
			return true;
	return pid > 1;
}

/* With systemd inside, the first process and the caller are in two cgroups below that of the container. */
char *container_cgroup(const struct container *c, pid_t caller)
{
	_cleanup_free_ char *top = cgroup_dir_of(c->init), *of_caller = cgroup_dir_of(caller);
	size_t common = 0;
	int pid;

	for (size_t i = 0; top[i] && top[i] == of_caller[i]; i++)
		common = top[i] == '/' ? i : common;
	if (!common)
		return NULL;
	top[common + 1] = '\0';
	FOR_NAMES(name, "/proc") {
		_cleanup_free_ char *dir = number_parse(name, 1, INT32_MAX, &pid) == 0 ? cgroup_dir_of(pid) : NULL;

		if (dir && text_after(dir, top) && !is_inside(c, pid))
			return NULL;
	}
	return xstrndup(top, common);
}

void container_done(struct container *c)
{
	if (!c->init)
		return;
	closep(&c->pidfd);
	closep(&c->network);
	closep(&c->pmfd);
	*c = (struct container) { 0 };
}
