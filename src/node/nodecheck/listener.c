#include "node/nodecheck/listener.h"

#include <ctype.h>
#include <unistd.h>

#include "base/scan.h"

static char *owner(const char *inode)
{
	_cleanup_free_ char *wanted = xasprintf("socket:[%s]", inode);

	FOR_NAMES(pid, "/proc") {
		if (!isdigit((unsigned char)*pid))
			continue;
		FOR_NAMES(fd, "/proc/%s/fd", pid) {
			_cleanup_free_ char *path = xasprintf("/proc/%s/fd/%s", pid, fd);
			char target[64] = "", name[64];

			if (readlink(path, target, sizeof target - 1) < 0 || !streq(target, wanted))
				continue;
			SCAN_LINE(name, sizeof name, "/proc/%s/comm", pid);
			return xstrdup(name);
		}
	}
	return NULL;
}

static char *find_in(const char *protocol, const char *family, int port)
{
	_cleanup_free_ char *wanted = xasprintf(":%04X", (unsigned)port);
	const char *listening = streq(protocol, "tcp") ? "0A" : "07"; /* TCP_LISTEN; for UDP: not connected */

	FOR_LINES(line, "/proc/net/%s%s", protocol, family) {
		char local[48], state[4], inode[24];

		if (sscanf(line, "%*s %47s %*s %3s %*s %*s %*s %*s %*s %23s", local, state, inode) == 3 &&
		    streq(state, listening) && streq(local + strspn(local, "0"), wanted))
			return owner(inode);
	}
	return NULL;
}

char *listener_find(const char *protocol, int port)
{
	return find_in(protocol, "", port) ?: find_in(protocol, "6", port);
}
