/* Guards the mount points of the cluster file systems on this node (mount/guard.h).  They are listed in a
 * file, so that a node that was down while a file system was removed still ends the guard. */
#pragma once
#include "base/buf.h"

/* wanted: the paths of all file systems, also of disabled ones.  Failures are logged. */
void points_configure(const struct strlist *wanted);
