/* The requests of scha_control() that neither restart a resource nor move a group.  Each affects one resource on the node that sends the request.
 *
 *   IGNORE_FAILED_START   from a start method of the resource: if the method fails, the group stays on the node
 *   RESOURCE_DISABLE      disables the resource, with the same rules as for an administrator
 *   CHANGE_STATE_*        from a proxy resource: the service that it represents is up, or down; no method runs */
#include "core/ops/op.h"
#include "core/rgm/decide.h"

#include <errno.h>

static struct rgm_decision about(const struct op *op, const struct rgm_rs *rs, enum decision_kind what)
{
	/* The group does not move, so keep its reason. */
	struct rgm_decision d = decision(rs->rg, what, REASON_NONE, NULL);

	d.rs = rs->name;
	d.node = op->from;
	return d;
}

/* The answer must not wait for the group: the group itself waits for the method that has sent the request. */
static int ignore_failed_start(struct rgm *rgm, struct op *op, struct rgm_rs *rs, struct core_update *u)
{
	struct rgm_decision d;

	if (rs->all.on[op->from].state != RS_STARTING)
		return op_fail(op, SCHA_ERR_INVAL, "resource %s is not being started on %s", rs->name, rgm_node_name(rgm, op->from));
	d = about(op, rs, DECIDE_IGNORE_START);
	op_decide(op, &d, u);
	op->rg[0] = '\0';
	return 0;
}

static int disable(struct rgm *rgm, struct op *op, struct rgm_rs *rs, struct core_update *u)
{
	ju_set_new(op->request, "names", ju_pack("[s]", rs->name));
	op_read_args(op);
	return start_resource_disable(rgm, op, u);
}

static int change_state(struct rgm *rgm, struct op *op, struct rgm_rs *rs, struct core_update *u)
{
	struct rgm_decision d;

	if (!rs->rt->proxy)
		return op_fail(op, SCHA_ERR_PROP, "resource %s is not a proxy: its type %s does not declare Proxy", rs->name, rs->rt->name);
	if (rs->all.on[op->from].state != RS_ONLINE && rs->all.on[op->from].state != RS_OFFLINE &&
	    rs->all.on[op->from].state != RS_ONLINE_NOT_MONITORED)
		return op_fail(op, SCHA_ERR_STATE, "resource %s is %s on %s", rs->name, rs_state_names[rs->all.on[op->from].state],
			       rgm_node_name(rgm, op->from));
	d = about(op, rs, DECIDE_PROXY_STATE);
	d.online = strieq(op->args.tag, "CHANGE_STATE_ONLINE");
	op_decide(op, &d, u);
	op->rg[0] = '\0';
	return 0;
}

static const struct {
	const char *tag;
	bool        group_online;       /* the group must be online on the node that sends the request */
	int       (*start)(struct rgm *rgm, struct op *op, struct rgm_rs *rs, struct core_update *u);
} tags[] = {
	{ "IGNORE_FAILED_START",  false, ignore_failed_start },
	{ "RESOURCE_DISABLE",     true,  disable             },
	{ "CHANGE_STATE_ONLINE",  true,  change_state        },
	{ "CHANGE_STATE_OFFLINE", true,  change_state        },
};

bool control_resource(struct rgm *rgm, struct op *op, struct rgm_rs *rs, struct core_update *u, int *ret)
{
	const char *tag = op->args.tag;

	for (size_t i = 0; i < ARRAY_SIZE(tags); i++) {
		if (!strieq(tags[i].tag, tag))
			continue;
		if (tags[i].group_online && !(RG_MASK_ONLINE & IN(rs->rg->all.on[op->from].state)))
			*ret = op_fail(op, SCHA_ERR_STATE, "resource group %s is not online on %s", rs->rg->name,
				       rgm_node_name(rgm, op->from));
		else
			*ret = control_mode(rgm, op, rs, tag) < 0 ? -EINVAL : tags[i].start(rgm, op, rs, u);
		return true;
	}
	return false;
}
