/* Requests that create, change and remove resources. */
#include "base/type_name.h"
#include "core/ops/op.h"
#include "core/rgm/boot.h"
#include "core/rgm/deps.h"
#include "core/rgm/ocf_defaults.h"

#define NAMES_MAX 239 /* pmfd names a cgroup after both */

#include <errno.h>

int op_graph_result(struct op *op, int r, const struct err *err)
{
	return r < 0 ? op_fail(op, r == -EDOM ? SCHA_ERR_INVAL : SCHA_ERR_DEPEND, "%s", err->text) : 0;
}

/* Checks the dependencies in all groups, with the new content. */
int check_graph(struct rgm *rgm, struct op *op, const char *rg, bool complete)
{
	struct err err = { 0 };

	op->checks_graph = true;
	return op->whole ? 0 : op_graph_result(op, graph_check(rgm, rg, op->data, complete, &err), &err);
}

/* Our types read these at each start, and their Update restarts the monitor.  Sun's commands keep Sun's
 * rules. */
static bool may_change_while_running(const struct op *op, const struct rt_param *p, const struct rgm_rs *rs)
{
	return op->args.running && rs && rt_is_shipped(rs->rt) &&
	       text_has_word(PROPS_OF_RUNNING_SERVICES, " ", p->name) &&
	       !(rg_is_scalable(rs->rg) && !rs->rg->has_standbys && streq(p->name, "Port_list"));
}

/* May the property be set now?  existing NULL: the resource is being created, and only TUNABLE NONE forbids
 * it. */
static int check_tunable(struct op *op, const struct rt_param *p, const struct rgm_rs *existing)
{
	if (p->tunable == TUNE_NONE)
		return op_fail(op, SCHA_ERR_PROP, "property %s cannot be set (TUNABLE is NONE)", p->name);
	if (op_may_stop(op) && op->args.table) /* the plan disables the resource, or creates it anew */
		return 0;
	if (may_change_while_running(op, p, existing))
		return 0;
	if (existing && p->tunable == TUNE_AT_CREATION)
		return op_fail(op, SCHA_ERR_PROP, "property %s can be set only when the resource is created",
			       p->name);
	if (existing && p->tunable == TUNE_WHEN_DISABLED && switch_nodes(existing, &existing->enabled))
		return op_fail(
			op, SCHA_ERR_PROP,
			"property %s can be set only while the resource is disabled: scswitch -n -j %s",
			p->name, existing->name);
	return 0;
}

/* Checks one property of a resource of type rt.  existing NULL: the resource is being created. */
int check_resource_prop(struct op *op, const struct rt *rt, const struct rgm_rs *existing, const char *rs,
			bool extension, const char *name, const char *value, char **ret_canonical)
{
	const struct rt_param *p = rt_param_find(rt, name);
	_cleanup_free_ char *canonical = NULL;
	struct err err = { 0 };

	if (!p || p->extension != extension)
		return op_fail(op, SCHA_ERR_PROP, "resource type %s has no %sproperty %s", rt->name,
			       extension ? "extension " : "", name);
	if (check_tunable(op, p, existing) < 0)
		return -EINVAL;
	if (!value || rt_param_check(p, value, &canonical, &err) < 0)
		return op_fail(op, SCHA_ERR_INVAL, "resource %s: %s", rs,
			       value ? err.text : "a value is not a string");
	*ret_canonical = TAKE_PTR(canonical);
	return 0;
}

void add_validate_arg(json_t *args, const char *option, const char *name, const char *value)
{
	_cleanup_free_ char *pair = xasprintf("%s=%s", name, value);

	ju_push(args, ju_string(option));
	ju_push(args, ju_string(pair));
}

void add_group_arg(const struct op *op, const struct prop_info *info, json_t *args)
{
	const char *value = ju_strf(op->data, info->dflt ?: "", "rg.prop.%s", info->name);
	const struct rgm *rgm = op->ops->rgm;
	_cleanup_(buf_done) struct buf all = { 0 };

	if (!*value && streq(info->name, "RG_mode"))
		value = strtoll(ju_str(op->data, "rg.prop.Maximum_primaries", "1"), NULL, 10) > 1
				? "SCALABLE"
				: "FAILOVER";
	if (!*value && streq(info->name, "Nodelist"))
		FOR_EACH_NODE(id, rgm->configured)
			buf_printf(&all, "%s%s", all.len ? "," : "", rgm_node_name(rgm, id));
	add_validate_arg(args, "-g", info->name, all.len ? all.s : value);
}

