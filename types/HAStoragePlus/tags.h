/* Which disk does "UUID=..." or "LABEL=..." mean?  A snapshot or a clone of a disk has the same tags, and the
 * link of udev leads to whichever came last.  So all disks are read, and they count by their identity. */
#pragma once
#include "api/lib/method.h"
#include "storage/mount/table.h"

/* -ENOTUNIQ: two disks of this node have the tag of this line.  Other lines pass, and so does a tag that no
 * disk has. */
int tags_check(const struct mount_line *line, struct err *err);
/* fs_mount(), if the tag leads to one disk.  That must be the disk of the last start, as long as the cluster
 * has that as a shared disk. */
int tags_mount(const struct method *m, const struct mount_line *line, const char *check, json_t *identities,
	       struct err *err);
/* Remembers the `identities` that tags_mount() has added, for the next start on any node. */
void tags_publish(const struct method *m, json_t *identities);
