/* table_change: replaces the whole content of one table, for "cluster apply" and "cluster undo".  Each difference must pass the same checks
 * as the request made for it (op.h).  The table must still have the generation `base` from which the new content was made; 0: the table
 * must not exist.
 *
 *   request   {"op":"table_change","table":T,"base":G,"data":{..}|null}
 *             "check":true     only check, do not commit.  Validate methods run, but not for a new group: they could not read its properties
 *             "types":{name: RTR text}, "groups":[names]    with check: other tables of the same change: types that will be
 *                              registered, and groups that change
 */
#include "core/dev/unclaimed.h"
#include "core/ops/op.h"
#include "core/ops/heartbeat.h"
#include "core/ops/plan.h"

#include <errno.h>
#include <stdio.h>

#include "base/dependency.h"
#include "base/secret.h"
#include "core/ccr/ccr.h"
#include "core/ccr/schema.h"
#include "core/ops/fence_settings.h"
#include "core/rgm/deps.h"
#include "core/rgm/record.h"
#include "core/rgm/sites.h"

struct change {
	struct rgm *rgm;
	struct op  *op;
	const char *table, *name;       /* name: table without its prefix */
	const json_t *before, *after;   /* NULL: no such table */
	json_t     *group_args;         /* for Validate of the resources that stay: the properties of the group that change */
	struct rt **made;               /* types that the same change registers; freed at the end */
	size_t      made_count;
};

static bool checking(const struct op *op)
{
	return op->args.check;
}

static bool same(const json_t *a, const json_t *b, const char *key)
{
	const char *x = ju_str(a, key, NULL), *y = ju_str(b, key, NULL);

	return x && y ? streq(x, y) : x == y;
}

/* A key that stays is not checked: until the upgrade commit, a table may have one that only the last release knows. */
static int check_new_keys(const struct change *c, struct err *err)
{
	_cleanup_json_ json_t *new = json_copy((json_t *)c->after);
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)c->before, key, v)
		if (same(c->before, c->after, key))
			json_object_del(new, key);
	return schema_check_table(c->table, new, err);
}

static void put_rs(json_t *data, const char *value, const char *rs, const char *rest)
{
	_cleanup_free_ char *key = xasprintf("rs.%s.%s", rs, rest);

	ju_set_str(data, key, value);
}

/* ---- the infrastructure: some keys may only be changed by commands that do more than write them ---- */

static const struct guard { const char *pattern, *why; } guards[] = {
	{ "cluster.nodes.<id>.name",                   "nodes are added and removed with clnode" },
	{ "cluster.nodes.<id>.properties.quorum_vote", "votes change one at a time and only while the quorum holds: use clquorum" },
	{ "cluster.containers.<id>.name",              "containers are added and removed with clnode" },
	{ "cluster.containers.<id>.node",              "containers are added and removed with clnode" },
	{ "cluster.quorum_devices.<n>.name",           "quorum devices are added and removed with clquorum" },
	{ "cluster.quorum_devices.<n>.state",          "quorum devices are changed with clquorum" },
	{ "cluster.quorum_devices.<n>.properties.<property>", "quorum devices are changed with clquorum" },
	{ "cluster.properties.level",                  "only scversions -c commits a level, and that cannot be undone" },
	{ "cluster.properties.global_fencing",         "the change adds or removes keys on the disks: use cluster set" },
	{ "cluster.properties.takeover_time",          "all nodes must have the same timers at any moment: use cluster set" },
};

static int check_guards(struct change *c, const json_t *keys)
{
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)keys, key, v) {
		if (same(c->before, c->after, key))
			continue;
		for (size_t i = 0; i < ARRAY_SIZE(guards); i++)
			if (schema_key_fits(guards[i].pattern, key))
				return op_fail(c->op, SCHA_ERR_INVAL, "table %s: %s cannot be changed this way: %s", c->table, key,
					       guards[i].why);
	}
	return 0;
}

