/* Disks by their device ids, without a volume manager.  Only the keys on them keep other nodes away, so a node takes them only with its key on
 * each. */
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include "base/paths.h"
#include "base/log.h"
#include "devicegroup/devicegroup.h"
#include "api/lib/ask.h"

static int open_disk(const char *disk, int *ret, struct err *err)
{
	_cleanup_free_ char *path = xasprintf(PATH_DID "/dsk/%s", disk);
	struct stat st;

	if (strchr(disk, '/') || stat(path, &st) < 0 || !S_ISBLK(st.st_mode))
		return err_set(err, -ENOENT, "this node has no disk %s; see cldevice list -v", disk);
	*ret = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	return *ret < 0 ? err_set(err, -errno, "%s cannot be opened: %s", path, strerror(errno)) : 0;
}

static int check(const struct devices *d, struct err *err)
{
	int r = 0;

	for (size_t i = 0; i < d->disks.n && r == 0; i++) {
		_cleanup_close_ int fd = -1;

		r = open_disk(d->disks.v[i], &fd, err);
	}
	return r;
}

/* A fenced disk refuses the writes of a node without a key. */
int rawdisk_check_path(const struct status_reply *status, const char *disk, struct err *err)
{
	const struct disk_status *found = FIND(status->disks, name, disk) ?: &no_disk_status;
	const struct disk_path *path = FIND(found->paths, node, status->self);

	if (path)
		return streq(path->status, "Fail") ? err_set(err, -EIO, "this node cannot use disk %s: %s", disk, path->fault) : 0;
	return err_set(err, -ENOENT, "disk %s has no path to this node; see cldevice list -v", disk);
}

static int take(const struct devices *d, struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	int r = check(d, err);

	if (r == 0 && ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR)
		return -EIO;
	for (size_t i = 0; i < d->disks.n && r == 0; i++)
		r = rawdisk_check_path(status, d->disks.v[i], err);
	return r;
}

/* Writes what is still in memory, and forgets it: the next node changes the disk. */
static int give_up(const struct devices *d, struct err *err)
{
	(void)err;
	for (size_t i = 0; i < d->disks.n; i++) {
		_cleanup_close_ int fd = -1;

		if (open_disk(d->disks.v[i], &fd, NULL) < 0)
			continue;               /* a disk that is gone needs nothing */
		/* That must not keep the disk here: it can only work again on another node, and nothing that is still in memory will reach it. */
		if (fsync(fd) < 0 || ioctl(fd, BLKFLSBUF, 0) < 0)
			log_err("the last writes to disk %s have failed: %s", d->disks.v[i], strerror(errno));
	}
	return 0;
}

const struct device_kind rawdisk_kind = { .name = "rawdisk", .has_ids = true, .check = check, .take = take, .give_up = give_up };
