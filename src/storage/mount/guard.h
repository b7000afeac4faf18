/* A mount point without its file system must refuse writes: they would land on the disk below, and be hidden
 * by the next mount.  So the directory below is immutable, with all that it contains (chattr +i).  That lasts
 * over a reboot, and does not hinder a mount. */
#pragma once
#include "base/err.h"

#define GUARD_FILES_MAX 10000 /* below one mount point */

/* on: makes the directory, and guards it; off: ends that.  Also works while something is mounted there, and
 * does not touch that file system.  -E2BIG: the directory itself is guarded, but it has too many files.
 * -EOPNOTSUPP: its file system has no such flag. */
int mount_point_guard(const char *point, bool on, struct err *err);
bool path_is_immutable(const char *path);