/* The new content was made from a listing that hides secrets: keep the stored ones. */
static void keep_hidden(struct change *c)
{
	const char *key;
	json_t *v;
	void *tmp;

	json_object_foreach_safe(c->op->data, tmp, key, v) {
		if (!secret_is_name(key) || !streq(json_string_value(v), SECRET_HIDDEN))
			continue;
		if (json_object_get(c->before, key))
			json_object_set(c->op->data, key, json_object_get(c->before, key));
		else
			json_object_del(c->op->data, key);
	}
}

/* NULL: the property is unchanged or removed. */
static const char *new_value(const struct change *c, enum infra_cluster_field field)
{
	const char *value = infra_cluster(c->after, field);

	return *value && !streq(value, infra_cluster(c->before, field)) ? value : NULL;
}

/* Checks fencing_policy and heartbeat_timeout only when they change, because stored tables may have wrong values. */
static int check_deadlines(struct change *c)
{
	const char *policy = new_value(c, CLUSTER_FENCING_POLICY), *heartbeat = new_value(c, CLUSTER_HEARTBEAT_MS);
	struct err err = { 0 };

	if (policy && fence_settings_check_policy(policy, &err) < 0)
		return op_fail(c->op, SCHA_ERR_INVAL, "%s", err.text);
	if (heartbeat && heartbeat_check(c->after, heartbeat, &err) < 0)
		return op_fail(c->op, SCHA_ERR_INVAL, "%s", err.text);
	return 0;
}

static int change_infrastructure(struct change *c)
{
	const json_t *disks = ccr_table(c->rgm->ccr, DISKTABLE);
	struct err err = { 0 };

	if (!c->after)
		return op_fail(c->op, SCHA_ERR_INVAL, "the infrastructure table cannot be removed: it defines the cluster");
	if (check_guards(c, c->before) < 0 || check_guards(c, c->after) < 0 || check_deadlines(c) < 0)
		return -EINVAL;
	if (fence_settings_check((struct fence_tables) { c->before, disks }, (struct fence_tables) { c->after, disks }, &err) < 0)
		return op_fail(c->op, SCHA_ERR_STATE, "%s", err.text);
	if (site_check_nodes(c->rgm, c->after, &err) < 0)
		return op_fail(c->op, SCHA_ERR_STATE, "%s", err.text);
	if (!c->op->text)
		c->op->text = fence_settings_warning((struct fence_tables) { c->before, disks }, (struct fence_tables) { c->after, disks });
	c->op->data = json_deep_copy(c->after);
	heartbeat_keep_highest(c->before, c->op->data);
	keep_hidden(c);
	return 0;
}

static int change_disks(struct change *c)
{
	if (!json_equal(c->before, c->after))
		return op_fail(c->op, SCHA_ERR_INVAL, "changes of this table add or remove keys on the disks: use cldevice");
	c->op->data = json_deep_copy(c->after);
	return 0;
}

static int change_unclaimed(struct change *c)
{
	return op_fail(c->op, SCHA_ERR_INVAL, "the cluster keeps this table itself, from the disks that it finds: use cldevice");
}

static int change_record(struct change *c)
{
	return op_fail(c->op, SCHA_ERR_INVAL, "the cluster keeps this table itself: it says which nodes have the data of resource %s", c->name);
}

/* ---- types: runs type_add or type_remove ---- */

