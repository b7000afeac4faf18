#include "node/quorum/scsi_paths.h"

#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "base/file.h"
#include "base/scan.h"

#define ATTRIBUTE_BYTES 4096

static bool attribute_begins(const char *dir, const char *name, const char *start)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", dir, name), *text = NULL;
	size_t len;

	return file_read(path, ATTRIBUTE_BYTES, &text, &len, NULL) == 0 && strncmp(text, start, strlen(start)) == 0;
}

/* The directory of the whole disk in sysfs; caller frees.  NULL: it is not a block device. */
static char *disk_directory(const char *device)
{
	_cleanup_free_ char *dir = NULL;
	struct stat st;

	if (stat(device, &st) < 0 || !S_ISBLK(st.st_mode))
		return NULL;
	dir = xasprintf("/sys/dev/block/%u:%u", major(st.st_rdev), minor(st.st_rdev));
	return attribute_begins(dir, "partition", "") ? xasprintf("%s/..", dir) : TAKE_PTR(dir);
}

static uint64_t disk_id(const char *device)
{
	_cleanup_free_ char *dir = disk_directory(device);
	struct stat st;

	return dir && stat(dir, &st) == 0 ? st.st_ino : 0;
}

bool scsi_is_same_disk(const char *a, const char *b)
{
	return disk_id(a) && disk_id(a) == disk_id(b);
}

static void add_path(struct scsi_paths *paths, char *device /* taken */)
{
	paths->v[paths->n++] = (struct scsi_path) { device, disk_id(device) };
}

static void add_running_paths(struct scsi_paths *paths, const char *dir)
{
	FOR_NAMES(name, "%s/slaves", dir) {
		_cleanup_free_ char *state = xasprintf("slaves/%s/device/state", name);

		if (paths->n < SCSI_PATHS_MAX && attribute_begins(dir, state, "running"))
			add_path(paths, xasprintf("/dev/%s", name));
	}
}

bool scsi_is_multipath(const char *device)
{
	_cleanup_free_ char *dir = disk_directory(device);

	return dir && attribute_begins(dir, "dm/uuid", "mpath-");
}

void scsi_paths_find(const char *device, struct scsi_paths *ret)
{
	_cleanup_free_ char *dir = disk_directory(device);

	ret->n = 0;
	if (dir && attribute_begins(dir, "dm/uuid", "mpath-"))
		add_running_paths(ret, dir);
	else
		add_path(ret, xstrdup(device));
}

void scsi_paths_done(struct scsi_paths *paths)
{
	while (paths->n)
		free(paths->v[--paths->n].device);
}
