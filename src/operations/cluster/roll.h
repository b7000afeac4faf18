/* The roll, an operation of the cluster.  Pure. */
#pragma once
#include "operations/operation.h"

extern const struct operation_kind operation_roll;

/* How far the turn of a node in a roll has come: `position` in its facts. */
enum { TURN_IS_NEW, TURN_MAY_HAVE_RUN, TURN_HAS_RUN, TURN_HAS_REBOOTED };
bool roll_leaves_out(const struct node_status *node); /* it is down, and an administrator knows that */
