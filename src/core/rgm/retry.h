/* Failed starts rule nodes out.  The president tries these nodes again: at once when a disk, a network or a
 * group that is needed has changed since, and else after pauses that grow. */
#pragma once
#include "core/rgm/model.h"

#define RETRY_FIRST_S 10
#define RETRY_MOST_S  600

/* The disks or the networks of these nodes have changed. */
void retry_nodes_changed(struct rgm *rgm, nodeset nodes);
void retry_group_online(struct rgm_rg *rg);
/* On the president, for a group that needs no action.  True: *ret is the decision to try again now.  Else
 * rgm->retry_ms is not later than its next try. */
bool retry_decide(struct rgm_rg *rg, struct rgm_decision *ret);
/* On the president: when rgm->retry_ms has come, the groups that wait are decided on again. */
void retry_wake(struct rgm *rgm);
