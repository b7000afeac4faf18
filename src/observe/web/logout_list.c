#include "observe/web/logout_list.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>

#include "base/buf.h"
#include "base/paths.h"
#include "base/scan.h"

#define LIST_DIR "/run/cluster/logouts"

/* NULL: this is not an id. */
static char *path_of(const char *id)
{
	if (!*id || id[strspn(id, "0123456789abcdef")])
		return NULL;
	return xasprintf("%s/%s", path_state(LIST_DIR), id);
}

int logout_list_create(void)
{
	int r = path_mkdirs(path_state("/run/cluster"), 0755);

	if (r < 0)
		return r;
	return mkdir(path_state(LIST_DIR), 0700) == 0 || errno == EEXIST ? 0 : -errno;
}

int logout_list_add(const char *id)
{
	_cleanup_free_ char *path = path_of(id);
	_cleanup_close_ int fd = -1;

	if (!path)
		return -EINVAL;
	fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	return fd >= 0 || errno == ENOENT ? 0 : -errno;
}

bool logout_list_has(const char *id)
{
	_cleanup_free_ char *path = path_of(id);

	return path && access(path, F_OK) == 0;
}

void logout_list_forget(int64_t before)
{
	FOR_NAMES(id, "%s", path_state(LIST_DIR)) {
		_cleanup_free_ char *path = path_of(id);
		struct stat status;

		if (path && stat(path, &status) == 0 && status.st_mtime < before)
			(void)unlink(path); /* the next call tries again */
	}
}
