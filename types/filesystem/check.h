/* Why a device cannot be mounted.  mount(2) answers "Invalid argument" to most mistakes. */
#pragma once
#include "base/err.h"

/* -EINVAL: the type or an option is wrong, or there is no file system.  The contents are checked only if this node can read the device. */
int check_mountable(const char *device, const char *fstype, const char *options, struct err *err);
/* Whether the device is a CD-ROM drive with a disc. */
int check_cdrom(const char *device, struct err *err);
/* Whether the volume exists; 0 on all nodes but the primary of its device group.  A start that fails for a
 * wrong path would move that group, with the services that use it. */
int check_volume(const char *device, const char *group_name, struct err *err);
