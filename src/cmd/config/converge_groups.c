/* Types, groups and resources.  The cluster refuses a table that removes a running resource, or changes what
 * may not change now.  So converge_clear() first removes, disables and moves what is in the way.
 * converge_groups() then commits the tables, with some resources still disabled, and converge_finish()
 * enables those. */
#include "base/dependency.h"
#include "cmd/common/client.h"
#include "cmd/common/props.h"
#include "cmd/common/view.h"
#include "cmd/config/apply.h"
#include "cmd/config/change.h"
#include "cmd/config/converge.h"
#include "cmd/config/stages.h"
#include "cmd/groups/removal.h"

#define SUSPENDED "Suspend_automatic_recovery"

static const char *group_name(const char *table)
{
	return text_after(table, GROUP_TABLE);
}

static bool is_managed(const json_t *group)
{
	return streq(ju_str(group, "rg.managed", ""), "TRUE");
}

static bool is_set(const json_t *group, const char *property)
{
	return streq(group_setting(group, property), "TRUE");
}

static bool group_step(struct converge *c, const char *op, const char *verb, const char *table)
{
	return converge_step(c, ju_pack("{ss,ss}", "op", op, "rg", group_name(table)), "%s resource group %s",
			     verb, group_name(table));
}

static void add_once(struct strlist *list, const char *text)
{
	if (!strlist_has(list, text))
		strlist_add(list, text);
}

/* ---- what is in the way ---- */

static bool type_leaves(const struct converge *c, const char *table)
{
	const json_t *is = ju_obj(c->now, table), *wanted = ju_obj(c->wanted, table);

	return is && (!wanted || (!json_equal(is, wanted) && !type_is_same(is, wanted)));
}

static bool group_leaves(const struct converge *c, const char *table)
{
	const json_t *is = ju_obj(c->now, table), *wanted = ju_obj(c->wanted, table);

	return is && (!wanted || !streq(group_setting(is, "RG_mode"), group_setting(wanted, "RG_mode")));
}

/* Does a property with this rule change, for all nodes or for one? */
static bool changes_property(const json_t *set, const char *rs, const struct rt *rt, enum tunable rule)
{
	_cleanup_free_ char *prefix = xasprintf("rs.%s.", rs);
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)set, key, v) {
		const char *rest = text_after(key, prefix), *dot = rest ? strchr(rest, '.') : NULL;
		const struct rt_param *param = dot && rt ? rt_param_find(rt, dot + 1) : NULL;

		if (param && param->tunable == rule)
			return true;
	}
	return false;
}

static void find_obstacles(struct converge *c, const char *table, struct strlist *gone)
{
	const json_t *is = ju_obj(c->now, table), *wanted = ju_obj(c->wanted, table);
	_cleanup_json_ json_t *set = change_between(is, wanted);
	_cleanup_(strlist_done) struct strlist resources = { 0 };

	group_resources(is, &resources);
	for (size_t i = 0; i < resources.n; i++) {
		const char *rs = resources.v[i], *type = ju_strf(is, "", "rs.%s.type", rs);
		_cleanup_free_ char *type_table = xasprintf(TYPE_TABLE "%s", type);
		_cleanup_(rt_freep) struct rt *rt = json_object_size(set) ? tables_type(c->now, type) : NULL;

		if (group_leaves(c, table) || type_leaves(c, type_table) ||
		    !streq(type, ju_strf(wanted, "", "rs.%s.type", rs)) ||
		    changes_property(set, rs, rt, TUNE_AT_CREATION))
			strlist_add(gone, rs);
		else if (resource_is_enabled(is, rs) ? changes_property(set, rs, rt, TUNE_WHEN_DISABLED) ||
							       (is_managed(is) && !is_managed(wanted))
						     : resource_is_enabled(wanted, rs))
			strlist_add(&c->late, rs);
	}
}

/* A resource cannot be enabled while one that it needs is disabled.  False: there are no more such users. */
static bool add_users(struct converge *c, const json_t *tables, const struct strlist *gone)
{
	size_t before = c->late.n;
	const char *table;
	json_t *data;

	json_object_foreach((json_t *)tables, table, data) {
		_cleanup_(strlist_done) struct strlist resources = { 0 };

		group_resources(data, &resources);
		for (size_t i = 0; i < resources.n; i++) {
			_cleanup_(strlist_done) struct strlist needs = { 0 };

			if (tables == c->now && strlist_has(gone, resources.v[i]))
				continue;
			resource_needs(data, resources.v[i], false, &needs);
			for (size_t k = 0; k < needs.n; k++)
				if (strlist_has(&c->late, needs.v[k]) &&
				    resource_is_enabled(data, resources.v[i]))
					add_once(&c->late, resources.v[i]);
		}
	}
	return c->late.n > before;
}

