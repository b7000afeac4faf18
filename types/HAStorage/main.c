/* SUNW.HAStorage: holds up the services of a resource group until their disks and shared file systems can be used on this node. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

#include "HAStoragePlus/devices.h"
#include "HAStoragePlus/storage.h"
#include "base/clock.h"
#include "base/log.h"
#include "storage/mount/filesystem.h"

#define LOOK_AGAIN_MS 1000              /* a new mount is reported at once, a new device is not */

static bool is_directory(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISDIR(st.st_mode);
}

/* -EAGAIN: a file system that the system mounts is not there yet. */
static int check_path(char *path, struct err *err)
{
	_cleanup_(mount_line_done) struct mount_line line = { 0 };
	_cleanup_(strlist_done) struct strlist one = { 0 };
	const char *file;

	if (mount_point_check(path, NULL) == 0 && storage_is_shared(path))
		return fs_is_ready(path) ? 0 : err_set(err, -EAGAIN, "%s is not mounted yet", path);
	if (path[0] == '/' && (is_directory(path) || storage_line(path, &line, &file, NULL) == 0)) {
		if (mount_point_check(path, err) < 0)
			return -EINVAL;
		if (fs_is_mounted(path))
			return 0;
		if (!line.point && storage_line(path, &line, &file, err) < 0)
			return err_set(err, -EINVAL, "%s is no mount point on this node", path);
		if (!line.at_boot)
			return err_set(err, -EINVAL, "%s is not mounted when the node boots, and SUNW.HAStorage does not mount it: use "
				       "SUNW.HAStoragePlus", path);
		return err_set(err, -EAGAIN, "%s is not mounted yet", path);
	}
	strlist_add(&one, path);
	return devices_check(&one, err);
}

static int check_all(const struct method *m, struct err *err)
{
	_cleanup_(strlist_done) struct strlist paths = { 0 };
	int r = 0;

	method_list(m, "ServicePaths", &paths);
	for (size_t i = 0; i < paths.n && r == 0; i++)
		r = check_path(paths.v[i], err);
	return r;
}

static int prenet_start(struct method *m, struct err *err)
{
	_cleanup_close_ int mounts = open("/proc/self/mountinfo", O_RDONLY | O_CLOEXEC);
	int r = method_load(m, err);
	int64_t end_s = monotonic_ms() / 1000 + method_int(m, "Prenet_start_timeout", 1800) / 10 * 9;         /* leaves time to report the reason */
	bool told = false;

	while (r == 0 && (r = check_all(m, err)) < 0 && r != -EINVAL && monotonic_ms() / 1000 < end_s) {
		struct pollfd change = { .fd = mounts, .events = POLLPRI };

		if (!told)
			method_status(m, SCHA_RSSTATUS_DEGRADED, err->text);
		told = true;
		(void)poll(&change, 1, LOOK_AGAIN_MS);
		r = 0;
	}
	return r;
}

/* Each type needs a stop method.  This one has nothing to stop. */
static int postnet_stop(struct method *m, struct err *err)
{
	(void)m;
	(void)err;
	return 0;
}

static int validate(struct method *m, struct err *err)
{
	int r = method_load(m, err);

	if (r == 0)
		r = check_all(m, err);
	return r == -EAGAIN ? 0 : r;
}

static int monitor_check(struct method *m, struct err *err)
{
	int r = method_load(m, err);

	return r == 0 ? check_all(m, err) : r;
}

static const struct method_row methods[] = {
	{ "hastorage_prenet_start", prenet_start }, { "hastorage_postnet_stop",  postnet_stop },
	{ "hastorage_validate",     validate },     { "hastorage_monitor_check", monitor_check },
};

int main(int argc, char **argv) { return method_main(argc, argv, methods, ARRAY_SIZE(methods)); }