/* An export has every property, so it does not show which ones a person has set.  Only Pass_defaults may be
 * missing. */
static bool comes_from_export(const struct op *op, const struct rt *rt)
{
	bool all = true;

	for (const struct rt_param *p = rt->params; p < rt->params + rt->param_count; p++)
		all &= !p->extension || streq(p->name, OCF_PASS_DEFAULTS) ||
		       ju_get_nocase(op->args.ext, p->name);
	return all;
}

static void note_ocf_defaults(struct op *op, const struct rt *rt, const char *rs, json_t *args)
{
	bool noted = false;

	if (ju_get_nocase(op->args.ext, OCF_PASS_DEFAULTS) || comes_from_export(op, rt))
		return;
	for (const struct rt_param *p = rt->params; p < rt->params + rt->param_count; p++)
		if (ju_get_nocase(op->args.ext, p->name))
			noted |= ocf_default_note(op->data, rs, rt, p,
						  ju_strf(op->data, "", "rs.%s.ext.%s", rs, p->name));
	if (noted)
		add_validate_arg(args, "-x", OCF_PASS_DEFAULTS,
				 ju_strf(op->data, "", "rs.%s.ext." OCF_PASS_DEFAULTS, rs));
}

static int set_resource_props(struct rgm *rgm, struct op *op, const struct rt *rt, const struct rgm_rg *rg,
			      const char *rs, const struct rgm_rs *existing, json_t *args)
{
	json_t *const sets[] = { op->args.props, op->args.ext };
	const char *name;
	json_t *v;

	for (size_t s = 0; s < ARRAY_SIZE(sets); s++) {
		json_object_foreach(sets[s], name, v) {
			_cleanup_free_ char *canonical = NULL;
			const struct rt_param *p;

			if (s == 0 && strieq(name, "Type_version"))
				continue; /* op_upgrade() */
			/* If only the new version of the type has the property, the rules for creation apply.
			 */
			if (check_resource_prop(
				    op, rt, existing && rt_param_find(existing->rt, name) ? existing : NULL,
				    rs, s == 1, name, json_string_value(v), &canonical) < 0)
				return -EINVAL;
			p = rt_param_find(rt, name);
			if (op_store_prop(rgm, op, p, rs, name, canonical, args) < 0)
				return -EINVAL;
		}
	}
	note_ocf_defaults(op, rt, rs, args);
	store_service_parts(rgm, op, rg->name);
	return check_graph(rgm, op, rg->name, true);
}

static const char *value_if_not_given(const struct op *op, const struct rt_param *p)
{
	if (p->has_default && *p->dflt)
		return p->dflt;
	if (!p->extension && streq(p->name, "Resource_project_name"))
		return ju_str(op->data, "rg.prop.RG_project_name", group_prop_find("RG_project_name")->dflt);
	return "";
}

/* Sun Cluster demands the properties of `required`.  An export may lack one, so this only warns. */
static void warn_if_required(struct op *op, const struct rt *rt, const struct rt_param *p, const char *rs)
{
	static const char *const required[] = { "Retry_count", "Retry_interval", "Cheap_probe_interval",
						"Thorough_probe_interval", "Port_list" };

	if (!op->text && !p->has_default && !rt_is_shipped(rt) && IS_ONE_OF(p->name, required))
		op->text = xasprintf("Warning: property %s of resource %s has no default, so its methods get "
				     "an empty value; set it with clresource set",
				     p->name, rs);
}

/* At creation Validate gets all properties of the resource and the group.  op->data has those that were
 * given; this adds the others. */
int add_other_properties(struct op *op, const struct rt *rt, const char *rs, json_t *args)
{
	for (size_t i = 0; i < rt->param_count; i++) {
		const struct rt_param *p = &rt->params[i];

		if (ju_strf(op->data, NULL, "rs.%s.%s.%s", rs, p->extension ? "ext" : "prop", p->name))
			continue;
		if (!p->has_default && p->tunable != TUNE_NONE && p->extension)
			return op_fail(op, SCHA_ERR_PROP,
				       "resource %s: extension property %s has no default and must be given",
				       rs, p->name);
		warn_if_required(op, rt, p, rs);
		add_validate_arg(args, p->extension ? "-x" : "-r", p->name, value_if_not_given(op, p));
	}
	for (size_t i = 0; i < group_prop_count(); i++) {
		const struct prop_info *info = group_prop_at(i);

		/* Agents get the arguments that they have always got, unless this property is set. */
		if (group_prop_is_new(info->name) && !ju_strf(op->data, NULL, "rg.prop.%s", info->name))
			continue;
		if (!info->query_only)
			add_group_arg(op, info, args);
	}
	return 0;
}

