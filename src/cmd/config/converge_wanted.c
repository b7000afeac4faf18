/* Writes the types and groups of a file as this cluster would write them: its spelling of names and values,
 * its ids of nodes.  So equal configurations compare equal.  It also finds wrong properties before anything
 * is changed. */
#include <errno.h>

#include "base/infrastructure.h"
#include "cmd/config/converge.h"
#include "cmd/groups/rtr_file.h"
#include "core/rgm/rgm.h"

struct rewrite {
	struct converge *c;
	const json_t *from, *present; /* the table in the file and in the cluster */
	json_t *to;
	json_t *resources; /* those of the file so far */
	struct err err;
};

static const json_t *table_of_nodes(const struct converge *c)
{
	return file_cluster(c) ?: present_cluster(c);
}

/* Leaves out the nodes of the file that this cluster lacks; converge_nodes() reports them. */
static int put_nodes(struct rewrite *w, const char *key, const char *list)
{
	_cleanup_(strlist_done) struct strlist names = { 0 }, left = { 0 };

	strlist_split(&names, list, ",");
	for (size_t i = 0; i < names.n; i++) {
		_cleanup_free_ char *machine = xstrndup(names.v[i], strcspn(names.v[i], ":"));

		if (!node_id_of(table_of_nodes(w->c), names.v[i]) &&
		    !node_id_of(present_cluster(w->c), names.v[i]))
			return err_set(&w->err, -EINVAL, "node %s is not in the configuration", names.v[i]);
		if (node_id_of(present_cluster(w->c), machine))
			strlist_add(&left, names.v[i]);
	}
	if (names.n && !left.n)
		return err_set(&w->err, -EINVAL, "this cluster has none of its nodes %s", list);
	_cleanup_free_ char *joined = strlist_join(&left, ",");

	ju_set_str(w->to, key, joined);
	return 0;
}

/* ---- types ---- */

static int rewrite_type(struct rewrite *w, const char *name)
{
	const char *text = ju_str(w->from, "rtr", "");
	_cleanup_(rt_freep) struct rt *rt = NULL;

	if (rtr_parse(text, strlen(text), "its RTR text", &rt, NULL, &w->err) < 0 || !rt)
		return -EINVAL;
	if (!streq(rt->name, name))
		return err_set(&w->err, -EINVAL, "its RTR text declares the type %s", rt->name);
	if (w->present && type_is_same(w->from, w->present)) {
		json_object_update(w->to, (json_t *)w->present);
		type_set_system(w->to, rt->rt_system);
	} else {
		ju_set_str(w->to, "rtr", text);
		ju_set_str(w->to, "path", ju_str(w->from, "path", ""));
	}
	return put_nodes(w, "installed_nodes", ju_str(w->from, "installed_nodes", ""));
}

/* A file that was written by hand need not repeat a type that is registered or installed.  Caller frees. */
static struct rt *need_type(struct converge *c, const char *name)
{
	struct rt *rt = tables_type(c->wanted, name);
	_cleanup_free_ char *table = NULL;
	_cleanup_json_ json_t *data = NULL;

	if (rt)
		return rt;
	rt = tables_type(c->now, name);
	if (rt) {
		table = xasprintf(TYPE_TABLE "%s", rt->name);
		json_object_set(c->wanted, table, ju_obj(c->now, table));
		return rt;
	}
	if (rtr_table(name, &table, &data, NULL) == 0)
		json_object_set(c->wanted, table, data);
	return tables_type(c->wanted, name);
}

/* ---- groups ---- */

static int rewrite_group_property(struct rewrite *w, const char *name, const char *value)
{
	const struct prop_info *info = group_prop_find(name);
	_cleanup_free_ char *canonical = NULL;

	if (!info && streq(ju_strf(w->present, "", "rg.prop.%s", name), value) && *value) {
		ju_set_strf(w->to, value, "rg.prop.%s", name); /* it stays until the upgrade commit */
		return 0;
	}
	if (!info || (info->query_only && !streq(info->name, SUSPEND_PROPERTY)))
		return err_set(&w->err, -EINVAL, "resource groups have no property %s that can be set", name);
	if (prop_check(info, value, &canonical, &w->err) < 0)
		return -EINVAL;
	if (streq(info->name, "Nodelist"))
		return put_nodes(w, "rg.prop.Nodelist", canonical);
	if (!streq(info->name, SUSPEND_PROPERTY) || streq(canonical, "TRUE") ||
	    streq(group_setting(w->present, SUSPEND_PROPERTY), "TRUE") ||
	    ju_str(w->present, "rg.prop." SUSPEND_PROPERTY, NULL) || (!w->present && !w->c->file->is_xml))
		ju_set_strf(w->to, canonical, "rg.prop.%s", info->name);
	return 0;
}

