#include "storage/mount/users.h"

#include <dirent.h>
#include <fcntl.h>
#include <linux/loop.h>
#include <linux/sockios.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>

#include "base/paths.h"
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

/* Calls fn for each entry of a directory until it returns true. */
static bool any_entry(const char *dir, bool (*fn)(const char *path, const struct mount_scope *scope), const struct mount_scope *scope)
{
	DIR *d = opendir(dir);
	const struct dirent *e;
	bool found = false;

	while (d && !found && (e = readdir(d))) {
		_cleanup_free_ char *path = xasprintf("%s/%s", dir, e->d_name);

		found = e->d_name[0] != '.' && fn(path, scope);
	}
	if (d)
		(void)closedir(d);
	return found;
}

/* ---- processes ---- */

/* process: /proc/PID, or /proc/PID/task/TID */
static bool task_uses(const char *process, const struct mount_scope *scope)
{
	static const char *const links[] = { "cwd", "root", "exe" }, *const dirs[] = { "fd", "map_files" };

	for (size_t i = 0; i < ARRAY_SIZE(links); i++) {
		_cleanup_free_ char *path = xasprintf("%s/%s", process, links[i]);

		if (is_on(path, scope))
			return true;
	}
	for (size_t i = 0; i < ARRAY_SIZE(dirs); i++) {
		_cleanup_free_ char *path = xasprintf("%s/%s", process, dirs[i]);

		if (any_entry(path, is_on, scope))
			return true;
	}
	return false;
}

/* The link of a socket does not lead to its name.  The socket itself knows that, in any namespace, and also after the name was removed. */
static bool is_socket_on(int pidfd, const char *link, int number, const struct mount_scope *scope)
{
	_cleanup_close_ int copy = -1, file = -1;
	_cleanup_free_ char *path = NULL;
	char text[32] = "";

	if (readlink(link, text, sizeof text - 1) < 0 || !text_after(text, "socket:") ||
	    getxattr(link, "system.sockprotoname", text, sizeof text - 1) < 0 || !text_after(text, "UNIX"))
		return false;
	copy = (int)syscall(SYS_pidfd_getfd, pidfd, number, 0);
	file = copy < 0 ? -1 : ioctl(copy, UNIX_FILE);
	path = xasprintf("/proc/self/fd/%d", file);
	return file >= 0 && is_on(path, scope);
}

static bool has_socket_on(const struct mount_user *user, const struct mount_scope *scope)
{
	_cleanup_free_ char *dir = xasprintf("/proc/%d/fd", (int)user->pid);
	DIR *d = opendir(dir);
	bool found = false;
	int number;

	for (const struct dirent *e; d && !found && (e = readdir(d));) {
		_cleanup_free_ char *link = xasprintf("%s/%s", dir, e->d_name);

		found = number_parse(e->d_name, 0, INT32_MAX, &number) == 0 && is_socket_on(user->fd, link, number, scope);
	}
	if (d)
		(void)closedir(d);
	return found;
}

/* "12 (name) S 1 12 12 34816 ...": the state and the number of the terminal. */
static bool read_stat(pid_t pid, char *ret_state, bool *ret_terminal)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/stat", (int)pid);
	char line[512] = "";
	const char *end;
	FILE *f = fopen(path, "re");
	int terminal;

	if (!f)
		return false;
	end = fgets(line, sizeof line, f) ? strrchr(line, ')') : NULL;  /* a name may contain blanks and parentheses */
	(void)fclose(f);
	if (!end || sscanf(end, ") %c %*d %*d %*d %d", ret_state, &terminal) != 2)
		return false;
	*ret_terminal = terminal != 0;
	return true;
}

/* When the first thread of a process has ended, the process is a zombie.  Its other threads may still have files open. */
static bool process_uses(pid_t pid, char state, const struct mount_scope *scope)
{
	_cleanup_free_ char *process = xasprintf("/proc/%d", (int)pid), *tasks = xasprintf("%s/task", process);

	return state == 'Z' ? any_entry(tasks, task_uses, scope) : task_uses(process, scope);
}

static void read_name(struct mount_user *user)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/comm", (int)user->pid), *exe = xasprintf("/proc/%d/exe", (int)user->pid);
	char program[4096];
	ssize_t n = readlink(exe, program, sizeof program - 1);
	FILE *f = fopen(path, "re");

	if (f && fgets(user->name, sizeof user->name, f))
		user->name[strcspn(user->name, "\n")] = '\0';
	if (f)
		(void)fclose(f);
	program[MAX(n, (ssize_t)0)] = '\0';
	user->is_cluster = path_is_in(program, PREFIX_SC);
}

static void add_process(pid_t pid, const struct mount_scope *scope, struct mount_users *ret)
{
	struct mount_user user = { .pid = pid, .fd = (int)syscall(SYS_pidfd_open, pid, 0) };
	char state;

	/* The pidfd comes first: if the process ends meanwhile, a later process with its number is not taken for it. */
	if (user.fd < 0)
		return;
	if (!read_stat(pid, &state, &user.has_terminal) || !(process_uses(pid, state, scope) || has_socket_on(&user, scope))) {
		close(user.fd);
		return;
	}
	read_name(&user);
	ret->v[ret->n++] = user;
}

static void find_processes(const struct mount_scope *scope, struct mount_users *ret)
{
	DIR *d = opendir("/proc");
	const struct dirent *e;

	while (d && ret->n < MOUNT_USERS_MAX && (e = readdir(d))) {
		pid_t pid = (pid_t)strtol(e->d_name, NULL, 10);

		if (pid > 1 && pid != getpid() && pid != getppid())
			add_process(pid, scope, ret);
	}
	if (d)
		(void)closedir(d);
}

/* ---- users inside the kernel ---- */

static void find_loops(const struct mount_scope *scope, struct strlist *ret)
{
	DIR *d = opendir("/sys/block");
	const struct dirent *e;

	while (d && scope->device && (e = readdir(d))) {
		_cleanup_free_ char *node = xasprintf("/dev/%s", e->d_name);
		_cleanup_close_ int fd = strncmp(e->d_name, "loop", 4) == 0 ? open(node, O_RDONLY | O_CLOEXEC | O_NONBLOCK) : -1;
		struct loop_info64 info;

		if (fd >= 0 && ioctl(fd, LOOP_GET_STATUS64, &info) == 0 && info.lo_device == scope->device)
			strlist_take(ret, xasprintf("loop device %s (%.63s)", node, (const char *)info.lo_file_name));
	}
	if (d)
		(void)closedir(d);
}

/* A file of /proc whose lines begin with a path. */
static void find_paths(const char *file, const char *what, const char *point, struct strlist *ret)
{
	_cleanup_free_ char *line = NULL;
	FILE *f = fopen(file, "re");
	size_t size = 0;

	while (f && getline(&line, &size, f) > 0) {
		line[strcspn(line, " \t\n")] = '\0';
		_cleanup_free_ char *path = mount_unescape(line);

		if (path_is_in(path, point))
			strlist_take(ret, xasprintf("%s %s", what, path));
	}
	if (f)
		(void)fclose(f);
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