int check_new_resource(const struct rgm *rgm, struct op *op, const struct rt *rt, const char *name)
{
	const struct rgm_rs *other = rs_find(rgm, name);

	if (op_check_name(op, "resource", name) < 0)
		return -EINVAL;
	if (other && !json_object_get(op->leaving, name))
		return op_fail(op, SCHA_ERR_RSRC, "resource %s exists already, in group %s", name,
			       other->rg->name);
	if (!rt->single_instance || !type_resource_count(rgm, rt))
		return 0;
	for (size_t i = 0; i < rgm->resource_count; i++)
		if (rgm->resources[i]->rt == rt && !json_object_get(op->leaving, rgm->resources[i]->name))
			return op_fail(op, SCHA_ERR_STATE,
				       "resource type %s allows one resource only, and %s exists", rt->name,
				       rgm->resources[i]->name);
	return 0;
}

static int64_t default_timeout(const struct rt *rt, const char *name)
{
	const struct rt_param *p = rt_param_find(rt, name);

	return p && p->has_default ? strtoll(p->dflt, NULL, 10) : 3600;
}

void op_validate(struct op *op, const struct rt *rt, const struct rgm_rs *existing, const char *rs,
		 const struct rgm_rg *rg, json_t *args)
{
	int64_t timeout = existing ? rs_method_timeout(existing, METHOD_VALIDATE)
				   : default_timeout(rt, "Validate_timeout");

	op_add_run(&op->validate, &(struct run){ .method = METHOD_VALIDATE,
						 .rs = (char *)rs,
						 .type = rt->name,
						 .rg = rg->name,
						 .mode = existing ? "-u" : "-c",
						 .timeout = timeout,
						 .args = json_incref(args),
						 .nodes = rs_init_nodes(rg, rt) });
}

void op_update(struct op *op, const struct rt *rt, const struct rgm_rs *rs)
{
	op_add_run(&op->update, &(struct run){ .method = METHOD_UPDATE,
					       .rs = rs->name,
					       .type = rt->name,
					       .rg = rs->rg->name,
					       .timeout = rs_method_timeout(rs, METHOD_UPDATE) });
}

int start_resource_add(struct rgm *rgm, struct op *op, struct core_update *u)
{
	const char *name = op->args.rs;
	struct rgm_rg *rg = need_rg(rgm, op);
	const struct rt *rt = rg ? need_type(rgm, op) : NULL;
	json_t *args;
	int r;

	(void)u;
	if (!rt)
		return -EINVAL;
	if (check_new_resource(rgm, op, rt, name) < 0 || need_steady(rgm, op, rg) < 0)
		return -EINVAL;
	if (strlen(rg->name) + strlen(name) > NAMES_MAX)
		return op_fail(op, SCHA_ERR_INVAL,
			       "the names of a resource and its group may have %d characters together, or no "
			       "method can run; choose shorter ones",
			       NAMES_MAX);
	if (json_object_get(rgm->records.names, name))
		return op_fail(
			op, SCHA_ERR_RECONF,
			"the members have not removed the record of the deleted resource %s yet; see whether "
			"a disk is full, and try again",
			name);
	warn_if_system(op, rg);
	change_group(op, rg);
	ju_set_strf(op->data, rt->name, "rs.%s.type", name);
	ju_set_strf(op->data, op->args.enabled ? "TRUE" : "FALSE", "rs.%s.enabled", name);
	ju_set_strf(op->data, "TRUE", "rs.%s.monitored", name);
	args = json_array();
	r = op_sort_props(rgm, op, rt);
	if (r == 0)
		r = op_check_version(op, rt);
	if (r == 0)
		r = set_resource_props(rgm, op, rt, rg, name, NULL, args);
	if (r == 0)
		r = add_other_properties(op, rt, name, args);
	if (r == 0 && rt->methods[METHOD_VALIDATE])
		op_validate(op, rt, NULL, name, rg, args);
	json_decref(args);
	return r;
}

int start_resource_change(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rs *rs = need_rs(rgm, op);
	const struct rt *rt;
	json_t *args;
	int r;

	(void)u;
	if (!rs || need_steady(rgm, op, rs->rg) < 0 || need_not_system(op, rs->rg) < 0 ||
	    op_sort_props(rgm, op, rs->rt) < 0)
		return -EINVAL;
	change_group(op, rs->rg);
	args = json_array();
	rt = op_upgrade(rgm, op, rs, args);
	r = rt ? set_resource_props(rgm, op, rt, rs->rg, rs->name, rs, args) : -EINVAL;
	if (r == 0 && rt->methods[METHOD_VALIDATE])
		op_validate(op, rt, rs, rs->name, rs->rg, args);
	if (r == 0 && rt->methods[METHOD_UPDATE])
		op_update(op, rt, rs);
	json_decref(args);
	return r;
}

