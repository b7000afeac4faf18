/* Finds what the methods of a resource have left running: leftover processes, and tags that the methods started.
 *
 * The caller of a method may name an owner ("of").  All processes of the method belong to this owner, also those that they start later.
 * This needs cgroups.  Without them nothing is found. */
#pragma once
#include "node/pmfd/pmf.h"

#define REMAINS_OF_MAX 240              /* longest name of an owner, in bytes */

/* Is this a valid name of an owner?  It becomes part of a directory name. */
bool stale_owner_of_ok(const char *of);
/* The owner of a process; NULL: none.  The caller frees. */
char *stale_owner_owner(const struct pmf *pmf, pid_t pid);
/* Call it when a tag is gone: a search for leftover processes may be done now. */
void stale_owner_changed(struct pmf *pmf);
