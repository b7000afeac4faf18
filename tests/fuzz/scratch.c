#include "scratch.h"

#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/file.h"

#define OPEN_FOLDERS_MAX 8

static int remove_entry(const char *path, const struct stat *st, int type, struct FTW *place)
{
	return type == FTW_D ? 0 : remove(path); /* with FTW_DEPTH, a folder has the type FTW_DP */
}

static void remove_folder(void)
{
	if (nftw(scratch_folder(), remove_entry, OPEN_FOLDERS_MAX, FTW_PHYS | FTW_DEPTH) != 0)
		abort();
}

void scratch_remove_files(void)
{
	if (nftw(scratch_folder(), remove_entry, OPEN_FOLDERS_MAX, FTW_PHYS) != 0)
		abort();
}

const char *scratch_folder(void)
{
	static char *folder;

	if (!folder) {
		folder = xasprintf("%s/fuzz.XXXXXX", getenv("TMPDIR") ?: "/tmp");
		if (!mkdtemp(folder) || atexit(remove_folder) != 0)
			abort();
	}
	return folder;
}

char *scratch_path(const char *name)
{
	return xasprintf("%s/%s", scratch_folder(), name);
}

void scratch_write(const char *name, const void *data, size_t size)
{
	_cleanup_free_ char *path = scratch_path(name);
	_cleanup_close_ int fd = -1;

	for (char *slash = path + strlen(scratch_folder()); (slash = strchr(slash + 1, '/'));) {
		*slash = '\0';
		(void)mkdir(path, 0700); /* open() reports a failure */
		*slash = '/';
	}
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0 || file_write_fd(fd, data, size) < 0)
		abort();
}
