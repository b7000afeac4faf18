/* The line in /etc/fstab for the file system of a device group.  SUNW.HAStoragePlus reads it. */
#pragma once
#include "base/err.h"

/* 0: the mount point has no line yet. */
int fstab_check_free(const char *point, struct err *err);
/* Keeps a line of this device that exists, because the administrator may have changed its options. */
int fstab_add(const char *device, const char *point, struct err *err);
int fstab_remove(const char *device, struct err *err);
