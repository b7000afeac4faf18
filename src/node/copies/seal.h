/* A sealed mount point is empty, has mode 0, and is immutable.  Its former files are in a hidden directory
 * beside it.  These functions also work while a file system is mounted there, and do not touch that one. */
#pragma once
#include "base/err.h"

/* 1: the point is sealed.  0: it is left alone, because the node needs it, or it is no directory on a local
 * disk.  -EBUSY: a process uses the directory. */
[[nodiscard]] int seal(const char *point, struct err *err);
/* 1: the point was sealed, and has its former mode again.  0: it was not sealed. */
[[nodiscard]] int unseal(const char *point, struct err *err);
bool is_sealed_point(const char *point);
