/* The files that a unit or a container implies, and the image of a container. */
#pragma once
#include "base/err.h"
#include "base/shapes/cluster.h"

/* These run dpkg-query, ucfq, rpm or podman.  `answers` is an object that keeps their output for some time,
 * to spare the processor; NULL: they run each time. */

/* Adds the configuration files of the package that owns the unit. */
int unit_files(const char *unit, json_t *answers, struct strlist *ret, struct err *err);
/* "": this node lacks the image.  Caller frees. */
int image_id(const char *image, json_t *answers, char **ret, struct err *err);

/* Adds its mounted files, the directories that it mounts read-only, and its files of variables.  ret_written
 * gets the directories within these that it may write. */
void container_files(const struct group_container *container, struct strlist *ret,
		     struct strlist *ret_written);
/* Packages own these, and "cluster check" compares their versions. */
bool path_is_installed(const char *path);
/* Containers often mount these, and packages list some.  A sync must not copy them unless the user says so.
 */
bool belongs_to_node(const char *path);
