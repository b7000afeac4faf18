/* A software RAID of Linux on shared disks: /dev/md/GROUP.  md has no lock of its own, and writes to the disks without being asked.  So all its
 * disks must be fenced, and no node may assemble it by itself. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>

#include "base/disk_names.h"
#include "base/file.h"
#include "base/program.h"
#include "devicegroup/devicegroup.h"
#include "api/lib/ask.h"
#include "storage/devd/volumes.h"
#include "storage/mount/disk.h"

#define MDADM_CONF "/etc/mdadm/mdadm.conf"
#define TEXT_BYTES (1 << 20)

static int read_text(const char *path, char **ret)
{
	size_t len;

	return file_read(path, TEXT_BYTES, ret, &len, NULL);
}

/* ---- the array on this node ---- */

static char *array_path(const struct devices *d) { return xasprintf("/dev/md/%s", d->name); }

/* While another node shares the array, its path leads to the global device. */
static bool is_global_link(const char *array)
{
	char target[sizeof PATH_GLOBAL "/"] = "";

	return readlink(array, target, sizeof target - 1) > 0 && streq(target, PATH_GLOBAL "/");
}

/* Removes that link.  devd makes no new one until the result is closed. */
static int claim_path(const char *array)
{
	_cleanup_free_ char *name = disk_name_shared(array), *path = xasprintf(VOLUME_LOCK, name ?: "");
	int lock = open(path, O_RDONLY | O_CREAT | O_CLOEXEC, 0600);

	(void)flock(lock, LOCK_EX);     /* without the lock, mdadm reports a new link */
	if (is_global_link(array))
		(void)unlink(array);
	return lock;
}

/* The number of missing disks; negative: the array does not run here.  An array without copies has no file "degraded". */
static int count_missing(const struct devices *d)
{
	_cleanup_free_ char *array = array_path(d), *real = is_global_link(array) ? NULL : realpath(array, NULL);
	_cleanup_free_ char *state = NULL, *missing = NULL;
	_cleanup_free_ char *state_file = xasprintf("/sys/block/%s/md/array_state", real ? basename(real) : "");
	_cleanup_free_ char *missing_file = xasprintf("/sys/block/%s/md/degraded", real ? basename(real) : "");

	if (read_text(state_file, &state) < 0 || strstr(state, "inactive") || strstr(state, "clear"))
		return -ENODEV;
	return read_text(missing_file, &missing) < 0 ? 0 : (int)strtol(missing, NULL, 10);
}

/* ---- checks ---- */

/* The paths of the disks that work on this node.  Only a new group needs all of them. */
static int find_members(const struct devices *d, struct strlist *ret, struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;

	if (ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR)
		return -EIO;
	FOR_ALL(disk, status->disks)
		if (strlist_has(&d->disks, disk->name) && !streq(disk->fencing, "scsi3"))
			return err_set(err, -EINVAL, "disk %s %s, but md needs SCSI-3 reservations: see cldevice show, or use lvm",
				       disk->name, streq(disk->fencing, "scsi2") ? "has SCSI-2 reservations" : "is not fenced");
	for (size_t i = 0; i < d->disks.n; i++) {
		int r = rawdisk_check_path(status, d->disks.v[i], err);

		if (r == 0)
			strlist_take(ret, xasprintf(PATH_DID "/dsk/%s", d->disks.v[i]));
		else if (d->is_new || r == -ENOENT)
			return r;
	}
	return ret->n ? 0 : -EIO;
}

/* "UUID=..." of the array on the disk; NULL: it has none, or cannot be read.  Caller frees. */
static char *read_uuid(const char *path)
{
	_cleanup_free_ char *text = NULL;
	int r = program_do((const char *[]) { "mdadm", "--examine", "--brief", path, NULL }, &text, NULL);
	const char *uuid = r == 0 ? strstr(text, "UUID=") : NULL;

	return uuid ? xstrndup(uuid, strcspn(uuid, " \n")) : NULL;
}

/* Without "ARRAY <ignore>" in mdadm.conf, udev assembles the array on each node that boots. */
static int check_ignored(const char *uuid, struct err *err)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	_cleanup_free_ char *text = NULL;
	unsigned named = 0, ignored = 0;

	if (read_text(MDADM_CONF, &text) >= 0)
		strlist_split(&lines, text, "\n");
	for (size_t i = 0; i < lines.n; i++)
		if (*lines.v[i] != '#' && strstr(lines.v[i], uuid)) {
			named++;
			ignored += strstr(lines.v[i], "<ignore>") != NULL;
		}
	if (named && named == ignored)
		return 0;
	return err_set(err, -EINVAL, "this node would assemble the array when it boots: make \"ARRAY <ignore> %s\" its only line in " MDADM_CONF
		       ", then run update-initramfs -u", uuid);
}

