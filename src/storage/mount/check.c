#include "storage/mount/check.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/wait.h>

#include <libmount.h>

#include "base/portable.h"
#include "base/program.h"
#include "storage/mount/disk.h"

#define BLKID_NOTHING 2 /* exit status */

int fs_type_on(const char *device, char **ret)
{
	const char *const blkid[] = { "blkid", "-p", "-o", "value", "-s", "TYPE", device, NULL };
	_cleanup_close_ int fd = open(device, O_RDONLY | O_CLOEXEC);
	_cleanup_free_ char *found = NULL;
	int status;
	char byte;

	/* Another node may have made the file system, so the cache of this one is dropped first. */
	if (fd < 0 || posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED) != 0 || read(fd, &byte, 1) != 1 ||
	    program_run(blkid, &found, &status, NULL) < 0)
		return -EIO;
	if (status)
		return WIFEXITED(status) && WEXITSTATUS(status) == BLKID_NOTHING ? -ENODATA : -EIO;
	*ret = TAKE_PTR(found);
	return 0;
}

int fs_check_driver(const char *type, const struct strlist *options, struct err *err)
{
	_cleanup_close_ int fd = sys_fsopen(type, SYS_FSOPEN_CLOEXEC);

	if (fd < 0 && errno == ENODEV)
		return err_set(err, -EINVAL, "the kernel of this node has no driver for %s", type);
	for (size_t i = 0; i < options->n && fd >= 0; i++) {
		const char *option = options->v[i], *value = strchr(option, '=');
		_cleanup_free_ char *key = xstrndup(option, strcspn(option, "="));
		int how = value ? SYS_FSCONFIG_SET_STRING : SYS_FSCONFIG_SET_FLAG;

		if (sys_fsconfig(fd, how, key, value ? value + 1 : NULL, 0) < 0 && errno == EINVAL)
			return err_set(err, -EINVAL, "%s does not accept the option %s; see %s(5)", type,
				       option, type);
	}
	return 0;
}

/* mount(8) guesses such a type, or leaves it to a helper that has options of its own. */
static bool is_left_to_mount(const char *type)
{
	static const char *const folders[] = { "/sbin", "/sbin/fs.d", "/sbin/fs" };

	for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
		_cleanup_free_ char *helper = xasprintf("%s/mount.%s", folders[i], type);

		if (access(helper, X_OK) == 0)
			return true;
	}
	return streq(type, "auto") || strpbrk(type, ".,");
}

static void options_for_driver(const char *options, struct strlist *ret)
{
	/* mount(8) drops them on a machine without SELinux. */
	static const char *const selinux[] = { "context", "fscontext", "defcontext", "rootcontext",
					       "seclabel" };
	_cleanup_free_ char *all = NULL;
	char *name, *value;
	size_t name_len, value_len;

	if (!options || mnt_split_optstr(options, NULL, NULL, &all, 0, 0) != 0 || !all)
		return;
	for (char *at = all; mnt_optstr_next_option(&at, &name, &name_len, &value, &value_len) == 0;) {
		_cleanup_free_ char *key = xstrndup(name, name_len);

		if (!IS_ONE_OF(key, selinux))
			strlist_take(ret, xstrndup(name, value ? name_len + 1 + value_len : name_len));
	}
}

static bool can_mount(const char *type, const char *found)
{
	/* Other file systems have several drivers, whose names blkid does not use. */
	static const char *const plain[] = { "ext2", "ext3", "ext4", "xfs", "btrfs", "f2fs", "jfs" };

	if (streq(type, found) || !IS_ONE_OF(type, plain) || !IS_ONE_OF(found, plain))
		return true;
	return text_after(type, "ext") && (streq(found, "ext2") || streq(found, "ext3"));
}

int fs_check_line(const struct mount_line *line, struct err *err)
{
	_cleanup_(strlist_done) struct strlist options = { 0 };
	_cleanup_free_ char *path = NULL, *found = NULL;

	if (mount_line_is_bind(line) || is_left_to_mount(line->type))
		return 0;
	path = mount_line_has_disk(line) ? disk_path(line->device) : NULL;
	if (path && fs_type_on(path, &found) == 0 && !can_mount(line->type, found))
		return err_set(err, -EINVAL, "%s contains %s, not %s: correct the line of %s", line->device,
			       found, line->type, line->point);
	options_for_driver(line->options, &options);
	if (fs_check_driver(line->type, &options, err) < 0)
		return err_prefix(err, -EINVAL, "the line of %s", line->point);
	return 0;
}
