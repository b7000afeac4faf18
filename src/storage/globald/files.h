/* The file system at PATH_GLOBAL_REMOTE.  It has a file for each device of another node: d4 and d4s1 for a
 * disk, 1023 and 1023n for a tape drive.  The links in /dev/global lead there. */
#pragma once
#include "base/shapes/daemons.h"

/* Takes the request.  Mounts the file system when it has its first device, and logs a failure. */
void files_configure(const struct globald_request *request);
void files_unmount(void); /* safe in a signal handler */
