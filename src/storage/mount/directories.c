#include "storage/mount/directories.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include "base/log.h"
#include "base/paths.h"
#include "storage/mount/filesystem.h"

char *directory_path(const char *top, const char *state, const char *directory)
{
	_cleanup_free_ char *name = xstrdup(directory);

	for (char *slash = name; (slash = strchr(slash, '/'));)
		*slash = '+';
	return xasprintf("%s/" DIRECTORIES_FOLDER "/%s%s", top, state, name);
}

struct mount_line directory_line(const char *top, const char *directory)
{
	return (struct mount_line){ .device = directory_path(top, "", directory),
				    .point = xstrdup(directory),
				    .type = xstrdup("none"),
				    .options = xstrdup("bind") };
}

bool directory_is_line(const char *top, const struct mount_line *line)
{
	_cleanup_free_ char *path = directory_path(top, "", line->point);

	return *top && streq(path, line->device);
}

int directories_check_folder(const char *top, struct err *err)
{
	_cleanup_free_ char *folder = xasprintf("%s/" DIRECTORIES_FOLDER, top);
	struct stat st;

	if (lstat(folder, &st) < 0 || !S_ISDIR(st.st_mode) || st.st_uid != 0)
		return err_set(err, -EPERM, "%s is missing, or is no directory of root", folder);
	return 0;
}

/* The new name must be on the disk before the service writes, or the next copy could replace its files. */
static int accept_copy(const char *folder, const char *copy, const char *path, struct err *err)
{
	_cleanup_close_ int fd = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (access(path, F_OK) == 0 || (rename(copy, path) == 0 && fsync(fd) == 0))
		return 0;
	return err_set(err, -errno, "%s: %s; cluster service set --data makes it", path, strerror(errno));
}

static int bind_directory(const struct mount_line *line, struct err *err)
{
	if (path_mkdirs(line->point, 0755) < 0 || mount(line->device, line->point, NULL, MS_BIND, NULL) < 0)
		return err_set(err, -EIO, "cannot mount %s on %s: %s", line->device, line->point,
			       strerror(errno));
	log_info("%s is mounted on %s", line->device, line->point);
	return 0;
}

int directory_mount(const char *top, const struct mount_line *line, struct err *err)
{
	_cleanup_free_ char *folder = xasprintf("%s/" DIRECTORIES_FOLDER, top),
			    *copy = directory_path(top, DIRECTORY_IS_NEW, line->point);
	int r = 0;

	if (!fs_is_mounted(line->point)) {
		(void)umount2(folder, MNT_DETACH | UMOUNT_NOFOLLOW); /* fails if it has no cover yet */
		if (directories_check_folder(top, err) < 0)
			return -EPERM;
		r = accept_copy(folder, copy, line->device, err) ?: bind_directory(line, err);
	}
	if (!fs_is_mounted(folder) &&
	    mount("cover", folder, "tmpfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, "size=4k,mode=755") < 0 &&
	    r == 0)
		r = err_set(err, -errno, "cannot cover %s: %s", folder, strerror(errno));
	return r;
}
