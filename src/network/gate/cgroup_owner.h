/* Which resource does a cgroup belong to?  The kernel names a cgroup by its id, which has no path once the
 * cgroup is removed.  So each id has a symbolic link "RESOURCE PATH" in /run, which outlives the cgroup. */
#pragma once
#include <stdint.h>
#include <sys/types.h>

#include "base/buf.h"

/* Until this call, cgroup_owner_set() does nothing.  The caller must forget removed cgroups from then on. */
void cgroup_owners_begin(void);
/* owner: "RESOURCE" or "GROUP,RESOURCE"; NULL: none.  Call it before the cgroup has processes. */
void cgroup_owner_set(int cgroup_fd, const char *owner);
/* NULL: none.  Caller frees. */
char *cgroup_owner(uint64_t id);
char *cgroup_owner_of_process(pid_t pid); /* of its cgroup, or of one above */

void cgroup_owners_list_removed(struct strlist *ret);
void cgroup_owners_forget(const struct strlist *removed);
