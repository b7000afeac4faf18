/* Requests that enable and disable resources and their monitors. */
#include "core/ops/op.h"
#include "core/rgm/deps.h"

#include <errno.h>

static bool in_request(const struct op *op, const char *name)
{
	json_t *v;
	size_t i;

	json_array_foreach(op->args.names, i, v)
		if (streq(json_string_value(v), name))
			return true;
	return false;
}

/* Sets the switch of the resources "names" on "nodes" to a new value. */
struct switching {
	struct op *op;
	const char *what;
	nodeset nodes /* 0: all */;
	bool value;
};

/* Will the resource be enabled on the node after the change? */
static bool enabled_then(const struct switching *to, const struct rgm_rs *rs, uint32_t node)
{
	return in_request(to->op, rs->name) && (!to->nodes || nodeset_has(to->nodes, node))
		       ? to->value
		       : rs_enabled(rs, node);
}

/* After the change, is the target enabled where the instance of rs on this node needs it? */
static bool target_then(const struct switching *to, const struct rgm_rs *rs, const struct rs_dep *dep,
			uint32_t node)
{
	nodeset nodes = dep_scope(rs, dep, node);

	if (nodes != node_bit(node))
		nodes &= rg_nodelist(dep->target->rg);
	for (uint32_t id = nodeset_next(nodes, 0); id; id = nodeset_next(nodes, id))
		if (enabled_then(to, dep->target, id))
			return true;
	return nodes == 0; /* no dependency on this node */
}

static int check_needs(const struct rgm *rgm, const struct switching *to, const struct rgm_rs *rs,
		       uint32_t node)
{
	for (size_t i = 0; i < rs->dep_count; i++) {
		const struct rgm_rs *target = rs->deps[i].target;

		if (!target || rs->deps[i].kind < DEP_STRONG || target_then(to, rs, &rs->deps[i], node))
			continue;
		if (switch_nodes(target, &target->enabled))
			return op_fail(to->op, SCHA_ERR_DEPEND,
				       "resource %s depends on %s, which is disabled on %s", rs->name,
				       target->name, rgm_node_name(rgm, node));
		return op_fail(to->op, SCHA_ERR_DEPEND, "resource %s depends on %s, which is disabled",
			       rs->name, target->name);
	}
	return 0;
}

static bool names_an_address(const struct rgm_rs *rs)
{
	const char *used = rs_prop(rs, "Network_resources_used");

	for (size_t i = 0; i < rs->dep_count; i++)
		if (rs->deps[i].target && rs_is_address(rs->deps[i].target))
			return true;
	return used && *used;
}

/* With Implicit_network_dependencies, a resource that has ports and names no address uses all addresses of
 * its group.  If the group is unmanaged or switched off, its resources can be disabled in any order. */
static bool needs_address(const struct rgm_rs *rs, const struct rgm_rs *address)
{
	const char *ports = rs_prop(rs, "Port_list");

	if (!rs->rg->managed || rs->rg->all.admin_offline)
		return false;
	return uses_by_name(rs, address) ||
	       (rs_depends_on_address(rs, address) && ports && *ports && !names_an_address(rs));
}

static int check_users(const struct rgm *rgm, const struct switching *to, const struct rgm_rs *rs,
		       const struct rgm_rs *user, uint32_t node)
{
	if (needs_address(user, rs) && !enabled_then(to, rs, node) && !to->op->args.force)
		return op_fail(to->op, SCHA_ERR_DEPEND,
			       "resource %s is enabled and uses address %s: disable it, too%s", user->name,
			       rs->name,
			       uses_by_name(user, rs)
				       ? ""
				       : ", or name the addresses that it uses in its Resource_dependencies");
	for (size_t i = 0; i < user->dep_count; i++) {
		const struct rs_dep *dep = &user->deps[i];

		if (dep->target != rs || (dep->kind != DEP_STRONG && dep->kind != DEP_RESTART) ||
		    target_then(to, user, dep, node) ||
		    (to->nodes && !(dep_scope(user, dep, node) & to->nodes)))
			continue;
		if (to->nodes)
			return op_fail(
				to->op, SCHA_ERR_DEPEND,
				"resource %s is enabled on %s and depends on %s: disable it there, too",
				user->name, rgm_node_name(rgm, node), rs->name);
		return op_fail(to->op, SCHA_ERR_DEPEND,
			       "resource %s is enabled and depends on %s: disable it, too", user->name,
			       rs->name);
	}
	return 0;
}

