#include "base/infrastructure.h"
#include "core/ccr/ccr.h"
#include "core/migration/steps.h"

bool migration_drops_property(const char *of_group)
{
	return strieq(of_group, "Compatibility");
}

bool migration_drops(const char *key)
{
	return migration_drops_property(text_after(key, "rg.prop.") ?: "") ||
	       streq(key, "cluster.properties.compatibility");
}

void migration_drop_keys(json_t *table)
{
	const char *key;
	json_t *value;
	void *next;

	json_object_foreach_safe(table, next, key, value)
		if (migration_drops(key))
			json_object_del(table, key);
}

void migration_replace_default(const struct migration *m, const char *table, const char *key,
			       struct old_default setting)
{
	json_t *data = ju_obj(m->tables, table);
	const char *said = ju_str_nocase(data, key);
	const char *value = ju_str(ju_obj(m->present, table), key, setting.value);

	if (!data || (said && !(m->has_defaults && strieq(said, setting.old))))
		return;
	if (value)
		ju_set_str(data, key, value);
	else
		json_object_del(data, key);
}

/* Upgrade commits up to 0.5.0 changed only the level, so this step meets the forms of all releases. */
static void step_from_0_5(const struct migration *m)
{
	const char *name;
	json_t *table;

	json_object_foreach(m->tables, name, table)
		migration_drop_keys(table);
	step_cluster_defaults(m);
	step_refresh_types(m);
	step_complete_types(m);
	step_database_defaults(m);
	step_complete_services(m);
}

/* The index is the level before the step.  Both releases that call themselves 0.1.0 have level 1. */
static void (*const steps[CMM_LEVEL])(const struct migration *m) = {
	[1] = step_move_disks,	    /* 0.1.0 */
	[2] = step_keep_events_off, /* 0.2.0 */
	[3] = NULL,		    /* 0.3.0 */
	[4] = NULL,		    /* 0.4.0 */
	[5] = step_from_0_5,
};

void migrate(const struct migration *m)
{
	_cleanup_free_ char *level = xasprintf("%u", m->to);

	assert(m->to <= CMM_LEVEL);
	for (uint32_t from = m->from; from < m->to; from++)
		if (steps[from])
			steps[from](m);
	if (m->from < m->to && ju_obj(m->tables, INFRASTRUCTURE))
		infra_set_cluster(ju_obj(m->tables, INFRASTRUCTURE), CLUSTER_LEVEL, level);
}

static void add_copy(const char *table, const json_t *data, void *tables)
{
	ju_set_new(tables, table, json_deep_copy(data));
}

/* An open plan keeps the tables that its undo brings back, as JSON (core/ops/config_change.c). */
static void migrate_plan(const struct migration *m)
{
	_cleanup_json_ json_t *undone = json_deep_copy(m->tables);
	json_t *plan = ju_obj(m->tables, PLAN_TABLE), *text;
	struct migration of_undone = *m;
	const char *name;

	json_object_foreach(plan, name, text)
		if (text_after(name, "rgm_"))
			ju_set_new(undone, name, json_loads(json_string_value(text), 0, NULL) ?: json_null());
	of_undone.tables = undone;
	migrate(&of_undone);
	json_object_foreach(plan, name, text) {
		_cleanup_free_ char *table = ju_obj(undone, name) ? ju_dump(ju_obj(undone, name)) : NULL;

		if (table)
			(void)json_string_set(text, table);
	}
}

json_t *migration_changes(const struct ccr *ccr, const json_t *shipped)
{
	const struct migration m = {
		.tables = json_object(),
		.from = infra_cluster_number(ccr_table(ccr, INFRASTRUCTURE), CLUSTER_LEVEL),
		.to = CMM_LEVEL,
		.shipped = shipped,
	};
	const char *name;
	json_t *table;
	void *next;

	ccr_each(ccr, add_copy, m.tables);
	if (ccr_table(ccr, PLAN_TABLE))
		migrate_plan(&m);
	migrate(&m);
	json_object_foreach_safe(m.tables, next, name, table)
		if (json_equal(table, ccr_table(ccr, name)))
			json_object_del(m.tables, name);
	return m.tables;
}
