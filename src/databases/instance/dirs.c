#include "databases/instance/dirs.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/fsuid.h>
#include <sys/stat.h>

#include "base/buf.h"

#define LINKS_MAX 8

static int walk(int from, const char *path, bool creates, unsigned links);

/* -EPERM: it is a link that does not count. */
static int enter(int dir, const char *name, unsigned links)
{
	_cleanup_close_ int fd = openat(dir, name, O_PATH | O_NOFOLLOW | O_CLOEXEC), end = -1;
	char target[PATH_MAX] = "";
	struct stat link, st;

	if (fd < 0 || fstat(fd, &link) < 0)
		return -errno;
	if (!S_ISLNK(link.st_mode))
		return TAKE_FD(fd);
	if (links == LINKS_MAX || readlinkat(fd, "", target, sizeof target - 1) < 0)
		return -ELOOP;
	end = walk(dir, target, false, links + 1);
	if (end >= 0 && link.st_uid && (fstat(end, &st) < 0 || st.st_uid != link.st_uid))
		return -EPERM;
	return TAKE_FD(end);
}

static int walk(int from, const char *path, bool creates, unsigned links)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int dir = enter(from, *path == '/' ? "/" : ".", links);

	strlist_split(&names, path, "/");
	for (size_t i = 0; i < names.n && dir >= 0; i++) {
		_cleanup_close_ int above = dir;

		if (creates)
			(void)mkdirat(above, names.v[i], 0755);
		dir = enter(above, *names.v[i] ? names.v[i] : ".", links);
	}
	return dir;
}

const char *dir_last_name(const char *path)
{
	return strrchr(path, '/') + 1;
}

static int open_parent(const char *path, bool creates, struct err *err)
{
	_cleanup_free_ char *above = xstrndup(path, (size_t)(dir_last_name(path) - path));
	int fd = walk(AT_FDCWD, above, creates, 0);

	if (fd == -EPERM)
		return err_set(err, fd,
			       "%s has a link that a user could redirect; give it to root with chown -h",
			       above);
	return fd < 0 ? err_set(err, fd, "cannot open %s: %s", above, strerror(-fd)) : fd;
}

int dir_open_parent(const char *path, struct err *err)
{
	return open_parent(path, false, err);
}

static bool make_as(int parent, const char *name, mode_t mode, uid_t uid, gid_t gid)
{
	gid_t our_gid = (gid_t)setfsgid(gid);
	uid_t our_uid = (uid_t)setfsuid(uid);
	bool is_made = mkdirat(parent, name, mode) == 0;

	(void)setfsuid(our_uid);
	(void)setfsgid(our_gid);
	return is_made;
}

/* The owner makes it if that is allowed, because then the owner could also replace it before a chown. */
int dir_make(const char *path, mode_t mode, uid_t uid, gid_t gid, struct err *err)
{
	_cleanup_close_ int parent = -1, made = -1;
	const char *name = dir_last_name(path);

	if (access(path, F_OK) == 0)
		return 0;
	parent = open_parent(path, true, err);
	if (parent < 0 || make_as(parent, name, mode, uid, gid))
		return MIN(parent, 0);
	if (mkdirat(parent, name, mode) == 0)
		made = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (made >= 0 ? fchown(made, uid, gid) < 0 : errno != EEXIST)
		return err_set(err, -errno, "cannot create %s: %s", path, strerror(errno));
	return 0;
}

int dir_rename(const char *from, const char *to, unsigned flags, struct err *err)
{
	_cleanup_close_ int parent = dir_open_parent(from, err);

	if (parent >= 0 && renameat2(parent, dir_last_name(from), parent, dir_last_name(to), flags) < 0)
		return err_set(err, -errno, "cannot rename %s to %s: %s", from, to, strerror(errno));
	return MIN(parent, 0);
}

int dir_remove(const char *path, struct err *err)
{
	_cleanup_close_ int parent = dir_open_parent(path, err);

	if (parent >= 0 && unlinkat(parent, dir_last_name(path), AT_REMOVEDIR) < 0)
		return err_set(err, -errno, "cannot remove %s: %s", path, strerror(errno));
	return MIN(parent, 0);
}
