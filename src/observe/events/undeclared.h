/* File systems that other machines use, too, and that no resource declares.  A parked node can write to them,
 * and no group waits for that.  Pure. */
#pragma once
#include "base/shapes/events.h"
#include "storage/mount/mountinfo.h"

/* From a file server, or on a disk of several nodes. */
bool mount_is_shared(const struct status_reply *status, const struct mount_entry *m);
/* Appends a sentence for each writable one.  mounts: of the node of the status. */
void undeclared_mounts(const struct status_reply *status, const struct mountinfo *mounts,
		       struct strlist *ret);
