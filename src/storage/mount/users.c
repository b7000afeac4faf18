#include "storage/mount/users.h"

#include <fcntl.h>
#include <linux/loop.h>
#include <linux/sockios.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>

#include "base/paths.h"
#include "base/portable.h"
#include "base/scan.h"
#include "storage/mount/table.h"

#define NAMED_MAX 8             /* users that a text names */
#define UNIX_FILE SIOCPROTOPRIVATE       /* SIOCUNIXFILE of linux/un.h, which cannot be included beside the C library */

/* A link of /proc leads to the file without a search of its path, so a hung disk does not block this call. */
static bool is_on(const char *path, const struct mount_scope *scope)
{
	struct statx st;

	if (statx(AT_FDCWD, path, AT_STATX_DONT_SYNC | AT_NO_AUTOMOUNT, STATX_MNT_ID, &st) < 0)
		return false;
	if (scope->device && makedev(st.stx_dev_major, st.stx_dev_minor) == scope->device)
		return true;
	for (size_t i = 0; i < scope->id_count && (st.stx_mask & STATX_MNT_ID); i++)
		if ((uint64_t)scope->ids[i] == st.stx_mnt_id)
			return true;
	return false;
}

/* ---- processes ---- */

/* The link of a socket does not lead to its name.  The socket itself knows that, in any namespace, and also after the name was removed. */
static bool is_socket_on(int pidfd, const char *link, const struct mount_scope *scope)
{
	_cleanup_close_ int copy = -1, file = -1;
	_cleanup_free_ char *path = NULL;
	char text[32] = "";

	if (readlink(link, text, sizeof text - 1) < 0 || !text_after(text, "socket:") ||
	    getxattr(link, "system.sockprotoname", text, sizeof text - 1) < 0 || !text_after(text, "UNIX"))
		return false;
	copy = pidfd_getfd(pidfd, (int)strtol(basename(link), NULL, 10), 0);
	file = copy < 0 ? -1 : ioctl(copy, UNIX_FILE);
	path = xasprintf("/proc/self/fd/%d", file);
	return file >= 0 && is_on(path, scope);
}

/* id: of the process, or of one of its threads */
static bool task_uses(int pidfd, const char *id, const struct mount_scope *scope)
{
	static const char *const links[] = { "cwd", "root", "exe" }, *const dirs[] = { "fd", "map_files" };

	for (size_t i = 0; i < ARRAY_SIZE(links); i++) {
		_cleanup_free_ char *path = xasprintf("/proc/%s/%s", id, links[i]);

		if (is_on(path, scope))
			return true;
	}
	for (size_t i = 0; i < ARRAY_SIZE(dirs); i++)
		FOR_NAMES(name, "/proc/%s/%s", id, dirs[i]) {
			_cleanup_free_ char *path = xasprintf("/proc/%s/%s/%s", id, dirs[i], name);

			if (is_on(path, scope) || (i == 0 && is_socket_on(pidfd, path, scope)))
				return true;
		}
	return false;
}

/* When the first thread of a process has ended, the process is a zombie.  Its other threads may still have files open. */
static bool process_uses(int pidfd, const char *id, char state, const struct mount_scope *scope)
{
	if (state != 'Z')
		return task_uses(pidfd, id, scope);
	FOR_NAMES(thread, "/proc/%s/task", id)
		if (task_uses(pidfd, thread, scope))
			return true;
	return false;
}

static void add_process(pid_t pid, const struct mount_scope *scope, struct mount_users *ret)
{
	/* The pidfd comes first: if the process ends meanwhile, a later process with its number is not taken for it. */
	_cleanup_close_ int fd = pidfd_open(pid, 0);
	_cleanup_free_ char *id = xasprintf("%d", (int)pid), *exe = xasprintf("/proc/%s/exe", id);
	struct mount_user *user = &ret->v[ret->n];
	struct process_stat st;
	char program[4096] = "";

	if (fd < 0 || !scan_process(pid, &st) || !process_uses(fd, id, st.state, scope))
		return;
	(void)!readlink(exe, program, sizeof program - 1);
	*user = (struct mount_user) { .pid = pid, .fd = TAKE_FD(fd), .has_terminal = st.terminal, .is_cluster = path_is_in(program, PREFIX_SC) };
	text_printf(user->name, sizeof user->name, "%s", st.name);
	ret->n++;
}

static void find_processes(const struct mount_scope *scope, struct mount_users *ret)
{
	int pid;

	FOR_NAMES(name, "/proc")
		if (ret->n < MOUNT_USERS_MAX && number_parse(name, 2, INT32_MAX, &pid) == 0 && pid != getpid() && pid != getppid())
			add_process(pid, scope, ret);
}

/* ---- users inside the kernel ---- */

static void find_loops(const struct mount_scope *scope, struct strlist *ret)
{
	FOR_NAMES(name, "/sys/block") {
		_cleanup_free_ char *node = xasprintf("/dev/%s", name);
		_cleanup_close_ int fd = scope->device && text_after(name, "loop") ? open(node, O_RDONLY | O_CLOEXEC | O_NONBLOCK) : -1;
		struct loop_info64 info;

		if (fd >= 0 && ioctl(fd, LOOP_GET_STATUS64, &info) == 0 && info.lo_device == scope->device)
			strlist_take(ret, xasprintf("loop device %s (%.63s)", node, (const char *)info.lo_file_name));
	}
}

/* A file of /proc whose lines begin with a path. */
static void find_paths(const char *file, const char *what, const char *point, struct strlist *ret)
{
	FOR_LINES(line, "%s", file) {
		_cleanup_free_ char *path = mount_unescape(strsep(&line, " \t"));

		if (path_is_in(path, point))
			strlist_take(ret, xasprintf("%s %s", what, path));
	}
}

/* ---- all ---- */

void mount_users_find(const struct mount_scope *scope, struct mount_users *ret)
{
	ret->n = 0;
	ret->kernel = (struct strlist) { 0 };
	find_processes(scope, ret);
	find_loops(scope, &ret->kernel);
	find_paths("/proc/swaps", "swap file", scope->point, &ret->kernel);
	find_paths("/proc/fs/nfs/exports", "NFS export", scope->point, &ret->kernel);
}

void mount_users_done(struct mount_users *users)
{
	for (size_t i = 0; i < users->n; i++)
		close(users->v[i].fd);
	users->n = 0;
	strlist_done(&users->kernel);
}

char *mount_users_text(const struct mount_users *users)
{
	size_t all = users->n + users->kernel.n;
	struct buf b = { 0 };

	for (size_t i = 0; i < MIN(all, (size_t)NAMED_MAX); i++) {
		if (i)
			buf_puts(&b, ", ");
		if (i < users->kernel.n)
			buf_puts(&b, users->kernel.v[i]);
		else
			buf_printf(&b, "process %d (%s)", (int)users->v[i - users->kernel.n].pid, users->v[i - users->kernel.n].name);
	}
	if (all > NAMED_MAX)
		buf_printf(&b, " and %zu more", all - NAMED_MAX);
	return buf_take(&b);
}
