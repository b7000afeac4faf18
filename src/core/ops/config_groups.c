/* Requests that create, change, manage and remove resource groups. */
#include "core/ccr/ccr.h"
#include "core/ops/op.h"
#include "core/ops/plan.h"
#include "core/rgm/files.h"
#include "core/rgm/links.h"
#include "core/rgm/rt_impl.h"

#include <errno.h>

/* Drops the values of nodes that are no longer in the Nodelist. */
static void put_switch(json_t *data, const struct rgm_rs *rs, const char *what, struct rs_switch s)
{
	s.on &= rg_nodelist(rs->rg);
	s.off &= rg_nodelist(rs->rg);
	switch_to_table(data, rs->name, what, &s);
}

static json_t *group_table(const struct rgm_rg *rg)
{
	json_t *data = json_object(), *v;
	const char *key;

	ju_set_str(data, "rg.managed", rg->managed ? "TRUE" : "FALSE");
	json_object_foreach(rg->props, key, v)
		ju_set_strf(data, json_string_value(v), "rg.prop.%s", key);
	for (size_t i = 0; i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];

		ju_set_strf(data, rs->rt->name, "rs.%s.type", rs->name);
		put_switch(data, rs, "enabled", rs->enabled);
		put_switch(data, rs, "monitored", rs->monitored);
		json_object_foreach(rs->props, key, v)
			ju_set_strf(data, json_string_value(v), "rs.%s.prop.%s", rs->name, key);
		json_object_foreach(rs->ext, key, v)
			ju_set_strf(data, json_string_value(v), "rs.%s.ext.%s", rs->name, key);
		if (rs->member.is_stored)
			service_member_store(&rs->member, data, rs->name);
	}
	return data;
}

void change_group(struct op *op, const struct rgm_rg *rg)
{
	op->table = xasprintf("rgm_rg_%s", rg->name);
	op->data = group_table(rg);
}

void store_service_parts(const struct rgm *rgm, struct op *op, const char *group)
{
	const struct rgm_rg *rg = rg_find(rgm, group);
	_cleanup_json_ json_t *before = rg ? group_table(rg) : NULL;

	service_keys_complete(group, before, op->data);
}

bool rgm_name_ok(const char *name)
{
	return object_name_valid(name) && strlen(name) <= RGM_NAME_MAX;
}

int op_check_name(struct op *op, const char *kind, const char *name)
{
	if (rgm_name_ok(name))
		return 0;
	return op_fail(
		op, SCHA_ERR_INVAL, "\"%.200s\" is not a valid %s name: %s", name, kind,
		name_cure(name, RGM_NAME_MAX, "use letters, digits, - and _, beginning with a letter"));
}

int set_group_prop(struct rgm *rgm, struct op *op, json_t *data, const char *name, const char *value)
{
	const struct prop_info *info = group_prop_find(name);
	_cleanup_free_ char *canonical = NULL;
	struct err err = { 0 };

	if (!info)
		return op_fail(op, SCHA_ERR_PROP, "resource groups have no property %s", name);
	if (info->query_only && !(op_may_stop(op) && streq(info->name, "Suspend_automatic_recovery")))
		return op_fail(op, SCHA_ERR_PROP, "property %s is set by the cluster itself", info->name);
	if (prop_check(info, value, &canonical, &err) < 0)
		return op_fail(op, SCHA_ERR_INVAL, "%s", err.text);
	if (streq(info->name, "Compared_files") && compared_files_check(canonical, &err) < 0)
		return op_fail(op, SCHA_ERR_INVAL, "%s", err.text);
	if (strieq(name, "Nodelist")) {
		_cleanup_(strlist_done) struct strlist nodes = { 0 };
		nodeset seen = 0;

		strlist_split(&nodes, canonical, ",");
		for (size_t i = 0; i < nodes.n; i++) {
			uint32_t id = rgm_node_id(rgm, nodes.v[i]);

			if (!id)
				return op_fail(op, SCHA_ERR_NODE, "node %s is not in the configuration%s",
					       nodes.v[i],
					       strchr(nodes.v[i], ':')
						       ? "; clnode add-container adds a container"
						       : "");
			if (nodeset_has(seen, id))
				return op_fail(op, SCHA_ERR_INVAL, "Nodelist has node %s twice", nodes.v[i]);
			seen |= node_bit(id);
		}
	}
	ju_set_strf(data, canonical, "rg.prop.%s", info->name);
	return 0;
}