static void mark_unchecked(struct converge *c, const char *rs)
{
	if (tables_find_resource(c->now, rs))
		add_once(&c->unchecked, tables_find_resource(c->now, rs));
	if (tables_find_resource(c->wanted, rs))
		add_once(&c->unchecked, tables_find_resource(c->wanted, rs));
}

/* table: the group to remove, or NULL for the resource.  The objects are read anew, as each removal changes
 * others. */
static void remove_object(struct converge *c, const char *table, const char *rs)
{
	_cleanup_free_ char *what = xasprintf("stop and delete resource %s%s", table ? "group " : "",
					      table ? group_name(table) : rs);
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_(strlist_done) struct strlist names = { 0 };
	int r;

	if (c->planning)
		strlist_add(&c->steps, what);
	if (c->planning || converge_stopped(c))
		return;
	r = objects_read(c->line, &objects);
	if (r == EXIT_OK && !table) {
		strlist_add(&names, rs);
		r = resources_remove_forced(c->line, &objects, &names);
	} else if (r == EXIT_OK && group_config(&objects, group_name(table))->json) {
		r = group_remove_forced(c->line, &objects, group_config(&objects, group_name(table)));
	}
	if (r != EXIT_OK)
		converge_failed(c, r, what);
}

/* A group cannot lose the node where it runs.  So its Nodelist first gets the new nodes, and the group moves.
 */
static void move_group(struct converge *c, const struct objects *objects, const char *table)
{
	const char *list = group_setting(ju_obj(c->wanted, table), "Nodelist"), *name = group_name(table);
	_cleanup_(strlist_done) struct strlist nodes = { 0 }, masters = { 0 }, to = { 0 };
	size_t wanted;

	group_masters(objects, name, &masters);
	strlist_split(&nodes, list, ",");
	wanted = nodes.n;
	FOR_ALL(master, masters)
		strlist_add(strlist_has(&nodes, master) ? &to : &nodes, master);
	if (!wanted || nodes.n == wanted)
		return;
	add_once(&c->unchecked, table);
	for (size_t i = 0; i < wanted && !to.n; i++)
		if (streq(status_find_node(objects->status, nodes.v[i]).state, "UP"))
			strlist_add(&to, nodes.v[i]);
	_cleanup_free_ char *both = strlist_join(&nodes, ","), *target = strlist_join(&to, ",");

	if (!to.n)
		group_step(c, "group_offline", "take offline", table);
	else if (converge_step(c,
			       ju_pack("{ss,ss,s{ss}}", "op", "group_change", "rg", name, "props", "Nodelist",
				       both),
			       "give resource group %s the nodes %s", name, both))
		converge_step(
			c,
			ju_pack("{ss,ss,so}", "op", "group_switch", "rg", name, "nodes", strings_json(&to)),
			"switch resource group %s to %s", name, target);
}

static bool has_resource_in(const json_t *group, const struct strlist *names)
{
	for (size_t i = 0; i < names->n; i++)
		if (ju_strf(group, NULL, "rs.%s.type", names->v[i]))
			return true;
	return false;
}

/* RG_system protects a group against every change; the last table sets it again. */
static void unprotect(struct converge *c, const struct strlist *gone)
{
	const char *table;
	json_t *is;

	json_object_foreach(c->now, table, is)
		if (group_name(table) && is_set(is, "RG_system") &&
		    (!json_equal(is, ju_obj(c->wanted, table)) || has_resource_in(is, gone) ||
		     has_resource_in(is, &c->late)))
			converge_step(c,
				      ju_pack("{ss,ss,s{ss}}", "op", "group_change", "rg", group_name(table),
					      "props", "RG_system", "FALSE"),
				      "lift the protection of resource group %s", group_name(table));
}

/* Device groups (0) carry file systems (1), and those carry the other groups (2). */
static int layer_of(const json_t *group)
{
	return group_has_type(group, DEVICE_GROUP_TYPE) ? 0 : group_has_type(group, "DCS.filesystem") ? 1 : 2;
}

