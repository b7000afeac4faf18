/* /run/cluster/plumbed/NAMESPACE.FAMILY exists while we have the setting on.  It has a file for each owner.
 */
#include "network/net/plumb.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include "base/paths.h"
#include "base/scan.h"

#define PLUMBED_DIR  "/run/cluster/plumbed"
#define SETTING_PATH "/proc/sys/net/%s/ip_nonlocal_bind"

static int set_nonlocal_bind(const char *family, bool on, struct err *err)
{
	_cleanup_free_ char *path = xasprintf(SETTING_PATH, family);
	_cleanup_close_ int fd = open(path, O_WRONLY | O_CLOEXEC);

	if (fd < 0 || write(fd, on ? "1" : "0", 1) != 1)
		return err_set(err, -errno, "cannot set %s: %s", path, strerror(errno));
	return 0;
}

/* The caller frees.  The cookie of a namespace is never used again.  It stays 0 before Linux 5.14. */
static char *owners_dir(const char *family)
{
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	uint64_t cookie = 0;

	(void)getsockopt(fd, SOL_SOCKET, SO_NETNS_COOKIE, &cookie, &(socklen_t){ sizeof cookie });
	return xasprintf("%s/%" PRIu64 ".%s", path_state(PLUMBED_DIR), cookie, family);
}

/* Returns the descriptor that holds the lock; close it to unlock. */
static int lock_owners(struct err *err)
{
	const char *dir = path_state(PLUMBED_DIR);
	_cleanup_close_ int fd = -1;

	(void)path_mkdirs(dir, 0700); /* open() reports a failure */
	fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0 || flock(fd, LOCK_EX) < 0)
		return err_set(err, -errno, "cannot lock %s: %s", dir, strerror(errno));
	return TAKE_FD(fd);
}

int net_plumb(const char *owner, int family, struct err *err)
{
	const char *name = family == AF_INET ? "ipv4" : "ipv6";
	_cleanup_free_ char *dir = owners_dir(name), *file = xasprintf("%s/%s", dir, owner);
	_cleanup_close_ int lock = lock_owners(err);
	char setting[4];

	if (lock < 0)
		return lock;
	scan_text(setting, sizeof setting, SETTING_PATH, name);
	if (*setting == '1' && access(dir, F_OK) < 0)
		return 0;
	if ((mkdir(dir, 0700) < 0 && errno != EEXIST) ||
	    (mknod(file, S_IFREG | 0600, 0) < 0 && errno != EEXIST))
		return err_set(err, -errno, "cannot create %s: %s", file, strerror(errno));
	return *setting == '1' ? 0 : set_nonlocal_bind(name, true, err);
}

static int unplumb_family(const char *owner, const char *family, struct err *err)
{
	_cleanup_free_ char *dir = owners_dir(family);
	_cleanup_close_ int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd < 0)
		return 0;
	FOR_NAMES(name, "%s", dir)
		if (!owner || streq(name, owner))
			(void)unlinkat(fd, name, 0); /* after a failure the setting stays on */
	return rmdir(dir) == 0 ? set_nonlocal_bind(family, false, err) : 0;
}

int net_unplumb(const char *owner, struct err *err)
{
	if (access(path_state(PLUMBED_DIR), F_OK) < 0)
		return 0;
	_cleanup_close_ int lock = lock_owners(err);
	int r = lock < 0 ? lock : unplumb_family(owner, "ipv4", err);

	return lock < 0 ? lock : unplumb_family(owner, "ipv6", err) ?: r;
}
