#include "filesystem/check.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/mount.h>
#include <sys/wait.h>

#include "base/program.h"
#include "storage/cfs/options.h"

#define BLKID_NOTHING 2         /* exit status */

/* The server needs an extended attribute that does not fit into a smaller block.  mkfs.ext4 chooses small blocks for small disks. */
static int check_ext4_blocks(const char *device, struct err *err)
{
	_cleanup_free_ char *size = NULL;

	if (program_do((const char *[]) { "blkid", "-p", "-o", "value", "-s", "BLOCK_SIZE", device, NULL }, &size, NULL) < 0 ||
	    !(streq(size, "1024") || streq(size, "2048")))
		return 0;
	return err_set(err, -EINVAL, "%s has blocks of %s bytes, but a cluster file system needs 4096: save its files, then run mkfs.ext4 -b 4096",
		       device, size);
}

static int check_contents(const char *device, const char *fstype, struct err *err)
{
	_cleanup_close_ int fd = open(device, O_RDONLY | O_CLOEXEC);
	_cleanup_free_ char *found = NULL;
	int status;
	char byte;

	/* Another node may have made the file system, so the cache of this one is dropped first. */
	if (fd < 0 || posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED) != 0 || read(fd, &byte, 1) != 1 ||
	    program_run((const char *[]) { "blkid", "-p", "-o", "value", "-s", "TYPE", device, NULL }, &found, &status, NULL) < 0)
		return 0;
	if (WIFEXITED(status) && WEXITSTATUS(status) == BLKID_NOTHING)
		return err_set(err, -EINVAL, "%s has no file system; mkfs.%s makes one", device, fstype);
	if (status || streq(found, fstype) || (streq(found, "ext3") && streq(fstype, "ext4")))
		return streq(fstype, "ext4") ? check_ext4_blocks(device, err) : 0;
	if (!*found)
		return err_set(err, -EINVAL, "%s has partitions: name the one with the file system", device);
	return err_set(err, -EINVAL, "%s contains %s, not %s: correct the type (-t) or the device", device, found, fstype);
}

/* The kernel checks one option at a time, and mounts nothing. */
static int check_options(const char *fstype, const char *options, struct err *err)
{
	_cleanup_(strlist_done) struct strlist rest = { 0 };
	_cleanup_close_ int fd = fsopen(fstype, FSOPEN_CLOEXEC);

	if (fd < 0 && errno == ENODEV)
		return err_set(err, -EINVAL, "the kernel of this node has no driver for %s", fstype);
	if (cfs_options_read(options, &rest).flags & MS_RDONLY)
		return err_set(err, -EINVAL, "a cluster file system cannot be mounted read-only: remove the option ro");
	for (size_t i = 0; i < rest.n && fd >= 0; i++) {
		_cleanup_free_ char *key = xstrndup(rest.v[i], strcspn(rest.v[i], "="));
		const char *value = strchr(rest.v[i], '=');

		if (fsconfig(fd, value ? FSCONFIG_SET_STRING : FSCONFIG_SET_FLAG, key, value ? value + 1 : NULL, 0) < 0 && errno == EINVAL)
			return err_set(err, -EINVAL, "%s does not accept the option %s; see %s(5)", fstype, rest.v[i], fstype);
	}
	return 0;
}

int check_mountable(const char *device, const char *fstype, const char *options, struct err *err)
{
	int r = check_contents(device, fstype, err);

	return r < 0 ? r : check_options(fstype, options, err);
}
