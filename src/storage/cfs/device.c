/* 1. No data is cached, here (O_DIRECT) or on a node (forcedirectio).  So programs may use the direct path at the same time.
 * 2. A write is on the disk before its answer (O_DSYNC).  So a write that an earlier server has answered is never repeated: a program may have
 *    replaced its data since, over the direct path.
 * 3. A handle holds the place of its file on the disk.  So an open partition stays where it is, even if the kernel of the next primary has read
 *    another partition table. */
#include "storage/cfs/device.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include "base/disk_names.h"
#include "base/scan.h"
#include "storage/cfs/parts.h"

#define DISK_FILE    3          /* partition N is the file DISK_FILE + N */
#define SLICE_FILE   (DISK_FILE + 2)
#define SYSFS_SECTOR 512        /* the unit of "start" and "size" for all disks */

struct device {
	int      fd;
	uint32_t epoch, sector;
	struct parts parts;
	char    *slice;         /* "/dev/did/dsk/d4s2" if the disk had no partitions at the start; else NULL */
};

static struct cfs_message with_error(int error) { return (struct cfs_message){ .error = error }; }

/* ---- data ---- */

static int result_of(ssize_t n, size_t wanted) { return n < 0 ? -errno : (size_t)n == wanted ? 0 : -EIO; }

/* Any bytes of the disk.  A write of a part of a sector reads the sector first; that is safe because writes come one at a time. */
static int transfer_once(const struct device *d, bool writes, void *data, struct extent e)
{
	size_t before = e.start % d->sector, size = (before + e.size + d->sector - 1) / d->sector * d->sector;
	off_t start = (off_t)(e.start - before);
	_cleanup_free_ void *sectors = NULL;
	int r = -posix_memalign(&sectors, PAGE_BYTES, size);

	if (r == 0 && (!writes || size != e.size))
		r = result_of(pread(d->fd, sectors, size, start), size);
	if (r < 0)
		return r;
	if (!writes) {
		memcpy(data, (char *)sectors + before, e.size);
		return 0;
	}
	memcpy((char *)sectors + before, data, e.size);
	return result_of(pwrite(d->fd, sectors, size, start), size);
}

static int check_path(const struct device *d)
{
	char byte;

	return transfer_once(d, false, &byte, (struct extent){ 0, 1 });
}

/* A bad sector is an error for the program.  A lost path is not, nor a reservation conflict (EBADE): another node may be able to do it.
 * The second try is for a path that has come back before the check. */
static int transfer(const struct device *d, bool writes, void *data, struct extent e)
{
	int r = 0;

	for (int try = 0; try < 2 && e.size; try++) {
		r = transfer_once(d, writes, data, e);
		if (r == 0)
			break;
		if (r == -EBADE || check_path(d) < 0)
			return -ESHUTDOWN;
	}
	return r;
}

/* Converts a range of the file to a range of the disk, and cuts it off at the end of the file. */
static struct extent clip(struct extent file, uint64_t offset, uint64_t length)
{
	return (struct extent){ file.start + offset, offset < file.size ? MIN(length, file.size - offset) : 0 };
}

static struct cfs_message read_file(const struct device *d, struct extent file, uint64_t offset, uint64_t length)
{
	struct extent e = clip(file, offset, length);
	struct cfs_message answer = { .bytes = cfs_bytes_new(NULL, e.size) };

	answer.length = file.size;
	answer.error = transfer(d, false, answer.bytes->data, e);
	return answer;
}

/* Writes what fits, so that dd reaches the last byte with any block size. */
static int write_file(const struct device *d, struct extent file, const struct cfs_message *m)
{
	struct extent e = clip(file, m->offset, m->bytes->length);
	int r;

	if (m->number >> CFS_NUMBER_BITS != d->epoch)           /* rule 2 */
		return 0;
	r = transfer(d, true, m->bytes->data, e);
	return r == 0 && e.size < m->bytes->length ? -ENOSPC : r;
}

/* The data of an unanswered write may be only in the cache of the disk, so that is flushed. */
static int check_file(const struct device *d, struct extent file, const struct cfs_message *m)
{
	struct cfs_message now = read_file(d, file, m->offset, m->bytes->length);
	bool same = !now.error && now.bytes->length == m->bytes->length && memcmp(now.bytes->data, m->bytes->data, m->bytes->length) == 0;

	cfs_message_unref(&now);
	return now.error ? now.error : same && fdatasync(d->fd) == 0 ? 0 : -EAGAIN;
}

