/* A sealed mount point is empty, has mode 0, and is immutable.  Its former files are in a hidden directory
 * beside it.  These functions also work while a file system is mounted there, and do not touch that one. */
#pragma once
#include "base/err.h"

/* 1: it is sealed; 0: it is none of our business.  -EBUSY: a process uses the directory. */
[[nodiscard]] int seal(const char *point, struct err *err);
/* 1: it was sealed, and has its former mode again. */
[[nodiscard]] int unseal(const char *point, struct err *err);
bool is_sealed_point(const char *point);
