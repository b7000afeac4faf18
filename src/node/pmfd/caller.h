/* The restrictions of a calling process: resource limits, priority, no new privileges, bounding set of capabilities.  pmfd applies them to
 * each command that it runs for this caller. */
#pragma once
#include <stdint.h>
#include <sys/resource.h>
#include <sys/types.h>

#include "base/err.h"

struct caller {
	struct rlimit limits[RLIM_NLIMITS];
	int           nice;
	bool          no_new_privs;
	uint64_t      capabilities;     /* bounding set, one bit for each capability */
};

/* Reads the restrictions of the calling process.  -ESRCH: it is gone, or its pid now belongs to a process of another user. */
int caller_read(pid_t pid, uid_t uid, struct caller *ret, struct err *err);
/* Applies the restrictions to this process.  Call it as root, before the change to another user.  Negative errno. */
int caller_apply(const struct caller *caller);
