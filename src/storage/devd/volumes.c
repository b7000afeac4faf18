#include "storage/devd/volumes.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sys/file.h>

#include "base/disk_names.h"
#include "base/log.h"
#include "base/paths.h"

static char *directory_of(const char *path)
{
	return xstrndup(path, (size_t)(strrchr(path, '/') - path));
}

static void make_link(const char *path, const char *name, const char *target)
{
	_cleanup_free_ char *directory = directory_of(path), *lock_path = xasprintf(VOLUME_LOCK, name);
	_cleanup_close_ int lock = open(lock_path, O_RDONLY | O_CREAT | O_CLOEXEC, 0600);

	if (lock >= 0 && flock(lock, LOCK_EX | LOCK_NB) < 0) /* this node is taking the volume */
		return;
	if (path_mkdirs(directory, 0755) < 0 || (symlink(target, path) < 0 && errno != EEXIST))
		log_err("cannot make the link %s: %s; use %s", path, strerror(errno), target);
}

static void remove_link(const char *path, const char *target)
{
	_cleanup_free_ char *directory = directory_of(path);
	char now[PATH_MAX] = "";

	if (readlink(path, now, sizeof now - 1) > 0 && streq(now, target) && unlink(path) == 0)
		(void)rmdir(directory); /* fails while it has other volumes */
}

/* A link stays while its volume has no server, so that programs wait. */
void volumes_apply(const struct devd_request *config)
{
	static struct strlist known;

	FOR_ALL(path, config->volumes)
		if (!strlist_has(&known, path))
			strlist_add(&known, path);
	FOR_ALL(path, known) {
		_cleanup_free_ char *name = disk_name_shared(path);
		_cleanup_free_ char *target = xasprintf(PATH_GLOBAL "/dsk/%s", name ?: "");

		if (name && strlist_has(&config->volumes, path))
			make_link(path, name, target);
		else if (name && !strlist_has(&config->shared, name))
			remove_link(path, target);
	}
}
