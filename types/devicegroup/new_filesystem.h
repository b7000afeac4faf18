/* The ext4 of a device group with the property MountPoint. */
#pragma once
#include "devicegroup/devicegroup.h"

/* For a new device group: can this node have the mount point, and the owner?  device: one that will hold the
 * file system. */
int filesystem_check_new(const struct devices *d, const char *device, struct err *err);
/* The same for a further directory on it. */
int filesystem_check_further(const char *directory, struct err *err);
/* A copy would lack what a process with an open file writes later. */
int filesystem_check_no_writer(const char *directory, struct err *err);
/* A copy of a sealed directory would be empty. */
int filesystem_check_not_sealed(const char *directory, struct err *err);
/* Makes the file system, unless an earlier attempt has.  With Copy_from it gets the files of that node. */
int filesystem_make(const struct devices *d, const char *device, struct err *err);
