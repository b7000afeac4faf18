/* What is mounted where, as libmount reads it.
 *
 * The device of a file system is that of its superblock.  For btrfs, stat(2) reports other numbers. */
#pragma once
#include <sys/types.h>

#include "base/macros.h"

struct mount_entry {
	int    id, parent;              /* unique on the machine, also across mount namespaces */
	dev_t  device;
	char  *root, *point, *type, *source;
	bool   writable;
};
struct mountinfo { struct mount_entry *v; size_t n; };

int  mountinfo_load(pid_t pid, struct mountinfo *ret);                  /* pid 0: this process; negative errno */
void mountinfo_parse(const char *text, struct mountinfo *ret);          /* leaves out lines that it does not understand */
void mountinfo_done(struct mountinfo *info);
/* The file system that is visible at this path; NULL: nothing is mounted there.  Several can be mounted on top of each other. */
const struct mount_entry *mountinfo_at(const struct mountinfo *info, const char *point);
/* Is `entry` mounted somewhere inside `other`, at any depth? */
bool mountinfo_is_below(const struct mountinfo *info, const struct mount_entry *entry, const struct mount_entry *other);
