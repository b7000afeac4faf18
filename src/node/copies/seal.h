/* A sealed mount point is empty, has mode 0, and is immutable.  Its former files are in a hidden directory
 * beside it.  These functions also work while a file system is mounted there, and do not touch that one. */
#pragma once
#include "base/err.h"

/* Returns 1 if the mount point is sealed now, and -EBUSY if a process uses the directory.  Returns 0 without
 * a change for a directory of the system, and for a path that is not a directory on a local disk. */
[[nodiscard]] int seal(const char *point, struct err *err);
/* Restores the former mode of a sealed mount point, and returns 1.  Returns 0 if there was no seal. */
[[nodiscard]] int unseal(const char *point, struct err *err);
bool is_sealed_point(const char *point);
