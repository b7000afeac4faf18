/* Why a device cannot be mounted.  mount(2) answers "Invalid argument" to most mistakes. */
#pragma once
#include "base/err.h"

/* -EINVAL: the type or an option is wrong, or there is no file system.  The contents are checked only if this node can read the device. */
int check_mountable(const char *device, const char *fstype, const char *options, struct err *err);
