#include "devicegroup/blank.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "base/buf.h"
#include "base/paths.h"
#include "base/program.h"
#include "api/lib/ask.h"

#define HEAD_BYTES   (1 << 20)
#define SIZE_MIN_MIB 16                 /* a smaller ext4 may get no journal */

static int refuse_data(const char *disk, const char *kind, struct err *err)
{
	return err_set(err, -EEXIST, "%s holds data (%.*s).  To destroy them: wipefs -a %s; dd if=/dev/zero of=%s bs=1M count=1", disk,
		       (int)strcspn(kind, "\n"), kind, disk, disk);
}

int blank_check(const char *disk, struct err *err)
{
	_cleanup_free_ char *head = xcalloc(1, HEAD_BYTES), *signatures = NULL;
	_cleanup_close_ int fd = -1;
	struct stat st;

	if (stat(disk, &st) < 0 || !S_ISBLK(st.st_mode))
		return err_set(err, -ENOTBLK, "%s is no disk of this node; lsblk shows them", disk);
	fd = open(disk, O_RDONLY | O_EXCL | O_CLOEXEC);
	if (fd < 0 && errno == EBUSY)
		return err_set(err, -EBUSY, "%s is in use; see lsblk, and choose an empty disk", disk);
	if (fd >= 0 && lseek(fd, 0, SEEK_END) < SIZE_MIN_MIB << 20)
		return err_set(err, -ENOSPC, "%s is too small: it needs %d MiB at least", disk, SIZE_MIN_MIB);
	if (fd < 0 || pread(fd, head, HEAD_BYTES, 0) != HEAD_BYTES)
		return err_set(err, -EIO, "%s cannot be read; see dmesg", disk);
	if (program_do((const char *[]) { "wipefs", "--noheadings", "--output", "TYPE", disk, NULL }, &signatures, err) < 0)
		return err_prefix(err, -EIO, "%s cannot be examined", disk);
	if (*signatures)
		return refuse_data(disk, signatures, err);
	return head[0] || memcmp(head, head + 1, HEAD_BYTES - 1) ? refuse_data(disk, "of an unknown kind", err) : 0;
}

static bool is_in_group(const struct status_reply *status, const char *id)
{
	_cleanup_(strlist_done) struct strlist ids = { 0 };

	FOR_ALL(group, status->device_groups)
		strlist_split(&ids, ju_str(group->properties, "Devices", ""), ",");
	return strlist_has(&ids, id);
}

int blank_check_unshared(const char *disk, struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;

	if (ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR)
		return -EIO;
	FOR_ALL(known, status->disks) {
		const char *id = known->name;
		_cleanup_free_ char *path = xasprintf(PATH_DID "/dsk/%s", id);
		struct stat a, b;

		if (stat(path, &a) < 0 || stat(disk, &b) < 0 || a.st_rdev != b.st_rdev)
			continue;
		if (known->paths.n > 1)
			return err_set(err, -EBUSY, "%s is the shared disk %s; choose a disk that only this node has", disk, id);
		if (is_in_group(status, id))
			return err_set(err, -EBUSY, "%s belongs to a device group, as %s; choose another disk", disk, id);
	}
	return 0;
}
