/* The ext4 of a device group with the property MountPoint. */
#pragma once
#include "devicegroup/devicegroup.h"

/* For a new device group: can this node have the mount point, and the owner?  device: one that will hold the
 * file system. */
int filesystem_check_new(const struct devices *d, const char *device, struct err *err);
/* Makes the file system, unless an earlier attempt has.  With Copy_from it gets the files of that node. */
int filesystem_make(const struct devices *d, const char *device, struct err *err);
