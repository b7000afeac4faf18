/* Directories of cgroup2.  A cgroup is named as in /proc/PID/cgroup; fd is its directory. */
#pragma once
#include <sys/types.h>

/* NULL: the process is gone.  Caller frees. */
char *cgroup_of(pid_t pid);
/* Is inner this cgroup, or below it?  NULL is in none. */
bool cgroup_contains(const char *outer, const char *inner);
/* A descriptor, or a negative errno. */
int cgroup_open(const char *cgroup);

/* These include the cgroups below. */
bool cgroup_has_only(int fd, bool (*is_wanted)(pid_t pid, const void *ctx), const void *ctx);
bool cgroup_kill(int fd);
bool cgroup_freeze(int fd, bool frozen);
bool cgroup_is_empty(int fd);
/* False: some processes have not ended yet, so call it again. */
bool cgroup_remove(int fd);
bool cgroup_is_gone(int fd); /* also true for -1 */
