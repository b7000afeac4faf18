#include "cmd/config/tables.h"

#include <stdio.h>

#include "base/dependency.h"
#include "base/infrastructure.h"
#include "base/paths.h"
#include "cmd/common/client.h"
#include "cmd/common/objects.h"
#include "cmd/config/change.h"
#include "cmd/groups/rtr_file.h"
#include "core/dev/unclaimed.h"
#include "core/rgm/record.h"

int tables_read_again(const struct cmdline *line, const json_t *known, const json_t *known_generations,
		      json_t **ret_tables, json_t **ret_generations)
{
	_cleanup_json_ json_t *tables = json_object(), *generations = json_object();
	_cleanup_shape_ const struct list_tables_reply *list = NULL;
	int r = CLIENT_READ(line, "list the tables", "ListTables", NULL, list_tables_reply, &list);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(entry, list->tables) {
		_cleanup_shape_ const struct get_table_reply *table = NULL;

		/* The cluster finds these disks again, and an old record would name the wrong nodes. */
		if (streq(entry->table, UNCLAIMED_TABLE) || text_after(entry->table, RECORD_TABLE))
			continue;
		if (ju_int(known_generations, entry->table, -1) != entry->generation)
			r = change_table(line, entry->table, &table);
		if (r != EXIT_OK)
			return r;
		if (table && !table->data)
			continue;
		json_object_set(tables, entry->table, table ? table->data : ju_obj(known, entry->table));
		ju_set_int(generations, entry->table, table ? table->generation : entry->generation);
	}
	*ret_tables = TAKE_PTR(tables);
	*ret_generations = TAKE_PTR(generations);
	return EXIT_OK;
}

void keys_replace(json_t *data, const json_t *from, const char *prefix_fmt, ...)
{
	_cleanup_free_ char *prefix = NULL;
	const char *key;
	json_t *v;
	void *tmp;

	prefix = XFORMAT(prefix_fmt);
	json_object_foreach_safe(data, tmp, key, v)
		if (text_after(key, prefix))
			json_object_del(data, key);
	json_object_foreach((json_t *)from, key, v)
		if (text_after(key, prefix))
			json_object_set(data, key, v);
}

/* ---- types ---- */

static struct rt *type_of_table(const json_t *data)
{
	const char *text = ju_str(data, "rtr", "");
	struct rt *rt = NULL;

	return rtr_parse(text, strlen(text), "RTR text", &rt, NULL, NULL) == 0 ? rt : NULL;
}

struct rt *tables_type(const json_t *tables, const char *name)
{
	_cleanup_free_ char *exact = xasprintf(TYPE_TABLE "%s", name);
	const json_t *found = ju_obj(tables, exact);
	unsigned count = 0;
	const char *table;
	json_t *data;

	if (found)
		return type_of_table(found);
	json_object_foreach((json_t *)tables, table, data)
		if (text_after(table, TYPE_TABLE) && rt_name_matches(text_after(table, TYPE_TABLE), name)) {
			found = data;
			count++;
		}
	return count == 1 ? type_of_table(found) : NULL;
}

void type_set_system(json_t *data, bool system)
{
	_cleanup_(rt_freep) struct rt *rt = type_of_table(data);
	_cleanup_free_ char *text = NULL;

	if (!rt || rt->rt_system == system)
		return;
	rt->rt_system = system;
	text = rt_to_rtr(rt);
	ju_set_str(data, "rtr", text);
}

void type_take_shipped(const char *table, json_t *data, const json_t *present)
{
	const char *file = text_after(ju_str(data, "path", ""), PREFIX_RTREG "/");
	_cleanup_(rt_freep) struct rt *rt = file ? type_of_table(data) : NULL;
	_cleanup_free_ char *installed_table = NULL;
	_cleanup_json_ json_t *installed = NULL;

	if (!rt)
		return;
	if (streq(ju_str(present, "path", ""), ju_str(data, "path", "")))
		ju_set_str(data, "rtr", ju_str(present, "rtr", ""));
	else if (rtr_table(file, &installed_table, &installed, NULL) == 0 && streq(installed_table, table))
		ju_set_str(data, "rtr", ju_str(installed, "rtr", ""));
	type_set_system(data, rt->rt_system);
}

bool type_is_same(const json_t *a, const json_t *b)
{
	_cleanup_(rt_freep) struct rt *x = type_of_table(a), *y = type_of_table(b);

	if (!x || !y)
		return false;
	x->rt_system = y->rt_system;
	_cleanup_free_ char *x_text = rt_to_rtr(x), *y_text = rt_to_rtr(y);

	return streq(x_text, y_text);
}

/* ---- groups ---- */

bool group_has_type(const json_t *group, const char *type)
{
	_cleanup_(strlist_done) struct strlist resources = { 0 };

	group_resources(group, &resources);
	for (size_t i = 0; i < resources.n; i++)
		if (type_fits(ju_strf(group, "", "rs.%s.type", resources.v[i]), type))
			return true;
	return false;
}

const char *group_setting(const json_t *group, const char *property)
{
	const struct prop_info *info = group_prop_find(property);
	const char *dflt = info && info->dflt ? info->dflt : "";

	if (streq(property, "RG_mode"))
		dflt = streq(ju_str(group, "rg.prop.Maximum_primaries", "1"), "1") ? "FAILOVER" : "SCALABLE";
	return ju_strf(group, dflt, "rg.prop.%s", property);
}

char *resource_key(const char *rs, const struct rt_param *param)
{
	return xasprintf("rs.%s.%s.%s", rs, param->extension ? "ext" : "prop", param->name);
}

const char *resource_setting(const json_t *group, const char *rs, const struct rt_param *param)
{
	_cleanup_free_ char *key = resource_key(rs, param);

	return ju_str(group, key, param->has_default ? param->dflt : "");
}

/* ---- nodes and containers ---- */

char *node_name_of(const json_t *infrastructure, unsigned id)
{
	unsigned host = infra_container_node(infrastructure, id);

	if (!host)
		return xstrdup(infra_node(infrastructure, id, NODE_NAME));
	return xasprintf("%s:%s", infra_node(infrastructure, host, NODE_NAME),
			 infra_container_name(infrastructure, id));
}

unsigned node_id_of(const json_t *infrastructure, const char *name)
{
	int number = 0;

	(void)number_parse(name, 1, NODE_ID_MAX, &number); /* most names are no numbers */
	for (unsigned id = 1; id <= NODE_ID_MAX; id++) {
		_cleanup_free_ char *is = node_name_of(infrastructure, id);

		if (*is && (streq(is, name) || infra_is_global_zone(name, is) || (unsigned)number == id))
			return id;
	}
	return 0;
}
