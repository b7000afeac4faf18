#include "storage/mount/guard.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <libgen.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <linux/fs.h>

#include "base/buf.h"
#include "base/paths.h"
#include "base/portable.h"

/* 1: it has changed. */
static int set_immutable(const char *path, bool on)
{
	_cleanup_close_ int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	int flags = 0;

	if (fd < 0 || ioctl(fd, FS_IOC_GETFLAGS, &flags) < 0)
		return errno == ENOTTY ? -EOPNOTSUPP : -errno;
	if (((flags & FS_IMMUTABLE_FL) != 0) == on)
		return 0;
	flags ^= FS_IMMUTABLE_FL;
	if (ioctl(fd, FS_IOC_SETFLAGS, &flags) < 0)
		return errno == ENOTTY ? -EOPNOTSUPP : -errno;
	return 1;
}

/* A directory changes after its files.  So the top one tells whether an earlier walk has ended. */
static int set_tree(char *top, bool on)
{
	FTS *walk = fts_open((char *[]){ top, NULL }, FTS_PHYSICAL | FTS_NOCHDIR | FTS_XDEV, NULL);
	size_t count = 0;
	int r = 0;

	if (!walk)
		return -errno;
	for (const FTSENT *entry; r >= 0 && (entry = fts_read(walk));)
		if (entry->fts_info == FTS_DP || entry->fts_info == FTS_F)
			r = ++count > GUARD_FILES_MAX ? -E2BIG : set_immutable(entry->fts_path, on);
	(void)fts_close(walk);
	return MIN(r, 0);
}

bool path_is_immutable(const char *path)
{
	struct statx st;

	return statx(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, 0, &st) == 0 &&
	       (st.stx_attributes & STATX_ATTR_IMMUTABLE);
}

static int guard_below(const char *parent, const char *name, bool on)
{
	/* A copy of the mount of the parent, without the mounts below it. */
	_cleanup_close_ int tree = sys_open_tree(AT_FDCWD, parent, SYS_OPEN_TREE_CLONE | O_CLOEXEC);
	_cleanup_free_ char *path = NULL;
	int r, top;

	if (tree < 0)
		return !on && errno == ENOENT ? 0 : -errno;
	path = xasprintf("/proc/self/fd/%d/%s", tree, name);
	if (on && mkdir(path, 0755) < 0 && errno != EEXIST)
		return -errno;
	if (path_is_immutable(path) == on)
		return 0;
	r = set_tree(path, on);
	top = set_immutable(path, on);
	return top < 0 ? top : r;
}

int mount_point_guard(const char *point, bool on, struct err *err)
{
	_cleanup_free_ char *for_parent = xstrdup(point), *for_name = xstrdup(point);
	const char *parent = dirname(for_parent);
	int r = on ? path_mkdirs(parent, 0755) : 0;

	if (r == 0)
		r = guard_below(parent, basename(for_name), on);
	if (r == -E2BIG)
		return err_set(
			err, r,
			"the directory below the mount point %s has more than %d files; move them away",
			point, GUARD_FILES_MAX);
	if (r < 0)
		return err_set(err, r, "cannot %s the directory below the mount point %s: %s",
			       on ? "write-protect" : "unprotect", point, strerror(-r));
	return 0;
}
