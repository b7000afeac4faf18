#include "compat/foreign/ocf_offline.h"

#include <errno.h>

#include "base/log.h"

static bool group_has(const struct scds *s, const char *property, const char *value)
{
	return strieq(ju_str(s->replies.group->properties, property, ""), value);
}

/* The start of a clone, or of a resource with one node, takes over what it finds. */
static bool should_be_off(const struct scds *s)
{
	const struct get_resource_reply *resource = s->m.resource;
	const struct resource_instance *here = FIND(resource->nodes, node, resource->self);

	return here && streq(here->state, "OFFLINE") && resource->nodes.n > 1 &&
	       !group_has(s, "RG_mode", "SCALABLE");
}

static enum ocf_state probe(const struct ocf_resource *rs, const struct scds *s)
{
	const struct ocf_call call = { .action = "monitor", .timeout_ms = ocf_monitor_call(s).timeout_ms };

	return ocf_agent_run(&rs->agent, &call).state;
}

int ocf_boot(struct scds *s, struct err *err)
{
	_cleanup_(ocf_resource_done) struct ocf_resource rs;
	int r = ocf_resource_init(&rs, s, err);
	enum ocf_state state;

	if (r < 0 || !should_be_off(s) || !s->m.resource->enabled ||
	    group_has(s, "Suspend_automatic_recovery", "TRUE"))
		return r;
	state = probe(&rs, s);
	if (state == OCF_IS_STOPPED || state == OCF_IS_UNUSABLE)
		return 0;
	log_warn("The resource is active or has failed on this node, where it should be off: stopping it.");
	return ocf_stop_service(&rs, foreign_deadline(s, "Stop_timeout", OCF_ACTION_PCT), err);
}

int ocf_check_off(const struct ocf_resource *rs, const struct scds *s, struct err *err)
{
	const struct resource_instance *owner = NULL;
	enum ocf_state state;

	FOR_ALL(on, s->m.resource->nodes)
		owner = state_is_online(on->state) ? on : owner;
	state = owner && should_be_off(s) ? probe(rs, s) : OCF_IS_STOPPED;
	if (state != OCF_IS_RUNNING && state != OCF_IS_DEGRADED)
		return 0;
	return err_set(err, -EEXIST, "%s runs on %s, but is active on this node, too; stop it here by hand",
		       s->m.rs, owner->node);
}