static int change_type(struct change *c)
{
	struct op *op = c->op;
	struct core_update none = { 0 };

	ju_set_str(op->request, "type", c->name);
	ju_set_str(op->request, "installed_nodes", ju_str(c->after, "installed_nodes", ""));
	ju_set_str(op->request, "rtr", ju_str(c->after, "rtr", ""));
	ju_set_str(op->request, "path", ju_str(c->after, "path", ""));
	op_read_args(op);
	if (!c->after && !(checking(op) && json_array_size(op->args.groups)))
		return start_type_remove(c->rgm, op, &none);
	if (!c->after)
		return 0;               /* the groups change first, so this cannot check yet whether the type is in use */
	if (c->before && !op_may_stop(op) && (!same(c->before, c->after, "rtr") || !same(c->before, c->after, "path")))
		return op_fail(op, SCHA_ERR_INVAL, "resource type %s: its registration cannot be changed: remove the type and "
			       "register it again (scrgadm -r -t %s, scrgadm -a -t %s)", c->name, c->name, c->name);
	if (c->before && !op_may_stop(op)) {
		if (need_installed_nodes(c->rgm, op) < 0)
			return -EINVAL;
		op->table = xstrdup(c->table);
		op->data = json_deep_copy(c->after);
		return 0;
	}
	if (start_type_add(c->rgm, op, &none) < 0)
		return -EINVAL;
	if (!streq(op->table, c->table))
		return op_fail(op, SCHA_ERR_INVAL, "table %s registers another resource type (%s)", c->table,
			       op->table + strlen(TABLE_RT));
	return 0;
}

static const struct rt *find_type(struct change *c, const char *name)
{
	const struct rt *rt = type_find(c->rgm, name);
	const char *text = ju_str(c->op->args.types, name, NULL);

	if (rt || !text)
		return rt;
	for (size_t i = 0; i < c->made_count; i++)
		if (streq(c->made[i]->name, name))
			return c->made[i];
	c->made = xrealloc(c->made, (c->made_count + 1) * sizeof(struct rt *));
	if (rtr_parse(text, strlen(text), name, &c->made[c->made_count], NULL, NULL) < 0)
		return NULL;
	return c->made[c->made_count++];
}

/* ---- groups ---- */

/* "rs.NAME.rest": splits it into name and rest; false: another kind of key. */
static bool rs_key(const char *key, char name[256], const char **ret_rest)
{
	size_t n;

	if (strncmp(key, "rs.", 3) != 0)
		return false;
	n = strcspn(key + 3, ".");
	if (n == 0 || n > 255 || !key[3 + n])
		return false;
	memcpy(name, key + 3, n);
	name[n] = '\0';
	*ret_rest = key + 3 + n + 1;
	return true;
}

static const char *rs_value(const json_t *data, const char *rs, const char *rest)
{
	_cleanup_free_ char *key = xasprintf("rs.%s.%s", rs, rest);

	return ju_str(data, key, NULL);
}

static bool is_true(const char *value)
{
	return value && streq(value, "TRUE");
}

/* A group that was once resumed has this key.  Users cannot set it, and a group that is created again does not need it. */
static bool is_trace_of_resume(const struct change *c, const char *key, const char *value)
{
	return !c->before && !op_may_stop(c->op) && streq(key, "rg.prop.Suspend_automatic_recovery") && streq(value, "FALSE");
}

/* Checks every changed property of the group, as scrgadm -c -g does. */
static int change_group_props(struct change *c)
{
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)c->after, key, v) {
		if (strncmp(key, "rg.prop.", 8) != 0 || is_trace_of_resume(c, key, json_string_value(v)))
			continue;
		if (same(c->before, c->after, key))
			ju_set_new(c->op->data, key, json_incref(v));
		else if (set_group_prop(c->rgm, c->op, c->op->data, key + 8, json_string_value(v)) < 0)
			return -EINVAL;
	}
	for (size_t i = 0; c->op->whole && i < group_prop_count(); i++) {
		const struct prop_info *info = group_prop_at(i);
		const char *value = ju_strf(c->op->data, info->dflt ?: "", "rg.prop.%s", info->name);

		if (!info->query_only && !streq(value, ju_strf(c->before, info->dflt ?: "", "rg.prop.%s", info->name)))
			add_group_arg(c->op, info, c->group_args);
	}
	return 0;
}

/* Where methods of the group run: its new Nodelist. */
static nodeset nodes_of(const struct change *c)
{
	struct strlist names = { 0 };
	nodeset set = 0;

	strlist_split(&names, ju_str(c->op->data, "rg.prop.Nodelist", ""), ",");
	for (size_t i = 0; i < names.n; i++) {
		uint32_t id = rgm_node_id(c->rgm, names.v[i]);

		if (id)
			set |= node_bit(id);
	}
	if (!names.n)
		set = c->rgm->configured;
	strlist_done(&names);
	return set;
}

