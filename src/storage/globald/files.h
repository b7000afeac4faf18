/* The file system at PATH_GLOBAL_REMOTE, with files for the devices of other nodes.  Disk d4 has the files d4
 * and d4s1 to d4s7.  Tape drive d1023 has 1023 and 1023n.  The links in /dev/global lead to these files. */
#pragma once
#include "base/shapes/daemons.h"

/* Takes the request.  Mounts the file system when it has its first device, and logs a failure. */
void files_configure(const struct globald_request *request);
void files_unmount(void); /* safe in a signal handler */
