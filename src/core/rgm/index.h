/* What follows from the tables of all groups together: pointers to targets, and back.  And the queues of
 * groups for which work is due.  With them, an event costs in proportion to the links of its group, however
 * many groups there are. */
#pragma once
#include "core/rgm/model.h"

/* Call it before a group gets a new table.  No pointer leads from or to the group until deps_index(). */
void index_forget(struct rgm_rg *rg);
void index_remove(struct rgm_rg *rg); /* it leaves rgm->rgs */
void index_follow(struct rgm_rg *rg); /* it has come, or has got a new table */
bool rg_is_linked(const struct rgm_rg *rg);

void rg_enqueue(struct rgm_rg *rg, enum rg_queue queue);
/* Empties the queue, and returns its groups: higher Priority first, then by name.  Each still counts as
 * queued until rg_dequeue(), which returns whether it was. */
struct rg_array rgm_take_queue(struct rgm *rgm, enum rg_queue queue);
bool rg_dequeue(struct rgm_rg *rg, enum rg_queue queue);

/* The groups that parts of the node look for: with a cluster file system, a device group, a logical host, a
 * scalable service or a responder.  By name.  Ends with NULL; valid until a table changes. */
struct rgm_rg *const *rgm_special_groups(const struct rgm *rgm);
/* NOLINTBEGIN(bugprone-macro-parentheses): rg is the name of a variable */
#define FOR_EACH_SPECIAL(rg, rgm)                                                                      \
	for (struct rgm_rg *const *rg##_at = rgm_special_groups(rgm), *rg; rg##_at && (rg = *rg##_at); \
	     rg##_at++)
/* NOLINTEND(bugprone-macro-parentheses) */
