/* What "cluster service" asks of a device group through its tool `data`.  words: the further directories, and
 * the owners of the files, as "user:NAME:ID" and "group:NAME:ID". */
#pragma once
#include "devicegroup/devicegroup.h"

/* On each node.  Changes nothing, and prints its warnings. */
int further_check(const struct strlist *words, struct err *err);
/* On the primary: copies each directory that the file system does not have in use.  Leaves the process in a
 * mount namespace of its own. */
int further_copy(const struct devices *d, const struct strlist *words, struct err *err);
int further_are_mounted(const struct strlist *words, struct err *err);
