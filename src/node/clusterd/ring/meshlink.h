/* clusterd's side of src/core/mesh: reads the reports that failfastd has collected, keeps this node out of
 * the ring while it is only partly connected, and says so in the log and in the status. */
#pragma once
#include "base/shapes/cluster.h"

struct node;
struct meshlink;

/* Call it once, after leaselink_new(); the result is never freed.  NULL: there is no failfastd (tests). */
struct meshlink *meshlink_new(struct node *node);
/* Adds "unreachable" and "watchdog_s" to the JSON of a node in a reply of Status.  link may be NULL. */
void meshlink_add_status(const struct meshlink *link, const struct node_status *node);
