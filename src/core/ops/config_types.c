/* Requests that register, change and remove resource types. */
#include "core/ccr/ccr.h"
#include "core/ops/op.h"

#include <errno.h>

/* "n1,n2"; "" means all. */
int need_installed_nodes(const struct rgm *rgm, struct op *op)
{
	_cleanup_(strlist_done) struct strlist names = { 0 };

	strlist_split(&names, op->args.installed_nodes ? op->args.installed_nodes : "", ",");
	for (size_t i = 0; i < names.n; i++)
		if (!rgm_node_id(rgm, names.v[i]))
			return op_fail(op, SCHA_ERR_NODE, "node %s is not in the configuration", names.v[i]);
	return 0;
}

int start_type_add(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const char *text = op->args.rtr, *asked = op->args.type, *path = op->args.path ? op->args.path : "";
	_cleanup_(rt_freep) struct rt *rt = NULL;
	struct err err = { 0 };

	(void)u;
	if (rtr_parse(text, strlen(text), *path ? path : "RTR file", &rt, NULL, &err) < 0)
		return op_fail(op, SCHA_ERR_INVAL, "%s", err.text);
	if (asked && *asked && !rt_name_matches(rt->name, asked))
		return op_fail(op, SCHA_ERR_INVAL, "%s declares resource type %s, not %s",
			       *path ? path : "RTR file", rt->name, asked);
	if (need_installed_nodes(rgm, op) < 0)
		return -EINVAL;
	for (size_t i = 0; i < rgm->type_count && !(op_may_stop(op) && op->args.table); i++)
		if (streq(rgm->types[i].rt->name, rt->name))
			return op_fail(op, SCHA_ERR_INVAL, "resource type %s is registered already",
				       rt->name);
	op->table = xasprintf("rgm_rt_%s", rt->name);
	op->data = ju_pack("{ss,ss,ss}", "rtr", text, "path", path, "installed_nodes",
			   op->args.installed_nodes ? op->args.installed_nodes : "");
	return 0;
}

const struct rt *need_type(struct rgm *rgm, struct op *op)
{
	const char *name = op->args.type;
	const struct rt *rt = type_find(rgm, name);

	if (!rt)
		op_fail(op, SCHA_ERR_RT,
			"resource type %s is not registered, or the short name is ambiguous: "
			"clresourcetype register %s",
			name, name);
	return rt;
}

int start_type_remove(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rt *rt = need_type(rgm, op);

	(void)u;
	if (!rt)
		return -EINVAL;
	for (size_t g = 0; g < rgm->rg_count; g++)
		for (size_t i = 0; i < rgm->rgs[g]->rs_count; i++)
			if (rgm->rgs[g]->rs[i]->rt == rt)
				return op_fail(op, SCHA_ERR_STATE,
					       "resource type %s is in use by resource %s", rt->name,
					       rgm->rgs[g]->rs[i]->name);
	if (rt->rt_system && !(op_may_stop(op) && op->args.table))
		return op_fail(op, SCHA_ERR_STATE, "resource type %s is a system type (RT_system is TRUE)",
			       rt->name);
	op->table = xasprintf("rgm_rt_%s", rt->name);
	op->data = json_null();
	return 0;
}

static const char *type_path(const struct rgm *rgm, const struct rt *rt)
{
	for (size_t i = 0; i < rgm->type_count; i++)
		if (rgm->types[i].rt == rt)
			return rgm->types[i].path;
	return "";
}

int start_type_change(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const struct rt *rt = need_type(rgm, op);
	_cleanup_free_ char *rtr = NULL, *nodes = NULL;

	(void)u;
	if (!rt || need_installed_nodes(rgm, op) < 0)
		return -EINVAL;
	rtr = op_type_text(op, rt);
	if (!rtr)
		return -EINVAL;
	nodes = strlist_join(&rt->installed_nodes, ",");
	op->table = xasprintf("rgm_rt_%s", rt->name);
	op->data = ju_pack("{ss,ss,ss}", "rtr", rtr, "path", type_path(rgm, rt), "installed_nodes",
			   op->args.installed_nodes ? op->args.installed_nodes : nodes);
	return 0;
}