static int set_group_props(struct rgm *rgm, struct op *op, json_t *data)
{
	const char *name;
	json_t *v;

	json_object_foreach(op->args.props, name, v)
		if (set_group_prop(rgm, op, data, name, json_string_value(v)) < 0)
			return -EINVAL;
	return 0;
}

int start_group_add(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const char *name = op->args.rg;

	(void)u;
	if (op_check_name(op, "resource group", name) < 0)
		return -EINVAL;
	if (rg_find(rgm, name))
		return op_fail(op, SCHA_ERR_RG, "resource group %s exists already", name);
	op->table = xasprintf("rgm_rg_%s", name);
	op->data = ju_pack("{ss}", "rg.managed", "FALSE");
	if (set_group_props(rgm, op, op->data) < 0)
		return -EINVAL;
	/* Store the mode that follows from Maximum_primaries, so that a later change of the number does not
	 * change it. */
	if (strtoll(ju_str(op->data, "rg.prop.Maximum_primaries", "1"), NULL, 10) > 1 &&
	    !json_object_get(op->data, "rg.prop.RG_mode") && !table_has_standbys(op->data))
		ju_set_str(op->data, "rg.prop.RG_mode", "SCALABLE");
	return check_graph(rgm, op, name, true);
}

bool runs_outside(const struct rgm *rgm, const struct rgm_rg *rg, const char *nodelist)
{
	struct strlist nodes = { 0 };
	nodeset set = 0;

	strlist_split(&nodes, nodelist, ",");
	for (size_t i = 0; i < nodes.n; i++) {
		uint32_t id = rgm_node_id(rgm, nodes.v[i]);

		if (id)
			set |= node_bit(id);
	}
	strlist_done(&nodes);
	return set && (rg_nodes_in(rg, ~IN(RG_OFFLINE)) & ~set);
}

/* Runs Validate of each resource before a change of the group, and Update afterwards where the resource is
 * online. */
static void tell_resources(struct op *op, const struct rgm_rg *rg)
{
	struct rgm_rg *after = rg_from_table(rg->rgm, rg->name, op->data); /* with the new Nodelist */
	json_t *args = json_array();
	const char *name;
	json_t *v;

	json_object_foreach(op->args.props, name, v)
		add_group_arg(op, group_prop_find(name), args);
	for (size_t i = 0; json_array_size(args) && i < rg->rs_count; i++) {
		const struct rgm_rs *rs = rg->rs[i];

		if (rs->rt->methods[METHOD_VALIDATE])
			op_validate(op, rs->rt, rs, rs->name, after ?: rg, args);
		if (rs->rt->methods[METHOD_UPDATE])
			op_update(op, rs->rt, rs);
	}
	json_decref(args);
	rg_free(after);
}

static bool only_system_prop(const struct op *op)
{
	const char *name;
	json_t *v;

	json_object_foreach(op->args.props, name, v)
		if (!strieq(name, "RG_system"))
			return false;
	return true;
}

bool only_drops_dead_nodes(const struct op *op, const struct rgm_rg *rg)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };
	size_t kept = 0;

	strlist_split(&names, ju_str(op->args.props, "Nodelist", ""), ",");
	for (size_t i = 0; i < rg->node_count; i++)
		if (kept < names.n && rgm_node_id(rg->rgm, names.v[kept]) == rg->nodelist[i])
			kept++;
		else if (rg->rgm->node[rg->nodelist[i]].state != NODE_DOWN)
			return false;
	return kept && kept == names.n && json_object_size(op->args.props) == 1;
}

int start_group_change(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rg *rg = need_rg(rgm, op);
	bool is_checked = !rg || !op->args.force || !only_drops_dead_nodes(op, rg);

	(void)u;
	if (!rg || (is_checked && need_steady(rgm, op, rg) < 0))
		return -EINVAL;
	if (is_checked && !only_system_prop(op) && need_not_system(op, rg) < 0)
		return -EINVAL;
	change_group(op, rg);
	if (set_group_props(rgm, op, op->data) < 0 ||
	    (is_checked && check_graph(rgm, op, rg->name, true) < 0))
		return -EINVAL;
	if (!op_may_stop(op) && runs_outside(rgm, rg, ju_str(op->data, "rg.prop.Nodelist", "")))
		return op_fail(
			op, SCHA_ERR_STATE,
			"resource group %s is online on a node that the new Nodelist leaves out: switch "
			"it away first",
			rg->name);
	if (!op_may_stop(op) && group_loses_standbys(rg, op->data))
		return op_fail(op, SCHA_ERR_STATE, LOSES_STANDBYS_TEXT, rg->name);
	tell_resources(op, rg);
	return 0;
}

