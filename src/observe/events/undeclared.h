/* File systems that other machines use, too, and that no resource declares.  A parked node can write to them,
 * and no group waits for that.  Pure. */
#pragma once
#include "base/buf.h"
#include "base/json.h"

/* Appends a sentence for each writable one.  mounts: the text of /proc/mounts of the node of the status. */
void undeclared_mounts(const json_t *status, const char *mounts, struct strlist *ret);