enum dep_kind declared_dependency(const struct rgm_rs *user, const struct rgm_rs *rs)
{
	for (size_t i = 0; i < user->dep_count; i++)
		if (user->deps[i].target == rs)
			return user->deps[i].kind;
	return DEP_NONE;
}

bool uses_by_name(const struct rgm_rs *user, const struct rgm_rs *address)
{
	const char *used = rs_is_address(address) ? rs_prop(user, "Network_resources_used") : NULL;
	_cleanup_(strlist_done) struct strlist names = { 0 };

	strlist_split(&names, used ? used : "", ",");
	return strlist_has(&names, address->name);
}

bool may_have_user_in(const struct rgm_rs *rs, const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rs->user_count; i++)
		if (rs->users[i]->rg == rg)
			return true;
	return rg == rs->rg || (rg->names_addresses && rs_is_address(rs));
}

static const struct rgm_rs *find_user(struct rgm *rgm, const struct rgm_rs *rs)
{
	deps_index(rgm);
	for (size_t g = 0; g < rgm->rg_count; g++)
		for (size_t i = 0; may_have_user_in(rs, rgm->rgs[g]) && i < rgm->rgs[g]->rs_count; i++)
			if (declared_dependency(rgm->rgs[g]->rs[i], rs) != DEP_NONE ||
			    uses_by_name(rgm->rgs[g]->rs[i], rs))
				return rgm->rgs[g]->rs[i];
	return NULL;
}

/* A resource is removed only when every node has carried out the table that disables it.  Else its methods
 * might still run. */
static bool is_carried_out(const struct rgm *rgm, const struct rgm_rg *rg)
{
	nodeset up = rgm_up_nodes(rgm);

	for (uint32_t id = nodeset_next(up, 0); id; id = nodeset_next(up, id))
		if (rg->all.on[id].state != RG_OFFLINE && rg->all.on[id].settled < rg->gen)
			return false;
	return true;
}

/* 0: on no node. */
static uint32_t where_not_offline(const struct rgm *rgm, const struct rgm_rs *rs)
{
	nodeset nodes = rgm_up_nodes(rgm);

	for (uint32_t id = nodeset_next(nodes, 0); id; id = nodeset_next(nodes, id))
		if (rs->all.on[id].state != RS_OFFLINE)
			return id;
	return 0;
}

int check_resource_remove(struct rgm *rgm, struct op *op, const struct rgm_rs *rs)
{
	uint32_t up;

	if (op_may_stop(op) && switch_nodes(rs, &rs->enabled))
		return need_steady(rgm, op, rs->rg);
	if (switch_nodes(rs, &rs->enabled))
		return op_fail(op, SCHA_ERR_STATE,
			       "resource %s is enabled: disable it first (scswitch -n -j %s)", rs->name,
			       rs->name);
	if (!is_carried_out(rgm, rs->rg))
		return OP_LATER;
	up = where_not_offline(rgm, rs);
	return up ? op_fail(op, SCHA_ERR_STATE, "resource %s is %s on %s", rs->name,
			    rs_state_names[rs->all.on[up].state], rgm_node_name(rgm, up))
		  : 0;
}

void table_drop_resource(json_t *table, const char *rs)
{
	_cleanup_free_ char *prefix = xasprintf("rs.%s.", rs);
	const char *key;
	void *tmp;
	json_t *v;

	json_object_foreach_safe(table, tmp, key, v)
		if (text_after(key, prefix))
			json_object_del(table, key);
}

int start_resource_remove(struct rgm *rgm, struct op *op, struct core_update *u)
{
	struct rgm_rs *rs = need_rs(rgm, op);
	const struct rgm_rs *user;
	int r;

	(void)u;
	if (!rs || need_not_system(op, rs->rg) < 0)
		return -EINVAL;
	r = check_resource_remove(rgm, op, rs);
	if (r)
		return r;
	user = op->whole ? NULL : find_user(rgm, rs);
	if (user)
		return op_fail(op, SCHA_ERR_DEPEND, "resource %s depends on %s", user->name, rs->name);
	change_group(op, rs->rg);
	table_drop_resource(op->data, rs->name);
	return 0;
}
