/* Disks by their device ids, without a volume manager.  Only the keys on them keep other nodes away, so a node takes them only with its key on
 * each. */
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include "HAStoragePlus/probe.h"
#include "base/clock.h"
#include "base/paths.h"
#include "base/log.h"
#include "devicegroup/blank.h"
#include "devicegroup/fstab.h"
#include "devicegroup/new_filesystem.h"
#include "storage/mount/filesystem.h"
#include "api/lib/ask.h"

#define READ_MS    3000                 /* as long as devd waits for a disk */
#define VERDICT_MS 3000                 /* for the status of a disk that answers again; devd reads a failed disk each second */
#define ASK_MS     100

static int open_disk(const char *disk, int *ret, struct err *err)
{
	_cleanup_free_ char *path = xasprintf(PATH_DID "/dsk/%s", disk);
	struct stat st;

	if (strchr(disk, '/') || stat(path, &st) < 0 || !S_ISBLK(st.st_mode))
		return err_set(err, -ENOENT, "this node has no disk %s; see cldevice list -v", disk);
	*ret = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	return *ret < 0 ? err_set(err, -errno, "%s cannot be opened: %s", path, strerror(errno)) : 0;
}

/* The file system of MountPoint is on the first disk.  Caller frees. */
static char *first_disk(const struct devices *d) { return xasprintf(PATH_DID "/dsk/%s", d->disks.v[0]); }

static int check_disks(const struct devices *d, struct err *err)
{
	_cleanup_free_ char *disk = first_disk(d);
	int r = 0;

	for (size_t i = 0; i < d->disks.n && r == 0; i++) {
		_cleanup_close_ int fd = -1;

		r = open_disk(d->disks.v[i], &fd, err);
	}
	return r < 0 || !d->is_new || !d->format || !*d->mount_point ? r : blank_check(disk, err) ?: filesystem_check_new(d, disk, err);
}

/* A fenced disk refuses the writes of a node without a key. */
static int read_verdict(const struct status_reply *status, const char *disk, struct err *err)
{
	const struct disk_status *found = FIND(status->disks, name, disk) ?: &no_disk_status;
	const struct disk_path *path = FIND(found->paths, node, status->self);

	if (path)
		return streq(path->status, "Fail") ? err_set(err, -EIO, "this node cannot use disk %s: %s", disk, path->fault) : 0;
	return err_set(err, -ENOENT, "disk %s has no path to this node; see cldevice list -v", disk);
}

/* 0 or an errno. */
static int read_now(const char *disk)
{
	_cleanup_(storage_done) struct storage storage = { 0 };
	_cleanup_(probes_done) struct probes probes = { 0 };

	strlist_take(&storage.devices, xasprintf(PATH_DID "/dsk/%s", disk));
	probes_new(&storage, NULL, &probes);
	probes_run(&probes, READ_MS);
	return probes.v[0].result;
}

/* Only the status knows about the key and the identity of the disk. */
static int await_verdict(const char *disk, struct err *err)
{
	int64_t until_ms = monotonic_ms() + VERDICT_MS;

	for (;;) {
		_cleanup_shape_ const struct status_reply *status = NULL;
		bool last = monotonic_ms() >= until_ms;
		int r;

		if (ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR)
			return -EIO;
		r = read_verdict(status, disk, last ? err : NULL);
		if (r == 0 || last)
			return r;
		(void)poll(NULL, 0, ASK_MS);
	}
}

/* The status may be 10 s old, so this reads from the disk, too.  A disk that is only slow keeps a good status. */
int rawdisk_check_path(const struct status_reply *status, const char *disk, struct err *err)
{
	int verdict = read_verdict(status, disk, NULL), result = verdict == -ENOENT ? ENOENT : read_now(disk);

	if (verdict < 0)
		return result ? read_verdict(status, disk, err) : await_verdict(disk, err);
	return result && result != ETIMEDOUT ? err_set(err, -EIO, "this node cannot use disk %s: %s", disk, strerror(result)) : 0;
}

static int check_paths(const struct devices *d, struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	int r = ASK_READ("Status", NULL, status_reply, &status, err) == SCHA_ERR_NOERR ? 0 : -EIO;

	for (size_t i = 0; i < d->disks.n && r == 0; i++)
		r = rawdisk_check_path(status, d->disks.v[i], err);
	return r;
}

static int check(const struct devices *d, struct err *err) { return check_disks(d, err) ?: d->is_check ? check_paths(d, err) : 0; }

static int take(const struct devices *d, struct err *err)
{
	_cleanup_free_ char *disk = first_disk(d);
	int r = check_disks(d, err) ?: check_paths(d, err);

	for (size_t i = 0; i < d->disks.n && r == 0; i++) {
		_cleanup_free_ char *path = xasprintf(PATH_DID "/dsk/%s", d->disks.v[i]);

		fs_drop_cache(path);
	}
	return r == 0 && d->format && *d->mount_point ? filesystem_make(d, disk, err) : r;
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

/* Also after a boot: the node may have been away when it got the device group. */
static int prepare(const struct devices *d, struct err *err)
{
	_cleanup_free_ char *disk = first_disk(d);

	return give_up(d, err) ?: *d->mount_point ? fstab_add(disk, d->mount_point, err) : 0;
}

static int uninstall(const struct devices *d, struct err *err)
{
	_cleanup_free_ char *disk = first_disk(d);
	int r = *d->mount_point ? devices_are_deleted(d, err) : 0;

	return r <= 0 ? r : fstab_remove(disk, err);
}

const struct device_kind rawdisk_kind = {
	.name = "rawdisk", .has_ids = true, .check = check, .take = take, .give_up = give_up, .prepare = prepare, .uninstall = uninstall,
};