/* suffix: "", or "{NODE}" with a name or with an id of the file. */
static void put_for_node(struct rewrite *w, const char *key, const char *suffix, const char *value)
{
	_cleanup_free_ char *given = *suffix ? xstrndup(suffix + 1, strcspn(suffix + 1, "}")) : NULL;
	unsigned id = given ? node_id_of(table_of_nodes(w->c), given) : 0;
	_cleanup_free_ char *name = node_name_of(table_of_nodes(w->c), id);

	if (!given)
		ju_set_str(w->to, key, value);
	else if (id && node_id_of(present_cluster(w->c), name))
		ju_set_strf(w->to, value, "%s{%u}", key, node_id_of(present_cluster(w->c), name));
	else if (!id)
		ju_set_strf(w->to, value, "%s%s", key, suffix); /* the cluster checks it */
}

static int rewrite_resource_key(struct rewrite *w, const char *rs, const struct rt *rt, const char *rest,
				const char *value)
{
	const char *name = text_after(rest, "ext.") ?: text_after(rest, "prop.");
	const struct rt_param *param = name ? rt_param_find(rt, name) : NULL;
	const char *suffix = rest + strcspn(rest, "{");
	_cleanup_free_ char *key = NULL, *canonical = NULL;

	if (!name) {
		key = xasprintf("rs.%s.%.*s", rs, (int)(suffix - rest), rest);
		put_for_node(w, key, suffix, streq(rest, "type") ? rt->name : value);
		return 0;
	}
	if (!param)
		return err_set(&w->err, -EINVAL, "resource %s: type %s has no property %s", rs, rt->name,
			       name);
	if (rt_param_check(param, value, &canonical, &w->err) < 0)
		return err_prefix(&w->err, -EINVAL, "resource %s", rs);
	key = resource_key(rs, param);
	put_for_node(w, key, suffix, canonical);
	return 0;
}

/* A stored default and a missing property mean the same, so no resource is stopped to turn one into the
 * other.  A stored default of Failover_mode is kept, too, because the trial of a change leaves it behind. */
static int compare_properties(struct rewrite *w, const char *rs, const struct rt *rt)
{
	bool exists = streq(ju_strf(w->present, "", "rs.%s.type", rs), rt->name);

	for (const struct rt_param *p = rt->params; p < rt->params + rt->param_count; p++) {
		_cleanup_free_ char *key = resource_key(rs, p);
		bool lacked = w->c->file->is_old_text && export_lacked(key) && !json_object_get(w->to, key);
		bool is_left_out = streq(p->name, "Failover_mode") && !json_object_get(w->to, key);
		bool same = (p->tunable != TUNE_ANYTIME || is_left_out) &&
			    streq(resource_setting(w->to, rs, p), resource_setting(w->present, rs, p));

		if (exists && (lacked || same) && json_object_get(w->present, key))
			json_object_set(w->to, key, json_object_get(w->present, key));
		else if (exists && same)
			json_object_del(w->to, key);
		else if (p->extension && !p->has_default && p->tunable != TUNE_NONE &&
			 !json_object_get(w->to, key))
			return err_set(&w->err, -EINVAL,
				       "resource %s: property %s has no default and must be given", rs,
				       p->name);
	}
	return 0;
}

static int rewrite_resource(struct rewrite *w, const char *rs)
{
	const char *type = ju_strf(w->from, "", "rs.%s.type", rs), *key;
	_cleanup_(rt_freep) struct rt *rt = need_type(w->c, type);
	_cleanup_free_ char *prefix = xasprintf("rs.%s.", rs);
	json_t *v;

	if (!rt)
		return err_set(&w->err, -EINVAL, "resource %s: there is no resource type %s", rs, type);
	if (json_object_get(w->resources, rs))
		return err_set(&w->err, -EINVAL, "resource %s is in two groups", rs);
	ju_set_bool(w->resources, rs, true);
	ju_set_strf(w->to, "FALSE", "%senabled", prefix);
	ju_set_strf(w->to, "TRUE", "%smonitored", prefix);
	json_object_foreach((json_t *)w->from, key, v)
		if (text_after(key, prefix) &&
		    rewrite_resource_key(w, rs, rt, text_after(key, prefix), json_string_value(v)) < 0)
			return -EINVAL;
	return compare_properties(w, rs, rt);
}