static int64_t timeout_of(const struct change *c, const struct rt *rt, const char *rs, enum rt_method method)
{
	_cleanup_free_ char *name = xasprintf("%s_timeout", rt_method_names[method]), *rest = xasprintf("prop.%s", name);
	const struct rt_param *p = rt_param_find(rt, name);
	const char *v = rs_value(c->op->data, rs, rest);

	if (!v && p && p->has_default)
		v = p->dflt;
	return v && *v ? strtoll(v, NULL, 10) : 3600;
}

static void add_run(struct change *c, struct run **list, const struct rt *rt, const char *rs, enum rt_method method, const char *mode,
		    json_t *args)
{
	op_add_run(list, &(struct run) { .method = method, .rs = (char *)rs, .type = rt->name, .rg = (char *)c->name, .mode = mode,
					 .timeout = timeout_of(c, rt, rs, method), .args = json_incref(args), .nodes = nodes_of(c) });
}

static int change_rs_property(struct change *c, const struct rt *rt, const struct rgm_rs *existing, const char *rs,
			      const char *rest, const char *value, json_t *args)
{
	bool extension = strncmp(rest, "ext.", 4) == 0;
	const char *name = strchr(rest, '.') + 1;
	_cleanup_free_ char *canonical = NULL;
	const struct rt_param *p;

	if (check_resource_prop(c->op, rt, existing, rs, extension, name, value, &canonical) < 0)
		return -EINVAL;
	p = rt_param_find(rt, name);
	return op_store_prop(c->rgm, c->op, p, rs, name, canonical, args);
}

/* A property that is missing in the new content gets its default again.  Validate must see that, too. */
static int drop_rs_property(struct change *c, const struct rt *rt, const struct rgm_rs *existing, const char *rest,
			    json_t *args)
{
	const struct rt_param *p = rt_param_find(rt, strchr(rest, '.') + 1);
	_cleanup_free_ char *canonical = NULL;

	if (!p || strchr(rest, '{'))            /* a value for one node: the value for all nodes replaces it, and needs no new check */
		return 0;
	if (!p->has_default && p->extension)
		return op_fail(c->op, SCHA_ERR_PROP, "resource %s: extension property %s has no default and must be given",
			       existing->name, p->name);
	if (check_resource_prop(c->op, rt, existing, existing->name, p->extension, p->name, p->has_default ? p->dflt : "",
				&canonical) < 0)
		return -EINVAL;
	add_validate_arg(args, p->extension ? "-x" : "-r", p->name, canonical);
	return 0;
}

static bool is_property(const char *rest)
{
	return strncmp(rest, "prop.", 5) == 0 || strncmp(rest, "ext.", 4) == 0;
}

static int change_rs_properties(struct change *c, const struct rt *rt, const struct rgm_rs *existing, const char *rs,
				json_t *args)
{
	const char *key, *rest;
	char name[256];
	json_t *v;

	json_object_foreach((json_t *)c->after, key, v) {
		if (!rs_key(key, name, &rest) || !streq(name, rs) || !is_property(rest))
			continue;
		if (existing && same(c->before, c->after, key))
			ju_set_new(c->op->data, key, json_incref(v));
		else if (change_rs_property(c, rt, existing, rs, rest, json_string_value(v), args) < 0)
			return -EINVAL;
	}
	json_object_foreach((json_t *)(existing ? c->before : NULL), key, v)
		if (rs_key(key, name, &rest) && streq(name, rs) && is_property(rest) && !json_object_get(c->after, key) &&
		    drop_rs_property(c, rt, existing, rest, args) < 0)
			return -EINVAL;
	return 0;
}

