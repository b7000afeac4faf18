/* Resources of the type DCS.filesystem, for the commands that make and remove them.  The int results are exit codes, after an error message. */
#pragma once
#include "cmd/common/objects.h"

/* "/global/web/" -> "/global/web"; caller frees. */
char *filesystem_path(const char *given);
/* "/global/web" -> "global-web-rg"; caller frees. */
char *filesystem_group_name(const char *path);
/* The resource that mounts something on `path`; NULL: none. */
const struct resource_config *filesystem_find(const struct objects *objects, const char *path, const struct group_config **ret_group);
/* Makes the resource that shares the disk or CD-ROM drive "d4" or the volume "/dev/vg1/data", and brings it online.
 * what: for messages, such as "share d4". */
int filesystem_add_disk(const struct cmdline *line, const struct objects *objects, const char *device, const char *what);
/* After a change that has made it; code: of its start.  Waits until this node has mounted it, or removes it again. */
int filesystem_finish(const struct cmdline *line, const struct objects *before, const char *path, int code);
/* Removes the resource with its group, unless another resource needs it. */
int filesystem_remove(const struct cmdline *line, const struct objects *objects, const char *path, const char *what);