/* d4s2 is the whole disk only while the disk has no partitions.  Afterwards an open fails: a write would destroy the partition table. */
static int check_slice(const struct device *d, const struct file_handle_wire *handle)
{
	struct stat disk, slice;

	if (!d->slice || handle->file != SLICE_FILE || extent_of(handle).start)
		return 0;
	return fstat(d->fd, &disk) == 0 && stat(d->slice, &slice) == 0 && disk.st_rdev == slice.st_rdev ? 0 : -ENXIO;
}

/* ---- all requests ---- */

struct cfs_message device_execute(const struct device *d, const struct cfs_message *m)
{
	const char *name, *text;
	const struct file_request *r = file_request_check(m->detail, &name, &text);

	if (m->kind == CFS_SYNC || m->kind == CFS_LOG)          /* rule 2 */
		return with_error(0);
	if (!r)
		return with_error(-EINVAL);
	switch (m->kind) {
	case CFS_LOOK:
		return parts_look(&d->parts, r, name);
	case CFS_READ:
		return read_file(d, extent_of(&r->handle), m->offset, m->length);
	case CFS_WRITE:
		return with_error(m->bytes ? write_file(d, extent_of(&r->handle), m) : -EINVAL);
	case CFS_CHECK:
		return with_error(m->bytes ? check_file(d, extent_of(&r->handle), m) : -EINVAL);
	case CFS_APPEND:
		return with_error(-ENOSPC);
	case CFS_OPEN:
		return with_error(check_slice(d, &r->handle));
	case CFS_TRUNCATE:                      /* O_TRUNC has no effect on a disk */
	case CFS_CHECK_SIZE:
		return with_error(0);
	case CFS_CHANGE:                        /* O_TRUNC also sets the times */
		return with_error(r->action == FILE_SET && !(r->flags & (FILE_SET_MODE | FILE_SET_UID | FILE_SET_GID)) ? 0 : -EPERM);
	default:
		return with_error(-EINVAL);
	}
}

struct cfs_message device_message(const struct cfs_message *message)
{
	struct cfs_message m = *message;

	if (m.kind == CFS_READ || m.kind == CFS_WRITE)
		m.file[0] = DISK_FILE;
	return m;
}

/* ---- opening ---- */

/* 0: the device has no such attribute. */
static uint64_t read_sysfs_bytes(const char *device, const char *attribute)
{
	char text[24];

	scan_text(text, sizeof text, "/sys/class/block%s/%s", strrchr(device, '/'), attribute);
	return strtoull(text, NULL, 10) * SYSFS_SECTOR;
}

static void add_part(struct device *d, const char *path, uint64_t file, struct extent extent)
{
	_cleanup_free_ char *name = disk_name_shared(path);

	parts_add(&d->parts, name ?: strrchr(path, '/') + 1, handle_of(file, extent));
}

static void find_parts(struct device *d, const char *path, struct extent whole)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };
	_cleanup_free_ char *disk = realpath(path, NULL);

	if (disk_name_in(path))         /* /dev/vg1/logs1 is no partition of /dev/vg1/log */
		disk_name_partitions(path, &paths);
	add_part(d, path, DISK_FILE, whole);
	for (size_t i = 0; disk && i < paths.n; i++) {
		_cleanup_free_ char *device = realpath(paths.v[i], NULL);
		uint64_t number = strtoull(paths.v[i] + strlen(path) + 1, NULL, 10), start = device ? read_sysfs_bytes(device, "start") : 0;

		if (start) {
			add_part(d, paths.v[i], DISK_FILE + number, (struct extent){ start, read_sysfs_bytes(device, "size") });
		} else if (device && streq(device, disk) && !d->slice) {        /* d4s2 of a disk without partitions */
			add_part(d, paths.v[i], SLICE_FILE, whole);
			d->slice = xstrdup(paths.v[i]);
		}
	}
}

int device_open(const char *path, bool read_only, uint32_t epoch, struct device **ret, struct err *err)
{
	struct device *d = xcalloc(1, sizeof *d);
	struct extent whole = { 0 };
	int r;

	d->epoch = epoch;
	d->fd = open(path, (read_only ? O_RDONLY : O_RDWR | O_DSYNC) | O_DIRECT | O_CLOEXEC);
	r = d->fd < 0 || ioctl(d->fd, BLKGETSIZE64, &whole.size) < 0 || ioctl(d->fd, BLKSSZGET, &d->sector) < 0 ? -errno : check_path(d);
	if (r < 0) {
		device_close(d);
		return err_set(err, r, "this node cannot read %s: %s", path, strerror(-r));
	}
	find_parts(d, path, whole);
	*ret = d;
	return 0;
}

void device_close(struct device *d)
{
	if (!d)
		return;
	closep(&d->fd);
	free(d->parts.v);
	free(d->slice);
	free(d);
}
