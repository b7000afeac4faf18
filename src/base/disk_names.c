#include "base/disk_names.h"

#include <fnmatch.h>
#include <glob.h>

#include "base/paths.h"

const char *disk_name_in(const char *path)
{
	static const char *const dirs[] = { PATH_DID "/dsk/", PATH_DID "/rdsk/", PATH_GLOBAL "/dsk/", PATH_GLOBAL "/rdsk/" };

	for (size_t i = 0; i < ARRAY_SIZE(dirs); i++)
		if (strncmp(path, dirs[i], strlen(dirs[i])) == 0)
			return path + strlen(dirs[i]);
	return NULL;
}

bool disk_name_is_global(const char *path) { return disk_name_in(path) && strncmp(path, PATH_GLOBAL, strlen(PATH_GLOBAL)) == 0; }

char *disk_name_whole(const char *name)
{
	const char *part = name + strspn(name, "d0123456789");
	bool is_partition = *part == 's' && part[1] && strspn(part + 1, "0123456789") == strlen(part + 1);

	return is_partition ? xstrndup(name, (size_t)(part - name)) : xstrdup(name);
}

char *disk_name_shared(const char *device)
{
	const char *drbd = text_after(device, "/dev/drbd/by-res/"), *rest = drbd ?: text_after(device, "/dev/");
	char *name;

	if (disk_name_in(device))
		return xstrdup(disk_name_in(device));
	/* A volume has only one name, so the paths in /dev/mapper do not count. */
	if (!rest || fnmatch("?*/?*", rest, FNM_PATHNAME | FNM_PERIOD) != 0 || text_after(device, "/dev/mapper/"))
		return NULL;
	name = xasprintf("%s%s", drbd ? "drbd-" : "", rest);
	*strchr(name, '/') = '-';
	return name;
}

char *disk_name_mount_point(const char *name)
{
	_cleanup_free_ char *disk = disk_name_whole(name);

	return xasprintf(PATH_GLOBAL_DEVICES "/%s", disk);
}

void disk_name_partitions(const char *path, struct strlist *paths)
{
	_cleanup_free_ char *pattern = xasprintf("%ss[0-9]*", path);
	glob_t found;

	if (glob(pattern, 0, NULL, &found) != 0)
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		strlist_add(paths, found.gl_pathv[i]);
	globfree(&found);
}

bool cfs_needs_server(const char *fstype)
{
	static const char *const types[] = { "", "ext4", "xfs", "btrfs", GLOBAL_DEVICE_TYPE };

	return IS_ONE_OF(fstype, types);
}
