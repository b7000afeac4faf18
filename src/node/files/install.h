#pragma once
#include "node/files/changes.h"

/* Makes these paths as the bundle has them.  *ret_kept: the directory with the versions that were replaced,
 * or NULL; caller frees. */
int install_paths(const char *group, const struct comparison *c, const struct strlist *paths, char **ret_kept,
		  struct err *err);
/* Writes the paths of this node that are not as in c->last to its disk.  c->wanted has their roots. */
int flush_edits(const struct comparison *c, struct err *err);
