#pragma once
#include "node/files/changes.h"

/* Makes these paths as the bundle has them.  *ret_kept: the directory with the versions that were replaced,
 * or NULL; caller frees. */
int install_paths(const char *group, const struct comparison *c, const struct strlist *paths, char **ret_kept,
		  struct err *err);
/* Writes the paths of `own` that are not as in the last sync to the disk. */
int keep_edits(const char *group, const struct file_bundle *own, struct err *err);
