#include "storage/mount/disk.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/loop.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include "base/program.h"
#include "base/scan.h"
#include "storage/mount/table.h"

char *disk_path(const char *device)
{
	const char *value = strchr(device, '=');
	char *path = NULL;

	if (!mount_device_is_tag(device))
		return xstrdup(device);
	/* udev has looked at each disk already.  findfs looks at all of them, and may hang with any. */
	path = xasprintf("/dev/disk/by-%.*s/%s", (int)(value - device), device, value + 1);
	for (char *s = path + strlen("/dev/disk/by-"); *s != '/'; s++)
		*s = (char)tolower((unsigned char)*s);
	if (access(path, F_OK) == 0)
		return path;
	free(path);
	path = NULL;
	return program_do((const char *[]) { "findfs", device, NULL }, &path, NULL) == 0 ? path : NULL;
}

static bool read_loop(const char *node, struct disk *ret)
{
	_cleanup_close_ int fd = open(node, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct loop_info64 info;

	if (fd < 0 || ioctl(fd, LOOP_GET_STATUS64, &info) < 0)
		return false;
	ret->file_device = info.lo_device;
	ret->file_inode = info.lo_inode;
	return true;
}

/* The loop device of a disk image.  NULL: it has none. */
static char *find_loop(const struct stat *image)
{
	FOR_NAMES(name, "/sys/block") {
		_cleanup_free_ char *node = xasprintf("/dev/%s", name);
		struct disk loop;

		if (text_after(name, "loop") && read_loop(node, &loop) && loop.file_device == image->st_dev && loop.file_inode == image->st_ino)
			return TAKE_PTR(node);
	}
	return NULL;
}

void disk_locate(const char *device, struct disk *ret)
{
	_cleanup_free_ char *path = disk_path(device);
	struct stat st;

	*ret = (struct disk) { 0 };
	if (!path || path[0] != '/' || stat(path, &st) < 0)
		return;
	if (S_ISREG(st.st_mode)) {
		ret->node = find_loop(&st);
		if (!ret->node || stat(ret->node, &st) < 0)
			return;
	} else if (S_ISBLK(st.st_mode)) {
		ret->node = TAKE_PTR(path);
	}
	if (ret->node) {
		ret->number = st.st_rdev;
		(void)read_loop(ret->node, ret);        /* fails if it is no loop device */
	}
}

void disk_done(struct disk *disk)
{
	free(disk->node);
	*disk = (struct disk) { 0 };
}

/* The kernel refuses O_EXCL while a file system is mounted from the device, in whatever namespace, or while another device uses it.
 * It reuses the numbers of loop devices, so the file behind it tells whether it is still the same disk. */
bool disk_is_free(const struct disk *disk)
{
	_cleanup_close_ int fd = disk->node ? open(disk->node, O_RDONLY | O_EXCL | O_CLOEXEC | O_NONBLOCK) : -1;
	struct disk now;

	if (!disk->node || fd >= 0 || errno != EBUSY)
		return true;
	return disk->file_inode &&
	       (!read_loop(disk->node, &now) || now.file_device != disk->file_device || now.file_inode != disk->file_inode);
}
