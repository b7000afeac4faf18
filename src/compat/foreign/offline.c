#include "compat/foreign/offline.h"

#include <errno.h>

static bool group_has(const struct get_group_reply *group, const char *property, const char *value)
{
	return strieq(ju_str(group->properties, property, ""), value);
}

bool offline_is_expected(const struct get_resource_reply *resource, const struct get_group_reply *group)
{
	const struct resource_instance *here = FIND(resource->nodes, node, resource->self);

	return here && streq(here->state, "OFFLINE") && resource->nodes.n > 1 &&
	       !group_has(group, "RG_mode", "SCALABLE");
}

bool offline_is_enforced(const struct get_resource_reply *resource, const struct get_group_reply *group)
{
	return offline_is_expected(resource, group) && resource->enabled &&
	       !group_has(group, "Suspend_automatic_recovery", "TRUE");
}

int offline_check(const struct scds *s, bool (*is_active)(const struct scds *s, void *ctx), void *ctx,
		  struct err *err)
{
	const struct resource_instance *owner = NULL;

	FOR_ALL(on, s->m.resource->nodes)
		owner = state_is_online(on->state) ? on : owner;
	if (!method_is_check(&s->m) || !owner || !offline_is_expected(s->m.resource, s->replies.group) ||
	    !is_active(s, ctx))
		return 0;
	return err_set(err, -EEXIST, "%s runs on %s, but is active on this node, too; stop it here by hand",
		       s->m.rs, owner->node);
}