/* "enabled" and "monitored", of all nodes and of single ones. */
static int copy_switches(struct change *c, const char *rs)
{
	const char *monitored = rs_value(c->after, rs, "monitored"), *key, *rest;
	char name[256];
	json_t *v;

	put_rs(c->op->data, is_true(rs_value(c->after, rs, "enabled")) ? "TRUE" : "FALSE", rs, "enabled");
	put_rs(c->op->data, monitored ? monitored : "TRUE", rs, "monitored");
	json_object_foreach((json_t *)c->after, key, v) {
		uint32_t id;

		if (!rs_key(key, name, &rest) || !streq(name, rs) || is_property(rest) || !strchr(rest, '{'))
			continue;
		if (!node_suffix(strchr(rest, '{'), &id) || !nodeset_has(c->rgm->configured, id))
			return op_fail(c->op, SCHA_ERR_NODE, "resource %s: %s must contain the id of a configured node", rs, rest);
		ju_set_new(c->op->data, key, json_incref(v));
	}
	return 0;
}

static int copy_service_keys(struct change *c, const char *rs)
{
	_cleanup_(service_member_done) struct service_member member = service_member_of(c->name, c->after, rs);
	struct err err = { 0 };

	if (service_keys_check(c->after, rs, &err) < 0)
		return op_fail(c->op, SCHA_ERR_INVAL, "%s", err.text);
	if (member.is_stored)
		service_member_store(&member, c->op->data, rs);
	return 0;
}

static int change_resource(struct change *c, const struct rgm_rg *rg, const char *rs, const char *type)
{
	const struct rgm_rs *existing = rg && !json_object_get(c->op->leaving, rs) ? rg_rs_find(rg, rs) : NULL;
	const struct rt *rt = find_type(c, type);
	json_t *args;
	int r;

	if (!rt)
		return op_fail(c->op, SCHA_ERR_RT, "resource %s: resource type %s is not registered", rs, type);
	if (existing && existing->rt != rt)
		return op_fail(c->op, SCHA_ERR_INVAL, "resource %s: its type cannot be changed (%s to %s): remove it and create it again",
			       rs, existing->rt->name, rt->name);
	if (!existing && check_new_resource(c->rgm, c->op, rt, rs) < 0)
		return -EINVAL;
	put_rs(c->op->data, rt->name, rs, "type");
	if (copy_switches(c, rs) < 0 || copy_service_keys(c, rs) < 0)
		return -EINVAL;
	args = existing ? json_copy(c->group_args) : json_array();
	r = change_rs_properties(c, rt, existing, rs, args);
	if (r == 0 && !existing)
		r = add_other_properties(c->op, rt, rs, args);
	if (r == 0 && rt->methods[METHOD_VALIDATE] && json_array_size(args) && type_find(c->rgm, type) && (rg || !checking(c->op)))
		add_run(c, &c->op->validate, rt, rs, METHOD_VALIDATE, existing ? "-u" : "-c", args);
	if (r == 0 && existing && rt->methods[METHOD_UPDATE] && json_array_size(args))
		add_run(c, &c->op->update, rt, rs, METHOD_UPDATE, NULL, NULL);
	json_decref(args);
	return r;
}

/* The nodes of `among` where the new table enables the resource. */
static nodeset enabled_nodes(const struct change *c, const char *rs, nodeset among)
{
	nodeset set = 0;

	for (uint32_t id = nodeset_next(among, 0); id; id = nodeset_next(among, id))
		if (switch_in_table(c->op->data, rs, "enabled", id))
			set |= node_bit(id);
	return set;
}

/* An enabled resource needs its dependencies enabled: those of the same group on the same nodes, those of other groups on any node. */
static int check_enabled(struct change *c, const char *rs, const char *list)
{
	nodeset nodes = enabled_nodes(c, rs, nodes_of(c));
	_cleanup_(strlist_done) struct strlist names = { 0 };

	dependency_names(list, &names);
	for (size_t i = 0; i < names.n; i++) {
		const struct rgm_rs *other = rs_find(c->rgm, names.v[i]);

		if (rs_value(c->op->data, names.v[i], "type") ? nodes & ~enabled_nodes(c, names.v[i], nodes)
							       : nodes && other && !switch_nodes(other, &other->enabled))
			return op_fail(c->op, SCHA_ERR_DEPEND, "resource %s is enabled and depends on %s, which is disabled", rs, names.v[i]);
	}
	return 0;
}