static void clear_layer(struct converge *c, const struct objects *objects, const struct strlist *gone,
			int layer)
{
	const char *table;
	json_t *is;

	for (size_t i = 0; i < gone->n; i++) {
		table = tables_find_resource(c->now, gone->v[i]);
		mark_unchecked(c, gone->v[i]);
		if (table && layer_of(ju_obj(c->now, table)) == layer && !group_leaves(c, table))
			remove_object(c, NULL, gone->v[i]);
	}
	for (size_t i = 0; i < c->late.n; i++) {
		const char *rs = c->late.v[i];

		table = tables_find_resource(c->now, rs);
		is = table && !strlist_has(gone, rs) ? ju_obj(c->now, table) : NULL;
		if (layer_of(is) != layer || !resource_is_enabled(is, rs))
			continue;
		mark_unchecked(c, rs);
		converge_step(c,
			      ju_pack("{ss,s[s],sb}", "op", "resource_disable", "names", rs, "force", true),
			      "disable resource %s", rs);
	}
	json_object_foreach(c->now, table, is) {
		if (!group_name(table) || layer_of(is) != layer)
			continue;
		if (group_leaves(c, table)) {
			add_once(&c->unchecked, table);
			remove_object(c, table, NULL);
		} else if (is_managed(is) && !is_managed(ju_obj(c->wanted, table))) {
			add_once(&c->unchecked, table);
			group_step(c, "group_offline", "take offline", table);
		} else if (!streq(group_setting(is, "Nodelist"),
				  group_setting(ju_obj(c->wanted, table), "Nodelist"))) {
			move_group(c, objects, table);
		}
	}
}

void converge_clear(struct converge *c)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_(strlist_done) struct strlist gone = { 0 };
	_cleanup_list_ struct resource_config_list all = { 0 };
	int r = objects_read(c->line, &objects);
	const char *table;
	json_t *is;

	if (r != EXIT_OK) {
		converge_failed(c, r, "read the resource groups");
		return;
	}
	json_object_foreach(c->now, table, is)
		if (group_name(table))
			find_obstacles(c, table, &gone);
	while (add_users(c, c->now, &gone) || add_users(c, c->wanted, &gone))
		continue;
	all = objects_resources(&objects);
	resources_sort(&all, true, &gone);
	resources_sort(&all, true, &c->late);
	unprotect(c, &gone);
	for (int layer = 2; layer >= 0; layer--)
		clear_layer(c, &objects, &gone, layer);
}

/* ---- tables ---- */

/* tables: {TABLE: data}.  Commits them as "cluster apply" does, or only has them checked. */
static void send_tables(struct converge *c, const json_t *tables, bool only_check)
{
	_cleanup_free_ const char **names = ju_keys(tables);
	int r = *names && !converge_stopped(c) ? apply_tables_silently(c->line, tables, only_check) : EXIT_OK;

	for (size_t i = 0; r != EXIT_OK && names[i]; i++) {
		_cleanup_free_ char *what =
			group_name(names[i])
				? xasprintf("configure resource group %s", group_name(names[i]))
				: xasprintf("configure resource type %s", text_after(names[i], TYPE_TABLE));

		converge_failed(c, r, what);
	}
}

static void plan_tables(struct converge *c, const char *prefix)
{
	const char *table;
	json_t *data;

	json_object_foreach(c->planning ? c->wanted : NULL, table, data)
		if (text_after(table, prefix) && !json_equal(data, ju_obj(c->now, table)))
			ju_set_new(c->changes, table, change_between(ju_obj(c->now, table), data));
	json_object_foreach(c->planning ? c->now : NULL, table, data)
		if (text_after(table, prefix) && !json_object_get(c->wanted, table))
			ju_set_new(c->changes, table, json_null());
}

static void change_type(struct converge *c, const char *table)
{
	const char *name = text_after(table, TYPE_TABLE),
		   *nodes = ju_str(ju_obj(c->wanted, table), "installed_nodes", "");
	_cleanup_(rt_freep) struct rt *is = tables_type(c->now, name), *wanted = tables_type(c->wanted, name);
	bool leaves = type_leaves(c, table), system = !leaves && wanted && wanted->rt_system;

	if (is && is->rt_system != system)
		converge_step(c,
			      ju_pack("{ss,ss,s{ss}}", "op", "type_change", "type", name, "props",
				      "RT_system", system ? "TRUE" : "FALSE"),
			      "set RT_system of resource type %s", name);
	if (leaves)
		converge_step(c, ju_pack("{ss,ss}", "op", "type_remove", "type", name),
			      "unregister resource type %s", name);
	else if (!streq(nodes, ju_str(ju_obj(c->now, table), "installed_nodes", "")))
		converge_step(
			c, ju_pack("{ss,ss,ss}", "op", "type_change", "type", name, "installed_nodes", nodes),
			"set the nodes of resource type %s", name);
}

