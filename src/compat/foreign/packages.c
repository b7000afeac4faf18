#include "compat/foreign/packages.h"

#include <fcntl.h>

#include "base/macros.h"

/* apt holds the first one also between two runs of dpkg. */
static const char *const locks[] = { "/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock",
				     "/var/lib/rpm/.rpm.lock", "/usr/lib/sysimage/rpm/.rpm.lock" };

bool packages_are_changing(void)
{
	for (size_t i = 0; i < ARRAY_SIZE(locks); i++) {
		_cleanup_close_ int fd = open(locks[i], O_RDONLY | O_CLOEXEC);
		struct flock lock = { .l_type = F_RDLCK };

		if (fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK)
			return true;
	}
	return false;
}
