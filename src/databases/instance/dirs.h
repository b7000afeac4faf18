/* Root makes, renames and removes directories beside the data.  Their paths may lead through the home of the
 * database's user, who could put a link there.  So a link counts only if root owns it, or if it leads to a
 * directory of its own owner.  All paths are absolute. */
#pragma once
#include <sys/types.h>

#include "base/err.h"

/* Returns a descriptor (O_PATH) of the directory above `path`. */
int dir_open_parent(const char *path, struct err *err);
const char *dir_last_name(const char *path);
/* Makes it, and for root those above it.  One that exists stays as it is. */
int dir_make(const char *path, mode_t mode, uid_t uid, gid_t gid, struct err *err);
/* Both have the same parent.  flags: of renameat2(). */
int dir_rename(const char *from, const char *to, unsigned flags, struct err *err);
int dir_remove(const char *path, struct err *err); /* an empty one */
