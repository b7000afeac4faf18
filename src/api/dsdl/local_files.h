/* Which of the files that a service writes are data that would stay behind at a failover? */
#pragma once
#include "base/buf.h"

/* Adds a directory of each file system that this node has for itself. */
void local_file_systems(struct strlist *ret);
/* What else is mounted may move, or be on all nodes. */
bool path_is_local(const char *path);
/* Logs, caches, temporary files, and what the system or another program owns. */
bool path_is_scratch(const char *path);
/* The directory that an administrator would move to keep this file.  Caller frees. */
char *data_directory_of(const char *file);
/* The directory above the file that has the name of this host; NULL: none.  Caller frees. */
char *host_directory_of(const char *file, const char *host);
