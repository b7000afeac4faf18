/* A container or a unit may see a directory of the node under another name. */
#pragma once
#include <stdint.h>
#include <sys/types.h>

struct alias {
	uint64_t mount;
	char *inside, *outside; /* of the top of that mount, without a last slash */
};

/* False: the process is gone, or the node does not have that directory. */
bool alias_find(pid_t pid, uint64_t mount, struct alias *ret);
void alias_done(struct alias *alias);
/* Caller frees.  NULL: the path is not on that mount. */
char *alias_outside(const struct alias *alias, const char *path);