/* Do the dependencies allow the resource to be enabled, or disabled?  The target of a weak or offline-restart
 * dependency may be disabled. */
static int check_switchable(struct rgm *rgm, const struct switching *to, const struct rgm_rs *rs)
{
	nodeset nodes = to->nodes ? to->nodes : rg_nodelist(rs->rg);

	deps_index(rgm);
	for (uint32_t id = nodeset_next(nodes, 0); to->value && id; id = nodeset_next(nodes, id))
		if (check_needs(rgm, to, rs, id) < 0)
			return -EINVAL;
	for (size_t g = 0; !to->value && g < rgm->rg_count; g++)
		for (size_t i = 0; may_have_user_in(rs, rgm->rgs[g]) && i < rgm->rgs[g]->rs_count; i++) {
			const struct rgm_rs *user = rgm->rgs[g]->rs[i];

			if (!switch_nodes(user, &user->enabled) ||
			    (declared_dependency(user, rs) == DEP_NONE && !needs_address(user, rs)))
				continue;
			nodes = rg_nodelist(user->rg);
			for (uint32_t id = nodeset_next(nodes, 0); id; id = nodeset_next(nodes, id))
				if (enabled_then(to, user, id) && check_users(rgm, to, rs, user, id) < 0)
					return -EINVAL;
		}
	return 0;
}

static int switch_one(struct rgm *rgm, struct switching *to, struct rgm_rs *rs)
{
	bool enabled = streq(to->what, "enabled");
	struct rs_switch after;

	if (need_steady(rgm, to->op, rs->rg) < 0 || (!to->value && need_not_system(to->op, rs->rg) < 0) ||
	    parse_nodes(rgm, to->op, rs->rg, &to->nodes) < 0 ||
	    (enabled && !(to->value && to->op->whole) && check_switchable(rgm, to, rs) < 0) ||
	    (enabled && !to->value && !to->nodes && !to->op->args.force && need_no_file_user(to->op, rs) < 0))
		return -EINVAL;
	if (enabled && !to->value &&
	    need_no_loss_by_stop(to->op, rs->rg, rs, to->nodes ?: rg_nodelist(rs->rg)) < 0)
		return -EINVAL;
	warn_if_system(to->op, rs->rg);
	if (!to->op->data)
		change_group(to->op, rs->rg);
	after = switch_changed(rs, enabled ? &rs->enabled : &rs->monitored, to->nodes, to->value);
	switch_to_table(to->op->data, rs->name, to->what, &after);
	return 0;
}

static int switch_resources(struct rgm *rgm, struct op *op, bool value)
{
	struct switching to = { .op = op,
				.what = op->args.monitor ? "monitored" : "enabled",
				.value = value };
	const struct rgm_rg *rg = NULL;
	json_t *v;
	size_t i;

	if (op->args.nodes && !json_array_size(op->args.nodes))
		return op_fail(op, SCHA_ERR_INVAL, "the list of nodes is empty");
	json_array_foreach(op->args.names, i, v) {
		struct rgm_rs *rs = need_rs_named(rgm, op, json_string_value(v));

		if (!rs)
			return -EINVAL;
		if (rg && rs->rg != rg)
			return op_fail(op, SCHA_ERR_INVAL, "one request changes resources of one group only");
		if (switch_one(rgm, &to, rs) < 0)
			return -EINVAL;
		rg = rs->rg;
	}
	return rg ? 0 : op_fail(op, SCHA_ERR_INVAL, "the request names no resource");
}

int start_resource_enable(struct rgm *rgm, struct op *op, struct core_update *u)
{
	(void)u;
	return switch_resources(rgm, op, true);
}

int start_resource_disable(struct rgm *rgm, struct op *op, struct core_update *u)
{
	(void)u;
	return switch_resources(rgm, op, false);
}

int check_enabled_needs(struct rgm *draft, struct op *op)
{
	struct switching to = { .op = op, .value = true };
	json_t *name;
	size_t i;

	json_array_foreach(op->args.monitor ? NULL : op->args.names, i, name) {
		const struct rgm_rs *rs = rs_find(draft, json_string_value(name));

		if (rs &&
		    (parse_nodes(draft, op, NULL, &to.nodes) < 0 || check_switchable(draft, &to, rs) < 0))
			return -EINVAL;
	}
	return 0;
}
