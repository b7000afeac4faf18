/* Cables of the interconnect as users write them: "node1:eth3,switch3" or "node1:eth3,node2:eth3".  Switch 3 is private network 3: the third adapter
 * of each node. */
#pragma once
#include "cmd/common/view.h"

enum cable_change { CABLE_NONE, CABLE_ADD, CABLE_ADD_DISABLED, CABLE_REMOVE, CABLE_ENABLE, CABLE_DISABLE };

/* The requests for a change, as an array in *ret; the caller decrefs.  view: with the infrastructure table.  The end "node1:eth3=10.1.3.1" names the
 * address of a new adapter; without it, the address that the node reports.
 * -EINVAL: an end is invalid; -ENOENT: there is no such node; -EBUSY: a node would lose contact. */
int cable_requests(const struct view *view, enum cable_change change, const struct strlist *ends, json_t **ret, struct err *err);
