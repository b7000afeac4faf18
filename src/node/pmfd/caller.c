/* The pid of the caller may have been reused by another process since the call was made.  If that process belongs to the same user, its limits
 * are acceptable, because the user could have called from there.  Else the call fails. */
#include "node/pmfd/caller.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/macros.h"
#include "base/scan.h"

/* Reads a number from a text like /proc/PID/status: the one in a column (from 0) after name. */
static bool field(const char *status, const char *name, unsigned column, int base, unsigned long long *ret)
{
	const char *line = strstr(status, name);
	char *at = line ? (char *)(uintptr_t)line + strlen(name) : NULL;

	if (!at)
		return false;
	for (unsigned i = 0; i <= column; i++)
		*ret = strtoull(at, &at, base);
	return true;
}

static rlim_t limit_parse(const char *text)
{
	return strncmp(text, "unlimited", strlen("unlimited")) == 0 ? RLIM_INFINITY : (rlim_t)strtoull(text, NULL, 10);
}

/* Does not use prlimit(2), because even root may not be allowed to read the limits of another user's process, for example in a container.  All
 * users may read this file.  After the heading it has one line for each limit, in the order of the RLIMIT_ numbers:
 *     Max open files            1024                 524288               files */
static int read_limits(pid_t pid, struct caller *caller)
{
	enum { SOFT = 26, HARD = 47 };          /* columns */
	char text[4096], *line = text;

	if (scan_text(text, sizeof text, "/proc/%d/limits", (int)pid) <= 0)
		return -ESRCH;
	for (int i = 0; i < RLIM_NLIMITS; i++) {
		line = strchr(line, '\n');
		if (!line || strcspn(++line, "\n") <= HARD)
			return -ENOTSUP;
		caller->limits[i] = (struct rlimit) { .rlim_cur = limit_parse(line + SOFT), .rlim_max = limit_parse(line + HARD) };
	}
	return 0;
}

static int read_status(pid_t pid, uid_t uid, struct caller *caller)
{
	unsigned long long owner, no_new_privs, capabilities;
	char status[8192];

	if (scan_text(status, sizeof status, "/proc/%d/status", (int)pid) <= 0)
		return -ESRCH;
	if (!field(status, "\nUid:", 1, 10, &owner) ||                 /* the effective uid, as in the credentials of the call */
	    !field(status, "\nNoNewPrivs:", 0, 10, &no_new_privs) || !field(status, "\nCapBnd:", 0, 16, &capabilities))
		return -ENOTSUP;
	caller->no_new_privs = no_new_privs != 0;
	caller->capabilities = capabilities;
	return owner == uid ? 0 : -ESRCH;
}

int caller_read(pid_t pid, uid_t uid, struct caller *ret, struct err *err)
{
	struct caller caller;
	int r = read_limits(pid, &caller);

	errno = 0;
	caller.nice = getpriority(PRIO_PROCESS, (id_t)pid);
	if (r == 0)
		r = errno ? -errno : read_status(pid, uid, &caller);    /* last, so that its check of the owner covers all values */
	if (r < 0)
		return err_set(err, r, "cannot read the limits of the calling process %d: %s", (int)pid, strerror(-r));
	*ret = caller;
	return 0;
}

int caller_apply(const struct caller *caller)
{
	for (int i = 0; i < RLIM_NLIMITS; i++) {
		struct rlimit ours;

		if (setrlimit((__rlimit_resource_t)i, &caller->limits[i]) == 0)
			continue;
		/* Tests may not have the right to raise a limit.  A limit that is already lower is fine. */
		if (getrlimit((__rlimit_resource_t)i, &ours) < 0 || ours.rlim_max > caller->limits[i].rlim_max)
			return -EPERM;
	}
	if (setpriority(PRIO_PROCESS, 0, caller->nice) < 0 && getpriority(PRIO_PROCESS, 0) < caller->nice)
		return -errno;
	for (unsigned i = 0; i < 64 && prctl(PR_CAPBSET_READ, i) >= 0; i++)
		if (!(caller->capabilities >> i & 1) && prctl(PR_CAPBSET_READ, i) == 1 && prctl(PR_CAPBSET_DROP, i) < 0)
			return -errno;
	if (caller->no_new_privs && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0)
		return -errno;
	return 0;
}
