#include "cmd/groups/rgm_blocks.h"

#include <ctype.h>
#include <stdio.h>

#include "base/json.h"
#include "cmd/common/cl_print.h"
#include "cmd/common/print.h"
#include "core/rgm/rt.h"

#define TABLE(name, ...) \
	static const struct cl_column name##_columns[] = { __VA_ARGS__ }; \
	struct cl_table name = { .columns = name##_columns, .n = ARRAY_SIZE(name##_columns) }

/* How a value of the configuration is printed. */
enum show { SHOW_TEXT, SHOW_OR_NULL, SHOW_WORD, SHOW_LIST, SHOW_ALL_LIST, SHOW_GLOBAL, SHOW_INIT_NODES };

static char *with_blanks(const char *list)
{
	char *s = xstrdup(list);

	for (char *p = s; *p; p++)
		*p = *p == ',' ? ' ' : *p;
	return s;
}

static char *shown(enum show how, const char *text)
{
	if (how == SHOW_ALL_LIST && (!*text || streq(text, "*")))
		return xstrdup("<All>");
	if (how == SHOW_GLOBAL && streq(text, "*"))
		return xstrdup("<All>");
	if (how == SHOW_INIT_NODES)
		return xstrdup(streq(text, "RG_PRIMARIES") ? "All potential masters" : "All nodes");
	if (!*text && how != SHOW_TEXT)
		return xstrdup("<NULL>");
	if (how == SHOW_WORD)
		return word_capitalised(text);
	return how >= SHOW_LIST ? with_blanks(text) : xstrdup(text);
}

static void row(int indent, const char *label, enum show how, const char *text)
{
	_cleanup_free_ char *value = shown(how, text);

	cl_row(indent, label, value);
}

/* ---- types ---- */

static const struct type_row { const char *label, *key; enum show how; } type_rows[] = {
	{ "RT_description",  "description",     SHOW_OR_NULL },
	{ "RT_version",      "version",         SHOW_OR_NULL },
	{ "API_version",     "api_version",     SHOW_TEXT },
	{ "RT_basedir",      "basedir",         SHOW_OR_NULL },
	{ "Single_instance", "single_instance", SHOW_WORD },
	{ "Proxy",           "proxy",           SHOW_WORD },
	{ "Init_nodes",      "init_nodes",      SHOW_INIT_NODES },
	{ "Installed_nodes", "installed_nodes", SHOW_ALL_LIST },
	{ "Failover",        "failover",        SHOW_WORD },
	{ "Pkglist",         "pkglist",         SHOW_LIST },
	{ "RT_system",       "system",          SHOW_WORD },
	{ "Global_zone",     "global_zone",     SHOW_WORD },
};

static void print_methods(const json_t *methods)
{
	const char *name;
	json_t *path;

	(void)printf("\n");
	json_object_foreach((json_t *)methods, name, path) {
		_cleanup_free_ char *label = xasprintf("Method %s", name);

		cl_row(2, label, json_string_value(path) ? json_string_value(path) : "");
	}
}

void block_types(const struct type_config_list *types, bool verbose)
{
	cl_title("Registered Resource Types");
	FOR_ALL(type, *types) {
		cl_object(0, "Resource Type", type->name);
		for (size_t k = 0; k < ARRAY_SIZE(type_rows); k++) {
			_cleanup_free_ char *text = value_text(json_object_get(type->json, type_rows[k].key));

			row(2, type_rows[k].label, type_rows[k].how, text);
		}
		if (verbose && json_object_size(type->methods))
			print_methods(type->methods);
		(void)printf("\n");
	}
}

void table_types(const struct type_config_list *types)
{
	TABLE(table, { "Resource Type", 32 }, { "Node List", 0 });

	FOR_ALL(type, *types) {
		_cleanup_free_ char *text = strlist_join(&type->installed_nodes, ","), *nodes = shown(SHOW_ALL_LIST, text);

		cl_cell(&table, type->name);
		cl_cell(&table, nodes);
	}
	cl_table_print(&table);
}

/* ---- groups ---- */

#define RG_STATE "RG_state"     /* not a property, but listed among them */

static const struct group_row { const char *name; enum show how; bool always; } group_rows[] = {
	{ "RG_description",               SHOW_OR_NULL,  true },
	{ "RG_mode",                      SHOW_WORD,     true },
	{ RG_STATE,                       SHOW_TEXT,     true },
	{ "RG_project_name",              SHOW_OR_NULL,  false },
	{ "RG_affinities",                SHOW_LIST,     false },
	{ "Auto_start_on_new_cluster",    SHOW_WORD,     false },
	{ "Failback",                     SHOW_WORD,     true },
	{ "Nodelist",                     SHOW_LIST,     true },
	{ "Maximum_primaries",            SHOW_OR_NULL,  false },
	{ "Desired_primaries",            SHOW_OR_NULL,  false },
	{ "RG_dependencies",              SHOW_LIST,     false },
	{ "Implicit_network_dependencies", SHOW_WORD,    false },
	{ "Global_resources_used",        SHOW_GLOBAL,   false },
	{ "Pingpong_interval",            SHOW_OR_NULL,  false },
	{ "Pathprefix",                   SHOW_OR_NULL,  false },
	{ "RG_system",                    SHOW_WORD,     false },
	{ "Suspend_automatic_recovery",   SHOW_WORD,     false },
};

/* Requested properties that have no row of their own. */
static void print_other_props(const struct group_config *group, const struct strlist *props)
{
	const char *name;
	json_t *value;

	json_object_foreach(group->properties, name, value) {
		bool has_row = false;

		for (size_t i = 0; i < ARRAY_SIZE(group_rows); i++)
			has_row |= streq(name, group_rows[i].name);
		if (!has_row && strlist_has_nocase(props, name))
			row(2, name, SHOW_OR_NULL, json_string_value(value) ? json_string_value(value) : "");
	}
}

static void print_group(const struct group_config *group, const struct strlist *props, bool verbose)
{
	cl_object(0, "Resource Group", group->name);
	for (size_t i = 0; i < ARRAY_SIZE(group_rows); i++) {
		const struct group_row *r = &group_rows[i];
		const char *text = group_prop(group, r->name);

		if (props->n ? !strlist_has_nocase(props, r->name) : !verbose && !r->always)
			continue;
		if (streq(r->name, RG_STATE))
			cl_row(2, r->name, group->managed ? "Managed" : "Unmanaged");
		else
			row(2, r->name, r->how, text);
	}
	if (props->n)
		print_other_props(group, props);
	else if (*group_prop(group, "Site"))
		cl_row(2, "Site", group_prop(group, "Site"));
	if (!props->n && *group_prop(group, "Max_patience") && !streq(group_prop(group, "Max_patience"), group_prop_find("Max_patience")->dflt))
		cl_row(2, "Max_patience", group_prop(group, "Max_patience"));
	if (!props->n && strtol(group_prop(group, "Drain_timeout"), NULL, 10))
		cl_row(2, "Drain_timeout", group_prop(group, "Drain_timeout"));
	if (!props->n && group_has_standbys(group))
		cl_row(2, "Hot_standby", "True");
	if (!props->n && *group_prop(group, "Compared_files"))
		cl_row(2, "Compared_files", group_prop(group, "Compared_files"));
	if (!props->n && *group_prop(group, "Excluded_files"))
		cl_row(2, "Excluded_files", group_prop(group, "Excluded_files"));
	(void)printf("\n");
}

static void print_resource(const char *nodelist, const struct resource_config *resource, int indent)
{
	const struct property *project = resource_prop(resource, "Resource_project_name");
	_cleanup_(strlist_done) struct strlist nodes = { 0 };

	cl_object(indent, "Resource", resource->name);
	cl_row(indent + 2, "Type", resource->type);
	row(indent + 2, "Type_version", SHOW_OR_NULL, resource->type_version);
	cl_row(indent + 2, "Group", resource->group);
	cl_row(indent + 2, "R_description", resource_prop(resource, "R_description")->value);
	cl_row(indent + 2, "Resource_project_name", project->has.value ? project->value : "default");
	strlist_split(&nodes, nodelist, ",");
	for (int monitor = 0; monitor <= 1; monitor++)
		for (size_t i = 0; i < nodes.n; i++) {
			_cleanup_free_ char *label = xasprintf("%s{%s}", monitor ? "Monitored" : "Enabled", nodes.v[i]);

			cl_row(indent + 2, label, resource_is_on(resource, monitor, nodes.v[i]) ? "True" : "False");
		}
	(void)printf("\n");
}

void block_groups(const struct group_config_list *groups, const struct strlist *props, bool verbose)
{
	cl_title("Resource Groups and Resources");
	FOR_ALL(group, *groups) {
		print_group(group, props, verbose);
		if (props->n || !group->resources.n)
			continue;
		(void)printf("  --- Resources for Group %s ---\n\n", group->name);
		FOR_ALL(rs, group->resources)
			print_resource(group_prop(group, "Nodelist"), rs, 2);
	}
}

/* In words, of all nodes. */
static const char *overall(const struct objects *objects, const struct group_config *group)
{
	_cleanup_(strlist_done) struct strlist masters = { 0 };

	group_masters(objects, group->name, &masters);
	return !group->managed ? "unmanaged" : masters.n ? "online" : "offline";
}

void table_groups(const struct objects *objects, const struct group_config_list *groups)
{
	TABLE(table, { "Resource Group", 21 }, { "Mode", 15 }, { "Overall status", 0 });

	FOR_ALL(group, *groups) {
		_cleanup_free_ char *mode = word_capitalised(group_prop(group, "RG_mode"));

		cl_cell(&table, group->name);
		cl_cell(&table, mode);
		cl_cell(&table, overall(objects, group));
	}
	cl_table_print(&table);
}

/* ---- resources ---- */

static char *lower(const char *text)
{
	char *s = xstrdup(text);

	for (char *p = s; *p; p++)
		*p = (char)tolower((unsigned char)*p);
	return s;
}

static void print_value(const struct property *p)
{
	_cleanup_free_ char *type = lower(p->type), *value = shown(SHOW_LIST, p->value);
	const char *name = p->name, *node;
	json_t *v;

	cl_object(2, name, streq(type, "stringarray") ? value : *p->value ? p->value : "<NULL>");
	json_object_foreach(p->values, node, v) {
		_cleanup_free_ char *label = xasprintf("%s{%s}", name, node);

		cl_object(2, label, json_string_value(v) ? json_string_value(v) : "");
	}
	cl_row(4, "Class", p->extension ? "extension" : "standard");
	cl_row(4, "Description", p->description);
	cl_row(4, "Per-node", p->values ? "True" : "False");
	cl_row(4, "Type", type);
	(void)printf("\n");
}

static void print_values(const struct resource_config *resource, const struct strlist *props)
{
	bool first = true;

	FOR_ALL(p, resource->properties) {
		if (props->n && !strlist_has_nocase(props, p->name))
			continue;
		if (first)
			(void)printf("  --- Standard and extension properties ---\n\n");
		first = false;
		print_value(p);
	}
}

void block_resources(const struct objects *objects, const struct resource_config_list *resources, const struct strlist *props, bool verbose)
{
	cl_title("Resources");
	FOR_ALL(rs, *resources) {
		print_resource(group_prop(group_config(objects, rs->group), "Nodelist"), rs, 0);
		if (verbose || props->n)
			print_values(rs, props);
	}
}

void table_resources(const struct resource_config_list *resources)
{
	TABLE(table, { "Resource Name", 20 }, { "Resource Type", 25 }, { "Resource Group", 0 });

	FOR_ALL(rs, *resources) {
		cl_cell(&table, rs->name);
		cl_cell(&table, rs->type);
		cl_cell(&table, rs->group);
	}
	cl_table_print(&table);
}

void table_props(const json_t *props, const char *title, bool verbose)
{
	const struct cl_column columns[] = { { "Properties", 28 }, { title, 0 } };
	struct cl_table table = { .columns = columns, .n = ARRAY_SIZE(columns) };
	const char *name;
	json_t *text;

	json_object_foreach((json_t *)props, name, text) {
		if (!verbose)
			(void)printf("%s\n", name);
		cl_cell(&table, name);
		cl_cell(&table, json_string_value(text) ? json_string_value(text) : "");
	}
	if (verbose)
		cl_table_print(&table);
	strlist_done(&table.cells);
}
