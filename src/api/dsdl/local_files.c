#include "api/dsdl/local_files.h"

#include <fcntl.h>
#include <mntent.h>
#include <sys/stat.h>

#include "base/paths.h"

#define CONTAINER_STORE "/var/lib/containers/"
#define VOLUME		"/_data/" /* in that store, the files of a volume follow it */

/* 0: unknown.  A path that does not exist yet has the mount of its nearest parent. */
static uint64_t mount_of(const char *path)
{
	_cleanup_free_ char *parent = xstrdup(path);
	struct statx st;

	while (statx(AT_FDCWD, *parent ? parent : "/", AT_STATX_DONT_SYNC | AT_NO_AUTOMOUNT, STATX_MNT_ID,
		     &st) < 0) {
		if (!strrchr(parent, '/'))
			return 0;
		*strrchr(parent, '/') = '\0';
	}
	return st.stx_mask & STATX_MNT_ID ? st.stx_mnt_id : 0;
}

static bool is_mounted_at_boot(const struct mntent *line)
{
	static const char *const types[] = { "auto", "btrfs", "ext2", "ext3", "ext4", "f2fs", "xfs", "zfs" };

	return IS_ONE_OF(line->mnt_type, types) && !hasmntopt(line, "noauto") && !hasmntopt(line, "global");
}

void local_file_systems(struct strlist *ret)
{
	FILE *table = setmntent("/etc/fstab", "re");

	strlist_add(ret, "/");
	strlist_add(ret, PATH_LOGS);
	for (const struct mntent *line; table && (line = getmntent(table));)
		if (is_mounted_at_boot(line))
			strlist_add(ret, line->mnt_dir);
	if (table)
		(void)endmntent(table);
}

bool path_is_local(const char *path)
{
	_cleanup_(strlist_done) struct strlist directories = { 0 };
	uint64_t mount = mount_of(path);

	local_file_systems(&directories);
	for (size_t i = 0; i < directories.n && mount; i++)
		if (mount == mount_of(directories.v[i]))
			return true;
	return false;
}

bool path_is_scratch(const char *path)
{
	static const char *const places[] = { "/dev/",	   "/etc/cluster/", "/proc/",	   "/run/",
					      "/sys/",	   "/tmp/",	    "/var/cache/", "/var/cluster/",
					      "/var/log/", "/var/tmp/" };
	static const char *const endings[] = { ".log", "_log", ".pid", ".lock", ".pyc" };
	_cleanup_free_ char *as_directory = xasprintf("%s/", path);
	bool is_scratch = *path != '/' || strstr(as_directory, "/.cache/") ||
			  (text_after(path, CONTAINER_STORE) && !strstr(as_directory, VOLUME));

	for (size_t i = 0; i < ARRAY_SIZE(places); i++)
		is_scratch |= text_after(as_directory, places[i]) != NULL;
	for (size_t i = 0; i < ARRAY_SIZE(endings); i++)
		is_scratch |= text_ends_with(path, endings[i]);
	return is_scratch;
}

static uid_t owner_of(const char *path, size_t length)
{
	_cleanup_free_ char *directory = xstrndup(path, length);
	struct stat st;

	return stat(directory, &st) == 0 ? st.st_uid : 0;
}

/* The length of the parent of the first `length` characters; 0: the root. */
static size_t parent_of(const char *path, size_t length)
{
	while (length && path[--length] != '/')
		;
	return length;
}

/* The top of the tree that its user owns.  A directory of the whole system is no answer. */
char *data_directory_of(const char *file)
{
	const char *volume = text_after(file, CONTAINER_STORE) ? strstr(file, VOLUME) : NULL;
	size_t length = parent_of(file, strlen(file));
	uid_t owner = owner_of(file, length);

	if (volume)
		return xstrndup(file, (size_t)(volume - file) + strlen(VOLUME) - 1);
	while (owner && owner_of(file, parent_of(file, length)) == owner)
		length = parent_of(file, length);
	if (!parent_of(file, length) || (text_after(file, "/var/lib/") && length == strlen("/var/lib")))
		return xstrdup(file);
	return xstrndup(file, length);
}
