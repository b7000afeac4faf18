#include "HAStoragePlus/devices.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

#include "base/disk_names.h"
#include "base/paths.h"
#include "api/lib/ask.h"
#include "storage/mount/disk.h"
#include "storage/mount/table.h"

/* Opens the device, because its file may exist while the disk does not answer any more. */
static int check_block_device(const char *path, struct err *err)
{
	_cleanup_free_ char *real = realpath(path, NULL);
	_cleanup_close_ int fd = -1;
	uint64_t size = 0;
	struct stat st;

	if (disk_name_is_global(path) && (!real || text_after(real, PATH_GLOBAL_REMOTE "/")))
		return err_set(err, -ENOENT, "%s does not exist on this node; a node without a path needs cldevice share", path);
	if (stat(path, &st) < 0)
		return err_set(err, -errno, errno == ENOENT ? "%s does not exist on this node" : "%s: %m", path);
	if (disk_name_is_global(path) && S_ISREG(st.st_mode))   /* a shared disk */
		return 0;
	if (!S_ISBLK(st.st_mode))
		return err_set(err, -ENOTBLK, "%s is not a block device", path);
	fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	if (fd < 0 || ioctl(fd, BLKGETSIZE64, &size) < 0)
		return err_set(err, -errno, "%s cannot be opened: %s", path, strerror(errno));
	return size == 0 ? err_set(err, -ENODEV, "%s has no disk behind it", path) : 0;
}

/* ---- device groups ---- */

/* "/dev/VG/LV", or "/dev/mapper/VG-LV", where LVM doubles each "-" of a name. */
static bool is_on_volume_group(const char *device, const char *vg)
{
	struct buf mapped = { 0 };
	size_t n = strlen(vg);
	bool found;

	buf_puts(&mapped, "/dev/mapper/");
	for (const char *c = vg; *c; c++)
		buf_printf(&mapped, "%c%s", *c, *c == '-' ? "-" : "");
	buf_puts(&mapped, "-");
	found = (strncmp(device, "/dev/", 5) == 0 && strncmp(device + 5, vg, n) == 0 && device[5 + n] == '/') ||
		(strncmp(device, mapped.s, mapped.len) == 0 && device[mapped.len] != '-');
	buf_done(&mapped);
	return found;
}

static bool is_on_drbd(const char *device, const char *resource)
{
	_cleanup_free_ char *link = xasprintf("/dev/drbd/by-res/%s/0", resource), *dir = xasprintf("/dev/drbd/by-res/%s/", resource);
	_cleanup_free_ char *real = realpath(link, NULL);

	return strncmp(device, dir, strlen(dir)) == 0 || (real && streq(real, device));
}

static bool is_on_array(const char *device, const char *name)
{
	_cleanup_free_ char *link = xasprintf("/dev/md/%s", name), *real = realpath(link, NULL);

	return streq(link, device) || (real && streq(real, device));
}

/* "/dev/did/dsk/d4", or a partition of it. */
static bool is_on_disk(const char *device, const char *disk)
{
	static const char *const dirs[] = { PATH_DID "/dsk/", PATH_DID "/rdsk/" };
	size_t n = strlen(disk);

	for (size_t i = 0; i < ARRAY_SIZE(dirs); i++) {
		const char *name = strncmp(device, dirs[i], strlen(dirs[i])) == 0 ? device + strlen(dirs[i]) : "";

		if (strncmp(name, disk, n) == 0 && (!name[n] || name[n] == 's'))
			return true;
	}
	return false;
}

bool devices_is_on(const char *device, const char *kind, const char *member)
{
	return (streq(kind, "lvm") ? is_on_volume_group : streq(kind, "drbd") ? is_on_drbd : is_on_disk)(device, member);
}

static bool is_on_group(const char *device, const struct group_status *group)
{
	const char *kind = ju_str(group->properties, "Kind", ""), *list = ju_str(group->properties, "Devices", "");
	_cleanup_(strlist_done) struct strlist devices = { 0 };
	bool found = streq(kind, "md") && is_on_array(device, group->name);

	strlist_split(&devices, *list && !strchr(list, ':') ? list : group->name, ",");   /* NODE:DISK is below the device */
	for (size_t i = 0; i < devices.n; i++)
		found |= devices_is_on(device, kind, devices.v[i]);
	return found;
}

char *devices_group_of(const char *device)
{
	_cleanup_shape_ const struct status_reply *status = NULL;

	if (ASK_READ("Status", NULL, status_reply, &status, NULL) == SCHA_ERR_NOERR)
		FOR_ALL(group, status->device_groups)
			if (is_on_group(device, group))
				return xstrdup(group->name);
	return NULL;
}

static int check_group(const char *name, struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;

	if (ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR || !status->has.device_groups)
		return -EIO;
	if (FIND(status->device_groups, name, name))
		return 0;
	return err_set(err, -ENOENT, "there is no device group %s", name);      /* it was removed by force; the cluster refuses such names */
}

/* ---- checks ---- */

int devices_check(const struct strlist *entries, struct err *err)
{
	int r = 0;

	for (size_t i = 0; i < entries->n && r == 0; i++)
		r = (strchr(entries->v[i], '/') ? check_block_device : check_group)(entries->v[i], err);
	return r;
}

int devices_check_group(const struct mount_line *line, const struct strlist *entries, struct err *err)
{
	_cleanup_free_ char *group = mount_line_has_disk(line) ? devices_group_of(line->device) : NULL;

	if (!group || strlist_has(entries, group))
		return 0;
	return err_set(err, -EINVAL, "%s is on the device group %s: add GlobalDevicePaths=%s, so that its disks move with the resource group",
		       line->point, group, group);
}

static bool is_elsewhere(const char *device)
{
	_cleanup_free_ char *group = devices_group_of(device);

	return group;
}

int devices_check_affinity(bool affinity, const char *point, struct err *err)
{
	return affinity ? 0 : err_set(err, -EINVAL, "AffinityOn must be TRUE, because %s is mounted on the node of the resource group", point);
}

int devices_check_file_system(const struct mount_line *line, struct err *err)
{
	_cleanup_free_ char *path = mount_line_has_disk(line) ? disk_path(line->device) : xstrdup("");
	struct stat st;
	int r;

	if (path && *path && stat(path, &st) < 0 && is_elsewhere(line->device))
		return 0;
	if (!path)
		return err_set(err, -ENOENT, "this node has no disk with %s, which %s needs", line->device, line->point);
	if (!*path || (stat(path, &st) == 0 && S_ISREG(st.st_mode)))    /* a disk image */
		return 0;
	r = check_block_device(path, err);
	if (r == -EMEDIUMTYPE && is_elsewhere(line->device))            /* DRBD on a node that is not its primary */
		return 0;
	return r < 0 ? err_prefix(err, r, "the disk of %s", line->point) : 0;
}
