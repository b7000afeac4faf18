/* Finds file systems that were mounted while this clusterd ran, and that the kernel may still write after
 * their users are killed.  A method may have mounted them, so the node reboots instead of a rejoin. */
#pragma once
#include "base/buf.h"

/* Appends "SOURCE on DIRECTORY" for each writable file system on a disk or a server. */
int mounts_read(struct strlist *mounts);
/* A sentence about one that is not in `before`; NULL: there is none.  The caller frees. */
char *mounts_find_new(const struct strlist *before);