static int need_offline(struct op *op, const struct rgm_rg *rg)
{
	if (rg_nodes_in(rg, ~IN(RG_OFFLINE)))
		return op_fail(op, SCHA_ERR_STATE,
			       "resource group %s is not offline everywhere: scswitch -F -g %s first",
			       rg->name, rg->name);
	return 0;
}

int check_group_remove(struct op *op, const struct rgm_rg *rg)
{
	if (op_may_stop(op))
		return need_steady(rg->rgm, op, rg);
	if (!op->whole && rg->linked_by_count)
		return op_fail(op, SCHA_ERR_DEPEND,
			       "resource group %s names %s in its RG_dependencies or RG_affinities",
			       rg->linked_by[0]->name, rg->name);
	return need_offline(op, rg);
}

int start_group_remove(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rg *rg = need_rg(rgm, op);

	(void)u;
	if (!rg || need_not_system(op, rg) < 0)
		return -EINVAL;
	if (rg->rs_count && !op_may_stop(op))
		return op_fail(op, SCHA_ERR_STATE,
			       "resource group %s still has resource %s: remove its resources first",
			       rg->name, rg->rs[0]->name);
	if (check_group_remove(op, rg) < 0)
		return -EINVAL;
	op->table = xasprintf("rgm_rg_%s", rg->name);
	op->data = json_null();
	op->rg[0] = '\0';
	return 0;
}

int start_group_manage(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rg *rg = need_rg(rgm, op);

	(void)u;
	if (!rg)
		return -EINVAL;
	if (rg->managed)
		return 0;
	warn_if_system(op, rg);
	change_group(op, rg);
	ju_set_str(op->data, "rg.managed", "TRUE");
	return 0;
}

int need_no_managed_user(struct op *op, const struct rgm_rg *rg)
{
	/* For maintenance; its users are offline, too, and do not start before it is back. */
	if (rg_is_device_group(rg))
		return 0;
	for (size_t i = 0; i < rg->linked_by_count; i++)
		if (rg->linked_by[i]->managed && rg_has_link(rg->linked_by[i], rg, IN(LINK_DEPENDENCY)))
			return op_fail(op, SCHA_ERR_DEPEND,
				       "resource group %s is managed and depends on %s: unmanage it first",
				       rg->linked_by[i]->name, rg->name);
	return 0;
}

int check_group_unmanage(struct op *op, const struct rgm_rg *rg)
{
	if (op_may_stop(op) && op->args.table)
		return 0;
	for (size_t i = 0; i < rg->rs_count; i++)
		if (switch_nodes(rg->rs[i], &rg->rs[i]->enabled))
			return op_fail(op, SCHA_ERR_STATE,
				       "resource %s is enabled: disable the resources of group %s first "
				       "(scswitch -n -j %s)",
				       rg->rs[i]->name, rg->name, rg->rs[i]->name);
	return need_offline(op, rg) ?: op->whole && op->args.table ? 0 : need_no_managed_user(op, rg);
}

int start_group_unmanage(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rg *rg = need_rg(rgm, op);

	(void)u;
	if (!rg || need_steady(rgm, op, rg) < 0 || need_not_system(op, rg) < 0)
		return -EINVAL;
	if (!rg->managed)
		return 0;
	if (check_group_unmanage(op, rg) < 0)
		return -EINVAL;
	change_group(op, rg);
	ju_set_str(op->data, "rg.managed", "FALSE");
	return 0;
}

/* scswitch -Z: manages the group, enables and monitors all resources, and brings it online. */
int start_group_bring(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rg *rg = need_rg(rgm, op);
	int r = !rg || need_steady(rgm, op, rg) < 0 ? -EINVAL : bring_device_groups(rgm, op, rg, 0, u);

	if (r)
		return r;
	change_group(op, rg);
	ju_set_str(op->data, "rg.managed", "TRUE");
	for (size_t i = 0; i < rg->rs_count; i++) {
		switch_to_table(op->data, rg->rs[i]->name, "enabled", &(struct rs_switch){ .all = true });
		switch_to_table(op->data, rg->rs[i]->name, "monitored", &(struct rs_switch){ .all = true });
	}
	return 0;
}
