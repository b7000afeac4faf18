/* Types, groups and resources: one change, for which the cluster stops what is in its way. */
#include "cmd/config/converge.h"
#include "core/ccr/history.h"
#include "core/rgm/rgm.h"

/* {TABLE: data, or null}; caller decrefs. */
static json_t *differing(const struct converge *c)
{
	json_t *tables = json_object(), *data;
	const char *table;

	json_object_foreach(c->wanted, table, data)
		if (!json_equal(data, ju_obj(c->now, table)))
			json_object_set(tables, table, data);
	json_object_foreach(c->now, table, data)
		if (text_after(table, "rgm_") && !json_object_get(c->wanted, table))
			json_object_set(tables, table, json_null());
	return tables;
}

static void plan(struct converge *c, const json_t *tables)
{
	_cleanup_json_ json_t *request = change_of_tables(tables, c->generations, c->now, true);
	_cleanup_shape_ const struct change_plan *planned = NULL;
	const char *table;
	json_t *v;
	int r;

	json_object_foreach((json_t *)tables, table, v)
		ju_set_new(c->changes, table,
			   json_is_null(v) ? v : history_difference(ju_obj(c->now, table), v));
	planned = change_plan(c->line, request, &r);
	if (!planned)
		converge_failed(c, r, "read the resource groups");
	FOR_ALL(step, (planned ?: &no_change_plan)->steps)
		strlist_add(&c->steps, step);
}

/* Removes the tables that were refused.  False: the others cannot go on without them. */
static bool submit(struct converge *c, json_t *tables)
{
	_cleanup_json_ json_t *request = change_of_tables(tables, c->generations, c->now, true);
	struct submission s = { .request = request };
	size_t before = json_object_size(tables);
	int r;

	ju_set_bool(request, "check", c->planning);
	FOR_ALL(table, c->restart)
		if (rgm_table_is_managed(ju_obj(tables, table)))
			ju_push(ju_arr(request, "start"), ju_string(text_after(table, GROUP_TABLE)));
	r = change_submit(c->line, &s);
	FOR_ALL(table, s.refused) {
		const char *group = text_after(table, GROUP_TABLE);
		_cleanup_free_ char *what = xasprintf("%s resource %s %s", s.changed ? "bring online" : "configure", group ? "group" : "type",
						      group ?: text_after(table, TYPE_TABLE) ?: table);

		converge_failed(c, r, what);
		json_object_del(tables, table);
		if (s.changed && group)
			strlist_add(&c->restart, table);
	}
	if (r != EXIT_OK && !s.refused.n)
		converge_failed(c, r, "configure the resource groups");
	c->changed_groups |= s.changed;
	c->outcome = r != EXIT_OK && !s.changed ? s.outcome : NULL;
	strlist_done(&s.refused);
	return !s.changed && json_object_size(tables) < before;
}

/* The change checks itself before it stops anything.  So it is checked beforehand only if other steps come
 * first, and if these make nothing that it needs. */
void converge_groups(struct converge *c)
{
	_cleanup_json_ json_t *tables = differing(c);
	bool comes_first =
		!c->steps.n && !json_object_size(c->changes) && !cmdline_has(c->line, OPT_SHOW_ONLY);

	if (c->planning && json_object_size(tables))
		plan(c, tables);
	if (c->planning && (!c->exact || c->devices_change || comes_first))
		return;
	while (json_object_size(tables) && !converge_stopped(c) && submit(c, tables))
		continue;
}