static int check_all_enabled(struct change *c)
{
	const char *key, *rest;
	char name[256];
	json_t *v;

	json_object_foreach(c->op->data, key, v)
		if (rs_key(key, name, &rest) && strncmp(rest, "prop.", 5) == 0 && dep_list_kind(rest + 5) >= DEP_STRONG &&
		    check_enabled(c, name, json_string_value(v)) < 0)
			return -EINVAL;
	return 0;
}

/* NULL: the table passes check_all_enabled().  Caller frees. */
static char *disabled_need(struct rgm *rgm, const json_t *data)
{
	struct op trial = { .data = (json_t *)data };

	(void)check_all_enabled(&(struct change) { .rgm = rgm, .op = &trial });
	return trial.text;
}

/* Commands can create a resource that depends on a disabled one, so a file may have that, too.  Only an edit that causes it is refused. */
int check_table_needs(struct rgm *draft, struct op *op, const struct rgm_rg *rg, const struct rgm_rg *old)
{
	if (old && old->managed && !rg->managed && need_no_managed_user(op, rg) < 0)
		return -EINVAL;
	_cleanup_free_ char *need = disabled_need(draft, op->data);
	_cleanup_free_ char *old_need = need && old ? disabled_need(old->rgm, ccr_table(old->rgm->ccr, op->table)) : NULL;

	if (need && old && !old_need && !op_may_stop(op))
		return op_fail(op, SCHA_ERR_DEPEND, "%s", need);
	if (need)
		set_text(&op->text, need);
	return 0;
}

static int change_resources(struct change *c, const struct rgm_rg *rg)
{
	const char *key, *rest;
	char name[256];
	json_t *v;

	json_object_foreach((json_t *)c->after, key, v) {
		if (!rs_key(key, name, &rest))
			continue;
		if (!rs_value(c->after, name, "type"))
			return op_fail(c->op, SCHA_ERR_INVAL, "group %s: resource %s has no type (rs.%s.type)", c->name, name, name);
		if (streq(rest, "type") && change_resource(c, rg, name, json_string_value(v)) < 0)
			return -EINVAL;
	}
	store_service_parts(c->rgm, c->op, c->name);
	if (!c->op->whole && check_all_enabled(c) < 0)
		return -EINVAL;
	return check_graph(c->rgm, c->op, c->name, !(checking(c->op) && json_array_size(c->op->args.groups)));
}

/* Removed resources, and a group that is removed or unmanaged, must not run. */
static int check_removals(struct change *c, const struct rgm_rg *rg)
{
	for (size_t i = 0; i < rg->rs_count; i++) {
		int r = rs_value(c->after, rg->rs[i]->name, "type") ? 0 : check_resource_remove(c->rgm, c->op, rg->rs[i]);

		if (r)
			return r;
	}
	if (rg->managed && !is_true(ju_str(c->after, "rg.managed", NULL)) && check_group_unmanage(c->op, rg) < 0)
		return -EINVAL;
	return c->after ? 0 : check_group_remove(c->op, rg);
}

