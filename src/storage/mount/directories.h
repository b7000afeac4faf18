/* Further directories on the file system of a service.  The top of the file system is the first directory.
 * Each further one is kept in a folder of it, and is a bind mount:
 *
 *     /var/lib/app/.cluster/+srv+photos      /srv/photos
 *     /var/lib/app/.cluster/new+srv+photos   a whole copy that was never mounted, so it may be replaced
 *
 * An empty file system covers .cluster.  So chown -R, rm -r or a web server in the first directory do not
 * reach the others. */
#pragma once
#include "storage/mount/table.h"

#define DIRECTORIES_FOLDER ".cluster"
#define DIRECTORY_IS_NEW   "new"

/* top: where the file system is mounted.  state: "" or DIRECTORY_IS_NEW.  Caller frees. */
char *directory_path(const char *top, const char *state, const char *directory);
struct mount_line directory_line(const char *top, const char *directory);
bool directory_is_line(const char *top, const struct mount_line *line);

/* -EPERM: the owner of the first directory has put something else in the place of the folder. */
int directories_check_folder(const char *top, struct err *err);
/* Mounts it, unless it is mounted, and covers the folder. */
int directory_mount(const char *top, const struct mount_line *line, struct err *err);
