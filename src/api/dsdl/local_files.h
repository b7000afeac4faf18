/* Which of the files that a service writes would stay behind at a failover? */
#pragma once
#include "base/buf.h"

/* The file RESOURCE in it has a line for each directory in which that resource has written on this node,
 * with the path of one such file.  See src/node/writes. */
#define PATH_WRITES "/run/cluster/writes"

/* Adds a directory of each file system that this node has for itself. */
void local_file_systems(struct strlist *ret);
/* What else is mounted may move, or be on all nodes. */
bool path_is_local(const char *path);
/* Logs, caches and the like, which no service needs on another node. */
bool path_is_scratch(const char *path);
/* The directory that an administrator would move to keep this file.  Caller frees. */
char *data_directory_of(const char *file);
