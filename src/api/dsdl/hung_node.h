/* A start on a node whose system disk hangs may wait as long as the disk. */
#pragma once
#include "api/lib/method.h"

/* True: the disk of this node hangs, and the group has another node that is sound.  Costs a call only then.
 */
bool hung_node_has_relief(const struct method *m);
