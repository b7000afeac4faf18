/* What the loss of one side of a split would cost.  The side with the higher cost is first in the race for a
 * quorum device.  Both sides must get the same numbers, so they come from replicated state only. */
#pragma once
#include "base/nodeset.h"

struct rgm;

/* side, others: machines.  The unit is the move of a plain group. */
uint64_t loss_of_side(const struct rgm *rgm, nodeset side, nodeset others);
