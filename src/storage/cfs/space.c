/* Asks the kernel directly.  A child such as resize2fs would keep the mount after the death of the server. */
#include "storage/cfs/space.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/btrfs.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/statvfs.h>

#include "base/buf.h"

/* The headers of Linux lack these. */
struct xfs_geometry {
	uint32_t block_bytes, others[6], inode_percent;
	uint64_t blocks, more[9];
};
struct xfs_growth {
	uint64_t blocks;
	uint32_t inode_percent;
};
#define XFS_GEOMETRY _IOR('X', 100, struct xfs_geometry)
#define XFS_GROW     _IOW('X', 110, struct xfs_growth)
#define EXT4_RESIZE  _IOW('f', 16, uint64_t)

static int grow_ext4(int root, uint64_t bytes)
{
	struct statvfs fs;
	uint64_t blocks;

	if (fstatvfs(root, &fs) < 0)
		return -errno;
	blocks = bytes / fs.f_frsize;
	return ioctl(root, EXT4_RESIZE, &blocks) < 0 ? -errno : 0;
}

static int grow_xfs(int root, uint64_t bytes)
{
	struct xfs_geometry now = { 0 };
	struct xfs_growth wanted;

	if (ioctl(root, XFS_GEOMETRY, &now) < 0)
		return -errno;
	wanted = (struct xfs_growth){ bytes / now.block_bytes, now.inode_percent };
	return wanted.blocks > now.blocks && ioctl(root, XFS_GROW, &wanted) < 0 ? -errno : 0;
}

/* Each of its devices. */
static int grow_btrfs(int root)
{
	struct btrfs_ioctl_fs_info_args fs = { 0 };

	if (ioctl(root, BTRFS_IOC_FS_INFO, &fs) < 0)
		return -errno;
	for (unsigned long long id = 1; id <= fs.max_id; id++) {
		struct btrfs_ioctl_vol_args wanted = { 0 };
		int r;

		text_printf(wanted.name, sizeof wanted.name, "%llu:max", id);
		r = ioctl(root, BTRFS_IOC_RESIZE, &wanted);
		if (r > 0) /* it is being balanced, or the like */
			return -EBUSY;
		if (r < 0 && errno != ENODEV)
			return -errno;
	}
	return 0;
}

static int grow(const char *fstype, int root, uint64_t bytes)
{
	if (streq(fstype, "xfs"))
		return grow_xfs(root, bytes);
	return streq(fstype, "btrfs") ? grow_btrfs(root) : grow_ext4(root, bytes);
}

static int read_device_bytes(const char *device, uint64_t *ret)
{
	_cleanup_close_ int fd = open(device, O_RDONLY | O_CLOEXEC);

	return fd < 0 || ioctl(fd, BLKGETSIZE64, ret) < 0 ? -errno : 0;
}

static unsigned long long mib(uint64_t bytes)
{
	return bytes >> 20;
}

int space_grow(const struct space *s, char **ret, struct err *err)
{
	_cleanup_close_ int root = open(s->directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct statvfs before, after = { 0 };
	uint64_t bytes = 0;
	int r;

	if (root < 0 || fstatvfs(root, &before) < 0)
		return err_set(err, -errno, "cannot read the file system: %s", strerror(errno));
	r = read_device_bytes(s->device, &bytes);
	if (r < 0)
		return err_set(err, r, "cannot read the size of %s: %s", s->device, strerror(-r));
	r = grow(s->fstype, root, bytes);
	if (r == -EPERM && streq(s->fstype, "ext4"))
		return err_set(
			err, r,
			"ext4 grows online only without recorded errors, and with the capability "
			"CAP_SYS_RESOURCE: take its group offline, then run e2fsck -f and resize2fs on %s",
			s->device);
	if (r == 0 && (syncfs(root) < 0 || fstatvfs(root, &after) < 0))
		r = -errno;
	if (r < 0)
		return err_set(err, r, "%s has not grown (%s); the kernel log of the primary has the reason",
			       s->fstype, strerror(-r));
	if (after.f_blocks <= before.f_blocks)
		return err_set(err, -ENOSPC,
			       "it fills %s already, which has %llu MiB: enlarge the device first", s->device,
			       mib(bytes));
	*ret = xasprintf("has grown from %llu to %llu MiB", mib(before.f_blocks * before.f_frsize),
			 mib(after.f_blocks * after.f_frsize));
	return 0;
}

int space_trim(const struct space *s, char **ret, struct err *err)
{
	_cleanup_close_ int root = open(s->directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	struct fstrim_range range = { .len = UINT64_MAX };

	/* The blocks of a removed file are free only after the next commit. */
	if (root >= 0 && syncfs(root) == 0 && ioctl(root, FITRIM, &range) == 0) {
		*ret = xasprintf("has given %llu MiB back to its device", mib(range.len));
		return 0;
	}
	if (errno == EOPNOTSUPP)
		return err_set(err, -EOPNOTSUPP, "%s cannot discard blocks, so it needs no trimming",
			       s->device);
	return err_set(err, -errno, "%s has failed (%s); the kernel log of the primary has the reason",
		       s->fstype, strerror(errno));
}