/* Appends the disks that this node can assemble.  A disk that has failed or was just replaced has no array on it. */
static int find_array(const struct devices *d, struct strlist *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };
	_cleanup_free_ char *first = NULL;
	int r = find_members(d, &paths, err);

	for (size_t i = 0; i < paths.n && r == 0; i++) {
		_cleanup_free_ char *uuid = read_uuid(paths.v[i]);

		if (!uuid && d->is_new)
			return err_set(err, -ENOENT, "%s is not part of an array: install mdadm, and make one with mdadm --create", paths.v[i]);
		if (uuid && first && !streq(uuid, first))
			return err_set(err, -EINVAL, "%s belongs to another array: give each array its own device group", paths.v[i]);
		if (uuid)
			strlist_add(ret, paths.v[i]);
		if (!first)
			first = TAKE_PTR(uuid);
	}
	if (r < 0)
		return r;
	return first ? check_ignored(first, err) : err_set(err, -EIO, "mdadm cannot read any disk of array %s; see cldevice status", d->name);
}

static int check(const struct devices *d, struct err *err)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };
	int r = find_array(d, &paths, err);

	for (size_t i = 0; i < paths.n && r == 0 && d->is_new; i++)
		if (!disk_is_free(&(struct disk) { .node = paths.v[i] }))
			r = err_set(err, -EBUSY, "%s is in use on this node: stop its array with mdadm --stop", paths.v[i]);
	if (r == 0 && d->is_new && count_missing(d) >= 0)
		r = err_set(err, -EEXIST, "this node has another array /dev/md/%s: choose another name for the device group", d->name);
	return r;
}

/* ---- the primary ---- */

static int give_up(const struct devices *d, struct err *err)
{
	_cleanup_free_ char *array = array_path(d);
	int r;

	if (is_global_link(array))
		return 0;
	r = access(array, F_OK) < 0 ? 0 : program_do((const char *[]) { "mdadm", "--stop", "--quiet", array, NULL }, NULL, err);
	if (r < 0)
		return err_prefix(err, r, "array %s is still in use", array);
	(void)unlink(array);            /* udev may have done it; a link that stays would lead to the next array with this number */
	return 0;
}

/* Without --run, mdadm needs all disks that worked when the array last ran.  The last primary may have gone on with only the disk that is
 * missing here, and then the others have old data. */
static int take(const struct devices *d, struct err *err)
{
	_cleanup_(strlist_done) struct strlist words = { 0 };
	_cleanup_free_ char *array = array_path(d);
	_cleanup_close_ _unused_ int lock = claim_path(array);
	int r;

	if (count_missing(d) >= 0)
		return 0;
	strlist_split(&words, "mdadm --assemble --config=none", " ");
	strlist_add(&words, array);
	r = find_array(d, &words, err);
	if (r < 0)
		return r;
	if (program_do((const char *const *)words.v, NULL, NULL) == 0 && count_missing(d) >= 0)
		return 0;
	return err_set(err, -EIO, "array %s does not start: a disk is in use, or a missing one may have newer data; see cldevicegroup(1m)", d->name);
}

/* After a change of any array, /proc/mdstat has POLLPRI until it is read again. */
static int watch(const struct devices *d, report_fn *report, void *ctx, struct err *err)
{
	_cleanup_free_ char *trouble = xasprintf("Array %s lacks a disk; see mdadm --detail /dev/md/%s", d->name, d->name);
	_cleanup_close_ int fd = open("/proc/mdstat", O_RDONLY | O_CLOEXEC);
	char ignored;

	while (fd >= 0 && pread(fd, &ignored, 1, 0) == 1) {
		report(ctx, count_missing(d) ? trouble : "", false);
		(void)poll(&(struct pollfd) { .fd = fd, .events = POLLPRI }, 1, -1);    /* after an error it only looks again */
	}
	return err_set(err, -EIO, "/proc/mdstat cannot be read: %s", strerror(errno));
}

const struct device_kind md_kind = { .name = "md", .has_ids = true, .check = check, .take = take, .give_up = give_up, .watch = watch };
