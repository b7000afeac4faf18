/* When must a resource be off on this node?  The same rules serve OCF agents and units, whose services can
 * start without the cluster: by hand, by a package, or by a link in /etc that outlives a boot. */
#pragma once
#include "api/dsdl/handle.h"

/* It is offline here, and may run on one node only.  The start of a scalable resource, or of one with a
 * single node, takes over what it finds. */
bool offline_is_expected(const struct get_resource_reply *resource, const struct get_group_reply *group);
/* The same, and it is neither disabled nor suspended.  So the cluster may stop it here. */
bool offline_is_enforced(const struct get_resource_reply *resource, const struct get_group_reply *group);
/* For Validate.  In a cluster check, returns -EEXIST if it is active here, and online on another node. */
int offline_check(const struct scds *s, bool (*is_active)(const struct scds *s, void *ctx), void *ctx,
		  struct err *err);
