#include "storage/globald/first_use.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include "base/clock.h"
#include "base/disk_names.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/program.h"
#include "storage/mount/filesystem.h"

#define CL_ENOENT 36
#define CL_EEXIST 39
#define WAIT_MS	  30000

bool first_use_is_over(const char *disk)
{
	_cleanup_free_ char *point = disk_name_mount_point(disk);

	return fs_is_mounted(point);
}

/* The table of mounts gives POLLPRI at each change. */
static bool wait_for_mount(const char *disk)
{
	_cleanup_close_ int mounts = open("/proc/self/mounts", O_RDONLY | O_CLOEXEC);
	uint64_t end = clock_ms(CLOCK_MONOTONIC) + WAIT_MS;

	while (!first_use_is_over(disk)) {
		uint64_t now = clock_ms(CLOCK_MONOTONIC);

		if (now >= end)
			return false;
		(void)poll(&(struct pollfd){ .fd = mounts, .events = POLLPRI }, 1, (int)(end - now));
	}
	return true;
}

static int run_share(const char *disk)
{
	const char *const argv[] = { PREFIX_BIN "/cldevice", "share", disk, NULL };
	_cleanup_close_ int errors = memfd_create("errors", MFD_CLOEXEC);
	struct err err = { 0 };
	int status = 0, r = program_run_on(argv, -1, -1, errors, &status, &err);

	if (r < 0 || (status && pread(errors, err.text, sizeof err.text - 1, 0) > 0))
		log_warn("%.*s", (int)strcspn(err.text, "\n"), err.text);
	return r == 0 && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

/* If two nodes create the group at one moment, one of them gets CL_ENOENT, and from then on CL_EEXIST. */
static bool share(const char *disk, pid_t user)
{
	int code;

	log_info("process %d opens disk %s of another node: cldevice share %s", (int)user, disk, disk);
	code = run_share(disk);
	if (code == CL_ENOENT)
		code = run_share(disk);
	return code == 0 || code == CL_EEXIST;
}

int first_use(const struct remote_device *disk, pid_t user)
{
	static pthread_mutex_t one_command = PTHREAD_MUTEX_INITIALIZER;
	bool shared;

	if (disk->has.refusal) {
		log_warn("process %d cannot open disk %s: %s", (int)user, disk->name, disk->refusal);
		return -ENXIO;
	}
	pthread_mutex_lock(&one_command);
	shared = first_use_is_over(disk->name) || share(disk->name, user);
	pthread_mutex_unlock(&one_command);
	if (shared && wait_for_mount(disk->name))
		return 0;
	log_warn("process %d cannot open disk %s, because sharing the disk has failed", (int)user,
		 disk->name);
	return -ENXIO;
}
