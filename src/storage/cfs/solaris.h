/* Mount options of Solaris, in the words of Linux.  The command translates them, so the configuration has
 * only options that every release knows.  Pure. */
#pragma once
#include "base/err.h"

/* options: separated by commas.  fstype: ext4, xfs or btrfs.  Caller frees *ret.  -EINVAL: one of them asks
 * for something that a cluster file system cannot do. */
int solaris_options(const char *options, const char *fstype, char **ret, struct err *err);