static bool is_suspended(const json_t *group)
{
	return streq(group_setting(group, SUSPEND_PROPERTY), "TRUE");
}

/* A device group in maintenance is unmanaged, and its resource is disabled. */
static void keep_maintenance(struct rewrite *w, const char *name, const struct strlist *resources)
{
	if (is_suspended(w->present) && !is_suspended(w->to) &&
	    converge_keeps(w->c, name, "suspended", "clrg resume"))
		ju_set_str(w->to, "rg.prop." SUSPEND_PROPERTY, "TRUE");
	if (!group_has_type(w->present, DEVICE_GROUP_TYPE) || rgm_table_is_managed(w->present) ||
	    !rgm_table_is_managed(w->to) || !converge_keeps(w->c, name, "in maintenance", "cldg enable"))
		return;
	ju_set_str(w->to, "rg.managed", "FALSE");
	for (size_t i = 0; i < resources->n; i++)
		keys_replace(w->to, w->present, "rs.%s.enabled", resources->v[i]);
}

static int rewrite_group(struct rewrite *w, const char *name)
{
	_cleanup_(strlist_done) struct strlist resources = { 0 };
	const char *key;
	json_t *v;

	ju_set_str(w->to, "rg.managed", ju_str(w->from, "rg.managed", "FALSE"));
	json_object_foreach((json_t *)w->from, key, v) {
		const char *rs = text_after(key, "rs."), *property = text_after(key, "rg.prop.");

		if (property && rewrite_group_property(w, property, json_string_value(v)) < 0)
			return -EINVAL;
		if (rs && !ju_strf(w->from, NULL, "rs.%.*s.type", (int)strcspn(rs, "."), rs))
			return err_set(&w->err, -EINVAL, "the resource of the key %s has no type", key);
	}
	group_resources(w->from, &resources);
	for (size_t i = 0; i < resources.n; i++)
		if (rewrite_resource(w, resources.v[i]) < 0)
			return -EINVAL;
	keep_maintenance(w, name, &resources);
	return 0;
}

/* ---- all of them ---- */

static void rewrite_all(struct converge *c, json_t *resources, const char *prefix, const char *kind,
			int (*rewrite)(struct rewrite *w, const char *name))
{
	const char *table;
	json_t *data;

	json_object_foreach(c->file->tables, table, data) {
		const char *name = text_after(table, prefix);
		_cleanup_json_ json_t *to = json_object();
		struct rewrite w = { .c = c,
				     .from = data,
				     .present = ju_obj(c->now, table),
				     .to = to,
				     .resources = resources };
		_cleanup_free_ char *what = name ? xasprintf("configure %s %s", kind, name) : NULL;

		if (name && rewrite(&w, name) == 0)
			json_object_set(c->wanted, table, to);
		else if (name)
			converge_refuse(c, EXIT_PROPERTY, what, "%s", w.err.text);
	}
}

/* Every cluster has the address types from the start, so only an export says that they were removed. */
static bool stays(const struct converge *c, const char *table)
{
	bool preinstalled = text_after(table, TYPE_TABLE "SUNW.LogicalHostname") ||
			    text_after(table, TYPE_TABLE "SUNW.SharedAddress");

	if (!text_after(table, TYPE_TABLE) && !text_after(table, GROUP_TABLE))
		return false;
	return !c->exact || (preinstalled && c->file->version == 1);
}

void converge_wanted(struct converge *c)
{
	_cleanup_json_ json_t *named = json_object();
	const char *table;
	json_t *data;

	json_decref(c->wanted);
	c->wanted = json_object();
	rewrite_all(c, named, TYPE_TABLE, "resource type", rewrite_type);
	rewrite_all(c, named, GROUP_TABLE, "resource group", rewrite_group);
	json_object_foreach(c->now, table, data) {
		_cleanup_(strlist_done) struct strlist resources = { 0 };
		json_t *copy;

		if (!stays(c, table) || json_object_get(c->wanted, table))
			continue;
		copy = json_deep_copy(data);
		group_resources(data, &resources);
		for (size_t i = 0; i < resources.n; i++)
			if (json_object_get(named, resources.v[i]) &&
			    !json_object_get(c->file->tables, table)) /* it moves */
				keys_replace(copy, NULL, "rs.%s.", resources.v[i]);
		ju_set_new(c->wanted, table, copy);
	}
}
