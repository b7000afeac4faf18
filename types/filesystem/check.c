#include "filesystem/check.h"

#include <errno.h>

#include "storage/cfs/ext4.h"
#include "storage/cfs/options.h"
#include "storage/mount/check.h"

static int check_contents(const char *device, const char *fstype, struct err *err)
{
	_cleanup_free_ char *found = NULL;
	int r = fs_type_on(device, &found);

	if (r < 0)
		return r == -ENODATA ? err_set(err, -EINVAL, "%s has no file system; mkfs.%s makes one", device, fstype) : 0;
	if (streq(found, fstype) || (streq(found, "ext3") && streq(fstype, "ext4")))
		return streq(fstype, "ext4") ? ext4_check_features(device, err) : 0;
	if (!*found)
		return err_set(err, -EINVAL, "%s has partitions: name the one with the file system", device);
	return err_set(err, -EINVAL, "%s contains %s, not %s: correct the type (-t) or the device", device, found, fstype);
}

static int check_options(const char *fstype, const char *options, struct err *err)
{
	_cleanup_(strlist_done) struct strlist rest = { 0 };

	(void)cfs_options_read(options, &rest);
	return fs_check_driver(fstype, &rest, err);
}

int check_mountable(const char *device, const char *fstype, const char *options, struct err *err)
{
	int r = check_contents(device, fstype, err);

	return r < 0 ? r : check_options(fstype, options, err);
}