void converge_types(struct converge *c)
{
	const char *table;
	json_t *data;

	plan_tables(c, TYPE_TABLE);
	json_object_foreach(c->now, table, data)
		if (text_after(table, TYPE_TABLE))
			change_type(c, table);
	json_object_foreach(c->planning ? NULL : c->wanted, table, data) {
		_cleanup_json_ json_t *one = ju_pack("{sO}", table, data);

		if (text_after(table, TYPE_TABLE) && (!ju_obj(c->now, table) || type_leaves(c, table)))
			send_tables(c, one, false);
	}
}

/* The table before converge_finish(); caller decrefs. */
static json_t *early_table(const struct converge *c, const char *table)
{
	const json_t *is = ju_obj(c->now, table);
	json_t *data = json_deep_copy(ju_obj(c->wanted, table));

	for (size_t i = 0; i < c->late.n; i++)
		if (ju_strf(data, NULL, "rs.%s.type", c->late.v[i]))
			resource_set_disabled(data, c->late.v[i]);
	keys_replace(data, is, "rg.prop." SUSPENDED);
	if (!json_equal(data, is) && is_set(data, "RG_system"))
		json_object_del(data, "rg.prop.RG_system");
	return data;
}

/* Appends the tables among `tables` that this group refers to. */
static void add_references(const json_t *tables, const char *table, struct strlist *ret)
{
	_cleanup_(strlist_done) struct strlist groups = { 0 }, resources = { 0 }, needs = { 0 };
	const json_t *data = ju_obj(tables, table);

	strlist_split(&groups, group_setting(data, "RG_dependencies"), ",");
	strlist_split(&groups, group_setting(data, "RG_affinities"), ",");
	for (size_t i = 0; i < groups.n; i++) {
		_cleanup_free_ char *other =
			xasprintf(GROUP_TABLE "%s", groups.v[i] + strspn(groups.v[i], "+-"));

		if (ju_obj(tables, other))
			add_once(ret, other);
	}
	group_resources(data, &resources);
	for (size_t i = 0; i < resources.n; i++)
		resource_needs(data, resources.v[i], true, &needs);
	for (size_t i = 0; i < needs.n; i++)
		if (tables_find_resource(tables, needs.v[i]))
			add_once(ret, tables_find_resource(tables, needs.v[i]));
}

/* Takes the next groups out of `left`: one that refers to no other, or several that refer to each other.
 * Storage comes first.  So one group that fails takes few others with it.  Caller decrefs. */
static json_t *take_next(json_t *left)
{
	_cleanup_(strlist_done) struct strlist best = { 0 };
	json_t *batch = json_object(), *data;
	int lowest = 2;
	const char *table;

	json_object_foreach(left, table, data)
		lowest = MIN(lowest, layer_of(data));
	json_object_foreach(left, table, data) {
		struct strlist reached = { 0 };

		if (layer_of(data) != lowest || best.n == 1)
			continue;
		strlist_add(&reached, table);
		for (size_t i = 0; i < reached.n; i++)
			add_references(left, reached.v[i], &reached);
		if (!best.n || reached.n < best.n) {
			struct strlist worse = best;

			best = reached;
			reached = worse;
		}
		strlist_done(&reached);
	}
	for (size_t i = 0; i < best.n; i++) {
		json_object_set(batch, best.v[i], ju_obj(left, best.v[i]));
		json_object_del(left, best.v[i]);
	}
	return batch;
}

/* The cluster checks what does not wait for a step, with the Validate methods of existing groups. */
static void check_groups(struct converge *c, const json_t *changed)
{
	_cleanup_json_ json_t *ready = json_object();
	const char *table;
	json_t *data;

	json_object_foreach(c->wanted, table, data)
		if (text_after(table, TYPE_TABLE) && type_leaves(c, table))
			return;
		else if (text_after(table, TYPE_TABLE) && !ju_obj(c->now, table))
			json_object_set(ready, table, data);
	json_object_foreach((json_t *)changed, table, data) {
		_cleanup_(strlist_done) struct strlist reached = { 0 };
		bool waits = false;

		if (layer_of(data) < 2 && !ju_obj(c->now, table))
			return;
		strlist_add(&reached, table);
		for (size_t i = 0; i < reached.n; i++) {
			waits |= strlist_has(&c->unchecked, reached.v[i]);
			add_references(changed, reached.v[i], &reached);
		}
		if (!waits)
			json_object_set(ready, table, data);
	}
	send_tables(c, ready, true);
}

