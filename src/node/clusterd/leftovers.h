/* Removes what an incarnation has left on this node, as a reboot would. */
#pragma once
#include "base/err.h"

/* The node must be parked for good, and this process must have no other work.  Blocks.  After an error the
 * node must panic. */
int leftovers_remove(struct err *err);
