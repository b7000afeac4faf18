/* The mounts of processes, and mount namespaces other than ours, such as those of containers. */
#pragma once
#include "base/buf.h"
#include "storage/mount/mountinfo.h"

/* One process of each other mount namespace.  Limits: a namespace without processes is not found. */
struct namespaces { pid_t *v; size_t n; };
void namespaces_find(struct namespaces *ret);
void namespaces_done(struct namespaces *all);

/* Unmounts these paths, one after the other, in the mount namespace of a process.  Errors are ignored: look at the mounts again. */
void namespace_unmount(pid_t pid, const struct strlist *points);
