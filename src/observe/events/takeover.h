/* How soon a group can be taken over from a lost node, and what protects its data meanwhile.  Pure. */
#pragma once
#include "base/shapes/events.h"

/* The caller calls shape_free(). */
const struct takeover *takeover_of(const struct status_reply *status, const struct group_status *group);
/* The same without the patience for its node. */
const struct takeover *takeover_at_earliest(const struct status_reply *status,
					    const struct group_status *group);
/* "after 0.34 s; it has no shared data"; caller frees. */
char *takeover_text(const struct takeover *takeover);
/* Advice for a cluster whose nodes do not park; NULL: they do.  Caller frees. */
char *takeover_parking_advice(const struct status_reply *status);
/* A sentence if the node that gave the status should park, but cannot; else NULL.  Caller frees. */
char *takeover_why_unparkable(const struct status_reply *status);
/* A node of the group after whose loss its own data would wait for clnode confirm-off; NULL: none. */
const struct node_status *takeover_awaits_person(const struct status_reply *status,
						 const struct group_status *group);
/* A lost node for whose confirmation the group waits; NULL: none. */
const char *takeover_unconfirmed_node(const struct status_reply *status, const struct group_status *group);
