/* The first open() of a disk of another node shares it, as `cldevice share` does. */
#pragma once
#include <sys/types.h>

#include "base/shapes/daemons.h"

/* This node has the files of the shared disk. */
bool first_use_is_over(const char *disk);
/* Waits until that is so.  user: the process that opens the disk.  -ENXIO: the log has the reason. */
int first_use(const struct remote_device *disk, pid_t user);