static int change_group_table(struct change *c)
{
	const struct rgm_rg *rg = rg_find(c->rgm, c->name);
	struct op *op = c->op;
	int r;

	if (!rg && op_check_name(op, "resource group", c->name) < 0)
		return -EINVAL;
	if (rg && need_steady(c->rgm, op, rg) < 0)
		return -EINVAL;
	r = rg ? check_removals(c, rg) : 0;
	if (r)
		return r;
	if (rg && !op_may_stop(op) && !strieq(ju_str(c->after, "rg.prop.RG_system", c->after ? "FALSE" : "TRUE"), "FALSE") &&
	    need_not_system(op, rg) < 0)
		return -EINVAL;
	if (!c->after) {
		op->data = json_null();
		return 0;
	}
	op->data = ju_pack("{ss}", "rg.managed", ju_str(c->after, "rg.managed", "FALSE"));
	if (change_group_props(c) < 0 || change_resources(c, rg) < 0)
		return -EINVAL;
	if (rg && !op_may_stop(op) && runs_outside(c->rgm, rg, ju_str(op->data, "rg.prop.Nodelist", "")))
		return op_fail(op, SCHA_ERR_STATE, "resource group %s is online on a node that the new Nodelist leaves out: switch "
			       "it away first", rg->name);
	if (rg && !op_may_stop(op) && group_loses_standbys(rg, op->data))
		return op_fail(op, SCHA_ERR_STATE, LOSES_STANDBYS_TEXT, rg->name);
	if (rg)
		(void)snprintf(op->rg, sizeof op->rg, "%s", rg->name);
	return 0;
}

/* ---- the request ---- */

static const struct { const char *prefix; int (*change)(struct change *c); } kinds[] = {
	{ "infrastructure", change_infrastructure }, { DISKTABLE, change_disks }, { UNCLAIMED_TABLE, change_unclaimed },
	{ TABLE_RT, change_type }, { TABLE_RG, change_group_table }, { RECORD_TABLE, change_record },
};

static int change(struct change *c)
{
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (strncmp(c->table, kinds[i].prefix, strlen(kinds[i].prefix)) == 0) {
			c->name = c->table + strlen(kinds[i].prefix);
			return kinds[i].change(c);
		}
	return op_fail(c->op, SCHA_ERR_INVAL, "the cluster does not use a table %s", c->table);
}

/* The table was changed meanwhile: fails, and names the newest commit of the table. */
static int fail_stale(struct op *op, const struct ccr *ccr, const char *table, int64_t base)
{
	const json_t *entries = ccr_history(ccr);
	const json_t *last = NULL;

	for (size_t i = 0; i < json_array_size(entries); i++)
		if ((uint64_t)ju_int(json_array_get(entries, i), "n", 0) == ccr_table_gen(ccr, table))
			last = json_array_get(entries, i);
	return op_fail(op, SCHA_ERR_SEQID, "table %s was changed meanwhile by %s with \"%.300s\" (generation %lld, now %llu); this request "
		       "is refused", table, last ? ju_str(last, "by", "?") : "somebody", last ? ju_str(last, "cmd", "") : "?",
		       (long long)base, (unsigned long long)ccr_table_gen(ccr, table));
}

int start_table_change(struct rgm *rgm, struct op *op, struct core_update *u)
{
	_cleanup_json_ json_t *group_args = json_array();
	struct change c = { .rgm = rgm, .op = op, .table = op->args.table, .group_args = group_args };
	int64_t base = op->args.base;
	struct err err = { 0 };
	int r;

	(void)u;
	if (!rgm->ccr || !ccr_table_name_ok(c.table))
		return op_fail(op, SCHA_ERR_INVAL, "\"%.100s\" is not a valid table name", c.table);
	if ((uint64_t)base != ccr_table_gen(rgm->ccr, c.table) && (base || ccr_table(rgm->ccr, c.table)))
		return fail_stale(op, rgm->ccr, c.table, base);
	c.before = ccr_table(rgm->ccr, c.table);
	c.after = op->args.data;
	if (!c.before && !c.after)
		return op_fail(op, SCHA_ERR_INVAL, "table %s does not exist", c.table);
	if (c.after && check_new_keys(&c, &err) < 0)
		return op_fail(op, SCHA_ERR_INVAL, "%s", err.text);
	r = change(&c);
	if (r == 0 && !op->table)
		op->table = xstrdup(c.table);
	if (r == 0 && (checking(op) || (c.before && json_is_object(op->data) && json_equal(c.before, op->data)))) {
		json_decref(op->data);          /* only a check, or nothing to change */
		op->data = NULL;
		op_runs_free(&op->update);
		op->rg[0] = '\0';
	}
	while (c.made_count)
		rt_free(c.made[--c.made_count]);
	free(c.made);
	return r;
}