/* A group that becomes managed starts as a new one does.  before: the tables before the commit. */
static void start_managed(struct converge *c, const json_t *batch, const json_t *before)
{
	const char *table;
	json_t *data;

	json_object_foreach((json_t *)batch, table, data)
		if (ju_obj(before, table) && !is_managed(ju_obj(before, table)) && stages_group_starts(data))
			converge_step(c,
				      ju_pack("{ss,ss,sb}", "op", "group_switch", "rg", group_name(table),
					      "preferred", true),
				      "bring online resource group %s", group_name(table));
}

void converge_groups(struct converge *c)
{
	_cleanup_json_ json_t *changed = json_object();
	const char *table;
	json_t *data;

	plan_tables(c, GROUP_TABLE);
	json_object_foreach(c->wanted, table, data) {
		_cleanup_json_ json_t *early = group_name(table) ? early_table(c, table) : NULL;

		if (early && !json_equal(early, ju_obj(c->now, table)))
			json_object_set(changed, table, early);
	}
	if (c->planning && c->exact && !c->devices_change)
		check_groups(c, changed);
	while (!c->planning && json_object_size(changed) && !converge_stopped(c)) {
		_cleanup_json_ json_t *batch = take_next(changed);
		size_t failures = c->failures.n;

		send_tables(c, batch, false);
		if (failures == c->failures.n)
			start_managed(c, batch, c->now);
	}
}

/* ---- the end ---- */

static bool has_failed(const struct converge *c, const char *table)
{
	_cleanup_free_ char *what = xasprintf("configure resource group %s", group_name(table));

	return strlist_has(&c->failures, what);
}

/* With exceptions for single nodes, only the last table enables the resource. */
static void enable_late(struct converge *c)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_list_ struct resource_config_list all = { 0 };

	if (c->late.n && !c->planning && objects_read(c->line, &objects) == EXIT_OK) {
		all = objects_resources(&objects);
		resources_sort(&all, false, &c->late);
	}
	for (size_t i = 0; i < c->late.n; i++) {
		const char *rs = c->late.v[i], *table = tables_find_resource(c->wanted, rs);
		_cleanup_json_ json_t *switches = json_object();

		if (!table || !resource_is_enabled(ju_obj(c->wanted, table), rs))
			continue;
		keys_replace(switches, ju_obj(c->wanted, table), "rs.%s.enabled", rs);
		if (json_object_size(switches) == 1 && (c->planning || tables_find_resource(c->now, rs)))
			converge_step(c, ju_pack("{ss,s[s]}", "op", "resource_enable", "names", rs),
				      "enable resource %s", rs);
	}
}

void converge_finish(struct converge *c)
{
	_cleanup_json_ json_t *changed = json_object();
	const char *table;
	json_t *data;

	enable_late(c);
	json_object_foreach(c->wanted, table, data)
		if (group_name(table) && !has_failed(c, table) &&
		    is_set(data, SUSPENDED) != is_set(ju_obj(c->now, table), SUSPENDED))
			group_step(c, is_set(data, SUSPENDED) ? "group_suspend" : "group_resume",
				   is_set(data, SUSPENDED) ? "suspend" : "resume", table);
	if (c->planning)
		return;
	converge_refresh(c);
	json_object_foreach(c->wanted, table, data)
		if (group_name(table) && !has_failed(c, table) && !json_equal(data, ju_obj(c->now, table)))
			json_object_set(changed, table, data);
	while (json_object_size(changed)) {
		_cleanup_json_ json_t *batch = take_next(changed);

		send_tables(c, batch, false);
	}
}

/* ---- after going back ---- */

/* The objects are read anew, as one group may bring others online. */
static int restart_group(const struct converge *c, const struct objects *was, const char *name)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_(strlist_done) struct strlist before = { 0 }, now = { 0 };
	int r;

	group_masters(was, name, &before);
	r = before.n ? objects_read(c->line, &objects) : EXIT_OK;
	if (r != EXIT_OK || !before.n)
		return r;
	group_masters(&objects, name, &now);
	if (now.n)
		return EXIT_OK;
	return request_run(
		c->line,
		ju_pack("{ss,ss,so}", "op", "group_switch", "rg", name, "nodes", strings_json(&before)),
		"bring online resource group %s", name);
}

void converge_restart(struct converge *c, const struct objects *was)
{
	_cleanup_json_ json_t *left = json_object();
	const char *table;
	json_t *data;

	json_object_foreach(c->now, table, data)
		if (group_name(table))
			json_object_set(left, table, data);
	while (json_object_size(left)) {
		_cleanup_json_ json_t *batch = take_next(left);

		json_object_foreach(batch, table, data)
			if (restart_group(c, was, group_name(table)) != EXIT_OK)
				strlist_take(&c->failures, xasprintf("clrg online %s", group_name(table)));
	}
}
