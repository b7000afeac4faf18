#include "storage/mount/filesystem.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/statfs.h>
#include <sys/wait.h>

#include "base/buf.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/program.h"
#include "storage/mount/disk.h"
#include "storage/mount/namespaces.h"
#include "storage/mount/on_error.h"

#define LOOK_AGAIN_MS 1000      /* a new mount is reported at once, a server that answers again is not */
#define FSCK_REPAIRED 1         /* exit codes of fsck up to this one mean that the file system is good */

const char *fs_check_option(const char *type)
{
	static const char *const types[] = { "ext2", "ext3", "ext4", "f2fs", "jfs", "vfat", "exfat" };

	return IS_ONE_OF(type, types) ? "-p" : NULL;
}

void fs_drop_cache(const char *device)
{
	_cleanup_close_ int fd = open(device, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

	if (fd >= 0)
		(void)ioctl(fd, BLKFLSBUF, 0);          /* fails if it is no block device */
}

static int run_fsck(const struct mount_line *line, struct err *err)
{
	const char *device = line->check ? line->check : line->device, *option = fs_check_option(line->type);
	int status, r;

	if (!option)
		return 0;
	r = program_run((const char *[]) { "fsck", "-T", "-t", line->type, option, device, NULL }, NULL, &status, err);
	if (r == 0 && (!WIFEXITED(status) || WEXITSTATUS(status) > FSCK_REPAIRED))
		r = err_set(err, -EIO, "fsck found errors that it did not repair: run fsck %s by hand", device);
	return r;
}

static int run_check(const struct mount_line *line, const char *check, struct err *err)
{
	_cleanup_free_ char *command = xasprintf("%s \"$1\"", check);
	int status, r = program_run((const char *[]) { "/bin/sh", "-c", command, "sh", line->point, NULL }, NULL, &status, err);

	return r == 0 && status ? err_set(err, -EIO, "the command \"%s %s\" found errors", check, line->point) : r;
}

/* Two resources may mount them in the wrong order. */
static int check_nothing_below(const struct mountinfo *info, const char *point, struct err *err)
{
	for (size_t i = 0; i < info->n; i++)
		if (path_is_in(info->v[i].point, point))
			return err_set(err, -EBUSY, "%s is mounted already and would be hidden: put both into one resource, or make the resource of "
				       "%s depend on this one", info->v[i].point, info->v[i].point);
	return 0;
}

static int run_mount(const struct mount_line *line, struct err *err)
{
	const char *given = line->options ? line->options : "rw";
	_cleanup_free_ char *path = mount_line_has_disk(line) ? disk_path(line->device) : NULL;
	_cleanup_free_ char *options = path ? fs_options_on_error(line->type, path, given) : xstrdup(given);

	return program_do((const char *[]) { "mount", "-t", line->type, "-o", options, line->device, line->point, NULL }, NULL, err);
}

int fs_mount(const struct mount_line *line, const char *check, struct err *err)
{
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };
	int r = mountinfo_load(0, &info);

	if (r < 0)
		return err_set(err, r, "cannot read the mounts of this node: %s", strerror(-r));
	if (mountinfo_at(&info, line->point))
		return 0;
	r = path_mkdirs(line->point, 0755);
	if (r < 0)
		return err_set(err, r, "cannot create the directory %s: %s", line->point, strerror(-r));
	r = check_nothing_below(&info, line->point, err);
	if (r == 0 && mount_line_has_disk(line))
		fs_drop_cache(line->device);            /* fsck would write old blocks back */
	if (r == 0)
		r = !check ? run_fsck(line, err) : *check ? run_check(line, check, err) : 0;
	if (r == 0)
		r = run_mount(line, err);
	if (r < 0)
		return err_prefix(err, r, "cannot mount %s on %s", line->device, line->point);
	log_info("%s is mounted on %s", line->device, line->point);
	return 0;
}

bool fs_is_mounted(const char *point)
{
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };

	return mountinfo_load(0, &info) == 0 && mountinfo_at(&info, point);
}

bool fs_is_ready(const char *point)
{
	_cleanup_(mountinfo_done) struct mountinfo info = { 0 };
	const struct mount_entry *entry = mountinfo_load(0, &info) == 0 ? mountinfo_at(&info, point) : NULL;
	struct statfs st;

	/* cfsd mounts only after an answer of the server.  The next server may start after the caller, in the same group. */
	return entry && (streq(entry->type, "fuse.cfs") || (statfs(point, &st) == 0 && fs_is_mounted(point)));
}

int fs_wait(const char *point, void (*told)(void *ctx, const char *text), void *ctx, struct err *err)
{
	_cleanup_free_ char *text = xasprintf("Waiting until %s is mounted here; clrs status or the log has the reason if that fails.", point);
	_cleanup_close_ int mounts = open("/proc/self/mountinfo", O_RDONLY | O_CLOEXEC);
	struct pollfd change = { .fd = mounts, .events = POLLPRI };

	if (mounts < 0)
		return err_set(err, -errno, "cannot read /proc/self/mountinfo: %s", strerror(errno));
	if (fs_is_ready(point))
		return 0;
	told(ctx, text);
	do
		(void)poll(&change, 1, LOOK_AGAIN_MS);
	while (!fs_is_ready(point));
	told(ctx, NULL);
	return 0;
}
