/* Files that get a name without a write: by rename(), link() or symlink().  The kernel reports these with
 * the handle of their directory, which not every file system has. */
#pragma once
#include <sys/fanotify.h>

#include "base/buf.h"

#define NAME_FLAGS  FAN_REPORT_DFID_NAME
#define NAME_EVENTS (FAN_CREATE | FAN_MOVED_TO | FAN_ONDIR)

/* Opens the file of the event with O_PATH.  Returns -1 if the file is gone, or if the event is a mkdir().
 * file_systems: a directory on each watched file system. */
int name_open(const struct fanotify_event_metadata *event, const struct strlist *file_systems);
