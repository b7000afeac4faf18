#include "filesystem/check.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "api/lib/ask.h"
#include "base/disk_names.h"
#include "base/psk.h"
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

int check_cdrom(const char *device, struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	_cleanup_close_ int fd = -1;
	const struct disk_status *drive;

	if (ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR)
		return -EIO;
	drive = FIND(status->disks, name, disk_name_in(device) ?: "");
	if (!drive || !streq(drive->type, "cdrom"))
		return err_set(err, -EINVAL, "%s is not a CD-ROM drive: use cldevice share", device);
	fd = open(device, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return err_set(err, -errno, "%s cannot be read (%s): insert a disc", device, strerror(errno));
	return 0;
}

int check_volume(const char *device, const char *group_name, struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	const struct group_status *group;
	struct stat st;

	if (stat(device, &st) == 0 && S_ISBLK(st.st_mode))
		return 0;
	if (ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR)
		return -EIO;
	group = FIND(status->device_groups, name, group_name) ?: &no_group_status;
	FOR_ALL(on, group->nodes)
		if (streq(on->node, status->self) && streq(on->state, "ONLINE"))
			return err_set(err, -ENOENT, "device group %s has no volume %s: correct the path",
				       group_name, device);
	return 0;
}
